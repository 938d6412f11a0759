# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check whether settings have taken effect in the running components."""

from __future__ import annotations

import glob
import json
import os
import re
from functools import cached_property
from typing import Any, Iterable, Mapping

from .._commands import CommandTimeoutError, run
from .._host.files import text
from . import addon_objects, calico, config_maps, entries, loaded, ownership
from .ask import BARE, AskError, ask, ask_all, ask_pages, read
from .kubernetes import Places

# The states of a setting on a host. WRITTEN: it is in a file, but no known component reads that file. STALE: it is in a
# file that the component has not reloaded. UNSEEN: it could not be checked. FOREIGN: the plan would delete the file or
# object, but Kubespray no longer owns it.
ACTIVE, WRITTEN, STALE, DIFFERS, MISSING, UNSEEN, FOREIGN = STATES = (
    "active", "written", "stale", "differs", "missing", "unseen", "foreign",
)  # fmt: skip
_READ_AT_EACH_USE = re.compile(r"/certs\.d/|/manifests/")
_TIMEOUT_SECONDS = 20.0
_MAX_OUTPUT = 2**25
_MAX_TEXT = 2**16


class Host:
    """Access to this host's components and API server. `options` are the Ansible module's parameters."""

    def __init__(self, options: Mapping[str, Any]) -> None:
        self.options = options
        self.api = Places.of(options)

    def components(self) -> list[loaded.Component]:
        """Return the components that run on this host. Raises CommandTimeoutError."""
        given = self.options
        return loaded.components(
            given["bin_dir"],
            given["kube_config_dir"],
            given["containerd_cfg_dir"],
            _TIMEOUT_SECONDS,
        )

    def stale_daemon_sets(self) -> dict[str, str]:
        """Map each DaemonSet that runs with an outdated ConfigMap to that ConfigMap. Raises AskError."""
        return config_maps.not_loaded(self.api, _TIMEOUT_SECONDS)

    def kubectl(self, *arguments: str) -> list[str]:
        return [*self.api.command, "--cache-dir=/dev/null", *arguments]

    def cluster_state(self) -> dict[str, Any]:
        """Return the module's results "addons" and "calico"."""
        directory = self.options["bin_dir"]
        found = ask_all(
            {
                "addons": self.addons,
                "pools": lambda: calico.pools(directory),
                "version": lambda: calico.version(directory),
            }
        )
        return {
            "addons": found["addons"],
            "calico": {key: found[key] for key in ("pools", "version")},
        }

    def addons(self) -> list[dict[str, str]] | None:
        """Return the settings of the add-ons in kube-system, or None if they cannot be read."""
        argv = self.kubectl(
            "get", addon_objects.KINDS, "-n", "kube-system", "--show-managed-fields", "-o", "json"
        )
        try:
            # Treat an empty result as unreadable, because kubectl also prints an empty list after an error.
            return [
                *addon_objects.rows(ask([*argv, "--request-timeout=8s"], _TIMEOUT_SECONDS))
            ] or None
        except (AskError, KeyError, TypeError):
            return None

    def get(self, target: str) -> Any:
        """The object KIND/NAMESPACE/NAME, or None if it does not exist. Raises AskError."""
        kind, namespace, name = target.split("/")
        argv = self.kubectl(
            "get",
            "-n",
            namespace,
            "--ignore-not-found",
            "--show-managed-fields",
            "-o",
            "json",
            "--",
            kind,
            name,
        )
        done = run({"kind": "command", "argv": [*BARE, *argv]}, _TIMEOUT_SECONDS, _MAX_OUTPUT)
        if done["rc"] and "doesn't have a resource type" not in done["stderr"]:
            raise AskError(done["stderr"][-300:])
        found = json.loads(done["stdout"] or "null")
        if found is not None and found["metadata"].get("name") != name:
            raise AskError("the response has an unexpected format")
        return found


class Observer:
    """Determine whether a setting has taken effect on this host.

    A check names a kind and a target, such as a file and its path. The method `_<kind>` reads the target, and returns
    its (name, value) entries (None if the target is missing) and the state to report if they match the expected ones.
    """

    def __init__(self, host: Host) -> None:
        self._host = host
        self._objects: dict[str, Any] = {}

    def state(self, check: Mapping[str, Any]) -> str:
        """Return the state of one check, as one of STATES."""
        try:
            found, state = getattr(self, f"_{check['kind']}")(check["target"])
        except (AskError, CommandTimeoutError, OSError, KeyError, ValueError):
            return UNSEEN
        if found is None:
            return MISSING
        found = [*found]
        present = entries.digests(found)
        matches = present.issuperset(check["added"]) and present.isdisjoint(check["removed"])
        if (
            "own" in check
            and (check["is_leftover"] or not matches)
            and self._is_foreign(check, found)
        ):
            return FOREIGN
        return str(state) if matches else DIFFERS

    def _is_foreign(self, check: Mapping[str, Any], found: list[entries.Entry]) -> bool:
        if check["kind"] != "object":
            return ownership.has_other_entries(found, check["own"])
        return ownership.has_other_owner(self._objects[check["target"]]) or ownership.lacks_names(
            found, check["own"]
        )

    @cached_property
    def _components(self) -> list[loaded.Component]:
        return self._host.components()

    @cached_property
    def _stale_daemon_sets(self) -> dict[str, str]:
        return self._host.stale_daemon_sets()

    def _file(self, path: str) -> tuple[Iterable[entries.Entry] | None, str]:
        content = text(path)
        readers = [each for each in self._components if path in each.files]
        state = ACTIVE if readers or _READ_AT_EACH_USE.search(path) else WRITTEN
        is_stale = any(path in each.changed for each in readers)
        return None if content is None else entries.of_text(content), STALE if is_stale else state

    def _flags(self, name: str) -> tuple[Iterable[entries.Entry], str]:
        pid = {each.name: each.pid for each in self._components}[name]
        return entries.of_text((text(f"/proc/{pid}/cmdline") or "").replace("\0", "\n")), ACTIVE

    def _object(self, target: str) -> tuple[Iterable[entries.Entry] | None, str]:
        if target not in self._objects:
            self._objects[target] = self._host.get(target)
        if (found := self._objects[target]) is None:
            return None, MISSING
        name = found["metadata"]["name"]
        is_read_once = found["kind"] == "ConfigMap" and name in config_maps.READ_AT_START
        is_stale = name in self._stale_daemon_sets.values() if is_read_once else is_rolling(found)
        return entries.of_object(found), STALE if is_stale else ACTIVE

    @cached_property
    def _nodes(self) -> dict[str, list[entries.Entry]]:
        def keep(node: Any) -> tuple[str, list[entries.Entry]]:
            kept = {"metadata": {"labels": node["metadata"].get("labels")}, "spec": node["spec"]}
            return node["metadata"]["name"], [*entries.of_object(kept)]

        return dict(
            ask_pages(
                self._host.api.get(_TIMEOUT_SECONDS), "/api/v1/nodes", keep, _TIMEOUT_SECONDS
            )["items"]
        )

    def _node(self, name: str) -> tuple[Iterable[entries.Entry], str]:
        return self._nodes[name], ACTIVE

    def _sysctl(self, key: str) -> tuple[Iterable[entries.Entry], str]:
        with open(f"/proc/sys/{key.replace('.', '/')}", encoding="utf-8") as file:
            return entries.of_text(file.read()), ACTIVE

    def _line(self, target: str) -> tuple[Iterable[entries.Entry] | None, str]:
        path, _equals, key = target.partition("=")
        lines = [line for line in (text(path) or "").splitlines() if sets_key(line, key)]
        return entries.of_text("\n".join(lines)) if lines else None, ACTIVE

    def _unit(self, name: str) -> tuple[Iterable[entries.Entry] | None, str]:
        return () if read(
            ["systemctl", "is-enabled", name], _TIMEOUT_SECONDS
        ) == "enabled" else None, ACTIVE

    def _pod_mtu(self, wanted: str) -> tuple[Iterable[entries.Entry], str]:
        links = [*glob.glob("/sys/class/net/cali*"), *glob.glob("/sys/class/net/lxc*")]
        found = {(text(os.path.join(link, "mtu")) or wanted).strip() for link in links}
        return (), ACTIVE if found <= {wanted} else STALE


def texts(paths: Iterable[str]) -> dict[str, str | None]:
    """Return the text of each file, or None if it does not exist. Unreadable and large files are omitted."""
    found = {path: text(path, _MAX_TEXT) for path in paths}
    return {
        path: content
        for path, content in found.items()
        if (not os.path.lexists(path) if content is None else len(content.encode()) < _MAX_TEXT)
    }


def sets_key(line: str, key: str) -> bool:
    return re.match(rf"{re.escape(key)}[\s=]", line) is not None


def is_rolling(workload: Mapping[str, Any]) -> bool:
    """Whether a Deployment or DaemonSet still has pods of an older template."""
    if workload["kind"] not in ("DaemonSet", "Deployment"):
        return False
    status = workload.get("status", {})
    pods = status.get("desiredNumberScheduled", status.get("replicas", 0))
    updated = status.get("updatedNumberScheduled", status.get("updatedReplicas", 0))
    return bool(
        status.get("observedGeneration", 0) < workload["metadata"]["generation"] or updated < pods
    )
