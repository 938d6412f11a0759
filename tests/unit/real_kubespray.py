# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Locate the real Kubespray for the unit tests that read it: from tests/setup.sh, or the user's own.

Tests take its path from here, because Ansible itself must not find a Kubespray in unit tests.
"""

from __future__ import annotations

import subprocess

import pytest

from ..sessions import _environment
from .isolated_ansible import CHECKOUT, QUICK

NAME = _environment.KUBESPRAY
# The directory of the installed Kubespray. If there is none, it is the path that `make setup` would use, and the tests
# are skipped.
ROOT = _environment.installed_kubespray() or _environment.COLLECTIONS / NAME
COLLECTIONS = ROOT.parents[2]
needs_kubespray = pytest.mark.skipif(
    QUICK or not ROOT.is_dir(),
    reason="Kubespray is not installed; `make setup` says how it gets there.",
)

# Kubespray's git repository, with all release tags.
REPOSITORY = CHECKOUT.resolve() / ".cache" / "kubespray.git"
# Skips a test that needs Kubespray's older release tags, which a clone of a single release lacks.
needs_tags = pytest.mark.skipif(
    QUICK
    or subprocess.run(
        ["git", "-C", str(REPOSITORY), "rev-parse", "-q", "--verify", "v2.29.0^{commit}", "--"],
        capture_output=True,
        check=False,
    ).returncode
    != 0,
    reason="Kubespray's repository with its tags is not in .cache; `make setup` says how it gets there.",
)
