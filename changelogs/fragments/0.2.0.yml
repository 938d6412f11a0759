---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
release_summary: >-
  Adds a workload test, rolling maintenance, disaster recovery and faster changes, and corrects checks on many setups.
  To update the collection and a cluster directory, see ``docs/upgrade.md``.
major_changes:
  - verify - tests the pod network, Services and DNS with a temporary pod on every node, also after ``deploy``,
    ``adopt`` and ``apply``. ``k8n_verify_workload=false`` or ``--check`` keeps verify read-only.
  - maintain - new playbook for rolling reboots, package updates or your own tasks.
  - restore - new playbook that restores a snapshot, also onto blank control plane hosts.
  - deploy, apply - refuse a change that affects stored data or access until ``k8n_confirm`` names it.
  - plan - shows the old value, new value and source of each setting. It migrates ``.k8n/settings.json`` to a format
    that 0.1.0 cannot read, so update every control node.
  - Messages and task names use standard Kubernetes and Ansible terms. Update scripts that match output text or use
    ``--start-at-task``. Check ids, variables and JSON keys are unchanged.
minor_changes:
  - Support ansible-core 2.22.
  - A lock on the hosts allows one change at a time per cluster.
  - apply - runs only the tags and hosts that a setting needs, and skips completed downloads. ``k8n_full_run`` forces
    the full run. API servers restart one at a time.
  - apply - ``k8n_batch_runners`` adds and upgrades workers from other machines.
  - plan - ``k8n_repair`` repairs drift, and ``k8n_accept_budgets`` accepts PodDisruptionBudgets. CI jobs can read
    ``.k8n/plan-result.json``.
  - snapshot - supports kubeadm-managed etcd, encryption with age and a custom directory.
  - preflight - checks load balancers, kube-vip, DNS, proxies, registries, and the requirements of network plugins and
    add-ons. The commands of a fix can be pasted.
  - prepare - ``prepare_firewall`` sets up ufw or firewalld.
  - ip_list - reads CSV, ``/etc/hosts`` lines, JSON and shell arrays. ``k8n_nodes`` accepts a file.
bugfixes:
  - Read ``group_vars/k8s_cluster`` if the inventory has no such group, as in Kubespray's sample. With such an
    inventory, run ``adopt`` again, or ``plan`` reports these variables as changed.
  - Never replace a state file that is newer, truncated or merge-conflicted.
  - Do not use sudo on the control node because the inventory sets ``ansible_become``.
  - apply, up - run at the position of the import, fail the play if a step fails, and ask for passwords once.
  - preflight, verify - a check that could not run no longer counts as passed.
  - preflight - ``firewall_active`` and its fix cover pod and Service traffic.
  - preflight - accept ``su`` without sudo, image digests, anonymous registry tokens and leftover pod routes.
  - plan - the drain forecast follows the eviction API and Kubespray's drain variables.
  - snapshot - include the certificates if ``etcd_config_dir`` is set.
  - apply - restoring a snapshot twice no longer repeats etcd revisions.
  - bundle - include the images that Cilium, add-ons and kubeadm-managed etcd pull.
  - compiled_templates, grouped_forks, loaded_filters callbacks - no longer change task results.
deprecated_features:
  - cluster_steps, cluster_run lookups - will be removed in 1.0.0. Use the modules ``cluster_apply`` and
    ``cluster_site``. The lookups now run when their play starts.
  - preflight_report - ``mended`` will be removed in 1.0.0. Use ``fixed_by_prepare``.
  - kubespray_decision - ``even_etcd_allowed`` will be removed in 1.0.0. Add ``even_etcd`` to ``k8n_waivers``.
  - controller_plan - the return value ``first_missing`` will be removed in 1.0.0. Use ``controller_folders``.
  - kubespray_assertions - the return value ``gates[].failures[].values`` will be removed in 1.0.0. Use ``variables``.
  - prepare role - ``prepare_allow_unsupported_os`` has no effect and will be removed in 1.0.0.
