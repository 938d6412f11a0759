# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - plan - an unhealthy or drifted cluster is reported with its findings instead of "nothing to do".
