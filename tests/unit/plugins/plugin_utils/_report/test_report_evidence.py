# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which evidence a blocking finding of verify gets."""

from types import SimpleNamespace

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.commands import journal, restart
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Judged
from ansible_collections.k8n.cluster.plugins.plugin_utils._evidence.records import Evidence
from ansible_collections.k8n.cluster.plugins.plugin_utils._report import evidence

DOWN = block(
    "kubelet_not_running",
    "It exits.",
    "Correct it.",
    [journal("kubelet"), restart("kubelet", "Then")],
)


def line(kind, component, text, host="n1"):
    return Evidence(kind, component, component, text, True, (host,))


def added(problems, *found):
    """Return the first problem of the host n1 with its evidence, and the evidence that is left."""
    place = SimpleNamespace(name="n1", judged=Judged([*problems]))
    left = evidence.add(SimpleNamespace(hosts=[place], places=[place]), found)
    return place.judged.problems[0], left


def test_an_exit_replaces_the_command_that_would_show_it_and_hides_harmless_errors():
    elsewhere = line("exit", "kubelet", "other", "n2")
    problem, left = added(
        [DOWN], elsewhere, line("exit", "kubelet", "bad flag"), line("error", "etcd", "slow")
    )
    assert problem["message"] == "It exits. Evidence from kubelet: bad flag."
    assert problem["fix"] == "Correct it.\nRun on this host as root:\n  systemctl restart kubelet"
    assert left == [elsewhere]


def test_without_related_evidence_the_finding_keeps_its_commands():
    unrelated = line("error", "etcd", "slow")
    assert added([DOWN], unrelated) == (DOWN, [unrelated])


def test_a_finding_that_knows_its_cause_gets_no_errors_of_running_components():
    known = block("etcd_alarm", "etcd is full.", "Compact it.")
    assert added([known], line("error", "etcd", "slow"))[0] == known


def test_a_firewall_rule_is_evidence_only_if_the_fix_suspects_the_firewall():
    rule = line("firewall", "firewall", "has dropped 5 packets")
    network = block(
        "pod_network_broken", "No reply.", "Check every firewall.", [journal("kubelet")]
    )
    assert "has dropped 5 packets" in added([network], rule)[0]["message"]
    assert added([DOWN], rule)[0] == DOWN


def test_the_hosts_drift_follows_the_evidence():
    drift = warn("host_changed", "config.toml has changed.", "Revert it.")
    assert added([DOWN, drift])[0]["message"] == "It exits. config.toml has changed."


def test_a_command_that_follows_a_manual_step_keeps_its_heading():
    manual = block(
        "mount_noexec", "It is noexec.", "Edit /etc/fstab.", [restart("kubelet", "Then")]
    )
    assert added([manual])[0] == manual


def test_an_edit_is_evidence_if_the_fix_suspects_the_object():
    edit = line("edit", "coredns", "kubectl-patch changed its spec.selector", "n2")
    dns = block("cluster_dns_silent", "No reply.", "Check coredns.", [journal("kubelet")])
    assert "spec.selector" in added([dns], edit)[0]["message"]
    assert added([DOWN], edit) == (DOWN, [edit])
