---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
major_changes:
  - converge - this new playbook installs a missing cluster, applies differences as ``plan`` and ``apply`` do, and
    otherwise reports no change. Import it into a ``site.yml`` that runs every day. ``examples/repository`` shows how.
minor_changes:
  - apply - accepts a ``--limit`` that includes all cluster hosts. In check mode it needs no saved plan, and reports a
    change if the plan has steps.
  - deploy - prints fewer banners of skipped plays and tasks with the default callback.
