---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Evaluates the host results for preflight. The importing play must set _k8n_fixed_by_prepare, _k8n_probes and
# _k8n_started: otherwise host facts with those names could decide which findings block.
- name: Check etcd quorum and fault tolerance
  k8n.cluster.quorum:
  register: __k8n_quorum
  run_once: true

- name: Check the control node and its settings
  k8n.cluster.__internal.preflight.controller_check:
    probes: "{{ _k8n_probes }}"
  register: __k8n_controller
  run_once: true

- name: Compare the hosts with each other
  k8n.cluster.__internal.preflight.between_check:
    probes: "{{ _k8n_probes }}"
    settings: __k8n_settings
    batch: "{{ __k8n_wanted.run.batch }}"
  register: __k8n_compared
  run_once: true

- name: Compare the inventory with the existing cluster, if any
  k8n.cluster.__internal.verify.deployed_check:
    probes: "{{ _k8n_probes }}"
    settings: __k8n_settings
    planned: "{{ k8n_planned }}"
  vars:
    # The change that apply is about to make, which it passes with -e. The empty default is set here rather than with a
    # default() filter, because this variable outranks any fact of the same name that an untrusted host returns.
    k8n_planned: {}
  register: __k8n_deployed
  run_once: true

- name: Test the network between the hosts
  k8n.cluster.__internal.preflight.peer_probe:
    fail: false
    probes: "{{ _k8n_probes }}"
    settings: __k8n_settings
    thresholds: "{{ __k8n_wanted.run.thresholds }}"
  register: __k8n_peers
  when:
    - __k8n_wanted.run.between is truthy
    - not __k8n_wanted.run.batch
  run_once: true

# Only one reachable host checks the mirrors, because the check downloads as much data as Kubespray will on that host.
# deploy runs preflight twice, and the second run skips the items that the first found intact.
- name: Check that the offline mirrors have all files and images
  k8n.cluster.__internal.preflight.mirror_check:
    probes: "{{ _k8n_probes }}"
    settings: __k8n_settings
    proxies:
      http_proxy: "{{ hostvars[_k8n_looks].http_proxy | default('') }}"
      https_proxy: "{{ hostvars[_k8n_looks].https_proxy | default('') }}"
      no_proxy: "{{ hostvars[_k8n_looks].no_proxy | default(__k8n_settings.no_proxy | default('', true)) }}"
      ssl_cert_file: "{{ hostvars[_k8n_looks].https_proxy_cert_file | default('') }}"
    before: __k8n_mirror
  vars:
    _k8n_looks: "{{ __k8n_compared.hosts | first | default(inventory_hostname) }}"
  delegate_to: "{{ _k8n_looks }}"
  timeout: 1800
  register: __k8n_mirror
  when:
    - not __k8n_wanted.run.batch
    - (__k8n_settings.downloads | default({}, true)).offline | default(false) is truthy
    - __k8n_compared.hosts | length > 0
    - __k8n_wanted.run.levels.mirror_file_wrong | default('') != 'off'
      or __k8n_wanted.run.levels.mirror_image_missing | default('') != 'off'
  run_once: true

- name: Report the findings of all hosts
  k8n.cluster.__internal.preflight.preflight_report:
    probes: "{{ _k8n_probes }}"
    fixed_by_prepare: "{{ _k8n_fixed_by_prepare }}"
    controller: __k8n_controller
    quorum: __k8n_quorum
    diagnosis: __k8n_deployed
    between: [__k8n_compared, __k8n_deployed, __k8n_peers, __k8n_mirror]
    settings: __k8n_settings
    checks: "{{ __k8n_wanted.run.levels }}"
    host_checks: "{{ __k8n_wanted.levels }}"
    thresholds: "{{ __k8n_wanted.run.thresholds }}"
    started: "{{ _k8n_started }}"
    # deploy runs preflight twice, before and after prepare. In the second run, this passes the problems that the first
    # one found.
    before: "{{ __k8n_preflight.problems | default(omit) }}"
    dest: "{{ __k8n_wanted.run.report_dir | default(omit, true) }}"
  vars:
    __k8n_preflight: {}
  run_once: true
  register: __k8n_preflight

- name: Stop if there are blocking findings
  ansible.builtin.fail:
    msg: >-
      {{ __k8n_preflight.blocking }} problem{{ '' if __k8n_preflight.blocking == 1 else 's' }} to fix before
      Kubespray may start. See the findings and fixes above. k8n.cluster.deploy applies the fixes of
      k8n.cluster.prepare automatically.
  when: __k8n_preflight.blocking | int > 0
  run_once: true
  ignore_errors: false
  ignore_unreachable: false
  any_errors_fatal: true
