# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check the cluster's variables against the requirements that Kubespray does not assert itself."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import problem_of

from ..._kubespray.settings.values import Values
from ..._text.outside import OutsideError, printable
from ..._text.secrets import without_url_secrets
from ..isolation import isolated
from ..model import Finding, Judged, Unknown
from . import api_endpoint, components, dns, feature_gates, formats, networking
from .model import CHECKS, Rule, UnresolvedError, Variables

TABLES = {
    "setting_invalid": formats.RULES,
    "api_endpoint_misconfigured": api_endpoint.RULES,
    "dns_misconfigured": dns.RULES,
    "network_misconfigured": networking.RULES,
    "component_misconfigured": (*components.RULES, *feature_gates.RULES),
    "api_address_missing": api_endpoint.MISSING,
}
_PLACEHOLDER = re.compile(r"<([\w.]+)>")
_MAX_SHOWN = 120


def judge(values: Values, misshapen: Iterable[Finding] = (), root: Path | None = None) -> Judged:
    """Apply all rules to `values`, the variables of the first control plane host.

    `misshapen` holds findings about variables of the wrong type, which are merged into the result. `root` is
    Kubespray's directory.
    """
    variables = Variables(values, root)
    findings: list[Finding] = []
    for check, rules in TABLES.items():
        for rule in rules:
            found = isolated(check, _apply, check, rule, variables)
            findings += [each for each in found if each not in findings]
    # Drop a wrong-type finding if a rule already reported the variable, because the rule's fix is more specific.
    named = " ".join(each["message"] for each in findings if isinstance(each, dict))
    findings += (
        each
        for each in misshapen
        if not isinstance(each, dict) or each["message"].split()[0] not in named
    )
    return Judged().add(CHECKS, findings)


def _apply(check: str, rule: Rule, variables: Variables) -> Iterator[Finding]:
    def shown(match: re.Match[str]) -> str:
        value = str(found) if match[1] == "found" else variables.text(match[1])
        return printable(without_url_secrets(value), _MAX_SHOWN)

    try:
        if found := rule.violated(variables):
            message, fix = (_PLACEHOLDER.sub(shown, text) for text in (rule.message, rule.fix))
            yield problem_of(check, rule.severity, message, fix)
    except UnresolvedError as exc:
        yield Unknown(check, str(exc))
    except OutsideError as exc:
        yield Unknown(check, f"A variable has {exc}.")
