# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Let Kubespray overwrite drift. Planned only on request, and only if no hosts or certificates change."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ..._checks.deployed.drift import KUBEADM_PHASES, NEW, Difference
from ..._text.words import some
from .. import step_runs
from ..context import PlanContext, RunContext
from ..messages import SETTINGS_KEPT, WHOLE_RUN
from ..playbooks import Command
from ..step import Step

# The files in which a Kubespray run repairs drift, because it rewrites them completely. It does not delete extra files,
# or remove extra names from certificates.
_REWRITTEN = {
    "kubelet-config.yaml", "kubelet.env", "config.toml", "haproxy.yml", "nginx-proxy.yml", "programs", *KUBEADM_PHASES,
}  # fmt: skip
# The keys that Kubespray sets in the sysctl file. It leaves other keys alone.
_SYSCTLS = (
    "net.ipv4.ip_forward", "net.ipv4.ip_local_reserved_ports", "net.ipv6.conf.all.forwarding",
    "net.bridge.bridge-nf-call-", "kernel.keys.root_max", "kernel.panic", "vm.overcommit_memory", "vm.panic_on_oom",
)  # fmt: skip


class Repair(Step):
    what = "repair"
    heading = "Repair drift on {}"
    resumes_by_host = True
    is_protected = True
    # Allow this step on a node that is not Ready, because the drift may be the cause.
    needs_ready_hosts = False

    @classmethod
    def amend(cls, steps: list[Step], context: PlanContext) -> list[Step]:
        requested = step(context.changed.repair or {})
        return [requested] if requested and not steps else steps

    def commands(self, context: RunContext) -> Iterator[Command]:
        yield from step_runs.deploy(self)

    def advice(self) -> str:
        return SETTINGS_KEPT


def _is_repairable(difference: Difference) -> bool:
    if difference.change == NEW:
        return bool(difference.name) and difference.file in _REWRITTEN - {"programs"}
    return difference.file in _REWRITTEN or difference.name.startswith(_SYSCTLS)


def step(drifted: Mapping[str, Sequence[Difference]]) -> Step | None:
    """Return the repair step, or None if Kubespray would repair nothing or would fail."""
    found = [(host, each) for host, differences in drifted.items() for each in differences]
    repaired = [(host, each) for host, each in found if _is_repairable(each)]
    if not repaired or any(each.is_lost_component for _host, each in found):
        return None
    effects = [WHOLE_RUN, "Manual edits are overwritten, and the services that read them restart."]
    variables = {}
    if any(each.file in KUBEADM_PHASES for _host, each in repaired):
        variables["upgrade_cluster_setup"] = True
        effects.append("The control plane restarts on all its hosts at once: expect API downtime.")
    if others := [f"{host}: {each}" for host, each in found if not _is_repairable(each)]:
        effects.append(
            f"This step may not repair the following drift, which then becomes the new baseline: {some(others)}."
        )
    return Repair(tuple(dict(repaired)), "cluster", variables, {}, tuple(effects))
