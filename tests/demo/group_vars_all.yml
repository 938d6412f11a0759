---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The SSH user of one demo host has no sudo rights. The prepare playbook grants them through su, with the lab's root
# password.
prepare_grant_via: su
prepare_su_password: root
prepare_passwordless_sudo: true

# The hosts deliberately have no working name server, so turn off the checks that report it.
k8n_checks:
  name_server_missing: "off"
  name_server_silent: "off"
k8n_report_dir: reports
