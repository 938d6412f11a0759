# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Let Kubespray overwrite drift. Planned only on request, and only if no hosts or certificates change."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.system_objects import KUBEADM

from ..._checks.deployed import objects
from ..._checks.deployed.drift import DELETED, KUBEADM_PHASES, NEW, Difference
from ..._kubespray.prediction import created
from ..._text.fixes import Caution
from ..._text.words import some
from .. import step_runs
from ..context import PlanContext, RunContext
from ..messages import SETTINGS_KEPT, WHOLE_RUN
from ..playbooks import DEPLOY, Command, extra_vars
from ..step import OPTIONAL, Step

_RUN_PHASES = "k8n.cluster.__internal.kubeadm_phases"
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


@dataclass(frozen=True)
class Repair(Step):
    what = "repair"
    heading = "Repair drift on {}"
    resumes_by_host = True
    is_protected = True
    # Allow this step on a node that is not Ready, because the drift may be the cause.
    needs_ready_hosts = False

    # The phases of kubeadm init that create deleted objects. Kubespray runs them only on a new cluster.
    phases: tuple[str, ...] = field(default=(), metadata=OPTIONAL)

    @classmethod
    def amend(cls, steps: list[Step], context: PlanContext) -> list[Step]:
        requested = step(context.changed.repair or {})
        return [requested] if requested and not steps else steps

    def commands(self, context: RunContext) -> Iterator[Command]:
        for command in step_runs.deploy(self):
            if command[0] == DEPLOY and self.phases:
                yield [_RUN_PHASES, *extra_vars(_k8n_phases=self.phases)]
            yield command

    def advice(self) -> str:
        return SETTINGS_KEPT


def _is_repairable(difference: Difference) -> bool:
    if difference.change == DELETED:
        return True
    if difference.change == NEW:
        return bool(difference.name) and difference.file in _REWRITTEN - {"programs"}
    return difference.file in _REWRITTEN or difference.name.startswith(_SYSCTLS)


def step(drifted: Mapping[str, Sequence[Difference]]) -> Step | None:
    """Return the repair step, or None if Kubespray would repair nothing or would fail."""
    found = [(host, each) for host, differences in drifted.items() for each in differences]
    repaired = [(host, each) for host, each in found if _is_repairable(each)]
    if not repaired or any(each.is_lost_component for _host, each in found):
        return None
    effects = [
        WHOLE_RUN,
        Caution("Manual edits are overwritten, and the services that read them restart."),
    ]
    variables = {}
    deleted = [each for _host, each in repaired if each.change == DELETED]
    phases = {created.phase(each.place): None for each in deleted if each.name.startswith(KUBEADM)}
    if deleted:
        effects.append(
            f"These objects are created again: {some(objects.title(each.place) for each in deleted)}."
        )
    if any(each.file in KUBEADM_PHASES for _host, each in repaired):
        variables["upgrade_cluster_setup"] = True
        effects.append("The control plane restarts on all its hosts at once: expect API downtime.")
    if others := [f"{host}: {each}" for host, each in found if not _is_repairable(each)]:
        effects.append(
            f"This step may not repair the following drift, which then becomes the new baseline: {some(others)}."
        )
    # pylint: disable-next=redundant-keyword-arg  # pylint misses the inherited fields.
    return Repair(
        tuple(dict(repaired)), "cluster", variables, {}, tuple(effects), phases=tuple(phases)
    )
