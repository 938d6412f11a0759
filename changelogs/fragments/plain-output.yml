---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    Play and task names, plans, reports and error messages use standard Kubernetes and Ansible terms. Check ids,
    variables, JSON keys and state files are unchanged. Update scripts that match output text or use
    ``--start-at-task``. The progress callback shows a time estimate again after one complete run of a playbook.
