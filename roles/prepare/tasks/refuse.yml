# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Report all errors that would stop this role halfway, one per line, before the host is changed.
- name: Validate the role's settings for this host
  k8n.cluster.__internal.guards.fail_with_fix:
    msg: "{{ _prepare_mistakes.splitlines() | join(' ') }}"
    purpose: For Flatcar or Fedora CoreOS
    commands: >-
      {{ ['ansible-playbook kubernetes_sigs.kubespray.facts -b']
         if prepare_python | bool and not __prepare_host.python and not __prepare_host.packages else [] }}
  when: _prepare_mistakes | default('', true) | trim | length > 0
  vars:
    _prepare_label_regex: '[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?'
    # Linux limits a hostname to 64 characters.
    _prepare_name_is_valid: >-
      {{ inventory_hostname | length <= 64
         and inventory_hostname is match('^' ~ _prepare_label_regex ~ '(\.' ~ _prepare_label_regex ~ ')*\Z')
         and inventory_hostname is not match('^' ~ _prepare_address_regex ~ '\Z') }}
    _prepare_mistakes: |
      {% if (prepare_hosts_line | bool or prepare_hostname | bool) and not _prepare_name_is_valid | bool %}
      The inventory name '{{ inventory_hostname }}' is not a valid hostname. It must have at most 64 {# -#}
      lowercase letters, digits, dashes and dots, and must not be an IP address. Rename the host in the {# -#}
      inventory, or set both prepare_hosts_line and prepare_hostname to false.
      {% endif %}
      {% if prepare_hosts_line | bool and (not _prepare_addresses
            or _prepare_addresses | reject('match', '^' ~ _prepare_address_regex ~ '\Z') | length > 0) %}
      The /etc/hosts entry needs an IP address from ip, access_ip or ansible_host; found {# -#}
      '{{ _prepare_addresses | join("', '") }}'. Set ip to the address by which the other nodes reach {# -#}
      this host, or set prepare_hosts_line to false.
      {% endif %}
      {% if not prepare_python | bool and not __prepare_host.python %}
      The host has no Python 3.8 or later, and prepare_python is false. Set it to true, or install Python.
      {% elif not __prepare_host.python and not __prepare_host.packages %}
      The host has no Python 3.8 or later, and {{ __prepare_host.os }} has no supported package manager {# -#}
      (apt-get, dnf, yum, zypper). Install Python manually. On Flatcar and Fedora CoreOS, Kubespray can {# -#}
      install it. For Flatcar, set ansible_python_interpreter: /opt/bin/python.
      {% endif %}
      {% if (prepare_sshd_max_sessions is not none or prepare_sshd_max_startups is not none)
            and not __prepare_host.sshd_folder %}
      /etc/ssh/sshd_config.d is missing on {{ __prepare_host.os }}. Leave prepare_sshd_max_sessions and {# -#}
      prepare_sshd_max_startups unset, and set MaxSessions and MaxStartups in /etc/ssh/sshd_config manually.
      {% endif %}
      {% if _prepare_route == 'none' %}
      The SSH user '{{ __prepare_host.login }}' (groups {{ __prepare_host.groups }}) cannot become root: {# -#}
      {{ _prepare_become_failure }}. If sudo needs a password, pass it with -K or {# -#}
      ansible_become_password. If the user has no sudo rights, set prepare_grant_via to su (with {# -#}
      prepare_su_password) or to root_login (with prepare_root_private_key_file or prepare_root_password) {# -#}
      and leave prepare_sudo true.
      {% endif %}
      {% if _prepare_route == 'su' and not prepare_su_password %}
      prepare_grant_via is su, but prepare_su_password is empty. Set it to the password of root.
      {% endif %}
      {% if _prepare_route in ['su', 'root_login'] and not prepare_passwordless_sudo | bool
            and 'Missing sudo password' in _prepare_become_failure %}
      The SSH user '{{ __prepare_host.login }}' can be granted sudo, but sudo would ask for a password, and {# -#}
      none is set. Pass it with -K or ansible_become_password, or set prepare_passwordless_sudo to true.
      {% endif %}
      {% if prepare_sshd_max_sessions is not none and prepare_sshd_max_sessions | int < 1 %}
      prepare_sshd_max_sessions is '{{ prepare_sshd_max_sessions }}'; expected a number of at least 1.
      {% endif %}
      {% if prepare_sshd_max_startups is not none
            and prepare_sshd_max_startups | string is not match('^[0-9]+(:[0-9]+:[0-9]+)?$') %}
      prepare_sshd_max_startups is '{{ prepare_sshd_max_startups }}'; expected a number, {# -#}
      or start:rate:full, such as 100:30:200.
      {% endif %}
    _prepare_become_failure: >-
      {{ __prepare_become.stdout | default('') | trim or __prepare_become.msg | default('become failed') }}

# Validate the names before any host is changed, because each host's line is written to all other hosts.
- name: Collect the names of the cluster's hosts
  ansible.builtin.include_tasks: cluster_names.yml
  when: prepare_cluster_hosts | bool

- name: Validate the firewall rules
  ansible.builtin.include_tasks: firewall_rules.yml
  when: prepare_firewall != 'none'

- name: Test root access
  ansible.builtin.include_tasks: "via_{{ _prepare_via }}.yml"
  when: _prepare_route in ['su', 'root_login']
  vars:
    _prepare_file: try_root.yml
    _prepare_via: "{{ _prepare_route }}"
