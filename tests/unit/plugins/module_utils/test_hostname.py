# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils import _hostname
from ansible_collections.k8n.cluster.plugins.module_utils._hostname import (
    HostnameCheck,
    Lookup,
    Names,
    PendingLookup,
    in_hosts,
    judge,
    name_fault,
    read_names,
    static_name,
    valid_form,
)
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_control_node,
    problem_of,
)

HOSTS = """\
127.0.0.1\tlocalhost
10.10.1.2 Node1.example.org node1   # the first
# 10.10.1.3 node3
::1 ip6-localhost
10.10.1.4
"""
FOUND = Lookup(["10.10.1.2"], "node1.example.org", 0.0004, answered=True)
UNKNOWN = Lookup([], None, 0.021, answered=True)
# A real name lookup result, measured with one name server that drops every query.
SILENT = Lookup([], None, 10.0088, answered=False)


@pytest.mark.parametrize(
    ("name", "known"),
    [
        ("node1", True),
        ("NODE1", True),
        ("node1.example.org", True),
        ("node3", False),
        ("node", False),
        ("first", False),
        ("10.10.1.2", False),
        ("localhost", True),
    ],
)
def test_etc_hosts_lookup_matches_whole_names_case_insensitively_and_skips_comments(name, known):
    assert in_hosts(HOSTS, name) is known


@pytest.mark.parametrize(
    ("text", "name"),
    [
        ("node1\n", "node1"),
        ("# comment\n\n  node1  \n", "node1"),
        ("", None),
        ("# only\n", None),
    ],
)
def test_etc_hostname_parser_skips_comments_and_blank_lines(text, name):
    assert static_name(text) == name


@pytest.mark.parametrize(
    "name", ["a", "node1", "node10-1-2", "n.example.org", "10.10.1.2", "a" * 63, "xn--bcher-kva"]
)
def test_valid_names_are_accepted(name):
    assert name_fault(name) is None


RULE = "must consist of lower-case letters, digits and '-' and begin and end with a letter or digit"


@pytest.mark.parametrize(
    ("name", "fault"),
    [
        ("Node1", f"it {RULE}"),
        ("node_1", f"it {RULE}"),
        ("-node", f"it {RULE}"),
        ("node-", f"it {RULE}"),
        ("nöde", f"it {RULE}"),
        ("node1\n", f"it {RULE}"),
        ("", f"it {RULE}"),
        ("a..b", f"it {RULE}"),
        ("a.b_c.d", f"the label 'b_c' {RULE}"),
        ("a" * 64, "it has 64 characters, but the maximum is 63"),
    ],
)
def test_invalid_names_are_rejected_with_a_reason(name, fault):
    assert name_fault(name) == fault


@pytest.mark.parametrize(
    ("name", "form"),
    [
        ("Node_1", "node-1"),
        ("-x-", "x"),
        ("a..b", "a.b"),
        ("nöde", "n-de"),
        ("___", "node1"),
        ("a" * 70, "a" * 63),
    ],
)
def test_replacement_suggested_for_an_invalid_hostname_is_valid(name, form):
    assert valid_form(name) == form
    assert name_fault(form) is None


def test_missing_or_binary_etc_hostname_does_not_raise_an_error(tmp_path):
    (tmp_path / "hostname").write_bytes(b"stat\xffic\n")

    assert read_names(tmp_path / "hostname").static == "stat\ufffdic"
    assert read_names(tmp_path / "none").static is None
    assert read_names(tmp_path / "none").kernel


def test_matching_hostname_has_no_problems():
    values, problems = judge("node1", Names("node1", "node1"), FOUND, hosts=True)

    assert problems == []
    assert values == {
        "expected": "node1",
        "kernel": "node1",
        "static": "node1",
        "resolved": "node1.example.org",
        "valid": True,
        "matches": True,
        "resolves_to": ["10.10.1.2"],
        "resolve_seconds": 0.0,
        "resolved_by": "hosts",
    }


@pytest.mark.parametrize(
    ("names", "called"),
    [
        (Names("old", "old"), "The hostname is 'old', but"),
        (Names("old", None), "The hostname is 'old' (no name in /etc/hostname), but"),
        (
            Names("node1", "old"),
            "The hostname is 'node1' ('old' in /etc/hostname), but",
        ),
        (
            Names("node1.example.org", "node1.example.org"),
            "The hostname is 'node1.example.org', but",
        ),
    ],
)
def test_hostname_that_differs_from_the_inventory_name_is_a_blocking_problem(names, called):
    values, problems = judge("node1", names, FOUND, hosts=True)

    assert values["matches"] is False
    assert problems == [
        problem_of(
            "hostname_mismatch",
            "block",
            f"{called} the inventory name is 'node1'. Kubespray renames the host without updating /etc/hosts, so "
            "every sudo call then waits for DNS.",
            Fix(
                "Run the playbook k8n.cluster.prepare (it updates /etc/hosts before it sets the hostname), or "
                "use the current hostname as the inventory name.",
                [on_control_node("ansible-playbook k8n.cluster.prepare")],
            ),
        )
    ]


@pytest.mark.parametrize(
    ("lookup", "by", "answer"),
    [
        (FOUND._replace(seconds=0.04), "dns", "resolving it through DNS took 0.0 s"),
        (UNKNOWN, "none", "the DNS lookup found no address and took 0.0 s"),
        (SILENT, "none", "no name server answered in 10.0 s"),
    ],
)
def test_hostname_missing_from_etc_hosts_causes_a_warning(lookup, by, answer):
    values, problems = judge("node1", Names("node1", "node1"), lookup, hosts=False)

    assert values["resolved_by"] == by
    assert problems == [
        problem_of(
            "hostname_not_in_hosts",
            "warn",
            f"The name 'node1' is not in /etc/hosts; {answer}. Without this entry, every sudo call queries DNS, and "
            "stalls if the name servers are unreachable.",
            Fix(
                "Run the playbook k8n.cluster.prepare, or add a line with the host's address and name to its "
                "/etc/hosts.",
                [on_control_node("ansible-playbook k8n.cluster.prepare")],
            ),
        )
    ]


@pytest.mark.parametrize(
    "canonical", ["localhost", "old.example.org", "node10", "x\x1b[2J.example.org"]
)
def test_fqdn_whose_first_label_differs_from_the_hostname_causes_a_warning(canonical):
    _values, problems = judge(
        "node1", Names("node1", "node1"), FOUND._replace(canonical=canonical), hosts=True
    )

    shown = canonical.replace("\x1b", "")
    assert problems == [
        problem_of(
            "hostname_fqdn_differs",
            "warn",
            f"This host resolves 'node1' to the FQDN {shown!r}, whose first label does not match the "
            "hostname. Kubespray writes the FQDN of each control plane host into the API server's certificate.",
            Fix(
                "Run the playbook k8n.cluster.prepare, or make the hostname or its FQDN the first name in the host's "
                "/etc/hosts entry.",
                [on_control_node("ansible-playbook k8n.cluster.prepare")],
            ),
        )
    ]


@pytest.mark.parametrize("canonical", [None, "node1", "NODE1.example.org"])
def test_matching_fqdn_is_accepted(canonical):
    found = FOUND._replace(canonical=canonical)
    assert (
        judge(
            "node1.example.org", Names("node1.example.org", "node1.example.org"), found, hosts=True
        )[1]
        == []
    )


def test_inventory_name_that_is_not_a_valid_hostname_is_a_blocking_problem():
    values, problems = judge("Node_1", Names("Node_1", "Node_1"), UNKNOWN, hosts=True)

    assert values["valid"] is False
    assert problems == [
        {
            "id": "hostname_invalid",
            "severity": "block",
            "message": f"The inventory name 'Node_1' is not a valid host name: it {RULE}.",
            "fix": "Rename the host in the inventory, for example to 'node-1'.",
        }
    ]


def test_invalid_current_hostname_is_reported_only_as_differing_from_the_inventory_name():
    values, problems = judge("node1", Names("Old_Name", "Old_Name"), FOUND, hosts=True)

    assert values["valid"] is False
    assert [problem["id"] for problem in problems] == ["hostname_mismatch"]


def test_invalid_name_mismatch_and_missing_etc_hosts_entry_are_reported_together():
    _values, problems = judge("Node_1", Names("old", "old"), SILENT, hosts=False)

    assert [problem["id"] for problem in problems] == [
        "hostname_invalid",
        "hostname_mismatch",
        "hostname_not_in_hosts",
    ]


def test_real_lookup_resolves_localhost():
    lookup = PendingLookup("localhost").result(10)

    assert set(lookup.addresses) & {"127.0.0.1", "::1"}
    assert lookup.answered
    assert lookup.seconds < 10


@pytest.mark.parametrize("name", ["nöde", "x" * 300])
def test_unresolvable_name_has_no_addresses(name):
    lookup = PendingLookup(name).result(10)

    assert lookup.addresses == []
    assert lookup.canonical is None


def test_hostname_check_reads_the_real_names_and_resolves_localhost():
    measured = HostnameCheck("localhost", timeout=10).measured()

    assert measured["hosts"] is True
    assert measured["names"] == read_names()._asdict()
    assert measured["lookup"]["answered"] is True


def test_current_hostname_is_checked_if_kubespray_will_not_rename_the_host():
    names = Names("old-server", "old-server")

    values, problems = judge(
        "node1", names, Lookup(["10.0.0.1"], "old-server", 0.0, True), True, renamed=False
    )

    assert problems == []
    assert values["matches"] is False
    assert values["expected"] == "node1"

    _values, problems = judge("node1", names, SILENT, False, renamed=False)
    assert [problem["id"] for problem in problems] == ["hostname_not_in_hosts"]
    assert "The name 'old-server' is not in /etc/hosts" in problems[0]["message"]

    # Even if the host is not renamed, the Kubernetes node gets the inventory name, so an invalid name is still
    # reported.
    _values, problems = judge("Node_1", names, SILENT, True, renamed=False)
    assert [problem["id"] for problem in problems] == ["hostname_invalid"]


@pytest.mark.parametrize(
    ("renamed", "own"), [(None, "no-such-name"), (True, "no-such-name"), (False, None)]
)
def test_dns_lookup_uses_the_inventory_name_unless_the_host_will_not_be_renamed(
    renamed, own, monkeypatch
):
    asked: list[str] = []
    monkeypatch.setattr(_hostname, "PendingLookup", asked.append)

    HostnameCheck("no-such-name", timeout=10, renamed=renamed)

    assert asked == [own or read_names().kernel]


@pytest.mark.parametrize(("renamed", "found"), [(None, False), (True, False), (False, True)])
def test_etc_hosts_lookup_uses_the_inventory_name_unless_the_host_will_not_be_renamed(
    renamed, found, monkeypatch
):
    names = Names("old-server", "old-server")
    monkeypatch.setattr(_hostname, "read_names", lambda: names)
    monkeypatch.setattr(_hostname, "_read", lambda path: "127.0.1.1 old-server\n")

    measured = HostnameCheck("no-such-name", timeout=10, renamed=renamed).measured()

    assert measured["names"] == names._asdict()
    assert measured["hosts"] is found
