# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import re
from pathlib import Path

import ansible_collections.k8n.cluster
import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import user_variables

ROOT = Path(next(iter(ansible_collections.k8n.cluster.__path__)))
# Names with the k8n_ prefix that are not variables. k8n_prepare is a marker that a command of the prepare role prints.
NO_VARIABLES = {"k8n_prepare"}


def test_list_of_known_k8n_variables_matches_those_used_in_playbooks_roles_and_plugins():
    found = {
        name
        for folder in ("playbooks", "roles", "plugins")
        for path in (ROOT / folder).rglob("*")
        if path.suffix in (".py", ".yml", ".j2")
        for name in re.findall(r"(?<![\w/.])k8n_[a-z0-9_]+", path.read_text(encoding="utf-8"))
    }

    assert found - NO_VARIABLES == user_variables.KNOWN


def test_known_k8n_variables_and_variables_without_the_k8n_prefix_are_not_reported():
    hostvars = {"a": ["k8n_zone", "ip", "k8s_x"], "b": []}

    assert user_variables.unknown(hostvars, {"k8n_checks": {}}) == []


def test_unknown_variable_is_reported_with_hosts_and_a_suggestion():
    hostvars = {
        host: ["k8n_chekcs", "k8n_thing", "k8n_zne"][: 3 - number]
        for number, host in enumerate("abc")
    }

    assert user_variables.unknown(hostvars, {"k8n_betwen": False, "k8n_zne": 1}) == [
        "k8n_betwen: this is not a k8n.cluster variable; did you mean k8n_between?",
        "k8n_zne: this is not a k8n.cluster variable; did you mean k8n_zone?",
        "k8n_chekcs: this is not a k8n.cluster variable; did you mean k8n_checks?",
        "k8n_thing (of a, b): this is not a k8n.cluster variable; remove it, "
        "or give it a name that does not begin with k8n_.",
    ]


@pytest.mark.parametrize(
    ("extra", "said"),
    [
        (
            {"k8n_nodes": "10.0.0.1", "_raw_params": "10.0.0.2 10.0.0.3"},
            "-e: Ansible splits key=value arguments at spaces, so '10.0.0.2 10.0.0.3' is ignored. Pass the value "
            "with commas instead of spaces, -e k8n_nodes=10.0.0.1,10.0.0.2,10.0.0.3.",
        ),
        (
            {"k8n_etcd": "10.0.0.1,", "_raw_params": "10.0.0.2, 10.0.0.3"},
            "-e: Ansible splits key=value arguments at spaces, so '10.0.0.2, 10.0.0.3' is ignored. Pass the value "
            "with commas instead of spaces, -e k8n_etcd=10.0.0.1,10.0.0.2,10.0.0.3.",
        ),
        # Here the fix suggests JSON instead of commas, because the stray word may be part of the directory name, or
        # belong to either of two host lists.
        *(
            (
                {"k8n_nodes": "10.0.0.1", **more},
                f"-e: Ansible splits key=value arguments at spaces, so {more['_raw_params']!r} is ignored. Pass the "
                'value as JSON, -e \'{"NAME": "a value with spaces"}\'.',
            )
            for more in (
                {"k8n_dir": "my", "_raw_params": "cluster"},
                {"k8n_etcd": "10.0.0.1", "_raw_params": "10.0.0.2"},
            )
        ),
        (
            {"k8n_zone": "a", "_raw_params": "b"},
            "-e: Ansible splits key=value arguments at spaces, so 'b' is ignored. Pass the value as JSON, -e "
            '\'{"NAME": "a value with spaces"}\'.',
        ),
    ],
)
def test_extra_vars_value_split_at_an_unquoted_space_is_reported(extra, said):
    assert user_variables.unknown({}, extra) == [said]
