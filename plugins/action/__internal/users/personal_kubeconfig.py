# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Prepare the request for a personal kubeconfig, and write that kubeconfig."""

from __future__ import annotations

import shlex
from collections.abc import Mapping
from pathlib import Path
from typing import Any, ClassVar

from ansible import constants as C
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit.waiver_variable import (
    readers,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import kubeconfig, personal
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    bulleted,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files import private_file
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import git
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.options import flag
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.addresses import (
    for_clients,
    shared_url,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.shape import fits
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.lines import counted
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import printable


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_cluster_dir/personal. Without `signed`, it makes the request."""

    spec: ClassVar = {"listed": {"type": "raw", "required": True}, "signed": {"type": "raw"}}
    results = ("signed",)
    results_of_hosts = ("listed",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view, listed = RunView(self, task_vars), arguments["listed"]
        # Read the options without facts, which a host could forge.
        get = readers(self, task_vars)(view.control_plane[0])
        given = {
            name: get(name)
            for name in (personal.USER, personal.ROLE, personal.DAYS, personal.REVOKE)
        }
        wanted = personal.Wanted(
            str(given[personal.USER] or ""),
            str(given[personal.ROLE] or "view"),
            30 if given[personal.DAYS] in (None, "") else int(str(given[personal.DAYS])),
            bool(given[personal.REVOKE]) and flag(given, personal.REVOKE),
        )
        host = _responding(listed)
        if mistakes := [*wanted.mistakes(listed[host]["roles"], listed[host]["users"])]:
            number = counted(len(mistakes), "error")
            raise RefusedError(
                bulleted(mistakes), f"{number} to fix, listed above. Nothing changed."
            )
        key_file = Path(C.DEFAULT_LOCAL_TMP, "k8n-user.key")
        if arguments["signed"] is None:
            key, request = personal.new_key(wanted.name)
            private_file.write(key_file, key)
            return {**wanted._asdict(), "host": host, "request": request}
        if wanted.revokes:
            say(
                f"\n{wanted.name} has lost the role. A new kubeconfig for that name would revive the old ones.\n"
            )
            return {}
        path = self._write(view, host, wanted.name, arguments["signed"], key_file.read_bytes())
        say(
            f"\n{wanted.name} has the role {wanted.role} in all namespaces. The kubeconfig expires in "
            f"{counted(wanted.days, 'day')}:\n  export KUBECONFIG={shlex.quote(str(path))}\n"
        )
        return {"changed": True, "path": str(path)}

    def _write(
        self, view: RunView, host: str, user: str, signed: Mapping[str, Any], key: bytes
    ) -> Path:
        directory, variables = view.directory or Path(), Settled(view.hostvars[host])
        port = variables.get("kube_apiserver_port") or 6443
        server = shared_url(variables) or f"https://{for_clients(variables, host)}:{port}"
        # A directory of its own, so that the user "admin" does not replace admin.conf.
        path = directory / "artifacts" / "users" / f"{user}.conf"
        try:
            text = kubeconfig.of_user(deployed.name_of(directory), user, server, signed, key)
            for each in (path.parent.parent, path.parent):
                git.make_private(each)
        except (kubeconfig.KubeconfigError, OSError) as exc:
            raise RefusedError(
                "", f"Cannot write {path} with the answer of {host}: {exc}."
            ) from exc
        self.update(path, text)
        return path


def _responding(listed: Mapping[str, Any]) -> str:
    for host, each in listed.items():
        if fits(each, {"roles": [str], "users": {}}):
            return host
    errors = (f"{host}: {printable((each or {}).get('msg'))}" for host, each in listed.items())
    raise RefusedError(bulleted(errors), "No API server responds. Run k8n.cluster.verify.")
