# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that the weekly workflow runs every end-to-end test."""

from __future__ import annotations

import yaml
from ansible_collections.k8n.cluster.tests.unit.isolated_ansible import CHECKOUT


def test_every_e2e_test_file_is_in_exactly_one_job_of_the_weekly_workflow():
    workflow = yaml.safe_load((CHECKOUT / ".github/workflows/weekly.yml").read_text())
    listed = " ".join(workflow["jobs"]["e2e"]["strategy"]["matrix"]["files"]).split()
    files = [path.stem[len("test_") :] for path in (CHECKOUT / "tests/e2e").glob("test_*.py")]
    assert sorted(listed) == sorted(files)
