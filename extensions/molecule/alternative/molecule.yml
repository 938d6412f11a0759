# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Unlike ../config.yml, this sequence has no check-mode run. Check mode would leave the hosts' slow sudo unfixed, so
# every task would take 20 s.
scenario:
  test_sequence:
    - destroy
    - create
    - converge
    - idempotence
    - verify
    - destroy
