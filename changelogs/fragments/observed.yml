---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - preflight and plan - render and parse Kubespray's templates with your variables (``template_fails``). To accept a
    webhook without its URL, waive that check instead of ``component_misconfigured``.
  - preflight - mounts an overlay in containerd's directory (``image_store_unusable``), and blocks Gateway API's
    experimental channel, and Multus if the group ``k8s_cluster`` starts with a worker.
  - verify - checks the enabled add-ons in their own namespaces (``addon_incomplete``), errors that system pods keep
    logging (``system_pod_logs_errors``), and mirror pods (``static_pod_not_listed``).
  - apply - a rollout of the network plugin or another DaemonSet stops at the first pod that exits.
  - plan and adopt - no longer list the files that are not compared for manual edits.
breaking_changes:
  - plan - refuses an upgrade that would overwrite another tool's add-on, downgrade one, or stop at Cilium. Follow the
    refusal, or add ``-e k8n_confirm=components``.
bugfixes:
  - apply - a rollback restores Kubespray's whole directories, Helm releases and all its objects, and keeps their
    ``last-applied-configuration``. If anything is left, it says ``PARTLY ROLLED BACK``, and the next plan applies the
    old value.
  - apply - a fault of the pod network from before the change no longer causes a rollback.
  - The last screen quotes the error instead of the start of the output, shows a first attempt that failed differently,
    and reports an error in a task of this collection as its own fault.
  - The evidence has the newest lines of the journal before systemd 254 too, and ranks errors from before the run last.
  - verify - waits for an etcd member that is only starting.
  - plan - prints the command that removes a lost member of kubeadm-managed etcd, and then plans the rest.
  - plan - a flag that kubeadm sets by itself, such as ``--enable-admission-plugins``, is no longer called a manual edit
    when a new setting replaces it.
