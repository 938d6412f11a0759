---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
plugin: k8n.cluster.ip_list
nodes: 10.10.1.11-13
