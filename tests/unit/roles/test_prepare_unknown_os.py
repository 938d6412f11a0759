# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that on an unknown OS, prepare reports and skips the work that Kubespray does not require."""

from __future__ import annotations

import json
import sys
from pathlib import Path

from ansible_collections.k8n.cluster.tests.unit import isolated_ansible


def test_time_service_that_cannot_be_installed_is_reported_without_failing(tmp_path: Path) -> None:
    play = {
        "hosts": "localhost",
        "connection": "local",
        "gather_facts": False,
        "vars": {
            "__prepare_host": {"os": "other 1", "packages": "", "container": "none"},
            "ansible_become": False,
            "ansible_python_interpreter": sys.executable,
            # A nonexistent package manager, so that the test cannot change this machine.
            "ansible_package_use": "k8n.cluster.nothing",
        },
        "tasks": [
            {"include_tasks": str(isolated_ansible.CHECKOUT / "roles/prepare/tasks/time_sync.yml")},
            {"debug": {"msg": "and goes on"}},
        ],
    }
    (tmp_path / "site.yml").write_text(json.dumps([play]))
    done = isolated_ansible.ansible(tmp_path, "playbook", "site.yml")
    assert done.returncode == 0, done.stdout
    assert "other 1 has no working time service: Could not find" in done.stdout
    assert 'package manager. Install and start one manually, such as chrony."' in done.stdout
    assert "and goes on" in done.stdout
