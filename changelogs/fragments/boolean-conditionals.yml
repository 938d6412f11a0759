# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - >-
    apply and converge - with ansible-core 2.19, a change in waves no longer fails with ``Conditionals must have a
    boolean result``.
