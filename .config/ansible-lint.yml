---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
profile: production
offline: true
skip_list:
  # The building blocks are in plugins/*/__internal/SUBJECT, so that ansible-doc does not list them.
  - fqcn[deep]
exclude_paths:
  - .cache/
  - .lab/
  - .nox/
  - .venv/
  - changelogs/changelog.yaml
  # These need the example's own roles path, collections and vault password. Its integration test runs them.
  - examples/repository/molecule/
  - examples/repository/inventory/group_vars/all/vault.yml
  # Recorded output of that release.
  - tests/unit/released/directory-0.3.0/
