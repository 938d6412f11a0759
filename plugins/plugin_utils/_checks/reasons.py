# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Shared reasons why a check could not be evaluated."""

from __future__ import annotations

NOT_RUN = "Ansible could not run a module on the host."
NO_SETTINGS = "The requirements of this Kubespray configuration are unknown."
NOT_READ = "The host did not report this information."
