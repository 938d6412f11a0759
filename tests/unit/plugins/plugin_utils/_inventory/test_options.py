# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.mistakes import (
    IpListError,
    Mistakes,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.model import Cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.options import (
    LAYOUTS,
    LOCAL,
    PLACEMENTS,
    WORKERS,
    Entries,
    Options,
    read_options,
)


def read(defaults: dict[str, object], **written: object) -> Options:
    mistakes = Mistakes()
    options = read_options(written, defaults, mistakes)
    mistakes.raise_if_any()
    return options


def test_the_documented_defaults_are_valid(defaults: dict[str, object]) -> None:
    assert read(defaults) == Options(
        nodes=None,
        nodes_file=None,
        exclude=[],
        control_plane=1,
        etcd=None,
        etcd_placement="near_control_plane",
        zones={},
        workers=None,
        layout="stacked",
        dedicated_etcd_from=50,
        dedicated_control_plane_from=200,
        naming="node-{ip}",
        role_names={"control_plane": "cp", "etcd": "etcd", "worker": "node"},
        local_connection="never",
        allow_even_etcd=False,
        vars={},
        bastion=None,
    )


def test_every_documented_option_is_read(defaults: dict[str, object]) -> None:
    constructed = {
        "compose",
        "groups",
        "keyed_groups",
        "leading_separator",
        "strict",
        "use_extra_vars",
    }
    assert set(defaults) == {*Options._fields, *constructed, "plugin"}


@pytest.mark.parametrize(
    ("choices", "text"),
    [
        (PLACEMENTS, "choices:\n      - near_control_plane\n      - spread\n      - first\n"),
        (LAYOUTS, "choices:\n      - stacked\n      - auto\n"),
        (LOCAL, "choices:\n      - never\n      - auto\n"),
        (WORKERS, "V(all), V(exclude_control_plane), V(exclude_etcd) and V(exclude_both)"),
    ],
)
def test_accepted_option_choices_match_the_plugin_documentation(
    choices: tuple[str, ...], text: str
) -> None:
    plugin = Path(__file__).parents[5] / "plugins" / "inventory" / "ip_list.py"
    documented = " ".join(plugin.read_text(encoding="utf-8").split())
    assert " ".join(text.split()) in documented
    assert all(choice in documented for choice in choices)


def test_control_plane_and_etcd_counts_may_be_given_as_strings(defaults: dict[str, object]) -> None:
    options = read(defaults, control_plane="2", etcd=" 5 ")
    assert (options.control_plane, options.etcd) == (2, 5)


def test_host_lists_in_role_options_are_stored_unparsed(defaults: dict[str, object]) -> None:
    options = read(defaults, control_plane=["a"], etcd="a b", workers=["c"])
    assert (options.control_plane, options.etcd) == (Entries(["a"]), Entries("a b"))
    assert options.workers == Entries(["c"])
    assert read(defaults, workers="10.1.1.1 10.1.1.2").workers == Entries("10.1.1.1 10.1.1.2")
    assert read(defaults, workers="10.1.1.1").workers == Entries("10.1.1.1")


def test_partial_role_names_option_is_merged_with_the_defaults(defaults: dict[str, object]) -> None:
    options = read(defaults, role_names={"control_plane": "master"})
    assert options.role_names == {"control_plane": "master", "etcd": "etcd", "worker": "node"}


def test_option_set_to_null_gets_its_default_value(defaults: dict[str, object]) -> None:
    assert read(defaults, etcd=None, zones=None, workers=None, naming=None) == read(defaults)


def test_k8n_nodes_environment_variable_is_used_only_if_the_inventory_lists_no_nodes(
    defaults: dict[str, object],
) -> None:
    defaults = {**defaults, "nodes": "10.1.1.1"}
    assert read(defaults).nodes == "10.1.1.1"
    assert read(defaults, nodes=["10.1.1.2"]).nodes == ["10.1.1.2"]
    options = read(defaults, nodes_file="nodes.txt")
    assert (options.nodes, options.nodes_file) == (None, "nodes.txt")


@pytest.mark.parametrize(
    ("written", "messages"),
    [
        ({"workerz": 1}, ["workerz: there is no such option; did you mean workers?"]),
        (
            {"nodes": "a", "nodes_file": "b"},
            ["nodes_file: nodes is also set; keep one of the two"],
        ),
        ({"nodes_file": 5}, ["nodes_file: this is a number (5); expected a path"]),
        (
            {"control_plane": True, "etcd": 1.5},
            [
                "control_plane: this is a boolean (True); expected a count, or a list of addresses or"
                " names",
                "etcd: this is a number (1.5); expected a count, or a list of addresses or names",
            ],
        ),
        (
            {"control_plane": 0, "etcd": -1},
            [
                "control_plane: 0 is too few; expected 1 or more",
                "etcd: -1 is too few; expected 1 or more",
            ],
        ),
        (
            {"etcd_placement": "sprad", "layout": ["auto"], "local_connection": "yes"},
            [
                "etcd_placement: 'sprad' is not a valid choice; expected near_control_plane or spread or"
                " first; did you mean spread?",
                "layout: ['auto'] is not a valid choice; expected stacked or auto",
                "local_connection: 'yes' is not a valid choice; expected never or auto",
            ],
        ),
        (
            {"workers": "exclude_controlplane"},
            [
                "workers: 'exclude_controlplane' is not a valid choice; expected all,"
                " exclude_control_plane, exclude_etcd, exclude_both, or a list of addresses or"
                " names; did you mean exclude_control_plane?"
            ],
        ),
        (
            {"workers": 3},
            [
                "workers: this is a number (3); expected all, exclude_control_plane, exclude_etcd,"
                " exclude_both, or a list"
            ],
        ),
        (
            {"dedicated_etcd_from": "50", "dedicated_control_plane_from": 0},
            [
                "dedicated_etcd_from: this is a string ('50'); expected a number of hosts, 1 or more",
                "dedicated_control_plane_from: this is a number (0); expected a number of hosts, 1 or"
                " more",
            ],
        ),
        (
            {"allow_even_etcd": "yes"},
            ["allow_even_etcd: this is a string ('yes'); expected true or false, without quotes"],
        ),
        (
            {"strict": 1, "compose": [], "groups": "x", "keyed_groups": {}},
            [
                "strict: this is a number (1); expected true or false",
                "compose: this is a list ([]); expected a mapping of variable names to expressions",
                "groups: this is a string ('x'); expected a mapping of group names to conditions",
                "keyed_groups: this is a mapping ({}); expected a list of mappings",
            ],
        ),
    ],
)
def test_invalid_options_are_reported(
    defaults: dict[str, object], written: dict[str, object], messages: list[str]
) -> None:
    with pytest.raises(IpListError) as caught:
        read(defaults, **written)
    assert list(caught.value.mistakes) == messages


def test_kubespray_group_names_are_reserved_in_the_groups_option(
    defaults: dict[str, object], build: Callable[..., Cluster]
) -> None:
    own = build(nodes="10.1.1.1").groups
    with pytest.raises(IpListError) as caught:
        read(defaults, groups={**dict.fromkeys(own, True), "mine": True})
    filled = ["control_plane", "workers", "etcd", "control_plane and workers", "layout"]
    assert list(caught.value.mistakes) == [
        f"groups, {group}: this group is reserved for the hosts selected by {options}; choose another name"
        for group, options in zip(own, filled, strict=True)
    ]


def test_unknown_option_without_a_close_match_lists_all_options(
    defaults: dict[str, object],
) -> None:
    with pytest.raises(IpListError) as caught:
        read(defaults, colour="red")
    options = ", ".join(sorted(defaults))
    assert str(caught.value) == f"colour: there is no such option; the options are {options}"
