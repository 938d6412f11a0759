# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Explanations and fixes for kubeadm's preflight errors, keyed by the check names that it prints.

The names are from Kubernetes 1.35: cmd/kubeadm/app/preflight/checks.go, and for upgrades
cmd/kubeadm/app/phases/upgrade/{health,preflight}.go.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_control_plane,
    on_host,
)

from .causes.model import BECOME, playbook

# Matches an "[ERROR Name]: text" line of kubeadm's preflight checks. The name comes from the host and is shown to the
# user, so its characters and length are restricted.
_LINE = re.compile(
    r"^\s*(?:\w+: )?\[ERROR (?P<name>[A-Za-z][\w.-]{0,99})\]:(?P<text>.{0,2000})", re.MULTILINE
)
_PREFLIGHT = "[preflight]"
# The most errors to explain, since a host can print any number of them.
_MOST = 12

# The option that keeps kubeadm reset away from etcd. Without it, kubeadm empties /var/lib/etcd under a running member,
# and the loss goes unnoticed until that member restarts.
KEEP_ETCD = "--skip-phases=remove-etcd-member"
_RESET = on_host(
    f"kubeadm reset -f {KEEP_ETCD} --cert-dir /etc/kubernetes/ssl",
    purpose="To remove the node's Kubernetes state except etcd's data",
)
_LEFTOVERS = Fix("Remove the leftovers. The command assumes the default kube_cert_dir.", [_RESET])
# The fix for a missing base binary such as mount or cp. Their packages are always installed, so the binary must have
# been deleted, and only a reinstallation restores it.
REINSTALL = Fix(
    "Reinstall the base packages.",
    [
        on_host("apt-get install -y --reinstall mount util-linux coreutils", purpose="With apt"),
        on_host("dnf reinstall -y util-linux util-linux-core coreutils", purpose="With dnf"),
    ],
)
ENABLE_CONTROLLERS = (
    "Remove cgroup_disable= and cgroup_no_v1= from the kernel command line, then reboot. On a Raspberry"
    " Pi, add cgroup_enable=memory to /boot/firmware/cmdline.txt. If the host is a container, delegate the"
    " controllers to it."
)
_IGNORE = "set kubeadm_ignore_preflight_errors: [{name}]"


class Refusal(NamedTuple):
    """A kubeadm preflight error: a regular expression for the check's name, an explanation and a fix.

    `text`, if set, is a pattern that the error message must contain. In `meaning` and `fix`, {name} is the printed name
    and {rest} is its part after the first hyphen.
    """

    name: str
    meaning: str
    fix: str
    text: str = ""


# The first match wins, so specific entries come before general ones.
REFUSALS = (
    Refusal(
        r"SystemVerification",
        "The host uses cgroup v1, which Kubernetes 1.35 and later reject by default.",
        "Boot with the kernel parameter systemd.unified_cgroup_hierarchy=1. To keep cgroup v1, set"
        f" kubelet_fail_cgroup_v1: false and {_IGNORE}.",
        text=r"cgroups v1 support",
    ),
    Refusal(
        r"SystemVerification",
        "A required cgroup controller is disabled.",
        ENABLE_CONTROLLERS,
        text=r"missing required cgroups",
    ),
    Refusal(
        r"SystemVerification",
        "kubeadm cannot find the configuration of the running kernel.",
        f"Install the kernel package that provides /boot/config-VERSION and boot that kernel, or {_IGNORE}.",
        text=r"failed to parse kernel config",
    ),
    Refusal(
        r"SystemVerification",
        "The kernel or operating system does not meet a requirement listed above.",
        f"Boot a supported kernel of the distribution, or {_IGNORE}.",
    ),
    Refusal(r"NumCPU", "A control plane node needs at least 2 CPUs.", f"Add CPUs, or {_IGNORE}."),
    Refusal(
        r"Mem",
        "A control plane node needs at least 1700 MB of memory.",
        f"Add memory, or {_IGNORE}.",
    ),
    Refusal(
        r"Port-\d+",
        "Port {rest} is in use.",
        Fix(
            "Find the process and stop it. If an earlier kubeadm run started it, reset the host; the command"
            " assumes the default kube_cert_dir.",
            [on_host("ss -lntp 'sport = :{rest}'"), _RESET],
        ),
    ),
    Refusal(
        r"FileAvailable-.*-manifests-.*",
        "The host has static pod manifests from an earlier control plane.",
        _LEFTOVERS,
    ),
    Refusal(
        r"FileAvailable-.*",
        "An interrupted join or an earlier cluster left a file that kubeadm needs to create.",
        _LEFTOVERS,
    ),
    Refusal(
        r"DirAvailable-.*etcd.*",
        "The etcd data directory is not empty.",
        "If you no longer need the data, move the directory away, or remove the whole cluster with"
        " k8n.cluster.reset.",
    ),
    Refusal(
        r"DirAvailable-.*",
        "A directory that must be empty has files from an earlier cluster.",
        _LEFTOVERS,
    ),
    Refusal(
        r"FileContent-.*ipv4.*ip_forward",
        "IPv4 forwarding is disabled.",
        Fix(
            "Enable forwarding, and remove any setting that disables it again.",
            [
                on_host("sysctl -w net.ipv4.ip_forward=1"),
                on_host("grep -rs ip_forward /etc/sysctl.d /etc/sysctl.conf"),
            ],
        ),
    ),
    Refusal(
        r"FileContent-.*ipv6.*forwarding",
        "IPv6 or IPv6 forwarding is disabled.",
        Fix(
            "Enable it, or set ipv6_stack: false.",
            [on_host("sysctl -w net.ipv6.conf.all.forwarding=1")],
        ),
    ),
    Refusal(
        r"FileContent-.*bridge-nf-call.*",
        "The br_netfilter module is not loaded, or its sysctl is off.",
        Fix(
            "Load the module and enable the sysctl.",
            [
                on_host("modprobe br_netfilter"),
                on_host("sysctl -w net.bridge.bridge-nf-call-iptables=1"),
            ],
        ),
    ),
    Refusal(
        r"FileContent-.*",
        "A kernel parameter has the wrong value.",
        "Set the sysctl named above to the required value.",
    ),
    Refusal(r"FileExisting-(losetup|mount|cp|touch)", "{rest} is not in PATH.", REINSTALL),
    Refusal(
        r"FileExisting-.*",
        "A required binary or file is missing.",
        "Install the package that provides it.",
    ),
    Refusal(
        r"ExternalEtcdVersion",
        "etcd is unreachable, or too old for this Kubernetes version.",
        "Check the members' logs and access to port 2379. Run the whole playbook, which upgrades etcd first.",
    ),
    Refusal(
        r"ExternalEtcdClientCertificates",
        "The API server's etcd client certificates are missing.",
        "Run the whole playbook, without --tags and --limit, so that it distributes them.",
    ),
    Refusal(
        r"CRI",
        "The container runtime is not responding on its socket.",
        Fix(
            "Read the container runtime's log.",
            [on_host("journalctl -u containerd -u crio -u cri-dockerd -n 50 --no-pager")],
        ),
    ),
    Refusal(
        r"ContainerRuntimeVersion",
        "The container runtime is too old for this kubelet.",
        "Remove containerd_version or crio_version from your variables and run the whole playbook.",
    ),
    Refusal(
        r"Service-.*",
        "A required service is not running.",
        "Read the journal of the service named above.",
    ),
    Refusal(r"IsPrivilegedUser", "kubeadm needs root, but become is off.", BECOME),
    Refusal(
        r"Swap",
        "Swap is on.",
        Fix(
            "Disable swap and remove it from /etc/fstab, or set kubelet_fail_swap_on: false.",
            [on_host("swapoff -a")],
        ),
    ),
    Refusal(
        r"Hostname",
        "The node name is invalid or cannot be resolved.",
        Fix(
            "Use a valid name in the inventory.",
            [playbook("prepare", purpose="To add it to /etc/hosts")],
        ),
    ),
    Refusal(
        r"KubernetesVersion",
        "kubeadm is older than the requested Kubernetes version.",
        "Set kube_version to a version that this Kubespray supports and run the whole playbook, which"
        " downloads the matching kubeadm.",
    ),
    Refusal(
        r"KubeletVersion",
        "The version skew between the kubelet and the control plane is not supported.",
        "Upgrade one minor version at a time, starting with the control plane.",
    ),
    Refusal(
        r"ImagePull",
        "A control plane image cannot be pulled.",
        "Correct the pull error above. kube_image_repo selects the registry.",
    ),
    Refusal(
        r"HTTPProxy(CIDR)?",
        "kubeadm cannot parse the proxy or network settings.",
        "Check http_proxy, https_proxy, no_proxy, kube_service_addresses and kube_pods_subnet for an invalid"
        " URL or CIDR.",
    ),
    Refusal(
        r"Firewalld",
        "firewalld is active.",
        Fix(
            "Allow the cluster's traffic.",
            [playbook("preflight -b", purpose="To list the required rules")],
        ),
    ),
    Refusal(
        r"CreateJob",
        "kubeadm's upgrade health check Job did not complete in time.",
        Fix(
            "The control plane may have been electing its leaders after a restart; k8n.cluster.apply then retries."
            " Otherwise check for cordoned nodes, a pause image that cannot be pulled, or a webhook or quota that"
            " rejects the Job.",
            [
                on_control_plane("kubectl get nodes"),
                on_control_plane("kubectl -n kube-system get pods,events"),
            ],
        ),
    ),
    Refusal(
        r"ControlPlaneNodesReady",
        "A control plane node is not Ready.",
        Fix(
            "Read the node's conditions and its kubelet log.",
            [on_control_plane("kubectl describe nodes")],
        ),
    ),
    Refusal(
        r"StaticPodManifest",
        "The control plane's static pod manifests are missing.",
        "If /etc/kubernetes/manifests is empty, install the cluster with k8n.cluster.deploy before you"
        " upgrade.",
    ),
    Refusal(
        r"CoreDNSUnsupportedPlugins|CoreDNSMigration",
        "kubeadm cannot migrate the CoreDNS configuration.",
        Fix(
            f"Check the Corefile against the release notes of the new CoreDNS. If it is compatible, {_IGNORE}.",
            [on_control_plane("kubectl -n kube-system get configmap coredns -o yaml")],
        ),
    ),
)
# The fallback for checks that are not in the table, such as those of a newer Kubernetes.
_UNKNOWN = (
    "See kubeadm's message above.",
    f"Correct the reported problem. If it is safe to ignore, {_IGNORE}.",
)


def refused(message: str) -> list[tuple[str, str]]:
    """Return (explanation, fix) for each distinct kubeadm preflight error in `message`."""
    if _PREFLIGHT not in message:
        return []
    found = list(dict.fromkeys(_explained(message)))
    more = len(found) - _MOST
    if more > 0:
        rest = f"kubeadm reported {more} more error{'' if more == 1 else 's'}."
        return [*found[:_MOST], (rest, "Read the [ERROR NAME] lines above.")]
    return found


def _explained(message: str) -> Iterator[tuple[str, str]]:
    for line in _LINE.finditer(message):
        name = line["name"]
        values = {"name": name, "rest": name.partition("-")[2]}
        meaning, fix = _of(name, line["text"])
        yield (
            f"kubeadm preflight error [{name}]: {_filled(meaning, values)}",
            _filled_fix(Fix(fix), values),
        )


def _of(name: str, text: str) -> tuple[str, str]:
    for each in REFUSALS:
        if re.fullmatch(each.name, name) and re.search(each.text, text):
            return each.meaning, each.fix
    return _UNKNOWN


def _filled_fix(fix: Fix, values: dict[str, str]) -> Fix:
    return Fix(
        _filled(fix.text, values),
        ({**each, "line": _filled(each["line"], values)} for each in fix.commands),
    )


def _filled(sentence: str, values: dict[str, str]) -> str:
    for name, value in values.items():
        sentence = sentence.replace(f"{{{name}}}", value)
    return sentence
