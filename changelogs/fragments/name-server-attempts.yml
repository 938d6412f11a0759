---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - preflight - ``name_server_silent`` warns if ``attempts`` in ``/etc/resolv.conf`` is not a positive number,
    because glibc then sends no query.
