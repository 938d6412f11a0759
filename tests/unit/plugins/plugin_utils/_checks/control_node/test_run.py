# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_control_node,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import run
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node.values import Value
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Finding,
    Skipped,
    Unknown,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.origins import Key

CONFIG = "/x/ansible.cfg"
CALLBACKS = Key("defaults", "callbacks_enabled", CONFIG)
CACHE = Key("defaults", "fact_caching", CONFIG)
PLACE = Value(None, "default", Key("defaults", "fact_caching_connection", CONFIG))
NO_FILES = Skipped("fact_cache_public", "The fact cache memory does not use files.")


def callbacks(*names: str, missing: dict[str, str]) -> list[Finding]:
    return list(
        run.check_callbacks(Value(list(names), CONFIG, CALLBACKS), missing.get, "/v/bin/python3")
    )


@pytest.mark.parametrize(
    ("name", "full_name", "fix"),
    [
        (
            "ara_default",
            "ara_default",
            Fix(
                "Install ara and set callback_plugins in the section [defaults] of /x/ansible.cfg to its plugin "
                "path, or remove it from callbacks_enabled.",
                [
                    on_control_node("/v/bin/python3 -m pip install ara"),
                    on_control_node(
                        "/v/bin/python3 -m ara.setup.callback_plugins", purpose="To print the path"
                    ),
                ],
            ),
        ),
        (
            "profile_tasks",
            "ansible.posix.profile_tasks",
            Fix(
                "Install its collection, or remove it from callbacks_enabled.",
                [on_control_node("ansible-galaxy collection install ansible.posix")],
            ),
        ),
        ("mine", "mine", "Install the plugin, or remove it from callbacks_enabled."),
    ],
)
def test_missing_callback_plugin_warns(name: str, full_name: str, fix: str) -> None:
    assert callbacks("timer", name, missing={name: full_name}) == [
        warn(
            "callback_missing",
            f"callbacks_enabled ({CONFIG}) includes {name}, which is not installed: Ansible continues without it.",
            fix,
        )
    ]


def test_unset_callbacks_enabled_passes() -> None:
    assert (
        list(run.check_callbacks(Value(None, "default", CALLBACKS), lambda name: name, "python3"))
        == []
    )


def test_limit_without_a_fact_cache_warns() -> None:
    others = ["n1", "n2", "n3", "n4"]
    assert list(
        run.check_fact_cache(Value("memory", "default", CACHE), PLACE, None, "n5", others)
    ) == [
        warn(
            "limit_without_fact_cache",
            "The run is limited to n5, and no fact cache (Ansible's default) has facts for n1, n2, n3 and 1 more. "
            "Kubespray needs these facts and would fail with an undefined variable.",
            Fix(
                "Set fact_caching = jsonfile in the section [defaults] of /x/ansible.cfg, and "
                "fact_caching_connection in the section [defaults] of /x/ansible.cfg to a directory that you own.",
                [
                    on_control_node(
                        "ansible-playbook kubernetes_sigs.kubespray.facts",
                        purpose="To fill the cache for all hosts",
                    )
                ],
            ),
        ),
        NO_FILES,
    ]


@pytest.mark.parametrize(
    ("plugin", "limit", "left_out"),
    [("memory", None, ["n1"]), ("jsonfile", "n5", ["n1"]), ("memory", "all", [])],
)
def test_fact_cache_check_passes_if_limit_excludes_no_host_or_the_cache_is_persistent(
    plugin: str, limit: str | None, left_out: list[str], tmp_path: Path
) -> None:
    found = list(
        run.check_fact_cache(Value(plugin, CONFIG, CACHE), PLACE, tmp_path, limit, left_out)
    )
    assert found == ([NO_FILES] if plugin == "memory" else [])


@pytest.mark.parametrize(
    "plugin", ["jsonfile", "ansible.builtin.jsonfile", "community.general.pickle"]
)
def test_world_writable_fact_cache_warns(plugin: str, tmp_path: Path) -> None:
    tmp_path.chmod(0o1777)
    assert list(run.check_fact_cache(Value(plugin, CONFIG, CACHE), PLACE, tmp_path, None, [])) == [
        warn(
            "fact_cache_public",
            f"The facts of all hosts are kept in {tmp_path}, which is world-writable: any local user can forge the "
            "facts of a host.",
            "Set fact_caching_connection in the section [defaults] of /x/ansible.cfg to a directory that you own, "
            "such as .k8n/facts in the cluster's directory.",
        )
    ]


@pytest.mark.parametrize(
    ("plugin", "folder"),
    [("redis", Path("/tmp")), ("jsonfile", Path("/no/such")), ("jsonfile", None)],
)
def test_world_writable_check_reports_nothing_if_the_fact_cache_has_no_directory(
    plugin: str, folder: Path | None
) -> None:
    found = list(run.check_fact_cache(Value(plugin, CONFIG, CACHE), PLACE, folder, None, []))
    no_files = Skipped("fact_cache_public", "The fact cache redis does not use files.")
    assert found == ([no_files] if plugin == "redis" else [])


def test_localhost_in_the_inventory_is_reported() -> None:
    groups = {"all": ["localhost", "n1"], "kube_node": ["localhost", "n1"], "etcd": ["n1"]}
    [local] = run.check_hosts(groups, {})
    assert isinstance(local, dict)
    assert local["id"] == "localhost_in_inventory"


def test_implicit_localhost_passes() -> None:
    assert list(run.check_hosts({"all": ["n1"], "kube_node": ["n1"]}, {})) == []


def asking(status: str, in_sudo_group: bool) -> dict[str, Any]:
    return {"sudo": {"status": status, "in_sudo_group": in_sudo_group}}


def test_missing_become_password_warns() -> None:
    probes: dict[str, object] = {
        "n1": asking("password_required", True),
        "n2": asking("passwordless", True),
        # A password would not help n3, whose user is not in the sudo group: it needs the prepare playbook.
        "n3": asking("password_required", False),
        "n4": None,
    }
    assert list(run.check_hosts({}, probes)) == [
        warn(
            "become_password_not_given",
            "sudo asks for a password on n1, but no become password was given.",
            "Run ansible-playbook with -K, or keep ansible_become_password in a vault.",
        )
    ]


def test_become_password_check_is_unknown_without_sudo_data() -> None:
    probes: dict[str, object] = {
        "n1": asking("passwordless", True),
        "n2": None,
        "n3": {"sudo": None},
    }
    assert list(run.check_hosts({}, probes)) == [
        Unknown(
            "become_password_not_given", "It is unknown whether sudo needs a password on n2, n3."
        )
    ]


def test_only_inventory_and_playbook_paths_that_exist_on_disk_are_searched_for_ansible_cfg(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "prod").mkdir()
    (tmp_path / "prod" / "hosts.yml").touch()
    found = run.folders(
        ["prod/hosts.yml", "prod", "n1,n2,", "n," * 2000], ["k8n.cluster.preflight"]
    )
    assert found == {
        "the inventory prod/hosts.yml": tmp_path / "prod",
        "the inventory prod": tmp_path / "prod",
    }
