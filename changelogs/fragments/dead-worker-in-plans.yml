---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - plan, apply - with ``k8n_accept_dead``, workers can be added and removed and certificates renewed while another
    worker is down. A step that needs every host is refused; the option was ignored before.
