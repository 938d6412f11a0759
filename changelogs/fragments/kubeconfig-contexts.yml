---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The fetched ``artifacts/admin.conf`` has an additional context for each API server. The current one stays.
