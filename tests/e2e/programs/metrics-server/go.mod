// SPDX-FileCopyrightText: 2026 k8n contributors
// SPDX-License-Identifier: GPL-3.0-or-later
module k8n.example/e2e/metrics-server

go 1.24

require sigs.k8s.io/metrics-server v0.8.1

tool sigs.k8s.io/metrics-server/cmd/metrics-server
