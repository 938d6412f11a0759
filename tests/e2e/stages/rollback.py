# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A bad setting stops at one host and is rolled back. The stages work on any cluster."""

from __future__ import annotations

import json

import pytest
from _cluster import APPLY, PLAN, apply_until, well
from _drill import change, steps
from _fixes import printed
from _kubernetes import items

from .settings import differences, state

AUDIT_POLICY = {
    "kube_kubeadm_apiserver_extra_args": {"audit-policy-file": "/etc/audit/policy.yaml"}
}
# The kubelet needs at least two log files, which preflight does not know.
ONE_LOG_FILE = {"kubelet_logfiles_max_nr": 1}
CHECKPOINT = "sudo cat /var/lib/kubelet/cpu_manager_state"
COPIES = "/var/lib/kubelet/k8n-rollback"


def configuration(cluster):
    """Return the managed files, the pod templates and the ConfigMaps, without the time of a restart."""
    found = {
        key: value for key, value in state(cluster).items() if "/kubernetes/tmp/" not in key[1]
    }
    for key, template in found.items():
        if key[0] in ("DaemonSet", "Deployment"):
            annotations = template["metadata"].setdefault("annotations", {})
            annotations.pop("kubectl.kubernetes.io/restartedAt", None)
    for each in items(cluster, "configmaps -n kube-system"):
        found["ConfigMap", each["metadata"]["name"]] = each.get("data")
    return found


def assert_unchanged(cluster, before):
    changed = differences(before, configuration(cluster))
    assert not changed, changed


def last_screen(ran):
    return ran.output.rpartition("STOPPED in step")[2]


def changed_hosts(ran):
    """Return the hosts on which Kubespray has changed something."""
    return {each.host for each in ran.results if each.changed and not each.ours}


def rolled_back(cluster, variables, *shown, hosts=1):
    """Apply a bad setting. Expect a rollback, `shown` in the final message, and at most `hosts` changed hosts."""
    before = configuration(cluster)
    cluster.set_variables(**variables)
    assert steps(cluster)
    ran = cluster.run(*APPLY)
    cluster.set_variables(**dict.fromkeys(variables))
    assert ran.code == 2, ran.output[-5000:]
    for text in ("ROLLED BACK.", *variables, *shown):
        assert text in last_screen(ran), ran.output[-5000:]
    assert "PARTLY" not in last_screen(ran), ran.output[-5000:]
    assert 0 < len(changed_hosts(ran)) <= hosts
    assert_unchanged(cluster, before)
    assert not (cluster.directory / ".k8n/operation.json").exists()
    return ran


def refused(cluster, variables):
    """Apply a bad setting. Expect plan and apply to name it, and Kubespray not to start."""
    before = configuration(cluster)
    cluster.set_variables(**variables)
    planned, ran = cluster.run(*PLAN), cluster.run(*APPLY)
    cluster.set_variables(**dict.fromkeys(variables))
    assert (ran.code, ran.kubespray_began()) == (2, False), ran.output[-5000:]
    assert all(name in each.output for name in variables for each in (planned, ran))
    assert_unchanged(cluster, before)


def bad_runtime_spec(cluster):
    """No container starts with a limit above the kernel's fs.nr_open, although containerd runs."""
    rolled_back(cluster, {"containerd_base_runtime_spec_rlimit_nofile": 2**31 - 1}, "cri-base.json")


def bad_flannel_setting(cluster):
    """The new pod exits, and the rollout replaces no other one."""
    # With K8N_E2E_BUNDLE the cluster has Calico, which does not read this variable, so nothing would fail.
    if not items(cluster, "daemonsets -n kube-system -l app=flannel"):
        pytest.skip("The setting is Flannel's, and this cluster has the bundle's Calico.")

    def pods():
        return {
            each["metadata"]["uid"] for each in items(cluster, "pods -n kube-system -l app=flannel")
        }

    before = pods()
    bad = {"flannel_interface_regexp": "eth*|*ens"}
    rolled_back(cluster, bad, "kube-flannel", "regex", hosts=len(cluster.hosts))
    assert len(before - pods()) == 1
    daemon_sets = items(cluster, "daemonsets -n kube-system")
    assert not any(each["spec"].get("minReadySeconds") for each in daemon_sets)


def bad_api_server_setting(cluster):
    """The container cannot see the file, so the API server exits. On a single host, the API is down meanwhile."""
    ran = rolled_back(
        cluster, AUDIT_POLICY, "/etc/audit/policy.yaml: no such file", "kube-apiserver.yaml"
    )
    (host,) = changed_hosts(ran)
    assert f"kube-apiserver on {host}" in last_screen(ran)
    assert "+ --audit-policy-file: /etc/audit/policy.yaml" in ran.output
    assert cluster.said(host, f"sudo stat -c %a:%U {COPIES}") == "700:root"


def kept_for_debugging(cluster):
    """The failed state stays and survives a reboot. Removing the setting then plans the rollback."""
    before = configuration(cluster)
    cluster.set_variables(**ONE_LOG_FILE)
    assert steps(cluster)
    ran = cluster.run(*APPLY, "-e", "k8n_rollback=false")
    assert ran.code == 2
    assert "containerLogMaxFiles" in last_screen(ran), ran.output[-5000:]
    (host,) = changed_hosts(ran)
    assert cluster.said(
        host, "sudo grep 'containerLogMaxFiles: 1' /etc/kubernetes/kubelet-config.yaml"
    )
    cluster.off(host)
    cluster.on(host)
    cluster.set_variables(**dict.fromkeys(ONE_LOG_FILE))
    (line,) = (
        each.line for each in printed(last_screen(ran)) if each.purpose == "To plan the rollback"
    )
    well(cluster.paste(line))
    assert [each["what"] for each in cluster.state_file("plan.json")["steps"]] == ["rollback"]
    well(cluster.run(*APPLY))
    assert_unchanged(cluster, before)


def killed_rollback(cluster, variables, *shown, at="Restore the files, and restart the components"):
    """The next apply finishes the rollback without a new plan, and still reports the failure."""
    before = configuration(cluster)
    cluster.set_variables(**variables)
    well(cluster.run(*PLAN))
    apply_until(cluster, at)
    assert cluster.state_file("rollback.json")["change"]["state"] == "rolling back"
    ran = cluster.run(*APPLY)
    cluster.set_variables(**dict.fromkeys(variables))
    assert ran.code == 2
    for text in ("ROLLED BACK.", *variables, *shown):
        assert text in last_screen(ran), ran.output[-5000:]
    assert not ran.kubespray_began()
    assert_unchanged(cluster, before)


def cpu_manager_policy(cluster):
    """Each node is drained in turn, and its kubelet starts with a new checkpoint."""
    _step, ran = change(cluster, kubelet_cpu_manager_policy="static")
    drained = [each.host for each in ran.results if "Cordon and drain" in each.task]
    assert sorted(drained) == sorted(cluster.hosts)
    for host in cluster.hosts:
        assert json.loads(cluster.said(host, CHECKPOINT))["policyName"] == "static"
        assert "/bin/rm" not in cluster.said(host, "sudo systemctl cat kubelet")
