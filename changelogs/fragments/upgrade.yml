---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - plan, apply - where another Kubespray is installed than the cluster was made with, they upgrade it. ``plan`` says
    what keeps the cluster from that and what it interrupts. ``apply`` takes a snapshot of etcd, runs
    ``upgrade_cluster``, opens the nodes that a failed run has left cordoned (playbook ``uncordon``), and goes on with
    one that was interrupted.
  - apply - where all nodes are control plane, kube-proxy does not stay bound to the first host after an upgrade.
  - apply - with fewer than three members of etcd an upgrade waits a minute before each drain, so that Services stop
    sending requests to evicted pods.
  - plan - refuses an upgrade while etcd's v2 store has keys, or a variable is set that the new release does not read.
  - plan - refuses an upgrade while a member of etcd has not said its version.
  - preflight, deploy, verify, plan - block where an unfinished upgrade has left a newer etcd or kubelet than the
    installed Kubespray would put back (``upgrade_unfinished``).
  - verify - with ``etcd_deployment_type`` docker it reads etcd's version from the script that starts its container, and
    no longer runs that script.
  - deployed_check - returns ``upgrade``, whether other releases are wanted than those that were deployed.
  - kubespray_settings - returns the version of etcd.
