# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# How this run becomes root: `root` (the SSH user is root), `become` (the user's own become works), `su` or `root_login`
# (as set in prepare_grant_via), or `none` (it cannot).
_prepare_route: >-
  {{ 'root' if __prepare_host.login_uid == '0'
     else 'become' if __prepare_host.sudo_rc == '0' or __prepare_become.rc | default(1) == 0
     else prepare_grant_via if prepare_sudo | bool
     else 'none' }}

# The host's address, plus its IPv6 address on a dual-stack host. In an IPv6-only cluster, ansible_host is ignored,
# because it is only the SSH address.
_prepare_addresses: >-
  {{ [ip | default('', true) or access_ip | default('', true)
      or (ansible_host | default('', true) if ipv4_stack | default(true) | bool or not _prepare_address6 else ''),
      _prepare_address6] | select | unique }}
_prepare_address6: "{{ ip6 | default('', true) or access_ip6 | default('', true) }}"

_prepare_address_regex: >-
  ([0-9]{1,3}(\.[0-9]{1,3}){3}|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*)

# The paths at which Ansible looks for Python on this host: the configured interpreter, or else its fallback list.
_prepare_interpreter: >-
  {{ ansible_python_interpreter if ansible_python_interpreter is defined
     else lookup('ansible.builtin.config', 'INTERPRETER_PYTHON') }}
_prepare_pythons: >-
  {{ [_prepare_interpreter | regex_replace('^/usr/bin/env ', '')] if _prepare_interpreter is not match('auto')
     else ansible_interpreter_python_fallback if ansible_interpreter_python_fallback is defined
     else lookup('ansible.builtin.config', 'INTERPRETER_PYTHON_FALLBACK') }}
# A shell command that prints the first of those paths with Python 3.8 or later. openSUSE Leap 15, for example, has only
# 3.6.
_prepare_find_python: >-
  for each in {{ _prepare_pythons | map('quote') | join(' ') }}; do
  "$each" -c 'import sys; sys.exit(sys.version_info < (3, 8))' > /dev/null 2>&1 && command -v "$each" && break; done
_prepare_python_packages: >-
  {{ 'python3 python3-apt' if __prepare_host.packages == 'apt-get'
     else 'python311' if __prepare_host.os is match('(opensuse-leap|sles) 15[.]')
     else 'python3' }}
