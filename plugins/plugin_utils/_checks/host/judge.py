# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Judge what was found on a host, and say beforehand what is to be found out."""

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
    """A module that judges one subject.

    Where it has THRESHOLDS, they map names, which end in the unit, to defaults. Its function wants(host), if it has
    one, says what the collector of the same name in module_utils/_host is told. USES, if it has that, names other
    collectors whose results it also gets, each under its name.
    """

    @property
    def CHECKS(self) -> tuple[Check, ...]:
        """All that it checks."""

    def judge(self, found: Mapping[str, Any], host: Host, /) -> Iterator[Finding]:
        """found is what the collector returned, with root and container of answer.Answer.

        Its kubeadm is what that collector found, for whom kubeadm's own checks matter.
        """


# Every module of this directory that declares CHECKS. Its collector has the same name.
JUDGES: dict[str, Judge] = {
    module.__name__.rpartition(".")[2]: module for module in declared.modules(directory="host")
}
# By collector, the checks that use its data but are evaluated elsewhere: between hosts or on the control node.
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
    """All that the collectors are to be told of this host.

    off are the ids of checks that are switched off: a collector that only they need has nothing to do.
    """
    left_out = [
        name for name, module in JUDGES.items() if {check.id for check in module.CHECKS} <= off
    ]
    told: dict[str, Any] = {"etcd_member": host.is_etcd_member, "left_out": left_out}
    for module in JUDGES.values():
        if asks := getattr(module, "wants", None):
            # _evaluate() calls it again and reports the exception.
            with contextlib.suppress(Exception):
                told.update(asks(host))
    return told


def judge(answer: Answer | None, host: Host) -> Judged:
    """Every check of JUDGES. answer is what the host's process said; None where no module ran."""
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
    # If this raises, the collector did not get its input, and its empty result must not pass.
    if asks := getattr(module, "wants", None):
        asks(host)
    return module.judge(found, host)


def _collector_failures(answer: Answer) -> Iterator[Finding]:
    """One problem for all collectors that crashed, and one for all that timed out."""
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
    """What was found of one subject, or None and why not."""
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
    """The same, fit to be shown whatever the host put into it."""
    if isinstance(finding, (Unknown, Skipped)):
        return finding._replace(reason=printable(finding.reason))
    message, fix = printable(finding["message"]), printable_fix(fix_of(finding))
    return problem_of(finding["id"], finding["severity"], message, fix)
