---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The ansible-builder definition of the execution environment. Build it from a git checkout of this collection, as
# docs/automation.md describes.
version: 3
images:
  base_image:
    name: docker.io/library/debian:trixie
dependencies:
  # The `ansible` version that Kubespray's requirements.txt pins. ansible-builder reads Kubespray's other Python
  # packages from that file.
  ansible_core:
    package_pip: ansible==12.3.0
  ansible_runner:
    package_pip: ansible-runner==2.4.3
  galaxy:
    collections:
      - name: k8n-cluster
        type: dir
      - name: https://github.com/kubernetes-sigs/kubespray.git
        type: git
        version: dbaabc563a8eedea4d88e6715f0616592c2d41a7
  # As in Kubespray's own image: rsync copies downloads to the hosts, and sshpass allows SSH passwords.
  system:
    - rsync
    - sshpass
build_arg_defaults:
  # The `ansible` package already contains the collections that Kubespray depends on.
  ANSIBLE_GALAXY_CLI_COLLECTION_OPTS: --no-deps
additional_build_files:
  - {src: ../../galaxy.yml, dest: k8n-cluster}
  - {src: ../../LICENSES, dest: k8n-cluster/LICENSES}
  - {src: ../../meta, dest: k8n-cluster/meta}
  - {src: ../../playbooks, dest: k8n-cluster/playbooks}
  - {src: ../../plugins, dest: k8n-cluster/plugins}
  - {src: ../../roles, dest: k8n-cluster/roles}
additional_build_steps:
  prepend_base:
    - RUN apt-get update -q && apt-get install -qy --no-install-recommends git python3-pip python3-venv
  # ansible-galaxy needs distlib to install Kubespray from git.
  prepend_galaxy:
    - RUN $PYCMD -m pip install --no-cache-dir distlib==0.4.4
options:
  package_manager_path: /usr/bin/apt-get
  # Do not let ansible-builder install pip: Debian's Python has no ensurepip, and prepend_base installs python3-pip
  # instead.
  skip_pip_install: true
