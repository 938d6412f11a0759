# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Validate the inputs for a cluster directory, and derive its hosts and settings."""

from __future__ import annotations

import contextlib
import functools
import re
import shutil
import sys
from collections.abc import Callable
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any, ClassVar, TypeVar

from ansible import context
from ansible.errors import AnsibleError
from ansible.inventory.data import InventoryData
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import inventory_loader
from ansible.template import Templar
from ansible.utils.display import Display
from ansible.vars.manager import VariableManager
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import settings, terminal
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import (
    ara,
    directory,
    host_keys,
    inventory_options,
    names,
    nodes,
    plan,
    production,
    questions,
    record,
    source,
    write,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import options as options_of
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.mistakes import (
    InitError,
    expand,
    of_error,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.pin import Pin
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.given import BASTION
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import validation
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import is_vaulted

display = Display()
_T = TypeVar("_T")


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_cluster_dir, and reports all errors together."""

    spec: ClassVar = {
        "path": {"type": "str", "required": True},
        "nodes": {"type": "raw"},
        "kubespray_version": {"type": "str", "default": ""},
        "kubespray_source": {"type": "str", "default": ""},
        "known_hosts": {"type": "str", "default": ""},
        "overwrite": {"type": "list", "elements": "str", "default": []},
        "ara": {"type": "bool", "default": False},
        "sample": {"type": "bool", "default": True},
        "goes_on": {"type": "bool", "default": False},
        "control_plane": {"type": "raw"},
        "etcd": {"type": "raw"},
        "workers": {"type": "raw"},
        "api_address": {"type": "str", "default": ""},
        "profile": {"type": "str", "default": ""},
        "naming": {"type": "str", "default": ""},
        "zones": {"type": "raw"},
        "user": {"type": "str", "default": ""},
        "port": {"type": "raw"},
        "jump_host": {"type": "str", "default": ""},
        "allow_even_etcd": {"type": "bool", "default": False},
    }

    def _asked(self, given: dict[str, Any]) -> dict[str, Any]:
        """Prompt for missing options, and return the options including the answers."""
        # Do not prompt for the SSH user if -u was given.
        known = {**({"user": ""} if context.CLIARGS.get("remote_user") else {}), **given}
        try:
            found = questions.answers(
                known,
                lambda question: terminal.ask(display, question),
                lambda question, default: terminal.agreed(display, question, default),
                say,
            )
        except terminal.StoppedError as exc:
            raise RefusedError("", "Interrupted at a prompt. Nothing was written.") from exc
        return inventory_options.given(found)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        mistakes = validation.without_inventory(self._loader)

        def tried(call: Callable[[], _T]) -> _T | None:
            try:
                return call()
            except InitError as exc:
                mistakes.extend(exc.mistakes)
            except OSError as exc:
                mistakes.extend(of_error(exc).mistakes)
            return None

        path = tried(lambda: directory.resolve(arguments["path"]))
        # If the path is invalid, still validate the other inputs.
        place = path or Path("/nonexistent")
        if not self._task.check_mode:
            tried(lambda: write.finish(place))
        before = tried(lambda: write.checksum_of(place / nodes.FILE))
        last = tried(lambda: record.read(place)) or record.Record()
        marked: list[str] = []
        entries = tried(
            lambda: names.resolved(
                nodes.entries(arguments["nodes"], self._display.warning, marked.extend)
            )
        )
        wished = inventory_options.given(
            {name: arguments[name] for name in inventory_options.VARIABLES}
        )
        if entries and not (place / nodes.FILE).is_file():
            wished = self._asked(wished)
        wished, wrong = inventory_options.split_valid(wished)
        mistakes += wrong
        inventory, overwrite = place / nodes.FILE, arguments["overwrite"]
        options = tried(
            lambda: options_of.of_inventory(inventory, entries, wished, last, overwrite)
        )
        # Use a separate loader, whose cache has none of the files that init may rewrite.
        loader = DataLoader()
        loader.set_vault_secrets(self._loader._vault.secrets)
        hosts, ignored = None, ""
        if entries is not None and options is not None:
            users = options_of.is_user_edited(inventory, last, overwrite)
            if arguments["allow_even_etcd"] and entries and not users:
                options[inventory_options.ALLOW_EVEN] = True
            elif arguments["allow_even_etcd"] and inventory_options.ALLOW_EVEN not in options:
                self._display.warning(
                    f"-e allow_even_etcd has no effect, because {nodes.FILE} is not rewritten; only "
                    "allow_even_etcd: true in that file counts."
                )
            found = tried(lambda: _hosts(loader, inventory, entries, options, users))
            hosts, ignored = found or (None, "")
        resample = any(plan.is_sample(name) for name in overwrite)
        # Without a sample to copy, only validate the options. k8n.cluster.controller selects the release later.
        kubespray = tried(
            lambda: source.choose(
                arguments["kubespray_version"]
                or ("" if arguments["sample"] else collection.DEFAULT_VERSION),
                arguments["kubespray_source"],
                place,
                collection.find(),
                "" if resample else last.kubespray,
            )
        )
        if kubespray and not arguments["sample"]:
            kubespray = source.Source(Pin(""))
        offered = None
        if arguments["known_hosts"]:
            offered = tried(lambda: _offered(arguments["known_hosts"]))
        callbacks = tried(lambda: ara.callback_plugins(place, sys.executable)) if arguments["ara"] else ""  # fmt: skip
        dropped = nodes.dropped(_known(loader, place), hosts) if hosts is not None else ""
        if dropped and nodes.FILE not in overwrite:
            mistakes.append(dropped)
        if hosts and options and "workers" in wished:
            mistakes += nodes.in_both_roles(options, hosts)
        profile = tried(lambda: production.profile(arguments["profile"]))
        api = tried(lambda: production.api_address(arguments["api_address"], hosts or (), place))
        notes = [ignored] if ignored else []
        if hosts and not inventory.is_file():
            notes += _renamed(loader, place, hosts)
            mistakes += nodes.contradicted(marked, hosts)
        if arguments["goes_on"]:
            mistakes += notes
        mistakes += _missing_programs(kubespray)
        if path is None or hosts is None or kubespray is None or mistakes:
            raise RefusedError(
                str(InitError(*mistakes)),
                f"Cannot create the cluster directory; {counted(len(mistakes), 'error')} to fix, listed above. "
                "Nothing was written.",
            )
        say(nodes.overview(hosts))
        return {
            **({"warnings": notes} if notes else {}),
            "inventory_before": before,
            "path": str(path),
            "nodes": entries,
            "options": options,
            "hosts": len(hosts),
            "api_address": api,
            "profile": profile,
            "targets": [
                _connection_details(host)
                for host in (*dict.fromkeys(each.bastion for each in hosts), *hosts)
                if host and not host.local
            ],
            "kubespray_path": str(kubespray.path or ""),
            "kubespray_release": asdict(kubespray.release),
            "kubespray_fetch": kubespray.fetch,
            "known_hosts": str(offered or ""),
            "ara_callback_plugins": callbacks,
            "settings": {
                "forks": min(len(hosts), settings.SHARED_FORKS),
                "timeout": settings.TIMEOUT_SECONDS,
                "control_persist": settings.CONTROL_PERSIST,
            },
        }


def _hosts(
    loader: DataLoader, inventory: Path, entries: list[Any], options: dict[str, Any], users: bool
) -> tuple[list[nodes.Target], str]:
    """Return the hosts of the resulting inventory, and a note about any given hosts that it omits.

    `users` is true if the inventory on disk belongs to the user and is kept.
    """
    given = _given(loader, entries, options, inventory) if entries else None
    if given is not None and not users:
        return given, ""
    if not inventory.is_file():
        raise InitError(nodes.NOTHING_GIVEN)
    there = _on_disk(loader, inventory)
    return there, nodes.ignored(given or (), there)


def _connection_details(host: nodes.Target) -> dict[str, Any]:
    """Return a host's connection details in the format of k8n.cluster.__internal.setup.host_keys."""
    return {
        name: value
        for name, value in asdict(host).items()
        if name not in ("own", "groups", "bastion", "proxy_mode")
    }


def _known(loader: DataLoader, path: Path) -> list[nodes.Target]:
    """Return the hosts of the existing inventory. Empty if it is unreadable, since the user is about to fix it."""
    inventory = path / nodes.FILE
    try:
        return _on_disk(loader, inventory) if inventory.is_file() else []
    except InitError:
        return []


def _renamed(loader: DataLoader, path: Path, hosts: list[nodes.Target]) -> list[str]:
    """Return a warning for each other inventory in the directory that names the same hosts differently."""
    found = []
    for file in filter(Path.is_file, map(path.joinpath, nodes.OTHER_FILES)):
        # Skip an inventory that cannot be parsed: it has no names to preserve.
        with contextlib.suppress(AnsibleError, InitError):
            there = InventoryManager(loader, [str(file)])._inventory
            found.append(nodes.renamed(hosts, _targets(loader, there, file), file.name))
    return [each for each in found if each]


def _offered(given: str) -> Path:
    """Validate the known_hosts file that the user gave, and return its absolute path."""
    path = expand(given, host_keys.VARIABLE).absolute()
    host_keys.given(path)
    return path


def _defaults() -> dict[str, Any]:
    """Return every option of the ip_list inventory plugin, with its default value."""
    plugin = inventory_loader.get(nodes.PLUGIN)
    plugin.set_options(direct={"plugin": nodes.PLUGIN})
    options: dict[str, Any] = plugin.get_options()
    return options


def _given(
    loader: DataLoader, entries: list[Any], options: dict[str, Any], path: Path
) -> list[nodes.Target]:
    """Return the hosts for `entries`, with the variables from the directory of the future inventory `path`."""
    plugin = inventory_loader.get(nodes.PLUGIN)
    plugin.inventory, plugin.loader = InventoryData(), loader
    waived = functools.partial(plugin._even_waived, path.parent)
    try:
        plugin._populate(nodes.cluster(entries, _defaults(), options, waived))
    except AnsibleError as exc:
        raise _unreadable(path.parent, exc) from exc
    return _targets(loader, plugin.inventory, path)


def _on_disk(loader: DataLoader, path: Path) -> list[nodes.Target]:
    """Return the hosts of an inventory file, as Ansible would parse it."""
    inventory = InventoryData()
    try:
        inventory_loader.get(nodes.PLUGIN).parse(inventory, loader, str(path), cache=False)
    except AnsibleError as exc:
        raise _unreadable(path, exc) from exc
    return _targets(loader, inventory, path)


def _unreadable(path: Path, exc: AnsibleError) -> InitError:
    """Return the error for an inventory or variables that Ansible cannot load."""
    text = f"{path}: {exc}"
    if re.search("vault (password|secret)", str(exc), re.IGNORECASE):
        text = (
            f"{text.rstrip('.')}. Give this run the vault password, with --ask-vault-pass, "
            "--vault-password-file or --vault-id."
        )
    return InitError(text)


def _targets(loader: DataLoader, inventory: InventoryData, path: Path) -> list[nodes.Target]:
    """Return the hosts of an inventory located at `path`, each with the variables that a run would see."""
    manager = InventoryManager(loader, parse=False)
    # The inventory file may not exist yet, so instead of parsing it, set the attributes that parsing would set.
    manager._inventory, manager._sources = inventory, [str(path)]
    inventory.reconcile_inventory()
    variables = VariableManager(loader, manager)
    try:
        values = {
            host.name: _values(variables.get_vars(host=host), loader)
            for host in inventory.hosts.values()
        }
        bastion = values.pop(BASTION, {})
        jump = nodes.jump(bastion)
        through = nodes.target(BASTION, bastion) if jump else None
        return [
            replace(nodes.target(name, each, jump), bastion=through)
            for name, each in values.items()
        ]
    except AnsibleError as exc:
        raise _unreadable(path.parent, exc) from exc


def _values(variables: dict[str, Any], loader: DataLoader) -> dict[str, Any]:
    templar = Templar(loader=loader, variables=variables)
    values = {}
    for each in nodes.VARIABLES:
        # Skip a variable that depends on facts, since none have been gathered yet.
        with contextlib.suppress(AnsibleError):
            if is_vaulted(variables.get(each)):
                # Leave the decryption to the code that needs the value, so that a missing password is reported.
                values[each] = variables[each]
            elif each in variables:
                values[each] = templar.template(variables[each])
    return values


def _missing_programs(kubespray: source.Source | None) -> list[str]:
    wanted = {"ssh-keygen": "openssh-client", "ssh-keyscan": "openssh-client"}
    if kubespray is not None and kubespray.fetch:
        wanted["git"] = "git"
    packages = dict.fromkeys(
        package for program, package in wanted.items() if shutil.which(program) is None
    )
    return [
        Fix(
            f"{package} is not installed on the control node.",
            [
                on_control_node(
                    ["apt-get", "install", package], user="root", purpose="For Debian or Ubuntu"
                )
            ],
        )
        for package in packages
    ]
