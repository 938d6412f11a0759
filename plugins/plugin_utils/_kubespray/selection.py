# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Narrow role-level tags to task-level tags, and add the tags that the selected tasks depend on."""

from __future__ import annotations

from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from functools import cached_property

from .contract.declared import Role, Tag
from .index.tasks import Task
from .reach import Reach, Roles

FACTS, DOWNLOAD = Tag.FACTS, Tag.DOWNLOAD
# The roles of which only a part may be run, by a task-level tag. In these, each tag covers a whole component. In other
# roles, tasks may depend on each other through files, which an analysis of variables cannot see.
_DIVISIBLE = (Role.NODE, Role.CLUSTER_DNS)
# The tags of slow tasks that the tag facts selects although few other tasks read their results.
_SLOW_FACTS = (Tag.RESOLVCONF, Tag.VALIDATE_ENGINE)
_DOWNLOADED = ("downloads.", "local_release_dir")
# Facts that a run with --tags may leave unset. Each download sets download_force_cache and file_path_cached anew, and
# etcd_secret_changed is true only if the same run has replaced certificates.
_TRANSIENT = {"download_force_cache", "file_path_cached", "etcd_secret_changed"}
# The facts that Kubespray sets only on hosts with a read-only /usr, such as Flatcar and Fedora CoreOS.
IMMUTABLE_OS_FACTS = frozenset(
    {"bin_dir", "is_fedora_coreos", "kubelet_flexvolumes_plugins_dir", "usr"}
)
CRIO_FACTS = frozenset({"crio_status_command"})
# The facts that Kubespray replaces only to treat a rare distribution as a common one, and those for kubeadm's etcd.
RARE_OS_FACTS = frozenset(
    {"ansible_facts", "ansible_os_family", "ansible_distribution_major_version"}
)
KUBEADM_ETCD_FACTS = frozenset(
    {"etcd_cert_dir", "kube_etcd_cacert_file", "kube_etcd_cert_file", "kube_etcd_key_file"}
)


class Selection:
    """Selects the tags needed to apply a variable. `unset` are facts that Kubespray never sets on these hosts."""

    def __init__(self, roles: Roles, unset: AbstractSet[str] = frozenset()) -> None:
        self._roles, self._unset = roles, unset | _TRANSIENT

    @cached_property
    def _tasks(self) -> list[Task]:
        return self._roles.playbook.tasks

    def reach(self, variable: str) -> Reach:
        """Like Roles.reach, but with narrower tags plus the tags they depend on. Raises KubesprayError."""
        wide = self._roles.reach(variable)
        if not wide.tags:
            return wide
        readers, names = self._roles.trace(variable)
        tags = {each for tag in wide.tags for each in self._divide(tag, readers, names) or {tag}}
        needs_facts = any(self._missing(tags))
        # Run all of cluster.yml if adding the `facts` tag would not provide every missing variable. That tag does not
        # help for the role bootstrap_os: it selects the tasks that set the OS variables, but not the one that detects
        # the OS.
        if needs_facts and any(
            task.role == Role.BOOTSTRAP or not task.runs_with({FACTS})
            for _name, task in self._missing(tags, {FACTS})
        ):
            return Reach(None, wide.upgrades)
        words = {word for number in self._selected(tags) for word in self._tasks[number].words}
        # The container engine roles download their own files, so they do not need the download tag.
        if tags != {Tag.ENGINE} and any(word.startswith(_DOWNLOADED) for word in words | names):
            tags.add(DOWNLOAD)
        return wide._replace(tags=frozenset(tags | {FACTS} if needs_facts else tags))

    def needless(self, tags: AbstractSet[str], unset: AbstractSet[str]) -> list[str]:
        """Return the tags for --skip-tags that do not change the result of a run with `tags`.

        `unset` are further facts that Kubespray does not set on these hosts.
        """
        running = [task for task in self._tasks if task.runs_with(tags)]
        return [
            tag for tag in _SLOW_FACTS if self._is_needless(tag, running, tags - {FACTS}, unset)
        ]

    def _is_needless(
        self, tag: str, running: list[Task], wanted: AbstractSet[str], unset: AbstractSet[str]
    ) -> bool:
        """Return whether the tasks with `tag` run only for their facts, and no other task reads those."""
        skipped = [task for task in running if task.has_tag(tag)]
        kept = [task for task in running if not task.has_tag(tag)]
        # A role that two plays have may lose its second run.
        sources = {task.source for task in kept}
        if not skipped or any(
            task.runs_with(wanted) and task.source not in sources for task in skipped
        ):
            return False
        kept += [handler for task in kept for handler in self._roles.playbook.notified(task)]
        setters = {name: task for task in skipped for name in (*task.facts, task.register) if name}
        return not any(
            _counts(name, setters[name], task)
            for task in kept
            for name in (self._roles.sources(task.words) & setters.keys()) - self._unset - unset
        )

    def _selected(self, tags: AbstractSet[str]) -> set[int]:
        """Return the indexes of the tasks that the tags select, excluding tasks tagged `always`."""
        return {
            number
            for number, task in enumerate(self._tasks)
            if task.tags & tags and "always" not in task.tags and task.runs_with(tags)
        }

    def _divide(self, tag: str, readers: set[str], names: set[str]) -> set[str]:
        """Return narrower tags that still select every task of `tag` that reads `names`, or an empty set if none do."""
        roles = readers & {
            role for role, tags, _words in self._roles.playbook.placements if tag in tags
        }
        if not roles <= {*_DIVISIBLE} or any(self._handlers(role) & names for role in roles):
            return set()
        whole = self._selected({tag})
        # A narrower tag may also select the adduser role, as `kubelet` does. That role only ensures that the user
        # `kube` exists.
        allowed = whole | {
            number for number, task in enumerate(self._tasks) if task.role == Role.ADDUSER
        }
        found: set[str] = set()
        for task in (self._tasks[number] for number in sorted(whole)):
            if task.role in roles and task.reads(names):
                names = names | task.facts | ({task.register} - {""})
                parts = {
                    each: self._selected({each})
                    for each in task.tags - {FACTS}
                    if task.runs_with({each})
                }
                smaller = [
                    (len(part), each)
                    for each, part in parts.items()
                    if part <= allowed and whole - part
                ]
                if not smaller:
                    return set()
                # Take the broadest candidate: the component's tag rather than the tag of a single task.
                found.add(max(smaller)[1])
        return found

    def _handlers(self, role: str) -> frozenset[str]:
        index = self._roles.index
        return frozenset().union(*map(index.words, index.matching(f"roles/{role}/handlers/*.y*ml")))

    def _missing(
        self, tags: AbstractSet[str], also: AbstractSet[str] = frozenset()
    ) -> Iterator[tuple[str, Task]]:
        """Yield (variable, task that sets it) for each variable that a run with only `tags` would lack.

        The variables are those read by the tasks that `tags` or `also` select.
        """
        selected = self._selected(tags | also)
        setters: dict[str, list[Task]] = {}
        for number, task in enumerate(self._tasks):
            # Replace any earlier setter of this name, because even a skipped task overwrites its registered variable.
            setters[task.register] = [task]
            if number in selected and task.role != Role.BOOTSTRAP:
                for name in (self._roles.sources(task.words) & setters.keys()) - self._unset:
                    # A task that only `also` selects just computes facts. It is enough that the variable is defined for
                    # it, even if a full run would give another value.
                    if not task.runs_with(tags) and (
                        name in task.facts or any(each.runs_with(also) for each in setters[name])
                    ):
                        continue
                    for setter in setters[name]:
                        if not setter.runs_with(tags) and _counts(name, setter, task):
                            yield name, setter
            for name in task.facts:
                earlier = [each for each in setters.get(name, ()) if not _repeats(task, each, name)]
                setters[name] = [*earlier, task]


def _counts(name: str, setter: Task, reader: Task) -> bool:
    """A one-word variable name such as "usr" also occurs in unrelated text, so it counts only within the same role."""
    return "_" in name or setter.role == reader.role


def _repeats(task: Task, earlier: Task, name: str) -> bool:
    """Return whether `task` is the same task, or sets the fact the same way and also runs with the tag facts."""
    now, before = (
        (each.entry.get("set_fact", {}).get(name), each.entry.get("when"))
        for each in (task, earlier)
    )
    return task.source == earlier.source or (
        now[0] is not None and now == before and task.runs_with({FACTS})
    )
