---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
removed_features:
  - The modules that ``ansible-doc -l`` did not list, except ``batches``, and all lookups. Run or import the playbooks
    instead, such as ``up`` for ``cluster_run`` and ``cluster_site``, and ``apply`` for ``cluster_steps`` and
    ``cluster_apply``.
  - The module ``kubespray_settings``. For the option ``settings`` of ``node_probe``, pass the key ``settings`` of
    ``reports/preflight.json``.
  - The playbooks that the reference called building blocks, except ``dynamic_groups``. Each remaining playbook takes
    the lock and reaches the bastion by itself. Instead of ``reconfigure``, run ``plan`` and ``apply``.
  - prepare - the option ``prepare_allow_unsupported_os``, which had no effect. Delete it.
  - >-
    The former check ids in ``k8n_checks`` and ``k8n_waivers``. Replace ``os`` with ``os_unsupported``, ``systemd`` with
    ``systemd_missing``, ``hostname`` with ``hostname_invalid``, ``ip_not_local`` with ``ip_not_on_interface``,
    ``cilium_kernel`` and ``nftables_kernel`` with ``kernel_old``, ``control_plane_memory`` and ``node_memory`` with
    ``memory_low``, ``fact_cache`` with ``limit_without_fact_cache``, and ``kube_version_known`` with
    ``kube_version_unknown``.
minor_changes:
  - up - its help shows the options of a first installation. It still accepts those of ``converge``, whose help lists
    them.
  - The module ``batches`` is public.
  - An unknown check id is answered with the nearest ids.
  - The progress callback explains a failed SSH connection as preflight does.
