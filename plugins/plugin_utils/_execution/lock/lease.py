# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The cluster lock on one host: one lease file per run, written by a shell without privileges.

A run writes its own file, then lists all files, and holds the lock only if it sees no other valid lease. If two runs
compete, the later writer always sees the other's file. No run needs to delete a file of another SSH user.
"""

from __future__ import annotations

import random
import re
import shlex
import time
from collections.abc import Callable, Collection
from typing import NamedTuple

from ..._text.outside import printable

RENEW_SECONDS = 10
EXPIRY_SECONDS = 120
ALL = "all"

# These scripts have no line breaks, because the login shell may be csh.
_WRITE = (
    "if new=$(mktemp .k8n-lock.XXXXXXXX); then "
    r"""printf '%s\n' {content} >"$new" && chmod 644 "$new" && mv -fT "$new" k8n-lock.{id} && echo k8n-written; """
    'rm -f "$new"; fi; '
)
_LIST = (
    "for file in k8n-lock.????????????; do "
    '[ -h "$file" ] && continue; [ -f "$file" ] && modified=$(stat -c %Y "$file") || continue; '
    r"""printf '%s %s %s\n' "$file" "$(($(date +%s) - modified))" "$(head -c 400 "$file" | head -n 1)"; """
    "done; "
)
_LINE = re.compile(r"^k8n-lock\.([0-9a-f]{12}) (-?\d{1,12}) (\d{1,12}) ([^\r\n]*)", re.MULTILINE)


class Lease(NamedTuple):
    """One run's lease. `age` is the number of seconds since its last renewal, by the host's clock."""

    id: str
    holder: str
    renewals: int = 0
    age: int = 0


class HostError(Exception):
    """The host is unreachable, or the lease cannot be written there."""


class HeldError(Exception):
    """Another active run holds the lock on this host."""

    def __init__(self, lease: Lease) -> None:
        super().__init__(lease.holder)
        self.lease = lease


class Host:
    """The lease files on one host. All methods raise HostError.

    `execute` runs a shell command on the host and returns its output.
    """

    def __init__(self, execute: Callable[[str], str], directory: str) -> None:
        self._execute, self._directory = execute, directory

    def _run(self, script: str) -> str:
        return self._execute(f"cd {shlex.quote(self._directory)} || exit; echo; {script}true")

    def leases(self) -> list[Lease]:
        """Return all leases, including expired ones."""
        return _parse(self._run(_LIST))

    def write(self, own: Lease) -> list[Lease]:
        """Create or renew a lease, and return all leases on the host."""
        content = shlex.quote(f"{own.renewals} {printable(own.holder)}")
        output = self._run(_WRITE.format(content=content, id=own.id) + _LIST)
        found = _parse(output)
        if "k8n-written" not in output or own.id not in {each.id for each in found}:
            raise HostError(f"cannot write to {self._directory}; it is full or not writable")
        return found

    def remove(self, *leases: Lease) -> None:
        """Delete the leases. Those that belong to other SSH users may remain."""
        self._run("".join(f"rm -f k8n-lock.{each.id}; " for each in leases))


def _parse(output: str) -> list[Lease]:
    return [
        Lease(name, printable(holder, 400), int(renewals), int(age))
        for name, age, renewals, holder in _LINE.findall(output)
    ]


def acquire(
    host: Host, own: Lease, broken: Collection[str], waiting: Callable[[Lease], None]
) -> None:
    """Acquire the cluster lock on a host. Raises HeldError and HostError.

    `broken` has the IDs of leases that the user has chosen to override. If another run has a lease, this waits to see
    whether that run is alive: a renewal raises HeldError, and a release or expiry frees the lock.
    """
    first_seen: dict[str, tuple[int, float]] = {}
    deadline = time.monotonic() + 2 * EXPIRY_SECONDS

    def blocks(lease: Lease) -> bool:
        if lease.id == own.id or {lease.id, ALL} & {*broken} or lease.age > EXPIRY_SECONDS:
            return False
        if lease.id not in first_seen:
            first_seen[lease.id] = (lease.renewals, time.monotonic())
            waiting(lease)
        renewals, since = first_seen[lease.id]
        # Also expire a lease that we have watched for EXPIRY_SECONDS without a renewal. The age that the host reports
        # is wrong if its clock was set back.
        return lease.renewals != renewals or time.monotonic() - since <= EXPIRY_SECONDS

    while True:
        others = list(filter(blocks, host.leases()))
        if not others:
            found = host.write(own)
            others = list(filter(blocks, found))
            if not others:
                if stale := [each for each in found if each.id != own.id]:
                    host.remove(*stale)
                return
            host.remove(own)
        for each in others:
            if each.renewals != first_seen[each.id][0] or time.monotonic() > deadline:
                raise HeldError(each)
        # Two runs that see each other's lease both withdraw. Sleep for a random time, so that they do not collide
        # again.
        time.sleep(random.SystemRandom().uniform(0.5, 2))
