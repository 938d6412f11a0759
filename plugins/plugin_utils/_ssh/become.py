# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Resolve the become password and the sudo command in the same way as Ansible."""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible import constants as C
from ansible import errors
from ansible.plugins.loader import become_loader, shell_loader

# Raised for a variable that is set to `omit`. ansible-core 2.17 and 2.18 do not have this exception.
_Omitted: Any = getattr(errors, "AnsibleValueOmittedError", ())


class Secret(str):
    """A string whose repr() is masked, so that printing a dictionary does not reveal it.

    With ANSIBLE_DEBUG=1, Ansible prints a module's arguments regardless of no_log.
    """

    __slots__ = ()

    def __repr__(self) -> str:
        return "'********'"


class SudoSettings(NamedTuple):
    """The password and command with which Ansible runs sudo on a host."""

    password: str | None
    # The sudo binary and its options, without -n (--non-interactive).
    command: list[str]


def sudo_settings(
    active: Any,
    method: str,
    prompted: str | None,
    variables: Mapping[str, Any],
    template: Callable[[Any], Any],
) -> SudoSettings:
    """Return the password (or None) and the command that Ansible would use for sudo on this host.

    `active` is the task's become plugin, or None without become. `method` is the effective become method. `prompted` is
    the password from --ask-become-pass or --become-password-file. `variables` are the host's variables, and `template`
    is a templar's template method.
    """
    if active is None:
        if method not in ("sudo", "ansible.builtin.sudo"):
            return SudoSettings(None, ["sudo"])
        # Set the options as TaskExecutor does for a task with become: the plugin itself defines which variables,
        # environment variables and ini keys hold the password.
        active = become_loader.get("sudo")
        active.set_options(
            task_keys={"become_pass": prompted} if prompted else {},
            var_options=option_variables("become", active, variables, template),
        )
    elif active.name != "sudo":
        # Do not pass another become method's password to sudo: su, for example, takes root's password.
        return SudoSettings(None, ["sudo"])
    password = active.get_option("become_pass")
    command = [
        *shlex.split(active.get_option("become_exe") or "sudo"),
        *_interactive_flags(shlex.split(active.get_option("become_flags") or "")),
    ]
    return SudoSettings(str(password) if password not in (None, "") else None, command)


def is_sudo(method: str) -> bool:
    return method.rpartition(".")[2] == "sudo"


def become_plugin(
    method: str, prompted: str | None, variables: Mapping[str, Any], template: Callable[[Any], Any]
) -> Any:
    """Return the become plugin, configured as for a task with become. Raises AnsibleError."""
    plugin = become_loader.get(method)
    if plugin is None:
        raise errors.AnsibleError("no such become plugin is installed")
    plugin.set_options(
        task_keys={"become_user": "root", **({"become_pass": prompted} if prompted else {})},
        var_options=option_variables("become", plugin, variables, template),
    )
    return plugin


def _interactive_flags(flags: Sequence[str]) -> Iterator[str]:
    """Yield the sudo flags without -n (--non-interactive), which Ansible also removes if it has a password."""
    for flag in flags:
        if flag.startswith("--"):
            if flag != "--non-interactive":
                yield flag
        else:
            shorter = re.sub(r"^(-\w*)n(\w*.*)", r"\1\2", flag)
            if shorter != "-":
                yield shorter


def logs_in_as_root(variables: Mapping[str, Any], remote_user: str | None, uid: int) -> bool:
    """Return whether tasks without become run as root on the host with these variables.

    `remote_user` comes from the command line or ansible.cfg, and `uid` is this process's user ID. If no user is
    configured, ssh logs in as the local user. A user set in ~/.ssh/config is not detected here, but preflight sees it
    on the host.
    """
    names = ("ansible_ssh_user", "ansible_user")  # in Ansible's order of precedence
    user = next((variables[name] for name in names if name in variables), remote_user)
    if variables.get("ansible_connection") == "local" or not user:
        return uid == 0
    return bool(user == "root")


def knows_wrapped_prompt() -> bool:
    """Return whether this ansible-core recognizes its password prompt in the form "[sudo: PROMPT] Password:".

    sudo-rs prints the prompt in that form.
    """
    plugin = become_loader.get("sudo")
    plugin.set_options(direct={"become_pass": "any"})
    shell = shell_loader.get("sh")
    plugin.build_become_command("true", shell)
    return bool(plugin.check_password_prompt(f"[sudo: {plugin.prompt}] Password: ".encode()))


def option_variables(
    kind: str, plugin: Any, variables: Mapping[str, Any], template: Callable[[Any], Any]
) -> dict[str, Any]:
    """Return the templated values of the variables that the plugin reads its options from, for set_options()."""
    values = {}
    for name in C.config.get_plugin_vars(kind, plugin._load_name):
        if name in variables:
            try:
                values[name] = template(variables[name])
            except _Omitted:
                continue
    return values
