# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Install Kubespray, and roll back on failure
  # With --diff, the controller_plan task has already shown a summary. These tasks would list every file of the
  # installation.
  diff: false
  block:
    - name: Create the installation directories
      k8n.cluster.__internal.setup.controller_folders:
        directory: "{{ __controller_plan.directory }}"
        release: "{{ _controller_release }}"
      register: __controller_folders

    - name: Create the collections directory
      ansible.builtin.file:
        path: "{{ _controller_collections }}/ansible_collections"
        state: directory
        mode: "0755"

    - name: Get Kubespray
      ansible.builtin.include_tasks: kubespray.yml

    - name: Choose a Python
      k8n.cluster.__internal.setup.controller_python:
        path: "{{ _controller_kubespray }}"
        python: "{{ __controller_plan.python }}"
        directory: "{{ __controller_plan.directory }}"
        download: "{{ __controller_plan.download_python }}"
        lock_file: "{{ __controller_plan.lock_file }}"
        wheelhouse: "{{ __controller_plan.wheelhouse }}"
        ansible_core: "{{ __controller_plan.ansible_core }}"
        proxy: "{{ controller_proxy }}"
      register: __controller_python

    - name: Install the Python packages
      ansible.builtin.include_tasks: packages.yml

    - name: Install the collections
      ansible.builtin.include_tasks: collection.yml
      loop:
        - name: kubernetes_sigs/kubespray
          path: "{{ _controller_kubespray }}"
        - name: k8n/cluster
          path: "{{ __controller_plan.own_collection }}"
      loop_control:
        loop_var: _controller_collection
        label: "{{ _controller_collection.name }}"

    - name: Verify that Kubespray's requirements are installed
      k8n.cluster.__internal.setup.controller_verify:
        path: "{{ _controller_release }}"
        ara: "{{ controller_ara }}"
      register: __controller_verified

    - name: Record the installed versions
      ansible.builtin.copy:
        content: "{{ _controller_record | to_nice_json }}\n"
        dest: "{{ _controller_release }}/release.json"
        mode: "0644"
      vars:
        _controller_record:
          version: 1
          path: "{{ _controller_release }}"
          digest: "{{ __controller_plan.digest }}"
          origin: "{{ __controller_plan.origin }}"
          kubespray: "{{ __controller_verified.kubespray }}"
          ansible_core: "{{ __controller_verified.ansible_core }}"
          python: "{{ __controller_verified.python }}"
          ara: "{{ controller_ara | bool }}"
  rescue:
    # Remove only the directories that this run created: other files may have been added next to them meanwhile.
    - name: Remove the incomplete installation
      k8n.cluster.__internal.setup.controller_folders:
        directory: "{{ __controller_plan.directory }}"
        release: "{{ _controller_release }}"
        made: "{{ __controller_folders.made | default([]) }}"
        state: absent
      register: __controller_removed

    - name: Report the failure and the rollback
      ansible.builtin.fail:
        msg: >-
          {{ 'Only the downloaded Python is kept' if __controller_python | default({}) is changed
          else 'Nothing was changed' }}: the incomplete installation was removed
          ({{ __controller_removed.removed | default([]) | join(', ') | default('nothing', true) }}). It failed at the
          task "{{ ansible_failed_task.name }}"; see the error above.
          {{ _controller_index if ansible_failed_task.name == 'Install the packages' else '' }}
      vars:
        _controller_index: >-
          If pip could not reach its index, check 'pip config list'. Behind a proxy, set controller_proxy.
          Without internet access, set controller_wheelhouse to a directory filled by 'pip download'.
