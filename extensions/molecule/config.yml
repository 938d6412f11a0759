# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Settings shared by all molecule scenarios. Each scenario boots the container hosts in its files/lab.yml with
# tests/lab/lab.py. Run `molecule test -s default` as root.
prerun: false
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/../inventory
  env:
    ANSIBLE_HOST_KEY_CHECKING: "true"
  playbooks:
    create: ../create.yml
    converge: ../converge.yml
    destroy: ../destroy.yml
verifier:
  name: testinfra
  options:
    connection: ssh
    ssh-config: ${MOLECULE_SCENARIO_DIRECTORY}/../../../.lab/molecule/ssh_config
  additional_files_or_dirs:
    - ../../tests/test_*.py
scenario:
  test_sequence:
    - destroy
    - create
    - check
    - converge
    - idempotence
    - verify
    - destroy
