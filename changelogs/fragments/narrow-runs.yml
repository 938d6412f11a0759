# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - apply - changed settings run narrower Kubespray tags, only on the hosts whose values changed. ``k8n_full_run``
    forces the full run.
  - apply - control plane settings restart one API server at a time, except for encryption at rest and the API port.
  - apply - adding workers no longer needs a separate run of Kubespray's ``facts.yml``.
  - deploy, apply, kubespray - downloads are skipped if all hosts have the files and images (module
    ``download_probe``).
