---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# From addresses to Ready nodes, on virtual machines with internet: tests/e2e/README.md. Not run yet.
name: e2e online
"on":
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  ready:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        kubespray: [v2.30.0, v2.31.0, v2.32.0, release-2.32]
        system:
          - name: Debian 12
            image: https://cloud.debian.org/images/cloud/bookworm/latest/debian-12-genericcloud-amd64.qcow2
          - name: Debian 13
            image: https://cloud.debian.org/images/cloud/trixie/latest/debian-13-genericcloud-amd64.qcow2
          - name: Ubuntu 24.04
            image: https://cloud-images.ubuntu.com/noble/current/noble-server-cloudimg-amd64.img
    name: ${{ matrix.kubespray }} on ${{ matrix.system.name }}
    steps:
      - uses: actions/checkout@v6
      - name: Virtual machines
        env:
          IMAGE: ${{ matrix.system.image }}
        run: |
          sudo apt-get update -q
          sudo apt-get install -qy --no-install-recommends \
            dnsmasq-base libvirt-daemon-system python3-venv qemu-system-x86 qemu-utils virtinst xorriso
          sudo tests/e2e/online_machines.sh "$IMAGE" /var/lib/libvirt/images/e2e >> "$GITHUB_ENV"
      - name: End to end
        env:
          KUBESPRAY: ${{ matrix.kubespray }}
        # Not `make setup`, which is for Debian: no lab is needed here.
        run: |
          sudo python3 -m venv .venv
          sudo .venv/bin/pip install -q -c tests/requirements/locks/default.txt -r tests/requirements/controller.txt
          mkdir -p .cache/collections/ansible_collections/k8n
          ln -s "$PWD" .cache/collections/ansible_collections/k8n/cluster
          sudo --preserve-env=K8N_E2E_NODES,K8N_E2E_USER,K8N_E2E_KEY \
            .venv/bin/nox -s "e2e-online(kubespray='$KUBESPRAY')"
