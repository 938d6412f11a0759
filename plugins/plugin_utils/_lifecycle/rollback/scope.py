# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What is saved before a change: the places in which Kubespray writes, whatever the settings are.

test_scope.py fails if a task of Kubespray writes a file that is neither saved nor watched.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.config_maps import READ_AT_START
from ansible_collections.k8n.cluster.plugins.module_utils._rollback.authors import names_in
from ansible_collections.k8n.cluster.plugins.module_utils._rollback.store import TREE

from ..._kubespray.contract.declared import Role
from ..._kubespray.index.source import Index
from ..._kubespray.prediction import outputs
from ..._kubespray.prediction.conditions import UNKNOWN, prepared
from ..._kubespray.settings.files import as_templates
from ..._kubespray.settings.values import Values

# Kubespray's own directories, which are saved whole.
_DIRECTORIES = (
    "{{ kube_config_dir }}", "{{ kube_cert_dir }}", "{{ kube_manifest_dir }}", "{{ kubeadm_patches_dir }}",
    "{{ etcd_config_dir }}", "{{ etcd_cert_dir }}", "{{ etcd_script_dir }}", "{{ containerd_cfg_dir }}", "/etc/calico",
    "/etc/cilium", "/etc/cni/net.d", "/etc/containers", "/etc/crio", "/etc/kata-containers", "/etc/nerdctl",
    "/opt/cni/bin", "/usr/libexec/crio",
)  # fmt: skip
_UNITS = (
    "containerd", "cri-dockerd", "crio", "docker", "enable_nat_ouside", "etcd", "etcd-events", "k8s-certs-renew",
    "kubelet",
)  # fmt: skip
# Kubernetes' and etcd's binaries change only in an upgrade, so they are only watched.
_BINARIES = (
    "calicoctl*", "cilium", "containerd*", "cri-dockerd", "crictl", "crio*", "crun", "ctr", "etcdctl.sh", "helm",
    "k8s-certs-renew.sh", "nerdctl", "pinns", "runc", "runsc", "skopeo", "youki",
)  # fmt: skip
# Kubespray's files in directories that it shares with others, and the shared files that it edits.
_FILES = (
    *(f"/etc/systemd/system/{each}" for unit in _UNITS for each in (f"{unit}.*", f"{unit}.*.d/*", f"*.wants/{unit}.*")),
    *(f"{{{{ bin_dir }}}}/{name}" for name in _BINARIES),
    "{{ containerd_bin_dir }}/containerd*", "{{ containerd_bin_dir }}/ctr", "{{ runc_bin_dir }}/runc",
    "{{ audit_policy_file }}", "{{ audit_webhook_config_file }}", "{{ nginx_config_dir }}/nginx.conf",
    "{{ haproxy_config_dir }}/haproxy.cfg", "{{ sysctl_file_path }}", "/etc/sysctl.conf", "/etc/crictl.yaml",
    "/etc/etcd*.env", "/etc/hosts", "/etc/resolv.conf", "/etc/resolvconf/resolv.conf.d/*", "/etc/gai.conf",
    "/etc/dhclient.conf", "/etc/dhcp/dhclient.conf", "/etc/dhcp/*/zdnsupdate*", "/etc/chrony.conf",
    "/etc/chrony/chrony.conf", "/etc/ntp.conf", "/etc/ntpsec/ntp.conf", "/etc/modules-load.d/kube*.conf",
    "/etc/systemd/resolved.conf.d/kubespray.conf", "/etc/NetworkManager/conf.d/calico.conf",
    "/etc/NetworkManager/conf.d/dns.conf", "/etc/NetworkManager/conf.d/k8s.conf", "/var/lib/kube-router/kubeconfig",
    "/var/lib/kubelet/*config.yaml", "/var/lib/kubelet/kubeadm-flags.env", "/etc/resolveconf_cloud_init.conf",
)  # fmt: skip
# A change in these is reported, but never restored.
_WATCHED = ("/etc", "{{ bin_dir }}", "/usr/local/bin")
_NAMESPACES = (
    "kube-public", "{{ argocd_namespace }}", "{{ alb_ingress_controller_namespace }}", "{{ cert_manager_namespace }}",
    "{{ custom_cni_chart_namespace }}", "{{ custom_cni_namespace }}", "{{ kubelet_csr_approver_namespace }}",
    "{{ local_path_provisioner_namespace }}", "{{ local_volume_provisioner_namespace }}", "{{ metallb_namespace }}",
    "metallb-system", "{{ node_feature_discovery_namespace }}", "{{ registry_namespace }}",
    "{{ scheduler_plugins_namespace }}", "{{ snapshot_controller_namespace }}", "{{ vsphere_csi_namespace }}",
)  # fmt: skip
_RELEASES = ("cilium", "kubelet-csr-approver", "{{ custom_cni_chart_release_name }}")


def of_files(index: Index, hosts: Iterable[Values]) -> dict[str, list[str]]:
    """Return the glob patterns of the files to save, and of those to watch, on hosts with these variables."""
    patterns, watched = set[str](), set[str]()
    for values in (prepared(index, each) for each in hosts):
        # A directory such as /etc is never Kubespray's own, whatever a variable says.
        directories = (each for each in _paths(values, _DIRECTORIES) if each.count("/") > 1)
        patterns |= {*(each + TREE for each in directories), *_paths(values, _FILES)}
        watched |= {each + TREE for each in _paths(values, _WATCHED)}
    return {"patterns": sorted(patterns), "watched": sorted(watched)}


def of_objects(
    index: Index, hosts: Sequence[Values], follow_ups: Sequence[Mapping[str, Any]]
) -> dict[str, list[str]]:
    """Return where to list API objects, and how to recognize Kubespray's. `hosts` starts with a control plane host."""
    values = prepared(index, hosts[0])
    roles = tuple(f"roles/{role}/" for role in (Role.ADDONS, Role.PLUGINS))
    templates = (file for file in index.files("templates") if file.startswith(roles))
    names = {*READ_AT_START}.union(*(names_in(index.text(file)) for file in templates))
    keys = {each.target for host in hosts for each in outputs.of_variables(host) if each.entries}
    keys |= {
        each["target"].partition("=")[2]
        for each in follow_ups
        if each["action"] in ("label", "taint")
    }
    return {
        "namespaces": sorted({*_rendered(values, _NAMESPACES)}),
        "names": sorted(names),
        "releases": sorted({*_rendered(values, _RELEASES)}),
        "node_keys": sorted(keys),
    }


def _paths(values: Values, templates: Iterable[str]) -> Iterator[str]:
    return (each.rstrip("/") for each in _rendered(values, templates) if each.startswith("/"))


def _rendered(values: Values, templates: Iterable[str]) -> Iterator[str]:
    found = (values.evaluate(as_templates(each)) if "{" in each else each for each in templates)
    return (each for each in found if isinstance(each, str) and each and UNKNOWN not in each)
