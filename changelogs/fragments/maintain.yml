---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - maintain - the new playbook ``k8n.cluster.maintain`` reboots hosts, updates their packages or runs a task file,
    with a drain before and a workload test after each host. An interrupted roll resumes.
