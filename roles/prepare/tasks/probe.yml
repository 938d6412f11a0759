# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A single read-only command that needs neither Python nor sudo, so that it works on every host and in check mode.
# sudo -k ignores cached credentials, which would hide that sudo needs a password.
- name: Detect the OS, Python, sudo and services
  ansible.builtin.raw: |
    PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
    export PATH LC_ALL
    say() { printf 'k8n_prepare %s=%s\n' "$1" "$2"; }
    login=${SUDO_USER:-$(id -un)}
    say login "$login"
    say login_uid "$(id -u "$login")"
    say groups "$(id -Gn "$login")"
    say hostname "$(uname -n)"
    say os "$(. /etc/os-release && echo "$ID $VERSION_ID")"
    say container "$(systemd-detect-virt --container)"
    say python "$({{ _prepare_find_python }})"
    test -x {{ ansible_facts.discovered_interpreter_python | default('/bin/sh') | quote }} || say cached_python missing
    say sudo "$(command -v sudo)"
    sudo -n -k true > /dev/null 2>&1
    say sudo_rc "$?"
    # A system made of ostree may have dnf, which then installs nothing.
    packages=$([ -e /run/ostree-booted ] || for each in apt-get dnf yum zypper; do command -v "$each" && break; done)
    say packages "${packages##*/}"
    # As this family of systems has it in its sudoers file; the other one where there is only that.
    case $packages in */apt-get) groups='sudo wheel admin' ;; *) groups='wheel sudo admin' ;; esac
    say sudo_group "$(for each in $groups; do getent group "$each" > /dev/null && echo "$each" && break; done)"
    say sshd "$(for each in ssh sshd; do systemctl -q is-active "$each.service" && echo "$each" && break; done)"
    say sshd_folder "$(cd /etc/ssh/sshd_config.d 2> /dev/null && pwd)"
    say firewalls "$(for each in ufw firewalld; do command -v "$each" > /dev/null && printf '%s ' "$each"; done)"
    for unit in chrony chronyd ntpsec ntp ntpd openntpd systemd-timesyncd; do
        say "time_$unit" "$(systemctl is-active "$unit.service") $(systemctl is-enabled "$unit.service" 2> /dev/null)"
    done
  args:
    executable: /bin/sh
  vars:
    ansible_become: false
  register: __prepare_probe
  check_mode: false
  changed_when: false
  # Ignore the exit status, because only the output matters. If the SSH user has no usable shell, a task below fails
  # with advice.
  failed_when: false

# Parse only the lines "k8n_prepare KEY=VALUE", because the login may print other text.
- name: Save the detected host facts
  ansible.builtin.set_fact:
    __prepare_host: >-
      {{ dict(__prepare_probe.stdout | default('') | regex_findall('k8n_prepare ([^=\s]+)=([^\r\n]*)')) }}

- name: Stop if the SSH user cannot run commands
  k8n.cluster.__internal.guards.fail_with_fix:
    msg: >-
      The SSH user could not run a shell command on this host. The output was '{{ __prepare_probe.stdout | trim }}'.
      Give the user a shell or log in as another user (ansible_user).
    host: "{{ inventory_hostname }}"
    commands:
      - usermod -s /bin/bash {{ ansible_user | default('USER', true) | quote }}
  when: "'time_systemd-timesyncd' not in __prepare_host"

# If sudo asks for a password, test it with a task that uses become. The raw command above cannot, because the password
# from -K is not available in any variable.
- name: Test privilege escalation
  when:
    - __prepare_host.login_uid != '0'
    - __prepare_host.sudo_rc != '0'
  block:
    - name: Try to become root with the become password, if there is one
      become: true
      ansible.builtin.raw: "true"
      register: __prepare_become
      check_mode: false
      changed_when: false
  rescue:
    - name: Report that the SSH user cannot become root
      ansible.builtin.debug:
        msg: >-
          The SSH user '{{ __prepare_host.login }}' cannot become root.
          prepare_grant_via is {{ prepare_grant_via }}.
