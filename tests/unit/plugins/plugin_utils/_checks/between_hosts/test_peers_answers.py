# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import answers
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts.answers import (
    AgentError,
)

UNEXPECTED = "the host returned an unexpected response"


def test_agent_response_line_is_decoded_as_a_json_object():
    assert answers.decode(b'{"time": 1.5}\n') == {"time": 1.5}


@pytest.mark.parametrize(
    ("line", "text"),
    [
        (b"", f"{UNEXPECTED}: no printable output"),
        (b"[1]\n", f"{UNEXPECTED}: [1]"),
        (b"\x1b[31mno\x00 JSON\xff.\n", f"{UNEXPECTED}: [31mno JSON�"),
        (b"[" * 100_000, f"{UNEXPECTED}: {'[' * 200}"),
        (b'{"error": "OSError: \\u001b[2J"}', "the network test agent failed: OSError: [2J"),
    ],
)
def test_invalid_agent_response_raises_an_error_without_control_characters(line, text):
    with pytest.raises(AgentError) as caught:
        answers.decode(line)

    assert str(caught.value) == text


def test_first_agent_message_yields_the_address_firewall_and_root_status_of_the_host():
    assert answers.greeting(
        {"address": "10.1.1.1", "firewall": "ufw", "root": True}
    ) == answers.Greeting("10.1.1.1", "ufw", True)


@pytest.mark.parametrize(
    "greeting",
    [{}, {"address": 3, "firewall": "rm -rf /", "root": "yes"}, {"address": "127.0.0.1"}],
)
def test_invalid_fields_in_the_first_agent_message_are_replaced_with_defaults(greeting):
    assert answers.greeting(greeting) == answers.Greeting(None, None, False)


@pytest.mark.parametrize(
    ("given", "address"),
    [
        ("10.1.1.1", "10.1.1.1"),
        ("2001:DB8::1", "2001:db8::1"),
        ("224.0.0.1", None),
        ("0.0.0.0", None),
        ("::1", None),
        ("node1.example.org", None),
        ("10.1.1.1; reboot", None),
        (None, None),
        # Addresses with a zone ID must be rejected, because Python's ipaddress accepts any string after the %.
        ("2001:db8::1%eth0", None),
        ("2001:db8::1%\n203.0.113.66 registry", None),
        (167837953, None),
    ],
)
def test_only_usable_unicast_addresses_are_accepted(given, address):
    assert answers.host_address(given) == address


@pytest.mark.parametrize("time", [None, "1", True, -1, 10**400, float("nan"), float("inf")])
def test_agent_response_with_an_invalid_timestamp_is_rejected(time):
    with pytest.raises(AgentError, match=UNEXPECTED):
        answers.clock({"time": time})


def test_agent_response_to_a_listen_request_yields_port_states_and_spare_ports():
    assert answers.listening(
        {"ports": ["listening", "in_use"], "spare": {"tcp": 40001, "udp": 0}}, 2
    ) == answers.Listening(("listening", "in_use"), 40001, 0)


@pytest.mark.parametrize(
    "answer",
    [
        {},
        {"ports": ["listening"], "spare": {"tcp": 1, "udp": 1}},
        {"ports": ["listening", 3], "spare": {"tcp": 1, "udp": 1}},
        {"ports": ["listening", "<b>"], "spare": {"tcp": 1, "udp": 1}},
        {"ports": ["listening", "x" * 41], "spare": {"tcp": 1, "udp": 1}},
        {"ports": ["listening", "in_use"], "spare": None},
        {"ports": ["listening", "in_use"], "spare": {"tcp": 70000, "udp": 1}},
        {"ports": ["listening", "in_use"], "spare": {"tcp": True, "udp": 1}},
    ],
)
def test_malformed_listen_response_is_rejected(answer):
    with pytest.raises(AgentError, match=UNEXPECTED):
        answers.listening(answer, 2)


def test_agent_response_to_a_probe_request_yields_port_states_round_trips_and_mtu():
    answer = {
        "targets": [
            {
                "ports": ["open", "timeout"],
                "rtt": [0.1],
                "mtu": {"interface": 1500, "largest": None},
            },
            {"ports": []},
        ]
    }

    assert answers.probed(answer, [2, 0]) == [
        answers.Probed(("open", "timeout"), (0.1,), answers.Mtu(1500, None)),
        answers.Probed((), (), None),
    ]


@pytest.mark.parametrize(
    "target",
    [
        None,
        {},
        {"ports": ["open", "open"]},
        {"ports": ["open"], "rtt": ["0.1"]},
        {"ports": ["open"], "mtu": {"interface": "1500"}},
    ],
)
def test_malformed_probe_response_is_rejected(target):
    with pytest.raises(AgentError, match=UNEXPECTED):
        answers.probed({"targets": [target]}, [1])


def test_at_most_100_round_trip_times_are_read_from_an_agent_response():
    assert (
        len(answers.probed({"targets": [{"ports": [], "rtt": [1.0] * 10_000}]}, [0])[0].round_trips)
        == 100
    )
