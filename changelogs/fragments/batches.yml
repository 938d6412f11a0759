---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - batches - new playbook that divides the inventory into batches for ``--limit``, the control plane and etcd first and
    the workers spread over their zones, and writes them as JSON and as a script (module ``batches``).
    Before Kubespray's batches the script gathers the facts of all hosts.
  - merge - new playbook that makes one report of a preflight, an audit or a verify that ran in batches, equal to that
    of a single run, and says which batch is missing or old (modules ``batch_answers`` and ``batch_reports``).
