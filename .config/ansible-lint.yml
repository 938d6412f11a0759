---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
profile: production
offline: true
exclude_paths:
  - .cache/
  - .lab/
  - .nox/
  - .venv/
  - changelogs/changelog.yaml
  # As that release wrote it.
  - tests/unit/released/directory-0.3.0/
  # They keep the released return value `values`, whose name ansible-test rejects from 2.21 on.
  - tests/sanity/ignore-2.21.txt
  - tests/sanity/ignore-2.22.txt
