# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for parsing the nodes given on the command line."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import nodes
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.mistakes import InitError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.nodes import Target

DEFAULTS: dict[str, object] = {
    "nodes": None,
    "nodes_file": None,
    "exclude": [],
    "control_plane": 1,
    "etcd": None,
    "allow_even_etcd": False,
    "etcd_placement": "near_control_plane",
    "zones": {},
    "workers": "all",
    "layout": "stacked",
    "dedicated_etcd_from": 50,
    "dedicated_control_plane_from": 200,
    "naming": "node-{ip}",
    "role_names": {"control_plane": "cp", "etcd": "etcd", "worker": "node"},
    "local_connection": "never",
    "plugin": "k8n.cluster.ip_list",
    "vars": {},
    "bastion": None,
}


@pytest.mark.parametrize(
    ("given", "entries"),
    [
        (None, []),
        ("", []),
        ([], []),
        ("10.10.1.2-4,10.20.1.3", ["10.10.1.2-4", "10.20.1.3"]),
        ("10.10.1.2 10.10.1.3", ["10.10.1.2", "10.10.1.3"]),
        ("10.10.1.2, 10.10.1.3", ["10.10.1.2", "10.10.1.3"]),
        ("10.10.1.2,10.10.1.3,", ["10.10.1.2", "10.10.1.3"]),
        ("2001:db8::1,2001:db8::2", ["2001:db8::1", "2001:db8::2"]),
        ("db1,db2 db3.example.com", ["db1", "db2", "db3.example.com"]),
        ("db1.example.com,db2.example.com", ["db1.example.com", "db2.example.com"]),
        (["db1,10.10.3.3", {"ip": "10.10.3.4"}], ["db1,10.10.3.3", {"ip": "10.10.3.4"}]),
        (7, [7]),
    ],
)
def test_k8n_nodes_string_is_split_at_commas_and_spaces_but_list_items_are_not(given, entries):
    assert nodes.entries(given) == entries


@pytest.mark.parametrize(
    ("given", "message"),
    [
        (
            "db1,10.10.3.3",
            "- k8n_nodes: 'db1' is not an address. In a string, a comma separates nodes; to name a "
            "host, pass name,ip as "
            'a list item, such as -e \'{"k8n_nodes": ["db1,10.10.3.3"]}\'.',
        ),
        (
            "db1.example.com,10.10.3.3",
            "- k8n_nodes: 'db1.example.com' is not an address. In a string, a comma separates nodes; "
            "to name a host, pass name,ip "
            'as a list item, such as -e \'{"k8n_nodes": ["db1,10.10.3.3"]}\'.',
        ),
        (
            "10.10.1.2,192.168.1.2 10.10.1.3",
            "- k8n_nodes: '10.10.1.2,192.168.1.2' can mean one host with its access address, or 2 hosts, because "
            "spaces separate the nodes here. "
            """For one host write a list, -e '{"k8n_nodes": ["10.10.1.2,192.168.1.2"]}'; """
            "for 2 add a space after the comma.",
        ),
    ],
)
def test_k8n_nodes_string_is_rejected_if_a_comma_could_mean_one_host_or_two(given, message):
    with pytest.raises(InitError) as raised:
        nodes.entries(given)
    assert str(raised.value) == message


def test_ssh_address_and_port_are_derived_from_node_entries():
    given = [
        "10.10.1.2-3",
        "db1,10.10.3.4,192.168.3.4",
        {"ip": "10.10.3.5", "name": "db2", "vars": {"ansible_port": 2222}},
    ]
    hosts = nodes.cluster(given, DEFAULTS, {}).hosts
    assert [nodes.target(host.name, {**host.variables, **host.given}) for host in hosts] == [
        Target("node-10-10-1-2", "10.10.1.2"),
        Target("node-10-10-1-3", "10.10.1.3"),
        Target("db1", "192.168.3.4"),
        Target("db2", "10.10.3.5", 2222),
    ]


def test_all_node_errors_are_reported_together():
    with pytest.raises(InitError) as raised:
        nodes.cluster(["10.10.1.2", "10.10.1.2", "10.10.1.999"], DEFAULTS, {"bastion": "x"})
    *of_nodes, of_bastion = raised.value.mistakes
    assert len(of_nodes) == 2
    assert all(mistake.startswith("k8n_nodes, item ") for mistake in of_nodes)
    assert of_bastion.startswith("k8n_jump_host: ")


@pytest.mark.parametrize(
    ("variables", "wanted"),
    [
        ({}, Target("n1", "n1", 22)),
        ({"ansible_host": "10.1.1.1", "ansible_port": "2222"}, Target("n1", "10.1.1.1", 2222)),
        ({"ansible_port": "{{ port }}"}, Target("n1", "n1", 22)),
        ({"ansible_ssh_host": "10.1.1.1", "ansible_ssh_port": 23}, Target("n1", "10.1.1.1", 23)),
        ({"ansible_ssh_port": 23, "ansible_port": 24}, Target("n1", "n1", 24)),
        ({"ansible_connection": "local"}, Target("n1", "n1", 22, local=True)),
    ],
)
def test_ssh_address_and_port_are_derived_from_host_variables(variables, wanted):
    assert nodes.target("n1", variables) == wanted


@pytest.mark.parametrize(
    ("variables", "wanted"),
    [
        ({"ansible_host": "198.51.100.7", "ansible_user": "a"}, "ssh://a@198.51.100.7:22"),
        ({"ansible_host": "2001:db8::1", "ansible_user": "a", "ansible_port": 2222}, "ssh://a@[2001:db8::1]:2222"),
        ({"ansible_host": "198.51.100.7"}, ""),
        ({"ansible_user": "a"}, ""),
        ({}, ""),
    ],
)  # fmt: skip
def test_jump_host_is_formatted_as_an_ssh_url(variables, wanted):
    assert nodes.jump(variables) == wanted
    assert nodes.target("n1", {}, wanted).jump == wanted


def test_known_hosts_name_includes_a_non_default_port():
    assert Target("n1", "10.1.1.1").known_as == "10.1.1.1"
    assert Target("n1", "10.1.1.1", 2222).known_as == "[10.1.1.1]:2222"


def test_inventory_host_omitted_from_a_new_k8n_nodes_list_is_reported() -> None:
    def some(*numbers: int) -> list[nodes.Target]:
        return [nodes.Target(f"n{number}", f"10.1.1.{number}") for number in numbers]

    assert nodes.dropped(some(1, 2, 3), some(3, 1, 2, 4)) == ""
    assert nodes.dropped(some(1, 2, 3), some(1, 3)) == (
        "k8n_nodes omits hosts that are in cluster.k8n.yml: n2. For another cluster, set a different k8n_dir. To "
        "remove them from this one, add -e init_overwrite=cluster.k8n.yml; if it is deployed, then plan and apply."
    )
    many = nodes.dropped(some(*range(1, 9)), some(1))
    assert "cluster.k8n.yml: n2, n3, n4, n5, n6 and 2 more." in many
    # A renamed host does not count as omitted.
    assert nodes.dropped([nodes.Target("old", "10.1.1.1")], some(1)) == ""


def test_host_is_identified_by_its_ip_not_by_its_ssh_address() -> None:
    one = nodes.target("n1", {"ip": "10.1.1.1", "ansible_host": "10.1.1.1"})
    moved = {
        "ip": "10.1.1.1",
        "ip6": "2001:db8::1",
        "ansible_host": "192.0.2.1",
        "ansible_port": 2222,
    }
    assert nodes.dropped([one], [nodes.target("db1", moved)]) == ""
    # Two hosts behind one address with port forwarding are still distinct.
    both = [
        nodes.target(f"n{number}", {"ip": f"10.1.1.{number}", "ansible_host": "192.0.2.1"})
        for number in (1, 2)
    ]
    assert "cluster.k8n.yml: n2." in nodes.dropped(both, both[:1])


def test_host_that_has_a_different_name_in_another_inventory_file_is_reported() -> None:
    there = [
        nodes.target("n1", {"ansible_host": "10.1.1.1"}),
        nodes.target("n2", {"ansible_host": "192.0.2.1", "ip": "10.1.1.2"}),
        nodes.target("n3", {"ansible_host": "192.0.2.1", "ip": "10.1.1.3"}),
    ]

    def new(**names: int) -> list[nodes.Target]:
        return [nodes.target(name, {"ip": f"10.1.1.{end}"}) for name, end in names.items()]

    assert nodes.renamed(new(n1=1, n3=3, other=4), there, "hosts.yaml") == ""
    assert nodes.renamed(new(n1=1, b=2, c=3), there, "hosts.yaml") == (
        "k8n_nodes: hosts.yaml in this directory gives 10.1.1.2 the name n2, but cluster.k8n.yml would name it b (1 "
        "more like this). A node of a running cluster cannot be renamed. Pass the existing names as list items, -e "
        '\'{"k8n_nodes": ["n2,10.1.1.2"]}\', or continue with -i hosts.yaml and without init; if that cluster is '
        "gone, delete hosts.yaml."
    )


def test_k8n_nodes_hosts_that_a_user_edited_inventory_lacks_are_reported() -> None:
    there = [nodes.target("db1", {"ip": "10.1.1.1", "ansible_port": 2222})]
    given = [nodes.target(f"n{number}", {"ip": f"10.1.1.{number}"}) for number in (1, 2)]
    assert nodes.ignored(given[:1], there) == nodes.ignored([], there) == ""
    assert nodes.ignored(given, there) == (
        "k8n_nodes lists hosts that are not in cluster.k8n.yml: n2. init does not overwrite your edits: add them "
        "to that file, or set init_overwrite=cluster.k8n.yml, which keeps a backup of yours."
    )
