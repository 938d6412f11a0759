# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Support for k8n.cluster.up: choose the directory and the Kubespray, and build the deployment command.

Ansible reads its configuration, inventory and group_vars only at startup. So the run that creates a cluster directory
cannot use it, and starts a child run instead.
"""

from __future__ import annotations

import json
import os
import shlex
import sys
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from .._kubespray import collection
from .._progress.command import TYPED
from . import directory, record, selection, source

PLAYBOOK = "k8n.cluster.up"
SITE = "site.yml"
# The directory name used if k8n_dir is not set and the working directory is not a cluster directory.
_DEFAULT = "cluster"


@dataclass(frozen=True)
class Command:
    """A command with its extra environment variables. `typed` is the equivalent that a user would type."""

    argv: tuple[str, ...]
    environment: Mapping[str, str]
    typed: tuple[str, ...]


def place(given: str, here: Path) -> str:
    """Return `given` if it is set, "." if `here` is a cluster directory, and otherwise the default name."""
    if given.strip():
        return given
    return "." if (here / record.FILE).is_file() else _DEFAULT


def mistakes(inventories: Collection[str], limit: str | None) -> list[str]:
    """Return errors for the command-line options that `up` does not support: -i and --limit."""
    found = []
    # This inventory only keeps Ansible from warning that it has none.
    if {*inventories} - {"localhost,"}:
        found.append(
            f"-i {' -i '.join(inventories)}: {PLAYBOOK} creates its own inventory in {directory.VARIABLE}. Omit -i, or "
            "run k8n.cluster.deploy with your existing inventory."
        )
    if limit:
        found.append(
            f"--limit {limit}: {PLAYBOOK} covers the whole cluster. To target specific hosts, run {SITE} in the "
            "cluster directory with --limit."
        )
    return found


def needs_controller(
    path: Path, wanted: str, root: Path | None, installed: str | None, is_usable: bool
) -> bool | None:
    """Return whether k8n.cluster.controller must install Kubespray into `path`, or None if the user must decide.

    `wanted` is kubespray_version. `root` and `installed` are the path and the version of the Kubespray collection that
    this Ansible finds. `is_usable` is false if this Ansible cannot run that collection.
    """
    inside = (path / source.CURRENT).is_dir()
    if not wanted and (selected := selection.selected(path)):
        in_use = path / source.CURRENT if inside else root if is_usable else None
        return in_use is None or not selection.is_installed(selected, in_use)
    if installed and not is_usable and not inside:
        # Without kubespray_version, controller installs the default release. Ask before replacing another one.
        is_default = collection.selecting(installed) == collection.DEFAULT_VERSION
        return True if wanted or is_default else None
    if wanted in ("", "installed"):
        return not (inside or installed or wanted)
    return inside or installed is None or wanted != collection.selecting(installed)


def lacking(installed: str | None) -> str:
    """Return why the installed Kubespray, which has the version `installed`, cannot run here."""
    return f"The installed Kubespray {installed} needs another ansible-core, or missing libraries or collections."


def no_kubespray(path: Path, installed: str | None) -> str:
    """Return the error message for an unusable Kubespray if there is no terminal to prompt on."""
    return (
        f"{lacking(installed)} Set kubespray_version=installed (or another tag, branch "
        f"or checkout path) to install it into {path} with its dependencies."
    )


def command(
    argv: Sequence[str], playbooks: Collection[str], path: Path, *, become: bool, extra: Mapping[str, object]
) -> Command:  # fmt: skip
    """Build the command that runs site.yml in the cluster directory with all options of the current run.

    `argv` is the current command line, `playbooks` its playbook arguments and `extra` its extra variables. `become` is
    true if it already has a become option.
    """
    options = [word for word in argv[1:] if word not in playbooks]
    # `python -m ansible` needs the subcommand as its first argument.
    first = options[:1] if options[:1] == ["playbook"] else []
    rest = [*options[len(first) :], *([] if become else ["-b"])]
    wanted = {"k8n_fetch_kubeconfig": True, "k8n_report_dir": str(path / "reports")}
    if not_given := {name: value for name, value in wanted.items() if name not in extra}:
        rest += ["-e", json.dumps(not_given)]
    words = [str(path / SITE), *rest]
    typed = ("ansible-playbook", *words)
    # Pass this run's command line to the site.yml run, which prints it as the command to resume after a failure.
    environment = {TYPED: json.dumps(list(argv))}
    script = path / "activate"
    if script.is_file():
        # k8n.cluster.controller's activate script selects the Ansible, collections and ansible.cfg for its Kubespray.
        run = ("sh", "-c", '. "$0" && exec ansible-playbook "$@"', str(script), *words)
        return Command(run, environment, typed)
    environment["ANSIBLE_CONFIG"] = str(path / "ansible.cfg")
    return Command((*program(argv[0]), *first, *words), environment, typed)


def closing(path: Path) -> str:
    """Return the final message of k8n.cluster.up, which tells the user how to enter the cluster directory."""
    activate = " && . ./activate" if (path / "activate").is_file() else ""
    return f"\nDONE. To work on this cluster:\n  cd {shlex.quote(str(path))}{activate}"


def program(called: str) -> list[str]:
    """Return the command that starts the current Ansible with the current Python, regardless of PATH."""
    if os.path.basename(called) == "__main__.py":
        return [sys.executable, "-m", os.path.basename(os.path.dirname(called))]
    return [sys.executable, called]
