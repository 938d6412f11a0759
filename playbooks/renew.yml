---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Renews the certificates that expire soon. Kubespray's k8s-certs-renew.sh is not used, because it silently does nothing
# if all certificates stay valid until its timer's next run.

- name: Create Kubespray's groups
  ansible.builtin.import_playbook: k8n.cluster.dynamic_groups

# Without this play, hosts in groups with outdated names would be skipped, and the run would still succeed.
- name: Check the inventory
  hosts: "{{ 'all:localhost' if lookup('k8n.cluster.__internal.selected') else 'all:!all' }}"
  gather_facts: false
  become: false
  any_errors_fatal: true
  tasks:
    - name: Validate the inventory and the host selection
      k8n.cluster.__internal.preflight.inventory_check:
        all_hosts: true
      run_once: true

- name: Configure SSH access and lock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.reach_and_lock

# Runs first: a kubelet with an expired certificate does not start, and so cannot start an API server. The procedure
# follows "Troubleshooting kubeadm" in the Kubernetes documentation.
- name: Replace expired kubelet client certificates
  hosts: k8s_cluster:kube_control_plane:kube_node:calico_rr
  gather_facts: false
  become: true
  # Ignore an unreachable host here, because the renewal plays below report it.
  ignore_unreachable: true
  vars:
    _k8n_signer: "{{ groups['kube_control_plane'] | first }}"
  tasks:
    - name: Check whether the kubelet client certificate has expired
      k8n.cluster.__internal.maintenance.kubelet_login:
      register: __k8n_locked_out

    - name: Replace the kubelet client certificate
      when: __k8n_locked_out.ended | default(false) is true
      block:
        - name: Have the first control plane host sign a certificate
          ansible.builtin.command:
            argv:
              - "{{ hostvars[_k8n_signer].bin_dir | default('/usr/local/bin') }}/kubeadm"
              - kubeconfig
              - user
              - "--config={{ hostvars[_k8n_signer].kube_config_dir | default('/etc/kubernetes') }}/kubeadm-config.yaml"
              - --org=system:nodes
              - "--client-name=system:node:{{ __k8n_locked_out.node }}"
          delegate_to: "{{ _k8n_signer }}"
          # Without this, Ansible would assign any facts returned by the signing control plane host to the node being
          # repaired.
          delegate_facts: true
          changed_when: false
          # All nodes delegate to the same host over one SSH connection, and by default sshd allows only ten sessions on
          # it.
          throttle: 5
          no_log: true
          register: __k8n_signed

        - name: Install the new certificate for the kubelet
          k8n.cluster.__internal.maintenance.kubelet_login:
            kubeconfig: "{{ __k8n_signed.stdout | default('') }}"

# One host at a time. The next host starts only after the previous API server responds.
- name: Renew control plane certificates that expire soon
  hosts: kube_control_plane
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Renew the certificates
      ansible.builtin.import_tasks: __internal/tasks/renew.yml

    # Wait 30 s, because Kubespray's haproxy on the nodes uses a restarted API server again only after two successful
    # health checks, 15 s apart.
    - name: Wait for the nodes to reconnect before the next API server restarts
      ansible.builtin.wait_for:
        timeout: 30
      when:
        - __k8n_renewed is changed
        - not ansible_check_mode
        - inventory_hostname != ansible_play_hosts_all | last

- name: Renew worker certificates that expire soon
  hosts: k8s_cluster:kube_node:calico_rr:!kube_control_plane
  gather_facts: false
  become: true
  tasks:
    - name: Renew the certificates
      ansible.builtin.import_tasks: __internal/tasks/renew.yml

- name: Unlock the cluster
  ansible.builtin.import_playbook: k8n.cluster.__internal.unlock
