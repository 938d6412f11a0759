# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The manual edits that the next run of Kubespray would overwrite, for adopt and plan."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence, Set
from functools import partial
from types import MappingProxyType
from typing import Any, NamedTuple

import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.addon_objects import EDITED

from ..._checks.deployed import drift
from ..._checks.deployed.model import PULL
from ..._kubespray.index import source
from ..._kubespray.index.tasks import Task
from ..._kubespray.prediction import keeping, whole_files
from ..._kubespray.prediction.conditions import UNKNOWN, prepared
from ..._kubespray.prediction.difference import Predictor
from ..._kubespray.prediction.objects import Objects
from ..._kubespray.prediction.overwrites import Edit, Files, Templates, Texts
from ..._kubespray.reach import Roles
from ..._kubespray.settings.history import History
from ..._live.shape import SETTINGS, fits
from ..._text.outside import printable
from ..._text.words import some
from ..differences.changes import UPGRADE_SETUP
from ..messages import Refusal
from ..options import CONFIRM
from ..step import Step
from . import systems
from .provenance import Provenance

NAME = "manual_edits"
# The maximum number of groups of hosts to compare or list. Hosts with identical variables or edits form one group.
_MAX_GROUPS = 8
_MAX_LISTED = 30
_MAX_TEXT = 2**16
_ADDONS = "the add-ons"
NOT_COMPARED = (
    "\nManual edits are compared for the settings of the components and add-ons. Kubespray may overwrite those of its "
    "other files and objects."
)


class _Dumper(yaml.SafeDumper):
    """A YAML dumper that writes multi-line strings in block style."""

    def represent_scalar(self, tag: str, value: Any, style: str | None = None) -> yaml.ScalarNode:
        return super().represent_scalar(tag, value, "|" if "\n" in value else style)


class Overwritten(NamedTuple):
    lines: Sequence[str] = ()
    # The hosts whose edits cannot be explained by a changed setting.
    hosts: Sequence[str] = ()
    # The edits of each host's files.
    edits: Mapping[str, Sequence[Edit]] = MappingProxyType({})
    # Where entries are overwritten: hosts, the add-ons, and files in which an edit looks like a change of the release.
    listed: Sequence[str] = ()

    def losses(self, confirmed: Collection[str]) -> list[str]:
        """Return what the reader of the plan must accept, as entries of Step.loses."""
        return [] if NAME in confirmed else [f"manual edits of {each}" for each in self.listed]

    def refusals(self, confirmed: Collection[str]) -> Iterator[Refusal]:
        if self.hosts and NAME not in confirmed:
            yield (
                f"Kubespray would overwrite manual edits on {some(self.hosts)}.",
                f"{PULL} Otherwise set the variables listed above, or undo the edits. To lose them, "
                f"add: -e {CONFIRM}={','.join([*confirmed, NAME])}",
            )


def old_value(history: History, name: str, host: str) -> Any:
    """Return a variable's deployed value: None if it was unset, and UNKNOWN if the value was not recorded."""
    if name not in history.recorded.hosts[host]:
        return None
    try:
        return json.loads(history.old_value(name, host) or "")
    except ValueError:
        return UNKNOWN


def old_values(history: History, changed: Mapping[str, Sequence[str]], host: str) -> dict[str, Any]:
    """Return the deployed values of the variables that changed on `host`. `changed` maps variables to hosts."""
    return {
        name: old_value(history, name, host) for name, hosts in changed.items() if host in hosts
    }


def files_to_read(history: History) -> list[dict[str, list[str]]]:
    """Return the "paths" whose text find() needs, for each group of "hosts". Raises KubesprayError."""
    alike: dict[int, list[str]] = {}
    for host in history.digests:
        alike.setdefault(id(history.values(host)), []).append(host)
    index = source.of(history.root)
    return [
        {
            "hosts": hosts,
            "paths": [
                *whole_files.paths(index, prepared(index, history.values(hosts[0]))),
                systems.OS_RELEASE,
            ],
        }
        for hosts in [*alike.values()][:_MAX_GROUPS]
    ]


def find(
    history: History,
    files: Mapping[str, Files],
    steps: Sequence[Step] | None = None,
    kubernetes: str = "",
    observed: Mapping[str, Any] = MappingProxyType({}),
) -> Overwritten:
    """Return the manual edits that `steps` would overwrite, or that any run would if `steps` is None.

    `kubernetes` is the deployed version, and `observed` holds the results of settings_probe. Raises KubesprayError.
    """
    changed = history.changed(history.recorded.hosts)
    groups: dict[tuple[int, str], tuple[dict[str, Any], list[str]]] = {}
    for host in (each for each in history.digests if files.get(each)):
        old = old_values(history, changed, host)
        old |= {"kube_version": kubernetes} if kubernetes else {}
        groups.setdefault((id(history.values(host)), str(old)), (old, []))[1].append(host)
    if not groups:
        return Overwritten()
    # adopt compares the hosts with the installed release, whichever one is recorded.
    provenance = Provenance.read(history) if steps else None
    roles, found = Roles(history.root), _Found(provenance)
    addons = {host: each["addons"] for host, each in observed.items() if "addons" in (each or ())}
    reader = next((host for host in addons if fits(addons[host], SETTINGS)), "")
    if addons and not reader:
        found.unpredicted.add("the API objects")
    upgrades = any(step.playbook == "upgrade_cluster" for step in steps or ())
    for old, hosts in [*groups.values()][:_MAX_GROUPS]:
        predictor = Predictor(roles, history.values(hosts[0]))
        templates = Templates(roles.index, predictor.values)
        if old:
            templates.accept(predictor.with_old(old))
        unknown = {name for name, value in old.items() if value is UNKNOWN}
        hidden = roles.derived(unknown | templates.unknown_among(history.own(hosts[0])))
        texts = {host: _texts(observed.get(host)) for host in hosts}
        for host in hosts:
            found.add_files(templates, files[host], texts[host], hidden, host, steps)
        if reader in hosts:
            objects = Objects(roles.index, predictor.values, partial(_is_run, steps, reader))
            if old:
                objects.accept(predictor.with_old(old))
            found.add_objects(objects, drift.by_place(addons[reader]), hidden, upgrades)
    return Overwritten(
        [*found.lines(_beyond_limit(groups.values()))],
        found.certain,
        found.edits,
        found.listed,
    )


def _texts(result: Mapping[str, Any] | None) -> Texts:
    found = (result or {}).get("files")
    return {
        path: text
        for path, text in (found.items() if isinstance(found, Mapping) else ())
        if text is None or (isinstance(text, str) and len(text) <= _MAX_TEXT)
    }


class _Found:
    """Collects the edits that were found.

    The `hidden` arguments are variables whose deployed values are unknown, and which may therefore explain a
    difference.
    """

    def __init__(self, provenance: Provenance | None) -> None:
        self._provenance = provenance
        # The names of the entries that the installed release removes or replaces, by path.
        self._of_release: dict[str, dict[str, None]] = {}
        self.edits: dict[str, Sequence[Edit]] = {}
        self.certain: list[str] = []
        self.unpredicted: set[str] = set()
        self._alike: dict[tuple[Edit, ...], tuple[Templates, Texts, list[str]]] = {}

    def add_files(
        self,
        templates: Templates,
        live: Files,
        texts: Texts,
        hidden: Set[str],
        host: str,
        steps: Sequence[Step] | None,
    ) -> None:
        self.unpredicted.update(templates.unpredicted(live))
        tasks = templates.tasks
        differing = [
            each
            for each in templates.edits(live, texts)
            if _is_run(steps, host, tasks[each.path], bool(each.component))
        ]
        if edits := self._manual(differing, host, live, templates, texts):
            self.edits[host] = edits
            self._alike.setdefault(edits, (templates, texts, []))[2].append(host)
        # Count the host as certainly edited only for an entry with a value. A missing entry may just be a setting that
        # was never applied.
        if any(each.value and not tasks[each.path].reads(hidden) for each in edits):
            self.certain.append(host)

    def add_objects(self, objects: Objects, live: Files, hidden: Set[str], upgrades: bool) -> None:
        self.unpredicted.update(objects.unpredicted(live))
        differing = [each for each in objects.edits(live) if not (upgrades and each.key == "image")]
        if edits := self._manual(differing, _ADDONS, live, objects, {}):
            self._alike[edits] = (objects, {}, [_ADDONS])
        if any(
            EDITED in live[each.path] and not objects.tasks[each.path].reads(hidden)
            for each in edits
        ):
            self.certain.append(_ADDONS)

    def _manual(
        self, differing: Sequence[Edit], host: str, live: Files, templates: Templates, texts: Texts
    ) -> tuple[Edit, ...]:
        """Return the manual edits among the differences, and note the others as changes of the release."""
        if self._provenance is None:
            return tuple(differing)
        manual = {each: self._provenance.is_manual(host, each, live) for each in differing}
        # Without evidence, count a difference as an edit if a variable can keep it, so that the advice is not lost.
        if undecided := [each for each in differing if manual[each] is None and each.value]:
            manual |= dict.fromkeys(keeping.variables(templates, undecided, texts)[1], True)
        for each in differing:
            # An entry that the release adds overwrites nothing.
            if each.value and not manual[each]:
                self._of_release.setdefault(each.path, {})[each.name] = None
        return tuple(each for each in differing if manual[each])

    @property
    def listed(self) -> list[str]:
        edited = (host for *_each, hosts in self._alike.values() for host in hosts)
        return [*edited, *sorted(self._of_release)]

    def lines(self, uncompared: Sequence[str]) -> Iterator[str]:
        for edits, each in [*self._alike.items()][:_MAX_GROUPS]:
            yield from _lines(edits, *each)
        if rest := [*uncompared, *_beyond_limit(self._alike.values())]:
            yield f"\nManual edits are not listed for {some(rest)}: the limit is {_MAX_GROUPS} kinds of host."
        if self._of_release:
            yield "\nThe new Kubespray release changes or removes these entries; no manual edit of them is known:"
            for path, names in sorted(self._of_release.items()):
                yield "   " + printable(f"{path}: {some(names, _MAX_LISTED)}", _MAX_TEXT)
        if self.unpredicted:
            yield f"\nNot checked for manual edits: {some(sorted(map(printable, self.unpredicted)))}."


def _beyond_limit(groups: Iterable[tuple[Any, ...]]) -> list[str]:
    return [host for *_each, hosts in [*groups][_MAX_GROUPS:] for host in hosts]


def _is_run(steps: Sequence[Step] | None, host: str, task: Task, by_kubeadm: bool) -> bool:
    return steps is None or any(_writes(step, host, task, by_kubeadm) for step in steps)


def _writes(step: Step, host: str, task: Task, by_kubeadm: bool) -> bool:
    if not step.configures_cluster or (step.limited_to and host not in step.limited_to):
        return False
    if by_kubeadm:
        return UPGRADE_SETUP in step.variables or (
            step.playbook == "upgrade_cluster" and not step.tags
        )
    return not step.tags or task.runs_with({*step.tags.split(",")})


def _lines(
    edits: Sequence[Edit], templates: Templates, texts: Texts, hosts: Sequence[str]
) -> Iterator[str]:
    variables, kept = keeping.variables(templates, edits, texts)
    lost = {*edits} - {*kept}
    yield f"\nOVERWRITTEN by Kubespray on {some(hosts)}:"
    for each in edits[:_MAX_LISTED]:
        # Do not print the new value, which may be a secret.
        outcome = "restored" if not each.value else "replaced" if each.written else "removed"
        outcome += f"; {keeping.obstacle(each, lost, texts)}" if each in lost else ""
        yield "   " + printable(
            f"{each.path}: {each.name} is {each.value or 'missing'} ({outcome})"
        )
    if edits[_MAX_LISTED:]:
        yield f"   and {len(edits) - _MAX_LISTED} more"
    if variables:
        where = "group_vars/k8s_cluster" if edits[0].is_object else "the variables of those hosts"
        yield f"   To keep these values, merge this into {where}:"
        yield from yaml.dump(
            json.loads(json.dumps(variables)), Dumper=_Dumper, sort_keys=False
        ).splitlines()
