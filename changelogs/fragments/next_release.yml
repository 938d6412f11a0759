---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - preflight - ``boolean_as_text`` names a variable that Kubespray takes as a condition and that is given as a text, as
    by ``-e drain_nodes=false``. That counts as true, and ends the task from ansible-core 2.19 on.
bugfixes:
  - preflight, deploy - where Kubespray is missing or cannot be read, and ansible-core is not the one that the tested
    Kubespray wants, the cure is the playbook ``k8n.cluster.controller``. It was an ``ansible-galaxy`` command that
    ansible-core 2.21 refuses, and whose Kubespray does not run with 2.19 and 2.20.
  - controller - ``activate`` no longer runs pyenv's program ``deactivate``, which ended a script under ``set -e``.
