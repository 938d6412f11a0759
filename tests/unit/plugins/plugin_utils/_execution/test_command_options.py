# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import argparse

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import options


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ("-bKuKim site.yml", ["-b", "-K", "-u Kim"]),
        ("site.yml -Ku site.yml", ["-K", "-u site.yml"]),
        ("--ask-b --become --us=a=b site.yml", ["--ask-become-pass", "--become", "--user a=b"]),
        ("--user=-K -u=a -- site.yml", ["--user=-K", "-u a"]),
    ],
)
def test_options_are_split_as_argparse_reads_them(given, expected):
    parser = argparse.ArgumentParser()
    parser.add_argument("--become-user")
    parser.add_argument("-b", "--become", action="store_true")
    parser.add_argument("-K", "--ask-become-pass", action="store_true")
    parser.add_argument("-u", "--user")
    parser.add_argument("playbook")

    found = list(options.split(given.split(), parser._option_string_actions))

    assert [" ".join(each.words) for each in found] == expected
    again = [word for each in found for word in each.words]
    assert parser.parse_args([*again, "site.yml"]) == parser.parse_args(given.split())
