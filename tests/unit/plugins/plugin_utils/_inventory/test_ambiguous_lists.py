# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that an ambiguous host list is rejected, and that the selector suggested in the error works."""

from __future__ import annotations

import re

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.mistakes import (
    IpListError,
    Mistakes,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.nodes import read_nodes
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.options import check_text
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.sources import read_nodes_file


def read(directory, text, selector=""):
    (directory / "list").write_text(text, encoding="utf-8")
    mistakes = Mistakes()
    items = read_nodes_file(f"list{selector}", directory, mistakes)
    read_nodes(items, mistakes)
    mistakes.raise_if_any()
    return [item.value for item in items]


@pytest.mark.parametrize(
    ("text", "hosts"),
    [
        (
            "VM,IP,Host\none,192.0.2.11,esx1\ntwo,192.0.2.12,esx1",
            ["one,192.0.2.11", "two,192.0.2.12"],
        ),
        ("name,공인 IP,사설 IP\none,198.51.100.11,192.0.2.11", ["one,192.0.2.11"]),
        ('{"node_ips": {"value": []}, "bastion_ip": {"value": "192.0.2.7"}}', ["192.0.2.7"]),
    ],
)
def test_column_selector_suggested_in_the_error_resolves_the_ambiguous_host_list(
    tmp_path, text, hosts
):
    with pytest.raises(IpListError) as refused:
        read(tmp_path, text)
    assert read(tmp_path, text, re.search(r"FILE(#\S+)", str(refused.value))[1]) == hosts


@pytest.mark.parametrize(
    "text",
    [
        '{"node_ips": ["192.0.2.11", "192.0.2.12"], "tags": []}',
        "rack  ip          gateway\n1     192.0.2.11  192.0.2.1\n1     192.0.2.12",
    ],
)
def test_unambiguous_host_list_is_read_without_a_column_selector(tmp_path, text):
    assert read(tmp_path, text) == ["192.0.2.11", "192.0.2.12"]


@pytest.mark.parametrize(
    "text", ["192.0.2.11", "ip\n192.0.2.11", '["192.0.2.11"]', "IPS=(192.0.2.11)"]
)
def test_selector_that_names_no_column_or_key_of_the_file_is_rejected(tmp_path, text):
    with pytest.raises(IpListError, match=r"has no named|there is no 'other'"):
        read(tmp_path, text, "#other")


@pytest.mark.parametrize("lines", [100, 100_000])
def test_log_file_given_as_a_host_list_is_rejected_with_a_short_message(tmp_path, lines):
    with pytest.raises(IpListError) as refused:
        read(tmp_path, "Dec 31 sshd[7]: Connection closed by 192.0.2.3 port 22\n" * lines)
    assert len(str(refused.value)) < 10_000


@pytest.mark.parametrize(
    "text",
    [
        "VM,Primary IP Address,Host\none,192.0.2.11,esx1",
        '[{"VM name": "one", "Node": "pve1", "IP": "192.0.2.11"}]',
    ],
)
def test_name_column_that_may_hold_the_hypervisor_name_causes_a_warning(tmp_path, text):
    (tmp_path / "list").write_text(text)
    read_nodes_file("list", tmp_path, mistakes := Mistakes())
    (warning,) = mistakes.warnings
    assert read(tmp_path, text, re.search(r"FILE(#\S+)", warning)[1]) == ["one,192.0.2.11"]


def test_error_for_json_with_several_address_lists_names_all_keys_without_picking_one(tmp_path):
    text = '{"a": ["198.51.100.7"], "b": ["192.0.2.11"], "c": ["192.0.2.12"]}'
    with pytest.raises(IpListError, match=r"'a', 'b' and 'c' .*FILE#NAME,NAME"):
        read(tmp_path, text)
    assert read(tmp_path, text, "#b,c") == ["192.0.2.11", "192.0.2.12"]


@pytest.mark.parametrize(
    ("text", "selector"),
    [
        (
            "Name,IP Address,IPv4 Address\na,192.0.2.2/31,192.0.2.2/31\nb,192.0.2.4/24,192.0.2.4/24",
            "",
        ),
        (
            "NAME  SPOT  IP         OTHER\na           192.0.2.2  192.0.2.9\n"
            "NAME   SPOT  IP         OTHER\nb            192.0.2.4  192.0.2.8",
            "#name,ip",
        ),
    ],
)
def test_exports_with_duplicate_columns_or_repeated_headers_are_read(tmp_path, text, selector):
    assert read(tmp_path, text, selector) == ["a,192.0.2.2", "b,192.0.2.4"]


def test_host_list_that_expands_to_millions_of_addresses_is_rejected(tmp_path):
    with pytest.raises(IpListError, match="13,106,800 addresses"):
        read(tmp_path, "\n".join(f"10.{each}.0.0/16" for each in range(200)))


def warnings_of(directory, text, selector=""):
    (directory / "list").write_text(text)
    read_nodes_file(f"list{selector}", directory, mistakes := Mistakes())
    mistakes.raise_if_any()
    return mistakes.warnings


@pytest.mark.parametrize(
    ("text", "named"),
    [
        ("Virtual Machine,Host,IP\none,esx1,192.0.2.11\ntwo,esx2,192.0.2.12", "'Virtual Machine'"),
        ("Gast,Host,IP\none,esx1,192.0.2.11\ntwo,esx2,192.0.2.12", "'Gast'"),
        ('[{"name": "one", "node_name": "pve1", "ip": "192.0.2.11"}]', "'node_name' is used"),
        ('Name,Host IP,Guest IP\none,198.51.100.1,"192.0.2.11, fe80::1"', "'Guest IP'"),
        ('{"node_ips": {"value": []}, "jumphost_ip": {"value": "198.51.100.7"}}', "'node_ips'"),
        ('{"nodes": ["one.example.com"], "address_space": ["198.51.100.0/28"]}', "'nodes'"),
        ('{"nodes": ["one.example.com"], "monitor_ips": ["198.51.100.7"]}', "'nodes'"),
        ("NAME  IPV4        IPV6\ncp-1  192.0.2.10  2001:db8:1::/64", "lists networks"),
        ("Name   Protocol  Address\nvnet0  ipv4      192.0.2.10/24", "network interfaces"),
    ],
)
def test_competing_column_or_output_causes_a_warning_until_the_user_chooses(tmp_path, text, named):
    (warning,) = warnings_of(tmp_path, text)
    assert named in warning
    assert not warnings_of(tmp_path, text, re.search(r"FILE(#\S+)", warning)[1])


@pytest.mark.parametrize(
    "text",
    [
        "name,fqdn,ip\none,one.example.com,192.0.2.11",
        "Host,IP,Rack\none,192.0.2.11,r1\ntwo,192.0.2.12,r2",
        "name,ip,note\none,192.0.2.11,was 192.0.2.9\ntwo,192.0.2.12,",
        '{"node_ips": ["192.0.2.11"], "node_names": ["one"], "tags": []}',
    ],
)
def test_columns_and_outputs_that_do_not_compete_cause_no_warning(tmp_path, text):
    assert not warnings_of(tmp_path, text)


def test_outputs_of_terraform_without_json_can_be_chosen(tmp_path):
    text = (
        'bastion = "198.51.100.7"\nby_name = {\n  "a" = "192.0.2.9"\n}\nnone = []\n'
        'master_ips = [\n  "192.0.2.10",\n]\nworker_ips = tolist([\n  "192.0.2.20",\n])\n'
    )
    assert read(tmp_path, text, "#master_ips,none,worker_ips") == ["192.0.2.10", "192.0.2.20"]
    assert read(tmp_path, text, "#bastion") == ["198.51.100.7"]
    for selector, message in (("", "FILE#"), ("#by_name", "-json"), ("#x", "masterips, workerips")):
        with pytest.raises(IpListError, match=message):
            read(tmp_path, text, selector)


def test_encrypted_host_list_is_rejected_with_an_alternative(tmp_path):
    with pytest.raises(IpListError, match="encrypted with Ansible Vault; decrypt it, or"):
        read(tmp_path, "$ANSIBLE_VAULT;1.1;AES256\n6162")


A, B, C = (f"192.0.2.{number}" for number in (11, 12, 13))


@pytest.mark.parametrize(
    ("text", "cause", "wrong", "right"),
    [
        (f"{A}\n;{B}\n{C}", "line 2: ; does not start a comment", ";", "#"),
        (f"rack,ip\nr1,{A}\n;r1,{B}\nr2,{C}", "line 3: ; does not start a comment", ";", "#"),
        (f"{A}\n{B} do not use\n{C}", "line 2: 'do not use' may be a name or a remark", B, f"#{B}"),
        (f"{A}\n{C} ; spare", "may be a name or a remark", ";", "#"),
        (f"rack,ip\nr1,{A}\n#N/A,{C}", "line 3: #N/A is a spreadsheet error", "#N/A", "r2"),
        (f"{A}\n#REF!,{C}", "line 2: #REF! is a spreadsheet error", "#REF!,", ""),
        (f"{A}\n[workers]\n{C}", "line 2: a list has no sections", "[workers]", ""),
        (f"1. {A}\n1. {C}", "line 1: the list is numbered", "1. ", ""),
        (f"{A}\n{C}\u201313", "has a typographic dash", "\u201313", ""),
        (
            f"ip,Status\n{A},active\n{B},Decommissioned\n{C},active",
            "line 3: the status is 'Decommissioned'", f"{B},Decommissioned\n", "",
        ),
    ],
)  # fmt: skip
def test_text_that_decides_whether_a_host_is_used_is_never_discarded(
    tmp_path, text, cause, wrong, right
):
    with pytest.raises(IpListError) as refused:
        read(tmp_path, text)
    (mistake,) = refused.value.mistakes
    assert cause in mistake
    assert read(tmp_path, text.replace(wrong, right)) == [A, C]


def test_empty_first_cell_of_a_semicolon_table_is_not_a_comment(tmp_path):
    assert read(tmp_path, f"rack;ip\nr1;{A}\n;{B}") == [A, B]


@pytest.mark.parametrize("heading", ["role", "Node Role", "Type"])
def test_role_column_must_agree_with_the_roles_of_a_new_cluster(build, tmp_path, heading):
    (tmp_path / "list").write_text(f"name,ip,{heading}\na,{A},worker\nb,{B},worker\nc,{C},master")
    with pytest.raises(IpListError, match=f"gives the control plane role to {C}, but {A} would"):
        build(folder=tmp_path, nodes_file="list")
    cluster = build(folder=tmp_path, nodes_file="list", control_plane=[C])
    assert [*cluster.groups["kube_control_plane"]] == ["c"]
    assert f"the column '{heading}' is ignored" in cluster.warnings[0]


def test_two_addresses_with_a_comma_are_one_host_only_as_a_list_item(build):
    with pytest.raises(IpListError, match="can mean two hosts, or one host"):
        build(nodes=f"{A},{B}")
    assert len(build(nodes=[f"{A},{B}"]).hosts) == 1
    assert len(build(nodes=f"{A} {B}").hosts) == 2


@pytest.mark.parametrize(
    ("content", "cause"),
    [
        (f"nodes: {A}\nnodes: {B}\n".encode(), "nodes: this key occurs more than once"),
        (f"nodes: {A}\n# M\xfcnchen\n".encode("cp1252"), "line 2 is not UTF-8"),
        (f"nodes: {A}\n".encode("utf-16"), "line 1 is not UTF-8"),
    ],
)
def test_source_file_that_ansible_would_misread_is_refused(content, cause):
    with pytest.raises(IpListError, match=cause):
        check_text(content)
