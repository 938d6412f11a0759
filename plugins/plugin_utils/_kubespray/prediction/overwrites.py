# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find manual edits in a host's configuration files that a Kubespray run would overwrite."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import Entry, normal
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.settings import (
    is_collected,
    is_exact,
)

from ..index.parsing import words_of
from ..index.source import Index
from ..index.tasks import Task, playbook
from ..settings.values import Values
from .conditions import UNKNOWN, defaults, set_at_run_time
from .outputs import Output
from .rendering import Renderer

# Maps a path to its entries (name to value), as the drift check reads them.
Files = Mapping[str, Mapping[str, str]]
# The path endings of the files that Kubespray writes. Other files that the drift check reads come from other programs,
# so Kubespray does not overwrite them.
_WRITTEN = (
    "/config.toml",
    "/etcd.env",
    "/kubelet.env",
    "/kubelet-config.yaml",
    "/kubeadm-config.yaml",
)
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
    def is_flag(self) -> bool:
        return "/manifests/" in self.path


class Templates:
    """Compares a host's files with Kubespray's rendered templates.

    `values` comes from prepared(). Raises KubesprayError.
    """

    def __init__(self, index: Index, values: Values) -> None:
        self.index, self.values = index, values
        self.tasks: dict[str, Task] = {}
        self._unrendered: set[str] = set()
        writers = {task.source: task for task in playbook(index).tasks if self._is_writer(task)}
        self._writers = [*writers.values()]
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

    def render(self, values: Values, path: str = "") -> dict[str, frozenset[Entry]]:
        """Return the rendered entries by path, omitting files whose template cannot be predicted."""
        tasks, found = [*self._facts, *([self.tasks[path]] if path else self._writers)], {}
        for task, outputs in zip(tasks, Renderer(self.index, values).render(tasks)):
            if outputs is None and values is self.values:
                self._unrendered.update(task.templates)
            for each in outputs or ():
                if target := self._target(each, values):
                    found[target], self.tasks[target] = each.entries, task
        return found

    def _is_writer(self, task: Task) -> bool:
        return destination(task).endswith(_WRITTEN) and task.role != "download"

    def _selector(self, task: Task) -> object:
        """The part of a task that chooses its templates."""
        return task.entry["template"].get("src")

    def _target(self, output: Output, values: Values) -> str:
        """Return the path under which the output is compared, or "" if it is not compared."""
        if output.kind == "flags" and not values.raw("kubeadm_patches"):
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
            if path.endswith((*_WRITTEN, "/kube-apiserver.yaml")) and path not in self._now
        ]

    def edits(self, files: Files) -> Iterator[Edit]:
        files = {path: dict(map(_unquoted, live.items())) for path, live in files.items()}
        for path, entries in self._now.items():
            for name, value in files.get(path, {}).items():
                edit = Edit(
                    path,
                    name,
                    value,
                    ", ".join(sorted(each for key, each in entries if key == name)),
                )
                if not self._survives(edit) and not any(
                    has(each.get(path, ()), edit) for each in self._accepted
                ):
                    yield edit
        for path in (each for each in self._now if each in files):
            always = frozenset.intersection(
                *(each.get(path, frozenset()) for each in self._accepted)
            )
            expected = {
                name: value for name, value in sorted(always) if UNKNOWN not in name + value
            }
            for name in self._deleted(path, [*filter(is_collected, expected)], files[path]):
                yield Edit(path, name, "", expected[name])

    def _deleted(self, path: str, expected: Sequence[str], live: Collection[str]) -> list[str]:
        """Return the expected entries that the file lacks.

        If it lacks half or more, return [], because the file does not come from this template.
        """
        missing = [name for name in expected if name not in live]
        return missing if 2 * len(missing) < len(expected) else []

    def _survives(self, edit: Edit) -> bool:
        """Return whether an entry that the template lacks survives a Kubespray run, because kubeadm generates it."""
        is_kubeadms = edit.name[:2] != "--" or bool(
            _OF_KUBEADM.fullmatch(f"{edit.name}={edit.value}")
        )
        return edit.is_flag and not edit.written and is_kubeadms

    def _of_run(self) -> dict[str, Any]:
        """Return {name: UNKNOWN} for each string variable in the templates whose value may differ in the real run.

        These are the variables that a task sets, and those that depend on group membership.
        """
        later = set_at_run_time(self.index)
        return {
            name: UNKNOWN
            for task in self.tasks.values()
            for name in task.words
            if isinstance(raw := self.values.raw(name), str)
            and (name in later or "groups[" in raw)
            and name not in str(task.scopes)
        }


def _unquoted(entry: Entry) -> Entry:
    """Strip the YAML quotes from a static pod's flag.

    kubeadm quotes flags such as --bind-address=::, and the entries stored in .k8n/hosts.json include the quotes.
    """
    flag = re.fullmatch(r"spec\.containers\.command\.([\"'])(--.+)", entry[0])
    return (flag[2], entry[1].removesuffix(flag[1])) if flag else entry


def destination(task: Task) -> str:
    """Return the unrendered `dest` of a template task, or "" for any other task."""
    options = task.entry.get("template")
    return str(options.get("dest")) if isinstance(options, Mapping) else ""


def has(entries: Iterable[Entry], edit: Edit) -> bool:
    """Return whether the rendered entries may contain the edited value."""

    def parts(value: str) -> set[str]:
        return {normal(edit.name, part) for part in value.split(", ")}

    values = ", ".join(found := [value for name, value in entries if name == edit.name])
    return bool(found) and (
        UNKNOWN in values or not is_exact(edit.value) or parts(edit.value) <= parts(values)
    )
