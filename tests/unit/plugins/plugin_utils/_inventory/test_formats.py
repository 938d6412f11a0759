# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every supported list format gives the same inventory as a plain list."""

from __future__ import annotations

import json
import random
import re

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import names, nodes
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.mistakes import InitError
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.mistakes import IpListError

A, B, C, D = "192.0.2.11", "192.0.2.12", "198.51.100.1", "198.51.100.2"
NAMED = [f"one,{A}", f"two,{B}"]
WITH_NAMES = [
    f"hostname,ip\none,{A}\ntwo,{B}\n",
    f"sep=;\nServers in 192.0.2.0/24;;\n;;\nIP-Adresse;Host Name;Note\n{A};one;café, left\n{B};two;\n;;",
    f"IP list\nName\tMAC address\tPrivateIpAddress\tGateway\none\t02:00:00:00:00:01\t{A}\t{C}\ntwo\t\t{B}\t{C}",
    f'#,name,ip,note\n1,"one", "{A}","rack #1,\ntop"\n#2,old,{C}\n3,two,{B} # new',
    f"name,ip\none,{A}\nname,ip\ntwo,{B}",
    f"name,ansible_host\none,{A}\ntwo,{B}",
    f"| Node | IP |\n|---|:--|\n| one | {A} |\n| two | {B} |",
    f"NAME  INTERNAL-IP  EXTERNAL-IP  OS\none   {A}   <none>   Debian 12\ntwo   {B}   <none>   Debian 12",
    f"name ip\none {A}\ntwo {B}",
    f"one\t{A}\ntwo\t{B}",
    f'"one";"{A}";\ntwo, {B}',
    f"127.0.0.1 localhost\n::1 ip6-localhost\nfe00::0 ip6-localnet\nff02::1 ip6-allnodes\n{A} one a.test\n{B}\ttwo # x",
    json.dumps({"one": A, "two": B}),
    json.dumps({"one": {"ip": A}, "two": {"ip": B}}),
    json.dumps([{"name": "one", "private_ip": A, "id": 1}, {"name": "two", "private_ip": B}]),
    f"declare -a IPS=(one,{A} two,{B})",
]
WITHOUT_NAMES = [
    f"{A} # first\n{B}\n",
    f"IP address\n{A}\n{B}",
    f"{A};{B}",
    f'```json\n// nodes\n["{A}", "{B}"]\n```',
    f"---\n- {A}\n- '{B}'",
    json.dumps([A, B], indent=2),
    json.dumps([[A], [B]]),
    json.dumps({"ips": {"type": ["list", "string"], "value": [A, B]}, "id": {"value": "x"}}),
    f'[\n  "{A}",\n  "{B}",\n]',
    f'ips = tolist([\n  "{A}",\n  "{B}",\n])',
    f"[{A},{B}]",
    f'#!/bin/bash\nIPS=(\n  "{A}" # first (a)\n  {B}\n)\npython3 inventory.py ${{IPS[@]}}',
    f'declare -a IPS=([0]="{A}" [1]="{B}")',
    f'export IPS="{A} {B}"',
]


@pytest.fixture
def read(build, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def run(text, encoding="utf-8"):
        (tmp_path / "list").write_bytes(text.encode(encoding))
        return build(nodes_file="list", folder=tmp_path)

    return run


@pytest.mark.parametrize(
    ("text", "plain"),
    [
        *((text, NAMED) for text in WITH_NAMES),
        *((text, [A, B]) for text in WITHOUT_NAMES),
        (f"access_ip;ip\n{C};{A}\n;{B}", [f"{A},{C}", B]),
        (
            f"IPv4,IPv6,ansible_host\n{A},2001:db8::1,{C}",
            [{"ip": A, "ip6": "2001:db8::1", "ansible_host": C}],
        ),
        (f"{A} db1.dc-1.example.com", [f"db1.dc-1.example.com,{A}"]),
    ],
)
def test_csv_json_yaml_and_shell_host_lists_give_the_same_inventory_as_a_plain_list(
    build, read, text, plain
):
    expected = build(nodes=plain)
    for end, encoding in (("\n", "utf-8-sig"), ("\r\n", "utf-16"), ("\r", "cp1252")):
        assert read(text.replace("\n", end), encoding) == expected
    assert nodes.entries("./list") == plain
    if "\n" in text:
        assert build(nodes=text) == expected


@pytest.mark.parametrize(
    ("text", "error"),
    [
        (
            f"Private IP,Public IP\n{A},{C}",
            "line 1: there are two address columns, 'Private IP' and 'Public IP'",
        ),
        (json.dumps([{"ip": A, "public": C}]), "two address columns"),
        (f"one {A} {C}", "has 2 address columns"),
        (f"{A};{C}\n{B};{D}", "has 2 address columns"),
        ("name,ip\n", "a header row but no hosts"),
        (f"one,worker,{A}", "add a header row"),
        (f"name,ip\none,\ntwo,{B}", "line 2: this row has no address"),
        (f"name,ip\none,192.0.2.311\ntwo,{B}", "line 2, ip: '192.0.2.311' is not an IP address"),
        (f"name,ip\none,{A},{C}", "line 2: this row has 3 columns, but the header has 2"),
        (f'ip,note\n{A},"open\n{B},x', "line 2: a quoted value continues"),
        (f"one {A}\nname,ip\ntwo,{B}", "line 1: there is an address above the header"),
        (f"{A} l92.0.2.12", "line 1, word 2"),
        (f"ip-192-0-2-11\n{B}", "line 1: 'ip-192-0-2-11' is a name without an address"),
        (f'[\n"{A}"', "line 2: invalid JSON"),
        (f'{{"one": "{A}", "one": "{B}"}}', "the key 'one' occurs twice"),
        (
            json.dumps({"private": [A], "public": [C]}),
            "both 'private' and 'public' contain addresses",
        ),
        (json.dumps([[A, C], [B, D]]), "is a nested list"),
        (json.dumps([A, None]), "item 2: "),
        (f"IPS=({A})\nIPS+=({B})", "line 2: there are addresses outside the first list"),
        (f"IPS=({A} $MORE)", "item 2: '$MORE'"),
        (f"[all]\none ansible_host={A}", "this is an Ansible inventory"),
    ],
)
def test_ambiguous_or_malformed_host_list_is_rejected_instead_of_guessed(read, text, error):
    with pytest.raises(IpListError, match=re.escape(error)):
        read(text)


@pytest.mark.parametrize("text", [f"{A}\t{C}\n{B}\t{D}", f"one,{A}, {C}\ntwo,{B}, {D}"])
def test_plain_list_that_looks_like_two_address_columns_warns_and_is_rejected_by_init(read, text):
    cluster = read(text)
    assert len(cluster.hosts) == 4
    assert re.match("list, line 1: .*address columns.*ip,access_ip", *cluster.warnings)
    with pytest.raises(InitError, match="address columns"):
        nodes.entries("./list")


def test_ignored_csv_column_that_may_hold_roles_or_host_names_causes_a_warning(read):
    assert read(f"Rechner,ip,Role\none,{A},worker").warnings == (
        "list, line 1: the column 'Role' is ignored; set control_plane, etcd and workers in the inventory instead",
        "list, line 1: the column 'Rechner' is ignored; if it holds the hostnames, rename it to name",
    )
    shown = []
    assert nodes.entries("@list", shown.append) == [A]
    assert len(shown) == 2


@pytest.mark.parametrize("text", [json.dumps([A, B]), f"declare -a IPS=({A} {B})"])
def test_k8n_nodes_accepts_a_json_list_or_a_bash_array_declaration(build, text):
    assert nodes.entries(text) == [A, B]
    assert build(environment=text) == build(nodes=[A, B])


def test_k8n_nodes_word_is_read_as_a_file_name_only_if_dns_cannot_resolve_it(read, monkeypatch):
    """The DNS lookup is mocked, to resolve the word "list" in the first case and not in the second."""
    read(A)
    monkeypatch.setattr(names, "look_up", lambda _name: [B])
    assert nodes.entries("list") == ["list"]
    monkeypatch.setattr(names, "look_up", lambda _name: [])
    assert nodes.entries("list") == [A]
    assert nodes.entries("192.0.2.0/29") == ["192.0.2.0/29"]
    with pytest.raises(InitError, match=r"k8n_nodes: cannot read missing\.csv"):
        nodes.entries("missing.csv")


def released_words(text):
    """Split a nodes file into words in the way that release 0.1.0 of this collection does."""
    lines = (line.partition("#")[0] for line in text.split("\n"))
    return [word for line in lines for word in re.split(r",?\s+|,$", line) if word]


def test_node_lists_valid_in_release_0_1_still_give_the_same_inventory(build, read):
    """The random host names and comments resemble CSV, JSON and shell syntax, to tempt the newer format detection."""
    rng = random.Random(1)
    comments = [
        "name,ip",
        ",name,ip",
        f'["{A}"]',
        f"IPS=({A})",
        f"\t{A} one",
        '"',
        "ansible_host=x",
    ]
    gaps = [
        " ",
        "\t",
        ", ",
        "\u00a0",
        "\n",
        "\r\n",
        ",\n",
        "\n\n",
        *(f" #{each}\n" for each in comments),
    ]
    for _example in range(200):
        text, prefix = rng.choice(gaps), rng.choice(["10.1.{}.", "fd00:{}::"])
        for number, name in enumerate(
            rng.sample(["ip", "name", "address", "declare", "a.b", "1-2"], rng.randint(1, 6))
        ):
            net = prefix.format(number)
            forms = [
                f"{net}1",
                f"{net}1-{net}3",
                f"{net}1,{net}2",
                f"{name},{net}1",
                f"{name},{net}1,{net}2",
            ]
            forms += [f"{net}4/126"] if ":" in net else [f"{net}4/30", f"{net}1-2"]
            text += rng.choice(forms) + rng.choice(gaps)
        expected = build(nodes=released_words(text))
        assert read(text)._replace(warnings=()) == expected, text
        # A string with nothing but ip,access_ip is ambiguous.
        if len(released_words(text)) > 1:
            assert build(nodes=re.sub("#.*", "", text))._replace(warnings=()) == expected, text
