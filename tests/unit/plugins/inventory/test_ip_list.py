# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml
from ansible import constants
from ansible.errors import AnsibleParserError
from ansible.inventory.data import InventoryData
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import fragment_loader
from ansible.utils.plugin_docs import get_docstring
from ansible_collections.k8n.cluster.plugins.inventory import ip_list
from ansible_collections.k8n.cluster.plugins.inventory.ip_list import EXAMPLES, InventoryModule
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed, leaving
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps._removal import Removal
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

Ansible = Callable[..., subprocess.CompletedProcess[str]]

NAME = "k8n.cluster.ip_list"
HEAD = "plugin: k8n.cluster.ip_list\n"
ACCEPTANCE = """
nodes: [10.10.1.2, 10.10.1.3, 10.20.1.2, 10.20.1.3, 10.20.1.4, 10.11.1.2, 10.11.1.3, 10.40.1.2]
control_plane: [10.20.1.3]
naming: "{role}{octet2}-{octet4}"
role_names: {control_plane: master, worker: node}
"""


@pytest.fixture(autouse=True, scope="session")
def _definitions() -> None:
    """Register the options in DOCUMENTATION, as Ansible's plugin loader does before it creates a plugin."""
    options = get_docstring(ip_list.__file__, fragment_loader)[0]["options"]
    constants.config.initialize_plugin_configuration_definitions("inventory", NAME, options)


@pytest.fixture(autouse=True)
def _environment(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("K8N_NODES", raising=False)


def source(folder: Path, text: str, name: str = "test.k8n.yml") -> Path:
    path = folder / name
    path.write_text(HEAD + text, encoding="utf-8")
    return path


def plugin() -> InventoryModule:
    module = InventoryModule()
    module._load_name = NAME
    return module


@pytest.fixture
def ansible(tmp_path: Path) -> Ansible:
    """Return a function that runs an Ansible command as a user would, without any configuration."""
    config = tmp_path / "ansible.cfg"
    config.write_text("", encoding="utf-8")
    environment = isolated_ansible.environment(tmp_path, ANSIBLE_CONFIG=str(config))

    def run(*arguments: object) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [sys.executable, "-m", "ansible", *map(str, arguments)],
            env=environment,
            capture_output=True,
            text=True,
            check=False,
        )

    return run


def parse(path: Path, inventory: InventoryData | None = None) -> InventoryData:
    """Parse a source file with this plugin only, and return the inventory."""
    inventory = inventory or InventoryData()
    plugin().parse(inventory, DataLoader(), str(path))
    inventory.reconcile_inventory()
    return inventory


def refusal(path: Path) -> str:
    """Return the parser error for a source file, after checking that the inventory is still empty."""
    inventory = InventoryData()
    with pytest.raises(AnsibleParserError) as caught:
        parse(path, inventory)
    assert not inventory.hosts
    assert set(inventory.groups) == {"all", "ungrouped"}
    return str(caught.value)


def hosts(inventory: InventoryData, group: str) -> list[str]:
    return [host.name for host in inventory.groups[group].get_hosts()]


def test_ip_list_generates_the_kubespray_groups_host_names_and_address_variables(
    tmp_path: Path,
) -> None:
    inventory = parse(source(tmp_path, ACCEPTANCE))
    everyone = [
        "node10-2",
        "node10-3",
        "node20-2",
        "master20-3",
        "node20-4",
        "node11-2",
        "node11-3",
        "node40-2",
    ]
    assert list(inventory.hosts) == everyone
    assert [group.name for group in inventory.groups["all"].child_groups] == [
        "ungrouped",
        "kube_control_plane",
        "kube_node",
        "etcd",
        "k8s_cluster",
        "calico_rr",
    ]
    assert [group.name for group in inventory.groups["k8s_cluster"].child_groups] == [
        "kube_control_plane",
        "kube_node",
    ]
    assert hosts(inventory, "all") == everyone
    assert hosts(inventory, "kube_control_plane") == ["master20-3"]
    assert hosts(inventory, "kube_node") == everyone
    assert hosts(inventory, "etcd") == ["node20-2", "master20-3", "node20-4"]
    assert hosts(inventory, "calico_rr") == []
    assert hosts(inventory, "ungrouped") == []
    variables = inventory.hosts["master20-3"].vars
    assert {key: variables[key] for key in ("ansible_host", "ip", "access_ip", "k8n_zone")} == {
        "ansible_host": "10.20.1.3",
        "ip": "10.20.1.3",
        "access_ip": "10.20.1.3",
        "k8n_zone": "10.20.1.0/24",
    }


def test_k8n_etcd_pin_variable_is_set_only_if_etcd_members_span_several_zones(
    tmp_path: Path,
) -> None:
    inventory = parse(source(tmp_path, "nodes: 10.1.1.1 10.2.1.1 10.3.1.1"))
    assert inventory.groups["all"].vars == {"k8n_etcd_pin": "etcd: [10.1.1.1, 10.2.1.1, 10.3.1.1]"}
    assert parse(source(tmp_path, "nodes: 10.1.1.1-3")).groups["all"].vars == {}


def test_group_vars_host_vars_and_bastion_are_applied(tmp_path: Path, ansible: Ansible) -> None:
    path = source(
        tmp_path,
        "nodes: 10.1.1.1-2\nbastion: admin@10.9.9.9\nvars:\n  all: {ansible_port: 2222, list: [1]}\n"
        '  10.1.1.2: {doubled: "{{ 6 * 7 }}"}',
    )
    inventory = parse(path)
    assert inventory.groups["all"].vars == {"ansible_port": 2222, "list": [1]}
    assert hosts(inventory, "ungrouped") == ["bastion"]
    assert hosts(inventory, "k8s_cluster") == ["node-10-1-1-1", "node-10-1-1-2"]
    variables = inventory.hosts["bastion"].vars
    assert {key: variables[key] for key in variables if key.startswith("ansible_")} == {
        "ansible_host": "10.9.9.9",
        "ansible_user": "admin",
        "ansible_port": 22,
    }
    shown = ansible("adhoc", "node-10-1-1-2", "-i", path, "-m", "debug", "-a", "var=doubled")
    assert '"doubled": 42' in shown.stdout.replace('"42"', "42"), shown.stdout


def test_nodes_file_path_is_resolved_relative_to_the_inventory_file(tmp_path: Path) -> None:
    (tmp_path / "nodes.txt").write_text("10.1.1.1 # one\n10.1.1.2\n", encoding="utf-8")
    assert list(parse(source(tmp_path, "nodes_file: nodes.txt")).hosts) == [
        "node-10-1-1-1",
        "node-10-1-1-2",
    ]


def test_k8n_nodes_environment_variable_is_used_if_the_nodes_option_is_absent(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("K8N_NODES", "10.9.1.1, 10.9.1.2")
    assert list(parse(source(tmp_path, "")).hosts) == ["node-10-9-1-1", "node-10-9-1-2"]
    assert list(parse(source(tmp_path, "nodes: 10.1.1.1")).hosts) == ["node-10-1-1-1"]


@pytest.mark.parametrize(
    ("name", "wanted"),
    [
        ("test.k8n.yml", True),
        ("k8n.yaml", True),
        ("hosts.yml", False),
        ("k8n.yml.j2", False),
        ("k8n.json", False),
    ],
)
def test_plugin_accepts_only_file_names_ending_in_k8n_yml_or_k8n_yaml(
    tmp_path: Path, name: str, wanted: bool
) -> None:
    assert plugin().verify_file(str(source(tmp_path, "nodes: 10.1.1.1", name))) is wanted


def test_plugin_does_not_accept_a_missing_inventory_file(tmp_path: Path) -> None:
    assert plugin().verify_file(str(tmp_path / "k8n.yml")) is False


def test_source_with_an_unsupported_file_name_causes_a_warning(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    warnings: list[str] = []
    module = plugin()
    monkeypatch.setattr(module.display, "warning", warnings.append)
    ours = source(tmp_path, "nodes: 10.1.1.1", "cluster.yml")
    other = tmp_path / "hosts.yml"
    other.write_text("all:\n  hosts:\n", encoding="utf-8")
    assert not module.verify_file(str(ours))
    assert not module.verify_file(str(other))
    assert warnings == [
        f"{ours} is for k8n.cluster.ip_list, which reads only files whose names end in k8n.yml or"
        " k8n.yaml; rename it"
    ]


@pytest.mark.parametrize("example", list(yaml.safe_load_all(EXAMPLES)))
def test_every_documented_example_yields_an_inventory_with_nodes(
    tmp_path: Path, example: dict[str, object]
) -> None:
    (tmp_path / "nodes.txt").write_text("10.10.1.2-4 10.10.2.2-4 10.10.3.2-4", encoding="utf-8")
    path = tmp_path / "test.k8n.yml"
    path.write_text(yaml.safe_dump(example), encoding="utf-8")
    assert hosts(parse(path), "kube_node")


def test_compose_groups_and_keyed_groups_are_applied(tmp_path: Path) -> None:
    inventory = parse(
        source(
            tmp_path,
            """
nodes: 10.1.1.1-3 10.2.1.1
strict: true
compose:
  rack: k8n_zone.split('.')[1]
groups:
  members: "'etcd' in group_names"
  second: rack == '2'
keyed_groups:
  - {key: rack, prefix: rack, parent_group: racks}
workers: [10.1.1.1]
""",
        )
    )
    assert [host.vars["rack"] for host in inventory.hosts.values()] == ["1", "1", "1", "2"]
    assert hosts(inventory, "members") == ["node-10-1-1-1", "node-10-1-1-2", "node-10-1-1-3"]
    assert hosts(inventory, "second") == ["node-10-2-1-1"]
    assert hosts(inventory, "kube_node") == ["node-10-1-1-1"]
    assert hosts(inventory, "rack_2") == ["node-10-2-1-1"]
    assert [group.name for group in inventory.groups["racks"].child_groups] == ["rack_1", "rack_2"]


def test_compose_and_groups_can_use_variables_from_other_inventory_sources(tmp_path: Path) -> None:
    inventory = InventoryData()
    inventory.add_group("old")
    inventory.add_host("node-10-1-1-1", "old")
    inventory.set_variable("node-10-1-1-1", "size", 7)
    text = """
nodes: 10.1.1.1
strict: true
compose: {twice: size * 2}
groups: {again: "'old' in group_names"}
"""
    parse(source(tmp_path, text), inventory)
    # Convert with int(), because before ansible-core 2.19 the result of an expression is a string.
    assert int(inventory.hosts["node-10-1-1-1"].vars["twice"]) == 14
    assert hosts(inventory, "again") == ["node-10-1-1-1"]


def test_failing_expression_in_strict_mode_leaves_the_inventory_empty(tmp_path: Path) -> None:
    message = refusal(
        source(tmp_path, "nodes: 10.1.1.1-2\nstrict: true\ncompose: {x: nothing_such}")
    )
    assert message.startswith(
        "Cannot build the inventory from test.k8n.yml: Could not set x for host node-10-1-1-1: "
    )


def test_failing_compose_expression_is_skipped_without_strict_mode(tmp_path: Path) -> None:
    inventory = parse(source(tmp_path, "nodes: 10.1.1.1\ncompose: {x: nothing_such, y: ip}"))
    variables = inventory.hosts["node-10-1-1-1"].vars
    assert "x" not in variables
    assert variables["y"] == "10.1.1.1"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (
            "nodes: 10.1.1",
            "nodes, word 1: '10.1.1' is not an IP address (Expected 4 octets in '10.1.1')",
        ),
        (
            "nodes: 10.1.1.1-4\ngroups: {etcd: true}",
            "groups, etcd: this group is reserved for the hosts selected by etcd; choose another name",
        ),
        (
            "nodes: [10.1.1.1, 7]\netcd: 2\nworkerz: all",
            "3 errors:\n"
            "  1. workerz: there is no such option; did you mean workers?\n"
            "  2. nodes, item 2: this is a number (7); expected a string such as 10.10.1.2, or a"
            " mapping\n"
            "  3. etcd: 2 etcd members are an even number: quorum is 2, so they survive the"
            " loss of 0; 1 with a quorum of 1 survives the loss of 0 just as well. The extra member adds no fault "
            "tolerance, and a network partition into two halves of 1 stops etcd; write"
            " etcd: 1, or allow_even_etcd: true (or a waiver of even_etcd in k8n_waivers) to keep an even count",
        ),
    ],
)
def test_all_errors_are_reported_in_one_parser_error(
    tmp_path: Path, text: str, message: str
) -> None:
    found = refusal(source(tmp_path, text))
    assert found == f"Cannot build the inventory from test.k8n.yml: {message}"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("- 10.1.1.1\n", "the file contains a list (['10.1.1.1']); expected a mapping of options"),
        ("nodes: 10.1.1.1\n", "plugin: nothing; expected k8n.cluster.ip_list"),
        ("plugin: other.one\n", "plugin: 'other.one'; expected k8n.cluster.ip_list"),
        ("", "the file contains nothing; expected a mapping of options"),
    ],
)
def test_file_that_is_not_an_ip_list_source_is_rejected(
    tmp_path: Path, text: str, message: str
) -> None:
    path = tmp_path / "test.k8n.yml"
    path.write_text(text, encoding="utf-8")
    assert refusal(path) == f"Cannot build the inventory from test.k8n.yml: {message}"


BOMB = "".join(
    f"{name}: &{name} [{', '.join([before] * 9)}]\n"
    for name, before in zip("bcdefghij", ["x", *(f"*{name}" for name in "bcdefghi")], strict=True)
)


@pytest.mark.parametrize(
    ("option", "mistake"),
    [
        ("nodes: [*j]", "nodes, item 1: this is a list ([[[[[[[[["),
        ("nodes: *j", "nodes, item 1: this is a list ([[[[[[[["),
        ("nodes: {x: *j}", "nodes: this is a mapping ({'x': [[[[[[[[["),
        ("nodes: [{*j : 1}]", None),
        ("nodes: [{ip: *j}]", "nodes, item 1, ip: this is a list ([[[[[[[[["),
        ("nodes: [{ip: 10.1.1.1, colour: *j}]", "nodes, item 1: 'colour' is not a supported key"),
        (
            "nodes: [{ip: 10.1.1.1, vars: {x: *j}}]",
            "nodes, item 1, vars: the host variables contain more than 1000000 values, after expanding YAML "
            "aliases (*NAME), which is not supported",
        ),
        ("etcd: *j", "etcd, item 1: this is a list ([[[[[[[["),
        ("layout: *j", "layout: [[[[[[[[["),
        ("naming: *j", "naming: "),
        ("zones: {a: *j}", "zones"),
        ("role_names: {worker: *j}", "role_names"),
        ("compose: {x: *j}", "compose: more than 1000000 values"),
    ],
)
def test_yaml_bomb_is_rejected_quickly(tmp_path: Path, option: str, mistake: str | None) -> None:
    nodes = "" if option.startswith("nodes") else "nodes: [10.1.1.1]\n"
    started = time.process_time()

    text = refusal(source(tmp_path, f"{BOMB}{nodes}{option}\n"))

    assert time.process_time() - started < 5
    assert len(text) < 10000
    if mistake:
        assert mistake in text


def test_device_or_pipe_is_rejected_as_a_source(tmp_path: Path) -> None:
    zero = tmp_path / "zero.k8n.yml"
    zero.symlink_to("/dev/zero")
    pipe = tmp_path / "pipe.yml"
    os.mkfifo(pipe)

    assert refusal(zero) == (
        "Cannot build the inventory from zero.k8n.yml: it is a device or a pipe, not a regular file; expected a file "
        "with a mapping of options"
    )
    # verify_file must also reject the named pipe, without blocking on it.
    assert not plugin().verify_file(str(pipe))


def test_control_characters_in_a_source_are_not_printed(tmp_path: Path) -> None:
    text = refusal(
        source(tmp_path, 'nodes: ["10.1.1.1"]\n"\\e]0;OWNED\\a": 1\nnodes_file: "\\e[2J"\n')
    )

    assert "?]0;OWNED?: there is no such option" in text
    assert text.replace("\n", "").isprintable()


def test_invalid_yaml_is_rejected(tmp_path: Path) -> None:
    message = refusal(source(tmp_path, "nodes: ["))
    assert message.startswith("Cannot build the inventory from test.k8n.yml: ")


def test_ansible_inventory_works_without_any_configuration(
    tmp_path: Path, ansible: Ansible
) -> None:
    result = ansible("inventory", "-i", source(tmp_path, ACCEPTANCE), "--list")
    assert (result.returncode, result.stderr) == (0, "")
    listed = json.loads(result.stdout)
    assert listed["_meta"]["hostvars"]["node20-4"] == {
        "access_ip": "10.20.1.4",
        "ansible_host": "10.20.1.4",
        "ip": "10.20.1.4",
        "k8n_zone": "10.20.1.0/24",
    }
    assert listed["etcd"] == {"hosts": ["node20-2", "master20-3", "node20-4"]}
    assert listed["k8s_cluster"] == {"children": ["kube_control_plane", "kube_node"]}


def test_ansible_inventory_prints_each_error_on_its_own_line(
    tmp_path: Path, ansible: Ansible
) -> None:
    path = source(tmp_path, "nodes: [10.1.1.1, x, 10.1.1.1]\nworkerz: all")
    result = ansible("inventory", "-i", path, "--list")
    assert (
        "Cannot build the inventory from test.k8n.yml: 3 errors:\n"
        "  1. workerz: there is no such option; did you mean workers?\n"
        "  2. nodes, item 2: 'x' is a name without an address; write for example x,10.10.1.2\n"
        "  3. nodes, item 3: 10.1.1.1 is already the address of the host at nodes, item 1; keep one"
        " of the two\n"
    ) in result.stderr
    assert "Traceback" not in result.stderr
    assert json.loads(result.stdout)["_meta"]["hostvars"] == {}


def test_host_variables_from_the_source_are_templated(tmp_path: Path, ansible: Ansible) -> None:
    path = source(tmp_path, 'nodes: [{ip: 10.1.1.1, name: n1, vars: {x: "{{ 6 * 7 }}"}}]')
    result = ansible(
        "adhoc", "-i", path, "n1", "-c", "local", "-m", "debug", "-a", "msg={{ x }}/{{ ip }}"
    )
    assert '"msg": "42/10.1.1.1"' in result.stdout
    assert result.stderr == ""


EVEN = "nodes: 10.1.1.1-4\netcd: 4\n"


@pytest.mark.parametrize(
    ("waiver", "accepted"),
    [("[even_etcd]", True), ("[{check: even_etcd, until: 2020-01-01}]", False), ("[os]", False)],
)
def test_waiver_in_group_vars_allows_an_even_etcd_count(
    tmp_path: Path, ansible: Ansible, waiver: str, accepted: bool
) -> None:
    path = source(tmp_path, EVEN)
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars" / "all.yml").write_text(f"k8n_waivers: {waiver}\n", encoding="utf-8")
    shown = ansible("inventory", "-i", path, "--graph", "etcd").stdout
    assert ("node-10-1-1-4" in shown) == accepted


def test_waiver_on_the_command_line_allows_an_even_etcd_count(
    tmp_path: Path, ansible: Ansible
) -> None:
    path = source(tmp_path, EVEN)
    ran = ansible("inventory", "-i", path, "--graph", "etcd", "-e", "k8n_waivers=even_etcd")
    assert "node-10-1-1-4" in ran.stdout


@pytest.mark.parametrize(
    ("counts", "said"),
    [
        ("etcd: 4", True),
        ("etcd: 3", False),
        # An even control plane count matters too, because with kubeadm-managed etcd those hosts are the etcd members.
        ("etcd: 3\ncontrol_plane: 2", True),
        ("etcd: 3\ncontrol_plane: 3", False),
    ],
)
def test_k8n_allow_even_etcd_is_set_only_if_the_etcd_or_control_plane_count_is_even(
    tmp_path: Path, counts: str, said: bool
) -> None:
    path = source(tmp_path, f"nodes: 10.1.1.1-4\n{counts}\nallow_even_etcd: true\n")
    assert ("k8n_allow_even_etcd" in parse(path).groups["all"].get_vars()) == said


@pytest.mark.parametrize(
    ("key", "earlier", "later", "warned"),
    [
        ("all", "web1", "", "also affects web1. For the cluster's hosts only"),
        ("all", "", "web.yml", "/web.yml. For the cluster's hosts only"),
        ("all", "localhost", "z.cfg", ""),
        ("0.0.0.0/0", "web1", "web.yml", ""),
    ],
)
def test_variables_for_all_cause_a_warning_if_they_reach_other_sources(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, key: str, earlier: str, later: str, warned: str
) -> None:
    warnings: list[str] = []
    monkeypatch.setattr(plugin().display, "warning", warnings.append)
    monkeypatch.setattr(ip_list.context, "CLIARGS", {"inventory": (str(tmp_path),)})
    (tmp_path / later).touch()
    inventory = InventoryData()
    if earlier:
        inventory.add_host(earlier)
    parse(source(tmp_path, f"nodes: a,10.1.1.1\nvars: {{{key}: {{ansible_user: me}}}}"), inventory)
    assert [warned in each for each in warnings] == [True] * bool(warned)
    owner = inventory.groups["all"] if key == "all" else inventory.hosts["a"]
    assert owner.vars["ansible_user"] == "me"


def removing(folder: Path, name: str) -> Path:
    """Record the deployed hosts a, b and c, and write the inventory that apply uses to remove one of them."""
    a, b, c = (deployed.Member(each, f"10.1.1.{number}") for number, each in enumerate("abc", 1))
    (folder / ".k8n").mkdir()
    (folder / deployed.FILE).write_text(deployed.Deployed((a,), (a,), "all", (a, b, c)).text())
    step = Removal((name,), "remove_node", {}, {name: f"{name}.example.com"})
    (folder / leaving.FILE).write_text(step.files()[leaving.FILE])
    return folder / leaving.FILE


@pytest.mark.parametrize(
    ("key", "user"),
    [
        ("all", "me"),
        ("0.0.0.0/0", "me"),
        ("10.1.1.0/24", "me"),
        ("10.1.1.1-2", "me"),
        ("rack1", "me"),
        ("10.1.1.1", None),
        ("a", None),
    ],
)
def test_a_departing_host_keeps_the_ssh_settings_of_its_address(
    tmp_path: Path, ansible: Ansible, key: str, user: str | None
) -> None:
    path = source(
        tmp_path,
        f"nodes: a,10.1.1.1\nzones: {{rack1: 10.1.1.0/24}}\nvars: {{{key}: {{ansible_user: me}}}}",
    )
    ran = ansible("inventory", "-i", path, "-i", removing(tmp_path, "b"), "--list")
    listed = json.loads(ran.stdout)
    assert listed["_meta"]["hostvars"]["b"].get("ansible_user") == user
    assert listed["_meta"]["hostvars"].keys() == {"a", "b"}
    assert listed["kube_node"]["hosts"] == ["a", "b"]
    assert "also affects" not in " ".join(ran.stderr.split())


@pytest.mark.parametrize("damage", [None, "", "[]", '{"k8s_cluster": {}}'])
def test_an_unused_or_damaged_inventory_of_departing_hosts_adds_no_host(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, damage: str | None
) -> None:
    path = source(tmp_path, "nodes: a,10.1.1.1\nvars: {0.0.0.0/0: {ansible_user: me}}")
    file = removing(tmp_path, "b")
    if damage is not None:
        file.write_text(damage)
        monkeypatch.setattr(ip_list.context, "CLIARGS", {"inventory": (str(path), str(file))})
    assert [*parse(path).hosts] == ["a"]


def test_variables_for_the_whole_ipv6_network_reach_every_cluster_host(tmp_path: Path) -> None:
    inventory = parse(source(tmp_path, "nodes: a,2001:db8::1\nvars: {'::/0': {ansible_user: me}}"))
    assert inventory.hosts["a"].vars["ansible_user"] == "me"
