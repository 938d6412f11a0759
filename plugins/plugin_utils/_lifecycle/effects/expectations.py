# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Derive what the running cluster should look like from the settings and Kubespray's source."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import cache as cache_result
from functools import cached_property
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import digests

from ..._kubespray.assertions.names import strings
from ..._kubespray.index import cache
from ..._kubespray.prediction import outputs, usage
from ..._kubespray.prediction.conditions import OF_HOST, UNKNOWN
from ..._kubespray.prediction.difference import Change, Difference, Predictor
from ..._kubespray.reach import Roles
from ..._kubespray.settings.history import History
from ..risks.manual_edits import old_value, old_values
from . import remedies
from .model import CHECKPOINT, Check, Expected, FollowUp, nothing

# The effect of a variable is not predicted if more Kubespray tasks than this read it, as is typical for a directory.
# The second, lower limit applies to variables that have not changed.
_MAX_TASKS, _MAX_TASKS_UNCHANGED = 60, 6
# Maximum number of hosts to render templates for. Hosts with identical variables count as one.
_MAX_RENDERED = 8
# Format version of the cached expectations.
_FORMAT = 5
_TARGET = re.compile(r"[\w/][\w.:/=@-]*")
_HIDDEN = (
    "The old value of {} is secret or was not recorded. If you removed an entry, delete what it created: Kubespray "
    "does not."
)
_MTU = "Running pods keep their old MTU until they are replaced; k8n.cluster.maintain does that node by node."


class Builder:
    """Builds the expected effects of variables. Methods raise KubesprayError.

    `first` is the control plane host from which the API is queried.
    """

    def __init__(self, history: History, first: str) -> None:
        self._history, self._first = history, first
        self._changed: Mapping[str, Sequence[str]] = {}
        self._predictors: dict[int, Predictor] = {}

    @cached_property
    def _roles(self) -> Roles:
        return Roles(self._history.root)

    def changed(self, changed: Mapping[str, Sequence[str]]) -> dict[str, Expected]:
        """Return the expected effects of changed variables (name -> hosts), relative to their recorded values."""
        self._changed = changed
        return {name: self._variable(name, hosts, True) for name, hosts in changed.items()}

    def unchanged(self, names: Collection[str] | None = None) -> dict[str, Expected]:
        """Return the expected effects of unchanged variables on the recorded hosts, relative to Kubespray's defaults.

        If `names` is None, cover all variables and cache the result.
        """
        history, hosts_of = self._history, dict[str, list[str]]()
        for host, own in history.digests.items():
            for name, digest in (
                own.items() if host in (history.recorded.hosts or history.digests) else ()
            ):
                # Skip secrets, whose keyed digests contain a colon.
                if ":" not in digest and (names is None or name in names):
                    hosts_of.setdefault(name, []).append(host)

        def build() -> dict[str, Any]:
            found = {name: self._variable(name, hosts, False) for name, hosts in hosts_of.items()}
            return found if names is not None else {**found, **dict(self._unused())}

        if names is not None:
            return build()
        values = history.values(self._first)
        inputs = [
            _FORMAT,
            self._roles.index.digest,
            history.fingerprint,
            hosts_of,
            values.raw("groups"),
        ]
        key = hashlib.sha256(json.dumps(inputs, sort_keys=True, default=str).encode()).hexdigest()
        return cache.cached(f"expected-{key}", build)

    def _unused(self) -> Iterator[tuple[str, Expected]]:
        history = self._history
        for each in usage.among(
            history.root, history.own(self._first), history.values(self._first), None
        ):
            yield each.name, {**nothing(False), "unused": each.reason, "advice": each.advice}

    def _predictor(self, host: str) -> Predictor:
        values = self._history.values(host)
        if id(values) not in self._predictors:
            self._predictors[id(values)] = Predictor(self._roles, values)
        return self._predictors[id(values)]

    def _variable(self, name: str, hosts: Sequence[str], is_changed: bool) -> Expected:
        found, alike = nothing(is_changed), dict[tuple[int, str], list[str]]()
        for host in sorted(hosts, key=lambda host: host != self._first):
            old = old_value(self._history, name, host) if is_changed else None
            alike.setdefault((id(self._history.values(host)), str(old)), []).append(host)
        groups = [*alike.values()][: None if name in outputs.VARIABLES else _MAX_RENDERED]
        if len(groups) < len(alike):
            found["notes"].append(
                f"{name} is checked and cleaned up on {sum(map(len, groups))} of its hosts only."
            )
        elif is_changed and (
            why := usage.unused(
                self._roles,
                name,
                [self._predictor(each[0]).values for each in groups],
                {*self._changed},
            )
        ):
            is_set = any(name in self._history.digests[host] for host in hosts)
            found.update(
                {
                    "unused": why.reason,
                    "is_dormant": why.is_dormant or not is_set,
                    "advice": why.advice,
                }
            )
            return found
        for group in groups:
            self._add(found, name, group)
        if is_changed and self._first in hosts:
            for resource in remedies.to_rewrite(name, self._predictor(self._first).values):
                self._follow(found, "rewrite", resource, [self._first])
        return found

    def _difference(self, found: Expected, name: str, host: str) -> Difference:
        predictor = self._predictor(host)
        value = predictor.values.raw(name)
        if value is UNKNOWN or any(
            map(OF_HOST.fullmatch, predictor.values.read_by(strings(value)))
        ):
            return Difference()
        old = old_value(self._history, name, host) if found["is_changed"] else None
        if old is not UNKNOWN or value is None or isinstance(value, str):
            difference = predictor.difference(
                name, old, _MAX_TASKS if found["is_changed"] else _MAX_TASKS_UNCHANGED
            )
            if found["is_changed"]:
                return difference
        else:
            found["notes"] += [_HIDDEN.format(name)] if isinstance(value, (list, Mapping)) else []
            difference = predictor.difference(name, None, _MAX_TASKS)
        # Ignore leftovers of the default value: the default may never have been deployed.
        return Difference(tuple(each for each in difference.changes if not each.is_leftover))

    def _add(self, found: Expected, name: str, hosts: list[str]) -> None:
        difference, predictor = self._difference(found, name, hosts[0]), self._predictor(hosts[0])
        values = predictor.values
        written = cache_result(
            lambda: predictor.written(name, old_values(self._history, self._changed, hosts[0]))
        )
        found["notes"] += remedies.unused_balancers(difference.changes)
        changes = [
            each
            for each in difference.changes
            if each.output.kind != "object" or self._first in hosts
        ]
        objects = [
            each.output for each in changes if each.is_leftover and each.output.kind == "object"
        ]
        deletes = difference.is_complete and remedies.may_delete(objects)
        for change in (
            each for each in changes if not each.is_leftover or remedies.stays_active(each.output)
        ):
            output = change.output
            if change.is_leftover and output.kind == "sysctl":
                found["notes"].append(
                    f"The kernel keeps the value of {output.target} until the next reboot."
                )
                output = output._replace(
                    kind="line", target=f"{values.text('sysctl_file_path')}={output.target}"
                )
            action = output.kind if change.is_leftover else remedies.after_change(change)
            own = None
            if action in ("file", "line", "object", "recreate"):
                own = remedies.proof(
                    change.output, written().get(change.output[:2], output.entries)
                )
            if action == "object" and not deletes:
                found["advice"] = (
                    "Once no running pod needs them, delete the objects that Kubespray leaves behind."
                )
                found["commands"].append(remedies.deletion(output))
                action = ""
            if patch := remedies.pool_patch(change, values):
                advice = "Change Calico's IP pool first, because Kubespray refuses to. Pod traffic may be interrupted."
                found.update({"advice": advice, "commands": [patch], "is_precondition": True})
            for path in remedies.outdated_checkpoints(change) if found["is_changed"] else ():
                self._follow(found, CHECKPOINT, path, hosts)
            found["notes"] += [_MTU] if output.kind == "pod_mtu" else []
            for check, target in self._checks(change._replace(output=output), hosts):
                found["checks"].append(check)
                if own is not None:
                    check["own"] = own
                if action not in ("", "rollout"):
                    check["deletion"] = [action, target]
                if action:
                    self._follow(found, action, target, check["hosts"])

    def _checks(self, change: Change, hosts: list[str]) -> Iterator[tuple[Check, str]]:
        """Yield (check, target) pairs that test for this change. `target` is what a follow-up action would act on."""
        output = change.output
        kind, target = output.kind, output.target
        if not _TARGET.fullmatch(target):
            return
        check = Check(
            kind=kind,
            target=target,
            label=_label(kind, target),
            hosts=[self._first] if kind in ("object", "label", "taint") else hosts,
            added=sorted(digests(change.added)),
            removed=sorted(digests(change.removed)),
            is_certain=output.is_certain,
            is_leftover=change.is_leftover,
        )
        if kind not in ("label", "taint"):
            yield check, target
            return
        for node in self._nodes(hosts):
            entries = sorted(digests(output.entries))
            yield {**check, "kind": "node", "target": node, "added": entries}, f"{node}={target}"

    def _nodes(self, hosts: Iterable[str]) -> Iterator[str]:
        for host in (
            each
            for each in hosts
            if "k8s_cluster" in self._predictor(each).values.raw("group_names")
        ):
            values = self._history.values(host).beside({"inventory_hostname": host})
            yield (values.text("kube_override_hostname") or host).lower()

    def _follow(self, found: Expected, action: str, target: str, hosts: list[str]) -> None:
        if not _TARGET.fullmatch(target) or ".." in target:
            found["notes"].append(f"This is left to you: {remedies.sentence(action, target)}")
            return
        entry = next(
            (
                each
                for each in found["follow_ups"]
                if (each["action"], each["target"]) == (action, target)
            ),
            None,
        )
        if entry is None:
            entry = FollowUp(
                action=action,
                target=target,
                hosts=[],
                before_run=remedies.comes_first(action, target),
            )
            found["follow_ups"].append(entry)
        entry["hosts"] += hosts
        if len({*entry["hosts"]}) == len(self._history.digests):
            entry["hosts"] = []


def _label(kind: str, target: str) -> str:
    if kind == "object":
        return remedies.described(target)
    labels = {
        "flags": f"the flags of the running {target}",
        "label": "the labels of the nodes",
        "taint": "the taints of the nodes",
        "sysctl": f"the kernel's {target}",
        "pod_mtu": "the interfaces of the running pods",
    }
    return labels.get(kind, target.partition("=")[0])
