# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Apply the fixes that preflight reported on the lab hosts, then run preflight again."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml
from conftest import LAB, run

from . import table
from .cure import Cure, CureError, parsed
from .looked import VARIABLES, Looked, look, write_settings


@dataclass(frozen=True)
class Cured:
    """The result of the preflight that follows the fixes.

    `names` maps each host to its new name, or to None if it was removed from the inventory. `failures` maps each host
    on which a fix failed to the error output.
    """

    looked: Looked
    names: Mapping[str, str | None]
    failures: Mapping[str, str]


def cure_of(fault: table.Fault, find: table.Expected) -> Cure:
    """Return the parsed `cure` entry of faults.yml, which says how to apply the fix of the expected finding `find`."""
    return parsed(find.cure, f"{fault.name}, {find.id}")


def carry_out(faults: Sequence[table.Fault], before: Looked, state: Path) -> Cured:
    """Apply the fixes of these faults and rerun preflight. `state` is the lab directory with known_hosts."""
    todo, failures = _todo(faults, before)
    addresses = {host: address for fault in faults for host, address in fault.hosts.items()}
    lab = before.folder
    with ThreadPoolExecutor(max_workers=8) as pool:
        for host, said in pool.map(lambda host: (host, _on_host(lab, host, todo[host])), todo):
            _note(failures, host, said)
    folder = lab / "cured"
    folder.mkdir()
    _write_settings(folder, faults, todo, (state / "vars.yml").read_text() + VARIABLES)
    for host, cures in todo.items():
        env = {"LAB": str(state), "ADDRESS": addresses[host]}
        for command in (cure.here for cure in cures if cure.here is not None):
            ran = run("sh", "-ec", command, cwd=folder, env=env)
            _note(failures, host, ran.output if ran.code else "")
    names = {host: _name(host, todo[host]) for host in todo}
    for host, said in _prepared(folder, todo, names).items():
        _note(failures, host, said)
    return Cured(look(folder, "reports"), names, failures)


def _todo(
    faults: Sequence[table.Fault], before: Looked
) -> tuple[dict[str, list[Cure]], dict[str, str]]:
    """Return the steps for each host, filled in from the reported fixes, and the errors by host."""
    todo: dict[str, list[Cure]] = {host: [] for fault in faults for host in fault.hosts}
    failures: dict[str, str] = {}
    for fault in faults:
        for find in fault.finds:
            cure = cure_of(fault, find)
            for host in list(fault.hosts)[1 if cure.but_one else 0 :]:
                fixes = {each["id"]: each["fix"] for each in before.problems(find.at or host)}
                try:
                    todo[host].append(cure.of(fixes.get(find.id, "")))
                except CureError as exc:
                    _note(failures, host, str(exc))
    return todo, failures


def _note(failures: dict[str, str], host: str, said: str) -> None:
    if said:
        failures[host] = f"{failures.get(host, '')}{said[-3000:]}\n"


def _on_host(lab: Path, host: str, cures: Sequence[Cure]) -> str:
    """Run the shell scripts (`cure.run`) and reboots of `cures` on a host, as root and without SSH.

    Return the output of the scripts that failed.
    """
    spec = str(lab / "lab.yml")
    said = ""
    for script in (cure.run for cure in cures if cure.run is not None):
        ran = run(*LAB, "exec", spec, host, "sh", "-ec", script)
        said += ran.output if ran.code else ""
    if any(cure.reboot for cure in cures):
        for power in ("off", "on"):
            ran = run(*LAB, power, spec, host)
            said += ran.output if ran.code else ""
    return said


def _name(host: str, cures: Sequence[Cure]) -> str | None:
    """Return the host's name after the fixes, or None if it was removed from the inventory."""
    if any(cure.leave_out for cure in cures):
        return None
    return next((cure.rename for cure in cures if cure.rename), host)


def _write_settings(
    folder: Path, faults: Sequence[table.Fault], todo: Mapping[str, list[Cure]], variables: str
) -> None:
    every = [cure for cures in todo.values() for cure in cures]
    everywhere = {key: value for cure in every for key, value in cure.settings.items()}
    inventory = yaml.safe_load(table.inventory(faults))["all"]
    hosts = inventory["hosts"]
    for host, cures in todo.items():
        for cure in cures:
            hosts[host].update(table.host_variables(cure.variables))

    def renamed(members: Mapping[str, Any]) -> dict[str, Any]:
        names = {host: _name(host, todo.get(host, ())) for host in members}
        return {name: members[host] for host, name in names.items() if name is not None}

    inventory["hosts"] = renamed(hosts)
    for group in inventory["children"].values():
        if "hosts" in group:
            group["hosts"] = renamed(group["hosts"])
    write_settings(
        folder,
        yaml.safe_dump({"all": inventory}, sort_keys=False),
        yaml.safe_dump({**yaml.safe_load(variables), **everywhere}),
        # ansible.cfg has one timeout for all hosts, so use the longest.
        max((cure.timeout for cure in every if cure.timeout), default="timeout = 30"),
    )


def _prepared(
    folder: Path, todo: Mapping[str, list[Cure]], names: Mapping[str, str | None]
) -> dict[str, str]:
    """Run `prepare` once per distinct set of options. Return its output for each host on which it failed."""
    runs: dict[str, list[str]] = {}
    for host, cures in todo.items():
        for options in dict.fromkeys(cure.prepare for cure in cures if cure.prepare is not None):
            runs.setdefault(options, []).append(host)
    failures = {}
    for options, hosts in runs.items():
        limit = ",".join(names[host] or host for host in hosts)
        ran = run(
            "ansible-playbook", "k8n.cluster.prepare", "--limit", limit, "-e", options, cwd=folder
        )
        for host in hosts:
            # Matches the host's line in Ansible's play recap, if the host neither failed nor was unreachable.
            line = rf"^{re.escape(names[host] or host)} +: .*unreachable=0 +failed=0 "
            if not re.search(line, ran.output, re.MULTILINE):
                failures[host] = ran.output
    return failures
