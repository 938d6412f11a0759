# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Report that Python would be installed
  ansible.builtin.debug:
    msg: >-
      {{ _prepare_python_packages | replace(' ', ' and ') }} would be installed.
      The remaining tasks need Python, so check mode skips them.
  changed_when: true
  when: ansible_check_mode

# Try without refreshing the package lists first: a host without internet access may still have the packages listed.
- name: Install Python
  become: true
  ansible.builtin.raw: |
    PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive
    export PATH DEBIAN_FRONTEND
    case {{ __prepare_host.packages | quote }} in
        apt-get)
            install() {
                apt-get -qy -o DPkg::Lock::Timeout=120 --no-install-recommends install {{ _prepare_python_packages }}
            }
            install || { apt-get -q update && install; }
            ;;
        dnf) dnf -qy install {{ _prepare_python_packages }} ;;
        yum) yum -qy install {{ _prepare_python_packages }} ;;
        zypper) zypper -qn install {{ _prepare_python_packages }} ;;
    esac
    [ "$({{ _prepare_find_python }})" ] || {
        echo Installed, but Ansible finds no Python 3.8 or later at {{ _prepare_pythons | join(', ') | quote }}: \
            install Python manually, or correct ansible_python_interpreter
        exit 1
    }
  args:
    executable: /bin/sh
  changed_when: true
  when: not ansible_check_mode
