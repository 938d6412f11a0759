---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - >-
    The documentation is a manual of eleven pages, including backup, air-gapped installation, troubleshooting and a
    support matrix.
  - README in Korean.
