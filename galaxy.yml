---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
namespace: k8n
name: cluster
version: 0.6.0
readme: README.md
authors:
  - The k8n maintainers
description: From a list of IP addresses to a Kubernetes cluster, by the real Kubespray
license:
  - GPL-3.0-or-later
tags:
  - infrastructure
  - kubernetes
  - kubespray
  - etcd
dependencies: {}
repository: https://github.com/k8n/cluster
documentation: https://github.com/k8n/cluster/blob/main/README.md
homepage: https://github.com/k8n/cluster
issues: https://github.com/k8n/cluster/issues
build_ignore:
  - .ansible
  - .cache
  - .ci
  - .demo
  - .github
  - .gitignore
  - .hypothesis
  - .lab
  - .mypy_cache
  - .nox
  - .pytest_cache
  - .ruff_cache
  - .venv
  - Makefile
  - REUSE.toml
  - antsibull-nox.toml
  - changelogs/.plugin-cache.yaml
  - docs/docsite/site
  - docs/generate.py
  - extensions/execution_environment
  - extensions/molecule
  - noxfile.py
  - pyproject.toml
  - tests
  - "*.tar.gz"
