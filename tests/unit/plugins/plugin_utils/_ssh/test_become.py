# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json

import pytest
from ansible.plugins.loader import become_loader
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.become import (
    Secret,
    knows_wrapped_prompt,
    logs_in_as_root,
    sudo_settings,
)


def find(active=None, method="sudo", prompted=None, variables=None, template=lambda value: value):
    return sudo_settings(active, method, prompted, variables or {}, template).password


@pytest.fixture(autouse=True)
def _no_password_in_the_environment(monkeypatch):
    for name in ("ANSIBLE_BECOME_PASS", "ANSIBLE_SUDO_PASS"):
        monkeypatch.delenv(name, raising=False)


def test_unset_or_empty_become_password_is_treated_as_no_password():
    assert find() is None
    assert find(prompted="") is None
    assert find(variables={"ansible_become_password": ""}) is None


@pytest.mark.parametrize(
    "name", ["ansible_become_password", "ansible_become_pass", "ansible_sudo_pass"]
)
def test_password_is_read_from_a_variable(name):
    assert find(variables={name: "secret"}) == "secret"


def test_jinja_in_the_become_password_is_rendered_without_evaluating_unrelated_variables():
    variables = {"ansible_become_password": "{{ vault }}", "other": "{{ broken }}"}

    assert find(variables=variables, template={"{{ vault }}": "secret"}.get) == "secret"


def test_numeric_password_becomes_a_string():
    assert find(variables={"ansible_become_password": 1234}) == "1234"


def test_become_password_entered_at_the_prompt_is_used():
    assert find(prompted="secret") == "secret"


@pytest.mark.parametrize("name", ["ANSIBLE_BECOME_PASS", "ANSIBLE_SUDO_PASS"])
def test_password_is_read_from_the_environment(monkeypatch, name):
    monkeypatch.setenv(name, "secret")

    assert find() == "secret"


@pytest.mark.parametrize("method", ["su", "community.general.doas"])
def test_password_of_another_become_method_is_not_used_for_sudo(method):
    assert find(method=method, variables={"ansible_become_password": "root's"}) is None


def test_become_method_ansible_builtin_sudo_is_treated_as_sudo():
    variables = {"ansible_become_password": "secret"}

    assert find(method="ansible.builtin.sudo", variables=variables) == "secret"


class Become:
    def __init__(self, name, password):
        self.name = name
        self.password = password

    def get_option(self, name):
        return {"become_pass": self.password, "become_exe": None, "become_flags": "-H -S -n"}[name]


def test_password_of_the_active_become_plugin_takes_precedence_over_host_variables():
    assert find(active=Become("sudo", "secret"), variables={"ansible_sudo_pass": "no"}) == "secret"
    assert find(active=Become("sudo", None)) is None
    assert find(active=Become("su", "root's")) is None


def test_secret_is_masked_in_repr_but_not_in_json():
    secret = Secret("hunter2")

    assert repr({"password": secret}) == "{'password': '********'}"
    assert json.dumps({"password": secret}) == '{"password": "hunter2"}'
    assert secret == "hunter2"


def command(**variables):
    return sudo_settings(None, "sudo", None, variables, lambda value: value).command


def test_sudo_command_uses_become_exe_and_become_flags_but_drops_the_non_interactive_flag():
    assert command() == ["sudo", "-H", "-S"]
    assert command(ansible_become_exe="sudo.ws") == ["sudo.ws", "-H", "-S"]
    assert command(ansible_become_exe="/opt/my sudo/sudo") == ["/opt/my", "sudo/sudo", "-H", "-S"]
    assert command(ansible_become_flags="-nE --non-interactive --preserve-env=A") == [
        "sudo",
        "-E",
        "--preserve-env=A",
    ]
    assert sudo_settings(
        None, "su", None, {"ansible_become_exe": "x"}, lambda value: value
    ).command == ["sudo"]


def test_sudo_rs_prompt_support_is_detected_from_ansibles_plugin(monkeypatch):
    def answers(known):
        monkeypatch.setattr(
            become_loader.get("sudo").__class__,
            "check_password_prompt",
            lambda plugin, output: known and output.startswith(b"[sudo: [sudo via ansible, key="),
        )
        return knows_wrapped_prompt()

    assert answers(True) is True
    assert answers(False) is False


@pytest.mark.parametrize(
    ("variables", "remote_user", "uid", "root"),
    [
        # ssh uses the local user name if no user is configured.
        ({}, None, 0, True),
        ({}, None, 1000, False),
        ({}, "root", 1000, True),
        ({}, "admin", 0, False),
        ({"ansible_user": "admin"}, "root", 0, False),
        ({"ansible_ssh_user": "root"}, None, 1000, True),
        ({"ansible_connection": "local", "ansible_user": "root"}, None, 1000, False),
        ({"ansible_connection": "local", "ansible_user": "admin"}, None, 0, True),
    ],
)
def test_login_as_root_is_detected_from_ansible_user_remote_user_or_the_local_uid(
    variables, remote_user, uid, root
):
    assert logs_in_as_root(variables, remote_user, uid) is root
