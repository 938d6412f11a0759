# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for inventory options other than the nodes, from the command line, prompts or an earlier run."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import (
    inventory_options,
    names,
    nodes,
    options,
    questions,
    record,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.mistakes import InitError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.record import Record


@pytest.mark.parametrize(
    ("given", "wanted"),
    [
        ({"control_plane": "3", "etcd": 5}, {"control_plane": 3, "etcd": 5}),
        (
            {"control_plane": "10.1.1.2,10.1.1.3", "etcd": "10.1.1.2 a"},
            {"control_plane": ["10.1.1.2", "10.1.1.3"], "etcd": ["10.1.1.2", "a"]},
        ),
        ({"control_plane": ["a"], "naming": "n{index}"}, {"control_plane": ["a"], "naming": "n{index}"}),
        ({"zones": {"a": ["10.1.0.0/16"]}}, {"zones": {"a": ["10.1.0.0/16"]}}),
        (
            {"zones": "a=10.1.1.0/24, b=10.2.0.0/16 a=10.1.2.0/24"},
            {"zones": {"a": ["10.1.1.0/24", "10.1.2.0/24"], "b": ["10.2.0.0/16"]}},
        ),
        (
            {"user": "admin", "port": "2222", "jump_host": "a@b"},
            {"bastion": "a@b", "vars": {"all": {"ansible_user": "admin", "ansible_port": 2222}}},
        ),
    ],
)  # fmt: skip
def test_init_options_are_converted_to_inventory_options(given, wanted):
    assert inventory_options.options(given) == wanted


def test_empty_options_are_dropped():
    assert inventory_options.given({"a": "", "b": [], "c": None, "d": {}, "e": 0, "f": "x"}) == {
        "e": 0,
        "f": "x",
    }


def test_all_malformed_options_are_reported_together():
    with pytest.raises(InitError) as raised:
        inventory_options.options({"user": "a b", "port": "70000", "zones": "rack1", "etcd": 3})
    assert raised.value.mistakes == (
        "k8n_user: 'a b' is not a valid SSH user; expected the name of a user on the hosts, such as admin.",
        "k8n_port: '70000' is not a port; expected 1 to 65535.",
        "k8n_zones: 'rack1' is not a zone; expected NAME=NETWORK, such as rack1=10.10.1.0/24.",
    )


def test_inventory_errors_use_the_k8n_variable_names():
    assert inventory_options.renamed(
        ["nodes, item 1: x", "control_plane: x", "etcd_placement: x", "bastion: x", "zones, a: x"]
    ) == [
        "k8n_nodes, item 1: x", "k8n_control_plane: x", "etcd_placement: x", "k8n_jump_host: x", "k8n_zones, a: x",
    ]  # fmt: skip


@pytest.fixture
def inventory(tmp_path):
    """Return the path of an inventory that init wrote, and the init.json data with its checksum."""
    path = tmp_path / nodes.FILE
    path.write_text(
        yaml.safe_dump(
            {
                "plugin": "x",
                "nodes": ["10.1.1.2"],
                "control_plane": 3,
                "vars": {"all": {"ansible_user": "admin"}, "10.1.1.2": {"a": 1}},
                "keyed_groups": [],
            }
        )
    )
    return path, Record(files={nodes.FILE: record.checksum(path.read_bytes())})


def test_rerun_with_a_new_node_list_preserves_the_existing_inventory_options(inventory):
    path, last = inventory
    assert options.of_inventory(path, ["10.1.1.3"], {"port": 2222, "etcd": 1}, last) == {
        "control_plane": 3,
        "etcd": 1,
        "vars": {"all": {"ansible_user": "admin", "ansible_port": 2222}, "10.1.1.2": {"a": 1}},
    }
    # An option that is given again replaces the stored value.
    assert (
        options.of_inventory(path, ["10.1.1.3"], {"control_plane": 1}, last)["control_plane"] == 1
    )


def test_inventory_options_are_rejected_if_init_will_not_rewrite_the_inventory_file(inventory):
    path, last = inventory
    assert options.of_inventory(path, [], {}, last)["control_plane"] == 3
    with pytest.raises(InitError) as raised:
        options.of_inventory(path, [], {"etcd": 1, "port": 22}, last)
    assert raised.value.mistakes == (
        "k8n_etcd, k8n_port: give k8n_nodes as well, or set it in cluster.k8n.yml, which already exists and takes "
        "precedence.",
    )
    path.write_text("nodes: mine")
    assert options.of_inventory(path, ["10.1.1.3"], {}, last) == {}
    with pytest.raises(InitError) as raised:
        options.of_inventory(path, ["10.1.1.3"], {"etcd": 1}, last)
    assert raised.value.mistakes == (
        "k8n_etcd: set it in cluster.k8n.yml, which you have edited and which takes precedence.",
    )
    # The options are accepted if init_overwrite replaces the edited inventory.
    assert options.of_inventory(path, ["10.1.1.3"], {"etcd": 1}, last, [nodes.FILE]) == {"etcd": 1}


def test_validation_returns_the_valid_options_together_with_errors_for_the_rest():
    given = {"port": "0", "naming": "n{index}", "zones": "a"}
    assert inventory_options.split_valid(given) == (
        {"naming": "n{index}"},
        [
            "k8n_port: '0' is not a port; expected 1 to 65535.",
            "k8n_zones: 'a' is not a zone; expected NAME=NETWORK, such as rack1=10.10.1.0/24.",
        ],
    )


def test_host_names_are_resolved_to_addresses():
    known = {"db1": ["10.1.1.2", "2001:db8::2"], "DB2.example.com": ["2001:db8::3"]}
    assert names.resolved(["10.1.1.9", "db1 DB2.example.com", "n,10.1.1.8", {"ip": "1"}], known.__getitem__) == [
        "10.1.1.9",
        {"name": "db1", "ip": "10.1.1.2", "ansible_host": "db1"},
        {"name": "db2.example.com", "ip6": "2001:db8::3", "ansible_host": "DB2.example.com"},
        "n,10.1.1.8",
        {"ip": "1"},
    ]  # fmt: skip


def test_host_name_with_several_ipv4_addresses_or_none_is_rejected():
    def look_up(name):
        if name == "two":
            return ["10.1.1.2", "10.1.1.3", "2001:db8::2"]
        raise OSError(-2, "Name or service not known")

    with pytest.raises(InitError) as raised:
        names.resolved(["two", "none", "10.1.1.300"], look_up)
    assert raised.value.mistakes == (
        "k8n_nodes: the name 'two' has the addresses 10.1.1.2, 10.1.1.3. Choose one and pass it as a "
        """list item, -e '{"k8n_nodes": ["two,10.10.1.2"]}'.""",
        "k8n_nodes: 'none' is not an address, and the control node cannot resolve it: Name or service not known. "
        """Pass the name and address as a list item, -e '{"k8n_nodes": ["none,10.10.1.2"]}'.""",
    )


def test_real_lookup_resolves_localhost():
    assert set(names.look_up("localhost")) <= {"127.0.0.1", "::1"}


class Person:
    def __init__(self, accepts_defaults, *replies):
        self.accepts_defaults = accepts_defaults
        self.replies, self.asked, self.told = list(replies), [], []

    def ask(self, question):
        self.asked.append(question)
        return self.replies.pop(0)

    def agreed(self, question, default):
        self.asked.append(question)
        assert default is True
        return self.accepts_defaults

    def answers(self, given):
        return questions.answers(given, self.ask, self.agreed, self.told.append)


@pytest.mark.parametrize("accepts_defaults", [True, None])
def test_init_prompts_only_once_if_defaults_are_accepted_or_there_is_no_terminal(accepts_defaults):
    person = Person(accepts_defaults)
    assert person.answers({"etcd": 3, "port": 22}) == {"etcd": 3, "port": 22}
    assert person.asked == ["Use the defaults for login, jump host, control plane, names, zones?"]


def test_prompt_repeats_until_the_answer_is_valid():
    person = Person(False, "admin", "0", "2222", "", "3", "", "n{index}", "")
    assert person.answers({}) == {
        "user": "admin",
        "port": "2222",
        "control_plane": "3",
        "naming": "n{index}",
    }
    assert person.told == ["- k8n_port: '0' is not a port; expected 1 to 65535."]
    assert len(person.asked) == 9
    assert Person(False).answers(dict.fromkeys(inventory_options.VARIABLES, "x")) == dict.fromkeys(
        inventory_options.VARIABLES, "x"
    )


@pytest.mark.parametrize(
    ("given", "wanted"),
    [
        ("exclude_control_plane", "exclude_control_plane"),
        ("10.1.1.5-6,db", ["10.1.1.5-6", "db"]),
        (["a"], ["a"]),
    ],
)
def test_workers_are_a_keyword_or_a_list(given, wanted):
    assert inventory_options.options({"workers": given}) == {"workers": wanted}
