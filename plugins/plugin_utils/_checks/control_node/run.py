# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check this run's hosts, plugins and command-line options."""

from __future__ import annotations

import os
import stat
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    on_control_node,
    warn,
)

from ..._ansible.settings import FILE_CACHES
from ..._text.fixes import extended
from ..._text.words import some
from ..isolation import isolated
from ..model import Finding, Skipped, Unknown
from ..probed import found
from . import inventory, localhost
from .values import Value

_NO_CACHE = "memory"


def check_callbacks(
    names: Value, missing: Callable[[str], str | None], python: str
) -> Iterator[Finding]:
    """Warn about enabled callback plugins that are not installed.

    `missing(name)` returns the plugin's full name if it is missing, else None. `python` is Ansible's interpreter.
    """
    for name in names.value or ():
        full_name = missing(name)
        if full_name is not None:
            yield warn(
                "callback_missing",
                f"callbacks_enabled ({names.said}) includes {name}, which is not installed: Ansible continues "
                "without it.",
                _callback_fix(full_name, names, python),
            )


def _callback_fix(full_name: str, names: Value, python: str) -> str:
    collection, _dot, name = full_name.rpartition(".")
    if name == "ara_default":
        return Fix(
            f"Install ara and set callback_plugins in the section [defaults] of {names.key.file} to its plugin path, "
            "or remove it from callbacks_enabled.",
            [
                on_control_node([python, "-m", "pip", "install", "ara"]),
                on_control_node(
                    [python, "-m", "ara.setup.callback_plugins"], purpose="To print the path"
                ),
            ],
        )
    if collection:
        return Fix(
            "Install its collection, or remove it from callbacks_enabled.",
            [on_control_node(["ansible-galaxy", "collection", "install", collection])],
        )
    return "Install the plugin, or remove it from callbacks_enabled."


def check_injected_facts(inject: Value) -> Iterator[Finding]:
    """Block if inject_facts_as_vars is false, because Kubespray reads facts as top-level variables."""
    if not inject.value:
        yield block(
            "facts_not_injected",
            f"inject_facts_as_vars is false ({inject.said}). Kubespray reads facts as variables such as "
            "ansible_os_family, and fails because they are undefined.",
            f"{inject.change('true')}.",
        )


def check_fact_cache(
    plugin: Value, place: Value, folder: Path | None, limit: str | None, left_out: Collection[str]
) -> Iterator[Finding]:
    """Check that a run with --limit has a fact cache, and that the cache is not world-writable.

    `plugin` is the fact cache setting, `place` its location setting, and `folder` that location as a path. `limit` is
    the value of --limit, and `left_out` are the cluster hosts that are not in this play.
    """
    name = str(plugin.value).rpartition(".")[2]
    if name == _NO_CACHE and limit and left_out:
        yield warn(
            "limit_without_fact_cache",
            f"The run is limited to {limit}, and no fact cache ({plugin.said}) has facts for {some(left_out)}. "
            "Kubespray needs these facts and would fail with an undefined variable.",
            extended(
                plugin.change("jsonfile"), f", and {place.place} to a directory that you own."
            ),
            [
                on_control_node(
                    "ansible-playbook kubernetes_sigs.kubespray.facts",
                    purpose="To fill the cache for all hosts",
                )
            ],
        )
    if name not in FILE_CACHES:
        yield Skipped("fact_cache_public", f"The fact cache {name} does not use files.")
    elif folder and os.path.isdir(folder) and folder.stat().st_mode & stat.S_IWOTH:
        yield warn(
            "fact_cache_public",
            f"The facts of all hosts are kept in {folder}, which is world-writable: any local user can forge the "
            "facts of a host.",
            f"Set {place.place} to a directory that you own, such as .k8n/facts in the cluster's directory.",
        )


def check_hosts(
    groups: Mapping[str, Collection[str]], probes: Mapping[str, object]
) -> Iterator[Finding]:
    """Check for localhost in the inventory, for ungrouped hosts, and for a missing sudo password."""
    yield from isolated("localhost_in_inventory", lambda: filter(None, [localhost.problem(groups)]))
    yield from isolated("host_in_no_group", inventory.spare, groups)
    yield from isolated("become_password_not_given", _become_password, probes)


def _become_password(probes: Mapping[str, object]) -> Iterator[Finding]:
    asking = [
        host
        for host, probe in probes.items()
        if found(probe, "sudo", "status") == "password_required"
        and found(probe, "sudo", "in_sudo_group")
    ]
    if asking:
        yield warn(
            "become_password_not_given",
            f"sudo asks for a password on {some(asking)}, but no become password was given.",
            "Run ansible-playbook with -K, or keep ansible_become_password in a vault.",
        )
    elif unknown := [host for host, probe in probes.items() if not found(probe, "sudo", "status")]:
        yield Unknown(
            "become_password_not_given",
            f"It is unknown whether sudo needs a password on {some(unknown)}.",
        )


def folders(inventories: Iterable[str], playbooks: Iterable[str]) -> dict[str, Path]:
    """Return the directories of the inventories and playbooks, keyed by a description such as "the inventory X".

    Users often wrongly expect Ansible to read an ansible.cfg in these directories.
    """
    found_in: dict[str, Path] = {}
    for what, sources in (("the inventory", inventories), ("the playbook", playbooks)):
        for source in sources:
            path = Path(os.path.abspath(source))
            if os.path.exists(path):
                found_in[f"{what} {source}"] = path if os.path.isdir(path) else path.parent
    return found_in
