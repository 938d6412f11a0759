# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Predict the files, sysctls and API objects that a Kubespray run may write, so that they can be backed up."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from typing import NamedTuple

from ..assertions.names import strings
from ..contract.declared import Role, Tag
from ..index.parsing import words_of
from ..index.tasks import Task
from ..reach import Roles
from ..settings.values import Values
from . import outputs
from .conditions import UNKNOWN, prepared
from .rendering import Renderer, has_output

# Maps each Ansible module that writes a file to its options that name the file.
_WRITERS = {
    **dict.fromkeys(("template", "copy", "file"), ("dest", "path")),
    **dict.fromkeys(("blockinfile", "lineinfile", "ini_file", "replace"), ("dest", "path")),
    "sysctl": ("sysctl_file",),
}
# By role: the files that its commands, such as kubeadm, write. No task option names them, so they are listed here.
_BY_COMMANDS = {
    Role.CONTROL_PLANE: (
        "{{ kube_config_dir }}/*.conf",
        "{{ kube_manifest_dir }}/kube-*.yaml",
        "{{ kube_manifest_dir }}/etcd.yaml",
        *(f"{{{{ kube_cert_dir }}}}/{each}*.{end}" for each in ("", "etcd/") for end in ("crt", "key")),
        "{{ kubeadm_patches_dir }}/*.yaml",
        "/var/lib/kubelet/*config.yaml",
        "/var/lib/kubelet/kubeadm-flags.env",
    ),
    Role.ETCD: ("{{ etcd_cert_dir }}/*.pem",),
    Role.CONTAINERD: (
        "{{ containerd_bin_dir }}/containerd*",
        "{{ containerd_bin_dir }}/ctr",
    ),
}  # fmt: skip
_OF_KUBEADM = (
    *(f"ConfigMap/kube-system/{name}" for name in ("kubeadm-config", "kubelet-config", "kube-proxy", "coredns")),
    "DaemonSet.apps/kube-system/kube-proxy",
    "Deployment.apps/kube-system/coredns",
)  # fmt: skip
_CHANGE_KUBEADM = (Role.CONTROL_PLANE, Role.KUBEADM, Role.WINDOWS_PATCH)
# Matches the kind and name of a DaemonSet, Deployment or ConfigMap in a template, even one that cannot be rendered
# before the run.
_WORKLOAD = re.compile(
    r"^kind: *(DaemonSet|Deployment|ConfigMap)\n(?:\w.*\n)*?metadata:\n(?:  .*\n)*?  name: *([a-z0-9.-]+)$",
    re.MULTILINE,
)
_PATH = re.compile(r"/(?:etc|usr/local)/[\w./-]+")
_OBJECT = re.compile(r"[A-Z][\w.-]*/[a-z0-9-]+/\w[\w.:@-]*")
_KEY = re.compile(r"\w[\w./:-]*")
_NOT_RESTORED = ("CustomResourceDefinition", "Namespace/")


class Writes(NamedTuple):
    """The items that a Kubespray run may write.

    `patterns` are file globs, `sysctls` are paths below /proc/sys, and `objects` have the form KIND/NAMESPACE/NAME.
    `node_keys` are the keys of node labels, and KEY:EFFECT of taints.
    """

    patterns: Sequence[str]
    sysctls: Sequence[str]
    objects: Sequence[str]
    node_keys: Sequence[str]


def find(roles: Roles, hosts: Iterable[Values], tags: AbstractSet[str]) -> Writes:
    """Return what a run with `tags` (a full run if empty) may write on any of `hosts`. Raises KubesprayError."""
    tasks = [
        task
        for task in roles.playbook.tasks
        if (not tags or task.runs_with(tags))
        and not task.source[0].startswith(f"roles/{Role.DOWNLOAD}/")
    ]
    found: dict[str, set[str]] = {kind: set() for kind in ("file", "sysctl", "object", "node")}
    for values in (prepared(roles.index, each) for each in hosts):
        for kind, target in _of_host(roles, values, tasks):
            found[kind].add(target)
    return Writes(
        sorted(filter(_is_specific, (each.replace(UNKNOWN, "*") for each in found["file"]))),
        sorted(
            f"/proc/sys/{each.replace('.', '/')}"
            for each in found["sysctl"]
            if _KEY.fullmatch(each)
        ),
        sorted(filter(is_restorable, found["object"])),
        sorted(filter(_KEY.fullmatch, found["node"])),
    )


def is_restorable(target: str) -> bool:
    return bool(_OBJECT.fullmatch(target)) and not (
        UNKNOWN in target or target.startswith(_NOT_RESTORED)
    )


def _of_host(roles: Roles, values: Values, tasks: Sequence[Task]) -> Iterator[tuple[str, str]]:
    renderer = Renderer(roles.index, values)
    applies_objects = "kube_control_plane" in values.raw("group_names")
    yield from (("node", each.target) for each in outputs.of_variables(values) if each.entries)
    running = [*filter(renderer.may_run, tasks)]
    loops = words_of(
        str([task.entry.get(key) for task in running for key in ("loop", "with_items")])
    )
    for task in running:
        is_addon = task.role.startswith((Role.ADDONS, Role.PLUGINS))
        if has_output(task) and (task.facts & loops or (is_addon and applies_objects)):
            rendered = renderer.render([task])[0] or ()
            yield from (("object", each.target) for each in rendered if each.kind == "object")
        yield from (("file", each) for each in _files(task, renderer, running))
        if isinstance(sysctl := task.entry.get("sysctl"), Mapping):
            yield from (("sysctl", each) for each in renderer.each_item(task, sysctl.get("name")))
    for file in {file for task in running for file in task.templates}:
        for kind, name in _WORKLOAD.findall(roles.index.text(file)):
            yield "object", f"{kind}{'' if kind == 'ConfigMap' else '.apps'}/kube-system/{name}"
    # Add the files and objects that each role's commands write. Skip a role if only its fact-gathering tasks run.
    for task in {
        each.role: each for each in running if not each.tags & {Tag.FACTS, "always"}
    }.values():
        yield from (("object", each) for each in _OF_KUBEADM if task.role in _CHANGE_KUBEADM)
        for template in _BY_COMMANDS.get(task.role, ()):
            yield from (("file", each) for each in renderer.each_item(task, template))


def _files(task: Task, renderer: Renderer, tasks: Sequence[Task]) -> Iterator[str]:
    for module in _WRITERS.keys() & task.entry.keys():
        options = task.entry[module]
        if (
            not isinstance(options, Mapping)
            or options.get("state") == "directory"
            or task.entry.get("delegate_to") == "localhost"
        ):
            continue
        for template in filter(None, map(options.get, _WRITERS[module])):
            paths = renderer.each_item(task, template)
            yield from paths
            # The path is unknown because a set_fact task chooses it, typically by operating system. Yield every path
            # that task could choose.
            if paths in ([], [UNKNOWN]):
                names = words_of(str(template))
                setters = (each.entry.get("set_fact") for each in tasks if each.facts & names)
                chosen = (each.get(name) for each in setters if each for name in names)
                yield from _PATH.findall(" ".join(strings([*chosen])))


def _is_specific(pattern: str) -> bool:
    """Return whether to back up the files that a glob matches.

    A whole directory is skipped, because it may hold the user's files, and so are Kubespray's own .old backups.
    """
    return (
        pattern.startswith("/")
        and "*" not in pattern.split("/")[1]
        and not pattern.endswith(("/*", ".old"))
    )
