---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The image of extensions/execution_environment, built, and preflight and deploy in it. Not run on GitHub yet.
name: execution environment
"on":
  pull_request:
    paths:
      - .github/workflows/execution-environment.yml
      - extensions/execution_environment/**
      - meta/**
      - tests/integration/test_execution_environment.py
      - tests/requirements/execution-environment.txt
  schedule:
    - cron: "17 5 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-24.04
    # As in test.yml: the host that preflight looks at is a container with systemd.
    container:
      image: debian:13
      options: --privileged
    timeout-minutes: 60
    steps:
      - name: What comes before make
        run: |
          apt-get update -q
          apt-get install -qy --no-install-recommends ca-certificates git golang-go make
      - uses: actions/checkout@v6
      - name: The checkout is another user's
        run: git config --global --add safe.directory "$PWD"
      - name: Build it, and run preflight and deploy in it
        run: |
          make setup
          .venv/bin/nox -s execution-environment
