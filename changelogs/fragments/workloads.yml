---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - maintain and upgrades - wait until evicted workloads are ready again before the next drain. See
    ``k8n_workload_timeout``, ``k8n_accept_workloads`` and ``k8n_workload_gate``.
  - maintain and upgrades - a pod gets its own grace period unless ``drain_grace_period`` is set.
  - maintain - ``k8n_accept_dead`` leaves out dead workers. Kubespray's pause, confirmation and hook variables apply.
  - plan - refuses removed or locked feature gates, and an upgrade that removes an API in use. An upgrade starts with
    preflight, and flags and admission plugins are tried on the new binaries.
  - verify - the new check ``pod_egress_failed`` compares what pods and their hosts reach outside the cluster.
bugfixes:
  - maintain - a resumed run no longer drains a node while other nodes are unhealthy.
  - An upgrade no longer starts the new API server with a feature gate, flag or admission plugin that was removed from
    the inventory.
