# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run the per-host checks.

For each check module here, a "collector" of the same name in module_utils/_host gathers data on the host. This module
builds the collectors' input, and passes their data to the check modules.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from collections.abc import Set as AbstractSet
from typing import Any, Protocol

from ansible_collections.k8n.cluster.plugins.module_utils._host import failures
from ansible_collections.k8n.cluster.plugins.module_utils._problems import fix_of, problem_of

from ..._text.fixes import printable_fix
from ..._text.outside import printable
from .. import declared
from ..isolation import crashed, isolated, timed_out
from ..model import Check, Finding, Host, Judged, Skipped, Unknown
from ..reasons import NOT_RUN
from .answer import Answer


class Judge(Protocol):
    """The interface of a check module in this directory.

    It evaluates the data that its collector, the module of the same name in module_utils/_host, gathers on a host.
    Optional members: THRESHOLDS maps threshold names (which end in their unit) to defaults. wants(host) returns the
    collector's input. USES names other collectors whose results the module also receives, each under its name.
    """

    @property
    def CHECKS(self) -> tuple[Check, ...]:
        """The checks that the module evaluates."""

    def judge(self, found: Mapping[str, Any], host: Host, /) -> Iterator[Finding]:
        """Yield the findings for `found`, the data that this module's collector gathered on the host.

        `found` also has the keys "root" and "container" (see answer.Answer), and "kubeadm" with the data of the kubeadm
        collector.
        """


# Every module in this directory that declares CHECKS, keyed by its name, which is also its collector's name.
JUDGES: dict[str, Judge] = {
    module.__name__.rpartition(".")[2]: module for module in declared.modules(directory="host")
}
# Maps a module in module_utils/_host to the checks that use its data but are evaluated elsewhere: between hosts or on
# the control node. They are named as affected if that module crashes or times out.
_OTHER_CHECKS = {
    "identity": (
        "hostname_duplicate",
        "machine_id_duplicate",
        "product_uuid_duplicate",
        "mac_duplicate",
        "host_key_duplicate",
    ),
    "installed": ("cluster_needs_recovery",),
    "network": ("pod_network_overlap", "service_network_overlap", "ip_not_set", "ip_duplicate"),
    "sshd": ("sshd_max_sessions", "sshd_max_startups"),
}


def wants(host: Host, off: AbstractSet[str] = frozenset()) -> dict[str, Any]:
    """Return the combined input for the collectors in module_utils/_host, which gather data on this host.

    `off` has the ids of disabled checks. A collector is skipped if all of its checks are disabled.
    """
    left_out = [
        name for name, module in JUDGES.items() if {check.id for check in module.CHECKS} <= off
    ]
    told: dict[str, Any] = {"etcd_member": host.is_etcd_member, "left_out": left_out}
    for module in JUDGES.values():
        if asks := getattr(module, "wants", None):
            # Ignore an exception for now: _evaluate() calls the module's wants() again and reports it then.
            with contextlib.suppress(Exception):
                told.update(asks(host))
    return told


def judge(answer: Answer | None, host: Host) -> Judged:
    """Evaluate every check in JUDGES. `answer` is the host's response, or None if no module could run there."""
    judged = Judged()
    for name, module in JUDGES.items():
        found, reason = _subject(answer, name)
        if found is None:
            findings: list[Finding] = [Unknown(check.id, reason) for check in module.CHECKS]
        else:
            findings = list(isolated(module.CHECKS, _evaluate, module, found, host))
        judged.add(module.CHECKS, map(_shown, findings))
    if answer is not None:
        judged.add((), _collector_failures(answer))
    return judged


def _evaluate(module: Judge, found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    # Call wants() again only to see whether it raises. If it does, the host never got this module's input, and the
    # resulting empty data must not count as a passed check.
    if asks := getattr(module, "wants", None):
        asks(host)
    return module.judge(found, host)


def _collector_failures(answer: Answer) -> Iterator[Finding]:
    """Yield one problem for all collectors that crashed, and one for all that timed out."""
    for prefix, report in ((failures.CRASH, crashed), (failures.TIMEOUT, timed_out)):
        ids: list[str] = []
        details: dict[str, None] = {}
        for name in {**JUDGES, **_OTHER_CHECKS}:
            reason = answer.failed.get(name) or answer.failed.get("") or ""
            if reason.startswith(prefix):
                ids += [check.id for check in JUDGES[name].CHECKS] if name in JUDGES else []
                ids += _OTHER_CHECKS.get(name, ())
                details[reason[len(prefix) :]] = None
        if ids:
            *_unknown, problem = report(ids, printable("; ".join(details)))
            yield problem


def _subject(answer: Answer | None, name: str) -> tuple[dict[str, Any] | None, str]:
    """Return (data, "") for the named collector, or (None, reason) if it returned no data."""
    if answer is None:
        return None, NOT_RUN
    subject = answer.found.get(name)
    if subject is not None:
        common = {"root": answer.root, "container": answer.container}
        used = ("kubeadm", *getattr(JUDGES[name], "USES", ()))
        return {**subject, **common, **{other: answer.found.get(other) for other in used}}, ""
    said = answer.failed.get(name) or answer.failed.get("") or "nothing was returned"
    if said.startswith((failures.CRASH, failures.TIMEOUT)):
        return None, f"{said}."
    return None, f"The check could not collect its data on the host: {said.rstrip('.')}."


def _shown(finding: Finding) -> Finding:
    """Return the finding with its text made printable, because the text may contain data from the host."""
    if isinstance(finding, (Unknown, Skipped)):
        return finding._replace(reason=printable(finding.reason))
    message, fix = printable(finding["message"]), printable_fix(fix_of(finding))
    return problem_of(finding["id"], finding["severity"], message, fix)
