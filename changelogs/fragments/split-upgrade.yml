---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - apply - an upgrade in waves or on runners first downloads on all hosts, and tries the workers' feature gates. With
    ``download_run_once``, workers never got the new image of kube-proxy. A new worker now gets it too.
  - apply - after a restore in the middle of an upgrade, kubeadm runs again on the control plane. Its ConfigMaps and
    kube-proxy kept the snapshot's version.
