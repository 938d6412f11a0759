# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Restore a cluster from a snapshot."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any, ClassVar

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars
from ansible_collections.k8n.cluster.plugins.module_utils._host import files
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.settled import Settled
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import situation
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings.wanted import wanted_by
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import (
    attempt,
    runs,
    streams,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.child import StoppedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.parent import Parent
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state import operation
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed, groups, roles
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import options, reset, text
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.recovery.restore import (
    model,
    refusals,
    run,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.installed import parse

display = Display()
_DATA = "k8n_restore_data"


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle/recovery/restore."""

    spec: ClassVar = {
        "snapshot": {"type": "raw", "required": True},
        "probes": {"type": "raw", "required": True},
        "settings": {"type": "raw", "required": True},
    }
    results = ("snapshot", "settings")
    results_of_hosts = ("probes",)

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        request = _request(arguments, task_vars["groups"], task_vars["hostvars"])
        directory = Path(str(task_vars["hostvars"][request.control_plane[0]]["inventory_dir"]))
        extra = load_extra_vars(self._loader)
        now = situation.of_run(task_vars["groups"], task_vars["hostvars"], request.probes)
        request = request._replace(
            lost=now.diagnosis.lost,
            kubelets=now.hosts.kubelets,
            record=now.record,
            replaces_data=options.flag(
                {_DATA: self._templar.template(task_vars.get(_DATA, True))}, _DATA
            ),
            confirmed=options.read(extra, {}).confirmed,
        )
        if now.fix:
            say(f"\nDIAGNOSIS: {now.message}")
        rebuild = model.rebuild_progress(request, model.STATE.read(directory))
        if refused := [*refusals.find(request, rebuild)]:
            raise RefusedError(
                "\n".join(text.refusals(refused)), "The restore was refused. Nothing changed."
            )
        name = deployed.name_of(directory)
        streams.say("\n".join(run.describe(name, request, rebuild)))
        streams.say(f"\n{reset.identity(directory, [*request.probes])}")
        if not self._task.check_mode:
            parent = Parent(self._loader, self._task)
            # Accept the confirmation only as an extra variable: in group_vars it would confirm every run.
            run.confirm(name, parent.extra_vars.get(run.VARIABLE), display)
            call = runs.caller(parent, "k8n.cluster.restore", directory)
            try:
                with attempt.recorded(directory, operation.RESTORE):
                    run.execute(request, rebuild, directory, call, runs.announce)
            except StoppedError as exc:
                raise RefusedError("", runs.INTERRUPTED, changed=True) from exc
        return {"changed": True, "rebuild": rebuild is not None}


def _request(
    arguments: Mapping[str, Any], inventory: Mapping[str, Any], hostvars: Mapping[str, Any]
) -> model.Request:
    wanted = wanted_by(inventory, {}, arguments["settings"])
    if "cluster_name" not in wanted.settings:
        raise RefusedError(
            "", "Cannot evaluate Kubespray's settings. Run k8n.cluster.preflight to see why."
        )
    control_plane = [*inventory[roles.CONTROL_PLANE]]
    variables = Settled(hostvars[control_plane[0]])
    encrypts = boolean(variables.get("kube_encrypt_secret_data", False), strict=False)
    credentials = (
        variables.get("credentials_dir") or f"{variables.get('inventory_dir')}/credentials"
    )
    stored = files.text(f"{credentials}/kube_encrypt_token.creds") or ""
    return model.Request(
        arguments["snapshot"],
        {host: _probe(arguments["probes"].get(host) or {}) for host in groups.hosts(inventory)},
        control_plane,
        roles.etcd_members(inventory, hostvars),
        {**wanted.settings, "kubernetes": wanted.kubernetes},
        variables.get("kube_encryption_algorithm", "secretbox") if encrypts else None,
        token=str(variables.get("kube_encrypt_token") or stored.partition(" salt=")[0].strip()),
        kubespray=wanted.kubespray,
    )


def _probe(result: Mapping[str, Any]) -> Mapping[str, Any] | None:
    return result if parse(result) and isinstance(result.get("free_bytes"), int) else None
