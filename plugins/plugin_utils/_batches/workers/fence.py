# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Fencing: stop the Ansible run on a remote runner from executing any more commands on its hosts.

A host runs a batch's commands only while it has a token file that the control node keeps renewing. Each command holds a
shared lock on that file. To fence a batch, the control node renames the file and takes the exclusive lock: then no
command of that batch is running or can start. That needs no contact with the runner.

The scripts have no line breaks or exclamation marks, because the login shell may be csh.
"""

from __future__ import annotations

import contextlib
import shlex
import threading
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor

from ..._execution.lock.lease import HostError

RENEW_SECONDS = 20
# A token is invalid this long after its last renewal. So if the control node dies, its batches stop before another run
# can take over the cluster lock.
EXPIRY_SECONDS = 90
HANG_UP_SECONDS, WAIT_SECONDS = 60, 900
_PARALLEL = 32
_DIRECTORY = '"$HOME"/.ansible/k8n-fence'

# The wrapper around each command on a host: it runs the command only if the token file is fresh, with a shared lock on
# that file. Otherwise it exits with 255, which Ansible treats as "unreachable", so that failed_when and ignore_errors
# cannot hide it. The HUP trap keeps the lock until the command ends, and `9<&-` keeps daemons from inheriting it. Async
# tasks, such as drains, continue after the lock is released, so their temporary directory is appended to the token
# file, where revocation can find them.
_GUARD = (
    f"token={_DIRECTORY}/$1; trap : HUP; "
    'if [ -f "$token" ] && command exec 9<"$token" && flock -s 9 && renewed=$(stat -c %Y "$token") && '
    f"[ $(($(date +%s) - renewed)) -le {EXPIRY_SECONDS} ]; then "
    'case $2 in *async_wrapper*) printf %s "$2" | grep -o "ansible-tmp-[0-9][0-9.-]*" >>/dev/fd/9;; esac; '
    '"${SHELL:-/bin/sh}" -c "$2" 9<&-; exit $?; fi; '
    'echo "This batch is fenced: the user $(id -un) has no valid token from the control node on this host." >&2; '
    "exit 255"
)
_SSH = r"""#!/bin/sh
left=$# control=
for word; do
  shift
  left=$((left - 1))
  [ "$word" = -O ] && control=1
  if [ $left = 0 ] && [ -z "$control" ]; then
    word=GUARD" '$(printf %s "$word" | sed "s/'/'\\\\''/g")'"
  fi
  set -- "$@" "$word"
done
exec ssh "$@"
"""
_REVOKE = 'mv -f "$token" "$token.revoked" 2>/dev/null; [ -e "$token" ] && exit 1; '
# A script that closes the SSH connections of a batch's remaining commands. Such a command could otherwise wait forever
# for input from a runner that has lost power.
_HANG_UP = (
    'for command in $(grep -lswF "${token##*/}" /proc/[0-9]*/cmdline); do '
    'grep -qs "batch is[ ]fenced" "$command" || continue; '
    'parent=$(sed -n "s/^PPid:.//p" "${command%/*}/status"); '
    '[ "$parent" -gt 1 ] && grep -qs ^sshd "/proc/$parent/comm" && kill "$parent"; done 2>/dev/null; '
)


def _wait() -> str:
    return (
        'file=$token.revoked; waited=0; while [ -e "$file" ]; do '
        'if flock -n "$file" true; then grep -qsFf "$file" /proc/[0-9]*/cmdline || { rm -f "$file"; break; }; fi; '
        f"if [ $waited = {HANG_UP_SECONDS} ]; then {_HANG_UP}fi; "
        f"[ $waited = {WAIT_SECONDS} ] && echo a command of an earlier batch is still running >&2 && exit 1; "
        "waited=$((waited + 1)); sleep 1; done; "
    )


class Fence:
    """A token file on each host, without which one run of a batch cannot execute commands there.

    `execute` runs a script on a host, and raises HostError.
    """

    def __init__(
        self, run: str, number: int, hosts: Sequence[str], execute: Callable[[str, str], str]
    ) -> None:
        self.token = f"{run}-{number}"
        self._run, self._hosts, self._execute = run, hosts, execute
        self._revoked = threading.Event()
        self._renewals = threading.Semaphore(_PARALLEL)

    def ssh(self) -> str:
        """Return the script that the runner uses in place of ssh, so that every command checks the token first.

        File transfers bypass the check, but they only write to Ansible's temporary directory.
        """
        guard = shlex.join(["/bin/sh", "-c", _GUARD, "sh", self.token])
        return _SSH.replace("GUARD", shlex.quote(guard))

    def grant(self) -> dict[str, str]:
        """Revoke the tokens of earlier runs, then create this token and keep renewing it. Return errors by host."""
        script = (
            f"umask 077; flock -V >/dev/null && mkdir -p {_DIRECTORY} && cd {_DIRECTORY} || exit; "
            f'for token in *; do case $token in {self._run}-*) continue;; esac; token="${{token%.revoked}}"; '
            f"{_REVOKE}{_wait()}done; touch {self.token}"
        )

        def grant(host: str) -> None:
            self._execute(host, script)
            # Renew the token in one thread per host, so that a rebooting host does not delay the other hosts' renewals.
            threading.Thread(target=self._renew, args=(host,), daemon=True).start()

        return self._on_all(grant)

    def revoke(self) -> dict[str, str]:
        """Revoke the token and wait until the batch's commands have ended.

        Return an error for each host on which that could not be confirmed.
        """
        self._revoked.set()
        revoke = f"token={_DIRECTORY}/{self.token}; {_REVOKE}"
        self._on_all(lambda host: self._execute(host, f"{revoke}true"))
        return self._on_all(lambda host: self._execute(host, f"{revoke}{_wait()}true"))

    def _renew(self, host: str) -> None:
        while not self._revoked.wait(RENEW_SECONDS):
            with self._renewals, contextlib.suppress(HostError):
                self._execute(host, f"touch -c {_DIRECTORY}/{self.token}")

    def _on_all(self, action: Callable[[str], object]) -> dict[str, str]:
        errors = {}

        def attempt(host: str) -> None:
            try:
                action(host)
            except HostError as exc:
                errors[host] = str(exc)

        with ThreadPoolExecutor(_PARALLEL) as pool:
            list(pool.map(attempt, self._hosts))
        return errors
