// SPDX-FileCopyrightText: 2026 k8n contributors
// SPDX-License-Identifier: GPL-3.0-or-later
// For tests only: this release has known vulnerabilities.
module k8n.example/e2e/kube-router

go 1.24

require github.com/cloudnativelabs/kube-router/v2 v2.1.0

tool github.com/cloudnativelabs/kube-router/v2/cmd/kube-router
