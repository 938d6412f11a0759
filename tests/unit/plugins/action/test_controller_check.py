# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test controller_check in a real ansible-playbook, because Ansible's settings are global to the process.

No host is contacted.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.listed import OF_CONTROLLER
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

PLAYBOOK = """\
- hosts: all
  gather_facts: false
  tasks:
    - k8n.cluster.__internal.preflight.controller_check: {probes: "{{ probes | default({}) }}"}
      run_once: true
      register: checked
    - debug: {var: checked}
      run_once: true
"""
HOSTS = (
    "[kube_control_plane]\nn1\n[kube_node]\nn[1:3]\n[kube_node:vars]\nansible_user=server\n"
    "[k8s_cluster:children]\nkube_node\n"
)
# An ansible.cfg section with an SSH control path that is short and writable on any test machine, so that it causes no
# finding.
CONTROL_PATH = "[ssh_connection]\ncontrol_path_dir = /tmp/cp\n"


@pytest.fixture
def check(tmp_path: Path) -> Callable[..., dict[str, Any]]:
    """Return a function that runs the check with the given ansible.cfg and returns its result."""

    (tmp_path / "home").mkdir()
    (tmp_path / "site.yml").write_text(PLAYBOOK)
    (tmp_path / "hosts").write_text(HOSTS)

    def run(config: str, *arguments: str, **environment: str) -> dict[str, Any]:
        (tmp_path / "ansible.cfg").write_text(config)
        done = isolated_ansible.ansible(
            tmp_path, "playbook", "-i", "hosts", "site.yml", *arguments, **environment
        )
        assert done.returncode == 0, done.stdout
        _head, _mark, text = done.stdout.partition('=> {\n    "checked": ')
        checked: dict[str, Any] = json.JSONDecoder().raw_decode(text)[0]
        # Ignore problems of the test venv itself.
        checked["problems"] = [
            problem
            for problem in checked["problems"]
            if problem["id"] not in ("kubespray_missing", "python_version")
        ]
        return checked

    return run


def ids(checked: dict[str, Any]) -> list[str]:
    return [problem["id"] for problem in checked["problems"]]


def test_ansible_defaults_cause_no_problems(
    check: Callable[..., dict[str, Any]], tmp_path: Path
) -> None:
    checked = check(CONTROL_PATH)
    assert checked["problems"] == []
    assert checked["config"] == {
        "file": f"{tmp_path}/ansible.cfg",
        "why": "The file is in the current directory.",
        "places": [
            {
                "path": f"{tmp_path}/ansible.cfg",
                "source": "current directory",
                "state": "in_effect",
            },
            {
                "path": f"{tmp_path}/home/.ansible.cfg",
                "source": "home directory",
                "state": "missing",
            },
            {
                "path": "/etc/ansible/ansible.cfg",
                "source": "system directory",
                "state": "later" if Path("/etc/ansible/ansible.cfg").exists() else "missing",
            },
        ],
        "overridden": [],
    }
    assert checked["settings"] == {
        "forks": {"value": 5, "origin": "default"},
        "fact_caching": {"value": "memory", "origin": "default"},
        "callbacks_enabled": {"value": [], "origin": "default"},
        "host_key_checking": {"value": True, "origin": "default"},
        "control_persist": {"value": True, "origin": "default"},
    }
    assert checked["changed"] is False


def test_every_control_node_check_is_listed_as_passed_or_with_a_reason_for_not_running(
    check: Callable[..., dict[str, Any]],
) -> None:
    checked = check(CONTROL_PATH)
    unknown = {each["id"]: each["reason"] for each in checked["unknown"]}
    skipped = {each["id"]: each["reason"] for each in checked["not_applicable"]}
    # These checks are unknown because the test passes no node_probe results to controller_check.
    assert unknown["sshd_max_sessions"] == (
        "The sshd limits on n1 are unknown, because only root can read them."
    )
    assert unknown["timeout_short"] == "No measurements are available for n1, n2, n3."
    assert skipped["fact_cache_public"] == "The fact cache memory does not use files."
    # Allow these two checks to be missing from the passed ones, because they may fail in the test venv.
    left = {"kubespray_missing", "python_version"}
    ids = [*checked["passed"], *unknown, *skipped]
    assert {each.id for each in OF_CONTROLLER} - set(ids) <= left
    assert len(ids) == len(set(ids))
    assert {"forks_low", "config_key_unknown", "localhost_in_inventory"} < set(checked["passed"])


def test_settings_have_the_value_and_origin_that_ansible_resolved(
    check: Callable[..., dict[str, Any]], tmp_path: Path
) -> None:
    config = (
        f"{CONTROL_PATH}[defaults]\nforks = 2\ncallbacks_enabled = a, b\nhost_key_checking = no\n"
    )
    checked = check(config, "--forks=3", ANSIBLE_CALLBACKS_ENABLED="c")
    assert checked["settings"]["forks"] == {"value": 3, "origin": "cli: forks"}
    assert checked["settings"]["callbacks_enabled"] == {
        "value": ["c"],
        "origin": "env: ANSIBLE_CALLBACKS_ENABLED",
    }
    assert checked["settings"]["host_key_checking"] == {
        "value": False,
        "origin": f"{tmp_path}/ansible.cfg",
    }
    assert checked["config"]["overridden"] == [
        {
            "section": "defaults",
            "key": "callbacks_enabled",
            "variable": "ANSIBLE_CALLBACKS_ENABLED",
        }
    ]
    assert ids(checked) == ["config_overridden", "host_key_checking_off", "callback_missing"]


def test_unknown_and_removed_config_keys_are_reported(
    check: Callable[..., dict[str, Any]], tmp_path: Path
) -> None:
    config = (
        "[ssh_connection]\ncontrol_path_dir = /tmp/cp\nansible_ssh_args = -C\nretires = 3\n"
        "[defaults]\nbecome_user = root\ncallback_whitelist = timer\n"
        # Sections of plugins that this run does not load, and a misspelt section.
        "[callback_tree]\nx = 1\ndirectory = d\n[url_lookup]\nforce = true\n"
        "[conection]\npipelining = true\n[ara]\napi_client = http\n"
        # Valid sections, including one whose name the user chooses.
        "[colors]\nok = green\n[galaxy_server.mine]\nurl = x\n"
    )
    where = f"{tmp_path}/ansible.cfg"
    found = {
        (problem["id"], problem["message"].removeprefix(where)): problem["fix"]
        for problem in check(config)["problems"]
    }
    unknown = "is not recognized by this Ansible version and has no effect."
    removed = "is no longer supported by this Ansible version and has no effect."
    section = "no installed plugin uses the section"
    assert found == {
        ("config_key_unknown", f", line 3: [ssh_connection] ansible_ssh_args {unknown}"): (
            "Use [ssh_connection] ssh_args; ansible_ssh_args is the name of the host variable."
        ),
        ("config_key_unknown", f", line 4: [ssh_connection] retires {unknown}"): (
            "Use [ssh_connection] retries."
        ),
        ("config_key_unknown", f", line 6: [defaults] become_user {unknown}"): (
            "Use [privilege_escalation] become_user."
        ),
        ("config_key_removed", f", line 7: [defaults] callback_whitelist {removed}"): (
            "Use [defaults] callbacks_enabled."
        ),
        ("config_key_unknown", f", line 9: [callback_tree] x {unknown}"): (
            "Remove the line, or install the plugin that uses it."
        ),
        (
            "config_section_unknown",
            f": {section} [conection], so its keys have no effect (pipelining).",
        ): "Rename the section to [connection].",
        (
            "config_section_unknown",
            f": {section} [ara], so its keys have no effect (api_client).",
        ): "Remove the section, or install the plugin that uses it.",
    }


def test_config_in_a_world_writable_directory_is_reported(
    check: Callable[..., dict[str, Any]], tmp_path: Path
) -> None:
    tmp_path.chmod(0o777)
    checked = check(CONTROL_PATH, HOME="/tmp")
    assert checked["config"]["file"] is None or checked["config"]["file"].startswith("/etc/")
    assert checked["problems"][0]["commands"][0]["line"] == f"chmod o-w {tmp_path}"
    assert ids(checked) == ["config_world_writable"]
    if checked["config"]["file"] is None:
        skipped = {each["id"]: each["reason"] for each in checked["not_applicable"]}
        assert skipped["config_key_unknown"] == "Ansible did not load an ansible.cfg."


def test_ansible_cfg_in_the_current_directory_is_reported_if_ansible_uses_another_file(
    check: Callable[..., dict[str, Any]], tmp_path: Path
) -> None:
    other = tmp_path / "home" / "other.cfg"
    other.write_text(CONTROL_PATH)
    checked = check(CONTROL_PATH, ANSIBLE_CONFIG=str(other))
    assert (
        checked["config"]["why"] == "The environment variable ANSIBLE_CONFIG points to this file."
    )
    assert [problem["message"] for problem in checked["problems"]] == [
        f"{tmp_path}/ansible.cfg in the current directory is not read; Ansible is using {other}."
    ]


@pytest.mark.parametrize(
    ("arguments", "environment", "config", "found"),
    [
        (["--limit", "n1"], {}, "", ["limit_without_fact_cache"]),
        (
            ["--limit", "n1"],
            {},
            "[defaults]\nfact_caching=jsonfile\nfact_caching_connection=c\n",
            [],
        ),
        ([], {"ANSIBLE_SSH_ARGS": "-C"}, "", ["control_persist_off"]),
        ([], {"ANSIBLE_HOST_KEY_CHECKING": "False"}, "", ["host_key_checking_off"]),
        (["--ssh-extra-args=-o UserKnownHostsFile=/dev/null"], {}, "", ["known_hosts_discarded"]),
        (["-e", "ansible_ssh_args=-C"], {}, "", ["control_persist_off"]),
        ([], {}, f"control_path = /tmp/{'d' * 70}%%r@%%h-and-more-of-it\n", ["control_path_long"]),
        (["-c", "local"], {"ANSIBLE_SSH_ARGS": "-C"}, "", []),
        (
            ["-e", '{"probes": {"n1": {"latency": {"timeouts": {"connection": 10.0}}}}}'],
            {},
            "",
            ["timeout_short"],
        ),
    ],
)
def test_bad_ansible_settings_are_detected_in_arguments_environment_and_ansible_cfg(
    check: Callable[..., dict[str, Any]],
    arguments: list[str],
    environment: dict[str, str],
    config: str,
    found: list[str],
) -> None:
    assert ids(check(f"{CONTROL_PATH}{config}", *arguments, **environment)) == found


def test_problems_in_a_real_world_config_are_found(
    check: Callable[..., dict[str, Any]], tmp_path: Path
) -> None:
    reference = isolated_ansible.CHECKOUT / "tests/bench/kubespray/reference.cfg"
    checked = check(reference.read_text())
    assert checked["problems"][0]["fix"] == (
        "Use [ssh_connection] ssh_args; ansible_ssh_args is the name of the host variable."
    )
    assert {"host_key_checking_off", "fact_cache_public", "callback_missing"} < set(ids(checked))
    assert "config_section_unknown" not in ids(checked)
