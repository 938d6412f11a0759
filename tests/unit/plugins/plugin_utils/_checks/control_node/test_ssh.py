# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node import ssh
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.control_node.values import (
    Value,
    ssh_options,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import (
    Finding,
    Skipped,
    Unknown,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.collection import (
    KubesprayError,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.origins import Key


def value(given: object, origin: str = "default", key: str = "ssh_args") -> Value:
    return Value(given, origin, Key("ssh_connection", key, "/x/k.cfg"))


PERSIST = "-o ControlMaster=auto -o ControlPersist=60s"
# The default SSH settings of Ansible.
DEFAULT = ssh.Ssh(
    value("-C -o ControlMaster=auto -o ControlPersist=60s"),
    value("", key="ssh_common_args"),
    value("", key="ssh_extra_args"),
    value(None, key="control_path"),
    value("/home/me/.ansible/cp", key="control_path_dir"),
    Value(True, "default", Key("defaults", "host_key_checking", "/x/k.cfg")),
)


def check(
    targets: list[ssh.Target] | None = None, role_default: bool = True, **changed: Value
) -> list[Finding]:
    def listed() -> list[ssh.Target]:
        assert targets is not None, "the hosts must not be asked for"
        return targets

    settings = dataclasses.replace(DEFAULT, **changed)
    return ssh.check(settings, listed, lambda name: role_default and name.endswith("common_args"))


def test_default_ssh_settings_of_ansible_cause_no_finding() -> None:
    assert check() == []


@pytest.mark.parametrize(
    ("arguments", "options"),
    [
        ("-o A=b -oC=d -o 'E f' -o A=x", {"a": "b", "c": "d", "e": "f"}),
        ("-C -o 'UserKnownHostsFile=/a /b'", {"userknownhostsfile": "/a /b"}),
        ("", {}),
        ("-o", {"": ""}),
        ("-o 'unclosed", {}),
    ],
)
def test_dash_o_options_in_ssh_arguments_are_parsed_into_a_map_with_lowercase_keys(
    arguments: str, options: dict[str, str]
) -> None:
    assert ssh_options(arguments) == options


@pytest.mark.parametrize(
    "arguments",
    [
        "-C",
        "",
        "-o ControlMaster=auto",
        "-o ControlPersist=30m",
        "-o ControlMaster=no -o ControlPersist=30m",
        "-o ControlMaster=auto -o ControlPersist=no",
    ],
)
def test_disabled_connection_reuse_warns(arguments: str) -> None:
    assert check(ssh_args=value(arguments, "/x/k.cfg")) == [
        warn(
            "control_persist_off",
            "ssh_args (/x/k.cfg) does not enable connection reuse (ControlMaster and ControlPersist): every task "
            "logs in to every host again.",
            "Put -o ControlMaster=auto -o ControlPersist=30m at the start of ssh_args in the section "
            "[ssh_connection] of /x/k.cfg.",
        ),
        Skipped("control_path_long", "SSH connection reuse is disabled."),
    ]


def test_checks_are_skipped_for_other_connection_plugins() -> None:
    found = ssh.check(None, list, lambda _name: True)
    assert {each.reason for each in found if isinstance(each, Skipped)} == {
        "The connection plugin is not ssh."
    }
    assert len(found) == 6


IN_FILE = "in the section [ssh_connection] of /x/k.cfg"


def long_path(origin: str, path: str, fix: str) -> Problem:
    return block(
        "control_path_long",
        f"The control path ({origin}) is {path} at its longest ({len(path)} characters); ssh refuses to connect "
        "unless it has 90 characters or fewer.",
        fix,
    )


def test_control_path_dir_one_character_above_the_socket_path_limit_blocks() -> None:
    fits = "/" + "d" * 78
    assert check(control_path_dir=value(fits, "default", key="control_path_dir")) == []
    assert check(
        control_path_dir=value(f"{fits}d", "env: ANSIBLE_HOME", key="control_path_dir")
    ) == [
        long_path(
            "environment variable ANSIBLE_HOME",
            f"{fits}d/{'x' * 10}",
            "Set the environment variable ANSIBLE_HOME to a directory that you own with a path of at most 79 "
            "characters, such as ~/.cp.",
        )
    ]


def test_control_path_fix_does_not_suggest_the_home_directory_if_its_path_is_too_long(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("HOME", "/" + "h" * 100)
    [problem] = check(
        control_path=value("/" + "c" * 91, "var: ansible_control_path", key="control_path"),
        control_path_dir=value("~/.ansible/cp", key="control_path_dir"),
    )
    assert isinstance(problem, dict)
    assert problem["fix"] == (
        f"Set control_path_dir {IN_FILE} to a directory that you own with a path of at most 79 characters, and "
        "remove the variable ansible_control_path, so that Ansible uses a short hash as the socket name."
    )


HOSTS = [
    ssh.Target("n1", "10.0.0.1", "me", "22"),
    ssh.Target("n2", "a-very-long-name-of-a-host.in.a.long.domain.example.org", "server", "2222"),
]


def test_control_path_length_is_checked_with_the_longest_host_name_substituted() -> None:
    path = "/home/me/.ansible/cp/ansible-server@a-very-long-name-of-a-host.in.a.long.domain.example.org:2222"
    given = value("%(directory)s/ansible-%%r@%%h:%%p", "/x/k.cfg", "control_path")
    fix = f"Remove control_path {IN_FILE}, so that Ansible uses a short hash as the socket name."
    assert check(HOSTS, control_path=given) == [long_path("/x/k.cfg", path, fix)]
    assert check(HOSTS[:1], control_path=given) == []


def test_overlong_control_path_option_in_ssh_args_or_ssh_extra_args_blocks() -> None:
    arguments = (
        "-o ControlMaster=auto -o ControlPersist=1h -o ControlPath=/run/" + "d" * 50 + "/%C%%"
    )
    path = "/run/" + "d" * 50 + "/" + "x" * 40 + "%"
    fix = "Remove ControlPath in the variable ansible_ssh_args, so that Ansible uses a short hash as the socket name."
    assert check(ssh_args=value(arguments, "var: ansible_ssh_args")) == [
        long_path("variable ansible_ssh_args", path, fix)
    ]
    # The message names the setting that contains ControlPath, which need not be ssh_args.
    extra = value(arguments, "--ssh-extra-args", "ssh_extra_args")
    fix = "Remove ControlPath in --ssh-extra-args, so that Ansible uses a short hash as the socket name."
    assert check(ssh_extra_args=extra) == [long_path("--ssh-extra-args", path, fix)]


def test_invalid_control_path_makes_the_check_unknown() -> None:
    assert check(
        control_path=value("%(direktory)s/%h", "env: ANSIBLE_SSH_CONTROL_PATH", key="control_path")
    ) == [
        Unknown(
            "control_path_long",
            "The control path (environment variable ANSIBLE_SSH_CONTROL_PATH) is invalid.",
        )
    ]


@pytest.mark.parametrize(
    ("origin", "said"),
    [
        ("env: ANSIBLE_SSH_COMMON_ARGS", "environment variable ANSIBLE_SSH_COMMON_ARGS"),
        ("/x/k.cfg", "/x/k.cfg"),
        ("cli: ssh_common_args", "--ssh-common-args"),
    ],
)
def test_ssh_common_args_overridden_by_kubespray_roles_warn(origin: str, said: str) -> None:
    given = value("-o Compression=yes", origin)
    assert check(ssh_common_args=given) == [
        warn(
            "ssh_common_args_lost",
            f"ssh_common_args is set by {said} only. Kubespray's roles set the variable ansible_ssh_common_args, "
            "which has higher precedence: hosts that need these arguments become unreachable.",
            "Set ansible_ssh_common_args as a variable of all hosts in the inventory.",
        )
    ]
    assert check(role_default=False, ssh_common_args=given) == []


def test_ssh_common_args_check_is_unknown_if_the_kubespray_roles_cannot_be_read() -> None:
    def unreadable(_name: str) -> bool:
        raise KubesprayError("Cannot read x.")

    given = dataclasses.replace(DEFAULT, ssh_common_args=value("-C", "/x/k.cfg"))
    assert ssh.check(given, list, unreadable) == [Unknown("ssh_common_args_lost", "Cannot read x.")]


def test_ssh_common_args_from_the_inventory_pass() -> None:
    given = value("-o Compression=yes", "var: ansible_ssh_common_args")
    assert check(ssh_common_args=given) == []


CHECKING: dict[str, Any] = {
    "host_key_checking": (
        {"host_key_checking": value(False, "/x/k.cfg", "host_key_checking")},
        "host_key_checking is off (/x/k.cfg)",
    ),
    "StrictHostKeyChecking": (
        {"ssh_extra_args": value("-o StrictHostKeyChecking=no", "/x/k.cfg", "ssh_extra_args")},
        f"StrictHostKeyChecking=no in ssh_extra_args {IN_FILE}",
    ),
}


@pytest.mark.parametrize(("changed", "found"), CHECKING.values(), ids=CHECKING)
def test_disabled_host_key_checking_warns(changed: dict[str, Any], found: str) -> None:
    assert check(**changed) == [
        warn(
            "host_key_checking_off",
            f"SSH host keys are not verified: {found}. A machine that impersonates a host would receive the become "
            "password.",
            "Create a known_hosts file and verify the fingerprints, as the playbook k8n.cluster.init does, then "
            "remove the setting.",
        )
    ]


def test_warning_names_every_setting_that_disables_host_key_checking() -> None:
    [problem] = check(
        role_default=False,
        host_key_checking=value(False, "env: ANSIBLE_HOST_KEY_CHECKING"),
        ssh_args=value(f"{PERSIST} -o StrictHostKeyChecking=no", "/x/k.cfg"),
        ssh_common_args=value("-o StrictHostKeyChecking=off", "cli: ssh_common_args"),
    )
    assert isinstance(problem, dict)
    assert problem["message"].startswith(
        f"SSH host keys are not verified: StrictHostKeyChecking=no in ssh_args {IN_FILE} and "
        "StrictHostKeyChecking=off in --ssh-common-args and host_key_checking is off (environment variable "
        "ANSIBLE_HOST_KEY_CHECKING)."
    )
    assert problem["fix"].endswith(", then remove the settings.")


def test_strict_host_key_checking_no_is_ignored_if_an_earlier_ssh_option_sets_yes() -> None:
    asks = value(f"{PERSIST} -o StrictHostKeyChecking=yes")
    never = value("-o StrictHostKeyChecking=no", key="ssh_extra_args")
    assert check(ssh_args=asks, ssh_extra_args=never) == []


def test_known_hosts_file_of_dev_null_warns() -> None:
    given = value("-o UserKnownHostsFile=/dev/null -o UserKnownHostsFile=/x", "var: x")
    assert check(ssh_common_args=given) == [
        warn(
            "known_hosts_discarded",
            "UserKnownHostsFile=/dev/null in the variable x prevents SSH from saving host keys.",
            "Set UserKnownHostsFile to a known_hosts file for this cluster, as the playbook k8n.cluster.init does.",
        )
    ]


@pytest.mark.parametrize(
    "jump", ["-J gate", "-o ProxyJump=gate", "-o 'ProxyCommand=ssh -W %h:%p gate'"]
)
def test_jump_host_with_the_shared_socket_directory_warns(jump):
    given = value(jump, "var: ansible_ssh_common_args")
    (found,) = check(ssh_common_args=given)
    assert (found["id"], found["severity"]) == ("control_path_shared", "warn")
    assert check(ssh_common_args=given, control_path_dir=value("/cp/prod", "/x/k.cfg")) == []
