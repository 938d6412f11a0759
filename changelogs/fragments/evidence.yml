---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
major_changes:
  - playbooks - after a task of Kubespray or this collection fails, the errors on the hosts are printed, with the task's
    conditions and the origins of its variables. This works with any stdout callback.
  - support - this new playbook writes one archive for a bug report, with secrets masked.
minor_changes:
  - verify - a blocking finding includes the error from the host's logs, instead of the command that shows them.
  - verify, plan - ``system_object_missing`` names deleted objects of kubeadm and Kubespray, and ``k8n_repair`` restores
    them.
  - progress callback - the summary ends with "To retry" or "To resume" instead of "TO GO ON".
bugfixes:
  - verify - no longer advises restarting containerd or the kubelet if it would reject its configuration.
  - plan - advises only to wait while another run is changing the cluster.
  - apply - prints the reason for a stop once, and the summary does not cut a line of its cause.
  - After the terminal is closed, ``operation.log`` no longer fills with redraws of the progress line.
