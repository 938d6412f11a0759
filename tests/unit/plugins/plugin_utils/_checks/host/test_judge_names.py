# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import names
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Host,
    Skipped,
    Unknown,
)

HOST = Host("n1", frozenset(), thresholds={"name_server_ms": 300.0})
WHERE = "in the host's network configuration or /etc/systemd/resolved.conf"


def server(address, ms=1.0, error=None):
    return {"address": address, "ms": ms, "error": error}


def judged(*servers):
    return list(names.judge({"servers": list(servers)}, HOST))


def test_responsive_name_servers_pass():
    assert judged(server("10.0.0.1", 300.0), server("10.0.0.2")) == []


def test_missing_name_server_warns():
    assert judged() == [
        warn(
            "name_server_missing",
            "/etc/resolv.conf lists no name server: DNS lookups and downloads by hostname fail, and CoreDNS has no "
            "upstream server.",
            f"Set a name server {WHERE}.",
        ),
        Skipped("name_server_silent", "No name server is configured."),
        Skipped("name_server_slow", "No name server is configured."),
    ]


def test_checks_are_unknown_if_resolv_conf_is_unreadable():
    assert list(names.judge({"servers": None}, HOST)) == [
        Unknown(id_, "/etc/resolv.conf on the host could not be read.")
        for id_ in ("name_server_missing", "name_server_silent", "name_server_slow")
    ]


def test_one_unresponsive_name_server_warns():
    assert judged(server("10.0.0.1", None, "no answer after 2 s"), server("10.0.0.2")) == [
        warn(
            "name_server_silent",
            "1 of 2 name servers did not answer: 10.0.0.1 (no answer after 2 s). DNS lookups are delayed until the "
            "resolver falls back to a working server.",
            f"Start these name servers, or configure working ones {WHERE}.",
        )
    ]


def test_resolv_conf_with_zero_attempts_warns_even_if_the_name_server_responds():
    (problem,) = names.judge({"servers": [server("10.0.0.1")], "no_attempts": True}, HOST)
    assert (problem["id"], problem["severity"]) == ("name_server_silent", "warn")
    assert "attempts option in /etc/resolv.conf" in problem["message"]


def test_warning_states_that_every_lookup_fails_if_no_name_server_responds():
    problem, unknown = judged(server("10.0.0.1", None, "Connection refused"))

    assert problem["message"] == (
        "1 of 1 name servers did not answer: 10.0.0.1 (Connection refused). Every DNS lookup waits for these servers "
        "and then fails."
    )
    assert unknown == Unknown("name_server_slow", "No name server answered.")


def test_fix_for_an_unresponsive_cluster_dns_suggests_verify_instead_of_another_name_server():
    """A deployed host lists the cluster DNS in resolv.conf. If that is down, the cluster needs repair, not the file."""
    host = Host(
        "n1",
        frozenset(),
        settings={"network": {"dns": ["10.233.0.3"]}},
        thresholds={"name_server_ms": 300.0},
    )
    own, other = (
        server("10.233.0.3", None, "no answer after 2 s"),
        server("10.0.0.1", None, "no answer after 2 s"),
    )
    says = (
        "10.233.0.3 is the cluster's own DNS, which Kubespray adds to the host's resolver configuration. Run "
        "k8n.cluster.verify to find out why the cluster DNS is not responding. If the installation is unfinished, "
        "k8n.cluster.deploy continues without it."
    )

    def fix(*servers):
        finding = next(names.judge({"servers": list(servers)}, host))
        assert isinstance(finding, dict)
        return finding["fix"]

    assert fix(own, server("10.0.0.2")) == says
    assert (
        fix(own, other)
        == f"{says} Start the other name servers, or configure working ones {WHERE}."
    )
    assert fix(other) == f"Start these name servers, or configure working ones {WHERE}."


def test_slow_name_servers_warn():
    assert judged(server("10.0.0.1", 300.4), server("10.0.0.2", 1500.0), server("10.0.0.3")) == [
        warn(
            "name_server_slow",
            "A name server took longer than 300 ms to respond: 10.0.0.1 (300 ms), 10.0.0.2 (1500 ms).",
            f"Configure faster name servers {WHERE}, or raise name_server_ms in k8n_thresholds.",
        )
    ]
