# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

from __future__ import annotations

import re

from ansible_collections.k8n.cluster.plugins.module_utils._hostname import MAX_NAME

from .._text.outside import show

# An RFC 1123 label, in lower case, as Kubernetes node names require.
_LABEL = r"[a-z0-9](?:[a-z0-9-]*[a-z0-9])?"
_NAME = re.compile(rf"(?=.{{1,{MAX_NAME}}}\Z){_LABEL}(?:\.{_LABEL})*")
_NUMBERS = re.compile(r"[0-9.]+")
# A user name that useradd accepts. It cannot start with "-", so it is never parsed as an option.
_LOGIN = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]*\$?")
# A host with one of these names would be confused with a group or with the control node.
_RESERVED = frozenset({"all", "ungrouped", "etcd", "localhost"})


def is_login(text: str) -> bool:
    """Return whether the text is a valid user name."""
    return _LOGIN.fullmatch(text) is not None


def name_mistake(name: str) -> str:
    """Return an error message with a fix if the host name is invalid, otherwise ""."""
    if name in _RESERVED:
        return f"'{name}' is a reserved name in the inventory; choose another"
    if _NUMBERS.fullmatch(name):
        return f"'{name}' looks like an address, not a name; write for example node-{name}"
    if len(name) > MAX_NAME:
        return (
            f"{show(name)} has {len(name)} characters, but the limit for a node name is"
            f" {MAX_NAME}; shorten it"
        )
    if _NAME.fullmatch(name):
        return ""
    wanted = (
        "RFC 1123 in lower case: labels of letters, digits and '-', with no '-' at either end;"
        f" at most {MAX_NAME} characters in total"
    )
    better = nearest_name(name)
    remedy = f"write {better} ({wanted})" if better else f"expected {wanted}"
    return f"{show(name)} is not a valid host name; {remedy}"


def nearest_name(text: str) -> str:
    """Return the closest valid host name, or "" if there is none."""
    labels = (re.sub(r"[^a-z0-9]+", "-", label).strip("-") for label in text.lower().split("."))
    better = ".".join(label for label in labels if label)
    return better if _NAME.fullmatch(better) else ""
