# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Determine which check tasks (gates) a Kubespray playbook reaches, and in which order.

Ansible loads the plays with their roles, dependencies and imports, so each task has the same variables, conditions and
order as in a real run. Only the gates and the tasks that set a variable for a gate are kept.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from inspect import signature
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.playbook.block import Block
from ansible.playbook.helpers import load_list_of_blocks
from ansible.playbook.play import Play
from ansible.playbook.playbook_include import PlaybookInclude
from ansible.playbook.task import Task
from ansible.template import Templar

from .. import collection
from ..collection import SWITCH, KubesprayError
from . import catalog as texts
from . import names
from .catalog import Gate, Place
from .steps import Flow, Guard, PlayFlow, Step, registered, short_action, target_template, templates

# These actions change `groups` and `group_names`.
_GROUPING = {"group_by", "add_host"}


class Reader:
    """Builds the Flow of a playbook with Ansible's own variable manager, loader and inventory."""

    def __init__(self, variable_manager: Any, loader: Any, inventory: Any) -> None:
        self.variables = variable_manager
        self.loader = loader
        self.inventory = inventory
        # Caches, because read() walks the plays several times. Tasks hash by identity.
        self._expanded: dict[tuple[Play, Task, str], list[Any]] = {}
        self._reads: dict[tuple[Play, Task], set[str]] = {}

    def read(self, root: Path, playbook: str, play_vars: Mapping[str, Any]) -> Flow:
        """Load a playbook of the Kubespray in `root`. `play_vars` are the vars of the import_playbook that runs it.

        Raises KubesprayError with file and line if Kubespray's files are not as expected.
        """
        catalog = texts.read(root)
        if not (root / "playbooks" / f"{playbook}.yml").is_file():
            raise KubesprayError(f"{root}: Kubespray has no playbook '{playbook}'.")
        flow = Flow(catalog, [], [])
        # Expand only the dynamic includes that lead to a file in `wanted`. Start with the files that contain check
        # tasks, then add the files that set the variables which those read, until the set stops growing.
        wanted = catalog.leading_to({place.file for place in catalog.gates})
        try:
            flow.plays = self._plays(root, playbook, play_vars)
            while True:
                relevant = self._collect(flow, wanted)
                setters = {file for name in relevant for file in catalog.setters.get(name, ())}
                more = catalog.leading_to(setters) | wanted
                if more == wanted:
                    return flow
                wanted = more
        except AnsibleError as exc:
            raise KubesprayError(
                f"Ansible cannot load {playbook}.yml of the Kubespray in {root}: {exc}"
            ) from exc

    def _plays(self, root: Path, playbook: str, play_vars: Mapping[str, Any]) -> list[PlayFlow]:
        """Load the plays of a playbook, and validate and compile them as for a real run."""
        book = PlaybookInclude.load(
            {
                "import_playbook": f"{collection.COLLECTION}.{playbook}",
                "vars": dict(play_vars),
            },
            basedir=str(root),
            variable_manager=self.variables,
            loader=self.loader,
        )
        parts = []
        # Pass the hosts explicitly. Otherwise Ansible resolves the play's host pattern and warns about missing groups.
        hosts = [host.name for host in self.inventory.get_hosts()]
        for loaded in book.get_plays():
            play = loaded.copy()
            all_vars = self.variables.get_vars(play=play, _hosts=hosts, _hosts_all=hosts)
            play.post_validate(Templar(loader=self.loader, variables=all_vars))
            parts.append(PlayFlow(play, self.inventory, play.compile()))
        return parts

    def _collect(self, flow: Flow, wanted: set[str]) -> set[str]:
        """Fill in each play's steps, expanding the includes that lead to a `wanted` file.

        Return the names of the variables that Kubespray's check tasks depend on.
        """
        flow.unresolved.clear()
        for part in flow.plays:
            part.steps = list(self._steps(part, part.blocks, (), flow, wanted))
        relevant = self._relevant(flow)
        for part in flow.plays:
            part.steps = [step for step in part.steps if step.gate or step.sets & relevant]
        return relevant

    def _steps(
        self,
        part: PlayFlow,
        blocks: list[Any],
        guards: tuple[Guard, ...],
        flow: Flow,
        wanted: set[str],
    ) -> Iterator[Step]:
        for task in _flat(blocks):
            action = short_action(task)
            if action in ("include_role", "include_tasks"):
                yield from self._included(part, task, guards, flow, wanted)
                continue
            place = self._place(flow.catalog.root, task)
            gate = flow.catalog.gates.get(place)
            if (gate is None or gate.fixed) and SWITCH in str(task.when):
                # The task inherits an ignore_assert_errors condition from an include or role that the scan of its file
                # could not see, so register it as a check that can be disabled.
                shown = str(task.name or place)
                gate = Gate(gate.id if gate else names.slug(shown), shown, place)
                flow.catalog.gates[place] = gate
            sets = set(registered(task))
            if action == "set_fact":
                sets |= set(task.args) - {"cacheable"}
            if action in _GROUPING:
                sets |= {"groups", "group_names"}
            if gate or sets:
                yield Step(task, guards, gate, frozenset(sets), place)

    def _included(
        self, part: PlayFlow, include: Task, guards: tuple[Guard, ...], flow: Flow, wanted: set[str]
    ) -> Iterator[Step]:
        """Yield the steps of a dynamic include, once for each distinct target across the hosts."""
        place = self._place(flow.catalog.root, include)
        known = next((each for each in flow.catalog.includes if each.place == place), None)
        if known is None or not known.leads_to(wanted):
            return
        targets = self._targets(part, include)
        if not targets:
            flow.unresolved.append((place, known.target))
        for target in targets:
            if not _target_exists(flow.catalog.root, include, target):
                continue  # e.g. there is no role for `kube_network_plugin: none`
            key = part.play, include, target
            if key not in self._expanded:
                self._expanded[key] = self._expand(*key)
            yield from self._steps(
                part,
                self._expanded[key],
                (*guards, Guard(include, target)),
                flow,
                wanted,
            )

    def _targets(self, part: PlayFlow, include: Task) -> list[str]:
        """Return the targets of a dynamic include, or [] if the target cannot be rendered for a host of the play.

        All inventory hosts are considered, because group_by may add any of them to the play before it runs.
        """
        template = target_template(include)
        if not names.is_template(template):
            return [template]
        found: dict[str, None] = {}
        for host in self.inventory.get_hosts():
            variables = self.variables.get_vars(play=part.play, host=host, task=include)
            try:
                found[str(Templar(loader=self.loader, variables=variables).template(template))] = (
                    None
                )
            except AnsibleError:
                if host in part.hosts:
                    return []
        return list(found)

    def _expand(self, play: Play, include: Task, target: str) -> list[Any]:
        """Load the blocks of an include as Ansible's strategy plugins do."""
        if short_action(include) == "include_role":
            copy = include.copy()
            copy._role_name = target
            return list(copy.get_block_list(play, self.variables, self.loader)[0])
        folder = Path(include.get_path().rpartition(":")[0]).parent
        blocks: list[Any] = load_list_of_blocks(
            self._trusted(folder / target),
            play=play,
            parent_block=include.copy().build_parent_block(),
            role=include._role,
            variable_manager=self.variables,
            loader=self.loader,
        )
        return blocks

    def _trusted(self, path: Path) -> list[Any]:
        """Load a task file with its strings trusted as templates."""
        load = self.loader.load_from_file
        # Before ansible-core 2.19 this parameter does not exist, and every string is trusted.
        trust = {"trusted_as_template"} & signature(load).parameters.keys()
        return list(load(str(path), **dict.fromkeys(trust, True)) or [])

    def _relevant(self, flow: Flow) -> set[str]:
        """Return the variables that the check tasks read, directly or through the tasks that set those variables."""
        relevant: set[str] = {"groups", "group_names"}
        read: set[int] = set()
        grown = True
        while grown:
            grown = False
            for part in flow.plays:
                for step in part.steps:
                    if id(step) in read or not (step.gate or step.sets & relevant):
                        continue
                    read.add(id(step))
                    grown = True
                    relevant |= self._read_by(part, step)
        return relevant

    def _read_by(self, part: PlayFlow, step: Step) -> set[str]:
        key = part.play, step.task
        if key not in self._reads:
            variables = self.variables.get_vars(
                play=part.play, host=next(iter(part.hosts), None), task=step.task
            )
            self._reads[key] = names.closure(templates(step), variables)
        return self._reads[key]

    @staticmethod
    def _place(root: Path, task: Task) -> Place:
        path, _colon, line = str(task.get_path()).rpartition(":")
        file = Path(path)
        return Place(str(file.relative_to(root)) if file.is_relative_to(root) else path, int(line))


def _target_exists(root: Path, include: Task, target: str) -> bool:
    """Return whether the file or role that an include refers to exists in Kubespray.

    It may not, because the target is also rendered for hosts on which the include's condition is false.
    """
    if short_action(include) == "include_role":
        return (root / "roles" / target.removeprefix(f"{collection.COLLECTION}.")).is_dir()
    folder = Path(include.get_path().rpartition(":")[0]).parent
    above = [each for each in folder.parents if each.name == "tasks"]
    return any((each / target).is_file() for each in (folder, *above))


def _flat(blocks: list[Any]) -> Iterator[Task]:
    """Yield the tasks in run order, assuming that none fails: `rescue` sections are omitted."""
    for entry in blocks:
        if isinstance(entry, Block):
            yield from _flat(entry.block)
            yield from _flat(entry.always)
        else:
            yield entry
