# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The possible states of the workload test on a node."""

from __future__ import annotations

RUNNING = "running"
# The test was switched off, or the run is in check mode.
DISABLED = "disabled"
# The test could not run, but the cluster is not at fault. REJECTED applies to the whole test, and SKIPPED to one node.
REJECTED, SKIPPED = "rejected", "skipped"
# The cluster is at fault. In order, these point to the API server, the controller manager, the scheduler and the node.
API_FAILED, NOT_CREATED, NOT_SCHEDULED, NOT_STARTED = (
    "api_failed", "not_created", "not_scheduled", "not_started",
)  # fmt: skip
# The Ansible task that runs the test failed on the host.
INTERRUPTED = "interrupted"
