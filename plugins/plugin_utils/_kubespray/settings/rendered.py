# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Render the configuration files that Kubespray writes, so that rules evaluate what a component really gets."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..contract.declared import File
from ..index.parsing import parse, words_of
from .addons import cilium_value
from .files import as_templates
from .values import Values

KUBELET = File.KUBELET_CONFIG
CILIUM = File.CILIUM_VALUES
# The value of a variable that can be evaluated only during the run.
LATER = "k8n-later"
_EXPRESSION = re.compile(r"\{[{%].*?[%}]\}", re.DOTALL)
# Matches the statements in which a placeholder would change the structure of the result.
_BRANCH = re.compile(r"\{%-?\s*(?:if|elif|for)\b.*?%\}", re.DOTALL)


def document(path: Path, values: Values) -> dict[str, Any] | None:
    """Return the YAML mapping that the template renders to, or None if that cannot be predicted."""
    try:
        text = path.read_text(encoding="utf-8")
    except (OSError, ValueError):
        return None
    values = values.resolved()
    # Evaluating vars or hostvars would run every lookup, including those that create Kubespray's credentials.
    names = words_of(" ".join(_EXPRESSION.findall(text))) - {"vars", "hostvars"}
    later = {
        name: LATER for name in names if values.raw(name) is not None and values.get(name) is None
    }
    if later.keys() & words_of(" ".join(_BRANCH.findall(text))):
        return None
    # A leading comment line stops Ansible from converting the result to a dictionary.
    result = values.beside(later).evaluate(as_templates(f"#\n{text}"), escape_backslashes=False)
    # Formatting gives a plain string. The YAML parser rejects Ansible's subclasses of str.
    content = parse(f"{result}\n").get("content")
    return content if isinstance(content, dict) else None


class Cilium:
    """Cilium's effective settings. `base` has the Helm values of Kubespray's template, which the user's override."""

    def __init__(self, values: Values, base: Mapping[str, Any]) -> None:
        self._values, self._base = values, base

    def value(self, key: str) -> Any:
        """Return the Helm value for a dotted key, or None."""
        if (own := cilium_value(self._values, key)) is not None:
            return own
        found: Any = self._base
        for part in key.split("."):
            found = found.get(part) if isinstance(found, Mapping) else None
        return found

    def option(self, name: str, key: str) -> str:
        """Return the agent's option `name` in lower case. The chart sets it from the Helm value `key`."""
        arguments = re.findall(
            rf"--{name}(?:[= ]([\w./:-]*)|(?![\w-]))", str(self.value("extraArgs"))
        )
        given = (
            (arguments[-1] or True) if arguments else None,
            self.value(f"extraConfig.{name}"),
            self.value(key),
        )
        return next((str(each).lower() for each in given if each is not None), "")

    @property
    def protocol(self) -> str:
        """The tunnel protocol, or "" for the chart's default."""
        return self.option("tunnel-protocol", "tunnelProtocol")

    @property
    def routing(self) -> str:
        in_cloud = any(self._values.truth(self.value(f"{each}.enabled")) for each in ("eni", "gke"))
        return self.option("routing-mode", "routingMode") or ("native" if in_cloud else "tunnel")


def cilium_tunnel(values: Values) -> Cilium:
    """Return only Cilium's tunnel settings, for callers that need an answer even if the template cannot be rendered."""
    return Cilium(
        values,
        {
            "tunnelProtocol": values.text("cilium_tunnel_mode"),
            "extraConfig": values.get("cilium_config_extra_vars"),
        },
    )
