# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Roll back the change in rollback.json from the hosts' backups, without Kubespray. Functions raise StateError."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from ..._checks.commands import playbook
from ..._checks.deployed import drift
from ..._files import private_file
from ..._files.state import operation, rollback
from ..._progress.causes.model import OWN_FAULT
from ..._text.words import some
from ..context import Execution
from . import child, wording

CLUSTER_HOSTS = "k8s_cluster:kube_control_plane:kube_node:etcd:calico_rr"
# A copy of the drift baseline, restored after a rollback. verify overwrites the original before it knows whether the
# cluster is healthy.
_BASELINE = drift.FILE.with_name("hosts.before-change.json")

_CORRECT = Fix("Correct the cause or remove the setting.", [playbook("plan", purpose="Then")])

_FINISH = Fix(
    "The setting counts as applied in part. Remove or correct it: the next plan then applies the inventory's value.",
    [playbook("plan", purpose="Then")],
)


class Outcome(NamedTuple):
    """The result of a rollback. `fix` is empty if everything was restored and the cluster is as healthy as before."""

    headline: str
    lines: Sequence[str]
    fix: str = ""


def fix_for(change: rollback.Change) -> str:
    """Return the advice after a failed change."""
    return OWN_FAULT.fix if OWN_FAULT.meaning in change.cause else _CORRECT


def keep_baseline(folder: Path) -> None:
    (folder / _BASELINE).unlink(missing_ok=True)
    if (folder / drift.FILE).exists():
        private_file.write(folder / _BASELINE, (folder / drift.FILE).read_bytes())


def attempt(folder: Path, names: Collection[str]) -> None:
    """Record the variables that an irreversible step is about to apply, so that a later plan can revert them."""
    with rollback.editing(folder) as record:
        record.attempted = sorted({*record.attempted, *names})


def finish(folder: Path) -> None:
    """Forget a change that has succeeded."""
    rollback.clear(folder)
    (folder / _BASELINE).unlink(missing_ok=True)


def new_findings(result: child.Result, known: Collection[str]) -> list[Mapping[str, Any]]:
    found = result.of("findings").get("", ())
    return [each for each in found if key(each) not in known]


def key(finding: Mapping[str, Any]) -> str:
    return f"{finding['place']} {finding['id']}"


def roll_back(execution: Execution, abandons: bool) -> Outcome:
    """Restore the hosts in reverse order of change, then the API objects, and check the cluster. Safe to repeat.

    If anything is left of the change, its variables are recorded as attempted. `abandons` ends the operation too.
    """
    folder = execution.folder
    with rollback.editing(folder) as record:
        change = record.change or rollback.Change()
        change.state = rollback.ROLLING_BACK
    execution.say(f"\nROLLBACK: {some(reversed(change.touched), 10)}")
    request = {
        "name": change.name,
        "restored": change.touched[::-1],
        "with_objects": change.with_objects,
        "drained": change.drained,
        "gated": CLUSTER_HOSTS,
        "wait": 30 if change.known else 120,
        "test": not change.known,
    }
    result = child.run(execution.call, [child.ROLLBACK], request)
    hosts, objects = result.of("restore_files"), result.of("restore_objects")
    restored: Mapping[str, Any] = next(iter(objects.values()), {})
    lines = wording.restored(hosts, restored)
    missing = [host for host in change.touched if host not in hosts]
    if missing or (change.with_objects and not objects):
        errors = [f"{host}: {text}" for host, text in sorted(result.of("error").items())][:3]
        what = some(missing) if missing else "the API objects"
        return Outcome(
            "ROLLBACK UNFINISHED", [*lines, f"Not restored: {what}.", *errors], _resume(folder)
        )
    if (folder / _BASELINE).exists():
        (folder / _BASELINE).replace(folder / drift.FILE)
    left = wording.not_restored(hosts, restored)
    if not change.with_objects:
        left.append(
            "Not restored: the API objects, because no API server responded before the change."
        )
    if (found := new_findings(result, change.known)) or result.code:
        left += ["The check after the rollback failed.", *wording.findings(found)]
    with rollback.editing(folder) as record:
        record.change = None
        if left:
            record.attempted = sorted({*record.attempted, *change.names})
    if abandons or left:
        operation.abandon(folder)
    if left:
        return Outcome("PARTLY ROLLED BACK", [*lines, *left], _FINISH)
    state = "is as unhealthy as before the change" if change.known else "passed its checks again"
    return Outcome(
        "ROLLED BACK", [*(lines or ["Nothing had changed yet."]), f"The cluster {state}."]
    )


def _resume(folder: Path) -> Fix:
    return Fix(
        "Fix that error, or bring the host back.",
        [
            playbook("apply", purpose="To resume the rollback"),
            on_control_node(["rm", str(folder / rollback.STATE.path)], purpose="To abandon it"),
        ],
    )


def described(headline: str, lines: Sequence[str], fix: str) -> Fix:
    given = Fix(fix)
    return Fix("\n".join([headline, *(f"  {each}" for each in lines), given.text]), given.commands)
