---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# One of the logins has no sudo; root's password on these hosts is "root", and su grants what is missing.
prepare_grant_via: su
prepare_su_password: root
prepare_passwordless_sudo: true

# The hosts have no name server that answers; what preflight says of that is right, and wanted here.
k8n_checks:
  name_server_missing: "off"
  name_server_silent: "off"
k8n_report_dir: reports
