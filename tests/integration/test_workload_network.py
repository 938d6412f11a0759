# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the listener and network probes of verify's workload test between two dual-stack network namespaces.

The namespaces stand in for pods.
"""

from __future__ import annotations

import subprocess
import sys
import time
from contextlib import ExitStack
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._workload import listener, objects, probes

NONCE = b"n" * 16
TARGETS = {4: "192.0.2.2", 6: "2001:db8::2"}
KINDS = ("pod", "loss", "mtu", "stream")


def inside(pod, script):
    subprocess.run(["nsenter", "-n", "-t", str(pod.pid), "sh", "-ec", script], check=True)


@pytest.fixture
def pods():
    with ExitStack() as stack:
        made = []
        for _number in range(2):
            command = ["unshare", "--net", "sh", "-c", "echo; exec cat"]
            made.append(
                stack.enter_context(
                    subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
                )
            )
            made[-1].stdout.readline()
        inside(made[0], f"ip link add eth0 type veth peer name eth0 netns {made[1].pid}")
        for number, pod in enumerate(made, 1):
            inside(
                pod,
                f"ip link set eth0 mtu 1450 up; ip address add 192.0.2.{number}/24 dev eth0; "
                f"ip address add 2001:db8::{number}/64 dev eth0 nodad",
            )
        start = f"from {listener.__name__} import start; start({made[1].pid}, {[*TARGETS.values()]}, {NONCE}, 600)"
        # Capture the output through pipes, as SSH does. If the background listener kept them open, this call would time
        # out.
        subprocess.run([sys.executable, "-c", start], check=True, capture_output=True, timeout=300)
        yield made


def failures(source, patience):
    keys = [(kind, family) for kind in KINDS for family in TARGETS]
    wanted = [
        {"kind": kind, "address": TARGETS[family], "port": objects.PORT} for kind, family in keys
    ]
    results = probes.run(wanted, probes.Node(source.pid, "", NONCE, "").attempt, patience)
    return {key for key, each in zip(keys, results) if each["failed"]}


def test_ipv4_and_ipv6_probes_pass_and_the_listener_exits_with_its_pod(pods):
    source, target = pods

    assert failures(source, 120) == set()

    target.communicate()
    deadline = time.monotonic() + 120
    # Wait for the veth pair to disappear. It would stay if a socket of the listener kept the stopped pod's namespace
    # alive.
    while "eth0" in Path(f"/proc/{source.pid}/net/dev").read_text():
        assert time.monotonic() < deadline
        time.sleep(0.2)


def test_fault_in_one_ip_family_fails_only_its_own_probes(pods):
    source, target = pods
    inside(
        target,
        "nft 'add table inet t; add chain inet t c { type filter hook input priority 0; }; "
        "add rule inet t c meta nfproto ipv6 meta length > 1300 drop; "
        "add rule inet t c ip protocol udp meta length < 100 numgen inc mod 10 0 drop'",
    )

    assert failures(source, 0) == {("mtu", 6), ("stream", 6), ("loss", 4)}
