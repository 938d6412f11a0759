---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Every supported ansible-core, and whole clusters: tests/e2e/README.md. Not run on GitHub yet.
name: weekly
"on":
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  cores:
    runs-on: ubuntu-24.04
    outputs:
      cores: ${{ steps.supported.outputs.cores }}
    steps:
      - uses: actions/checkout@v6
      - name: Which ones are supported
        id: supported
        shell: python
        run: |
          import json, os, runpy

          read = runpy.run_path("plugins/plugin_utils/_kubespray/installation/core_pythons.py")
          with open(os.environ["GITHUB_OUTPUT"], "a") as output:
              print("cores=" + json.dumps(list(read["CORE_PYTHONS"])), file=output)
  core:
    needs: cores
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        core: ${{ fromJSON(needs.cores.outputs.cores) }}
    name: ansible-core ${{ matrix.core }}
    env:
      PYTHON: ${{ matrix.core == '2.17' && '3.12' || '3.13' }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-python@v6
        with:
          # Sanity compiles and imports with each. The last is the default, on which this ansible-core runs.
          python-version: |
            3.8
            3.9
            3.10
            3.11
            3.12
            3.13
            ${{ env.PYTHON }}
      - name: Where Ansible looks for it
        run: |
          mkdir -p .cache/collections/ansible_collections/k8n
          ln -s "$PWD" .cache/collections/ansible_collections/k8n/cluster
      - name: Sanity and units
        env:
          CORE: ${{ matrix.core }}
        run: |
          pip install -q -c tests/requirements/locks/default.txt antsibull-nox nox pyyaml
          nox -s "sanity-$CORE" "units(python='$PYTHON', core='$CORE')"
  e2e:
    runs-on: ubuntu-24.04
    container:
      image: debian:13
      options: --privileged
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        # Files that share a cluster stay together.
        files:
          - life_default
          - life_stacked
          - life_production
          - one_host example three_hosts broken two_members interrupted_early interrupted_late bundle
          - demo settings plain_kubespray default_upgrade
          - runners tagged_release
    steps:
      - name: What comes before make
        run: |
          apt-get update -q
          apt-get install -qy --no-install-recommends ca-certificates git golang-go haproxy make
      - uses: actions/checkout@v6
        with:
          # One stage runs an earlier release.
          fetch-depth: 0
      - name: The checkout is another user's
        run: git config --global --add safe.directory "$PWD"
      - name: End to end
        env:
          FILES: ${{ matrix.files }}
        run: make e2e-all TESTS="$(printf 'tests/e2e/test_%s.py ' $FILES)"
      - name: Slow Molecule and integration tests
        if: ${{ !cancelled() && startsWith(matrix.files, 'demo') }}
        run: .venv/bin/nox -s molecule -- firewall alternative && .venv/bin/nox -s integration -- -m slow
