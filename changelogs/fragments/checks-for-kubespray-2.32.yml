# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    preflight - checks the port of kube-vip's metrics, ``custom_cni_namespace``, and the keys of
    ``local_volume_provisioner_storage_classes``, which Kubespray 2.32 renamed. It recognizes openSUSE MicroOS.
  - >-
    compiled_templates and cleaned_facts callbacks - on ansible-core 2.17 and 2.18 too, each disables itself with a
    warning if the internals that it patches have changed.
bugfixes:
  - verify - ``sysctl_not_loaded`` ignores ``net.netfilter.nf_conntrack_max``, which kube-proxy overwrites.
  - preflight - does not limit ``kube_network_node_prefix`` if Kubespray 2.32 turns off the allocation of node CIDRs.
  - apply - a rollback deletes an EndpointSlice that the failed change created.
