# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_control_node,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import config_files


@pytest.fixture
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Create empty home, working, system and inventory directories, and return their parent."""
    for name in ("home", "work", "etc", "inventory"):
        (tmp_path / name).mkdir()
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    return tmp_path


def places(
    home: Path, in_effect: Path | None, environ: dict[str, str] | None = None
) -> list[config_files.Place]:
    return config_files.places(
        str(in_effect) if in_effect else None,
        environ or {},
        home / "work",
        home / "etc" / "ansible.cfg",
    )


def make(*files: Path) -> None:
    for file in files:
        file.write_text("[defaults]\n")


def test_missing_ansible_cfg_causes_no_finding_and_the_searched_paths_are_listed(
    home: Path,
) -> None:
    found = places(home, None)
    assert [(place.source, place.state) for place in found] == [
        ("current directory", "missing"),
        ("home directory", "missing"),
        ("system directory", "missing"),
    ]
    assert config_files.values(found) == {
        "file": None,
        "why": "No ansible.cfg was found, so Ansible's defaults are in effect.",
        "places": [
            {
                "path": f"{home}/work/ansible.cfg",
                "source": "current directory",
                "state": "missing",
            },
            {"path": f"{home}/home/.ansible.cfg", "source": "home directory", "state": "missing"},
            {"path": f"{home}/etc/ansible.cfg", "source": "system directory", "state": "missing"},
        ],
    }
    assert config_files.check(found, {}) == []


def test_home_and_system_ansible_cfg_shadowed_by_the_current_directory_cause_no_warning(
    home: Path,
) -> None:
    current = home / "work" / "ansible.cfg"
    make(current, home / "home" / ".ansible.cfg", home / "etc" / "ansible.cfg")
    found = places(home, current)
    assert [place.state for place in found] == ["in_effect", "later", "later"]
    assert config_files.values(found)["why"] == "The file is in the current directory."
    assert config_files.check(found, {"the inventory a": home / "work"}) == []


def test_report_explains_why_the_ansible_cfg_in_the_home_directory_is_in_effect(home: Path) -> None:
    own = home / "home" / ".ansible.cfg"
    make(own)
    assert config_files.values(places(home, own))["why"] == (
        "The file is in the home directory (current directory: missing)."
    )


@pytest.mark.parametrize("named", ["{}/etc/ansible.cfg", "{}/etc", "{}/etc/../etc"])
def test_ansible_cfg_in_the_current_directory_warns_if_ansible_config_points_elsewhere(
    home: Path, named: str
) -> None:
    chosen, current = home / "etc" / "ansible.cfg", home / "work" / "ansible.cfg"
    make(chosen, current)
    found = places(home, chosen, {"ANSIBLE_CONFIG": named.format(home)})
    assert config_files.values(found)["why"] == (
        "The environment variable ANSIBLE_CONFIG points to this file."
    )
    assert config_files.check(found, {"the playbook site.yml": home / "work"}) == [
        warn(
            "config_not_read",
            f"{current} in the current directory is not read; Ansible is using {chosen}.",
            f"To use this file, run from {home}/work with ANSIBLE_CONFIG unset, or point ANSIBLE_CONFIG at it.",
            [on_control_node(f"export ANSIBLE_CONFIG={current}")],
        )
    ]


def test_ansible_config_pointing_to_the_current_directory_is_listed_once(home: Path) -> None:
    current = home / "work" / "ansible.cfg"
    make(current)
    found = places(home, current, {"ANSIBLE_CONFIG": str(current)})
    assert [(place.source, place.state) for place in found] == [
        ("ANSIBLE_CONFIG", "in_effect"),
        ("home directory", "missing"),
        ("system directory", "missing"),
    ]
    assert config_files.check(found, {"the inventory": home / "work"}) == []


def test_ansible_config_pointing_to_a_missing_file_warns(home: Path) -> None:
    current = home / "work" / "ansible.cfg"
    make(current)
    found = places(home, current, {"ANSIBLE_CONFIG": f"{home}/none.cfg"})
    assert config_files.check(found, {}) == [
        warn(
            "config_named_missing",
            f"The environment variable ANSIBLE_CONFIG points to {home}/none.cfg, which does not exist; Ansible is "
            f"using {current}.",
            Fix(
                "Correct the variable, or unset it.",
                [on_control_node("unset ANSIBLE_CONFIG", purpose="To unset it")],
            ),
        )
    ]


def test_overlong_path_in_ansible_config_is_reported_as_a_missing_file(home: Path) -> None:
    found = places(home, None, {"ANSIBLE_CONFIG": "n" * 5000})
    assert found[0].state == "missing"
    assert config_files.check(found, {}) == [
        warn(
            "config_named_missing",
            f"The environment variable ANSIBLE_CONFIG points to {Path.cwd()}/{'n' * 5000}, which does not exist; "
            "Ansible is using no configuration file.",
            Fix(
                "Correct the variable, or unset it.",
                [on_control_node("unset ANSIBLE_CONFIG", purpose="To unset it")],
            ),
        )
    ]


def test_ansible_cfg_ignored_in_a_world_writable_directory_warns(home: Path) -> None:
    make(home / "work" / "ansible.cfg")
    (home / "work").chmod(0o777)
    found = places(home, None)
    assert [place.state for place in found] == ["world_writable", "missing", "missing"]
    assert config_files.check(found, {"the inventory": home / "work"}) == [
        warn(
            "config_world_writable",
            f"{home}/work/ansible.cfg is not read, because {home}/work is world-writable; Ansible is using no "
            "configuration file.",
            "Remove write permission for other users.",
            [on_control_node(f"chmod o-w {home}/work")],
        )
    ]


def test_unused_ansible_cfg_beside_both_the_inventory_and_the_playbook_is_reported_once(
    home: Path,
) -> None:
    beside = home / "inventory" / "ansible.cfg"
    make(beside)
    neighbours = {
        "the inventory prod/hosts": home / "inventory",
        "the playbook prod/site.yml": home / "inventory",
        "the playbook other.yml": home / "work",
    }
    assert config_files.check(places(home, None), neighbours) == [
        warn(
            "config_not_read",
            f"{beside} beside the inventory prod/hosts is not read; Ansible is using no configuration file.",
            f"To use this file, run from {home}/inventory with ANSIBLE_CONFIG unset, or point ANSIBLE_CONFIG at it.",
            [on_control_node(f"export ANSIBLE_CONFIG={beside}")],
        )
    ]


def test_unused_system_ansible_cfg_beside_the_default_inventory_is_not_reported(home: Path) -> None:
    make(home / "etc" / "ansible.cfg", home / "work" / "ansible.cfg")
    found = places(home, home / "work" / "ansible.cfg")
    assert config_files.check(found, {"the inventory /etc/ansible/hosts": home / "etc"}) == []


def test_unreadable_ansible_cfg_is_reported(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    current = home / "work" / "ansible.cfg"
    make(current)
    monkeypatch.setattr(os, "access", lambda path, _mode: path != current)
    found = places(home, None)
    assert found[0].state == "unreadable"
    [problem] = config_files.check(found, {})
    assert problem["id"] == "config_not_read"
    assert problem["fix"] == "Make the file readable for this user, or remove it."


def test_fix_does_not_suggest_chmod_for_a_sticky_shared_directory(home: Path) -> None:
    make(home / "work" / "ansible.cfg")
    (home / "work").chmod(0o1777)
    assert [problem["fix"] for problem in config_files.check(places(home, None), {})] == [
        "Move the file to a directory that you own, and run Ansible from there."
    ]


def test_fix_commands_quote_paths_with_spaces(home: Path) -> None:
    work = home / "my work"
    work.mkdir()
    make(work / "ansible.cfg", home / "etc" / "ansible.cfg")
    system = home / "etc" / "ansible.cfg"
    chosen = config_files.places(str(system), {"ANSIBLE_CONFIG": str(system)}, work)
    [problem] = config_files.check(chosen, {})
    assert problem["fix"].endswith(f"\n  export ANSIBLE_CONFIG='{work}/ansible.cfg'")
    work.chmod(0o777)
    [problem] = config_files.check(config_files.places(None, {}, work), {})
    assert problem["commands"][0]["line"] == f"chmod o-w '{work}'"


def test_unused_ansible_cfg_beside_the_playbook_warns_only_if_the_inventory_has_none(
    home: Path,
) -> None:
    inventory, current = home / "inventory" / "ansible.cfg", home / "work" / "ansible.cfg"
    playbook = home / "home" / "ansible.cfg"
    make(inventory, current, playbook)
    neighbours = {"the inventory a": inventory.parent, "the playbook b": playbook.parent}

    def said(in_effect: Path, environ: dict[str, str]) -> list[str]:
        found = config_files.check(places(home, in_effect, environ), neighbours)
        return [problem["message"].partition(" is not read")[0] for problem in found]

    assert said(current, {}) == [f"{inventory} beside the inventory a"]
    # If the ansible.cfg beside the inventory is in effect, no ignored file is reported. If there is none beside the
    # inventory, the one beside the playbook is reported if it is ignored.
    assert said(inventory, {"ANSIBLE_CONFIG": str(inventory)}) == []
    inventory.unlink()
    assert said(current, {}) == [f"{playbook} beside the playbook b"]
    assert said(playbook, {"ANSIBLE_CONFIG": str(playbook)}) == []
    assert said(inventory, {"ANSIBLE_CONFIG": str(inventory)}) == [
        f"{playbook} beside the playbook b"
    ]


def test_fix_does_not_suggest_running_from_a_world_writable_directory(home: Path) -> None:
    beside = home / "inventory" / "ansible.cfg"
    make(beside)
    beside.parent.chmod(0o777)
    [problem] = config_files.check(places(home, None), {"the inventory a": beside.parent})
    assert problem["fix"] == Fix(
        "To use this file, point ANSIBLE_CONFIG at it.",
        [on_control_node(f"export ANSIBLE_CONFIG={beside}")],
    )


def test_fix_on_a_windows_drive_is_ansible_config_instead_of_chmod(
    home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(config_files, "is_on_windows_drive", lambda _path: True)
    make(path := home / "work" / "ansible.cfg")
    path.parent.chmod(0o777)
    [problem] = config_files.check(places(home, None), {})
    assert problem["commands"] == [on_control_node(f"export ANSIBLE_CONFIG={path}")]
    assert config_files.check(places(home, path, {"ANSIBLE_CONFIG": str(path)}), {}) == []
