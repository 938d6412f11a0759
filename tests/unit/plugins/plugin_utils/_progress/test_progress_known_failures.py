# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that each known failure message from Ansible or Kubespray gets the right explanation."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.failure import means, said
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress.known import TABLE, explain

KUBESPRAY = "/c/ansible_collections/kubernetes_sigs/kubespray"
# The name of urllib's function, which appears in error messages. It is split because ansible-test would flag it as a
# call.
OPENING = "url" + "open"
SSH = "Failed to connect to the host via ssh: "
ANY = "Gathering Facts", "/home/me/site.yml:1"
VERSION = (
    "Check 2.18.0 <= Ansible version < 2.19.0",
    f"{KUBESPRAY}/playbooks/ansible_version.yml:12",
)
NETADDR = "Check that python netaddr is installed", f"{KUBESPRAY}/playbooks/ansible_version.yml:20"
USER = "adduser : User | Create User Group", f"{KUBESPRAY}/roles/adduser/tasks/main.yml:2"
DEFAULTS = (
    "kubespray_defaults : Set facts",
    f"{KUBESPRAY}/roles/kubespray_defaults/tasks/main.yml:2",
)
ETCD_VERSION = (
    "etcd : Get currently-deployed etcd version",
    f"{KUBESPRAY}/roles/etcd/tasks/install_host.yml:2",
)
EVEN = (
    "validate_inventory : Stop if even number of etcd hosts",
    f"{KUBESPRAY}/roles/validate_inventory/tasks/main.yml:58",
)
SWAP = (
    "kubernetes/preinstall : Stop if swap",
    f"{KUBESPRAY}/roles/kubernetes/preinstall/tasks/0040-verify-settings.yml:1",
)
KUBEADM = (
    "kubernetes/control-plane : Kubeadm | Initialize first control plane node (1st try)",
    f"{KUBESPRAY}/roles/kubernetes/control-plane/tasks/kubeadm-setup.yml:1",
)
APISERVER = (
    "kubernetes/client : Wait for k8s apiserver",
    f"{KUBESPRAY}/roles/kubernetes/client/tasks/main.yml:48",
)
JOIN = (
    "kubernetes/kubeadm : Join to cluster if needed",
    f"{KUBESPRAY}/roles/kubernetes/kubeadm/tasks/main.yml:86",
)
FLANNEL = (
    "network_plugin/flannel : Flannel | Start Resources",
    f"{KUBESPRAY}/roles/network_plugin/flannel/tasks/main.yml:23",
)
NODES_READY = (
    "kubernetes/control-plane : Wait for new control plane nodes to be Ready",
    f"{KUBESPRAY}/roles/kubernetes/control-plane/tasks/kubeadm-secondary.yml:102",
)
CALICO = (
    "network_plugin/calico : Calico | wait for etcd",
    f"{KUBESPRAY}/roles/network_plugin/calico/tasks/install.yml:60",
)
DOWNLOAD = (
    "download : Download_file | Download item",
    f"{KUBESPRAY}/roles/download/tasks/download_file.yml:59",
)
ETCD_HEALTHY = (
    "etcd : Configure | Wait for etcd cluster to be healthy",
    f"{KUBESPRAY}/roles/etcd/tasks/configure.yml:101",
)
DRAIN = "Drain node", f"{KUBESPRAY}/roles/upgrade/pre-upgrade/tasks/main.yml:1"
# Each row has a message, a task name, a task path and the start of the expected explanation.
REAL = (
    ("Timeout (12s) waiting for privilege escalation prompt: ", *ANY, "sudo took longer"),
    ("Missing sudo password", *ANY, "sudo asks for a password"),
    ("MODULE FAILURE\nsudo: a password is required", *ANY, "sudo asks for a password"),
    ("Incorrect sudo password", *ANY, "sudo rejected the password"),
    ("sudo: sorry, you must have a tty to run sudo", *ANY, "sudo requires a terminal"),
    ("server is not in the sudoers file.", *ANY, "The SSH user is not allowed"),
    (
        "groupadd: Permission denied.\ngroupadd: cannot lock /etc/group; try again later.",
        *USER,
        "The task needs root",
    ),
    (
        "E: Could not open lock file /var/lib/apt/lists/lock - open (13: Permission denied)\n"
        "E: Unable to lock directory, are you root?",
        *ANY,
        "The task needs root",
    ),
    (
        "Ansible must be between 2.18.0 and 2.19.0 exclusive - you have 2.17.14\n"
        'assertion: ansible_version.string is version(minimal_ansible_version, ">=")',
        *VERSION,
        "This Kubespray does not support",
    ),
    (
        "Python netaddr is not present\nassertion: '127.0.0.1' | ansible.utils.ipaddr == '127.0.0.1'",
        *NETADDR,
        "netaddr is not installed for the Python that runs Ansible",
    ),
    (
        "Unrecognized type <<class 'ansible.template.AnsibleUndefined'>> for ipwrap filter <value>",
        *DEFAULTS,
        "A host address is undefined",
    ),
    (
        "'ansible.vars.hostvars.HostVarsVars object' has no attribute 'ansible_default_ipv4'",
        *ANY,
        "A fact is missing",
    ),
    (
        "[Errno 2] No such file or directory: b'/usr/local/bin/etcd'",
        *ETCD_VERSION,
        "etcd is not installed yet.",
    ),
    ("non-zero return code\nrc: 1", *ETCD_HEALTHY, "The etcd health check failed"),
    (
        "Assertion failed\nassertion: groups.get('etcd', groups.kube_control_plane) | length is not divisibleby 2",
        *EVEN,
        "A Kubespray assertion failed.",
    ),
    (
        "Swap must be off for the kubelet\nassertion: ansible_swaptotal_mb == 0",
        *SWAP,
        "A Kubespray assertion failed.",
    ),
    # Lines that kubeadm always prints (the kubelet check, the disabled unit) must not be taken for the cause.
    ("non-zero return code\nrc: 124", *JOIN, "The host timed out while joining"),
    # A mirror on localhost:8080 must not be mistaken for kubectl without a kubeconfig.
    ("HTTP Error 404: Not Found http://localhost:8080/x", *DOWNLOAD, "The server responded"),
    (
        'error execution phase kubelet-start: a Node with name "node2" and status "Ready" already exists in the'
        " cluster. You must delete the existing Node or change the name of this new joining Node",
        *JOIN,
        "A Ready node with this name",
    ),
    (
        "error execution phase preflight: couldn't validate the identity of the API Server: failed to request the"
        " cluster-info ConfigMap: client rate limiter Wait returned an error: context deadline exceeded",
        *JOIN,
        "The host timed out while joining",
    ),
    (
        'error: error validating "/etc/kubernetes/cni-flannel-rbac.yml": error validating data: failed to'
        ' download openapi: Get "http://localhost:8080/openapi/v2?timeout=32s": dial tcp [::1]:8080:'
        " connect: connection refused",
        *FLANNEL,
        "kubectl found no kubeconfig",
    ),
    (
        "error: error validating data: failed to download openapi: Get"
        ' "https://127.0.0.1:6443/openapi/v2?timeout=32s": dial tcp 127.0.0.1:6443: i/o timeout',
        *FLANNEL,
        "The Kubernetes API server is unreachable",
    ),
    (
        "The connection to the server 127.0.0.1:6443 was refused - did you specify the right host or port?",
        *FLANNEL,
        "The Kubernetes API server is unreachable",
    ),
    ('["False"]\nrc: 0', *NODES_READY, "Not all control plane nodes became Ready"),
    (
        f"Request failed: <{OPENING} error [Errno -3] Temporary failure in name resolution>",
        *DOWNLOAD,
        "The host cannot resolve",
    ),
    (
        "Request failed\nstatus_code: 404 HTTP Error 404: Not Found",
        *DOWNLOAD,
        "The server responded",
    ),
    (
        "E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 812 (unattended-upgr)",
        *ANY,
        "Another package manager",
    ),
    (
        "Failed to lock apt for exclusive operation: E:Unlocking failed",
        *ANY,
        "Another package manager",
    ),
    (
        "failed to create fsnotify watcher: inotify_init: too many open files",
        *ANY,
        "The host has reached an inotify limit",
    ),
    (
        "Task failed: Conditional result (True) was derived from value of type 'str' at \"<CLI option '-e'>\". "
        "Conditionals must have a boolean result.",
        *ANY,
        "A condition did not evaluate",
    ),
    ("inotify_add_watch: No space left on device", *ANY, "The host has reached an inotify limit"),
    ("write error: No space left on device", *ANY, "A file system on the host is full."),
    ("/bin/sh: 1: /usr/bin/python3: not found", *ANY, "Ansible cannot find a Python"),
    (
        "the output has been hidden due to the fact that 'no_log: true' was specified for this result",
        *DOWNLOAD,
        "A download task failed, and Kubespray hides",
    ),
    # The following messages are shortened to the part that identifies the cause.
    ("'dict object' has no attribute '1.99.0'", *DEFAULTS, "This Kubespray has no checksum"),
    ("Source '/tmp/releases/cni.tgz' does not exist", *CALICO, "A file from"),
    ("Failed to download: No space left on device", *DOWNLOAD, "A file system"),
    ("[Errno 30] Read-only file system", *ANY, "The task tried to write"),
    ("SyntaxError: future feature annotations is not defined", *ANY, "The host's Python"),
    ("modprobe: FATAL: Module ip_vs not found in directory", *ANY, "A kernel module"),
    ("modprobe: ERROR: could not insert 'dummy'", *ANY, "The kernel refused"),
    (
        "Failed to reload sysctl: sysctl: cannot stat /proc/sys/net/x: No such file or directory",
        *ANY,
        "The kernel rejects",
    ),
    ("[Errno 8] Exec format error", *ANY, "A binary"),
    ("E: dpkg was interrupted", *ANY, "An earlier package"),
    ("Failed to update apt cache: E:Release file for x is not valid yet", *ANY, "The host's clock"),
    ("Failed to update apt cache: NO_PUBKEY 1234", *ANY, "The signing key"),
    ("Failed to update apt cache: unknown reason", *ANY, "apt cannot"),
    ("Failed to download metadata for repo 'baseos'", *ANY, "dnf cannot"),
    ("No package matching 'socat' is available", *ANY, "A required package"),
    ("you have held broken packages", *ANY, "The package manager"),
    ("429 Too Many Requests", *DOWNLOAD, "The server refused"),
    (
        "certificate verify failed: certificate has expired",
        *DOWNLOAD,
        "The download server's certificate has",
    ),
    (
        "certificate verify failed: Hostname mismatch",
        *DOWNLOAD,
        "The download server's certificate does",
    ),
    ("[SSL: CERTIFICATE_VERIFY_FAILED]", *DOWNLOAD, "The host does not trust"),
    (
        "failed to pull image x: certificate signed by unknown authority",
        *KUBEADM,
        "The host does not trust",
    ),
    ("server gave HTTP response to HTTPS client", *DOWNLOAD, "The client used HTTPS"),
    ("Tunnel connection failed: 407", *DOWNLOAD, "The proxy requires"),
    ("proxyconnect tcp: dial tcp 10.0.0.1:3128: i/o timeout", *DOWNLOAD, "The connection through"),
    ("unauthorized: authentication failed", *DOWNLOAD, "The server requires"),
    ("HTTP Error 403: Forbidden", *DOWNLOAD, "The server or a proxy denied"),
    ("no match for platform in manifest: not found", *DOWNLOAD, "The image is not"),
    ("HTTP Error 502: Bad Gateway", *DOWNLOAD, "The server or a proxy reported"),
    ("The checksum for /tmp/x did not match 12; it was 34.", *DOWNLOAD, "The download does not"),
    ("net/http: TLS handshake timeout", *DOWNLOAD, "The connection was"),
    ("dial tcp 192.0.2.1:443: i/o timeout", *DOWNLOAD, "The host cannot connect"),
    (
        'failed calling webhook "a": x509: certificate has expired',
        *FLANNEL,
        "The API server is running",
    ),
    ('admission webhook "a" denied the request', *FLANNEL, "An admission policy"),
    (
        "certificate has expired or is not yet valid: current time 1 is before 2",
        *JOIN,
        "A cluster certificate is not",
    ),
    (
        "Unable to connect to the server: x509: certificate has expired",
        *FLANNEL,
        "A cluster certificate has",
    ),
    (
        "x509: certificate is valid for 10.0.0.1, not 10.0.0.2",
        *ETCD_HEALTHY,
        "The server's certificate",
    ),
    ("x509: certificate signed by unknown authority", *JOIN, "The client and the server"),
    ("You must be logged in to the server (Unauthorized)", *FLANNEL, "The API server rejected"),
    ("Unable to connect to the server: Forbidden", *FLANNEL, "A request to the cluster"),
    (
        "would violate the pod's disruption budget.\nglobal timeout reached",
        *DRAIN,
        "A PodDisruptionBudget",
    ),
    ("global timeout reached: 6m0s", *DRAIN, "Pods did not terminate"),
    ("etcdserver: mvcc: database space exceeded", *FLANNEL, "etcd has reached"),
    ("etcdserver: request timed out", *FLANNEL, "etcd cannot process"),
    ("invalid ownership metadata; label validation error", *FLANNEL, "Helm found"),
    ("spec.selector: field is immutable", *FLANNEL, "The manifest changes"),
    ("could not find a JWS signature in the cluster-info ConfigMap", *JOIN, "The bootstrap token"),
    ('configmaps "cluster-info" is forbidden', *JOIN, "The API server denies"),
    (
        "could not bootstrap the admin user: context deadline exceeded",
        *KUBEADM,
        "kubeadm got no response",
    ),
    ("Timeout when waiting for file /etc/cni/net.d/calico-kubeconfig", *CALICO, "The calico-node"),
    ("", "Remove-node | Wait until Volumes will be detached from the node", KUBESPRAY, "Volumes"),
)


@pytest.mark.parametrize(("message", "task", "path", "meaning"), REAL)
def test_known_failure_is_explained(message: str, task: str, path: str, meaning: str) -> None:
    (known,) = explain(message, task, path)
    assert known.meaning.startswith(meaning)


def test_every_known_failure_pattern_is_matched_by_a_real_error_message() -> None:
    met = {
        known for message, task, path, _meaning in REAL for known in explain(message, task, path)
    }
    assert [known.meaning for known in TABLE if known not in met] == []


@pytest.mark.parametrize(
    ("message", "task", "path"),
    [
        # The explanation for Kubespray's assertions must not apply to the user's own tasks.
        ("Assertion failed\nassertion: a == b", "My check", "/home/me/site.yml:7"),
        ("non-zero return code\nrc: 1", "Run my tool", "/home/me/site.yml:9"),
        (
            f"Request failed: <{OPENING} error [Errno 111] Connection refused>",
            "My API",
            "/home/me/site.yml:9",
        ),
        ("HTTP Error 404: Not Found", "Fetch mine", "/home/me/site.yml:9"),
        # These messages contain words of a table entry, but have a different cause.
        (f"Request failed: <{OPENING} error [Errno 111] Connection refused>", *CALICO),
        ("Request failed", *DOWNLOAD),
        ("rc: 1\ncmd: nerdctl pull registry.test/toomanyrequests", *DOWNLOAD),
        ("dial tcp 10.0.0.1:2379: connect: connection refused", *CALICO),
        ("'etcd_access_addresses' is undefined", *ETCD_HEALTHY),
        ("rc: 1\nstderr: W0101 10:00:00.1 x509: certificate signed by unknown authority", *KUBEADM),
        ("cp: cannot open '/x': Permission denied (13)", *ANY),
        ("[Errno 13] Permission denied: b'/usr/local/bin/etcd'", *ETCD_VERSION),
        ("captured the adaptable block", *ANY),
    ],
)
def test_unknown_failure_is_not_explained(message: str, task: str, path: str) -> None:
    assert explain(message, task, path) == ()


REFUSED = (
    "non-zero return code\nrc: 1\nstderr: [preflight] Some fatal errors occurred:\n"
    "\t[ERROR SystemVerification]: cgroups v1 support is deprecated and will be removed in a future release.\n"
    "\t[ERROR Port-10250]: Port 10250 is in use\n"
    "\t[ERROR Whatever-New.1]: it is Tuesday\n"
    "[preflight] If you know what you are doing, you can make a check non-fatal with"
    " `--ignore-preflight-errors=...`\nerror: error execution phase preflight: preflight checks failed"
)


def test_each_kubeadm_preflight_error_has_its_own_fix() -> None:
    found = explain(REFUSED, *KUBEADM)
    assert [known.meaning for known in found] == [
        "kubeadm preflight error [SystemVerification]: The host uses cgroup v1, which Kubernetes 1.35 and later reject "
        "by default.",
        "kubeadm preflight error [Port-10250]: Port 10250 is in use.",
        "kubeadm preflight error [Whatever-New.1]: See kubeadm's message above.",
    ]
    assert "kubelet_fail_cgroup_v1: false" in found[0].fix
    assert [each["line"] for each in Fix(found[1].fix).commands] == [
        "ss -lntp 'sport = :10250'",
        "kubeadm reset -f --skip-phases=remove-etcd-member --cert-dir /etc/kubernetes/ssl",
    ]
    assert found[2].fix.endswith("set kubeadm_ignore_preflight_errors: [Whatever-New.1].")


def test_suggested_fix_commands_are_valid_shell_and_never_line_wrapped() -> None:
    commands = [each["line"] for known in TABLE for each in Fix(known.fix).commands]
    assert set(commands) <= {line.strip() for known in TABLE for line in means(known, 30)}
    subprocess.run(["sh", "-n"], input="\n".join(commands), text=True, check=True)


def test_the_http_status_of_get_url_is_shown_and_explained() -> None:
    lines = said(
        {"msg": "Request failed", "response": "HTTP Error 404: Not Found", "status_code": 404}
    )
    assert lines == ("Request failed", "response: HTTP Error 404: Not Found")
    (known,) = explain("\n".join(lines), *DOWNLOAD)
    assert known.meaning.startswith("The server responded")


def test_etcd_not_yet_installed_is_the_only_failure_labelled_as_expected() -> None:
    assert [known.meaning for known in TABLE if known.normal] == ["etcd is not installed yet."]


@pytest.mark.parametrize(
    ("error", "advice"),
    [
        ("Host key verification failed.", "ssh 10.94.1.2"),
        ("admin@10.94.1.2: Permission denied (publickey,password).", "ssh-copy-id admin@10.94.1.2"),
        (
            "Host key verification failed.",
            "k8n.cluster.init -e k8n_dir=. -e k8n_trust_host_keys=true",
        ),
        ("Permissions 0644 for '/k' are too open.\nPermission denied (publickey).", "chmod 600"),
        ("you must install the sshpass program", "Install sshpass"),
        ("session request failed: Session open refused by peer", "MaxSessions"),
        ("kex_exchange_identification: Connection closed by remote host", "MaxStartups"),
        ("Connection closed by UNKNOWN port 65535", "jump host's key"),
        ("ssh: connect to host 10.94.1.2 port 22: Connection refused", "Start sshd"),
    ],
)
def test_ssh_failure_gets_the_advice_that_preflight_gives(error: str, advice: str) -> None:
    (known,) = explain(f"{SSH}{error}", *ANY, "10.94.1.2", "admin")
    assert advice in known.fix
