---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Reach the hosts
  ansible.builtin.import_playbook: k8n.cluster.reach

# On a member that is control plane, too, where there is one: that has all certificates. A limit chooses another one,
# such as where the first is lost. Never on no host, which Ansible passes over with success: kubeadm's etcd needs no
# group, and reset goes on after this. Here ansible_play_hosts_all is all that the limit leaves; the lookup
# inventory_hostnames would find no host for --limit @FILE.
- name: A snapshot of etcd
  hosts: >-
    {{ (groups['etcd'] | default([]) | select('in', groups['kube_control_plane'] | default([])) | list
        + groups['etcd'] | default([]) + groups['kube_control_plane'] | default([])
        + (ansible_play_hosts_all if ansible_limit is defined else []))
       | select('in', ansible_play_hosts_all) | first | default('localhost') }}
  gather_facts: false
  become: true
  vars:
    _k8n_folder: "/var/tmp/k8n-etcd-{{ __k8n_taken }}"
    _k8n_kept: "{{ __k8n_inventory.directory }}/.k8n/snapshots"
    # Not of this host, a fact of which would decide what is deleted.
    _k8n_count: "{{ hostvars['localhost'].k8n_snapshots_kept | default(5) }}"
  tasks:
    - name: Know where the inventory is
      k8n.cluster.inventory_check:
      register: __k8n_inventory

    - name: Know how many to keep
      ansible.builtin.fail:
        msg: k8n_snapshots_kept is '{{ _k8n_count }}'. Give a whole number, such as 5, or 0 to keep all.
      when: _k8n_count | string is not match('[0-9]+$')

    # Once: now() is another time in each task.
    - name: Name it
      ansible.builtin.set_fact:
        __k8n_taken: "{{ now(utc=true, fmt='%Y-%m-%dT%H-%M-%SZ') }}"

    - name: Take it and keep it on the control node
      when: not ansible_check_mode
      block:
        - name: Save it, restore it beside etcd, and count its keys
          k8n.cluster.etcd_snapshot:
            path: "{{ _k8n_folder }}"
            certificates:
              - "{{ etcd_cert_dir | default('/etc/ssl/etcd/ssl') }}"
              - "{{ kube_cert_dir | default(kube_config_dir | default('/etc/kubernetes') ~ '/ssl') }}"
            bin_dir: "{{ bin_dir | default(omit) }}"
          register: __k8n_snapshot

        # With become fetch takes a file into memory, eight times its size, on a host that needs that for etcd itself.
        - name: Know who logs in
          ansible.builtin.command: id -u
          changed_when: false
          vars:
            ansible_become: false
          register: __k8n_login

        - name: Let that login fetch it
          ansible.builtin.file:
            path: "{{ _k8n_folder }}"
            owner: "{{ __k8n_login.stdout }}"
            recurse: true

        # The keyword become would lose to ansible_become in group_vars/all, which applies to localhost too.
        - name: Make a folder for its owner only
          ansible.builtin.file:
            path: "{{ _k8n_kept }}"
            state: directory
            mode: "0700"
          delegate_to: localhost
          vars:
            ansible_become: false

        # An inventory that init has not made is often in a git repository, and knows of no such secrets.
        - name: Keep it out of git
          ansible.builtin.copy:
            content: "*\n!/.gitignore\n!/deployed.json\n!/hosts.json\n!/init.json\n!/settings.json\n"
            dest: "{{ __k8n_inventory.directory }}/.k8n/.gitignore"
            force: false
            mode: "0644"
          delegate_to: localhost
          vars:
            ansible_become: false

        - name: Fetch it
          ansible.builtin.fetch:
            src: "{{ _k8n_folder }}/etcd.tar.gz"
            dest: "{{ _k8n_kept }}/{{ __k8n_taken }}.part"
            flat: true
          vars:
            ansible_become: false
          # Where it is taken into memory after all, -vvv would print every secret of the cluster.
          no_log: true

        - name: Let nobody else read it
          ansible.builtin.file:
            path: "{{ _k8n_kept }}/{{ __k8n_taken }}.part"
            mode: "0600"
          delegate_to: localhost
          vars:
            ansible_become: false

        - name: Keep the keys of Kubernetes, which only the control plane has
          ansible.builtin.import_tasks: tasks/pki.yml
          when: inventory_hostname not in _k8n_heads
          vars:
            _k8n_heads: "{{ groups['kube_control_plane'] | default([inventory_hostname], true) }}"
            _k8n_pki: "{{ _k8n_kept }}/{{ __k8n_taken }}.pki"

        # Under its name only when it is whole: what was cut off would be taken for the newest.
        - name: Keep it
          ansible.builtin.command:
            argv: [mv, "{{ _k8n_kept }}/{{ __k8n_taken }}.part", "{{ _k8n_kept }}/{{ __k8n_taken }}.tar.gz"]
          changed_when: true
          delegate_to: localhost
          vars:
            ansible_become: false

        - name: Keep the newest ones
          ansible.builtin.file:
            path: "{{ item }}"
            state: absent
          loop: "{{ _k8n_old + _k8n_old | map('regex_replace', 'tar.gz$', 'pki') | list }}"
          vars:
            _k8n_all: "{{ query('ansible.builtin.fileglob', _k8n_kept ~ '/*Z.tar.gz') | sort }}"
            # [:-0] is nothing.
            _k8n_old: "{{ _k8n_all[: -(_k8n_count | int)] }}"
            ansible_become: false
          delegate_to: localhost

        - name: Say where it is
          ansible.builtin.debug:
            msg: >-
              A snapshot of etcd with {{ __k8n_snapshot.key_count }} keys, restored and counted, and its certificates
              are in {{ _k8n_kept }}/{{ __k8n_taken }}.tar.gz. It holds every secret of the cluster.
      always:
        - name: Leave nothing on the host
          ansible.builtin.file:
            path: "{{ _k8n_folder }}"
            state: absent
