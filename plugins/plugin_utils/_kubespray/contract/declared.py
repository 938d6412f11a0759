# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The roles, files, tags, playbooks, task names and source patterns of Kubespray that this collection relies on.

Each declaration adds an item to ITEMS and returns its name for the code to use. variables.py declares the variables,
and check.py compares all items with a release. test_declared.py fails for a literal that neither file declares.
"""

from __future__ import annotations

from collections.abc import Iterable
from enum import Enum
from typing import NamedTuple


class Use(Enum):
    """What the collection does with an item. The value completes the sentence "k8n.cluster needs it to ..."."""

    SETTINGS = "evaluate the cluster's settings"
    DOWNLOADS = "list the downloads"
    GUARDS = "guard a run of Kubespray"
    RESTORE = "rebuild hosts"
    PLAN = "plan and roll back changes"
    # No operation is refused for these items: without them, only the output is less helpful.
    OUTPUT = "show progress and explain failures"


class Item(NamedTuple):
    """One thing that a release must have.

    `where` is the playbook of a tag, or the files of a pattern. `since` is the first release with the item, and
    `before` the first one without it.
    """

    kind: str
    name: str
    use: Use
    where: str = ""
    since: str = ""
    before: str = ""

    def __str__(self) -> str:
        return f"{self.kind} {self.name}" + (f" in {self.where}" if self.where else "")


ITEMS: list[Item] = []


def _role(name: str, use: Use = Use.PLAN, before: str = "") -> str:
    """Declare a role, or a directory of roles, by its path below roles/."""
    ITEMS.append(Item("role", name, use, before=before))
    return name


def _file(glob: str, use: Use = Use.SETTINGS, since: str = "", before: str = "") -> str:
    ITEMS.append(Item("file", glob, use, "", since, before))
    return glob


def _playbook(name: str, use: Use = Use.PLAN) -> str:
    _file(f"playbooks/{name}.yml", use)
    return name


def _tag(name: str, use: Use = Use.PLAN, playbooks: Iterable[str] = ("cluster",)) -> str:
    """Declare a tag that must select a task in each of the playbooks."""
    ITEMS.extend(Item("tag", name, use, each) for each in playbooks)
    return name


def _search(
    pattern: str, glob: str, use: Use = Use.SETTINGS, since: str = "", before: str = ""
) -> str:
    """Declare a regular expression that must match in one of the files."""
    ITEMS.append(Item("pattern", pattern, use, glob, since, before))
    return pattern


class Role:
    DEFAULTS = _role("kubespray_defaults", Use.SETTINGS)
    FORMER_DEFAULTS = _role("kubespray-defaults", Use.SETTINGS, before="2.28.0")
    ADDUSER = _role("adduser")
    BOOTSTRAP = _role("bootstrap_os")
    DOWNLOAD = _role("download")
    ETCD = _role("etcd", Use.SETTINGS)
    ETCD_DEFAULTS = _role("etcd_defaults", Use.SETTINGS)
    NETWORK_FACTS = _role("network_facts", Use.SETTINGS)
    PACKAGES = _role("system_packages", Use.SETTINGS)
    ENGINES = _role("container-engine", Use.SETTINGS)
    CONTAINERD = _role(f"{ENGINES}/containerd", Use.SETTINGS)
    PLUGINS = _role("network_plugin", Use.SETTINGS)
    KUBE_OVN = _role(f"{PLUGINS}/kube-ovn", Use.DOWNLOADS)
    CLIENT = _role("kubernetes/client")
    CONTROL_PLANE = _role("kubernetes/control-plane", Use.SETTINGS)
    KUBEADM = _role("kubernetes/kubeadm")
    KUBEADM_COMMON = _role("kubernetes/kubeadm_common", Use.SETTINGS)
    NODE = _role("kubernetes/node", Use.SETTINGS)
    NODE_LABEL = _role("kubernetes/node-label")
    NODE_TAINT = _role("kubernetes/node-taint")
    PREINSTALL = _role("kubernetes/preinstall", Use.SETTINGS)
    WINDOWS_PATCH = _role("win_nodes/kubernetes_patch")
    ADDONS = _role("kubernetes-apps", Use.SETTINGS)
    CLUSTER_DNS = _role(f"{ADDONS}/ansible", Use.SETTINGS)
    METALLB = _role(f"{ADDONS}/metallb", Use.SETTINGS)
    POLICY_CONTROLLER = _role(f"{ADDONS}/policy_controller")
    CSR_APPROVER = _role(f"{ADDONS}/kubelet-csr-approver", Use.DOWNLOADS)
    CLOUD_CONTROLLERS = _role(f"{ADDONS}/external_cloud_controller", Use.DOWNLOADS)
    SNAPSHOT_CONTROLLER = _role(f"{ADDONS}/snapshots/snapshot-controller", Use.DOWNLOADS)


# Maps the variable that enables an add-on to its role, for add-ons whose manifests use images that are not in
# Kubespray's `downloads`.
ADDONS_WITH_IMAGES = {
    variable: _role(f"{Role.ADDONS}/{role}", Use.DOWNLOADS)
    for variable, role in {
        "local_path_provisioner_enabled": "external_provisioner/local_path_provisioner",
        "node_feature_discovery_enabled": "node_feature_discovery",
        "nvidia_accelerator_enabled": "container_engine_accelerator/nvidia_gpu",
        "scheduler_plugins_enabled": "scheduler_plugins",
        "azure_csi_enabled": "csi_driver/azuredisk",
        "cinder_csi_enabled": "csi_driver/cinder",
        "gcp_pd_csi_enabled": "csi_driver/gcp_pd",
        "upcloud_csi_enabled": "csi_driver/upcloud",
        "vsphere_csi_enabled": "csi_driver/vsphere",
    }.items()
}


class File:
    """Glob patterns below Kubespray's root."""

    ANSIBLE_VERSION = _file("playbooks/ansible_version.yml")
    AMAZON_TASKS = _file("roles/bootstrap*os/tasks/amzn.yml")
    CALICO_CHECKS = _file(f"roles/{Role.PLUGINS}/calico/tasks/check.yml", Use.PLAN)
    CERT_MANAGER_TASKS = _file(
        f"roles/{Role.ADDONS}/ingress_controller/cert_manager/tasks/main.yml", Use.GUARDS
    )
    CILIUM_VALUES = _file(f"roles/{Role.PLUGINS}/cilium/templates/values.yaml.j2")
    ENGINE_TASKS = _file(f"roles/{Role.ENGINES}/tasks/main.yml", since="2.31.0")
    ETCD_TASKS = _file(f"roles/{Role.ETCD}/tasks/*.yml", Use.PLAN)
    ETCD_OPENSSL = _file(f"roles/{Role.ETCD}/templates/openssl.conf.j2", Use.GUARDS)
    ETCD_SIGNING = _file(f"roles/{Role.ETCD}/templates/make-ssl-etcd.sh.j2", Use.GUARDS)
    HOSTS_FILE_TASKS = _file(f"roles/{Role.PREINSTALL}/tasks/0090-etchosts.yml", before="2.29.0")
    KUBEADM_CONFIG = _file(f"roles/{Role.CONTROL_PLANE}/templates/kubeadm-config.*", Use.GUARDS)
    KUBELET_CONFIG = _file(f"roles/{Role.NODE}/templates/kubelet-config.v1beta1.yaml.j2")
    NETWORK_FACTS_TASKS = _file(f"roles/{Role.NETWORK_FACTS}/tasks/*.y*ml")
    NODE_TASKS = _file(f"roles/{Role.NODE}/tasks/main.yml")
    NODE_VARS = _file(f"roles/{Role.NODE}/vars/*.yml")
    VERIFY_SETTINGS = _file(f"roles/{Role.PREINSTALL}/tasks/0040-verify-settings.yml")


class Playbook:
    CLUSTER = _playbook("cluster", Use.SETTINGS)
    FACTS = _playbook("facts", Use.RESTORE)
    RECOVER = _playbook("recover_control_plane")
    REMOVE_NODE = _playbook("remove_node")
    RESET = _playbook("reset")
    SCALE = _playbook("scale")
    UPGRADE = _playbook("upgrade_cluster")


_UPGRADE = (Playbook.UPGRADE,)
_BOTH = (Playbook.CLUSTER, Playbook.UPGRADE)


class Tag:
    """The tags of --tags and --skip-tags, and those with which a guard runs whenever Kubespray's task does."""

    APPS = _tag("apps", Use.GUARDS, _BOTH)
    BOOTSTRAP = _tag("bootstrap_os", Use.RESTORE, (Playbook.CLUSTER, Playbook.FACTS))
    CERT_MANAGER = _tag("cert-manager", Use.GUARDS, _BOTH)
    CLIENT = _tag("client", playbooks=_BOTH)
    CONTROL_PLANE = _tag("control-plane", Use.GUARDS, _BOTH)
    DNS = _tag("dns", playbooks=(Playbook.RESET,))
    DOWNLOAD = _tag("download", Use.GUARDS, _BOTH)
    ENGINE = _tag("container-engine", Use.GUARDS, _BOTH)
    ETCD = _tag("etcd", Use.GUARDS, _BOTH)
    ETCD_SECRETS = _tag("etcd-secrets", Use.GUARDS, _BOTH)
    FACTS = _tag("facts", Use.RESTORE, _BOTH)
    HAPROXY = _tag("haproxy", Use.RESTORE)
    INGRESS = _tag("ingress-controller", Use.GUARDS, _BOTH)
    KUBEADM = _tag("kubeadm", Use.GUARDS)
    KUBELET = _tag("kubelet", Use.GUARDS, _BOTH)
    KUBE_PROXY = _tag("kube-proxy", playbooks=_BOTH)
    KUBE_VIP = _tag("kube-vip")
    NGINX = _tag("nginx", Use.RESTORE)
    NODE = _tag("node", Use.GUARDS, _BOTH)
    NODE_LABEL = _tag("node-label", playbooks=_BOTH)
    NODE_TAINT = _tag("node-taint", playbooks=_BOTH)
    POST_UPGRADE = _tag("post-upgrade", playbooks=_UPGRADE)
    PREINSTALL = _tag("preinstall", Use.RESTORE)
    PRE_UPGRADE = _tag("pre-upgrade", Use.GUARDS, _UPGRADE)
    RESET = _tag("reset", playbooks=(Playbook.RESET,))
    RESOLVCONF = _tag("resolvconf", playbooks=_BOTH)
    SYSTEM_UPGRADE = _tag("system-upgrade", playbooks=_UPGRADE)
    UPGRADE = _tag("upgrade", Use.GUARDS, _BOTH)
    VALIDATE_ENGINE = _tag("validate-container-engine", Use.GUARDS, _BOTH)


# The literals of the package _progress, which cannot import this one. A name may be a part of a task's name.
ITEMS += [Item("role", name, Use.OUTPUT) for name in ("helm-apps", f"{Role.ADDONS}/helm")]
ITEMS += [
    Item("name", name, Use.OUTPUT)
    for name in (
        "Bootstrap hosts for Ansible",
        "Prepare for etcd install",
        "Install etcd",
        "Install the control plane",
        "Invoke kubeadm and install a CNI",
        "Target only workers to get kubelet installed and checking in on any new nodes(engine)",
        "Target only workers to get kubelet installed and checking in on any new nodes(network)",
        "Prepare nodes for upgrade",
        "Handle upgrades to control plane components first to maintain backwards compat.",
        "Finally handle worker upgrades, based on given batch size",
        "Wait until Volumes will be detached",
    )
]


class Search:
    """Regular expressions with which the collection reads facts from Kubespray's source."""

    ADDON_DIRECTORY = _search(r"/addons/([\w-]+)", f"roles/{Role.ADDONS}/*/tasks/*.yml", Use.PLAN)
    CALICO_POOL = _search(r"calicoctl\.sh get ipPool (.+) -o json", File.CALICO_CHECKS, Use.PLAN)
    # The version check with which the etcd role refuses older members.
    ETCD_FROM = _search(
        r"etcd_current_version is version\('([0-9.]+)', '<'\)", File.ETCD_TASKS, Use.PLAN, "2.31.0"
    )
    HAPROXY_TASKS = _search("loadbalancer/haproxy.yml", File.NODE_TASKS)
    NGINX_TASKS = _search("loadbalancer/nginx-proxy.yml", File.NODE_TASKS)
    KERNEL_VERSION = _search(
        r"ansible_(?:kernel|facts\W+kernel)\b.*? is version\(\W*(\d[\d.]*)\W", File.VERIFY_SETTINGS
    )
    KERNEL_MODULE = _search(r"modprobe:", File.NODE_TASKS)
    NAMESPACE_DELETION = _search(
        "delete namespace", File.CERT_MANAGER_TASKS, Use.GUARDS, before="2.32.0"
    )
    NO_PROXY = _search(r"\bno_proxy(_prepare)?:", File.NETWORK_FACTS_TASKS)
    RESOLV_CONF = _search("kube_resolv_conf", File.NODE_VARS)
