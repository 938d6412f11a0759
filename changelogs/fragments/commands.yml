---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - "``ansible-doc -t role k8n.cluster.playbooks -e NAME`` lists the options of a playbook. Their values are checked
    before a host is contacted. An option of another playbook that is typed with ``-e`` gets a warning, or an error if
    it selects hosts or a snapshot."
  - progress - one command has one log and one summary, which ends with the cause and the next command. The slowest
    tasks and the failures that Kubespray ignores go only to the log. Update scripts that match output text.
  - preflight and verify - if a finding blocks, only the report and ``-v`` list the unknown checks.
  - apply, maintain, reset and restore - name the cluster's directory and hosts before they ask.
  - init and up - print the hosts and roles that they read.
bugfixes:
  - ip_list, init and up - read aligned tables with empty cells, and addresses with a prefix length in tables.
