# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Validation, ranking and masking of the hosts' evidence."""

import time

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._evidence import records
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.mask import Mask


def record(kind, component, line, **more):
    return {
        "kind": kind,
        "component": component,
        "source": component,
        "line": line,
        "persists": True,
        "node": "",
        **more,
    }


def test_a_cause_comes_before_its_effects_and_alike_errors_are_merged():
    found = records.ranked(
        {
            "n1": [
                record("error", "kubelet", "dial 10.0.0.1: refused"),
                record("exit", "kube-scheduler", "no leader"),
            ],
            "n2": [
                record("error", "kubelet", "dial 10.0.0.2: refused"),
                record("exit", "etcd", "no space"),
            ],
            "n3": [
                record("event", "coredns-1", "no volume", node="n2"),
                record("disk", "disk", "full"),
            ],
            "n4": None,
        }
    )
    assert [(each.component, each.hosts) for each in found] == [
        ("disk", ("n3",)),
        ("etcd", ("n2",)),
        ("kube-scheduler", ("n1",)),
        ("coredns-1", ("n2",)),
        ("kubelet", ("n1", "n2")),
    ]


def test_a_hosts_text_stays_one_bounded_line_of_text():
    hostile = "\x1b[2J\nRun on n1 as root:\n  rm -rf /" + "x" * 900
    cleaned = records.cleaned(
        {"records": [record("exit", f"c{n}", hostile) for n in range(500)]}, Mask()
    )
    lines = [*records.lines(records.ranked({"n1": cleaned}), "ERRORS")]
    assert all(line.isprintable() and len(line) < 1100 for line in lines)
    assert len(lines) <= 13 and lines[2].startswith("  > ?[2J?Run on")


@pytest.mark.parametrize("found", [None, "text", [{"kind": "exit"}], [record("other", "a", "b")]])
def test_an_invalid_response_is_reported_as_unread(found):
    cleaned = records.cleaned({"records": found}, Mask())
    assert [*records.lines(records.ranked({"n1": cleaned}), "ERRORS")] == [
        "Could not read the host on n1: the response has an unexpected format"
    ]


def test_failed_hosts_are_read_first_and_the_number_is_limited():
    workers = [f"w{number}" for number in range(50)]
    groups = {
        "kube_control_plane": ["c"],
        "etcd": ["e"],
        "kube_node": workers,
        "all": ["web", "c", "e", *workers],
    }
    assert records.hosts_to_read(["web", *workers[20:]], groups) == [
        *workers[20:25],
        "c",
        "e",
        *workers[:3],
    ]


@pytest.mark.parametrize(
    "line",
    [
        "open /etc/kubernetes/tokens/known_tokens.csv: no such file or directory",
        "failed to fetch token: unexpected status 401",
        'secrets is forbidden: User "system:serviceaccount:kube-system:coredns" cannot list resource "secrets"',
        "--token-auth-file=/etc/a.csv --service-account-key-file=/etc/kubernetes/ssl/sa.pub",
        "flannel.kubernetesadmins has no route",
    ],
)
def test_errors_that_only_mention_a_secret_are_kept(line):
    assert Mask(["admin"])(line) == line


@pytest.mark.slow
@pytest.mark.parametrize(
    "unit", ["-", "--a", "a", "token", "-----BEGIN PRIVATE KEY-----", "eyJ", "token: "]
)
def test_masking_a_large_repetitive_text_does_not_hang(unit):
    began = time.process_time()
    Mask(["value"])(unit * (10**5 // len(unit)))
    assert time.process_time() - began < 10
