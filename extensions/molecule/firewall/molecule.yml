---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory
  playbooks:
    converge: converge.yml
verifier:
  options:
    ssh-config: ${MOLECULE_SCENARIO_DIRECTORY}/../../../.lab/molecule-firewall/ssh_config
  additional_files_or_dirs: []
scenario:
  test_sequence:
    - create
    - check
    - converge
    - idempotence
    - verify
    - destroy
