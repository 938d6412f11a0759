# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Make the printed commands for hosts independent of root's PATH.

Kubespray installs kubectl, crictl and the other binaries into bin_dir, which sudo's secure_path lacks on the RHEL
family. A fix names them without a directory, and the host's bin_dir is added when the fix is printed or reported.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import cached_property

from ansible.playbook.play import Play
from ansible.template import Templar
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PROGRAMS
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    CONTROL_NODE,
    CONTROL_PLANE,
    THIS_HOST,
    Fix,
    Problem,
    fix_of,
    problem_of,
)

from .._ansible import without_facts
from .._ansible.templates import ERRORS
from .._inventory import groups, roles

_DEFAULT: str = PROGRAMS["bin_dir"]["default"]
# Kubespray's wrapper calls etcdctl without a directory, so an absolute path is not enough for it.
_NEEDS_PATH = "etcdctl.sh"
_EXPORT = "export PATH="
# Matches a binary of bin_dir where the shell expects a command. It also matches quoted text, in order to skip it.
_BINARY = re.compile(
    r""""'"|'[^']*'|(?P<before>^|[|;&(] *|\bxargs(?: -\S+)* )"""
    r"(?P<name>kubectl|kubeadm|crictl|ctr|nerdctl|etcdutl|(?:etcdctl|calicoctl)(?:\.sh)?)(?= |$)"
)
# Matches a heading of sections() in module_utils/_problems.py, which may be wrapped, and the commands below it.
_SECTION = re.compile(
    r"(?P<heading>\b[Rr]un\s+on\s+(?P<where>\S+(?:\s+\S+){0,3}?)\s+as\s+root:)"
    r"(?P<lines>\n(?P<indent> +)\S.*(?:\n(?P=indent)\S.*)*)"
)


class _BinDirs:
    """The bin_dir of each host of a play, read on first use. Facts are ignored: a host must not choose a command."""

    def __init__(self, play: Play) -> None:
        self._play = play
        self._known: dict[str, str] = {}

    @cached_property
    def _groups(self) -> Mapping[str, Sequence[str]]:
        found: Mapping[str, Sequence[str]]
        found = self._play.get_variable_manager()._inventory.get_groups_dict()
        return found

    def at(self, where: str) -> list[str]:
        """Return the distinct directories of the hosts that a command's `where` can stand for."""
        if where in self._groups.get("all", ()):
            hosts: Sequence[str] = [where]
        elif where == CONTROL_PLANE:
            hosts = self._groups.get(roles.CONTROL_PLANE, ())
        else:
            hosts = groups.hosts(self._groups)
        for host in hosts:
            if host not in self._known:
                self._known[host] = self._read(host)
        return [*dict.fromkeys(self._known[host] for host in hosts)]

    def _read(self, host: str) -> str:
        manager = without_facts.of_manager(self._play.get_variable_manager())
        # An invalid bin_dir is a finding of preflight, and must not keep that finding from being printed.
        with suppress(*ERRORS):
            variables = manager.get_vars(play=self._play, host=manager._inventory.get_host(host))
            found = str(Templar(manager._loader, variables).template(variables["bin_dir"]))
            if found.startswith("/") and found.isprintable():
                return found.rstrip("/")
        return _DEFAULT


# The directories of the play that this process is running. Without a play, Kubespray's default applies.
_current: list[_BinDirs] = []


def use(play: object) -> None:
    """Take bin_dir from the variables of `play` from now on."""
    _current[:] = [_BinDirs(play)] if isinstance(play, Play) else []


def in_text(text: str) -> str:
    """Add bin_dir to the commands for hosts in a formatted text. A second call changes nothing."""

    def section(found: re.Match[str]) -> str:
        where, start = " ".join(found["where"].split()), f"\n{found['indent']}"
        lines = found["lines"].split(start)[1:]
        return found["heading"] + "".join(start + _line(line, where) for line in lines)

    return _SECTION.sub(section, text)


def in_problem(problem: Problem, host: str) -> Problem:
    """Add bin_dir to the commands of a problem that was found on `host`."""
    if "commands" not in problem:
        return problem
    fix = fix_of(problem)
    commands = list(fix.commands)
    for number, each in enumerate(commands):
        where = host if each["where"] == THIS_HOST else each["where"]
        commands[number] = {**each, "line": _line(each["line"], where)}
    located = Fix(fix.text, commands)
    return {
        **problem,
        **problem_of(problem["id"], problem["severity"], problem["message"], located),
    }


def _line(line: str, where: str) -> str:
    names = {found["name"] for found in _BINARY.finditer(line)} - {None}
    if not names or where == CONTROL_NODE or line.startswith(_EXPORT):
        return line
    directories = [shlex.quote(path) for each in _current for path in each.at(where)] or [_DEFAULT]
    if _NEEDS_PATH in names or len(directories) > 1:
        return f'{_EXPORT}{":".join(directories)}:"$PATH"; {line}'
    return _BINARY.sub(
        lambda found: (
            f"{found['before']}{directories[0]}/{found['name']}" if found["name"] else found[0]
        ),
        line,
    )
