# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Write one archive to attach to a bug report."""

from __future__ import annotations

import os
import platform
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any, ClassVar

from ansible import constants as C
from ansible.release import __version__ as core_version
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._evidence import bundle, masking
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import passwords
from ansible_collections.k8n.cluster.plugins.plugin_utils._files import private_file
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import git
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import journal, log

_FACTS = (
    "architecture", "distribution", "distribution_version", "kernel", "memtotal_mb", "processor_vcpus",
    "python_version", "virtualization_type",
)  # fmt: skip


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_evidence/bundle."""

    spec: ClassVar = {name: {"type": "raw", "required": True} for name in ("evidence", "facts")}
    results_of_hosts = ("evidence", "facts")

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = RunView(self, task_vars)
        hosts = {
            host: {
                "groups": view.hostvars[host]["group_names"],
                **_of_host(arguments["facts"][host] or {}, arguments["evidence"][host] or {}),
            }
            for host in arguments["evidence"]
        }
        reports = Settled(view.hostvars[view.hosts[0]]).get("k8n_report_dir") or "reports"
        own_log = journal.Operation.read(journal.own()).log
        logs = log.folder(os.environ.get("K8N_PROGRESS_LOG_DIR"), C.CONFIG_FILE)
        texts = {
            "versions.json": bundle.as_json(_versions(view)),
            "settings.json": bundle.as_json(_settings(view)),
            "hosts.json": bundle.as_json(hosts),
            **dict(bundle.files(view.directory, Path(reports), logs, own_log)),
        }
        top = f"k8n-support-{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}"
        path = Path(reports, f"{top}.tar.gz").absolute()
        mask = masking.of_hosts(self._loader, view.hostvars, view.hosts, passwords.typed().values())
        content, listed = bundle.archive(top, texts, mask)
        if not self._task.check_mode:
            try:
                git.make_private(path.parent)
                private_file.write(path, content)
            except OSError as exc:
                raise RefusedError(
                    "", f"Cannot write {path}: {exc.strerror}. Add -e k8n_report_dir=DIRECTORY."
                ) from exc
        verb = "would be" if self._task.check_mode else "is"
        review = "Secrets are masked, but host names and addresses are not. Review it before you share it."
        say(
            "\n".join(
                ["", "     BYTES  FILE", *listed, "", f"The support bundle {verb} {path}", review]
            )
        )
        return {"changed": True, "path": str(path)}


def _of_host(facts: Mapping[str, Any], evidence: Mapping[str, Any]) -> dict[str, Any]:
    found = facts.get("ansible_facts", {})
    return {
        "system": {name: found.get(f"ansible_{name}") for name in _FACTS}
        if found
        else facts.get("msg"),
        "evidence": evidence.get("records", evidence.get("msg")),
    }


def _versions(view: RunView) -> dict[str, str]:
    try:
        kubespray = collection.read(view.root).version if view.root else "not installed"
    except collection.KubesprayError as exc:
        kubespray = str(exc)
    return {
        "k8n.cluster": str(collection.metadata(Path(__file__).resolve().parents[4]).get("version")),
        "Kubespray": kubespray,
        "ansible-core": core_version,
        "Python": platform.python_version(),
        "control node": platform.platform(),
    }


def _settings(view: RunView) -> object:
    """Return the settings, or why they cannot be read: the bundle must also work if something is broken."""
    try:
        # No digest of a secret is needed, so any key will do. The stored one may be unreadable.
        history = view.history(None, key=b"unused")
    except (collection.KubesprayError, OSError) as exc:
        return str(exc)
    return bundle.settings(history.chosen, view.hosts) if history else "Kubespray is not installed."
