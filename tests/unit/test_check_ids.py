# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that every check ID in the code, playbooks, roles and documentation is in the registry."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import ansible_collections.k8n.cluster
import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.listed import (
    OF_LOGIN,
    OF_NAMES,
    OF_QUORUM,
    OF_SUDO,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Check
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.registry import REGISTRY
from ansible_collections.k8n.cluster.tests.unit import plugin_files

ROOT = Path(next(iter(ansible_collections.k8n.cluster.__path__)))
# This file is skipped, because it contains misspelt IDs on purpose.
OWN_NAME = Path(__file__).name
FOLDERS = ("changelogs", "docs", "extensions", "playbooks", "plugins", "roles", "tests")
SUFFIXES = {".py", ".yml", ".yaml", ".md", ".rst", ".j2", ".sh"}
# Words that look like a misspelt check ID, but mean something else.
OTHER_WORDS = {
    "etcd_member",  # a flag for hosts that are etcd members
    "node_taints",  # a Kubespray variable
    "on_control_plane",  # a function
    "package_broken",  # the name of a lab fault
    "tmp_path",  # a pytest fixture
    "out_path",  # an argument of Ansible's connection plugins
    "kernel_lo", "kernel_ll", "ncontrol_plane",  # fragments of test data
    # Deliberate misspellings in tests.
    "even_etdc", "memory_lo", "sudo_slo", "sudo_slwo", "swp_on", "zone_los",
    # Former ids, which the changelog lists.
    "cilium_kernel", "control_plane_memory", "fact_cache", "hostname", "ip_not_local", "kube_version_known",
    "node_memory", "os",
}  # fmt: skip
MAKERS = {"block", "warn", "make", "Unknown", "Skipped"}
WORD = re.compile(r"(?<![\w.])[a-z][a-z0-9]*(?:_[a-z0-9]+)+(?![\w(])")


def texts() -> Iterator[tuple[str, str]]:
    """Yield the path and content of every text file in the collection."""
    for path in (ROOT / name for name in ("README.md", "CONTRIBUTING.md", "ARCHITECTURE.md")):
        yield path.name, path.read_text(encoding="utf-8")
    for folder in FOLDERS:
        for path in sorted((ROOT / folder).rglob("*")):
            if path.suffix in SUFFIXES and path.is_file() and path.name != OWN_NAME:
                yield str(path.relative_to(ROOT)), path.read_text(encoding="utf-8")


def edit_distance(one: str, other: str) -> int:
    """Return the edit distance (wrong, missing, extra or swapped letters), capped at 3."""
    if abs(len(one) - len(other)) > 2:
        return 3
    before: list[int] = []
    row = list(range(len(other) + 1))
    for i, letter in enumerate(one, 1):
        new = [i]
        for j, wanted in enumerate(other, 1):
            best = min(row[j] + 1, new[j - 1] + 1, row[j - 1] + (letter != wanted))
            if i > 1 and j > 1 and (letter, one[i - 2]) == (other[j - 2], wanted):
                best = min(best, before[j - 2] + 1)
            new.append(best)
        if min(new) > 2:
            return 3
        before, row = row, new
    return min(row[-1], 3)


@pytest.mark.parametrize(
    ("one", "other", "number"),
    [
        ("swap_on", "swap_on", 0),
        ("swp_on", "swap_on", 1),
        ("sudo_slwo", "sudo_slow", 1),
        ("pyhton_mising", "python_missing", 2),
        ("hostname_low", "memory_low", 3),
    ],
)
def test_edit_distance_counts_wrong_missing_and_swapped_letters_up_to_three(
    one: str, other: str, number: int
) -> None:
    assert edit_distance(one, other) == number


def test_no_file_contains_a_misspelt_check_id() -> None:
    # Skip IDs without an underscore, such as `options`, which resemble too many other words.
    ids = [name for name in REGISTRY if "_" in name]
    places: dict[str, str] = {}
    for path, text in texts():
        for word in WORD.findall(text):
            places.setdefault(word, path)
    unknown = places.keys() - REGISTRY.keys() - OTHER_WORDS
    found = {
        f"{places[word]}: {word} (near to {name})"
        for word in unknown
        for name in ids
        if edit_distance(word, name) <= 2
    }
    assert sorted(found) == []


def test_every_check_id_that_a_plugin_reports_is_in_the_registry() -> None:
    said: dict[str, str] = {}
    for path in sorted((ROOT / "plugins").rglob("*.py")):
        tree = ast.parse(path.read_text(encoding="utf-8"))
        constants = {
            target.id: node.value.value
            for node in tree.body
            if isinstance(node, ast.Assign) and isinstance(node.value, ast.Constant)
            for target in node.targets
            if isinstance(target, ast.Name)
        }
        for node in ast.walk(tree):
            if not (isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.args):
                continue
            first = node.args[0]
            name = first.value if isinstance(first, ast.Constant) else None
            if isinstance(first, ast.Name):
                name = constants.get(first.id)
            if node.func.id in MAKERS and isinstance(name, str):
                said[name] = path.name
    assert len(said) > 90
    assert {name: path for name, path in said.items() if name not in REGISTRY} == {}


def named_in(text: str) -> Iterator[str]:
    """Yield the keys of every k8n_checks mapping in the text, in flow or block style."""
    for inside in re.findall(r"""k8n_checks["']?: *\{([^{}]*)\}""", text):
        yield from re.findall(r"""["']?(\w+)["']?:""", inside)
    for inside in re.findall(r"^ *k8n_checks:.*\n((?: +\w+: .*\n)+)", text, re.MULTILINE):
        yield from re.findall(r"^ +(\w+):", inside, re.MULTILINE)


def test_every_example_of_the_k8n_checks_variable_uses_registered_check_ids() -> None:
    found = {name: path for path, text in texts() for name in named_in(text)}
    assert len(found) > 10
    known = REGISTRY.keys() | OTHER_WORDS | {"checks", "description", "fault", "type"}
    assert {name: path for name, path in found.items() if name not in known} == {}


def test_k8n_checks_keys_are_extracted_from_yaml_flow_and_block_style() -> None:
    assert [*named_in("""-e '{"k8n_checks": {"a_b": "off", "c": "warn"}}'""")] == ["a_b", "c"]
    assert [*named_in("k8n_checks:   # id\n  a_b: off\n  c: warn\nd: e\n")] == ["a_b", "c"]


def described(module: str) -> set[str]:
    """Return the check IDs that a module's RETURN documentation lists."""
    returned = yaml.safe_load(plugin_files.imported("modules", module).RETURN)
    return set(re.findall(r"\bV\((\w+)\)", str(returned["problems"]["contains"]["id"])))


def ids(checks: tuple[Check, ...], *more: str) -> set[str]:
    return {check.id for check in checks} | set(more)


@pytest.mark.parametrize(
    ("module", "wanted"),
    [
        ("hostname_check", ids(OF_NAMES)),
        # sudo_check cannot report become_failed, because only node_probe tries become methods other than sudo.
        ("sudo_check", ids(OF_SUDO) - {"become_failed"}),
        ("ssh_latency", ids(OF_LOGIN, "probe_failed")),
        # The quorum module does not report etcd_members: if the members are unknown, its task fails instead.
        ("quorum", ids(OF_QUORUM) - {"etcd_members"}),
    ],
)
def test_module_documents_exactly_the_check_ids_that_it_can_report(
    module: str, wanted: set[str]
) -> None:
    assert described(module) == wanted


def test_no_module_documents_an_unregistered_id() -> None:
    found = {}
    for path in sorted((ROOT / "plugins" / "modules").rglob("*.py")):
        if re.search(
            r"^problems:\n(?:  .*\n)*?  contains:\n    id:", path.read_text(), re.MULTILINE
        ):
            found[path.stem] = described(path.stem) - REGISTRY.keys()
    assert len(found) > 3
    assert {module: names for module, names in found.items() if names} == {}


ROW = re.compile(
    r"^\| (`\w+`(?:, `\w+`)*) \| ((?:block|warn)(?:, (?:block|warn))*) \|", re.MULTILINE
)


def test_check_ids_and_severities_in_the_docs_match_the_registry() -> None:
    rows: dict[str, dict[str, str]] = {}
    for path in sorted((ROOT / "docs").glob("*.md")):
        for names, severities in ROW.findall(path.read_text(encoding="utf-8")):
            each = re.findall(r"\w+", names)
            said = severities.split(", ") * (len(each) if "," not in severities else 1)
            rows.setdefault(path.name, {}).update(zip(each, said, strict=True))
    assert {
        f"{page}: {name} {said}"
        for page, table in rows.items()
        for name, said in table.items()
        if name not in REGISTRY or REGISTRY[name].severity != said
    } == set()
    assert rows["reference.md"].keys() == REGISTRY.keys(), "run python docs/generate.py"
