# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Warnings for deprecated options and return values of action plugins."""

from __future__ import annotations

from typing import Any

from ansible.utils.display import Display


def warn_option(module: str, option: str, advice: str) -> None:
    """Warn about a deprecated option. Ansible ignores removed_in_version in an action plugin's argument spec."""
    Display().deprecated(
        f"The option {option} of k8n.cluster.{module} is deprecated. {advice}",
        version="1.0.0",
        collection_name="k8n.cluster",
    )


def warn_on_use(value: Any, message: str) -> Any:
    """Tag a return value, so that a template that reads it warns. This needs ansible-core 2.19."""
    try:
        from ansible.module_utils.datatag import deprecate_value
    except ImportError:
        return value
    return deprecate_value(value, message, version="1.0.0", collection_name="k8n.cluster")
