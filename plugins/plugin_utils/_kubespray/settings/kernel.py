# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The kernel modules, version and settings that a cluster's hosts need, from Kubespray's own tasks."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ..collection import SWITCH
from ..contract.declared import File, Role, Search
from . import files
from .values import Values

_VERSION = re.compile(Search.KERNEL_VERSION)


def read(
    root: Path, values: Values, encapsulation: str | None, plugin: str | None
) -> dict[str, Any]:
    """Return the kernel requirements in the format of kubespray_settings. `root` is the Kubespray directory."""
    modules: dict[str, dict[str, Any]] = {}
    for module in _loaded(root, values):
        modules.setdefault(module["name"], module)
    if encapsulation:
        # The network plugin needs the kernel module named after its encapsulation, such as vxlan, although Kubespray
        # does not load it.
        why = f"{plugin} encapsulates packets with {encapsulation}"
        modules.setdefault(encapsulation, {"name": encapsulation, "why": why, "required": True})
    return {
        "modules": list(modules.values()),
        "builtin_ok": True,
        "minimum": _least_version(root, values),
        "sysctl": {
            "file": values.text("sysctl_file_path"),
            "ignore_unknown": values.flag("sysctl_ignore_unknown_keys"),
            "settings": [*{each["key"]: each for each in _sysctls(root, values)}.values()],
        },
    }


def _sysctls(root: Path, values: Values) -> Iterator[dict[str, Any]]:
    """Yield the sysctls that Kubespray sets. `certain` is false if the task's condition depends on the host."""
    for path in _task_files(root, values):
        for task in files.tasks(path):
            given = task.get("ansible.posix.sysctl") or task.get("sysctl")
            if not isinstance(given, dict) or (holds := values.holds(task.get("when"))) is False:
                continue
            items = values.evaluate(task.get("loop") or task.get("with_items") or [None])
            for item in items if isinstance(items, list) else ():
                own = values if item is None else values.beside({"item": item})
                key, value = own.evaluate(given.get("name")), own.evaluate(given.get("value"))
                if key and value is not None:
                    # Convert a boolean to 0 or 1, as Ansible's sysctl module does.
                    flag = own.truth(value)
                    text = str(value if flag is None else int(flag)).strip()
                    yield {"key": str(key), "value": text, "certain": holds is True}


def _loaded(root: Path, values: Values) -> Iterator[dict[str, Any]]:
    """The modules that Kubespray's tasks load with this configuration."""
    for path in _task_files(root, values):
        for task in files.tasks(path):
            given = task.get("community.general.modprobe") or task.get("modprobe")
            # Skip only if the condition is known to be false. A condition on a task's result is unknown here.
            if not isinstance(given, dict) or values.holds(task.get("when")) is False:
                continue
            names = _names(given.get("name"), task, values)
            required = task.get("ignore_errors") is not True
            # A task that ignores errors tries alternative names for older kernels. Report only the first name.
            for name in names if required else names[:1]:
                why = str(task.get("name") or path.name)
                yield {"name": name, "why": f"Kubespray: {why}", "required": required}


def _task_files(root: Path, values: Values) -> Iterator[Path]:
    roles = [Role.PREINSTALL, Role.NODE]
    roles += [
        f"{Role.PLUGINS}/{plugin}" for plugin in [values.text("kube_network_plugin")] if plugin
    ]
    roles += [f"{Role.ENGINES}/{name}" for name in _engines(root, values)]
    for role in roles:
        yield from sorted((root / "roles" / role / "tasks").glob("*.y*ml"))


def _engines(root: Path, values: Values) -> Iterator[str]:
    """The additional container runtimes that are switched on."""
    for task in files.tasks(root / File.ENGINE_TASKS):
        loop = task.get("loop")
        for item in loop if isinstance(loop, list) else ():
            if isinstance(item, dict) and item.get("role") and values.truth(item.get("enabled")):
                yield str(item["role"])


def _names(name: Any, task: dict[str, Any], values: Values) -> list[str]:
    loop = task.get("loop") or task.get("with_items")
    found = [values.evaluate(name)] if loop is None else values.evaluate(loop)
    return [str(each) for each in found if each] if isinstance(found, list) else []


def _least_version(root: Path, values: Values) -> str | None:
    """Return the lowest kernel version that passes all applicable Kubespray assertions."""
    found = []
    for task in files.tasks(root / File.VERIFY_SETTINGS):
        given = task.get("assert") or task.get("ansible.builtin.assert")
        match = _VERSION.search(str(given.get("that"))) if isinstance(given, dict) else None
        when = task.get("when")
        listed = when if isinstance(when, list) else [when]
        conditions = [each for each in listed if SWITCH not in str(each)]
        if match and values.holds(conditions):
            found.append(match[1])
    return max(found, key=lambda version: [int(part) for part in version.split(".")], default=None)
