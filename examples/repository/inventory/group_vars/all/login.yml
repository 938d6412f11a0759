---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
ansible_user: admin
ansible_become_password: "{{ vault_become_password }}"
