---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - preflight - an internal error in one check no longer hides the results of other checks. It is reported as
    ``check_crashed``, which blocks if the affected check could have blocked.
  - preflight - a host command that times out is retried with a longer limit, then reported as ``check_timed_out``.
    On a slow host, an active firewall could go unnoticed and ``default_route_missing`` could be reported wrongly.
