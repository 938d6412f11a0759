# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find manual edits in a host's configuration files that a Kubespray run would overwrite."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from types import MappingProxyType
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import Entry, normal
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.settings import (
    HIDDEN,
    grouped,
    is_collected,
    is_exact,
)
from ansible_collections.k8n.cluster.plugins.module_utils._secret_names import BROAD

from ..._text import secrets
from ..index.parsing import words_of
from ..index.source import Index
from ..index.tasks import Task, playbook
from ..settings.values import Values
from . import static_pods, whole_files
from .conditions import UNKNOWN, defaults, set_at_run_time
from .outputs import Output
from .rendering import Renderer
from .whole_files import IN_DRIFT, destination

# Maps a path to its entries (name to value), as the drift check reads them.
Files = Mapping[str, Mapping[str, str]]
# Maps a path to the text of the file, or to None if the file does not exist.
Texts = Mapping[str, str | None]
# Matches the flags that kubeadm adds by itself, which are therefore not manual edits. See controlplane/manifests.go and
# etcd/local.go in cmd/kubeadm/app/phases.
_OF_KUBEADM = re.compile(
    r"--(advertise-address|allocate-node-cidrs|allow-privileged|authorization-mode|bind-address|client-ca-file"
    r"|cluster-(cidr|name|signing-(cert|key)-file)|enable-bootstrap-token-auth|etcd-(\w+file|servers)|(\w+-)?kubeconfig"
    r"|kubelet-(client-.*|preferred-address-types)|leader-elect|proxy-client-.*|requestheader-.*|root-ca-file"
    r"|secure-port|service-account-(issuer|.*key-file)|service-cluster-ip-range|tls-(cert|private-key)-file"
    r"|use-service-account-credentials)=.*"
    r"|--enable-admission-plugins=NodeRestriction|--controllers=\*,bootstrapsigner,tokencleaner"
    r"|--(name|data-dir|initial-[\w-]+|(listen|advertise)-(client|peer)-urls|(peer-)?(cert|key|trusted-ca)-file)=.*"
    r"|--((peer-)?client-cert-auth|experimental-initial-corrupt-check|feature-gates=InitialCorruptCheck)=true"
    r"|--(experimental-)?watch-progress-notify-interval=5s|--listen-metrics-urls=http://(127\.0\.0\.1|\[::1\]):2381"
)
# The names whose values are hidden in addition to the usual ones, because these files can be of any format.
_MAY_BE_SECRET = re.compile(rf"^env\.|auth|(^|\.)$|{BROAD.pattern}", re.IGNORECASE)


class Edit(NamedTuple):
    """A manually edited entry of a file or object.

    `value` is the live value, or empty if the entry was deleted. `written` is the value that Kubespray would write, or
    empty if Kubespray would remove the entry.
    """

    path: str
    name: str
    value: str
    written: str

    @property
    def key(self) -> str:
        return re.split("[.:]", self.name.lstrip("-").removesuffix(".value").rstrip(":"))[-1]

    @property
    def is_object(self) -> bool:
        return not self.path.startswith("/")

    @property
    def component(self) -> str:
        """The component, if kubeadm writes the file."""
        return static_pods.component_of(self.path)

    @property
    def is_flag(self) -> bool:
        return bool(self.component) and self.name.startswith("--")


class Templates:
    """Compares a host's files with Kubespray's rendered templates.

    `values` comes from prepared(). Raises KubesprayError.
    """

    def __init__(self, index: Index, values: Values) -> None:
        self.index, self.values = index, values
        self.tasks: dict[str, Task] = {}
        self._unrendered: set[str] = set()
        writers = {task.source: task for task in playbook(index).tasks if self._is_writer(task)}
        self._whole = self._whole_writers()
        self._writers = [*writers.values(), *self._whole]
        names = words_of(str([self._selector(task) for task in self._writers]))
        self._facts = [
            task
            for task in playbook(index).tasks
            if "set_fact" in task.entry and task.facts & names
        ]
        self._now = self.render(values)
        self._accepted = [self._now, self.render(values.beside(self._of_run()))]
        # Kubespray adds these kubelet settings if it detects the cgroupfs driver at run time, so they are not manual
        # edits.
        if cgroupfs := values.raw("kubelet_config_extra_args_cgroupfs"):
            self.accept(values.beside({"kubelet_config_extra_args": cgroupfs}))

    def accept(self, values: Values) -> None:
        """Treat the entries that these variables produce as expected too, not as manual edits."""
        self._accepted.append(self.render(values))
        # An earlier patch whose result is unknown can explain any difference.
        for path in [*self._now]:
            component = static_pods.component_of(path)
            if component and static_pods.patched(values, component) is None:
                del self._now[path]

    def render(self, values: Values, path: str = "") -> dict[str, frozenset[Entry]]:
        """Return the rendered entries by path, omitting files whose template cannot be predicted."""
        tasks, found = [*self._facts, *([self.tasks[path]] if path else self._writers)], {}
        for task, outputs in zip(tasks, Renderer(self.index, values).render(tasks)):
            if outputs is None and values is self.values:
                self._unrendered.update(task.templates)
            for each in outputs or ():
                if target := self._target(each, values):
                    self.tasks[target] = task
                    found[target] = (
                        each.entries | each.pod | whole_files.mirror_tables(each.entries)
                    )
                    if each.kind == "flags":
                        found[target] |= static_pods.patched(values, each.target) or set()
        return found

    def _is_writer(self, task: Task) -> bool:
        return destination(task).endswith(IN_DRIFT) and task.role != "download"

    def _whole_writers(self) -> list[Task]:
        return whole_files.writers(self.index, self.values)

    def _selector(self, task: Task) -> object:
        """The part of a task that chooses its templates."""
        return task.entry["template"].get("src")

    def _target(self, output: Output, values: Values) -> str:
        """Return the path under which the output is compared, or "" if it is not compared."""
        if output.kind == "flags" and static_pods.patched(values, output.target) is not None:
            return f"{values.text('kube_config_dir')}/manifests/{output.target}.yaml"
        return output.target if output.kind == "file" else ""

    def unknown_among(self, names: Iterable[str]) -> set[str]:
        """Return the non-string variables in `names` that cannot be evaluated without facts or a lookup.

        A template that reads one cannot be predicted: a placeholder can stand in for a string, but not for the keys of
        a mapping.
        """
        raw = {name: self.values.raw(name) for name in names}
        return {
            name
            for name, value in raw.items()
            if not isinstance(defaults(self.index).get(name), str)
            and (value is UNKNOWN or (value and self.values.get(name) is None))
        }

    def unpredicted(self, files: Files) -> list[str]:
        return [
            path
            for path in files
            if (path.endswith(IN_DRIFT) or static_pods.component_of(path)) and path not in self._now
        ]

    def edits(self, files: Files, texts: Texts = MappingProxyType({})) -> Iterator[Edit]:
        """Yield the edits. `files` comes from the drift check, and `texts` from settings_probe."""
        for path in self._now:
            is_whole = any(self.tasks[path] is task for task in self._whole)
            live = dict(map(unquoted, () if is_whole else files.get(path, {}).items()))
            for name, value in live.items():
                edit = Edit(path, name, value, self._written(path, name))
                if not self._survives(edit) and not any(
                    has(each.get(path, ()), edit) for each in self._accepted
                ):
                    yield edit
            parsed = _parsed(path, texts) or []
            yield from self._unexpected(path, parsed)
            if names := dict(parsed) if is_whole else live:
                yield from self._missing(path, names)

    def _written(self, path: str, name: str) -> str:
        return ", ".join(sorted(value for key, value in self._now[path] if key == name))

    def _unexpected(self, path: str, live: Iterable[Entry]) -> Iterator[Edit]:
        """Compare exact entries, including secrets, and then hide those."""
        accepted = {_line(*each) for found in self._accepted for each in found.get(path, ())}
        patterns = [re.escape(each) for each in accepted if UNKNOWN in each]
        wild = re.compile("|".join(patterns).replace(re.escape(UNKNOWN), ".*"), re.DOTALL)
        differing = [
            each
            for each in dict.fromkeys(live)
            if (line := _line(*each)) not in accepted and not wild.fullmatch(line)
        ]
        shown = grouped(differing)
        for name, value in dict(differing).items():
            if not name.startswith(static_pods.VOLUMES):
                value = (
                    HIDDEN if _is_hidden(name, shown.get(name, value)) else shown.get(name, value)
                )
            label = name + "(a line)" if name[-1:] in ("", ".") else name
            yield Edit(path, secrets.without_url_secrets(label), value, self._written(path, name))

    def _missing(self, path: str, live: Collection[str]) -> Iterator[Edit]:
        always = frozenset.intersection(*(each.get(path, frozenset()) for each in self._accepted))
        is_pod = bool(static_pods.component_of(path))
        expected = {
            name: value
            for name, value in sorted(always)
            if UNKNOWN not in name + value and (name.startswith("--") or not is_pod)
        }
        for name in self._deleted(path, [*filter(is_collected, expected)], live):
            yield Edit(path, secrets.without_url_secrets(name), "", expected[name])

    def _deleted(self, path: str, expected: Sequence[str], live: Collection[str]) -> list[str]:
        """Return the expected entries that the file lacks.

        If it lacks half or more, return [], because the file does not come from this template.
        """
        missing = [name for name in expected if name not in live]
        return missing if 2 * len(missing) < len(expected) else []

    def _survives(self, edit: Edit) -> bool:
        """Return whether kubeadm has generated an entry that the template lacks, now or with the earlier values."""
        # The other fields of a manifest are compared from its text.
        if not edit.is_flag:
            return bool(edit.component)
        rendered = (dict(each[edit.path]) for each in self._accepted if edit.path in each)
        return any(edit.name not in each for each in rendered) and bool(
            _OF_KUBEADM.fullmatch(f"{edit.name}={edit.value}")
        )

    def _of_run(self) -> dict[str, Any]:
        """Return {name: UNKNOWN} for each string variable in the templates whose value may differ in the real run.

        These are the variables that a task sets, and those that depend on group membership.
        """
        later = set_at_run_time(self.index)
        inserted = whole_files.placeholders(self.index, self.values, self._whole)
        return dict.fromkeys(inserted, UNKNOWN) | {
            name: UNKNOWN
            for task in self.tasks.values()
            for name in task.words
            if isinstance(raw := self.values.raw(name), str)
            and (name in later or "groups[" in raw)
            and name not in str(task.scopes)
        }


def _parsed(path: str, texts: Texts) -> list[Entry] | None:
    """Return the entries of a host's file, or None if its text is missing or invalid."""
    if (text := texts.get(path)) is None:
        return None
    if not (component := static_pods.component_of(path)):
        return whole_files.entries(path, text)
    pod = static_pods.read(text, component)
    return None if pod is None else sorted(pod.entries)


def _line(name: str, value: str) -> str:
    return f"{name}\n{_normal(name, value)}"


def _normal(name: str, value: str) -> str:
    """Like normal(), and ignore the spaces in a TOML list."""
    value = normal(name, value)
    return value.replace(" ", "") if value[:1] + value[-1:] == "[]" else value


def _is_hidden(name: str, value: str) -> bool:
    return bool(
        _MAY_BE_SECRET.search(name)
        or secrets.in_name(f"{name} {value}")
        or secrets.in_url(f"{name} {value}")
        or UNKNOWN in value
    )


def unquoted(entry: Entry) -> Entry:
    """Strip the YAML quotes from a static pod's flag.

    kubeadm quotes flags such as --bind-address=::, and the entries stored in .k8n/hosts.json include the quotes.
    """
    flag = re.fullmatch(r"spec\.containers\.command\.([\"'])(--.+)", entry[0])
    return (flag[2], entry[1].removesuffix(flag[1])) if flag else entry


def has(entries: Collection[Entry], edit: Edit) -> bool:
    """Return whether the rendered entries may contain the edited value."""

    def parts(value: str) -> set[str]:
        return {normal(edit.name, part) for part in value.split(", ")}

    if _line(edit.name, edit.value) in {_line(*each) for each in entries if each[0] == edit.name}:
        return True
    values = ", ".join(found := [value for name, value in entries if name == edit.name])
    return bool(found) and (
        UNKNOWN in values or not is_exact(edit.value) or parts(edit.value) <= parts(values)
    )
