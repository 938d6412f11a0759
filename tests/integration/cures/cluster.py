# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A cluster directory to run preflight in, and functions that apply the fix of a finding literally."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.between_hosts import sizes
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import CONTROLLER, INVENTORY
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.registry import REGISTRY
from ansible_collections.k8n.cluster.tests.e2e._fixes import printed

# The checks that do not depend on a host: those of the control node, the inventory and the settings.
CHECKS = {check.id for check in REGISTRY.values() if check.place in (CONTROLLER, INVENTORY)} | {
    check.id for check in sizes.CHECKS
}
SSH = """\
#!/bin/bash
# In place of ssh: every host is this machine, or, where it is told so, none answers.
case " $* " in *" -O "*) exit 255 ;; esac
if [ -n "$NO_HOST_ANSWERS" ]; then echo "ssh: connect to host x port 22: Connection timed out" >&2; exit 255; fi
exec sh -c "${@: -1}"
"""
HOSTS = {"ansible_python_interpreter": "/usr/bin/python3", "ansible_become": False}


class Found(NamedTuple):
    """The message and fix of a preflight finding."""

    message: str
    fix: str


@dataclass
class Cluster:
    """A user's directory with an inventory, plus the shell state and command line used to run preflight.

    Every path contains a space, because the commands in a fix must work for any path.
    """

    folder: Path
    hosts: dict[str, Any]
    inventory: str = "hosts.yml"
    config: str = "ansible.cfg"
    variables: dict[str, Any] = field(default_factory=dict)
    # `shell` holds commands to run before preflight, such as exports. `options` holds extra ansible-playbook arguments.
    shell: list[str] = field(default_factory=list)
    options: list[str] = field(default_factory=list)
    cwd: Path = field(init=False)
    playbook: str = "k8n.cluster.preflight"
    inside: tuple[str, ...] = ()

    def __post_init__(self) -> None:
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir(mode=0o700)
        self.cwd = self.folder
        (self.folder / "ssh").write_text(SSH)
        (self.folder / "ssh").chmod(0o755)

    @property
    def file(self) -> Path:
        """The path of the cluster's ansible.cfg."""
        return self.folder / self.config

    def look(self) -> dict[str, list[Found]]:
        """Run preflight and return the findings that do not depend on a host, keyed by check id."""
        self.folder.joinpath(self.inventory).write_text(yaml.safe_dump(self.hosts))
        (self.folder / "group_vars").mkdir(exist_ok=True)
        self.folder.joinpath("group_vars", "all.yml").write_text(yaml.safe_dump(self.variables))
        report = self.folder / "reports" / "preflight.json"
        report.unlink(missing_ok=True)
        command = [
            "ansible-playbook", "-i", str(self.folder / self.inventory), self.playbook,
            "-e", "k8n_between=false", "-e", json.dumps({"k8n_report_dir": str(report.parent)}), *self.options,
        ]  # fmt: skip
        done = self._run(f"exec {shlex.join(command)}")
        assert report.is_file(), done.stdout
        document = json.loads(report.read_text())
        fixes = {each["number"]: each["text"] for each in document["fixes"]}
        found: dict[str, list[Found]] = {}
        for each in document["findings"]:
            if each["check"] in CHECKS:
                one = Found(each["message"], fixes[each["fix"]])
                found.setdefault(each["check"], []).append(one)
        return found

    def type(self, typed: str) -> None:
        """Run a shell command as the user would.

        A command that changes the shell's state, such as `export`, is saved and replayed before every later command.
        """
        if typed.startswith(("export ", "unset ", "ulimit ", ". ")):
            self.shell.append(typed)
        else:
            done = self._run(typed)
            assert done.returncode == 0, (typed, done.stdout)

    def _run(self, typed: str) -> subprocess.CompletedProcess[str]:
        kept = {name: value for name, value in os.environ.items() if name not in _OURS}
        return subprocess.run(
            [*self.inside, "bash", "-c", "\n".join(["set -e", *self.shell, typed])],
            cwd=self.cwd,
            env={
                **kept,
                "ANSIBLE_NOCOLOR": "1",
                "ANSIBLE_SSH_EXECUTABLE": str(self.folder / "ssh"),
                "ANSIBLE_SSH_RETRIES": "0",
                "NO_HOST_ANSWERS": "1",
            },
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )

    def write(self, text: str) -> None:
        """Write the ansible.cfg."""
        self.file.write_text(text)

    def set(self, section: str, key: str, value: str, file: Path | None = None) -> None:
        """Set one key in an ansible.cfg, leaving the rest of the file unchanged."""
        file = file or self.file
        text = file.read_text() if file.is_file() else ""
        line = f"{key} = {value}"
        before, header, rest = text.partition(f"[{section}]\n")
        if not header:
            text = f"{text}[{section}]\n{line}\n"
        else:
            own, bracket, others = f"\n{rest}".partition("\n[")
            own, number = re.subn(rf"^{key}\s*=.*$", line, own, flags=re.M)
            own = own[1:] if number else f"{line}{own}"
            text = before + header + own + bracket + others
        file.write_text(text)

    def drop(self, section: str, key: str) -> str:
        """Remove a key from the ansible.cfg and return its value."""
        before, header, rest = self.file.read_text().partition(f"[{section}]\n")
        own, bracket, others = rest.partition("\n[")
        line = re.search(rf"^{key}\s*=(.*)$\n?", own, re.M)
        assert line, (section, key, own)
        self.file.write_text(before + header + own.replace(line[0], "") + bracket + others)
        return line[1].strip()


# Environment variables of the test machine that must not leak into the cluster under test.
_OURS = {
    name
    for name in os.environ
    if name.startswith("ANSIBLE_") and name not in ("ANSIBLE_COLLECTIONS_PATH", "ANSIBLE_HOME")
}
Cure = Callable[[Cluster, Found], None]
_SET = re.compile(r"[Ss]et (\w+) = (.+?) in the section \[(\w+)\] of (.+?\.cfg)(?=[,;. ]|$)")
_OPTION = re.compile(r"run with (--[\w-]+=\S+?)(?=[.,]|$)", re.IGNORECASE)
_KEY = re.compile(r"\[([\w.]+)\] (\w+)")


def key(cluster: Cluster, found: Found) -> None:
    """Apply a fix of the form "Set key = value in the section [section] of FILE"."""
    name, value, section, file = parts(_SET, found.fix)
    cluster.set(section, name, value, Path(file))


def option(cluster: Cluster, found: Found) -> None:
    """Apply a fix of the form "run with --option=value"."""
    cluster.options.append(parts(_OPTION, found.fix)[0])


def command(cluster: Cluster, found: Found) -> None:
    """Run the first command of the fix exactly as printed."""
    typed, sources, file = printed(found.fix)[0].line.partition(" && . ")
    cluster.type(typed)
    if sources:
        cluster.type(f". {file}")


def line(cluster: Cluster, found: Found) -> None:
    """Move or remove the ansible.cfg line that the message names, as the fix instructs."""
    section, name = parts(_KEY, found.message.partition(", line ")[2])
    value = cluster.drop(section, name)
    if not found.fix.startswith("Remove the line"):
        there, new = parts(_KEY, found.fix)
        cluster.set(there, new, value)


def section(cluster: Cluster, found: Found) -> None:
    """Rename a misspelled section, and move or remove its keys as the fix instructs."""
    (wrong,) = parts(re.compile(r"uses the section \[(\w+)\]"), found.message)
    for name, there, new in re.findall(r"(\w+) as \[(\w+)\] (\w+)", found.fix):
        cluster.set(there, new, cluster.drop(wrong, name))
    for name in _listed(r"remove ([\w, ]+)\.$", found.fix):
        cluster.drop(wrong, name)
    for right in re.findall(r"ame the section to \[(\w+)\]", found.fix):
        cluster.write(cluster.file.read_text().replace(f"[{wrong}]", f"[{right}]"))


def variable(cluster: Cluster, found: Found) -> None:
    """Apply a fix of the form "Set the variable NAME to VALUE where it is defined"."""
    name, value = parts(re.compile(r"the variable (\w+) to (\S+) where it is defined"), found.fix)
    cluster.variables[name] = yaml.safe_load(value)


def assignment(cluster: Cluster, found: Found) -> None:
    """Apply a fix that contains `name: value` by setting that variable for the group `all`."""
    name, value = parts(re.compile(r"\b(\w+): ([\w./:-]*\w)(?=[,. ]|$)"), found.fix)
    cluster.variables[name] = value


def to_the_letter(*words: str) -> Callable[[Cure], Cure]:
    """Return a decorator for a function that applies a fix in hard-coded steps.

    The decorator asserts that the fix which preflight printed contains all of `words`, so that the two stay in sync.
    """

    def wrapped(cure: Cure) -> Cure:
        def checked(cluster: Cluster, found: Found) -> None:
            missing = [each for each in words if each not in found.fix]
            assert not missing, (missing, found.fix)
            cure(cluster, found)

        return checked

    return wrapped


def parts(pattern: re.Pattern[str], text: str) -> tuple[str, ...]:
    match = pattern.search(text)
    assert match, (pattern.pattern, text)
    return match.groups()


def _listed(pattern: str, text: str) -> list[str]:
    match = re.search(pattern, text)
    return match[1].split(", ") if match else []
