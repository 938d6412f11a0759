# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the running components have the security settings of the inventory."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.settings import is_exact
from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn

from ..._live.shape import SETTINGS, fits
from ..commands import playbook
from ..model import Finding, Skipped, Unknown
from .model import Cluster, deployed, listed

HOST_CHECKS = (
    deployed("hardening_not_in_effect", "the components run with the security settings", "warn"),
)
CLUSTER_CHECKS = ()
CHECKS = HOST_CHECKS
_ID = CHECKS[0].id
_API, _MANAGER, _SCHEDULER = "kube-apiserver", "kube-controller-manager", "kube-scheduler"
_SERVERS, _KUBELET = (_API, _MANAGER, _SCHEDULER), "kubelet"
_ANONYMOUS = "remove_anonymous_access"
# The variables that only switch a flag on.
_SWITCHES = {
    "kubernetes_audit": {_API: "--audit-log-path"},
    "kube_encrypt_secret_data": {_API: "--encryption-provider-config"},
    "kube_apiserver_admission_control_config_file": {_API: "--admission-control-config-file"},
}
# The variables whose value each component gets, and under which name.
_VALUES = {
    "kube_profiling": dict.fromkeys(_SERVERS, "--profiling"),
    "tls_min_version": {**dict.fromkeys(_SERVERS, "--tls-min-version"), _KUBELET: "tlsMinVersion"},
    "tls_cipher_suites": {
        **dict.fromkeys(_SERVERS, "--tls-cipher-suites"),
        _KUBELET: "tlsCipherSuites",
    },
    "kube_apiserver_enable_admission_plugins": {_API: "--enable-admission-plugins"},
    "kube_controller_manager_bind_address": {_MANAGER: "--bind-address"},
    "kube_scheduler_bind_address": {_SCHEDULER: "--bind-address"},
    "kubelet_seccomp_default": {_KUBELET: "seccompDefault"},
}
VARIABLES = (_ANONYMOUS, *_SWITCHES, *_VALUES)


def evaluate(cluster: Cluster) -> Iterator[tuple[str, Finding]]:
    for host in cluster.kubelets:
        yield from ((host, each) for each in _of_host(cluster, host))


def _of_host(cluster: Cluster, host: str) -> Iterator[Finding]:
    variables, is_server = cluster.hosts[host].variables, host in cluster.control_plane
    wanted = [
        (variable, component, name)
        for variable, names in {**_SWITCHES, **_VALUES}.items()
        for component, name in names.items()
        if (is_server or component == _KUBELET) and _is_set(variable, variables.get(variable))
    ]
    is_closed = is_server and _is_set(_ANONYMOUS, variables.get(_ANONYMOUS))
    if not (wanted or is_closed):
        yield Skipped(_ID, "The inventory has no such setting for this host.")
        return
    running, status = _running(cluster, host), cluster.part(host, "anonymous_status")
    wrong = [
        f"{variable} ({component})"
        for variable, component, name in wanted
        if component in running
        and not _agrees(variable, variables[variable], running[component].get(name))
    ]
    if is_closed and status == 200:
        wrong.append(f"{_ANONYMOUS} (anonymous clients can read cluster-info)")
    unseen = {component for _variable, component, _name in wanted} - {*running}
    if wrong:
        message = f"The inventory's settings are not in effect: {listed(wrong)}."
        yield warn(_ID, message, "Apply them.", [playbook("plan")])
    elif unseen or (is_closed and status is None):
        yield Unknown(_ID, f"could not read the running {listed(sorted(unseen)) or _API}.")


def _running(cluster: Cluster, host: str) -> Mapping[str, Mapping[str, str]]:
    """Return the settings of each component that has loaded its present configuration."""
    rows, stale = cluster.part(host, "settings"), cluster.part(host, "not_loaded")
    if not fits(rows, SETTINGS) or stale is None:
        return {}
    found: dict[str, dict[str, str]] = {}
    for row in rows:
        file = row["place"].rpartition("/")[2].removesuffix(".yaml")
        found.setdefault(file.removesuffix("-config"), {})[row["name"]] = row["value"]
    # The kubelet replaces a static pod whose manifest has changed, so a running one has the manifest's flags.
    pods = (cluster.part(host, "control_plane") or {}).get("components") or ()
    up = {each["name"] for each in pods if not each["error"]}
    up |= {_API} if host in cluster.api_versions else set()
    up |= {_KUBELET} if (cluster.part(host, "kubelet") or {}).get("service") == "active" else set()
    return {
        name: found[name] for name in (up & found.keys()) - {each["component"] for each in stale}
    }


def _is_set(variable: str, value: object) -> bool:
    if variable in _VALUES:
        return value not in (None, "", []) and "{{" not in str(value)
    return bool(boolean(value or False, strict=False))


def _agrees(variable: str, wanted: object, found: str | None) -> bool:
    if found is None or variable in _SWITCHES or not is_exact(found):
        return found is not None
    text = ",".join(map(str, wanted)) if isinstance(wanted, (list, tuple)) else str(wanted)
    return _items(text) == _items(found)


def _items(text: str) -> set[str]:
    return {each.strip(" '\"").lower() for each in text.split(",")}
