# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Upgrade the default cluster by changing kube_version, running Ansible on its control plane host."""

from __future__ import annotations

import shutil
import subprocess
import time

import _invariants
import yaml
from _background import repeated
from _cluster import APPLY, PLAN, RUN_AT_MOST, VERIFY, apply_until, assert_etcd_healthy, well
from _default import ADDRESSES, FIRST, PASSWORD, SECOND, SPARE, THIRD
from _drill import accept_host_keys, carry_out, refusals, resume_command, steps
from _fixes import printed
from _kubernetes import kubectl, ready, settles
from _slow import always_served, stateful_set
from _upgrade import cordoned, drained, versions

from .installation import copy_snapshots

# This upgrade also takes etcd from 3.5 to 3.6.
PREVIOUS, UPGRADED = "1.34.3", "1.35.4"
# A feature gate that Kubernetes 1.35 has removed.
GATE = "SizeMemoryBackedVolumes"
SETTING = f"kube_feature_gates: [{GATE}=true]"
# A command that adds a removed API server flag and a removed admission plugin to kubeadm-config. Both were removed in
# earlier releases, because Kubernetes 1.35 removes none that suits the test.
OTHER_REMOVALS = (
    "kubectl -n kube-system get cm kubeadm-config -o yaml | sed 's/^ *- name: event-ttl/"
    "      - {name: insecure-port, value: x}\\n      - {name: enable-admission-plugins, value: PodSecurityPolicy}\\n&/'"
    " | kubectl replace -f -"
)
API_SERVER = "ps -ww -C kube-apiserver -o args="
# A command that makes kubeadm's pre-upgrade health check fail, by pausing the controller manager for longer than
# kubeadm waits for the check's Job.
LATE_LEADER = (
    "until pgrep -f 'kubeadm upgrade [a]pply'; do sleep 0.2; done; "
    "for tick in $(seq 100); do pkill -STOP kube-controller; sleep 0.2; done; pkill -CONT kube-controller"
)


def up_with_previous_kubernetes(cluster):
    cluster.hosts[SPARE] = ADDRESSES[3]
    well(ran := cluster.deploy(SETTING))
    cluster.up_seconds = ran.seconds
    # Copy the snapshots to other hosts, because test_sequence may reinstall the control node and then needs a copy.
    copy_snapshots(cluster)
    assert versions(cluster) == {f"v{PREVIOUS}"}


def is_upgraded(cluster):
    new = cluster.newest_place.versions()
    return versions(cluster) == {f"v{new['kubernetes']}"} and all(
        new["etcd"] in cluster.said(host, "/proc/$(pidof etcd)/exe --version")
        for host in cluster.groups()["etcd"]
    )


def closed_terminal(cluster):
    """The upgrade continues after its SSH session is closed and after kubeadm's health check fails.

    The workers are upgraded two at a time.
    """
    cluster.configure(cluster.newest_place, SETTING)
    assert GATE in str(refusals(cluster))
    cluster.configure(cluster.newest_place)
    _v2_key(cluster)
    cluster.said(FIRST, OTHER_REMOVALS)
    cluster.said(
        FIRST, f"cat > /run/late.sh << 'END'\n{LATE_LEADER}\nEND\nsystemd-run sh /run/late.sh"
    )
    # Move all pods off the spare node and keep them off, so that it can be drained at the same time as any other
    # worker.
    kubectl(cluster, f"taint node {SPARE} reserved:NoSchedule")
    kubectl(cluster, f"drain {SPARE} --ignore-daemonsets")
    kubectl(cluster, f"uncordon {SPARE}")
    with stateful_set(cluster), always_served(cluster):
        assert steps(cluster, "-e", "serial=2")[-1] == ("upgrade",)
        _hang_up_during_kubeadm(cluster, " ".join([*APPLY, "-K -e serial=2"]))
        pid = cluster.state_file("operation.json")["attempts"]["apply"]["pid"]
        with repeated(
            lambda: time.sleep(8) or cluster.on_host(FIRST, "kubectl get nodes").stdout
        ) as seen:
            assert settles(
                lambda: not (cluster.home.parents[1] / f"proc/{pid}").exists(), RUN_AT_MOST
            )
    output = (cluster.directory / ".k8n/operation.log").read_text()
    assert cluster.state_file("operation.json")["attempts"]["apply"]["state"] == "finished", output[
        -5000:
    ]
    assert "[ERROR CreateJob]" in output
    assert is_upgraded(cluster)
    assert GATE not in cluster.said(FIRST, API_SERVER)
    waves = [
        {row.split()[0] for row in table.splitlines() if "SchedulingDisabled" in row}
        for table in seen
    ]
    assert set().union(*waves) >= {SECOND, THIRD, SPARE}
    assert not any(wave >= {SECOND, THIRD} for wave in waves)
    assert {SECOND, SPARE} in waves
    kubectl(cluster, f"taint node {SPARE} reserved-")


def _v2_key(cluster):
    """etcd 3.6 rejects keys in the v2 store, so plan refuses until the printed command has deleted them."""
    login = "--cacert $ETCDCTL_CACERT --cert $ETCDCTL_CERT --key $ETCDCTL_KEY"
    put = f"curl --fail {login} -X PUT -d value=x $ETCDCTL_ENDPOINTS/v2/keys/coreos.com/network"
    cluster.said(FIRST, f". /etc/etcd.env; {put}")
    assert "coreos.com" in str(refusals(cluster))
    (fix,) = (each.line for each in printed(cluster.outputs[-1]) if each.where == FIRST)
    cluster.run_printed(FIRST, fix)


def _hang_up_during_kubeadm(cluster, command):
    screen = cluster.folder / "terminal.txt"
    line = f"export LANG=C.UTF-8 TERM=xterm; cd prod && . ./activate && {command}"
    argv = ["ssh", "-tt", *cluster.ssh, FIRST, line]
    with screen.open("wb") as file, subprocess.Popen(
        argv, stdin=subprocess.PIPE, stdout=file, bufsize=0
    ) as ssh:
        try:
            assert settles(lambda: b"BECOME password" in screen.read_bytes())
            ssh.stdin.write(f"{PASSWORD}\n".encode())
            # Wait until kubeadm runs. A local pgrep finds it, because the lab hosts are containers on the test machine.
            kubeadm = ["pgrep", "-f", "kubeadm upgrade apply"]
            assert settles(
                lambda: ssh.poll() is not None or subprocess.call(kubeadm) == 0, RUN_AT_MOST
            )
            assert ssh.poll() is None, screen.read_text()[-5000:]
        finally:
            ssh.kill()


def killed_twice(cluster):
    """Kill the upgrade twice, and damage a host each time before resuming.

    The first kill comes after one etcd member is upgraded; then a member is reinstalled. The second kill comes while
    the second worker is upgraded; then another worker is powered off.
    """
    cluster.configure(cluster.newest_place, both_versions(cluster))
    steps(cluster)
    apply_until(cluster, "Wait for etcd up")

    cluster.reinstall(THIRD)
    assert accept_host_keys(cluster, cluster.run(*VERIFY))
    recovered = carry_out(
        cluster, printed(cluster.run(*VERIFY).output.partition("NEXT: ")[2])[0].line
    )
    assert_etcd_healthy(cluster, [FIRST, SECOND, THIRD])
    assert settles(lambda: ready(cluster) == {*cluster.hosts})
    assert versions(cluster) == {f"v{PREVIOUS}"}
    well(cluster.paste(_command(recovered, "Once all hosts are up")))
    apply_until(cluster, rf'Drain node", .*"host": "{THIRD}"')

    kubectl(cluster, f"cordon {FIRST}")
    ran, findings = _invariants.verify(cluster, "-e", "k8n_verify_workload=false")
    assert findings & {"upgrade_unfinished", "host_changed"} == {"upgrade_unfinished"}
    assert resume_command(ran.output) is not None
    assert resume_command(well(cluster.run(*PLAN))) == resume_command(ran.output)

    cluster.off(SPARE)
    # Delete the fact cache to simulate its expiry, as if the user resumed a day later.
    shutil.rmtree(cluster.directory / ".k8n/facts")
    assert settles(lambda: SPARE not in ready(cluster))
    others = carry_out(cluster, _command(cluster.run(*PLAN), "To upgrade the others first"))
    assert drained(others) == [THIRD]
    cluster.on(SPARE)
    assert settles(lambda: SPARE in ready(cluster))
    assert drained(carry_out(cluster, _command(others, "Once all hosts are up"))) == [SPARE]
    assert is_upgraded(cluster)
    assert cordoned(cluster) == f"node/{FIRST}"
    kubectl(cluster, f"uncordon {FIRST}")


def _command(ran, purpose):
    lines = [each.line for each in printed(ran.output) if each.purpose == purpose]
    assert lines, ran.output[-5000:]
    return lines[-1]


def both_versions(cluster):
    """Return group_vars that work for the old and the new Kubernetes version.

    They select the checksums and the mirror's directory according to kube_version.
    """
    old, new = (
        yaml.safe_load(place.group_vars(cluster.gateway)["z-place.yml"])
        for place in (cluster.place, cluster.newest_place)
    )
    is_old = f"kube_version | default('') == '{PREVIOUS}'"
    return yaml.safe_dump(
        {
            name: f"{{{{ '{old[name]}' if {is_old} else '{new[name]}' }}}}"
            for name in new
            if old.get(name, new[name]) != new[name]
        }
    )
