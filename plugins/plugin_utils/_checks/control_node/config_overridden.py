# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the keys in ansible.cfg that environment variables override."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, warn

from .config_keys import Known, Setting

# Environment variables that may override ansible.cfg without a warning, because users commonly set them on purpose: a
# virtual environment's collection paths, and output styling.
_FOR_ENVIRONMENT = frozenset(
    {
        "ANSIBLE_COLLECTIONS_PATH",
        "ANSIBLE_FORCE_COLOR",
        "ANSIBLE_HOME",
        "ANSIBLE_NOCOLOR",
        "ANSIBLE_STDOUT_CALLBACK",
    }
)


def overridden(
    settings: Iterable[Setting], entries: Iterable[Known], environ: Mapping[str, str]
) -> list[dict[str, str]]:
    """Return each overridden key with the name of the environment variable that overrides it."""
    by_name: dict[tuple[str, str], list[str]] = {}
    for entry in entries:
        by_name.setdefault((entry.section, entry.key), []).extend(entry.environment)
    return [
        {"section": setting.section, "key": setting.key, "variable": name}
        for setting in settings
        for name in dict.fromkeys(by_name.get((setting.section, setting.key), ()))
        if environ.get(name) not in (None, setting.value)
    ]


def check_overridden(path: Path, overrides: Iterable[Mapping[str, str]]) -> list[Problem]:
    """Return one warning that lists the ansible.cfg keys overridden by environment variables.

    The variables in _FOR_ENVIRONMENT are usually set on purpose, and are left out.
    """
    texts = [
        f"{override['variable']} overrides [{override['section']}] {override['key']}"
        for override in overrides
        if override["variable"] not in _FOR_ENVIRONMENT
    ]
    if not texts:
        return []
    return [
        warn(
            "config_overridden",
            f"Environment variables override settings in {path}: {', '.join(texts)}.",
            "Unset these variables, or remove the keys from the file, so that each setting has one source.",
        )
    ]
