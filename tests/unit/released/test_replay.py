# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that the documented commands and sample lists of each release still work. No host is contacted.

For a new release, run this file as a script to add the manual's commands.
"""

from __future__ import annotations

import re
import shlex
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml
from ansible import context
from ansible.cli.playbook import PlaybookCLI
from ansible.parsing.dataloader import DataLoader
from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import (
    playbook_options,
    targets,
    user_variables,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.mistakes import Mistakes
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.nodes import read_nodes
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.sources import read_nodes_file
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import validation

HERE = Path(__file__).resolve().parent
COMMANDS, ROOT = HERE / "commands.yml", HERE.parents[2]
LISTS = [
    each
    for samples in yaml.safe_load((HERE / "lists.yml").read_bytes()).values()
    for each in samples
]
ADDRESSES = {f"node{number}": f"10.10.1.{number + 1}" for number in range(1, 5)}
GROUPS = {
    "all": [*ADDRESSES],
    "kube_control_plane": ["node1"],
    "etcd": [*ADDRESSES][:3],
    "kube_node": [*ADDRESSES],
}
FILES = {
    "with-file.yml": "{k8n_dir: prod, k8n_nodes: ./hosts.txt, k8n_etcd: 3, k8n_user: admin}",
    "before-a-worker.yml": "k8n_nodes: 10.10.1.2-4",
    "staging.yml": "k8n_nodes: 10.10.9.2-4",
    "proxy.yml": "{}",
}
# Extra options that every playbook must tolerate, because a user's script may pass the options of `up` to all commands.
SHARED = (
    "",
    "-e @with-file.yml",
    "-e @before-a-worker.yml",
    "-e k8n_control_plane=1 -e k8n_etcd=3",
    "-e k8n_control_plane=node1 -e k8n_etcd=10.10.1.2-4 -e k8n_accept_dead=node4",
)


def recorded():
    return yaml.safe_load(COMMANDS.read_bytes()) or []


@pytest.fixture
def errors(tmp_path, monkeypatch):
    """Return a function that lists the errors that a playbook's first task reports for a command line."""
    directory = tmp_path / "prod"
    directory.mkdir()
    monkeypatch.chdir(directory)
    for name, text in FILES.items():
        (directory / name).write_text(text)

    def of(line):
        cli = PlaybookCLI(["ansible-playbook"])
        cli.init_parser()
        monkeypatch.setattr(context, "CLIARGS", vars(cli.parser.parse_args(shlex.split(line))))
        monkeypatch.setattr(load_extra_vars, "extra_vars", None, raising=False)
        extra, playbook = load_extra_vars(DataLoader()), playbook_options.running()
        assert (ROOT / f"playbooks/{context.CLIARGS['args'][0].split('.')[2]}.yml").exists()
        found = [*user_variables.unknown({}, extra), *validation.values(playbook, extra.get, extra)]
        if playbook in playbook_options.readers("k8n_dir"):
            return found
        hostvars = {
            host: {"ip": ip, "inventory_dir": str(directory), **extra}
            for host, ip in ADDRESSES.items()
        }
        task = SimpleNamespace(get_variable_manager=lambda: SimpleNamespace(extra_vars=extra))
        return [
            *found,
            *targets.mistakes(task, {"groups": GROUPS, "hostvars": hostvars}, all_hosts=False),
        ]

    return of


@pytest.mark.parametrize("shared", SHARED)
def test_command_lines_from_the_manuals_of_earlier_releases_are_still_accepted(errors, shared):
    assert len(recorded()) > 50
    assert {line: found for line in recorded() if (found := errors(f"{shared} {line}"))} == {}


@pytest.mark.parametrize(
    "option",
    [
        "@staging.yml",
        "k8n_nodes=10.10.1.2-4",
        "k8n_etcd=1",
        "k8n_control_plane=node2",
        "k8n_jump_host=a@b",
        "k8n_snapshot=x",
    ],
)
def test_an_option_that_contradicts_the_inventory_is_refused(errors, option):
    assert len(errors(f"k8n.cluster.deploy -b -e {option}")) == 1


@pytest.mark.parametrize("sample", LISTS)
def test_host_list_files_accepted_by_earlier_releases_still_yield_the_same_hosts(tmp_path, sample):
    (tmp_path / "list").write_bytes(sample["file"].encode("latin-1"))
    mistakes = Mistakes()
    nodes = read_nodes(read_nodes_file("list", tmp_path, mistakes), mistakes)
    mistakes.raise_if_any()
    assert [f"{node.name or ''}={node.primary}".lstrip("=") for node in nodes] == sample[
        "hosts"
    ].split()


def record(root):
    """Add the commands in the code blocks of a checkout's manual, except those that need a shell."""
    pages = [
        root / "README.md",
        *root.glob("docs/**/*.md"),
        *root.glob("docs/**/*.rst"),
        *root.glob("roles/*/README.md"),
    ]
    text = "\n".join(page.read_text(encoding="utf-8") for page in pages).replace("\\\n", "")
    found = re.findall(
        r"^ *\$ ansible-playbook ([^#&|>\n]*k8n\.cluster\.[^#&|>\n]*)", text, re.MULTILINE
    )
    lines = sorted({*recorded(), *(" ".join(each.split()) for each in found if "$" not in each)})
    header = re.split(r"^- ", COMMANDS.read_text(), maxsplit=1, flags=re.MULTILINE)[0]
    COMMANDS.write_text(header + yaml.safe_dump(lines, width=70))


if __name__ == "__main__":
    record(Path(sys.argv[1]) if sys.argv[1:] else ROOT)
