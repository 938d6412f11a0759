---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - adopt, plan - manual edits are also found in the volumes, environment, resources and probes of kubeadm's static
    pods, and in files such as containerd's registry mirrors and systemd units. The other files that the run may write
    are listed as not checked.
  - adopt, plan - name the variable and its live value if Calico's IP pool would fail Kubespray's assertion.
bugfixes:
  - adopt, plan - no longer suggest a control plane flag without the volume for its path, which stopped the API server.
