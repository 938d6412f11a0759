# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Refuse setting changes that endanger stored data or cluster access, unless the user confirms them by name."""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from .._checks.deployed.shape import fits
from .._checks.settings.live import storage
from .._kubespray.settings.history import History
from .._text.outside import address, printable
from .messages import Refusal
from .model import Plan
from .options import CONFIRM
from .risks import api_risks
from .risks.api_risks import LOCKED_OUT, Risk
from .run_view import RunView

_NOT_MOVED = "Kubespray does not move the existing data."
_RECREATED = "If the registry's PersistentVolumeClaim cannot be updated, Kubespray deletes it with the stored images."
_OUT_OF_SIGHT = "The cluster would lose that value."
_DETECTED = ("calico_datastore", "etcd")
_CLAIM = ("registry_disk_size", "registry_storage_access_mode", "registry_storage_class")
# The variables that select where data is stored, so that changing one leaves the existing data behind. Each maps to the
# (variable, value) condition under which it applies, or to None if it always does.
_STORAGE: dict[str, tuple[str, object] | None] = {
    "calico_datastore": ("kube_network_plugin", "calico"),
    "cilium_identity_allocation_mode": ("kube_network_plugin", "cilium"),
    "containerd_snapshotter": ("container_manager", "containerd"),
    "crio_root": ("container_manager", "crio"),
    "docker_daemon_graph": ("container_manager", "docker"),
    "etcd_events_data_dir": ("etcd_events_cluster_setup", True),
    **dict.fromkeys(_CLAIM, ("registry_enabled", True)),
    "etcd_cert_dir": None,
    "etcd_config_dir": None,
    "kube_cert_dir": None,
}
_KUBE_VIP, _VIP_API, _VIP_SERVICES = (
    "kube_vip_enabled",
    "kube_vip_controlplane_enabled",
    "kube_vip_services_enabled",
)
_KUBE_VIP_SWITCHES = (_VIP_API, _VIP_SERVICES, "kube_vip_arp_enabled", "kube_vip_bgp_enabled")
# Variables that control API access. Setting one for the first time, or extending its list, is safe.
_ACCESS = (
    "apiserver_loadbalancer_domain_name", "loadbalancer_apiserver", "kube_vip_address",
    "supplementary_addresses_in_ssl_keys", "kube_apiserver_authentication_config_jwt",
    "kube_apiserver_authorization_config_authorizers", "kube_webhook_token_auth_url", "kube_webhook_authorization_url",
)  # fmt: skip


def risks_of(
    view: RunView,
    states: Mapping[str, Any],
    history: History | None,
    deletes_leftovers: bool = True,
) -> list[Risk]:
    """Return the risky changes that the installed Kubespray would make. Raises KubesprayError.

    `states` maps hosts to their kubeadm_state results.
    """
    control_plane = view.control_plane
    answers = {
        host: states[host] for host in control_plane if isinstance(states.get(host), Mapping)
    }
    live = {
        host: each["api_server"]
        for host, each in answers.items()
        if fits(each.get("api_server"), api_risks.SHAPE)
    }
    # If no control plane is installed, ignore the risks from settings.json: it describes a cluster that no longer
    # exists, for example because the hosts were reinstalled.
    fresh = not live and all(answers.get(host, {}).get("ran") is False for host in control_plane)
    risks = [*recorded(history, bool(live), deletes_leftovers)] if history and not fresh else []
    if live and view.root:
        for host, server in live.items():
            risks += api_risks.find(server, view.variables.of_host(host))
    if history:
        risks = _observed(
            risks, history, {host: answers[host] for host in live if host in history.digests}
        )
    return [*dict.fromkeys(risks)]


def out_of_sight(history: History, names: Collection[str]) -> list[Risk]:
    """Return a risk for each of these changed variables whose source this run lacks."""
    return [
        Risk(name, f"it was set in {source}, which this run lacks", _OUT_OF_SIGHT)
        for name, source in history.out_of_sight().items()
        if name in names
    ]


def unread(control_plane: Sequence[str], states: Mapping[str, Any]) -> list[str]:
    """Return the control plane hosts on which kubeadm_state failed, or nothing if another host shows its API server."""
    results = {
        host: states[host] for host in control_plane if isinstance(states.get(host), Mapping)
    }
    if any(fits(each.get("api_server"), api_risks.SHAPE) for each in results.values()):
        return []
    return [host for host, each in results.items() if each.get("failed") or each.get("unreachable")]


def _observed(risks: Sequence[Risk], history: History, states: Mapping[str, Any]) -> list[Risk]:
    """Correct the storage risks found in settings.json with the values that control plane hosts actually use.

    A risk from settings.json is dropped only if the inventory gives every host the value that is in use.
    """
    found = [*risks]
    for host, state in states.items():
        values = history.values(host)
        wanted = {
            name: values.text(name)
            for name, when in _STORAGE.items()
            if when and values.get(when[0]) == when[1]
        }
        for name, value in storage(state, wanted).items():
            if value == wanted[name]:
                if all(
                    history.values(each).raw(name) == values.raw(name) for each in history.digests
                ):
                    found = [risk for risk in found if risk.variable != name or risk.is_observed]
            # Kubespray itself detects Calico's etcd datastore on existing hosts, so that case is no risk.
            elif (name, value) != _DETECTED and not any(
                risk.variable == name and risk.is_observed for risk in found
            ):
                found = [risk for risk in found if risk.variable != name]
                found.append(
                    Risk(name, f"{host} uses {value}, and would get {wanted[name]}", _NOT_MOVED)
                )
    return found


def of_new_hosts(
    history: History, states: Mapping[str, Any], hosts: Sequence[str]
) -> Iterator[Refusal]:
    """Refuse new hosts that would use the wrong Calico datastore: Kubespray cannot detect it on a blank host."""
    name, value = _DETECTED
    if any(storage(state, {name: value}) == {name: value} for state in states.values()) and any(
        history.values(host).get("kube_network_plugin") == "calico"
        and history.values(host).get(name) != value
        for host in hosts
    ):
        yield (
            "Calico stores its data in etcd, but new hosts would use Kubernetes.",
            f"Set {name}: {value}.",
        )


def recorded(
    history: History, api_server_seen: bool, deletes_leftovers: bool = True
) -> Iterator[Risk]:
    """Yield the risks found by comparing with settings.json.

    If no API server could be read, this also covers the API server's settings.
    """
    for name, hosts in history.changed(history.recorded.hosts).items():
        if name in _STORAGE:
            when, consequence = _STORAGE[name], _RECREATED if name in _CLAIM else _NOT_MOVED
            # Skip the registry's PersistentVolumeClaim variables if registry_storage_class was unset, because no claim
            # exists then.
            hosts = [
                host
                for host in hosts
                if name not in _CLAIM or _CLAIM[2] in history.recorded.hosts[host]
            ]
            hosts = [
                host for host in hosts if not when or history.values(host).get(when[0]) == when[1]
            ]
        elif name in _ACCESS:
            hosts, consequence = (
                [host for host in hosts if not _only_adds(history, name, host)],
                LOCKED_OUT,
            )
        elif name in _KUBE_VIP_SWITCHES or (name == _KUBE_VIP and deletes_leftovers):
            users = {
                host: found for host in hosts if (found := _needs_kube_vip(history, name, host))
            }
            hosts, consequence = (
                [*users],
                f"kube-vip would stop serving {next(iter(users.values()), '')}.",
            )
        elif name in api_risks.SWITCHES.values() and not api_server_seen:
            hosts = [host for host in hosts if api_risks.is_off(history.values(host), name)]
            consequence = api_risks.UNREADABLE if name == "kube_encrypt_secret_data" else LOCKED_OUT
        else:
            continue
        if hosts:
            change = next(history.describe(name, hosts), "").partition(": ")[2]
            yield Risk(name, change, consequence, is_observed=False)


def _needs_kube_vip(history: History, name: str, host: str) -> str:
    """Describe the addresses that kube-vip stops serving if variable `name` is disabled, or return ""."""

    def old(variable: str) -> Any:
        if history.recorded.hosts[host].get(variable) == history.digests[host].get(variable):
            return history.values(host).get(variable)
        try:
            return json.loads(history.old_value(variable, host) or "")
        except ValueError:
            return variable in history.recorded.hosts[host]

    if not (old(_KUBE_VIP) and old(name)) or history.values(host).flag(name):
        return ""
    balancer = old("loadbalancer_apiserver")
    # The API no longer depends on kube-vip only if the load balancer's address and kube_vip_address are two different
    # IP addresses. A DNS name may resolve to kube-vip's address, and without a load balancer, kubeconfig files may use
    # it.
    endpoints = [
        str(balancer.get("address")) if isinstance(balancer, Mapping) else "",
        str(old("kube_vip_address")),
    ]
    has_moved = all(map(address, endpoints)) and endpoints[0] != endpoints[1]
    served = {
        "the API address": old(_VIP_API) and name != _VIP_SERVICES and not has_moved,
        "the addresses of LoadBalancer Services": old(_VIP_SERVICES) and name != _VIP_API,
    }
    return " and ".join(what for what, is_lost in served.items() if is_lost)


def _only_adds(history: History, name: str, host: str) -> bool:
    if name not in history.recorded.hosts[host]:
        return True
    try:
        old = json.loads(history.old_value(name, host) or "")
    except ValueError:
        return False
    new = history.values(host).get(name)
    return not old or (
        isinstance(old, list) and isinstance(new, list) and all(each in new for each in old)
    )


def refusals(risks: Sequence[Risk], confirmed: Collection[str]) -> list[Refusal]:
    """Return a refusal for each risk that the user has not confirmed."""
    names = ",".join(dict.fromkeys(risk.variable for risk in risks))
    anyway = f"To make the change anyway, add: -e {CONFIRM}={names}"
    unseen = "Pass that option again, or get that file. Settings in committed group_vars cannot be left out."
    return [
        (
            _sentence(risk),
            f"{unseen if risk.consequence == _OUT_OF_SIGHT else 'Restore the value that the cluster uses.'} {anyway}",
        )
        for risk in risks
        if risk.variable not in confirmed
    ]


def confirmations(risks: Sequence[Risk], confirmed: Collection[str]) -> list[str]:
    """Return an output line for each risk that the user has confirmed."""
    return [
        f"\nCONFIRMED: {printable(_sentence(risk))}" for risk in risks if risk.variable in confirmed
    ]


def _sentence(risk: Risk) -> str:
    source = (
        ""
        if risk.is_observed
        else " The old value is the recorded one; it was not observed on a host."
    )
    return f"{risk.variable}: {risk.change}. {risk.consequence}{source}"


def restrict(plan: Plan, refused: Sequence[Refusal]) -> Plan:
    """Add the refusals to the plan. If there are any, and a step runs Kubespray on the control plane, drop all steps.

    The guard in k8n.cluster.kubespray would refuse that step anyway.
    """
    guarded = any(
        not step.is_ours and (step.control_plane or step.configures_cluster) for step in plan.steps
    )
    return plan._replace(
        steps=() if refused and guarded else plan.steps, refused=(*plan.refused, *refused)
    )
