# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host.answer import Answer, take

SUBJECTS = ("a", "b")


def nested(depth):
    value: list[object] = []
    for _level in range(depth):
        value = [value]
    return value


def test_valid_host_response_is_parsed():
    given = {
        "root": True,
        "container": "lxc",
        "found": {"a": {"x": 1}, "b": None},
        "failed": {"b": "it was not done after 5 s"},
    }

    assert take(given, SUBJECTS) == Answer(
        True, "lxc", {"a": {"x": 1}, "b": None}, {"b": "it was not done after 5 s"}
    )


def test_unrequested_or_malformed_fields_of_a_host_response_are_dropped():
    given = {
        "root": "yes",
        "container": "\x1b[31m",
        "found": {"a": "text", "z": {"x": 1}},
        "failed": {"b": ["\x07"], "z": "x", "": "y"},
        "more": 1,
    }

    assert take(given, SUBJECTS) == Answer(False, "?[31m", {"a": None}, {"": "y", "b": r"['\x07']"})


@pytest.mark.parametrize(
    "given", [None, "text", [], {}, {"found": {}, "failed": []}, {"found": 1, "failed": {}}]
)
def test_malformed_response_is_rejected(given):
    assert take(given, SUBJECTS) is None


@pytest.mark.parametrize("value", [["x" * 300000], nested(100000)])
def test_oversized_response_is_rejected(value):
    given = {"root": True, "found": {"a": {"x": value}}, "failed": {}}

    assert take(given, SUBJECTS) == Answer(False, None, {}, {"": "the host's response is too long"})
