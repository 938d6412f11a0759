---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - up, apply, maintain, restore - continue if the terminal is lost, and print to ``.k8n/operation.log``.
  - All playbooks say how to follow a running operation, or how to resume an unfinished one.
  - up, apply, maintain, restore - a resume waits for commands that still run on the hosts.
  - apply - a resumed upgrade skips finished nodes and the preparation of the hosts.
  - apply - steps print upgraded nodes instead of plays and passed audits.
bugfixes:
  - apply, maintain - never drain all the nodes that serve a workload together. The plan shows the waves.
  - apply - retry an upgrade if kubeadm's health check Job completed late.
  - apply - a failed upgrade uncordons only its own nodes, and the summary counts the changes on runners.
  - plan, verify - the cordons and changes of an unfinished upgrade are not reported as obstacles or drift.
  - plan, apply, restore - recover a host that is lost during an upgrade. ``k8n_accept_dead`` leaves out a dead worker.
  - verify - does not record an unfinished upgrade as complete, which left the workers on the old version.
  - apply - the next drain waits for the leaders of a restarted control plane.
  - apply - when the etcd members change, leftovers of settings are removed only after preflight and the snapshot.
