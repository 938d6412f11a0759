# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Describe a restore, ask for confirmation, and run its remaining phases."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

from ...._ansible import terminal
from ...._ansible.refused import RefusedError
from ...._files.state import git
from ...._text.outside import printable
from ...._text.words import some
from ... import reset, run
from . import phases, survivors
from .model import STATE, Mode, Progress, Request, mode

VARIABLE = "k8n_restore_cluster"


def _phases(request: Request, rebuild: Progress | None) -> list[phases.Phase]:
    return phases.of(request, mode(request, rebuild))


def describe(name: str, request: Request, rebuild: Progress | None) -> Iterator[str]:
    """Yield the output lines that describe the data loss and the phases of the restore."""
    snapshot = request.snapshot
    yield f"\nRESTORE: the cluster {name} from {snapshot['source']}"
    chosen = mode(request, rebuild)
    if chosen is Mode.KEYS:
        yield "Only missing key files are restored. etcd is not changed, and nothing restarts."
    elif chosen is Mode.KEEP_DATA:
        yield "The current etcd data is kept. To return to the snapshot's data, restore that file again afterwards."
        yield from phases.reinstallation(request).effects()
    else:
        yield from _losses(request, rebuild)
    if not request.has_comparable_ca:
        yield "No host has a CA to compare with the snapshot's. Check that the snapshot belongs to this cluster."
    yield ""
    for number, phase in enumerate(_phases(request, rebuild), 1):
        yield f"{number}. {phase.title}{' (done)' if rebuild and phase.name in rebuild.done else ''}"


def _losses(request: Request, rebuild: Progress | None) -> Iterator[str]:
    taken = printable(request.snapshot["cluster"].get("taken", "the snapshot"))
    yield (
        f"ALL CHANGES TO KUBERNETES OBJECTS SINCE {taken} ARE LOST. Newer pods are stopped, and deleted objects "
        "return. Persistent volumes are not restored."
    )
    if kept := request.having("etcd", request.members):
        yield f"Existing etcd data on {some(kept)} is kept in its data directory as member.before-TIME."
    if rebuild:
        yield f"The control plane is rebuilt on {some(request.control_plane)}. Keep the old machines powered off."
    else:
        yield "The API is down until etcd is restored and the control plane has restarted."
    if rebuild and request.by_kubeadm:
        yield "Until etcd is restored, the API serves an empty cluster and the workers' kubelets are stopped."


def confirm(name: str, given: object, display: Any) -> None:
    """Raise RefusedError unless the user confirms with the cluster's name.

    `given` is the value of the extra variable, or None to prompt for the name.
    """
    try:
        answer = given or terminal.ask(
            display, "To restore it, type the name of the cluster's directory:"
        )
    except terminal.StoppedError as exc:
        raise RefusedError("", "Interrupted. Nothing changed.") from exc
    if answer is None:
        raise RefusedError(
            "",
            f"No terminal to confirm the restore. Nothing changed. To confirm it, add: -e {VARIABLE}={name}",
        )
    if str(answer) != name:
        raise RefusedError("", f"{reset.other_name(name, answer)} Nothing changed.")


def execute(
    request: Request,
    rebuild: Progress | None,
    directory: Path,
    call: Callable[[Sequence[str]], int],
    say: Callable[[str], None],
) -> None:
    """Run the remaining phases, and raise RefusedError at the first failure.

    `call` runs ansible-playbook and returns its exit status.
    """
    planned = _phases(request, rebuild)
    done = [*rebuild.done] if rebuild else []
    git.protect(directory)
    if mode(request, rebuild) is Mode.KEEP_DATA:
        survivors.update_record(request, directory)
    if rebuild:
        STATE.write(directory, STATE.dumps({"snapshot": rebuild.snapshot, "done": done}))
    else:
        (directory / STATE.path).unlink(missing_ok=True)
    messages = []

    def remember(text: str) -> None:
        messages.append(text.strip())
        say(text)

    if run.execute(planned, (), directory, call, remember, done=len(done)):
        raise RefusedError("", f"The restore did not finish.\n{messages[-1]}", changed=True)
    (directory / STATE.path).unlink(missing_ok=True)
    kept = mode(request, rebuild) in (Mode.KEEP_DATA, Mode.KEYS)
    result = "etcd has kept its data" if kept else "the snapshot is restored"
    end = ", and the cluster is verified." if planned[-1].name != "finish" else run.UPGRADE_WAITS
    say(f"\nDONE: {result}{end}")
