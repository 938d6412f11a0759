# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Requirements of the API server, the kubelet, the container runtimes and the add-ons."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ..._kubespray.settings.prerequisites import address_range, metallb_ranges
from ..._kubespray.settings.rendered import KUBELET, LATER
from .model import Rule, UnresolvedError, Variables

_SECONDS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600}


def _needs(switch: str, name: str) -> Rule:
    return Rule(
        lambda v: v.on(switch) and not v[name],
        f"{switch} is enabled, but {name} is not set.",
        f"Set {switch}: false. To keep the feature, set {name} instead.",
        "warn",
    )


def _kubelet(v: Variables, key: str, variable: str) -> Any:
    """Return a field of the kubelet's configuration, or None if neither `variable` nor the extra arguments set it.

    The template decides which of the two wins.
    """
    if v[variable] is None and v[f"kubelet_config_extra_args.{key}"] is None:
        return None
    if (value := v.document(KUBELET).get(key)) == LATER:
        raise UnresolvedError(variable)
    return value


def _reserved(scope: str) -> Rule:
    return Rule(
        lambda v: (
            # The first condition avoids rendering the template for most clusters.
            f"{scope}-reserved"
            in f"{v['kubelet_enforce_node_allocatable']} {v['kubelet_config_extra_args']}"
            and f"{scope}-reserved" in (v.document(KUBELET).get("enforceNodeAllocatable") or ())
            and not v.document(KUBELET).get(f"{scope}ReservedCgroup")
        ),
        f"kubelet_enforce_node_allocatable contains {scope}-reserved, but no cgroup is configured for it, so the "
        "kubelet does not start.",
        f"Set {scope}_reserved: true.",
    )


def _seconds(text: str) -> float:
    return sum(
        float(count) * _SECONDS[unit]
        for count, unit in re.findall(r"(\d+(?:\.\d+)?)(ms|[smh])", text)
    )


def _gc_threshold(v: Variables, level: str, default: int) -> int:
    key, variable = f"imageGC{level.title()}ThresholdPercent", f"kubelet_image_gc_{level}_threshold"
    percent = str(_kubelet(v, key, variable))
    return int(percent) if percent.isdecimal() else default


def _anonymous(v: Variables) -> set[bool | None]:
    """Return the settings for anonymous authentication that the API server gets. There may be two, or none."""
    # Kubespray documents this value as the way to omit the flag.
    is_omitted = "undef(" in str(v.values.raw("kube_api_anonymous_auth"))
    given = [v["kube_kubeadm_apiserver_extra_args.anonymous-auth"]]
    if v.on("kube_apiserver_use_authentication_config_file"):
        given.append(v["kube_apiserver_authentication_config_anonymous.enabled"])
    elif not is_omitted:
        given.append(v["kube_api_anonymous_auth"])
    return {v.values.truth(each) for each in given if each is not None}


def _fails_probes(v: Variables) -> bool:
    """Return whether the API server certainly rejects the probes that kubeadm gives it."""
    return _anonymous(v) == {False} and not any(
        "kube-apiserver" in str(each) and "Probe" in str(each)
        for each in v.items("kubeadm_patches")
    )


def _unknown_runtime(v: Variables) -> bool:
    name = v.text("containerd_default_runtime")
    if v.text("container_manager") != "containerd" or name in ("", "runc"):
        return False
    runtimes = [v["containerd_runc_runtime"], *v.items("containerd_additional_runtimes")]
    known = [each.get("name") for each in runtimes if isinstance(each, Mapping)]
    known += ["kata-qemu"] if v.on("kata_containers_enabled") else []
    known += ["runsc"] if v.on("gvisor_enabled") else []
    return name not in known and name not in v.text("containerd_extra_args")


def _other_cgroup_driver(v: Variables) -> str:
    own, runtime = v.text("kubelet_cgroup_driver"), ""
    if own and v.text("container_manager") == "containerd":
        runtime = "systemd" if v.on("containerd_use_systemd_cgroup") else "cgroupfs"
    elif own and v.text("container_manager") == "docker":
        runtime = v.text("docker_cgroup_driver")
    return "" if runtime == own else runtime


def _unknown_pools(v: Variables) -> str:
    pools = v["metallb_config.address_pools"]
    if not isinstance(pools, Mapping):
        return ""
    return ", ".join(
        name for name in map(str, v.items("metallb_config.layer2")) if name not in pools
    )


def _pool_conflict(v: Variables) -> str:
    names = ("loadbalancer_apiserver.address", "kube_pods_subnet", "kube_service_addresses")
    for text in metallb_ranges(v["metallb_config"]):
        for name in names:
            pool, other = address_range(text), address_range(v.text(name))
            if pool and other and pool[0] <= other[1] and other[0] <= pool[1]:
                return f"{text} overlaps {name} ({v.text(name)})"
    return ""


def _classes_without_directories(v: Variables) -> str:
    """Return the local storage classes that lack a required key. Kubespray 2.32 renamed the keys."""
    name = "local_volume_provisioner_storage_classes"
    # Earlier releases have no such variable.
    if not v[f"{name}_default"] or not isinstance(v[name], Mapping):
        return ""
    return ", ".join(
        str(key)
        for key, entry in v[name].items()
        if not (isinstance(entry, Mapping) and {"hostDir", "mountDir"} <= entry.keys())
    )


RULES = (
    _needs("kube_oidc_auth", "kube_oidc_url"),
    _needs("kube_oidc_auth", "kube_oidc_client_id"),
    Rule(
        lambda v: (
            "Webhook" in v.items("authorization_modes")
            and not (
                v.on("kube_webhook_authorization")
                or v.on("kube_apiserver_use_authorization_config_file")
                or v["kube_kubeadm_apiserver_extra_args.authorization-webhook-config-file"]
            )
        ),
        "authorization_modes contains Webhook, but no webhook is configured, so the API server does not start.",
        "Enable kube_webhook_authorization and set kube_webhook_authorization_url, or remove the mode.",
    ),
    Rule(
        lambda v: (
            "EventRateLimit" in v.items("kube_apiserver_enable_admission_plugins")
            and not (
                v.on("kube_apiserver_admission_control_config_file")
                and v["kube_apiserver_admission_event_rate_limits"]
            )
            and not v["kube_kubeadm_apiserver_extra_args.admission-control-config-file"]
        ),
        "The EventRateLimit admission plugin has no limits configured, so the API server does not start.",
        "Enable kube_apiserver_admission_control_config_file and define kube_apiserver_admission_event_rate_limits.",
    ),
    Rule(
        lambda v: (
            v.on("kube_pod_security_use_default")
            and not (
                v.on("kube_apiserver_admission_control_config_file")
                and "PodSecurity" in v.items("kube_apiserver_enable_admission_plugins")
            )
        ),
        "kube_pod_security_use_default has no effect, because the API server has no PodSecurity configuration.",
        "Enable kube_apiserver_admission_control_config_file, and add PodSecurity to "
        "kube_apiserver_enable_admission_plugins.",
        "warn",
    ),
    Rule(
        lambda v: "PodSecurityPolicy" in v.items("kube_apiserver_enable_admission_plugins"),
        "Kubernetes 1.25 removed the PodSecurityPolicy admission plugin, so the API server does not start.",
        "Replace it with PodSecurity in kube_apiserver_enable_admission_plugins.",
    ),
    Rule(
        _fails_probes,
        "Anonymous authentication is off, so the API server rejects its own health probes and never becomes ready.",
        "Set kube_api_anonymous_auth: true. Remove any other setting that turns it off. To restrict anonymous users, "
        "use remove_anonymous_access.",
    ),
    Rule(
        lambda v: False in _anonymous(v) and not _fails_probes(v),
        "If anonymous authentication is off, the API server rejects Kubespray's requests to /healthz and discovery "
        "requests from kubeadm join.",
        "Keep it on. To restrict anonymous users, use remove_anonymous_access.",
        "warn",
    ),
    _reserved("kube"),
    _reserved("system"),
    Rule(
        lambda v: (
            _seconds(v.text("kubelet_shutdown_grace_period_critical_pods"))
            > _seconds(v.text("kubelet_shutdown_grace_period"))
        ),
        "kubelet_shutdown_grace_period_critical_pods (<kubelet_shutdown_grace_period_critical_pods>) exceeds "
        "kubelet_shutdown_grace_period (<kubelet_shutdown_grace_period>), so the kubelet does not start.",
        "Set kubelet_shutdown_grace_period_critical_pods: <kubelet_shutdown_grace_period>.",
    ),
    Rule(
        lambda v: _gc_threshold(v, "low", 80) >= _gc_threshold(v, "high", 85),
        "kubelet_image_gc_low_threshold (default 80) is not below kubelet_image_gc_high_threshold (default 85), so the "
        "kubelet does not start.",
        "Lower kubelet_image_gc_low_threshold.",
    ),
    Rule(
        _other_cgroup_driver,
        "kubelet_cgroup_driver is <kubelet_cgroup_driver>, but <container_manager> uses <found>. They must match.",
        "Set kubelet_cgroup_driver: <found>.",
        "warn",
    ),
    Rule(
        _unknown_runtime,
        "containerd_default_runtime (<containerd_default_runtime>) is not a configured runtime, so no pod can start.",
        "Add it to containerd_additional_runtimes, or remove containerd_default_runtime.",
    ),
    Rule(
        lambda v: (
            v.on("metrics_server_enabled", "metrics_server_host_network")
            and v.text("metrics_server_container_port") in ("", "10250")
        ),
        "metrics-server uses the host network and port 10250, which belongs to the kubelet.",
        "Set metrics_server_container_port: 4443.",
    ),
    Rule(
        lambda v: (
            v.on("metrics_server_enabled")
            and v["metrics_server_kubelet_insecure_tls"] is False
            and not v.on("kubelet_rotate_server_certificates")
        ),
        "metrics-server verifies the kubelets' serving certificates, but they are self-signed.",
        "Set kubelet_rotate_server_certificates: true.",
        "warn",
    ),
    Rule(
        lambda v: v.on("metallb_enabled") and not v["metallb_config.address_pools"],
        "MetalLB has no address pool, so LoadBalancer Services stay pending until you create one.",
        "Define address_pools in metallb_config.",
        "warn",
    ),
    Rule(
        lambda v: (
            v.on("metallb_enabled")
            and ", ".join(
                each
                for each in metallb_ranges(v["metallb_config"])
                if not (address_range(each) and re.search("[-/]", each))
            )
        ),
        "metallb_config has an invalid address pool: <found>.",
        "Give each entry of address_pools an ip_range list of CIDRs, or of ranges such as 192.0.2.10-192.0.2.20.",
    ),
    Rule(
        lambda v: v.on("metallb_enabled") and _unknown_pools(v),
        "metallb_config.layer2 announces pools that are not in address_pools: <found>.",
        "Correct the pool names in metallb_config.",
        "warn",
    ),
    Rule(
        lambda v: v.on("metallb_enabled") and _pool_conflict(v),
        "The MetalLB range <found>, so a Service can take over an address that is in use.",
        "Use only free addresses in metallb_config.address_pools.",
        "warn",
    ),
    Rule(
        lambda v: v.on("local_volume_provisioner_enabled") and _classes_without_directories(v),
        "These entries of local_volume_provisioner_storage_classes lack hostDir or mountDir: <found>.",
        "Write the keys of each entry in camel case, such as hostDir instead of host_dir.",
    ),
)
