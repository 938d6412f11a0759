# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The backup of etcd, the certificates and the cluster directory that deploy, apply and restore take at their end."""

from __future__ import annotations

from collections.abc import Collection

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from .._ansible.refused import RefusedError
from .._checks.commands import playbook
from .._checks.deployed import backup
from .._files.snapshots import coverage, store
from .._files.snapshots.options import HOSTS, KEPT, Options, StoreError
from .._files.state.store import StateError
from .._inventory import deployed
from .._lifecycle.playbooks import SNAPSHOT, extra_vars
from .._live.installed import Installed
from .._text.words import some
from . import attempt, runs
from .child import StoppedError
from .parent import Parent


def is_needed(options: Options, hosts: Collection[Installed], operation: str) -> bool:
    """Return whether to take a snapshot at the end of deploy, apply or restore (`operation`).

    One is needed if the newest snapshot lacks the current keys or state files. If there is no snapshot to compare with,
    deploy and restore take one, but an apply that changed nothing does not.
    """
    try:
        newest = store.latest(options.directory, deployed.identity(options.inventory_dir))
        if held := newest and coverage.read(options.inventory_dir, newest):
            return bool(backup.lacking(held, options.inventory_dir, hosts))
    except (OSError, StateError, StoreError):
        return True
    return operation != "apply"


def take(parent: Parent, options: Options, operation: str, rotate: bool) -> None:
    """Take the final snapshot. Raises RefusedError."""
    call = runs.caller(
        parent,
        f"k8n.cluster.{operation}",
        options.inventory_dir,
        ("tags", "skip_tags", "subset"),
        False,
    )
    keep_all = [] if rotate else extra_vars(**{KEPT: 0})
    copied = options.last_copy
    missing = Fix(
        "The change is done and verified, but no snapshot has it.", [playbook("snapshot")]
    )
    try:
        with attempt.without_terminal(options.inventory_dir):
            failed = call([SNAPSHOT, *keep_all])
    except StoppedError as exc:
        raise RefusedError("", f"Interrupted. {missing}") from exc
    if failed:
        raise RefusedError("", f"The snapshot failed; fix the error above. {missing}")
    if copied[1] and copied == options.last_copy:
        runs.announce(
            f"\nWARNING: the copy on {some(copied[1])} is from before this change. To copy every snapshot, set {HOSTS} "
            "in group_vars/all, then run k8n.cluster.snapshot."
        )
