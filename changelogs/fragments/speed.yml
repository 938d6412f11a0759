# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - apply - a run with tags skips Kubespray's slow fact tasks if no other task reads their results.
  - compiled_modules - hosts keep the bytecode of modules in ``/run/k8n-bytecode`` until they reboot, and the child runs
    of an operation share the packed modules. ``K8N_COMPILED_MODULES=false`` turns both off.
  - compiled_templates - also speeds up the loading of Kubespray's playbooks, and child runs share its cache.
  - playbooks - Python caches the bytecode of the collection's shared code, so that each run starts sooner.
  - verify and plan - the queries of the API server and etcd take less CPU time on the hosts.
