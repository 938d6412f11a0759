# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# This scenario has no settings of its own; it uses those in ../config.yml.
