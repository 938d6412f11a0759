# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Decide which setting values may be printed and committed. If in doubt, a value is hidden."""

from __future__ import annotations

import json
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._secret_names import BROAD

from ..._text import secrets
from ..._text.outside import show
from .chosen import Chosen, is_secret
from .unread import words_of_templates

_MAX_LENGTH = 2000
# A template that uses one of these names can read arbitrary data.
_INDIRECT = frozenset({"lookup", "query", "q", "vars", "hostvars", "unvault"})


def references(chosen: Chosen, host: str, raw: object) -> dict[str, Any]:
    """Map each name that the templates in `raw` use, directly or indirectly, to its unrendered value."""
    found: dict[str, Any] = {}
    pending = [raw]
    while pending:
        for word in words_of_templates({"": pending.pop()}):
            if word not in found:
                found[word] = None if word in _INDIRECT else chosen.values(host).raw(word)
                pending.append(found[word])
    return found


def value(chosen: Chosen, host: str, name: str, default: bool = False) -> str | None:
    """The value of a variable, or its default, as JSON. None if it must be hidden."""
    raw = chosen.default(name) if default else chosen.values(host).raw(name)
    if raw is None or isinstance(raw, bool):
        return json.dumps(raw)
    used = references(chosen, host, raw)
    if (
        is_secret(name, raw)
        or _INDIRECT & used.keys()
        or any(is_secret(*each) for each in used.items())
    ):
        return None
    sources = (chosen.source(host, each) for each in (used if default else (name, *used)))
    if any(source and not source.plain for source in sources):
        return None
    result = chosen.values(host).evaluate(raw)
    if result is None or is_secret(name, result):
        # Fall back to the unrendered template, for example if rendering needs facts.
        result = raw
    try:
        text = json.dumps(result, default=show, ensure_ascii=False)
    except (TypeError, ValueError):
        return None
    if directory := chosen.values(host).raw("inventory_dir"):
        # Replace the absolute path, so that the text is the same in every clone.
        text = text.replace(f"{directory}/", "{{ inventory_dir }}/")
    # Search the variable names and the value for signs of a secret. Leave out the quoted string "secrets", which is
    # just the name of the Kubernetes resource.
    words = " ".join(
        [name, *(each for each in used if used[each] is not None), text.replace('"secrets"', "")]
    )
    if len(text) > _MAX_LENGTH or BROAD.search(words):
        return None
    return text if secrets.masked(text) == text else None
