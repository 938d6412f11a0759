# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cluster that test_three_hosts.py and test_broken.py share, so that it is deployed only once."""

from __future__ import annotations

IN_TURN = ("test_three_hosts.py", "test_broken.py")
THREE = ["10.107.1.11", "10.107.1.12", "10.107.2.11"]


def three(closed):
    """Three hosts in two subnets. The control plane is the last one, in a subnet of its own."""
    return closed("e2e-three", THREE, control_plane=[THREE[2]])
