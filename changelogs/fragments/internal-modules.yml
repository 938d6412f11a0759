---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The command ``ansible-doc -l k8n.cluster`` lists only the five modules for users. The building blocks have moved to
    ``plugins/modules/__internal``, and their names still work. Names with ``__internal`` may change in any release.
  - The file ``playbooks/README.md`` lists the playbooks, with those for users first.
