---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Changes nothing. Lists the enabled parts of this role, so that preflight does not block on the problems that they will
# fix. Each check names the part that fixes it (fixed_by_prepare in plugin_utils/_checks/model.py).
- name: List the enabled parts of the prepare role
  ansible.builtin.set_fact:
    __prepare_fixes: >-
      {{ {'python': prepare_python | bool,
          'hostname': prepare_hostname | bool,
          'hosts_line': prepare_hosts_line | bool,
          'own_name_lookup': prepare_hosts_line | bool and not _prepare_resolves,
          'time_sync': prepare_time_sync | bool,
          'firewall': prepare_firewall != 'none',
          'sudo': _prepare_grants | bool,
          'passwordless_sudo': _prepare_grants | bool and prepare_passwordless_sudo | bool}
         | dict2items | selectattr('value') | map(attribute='key') | list }}
  vars:
    # Whether the host already resolves its own name. If so, a slow sudo has another cause, such as PAM or load, which
    # this role does not fix.
    _prepare_resolves: "{{ ((__k8n_probe | default({})).sudo | default({}, true)).hostname_resolves | default(false) }}"
    _prepare_grants: "{{ prepare_sudo | bool and prepare_grant_via != 'none' }}"
