# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Import the collection as Ansible does, in a new process, and observe what Python compiles."""

import subprocess
import sys

from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

PROGRAM = """
import sys
from ansible.plugins.loader import init_plugin_loader
init_plugin_loader()
import ansible_collections.k8n.cluster.plugins.plugin_utils
sys.addaudithook(lambda event, given: event == "compile" and "/k8n/cluster/" in str(given[1]) and print(given[1]))
import ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.playbooks
"""


def test_a_second_process_compiles_none_of_the_shared_code(tmp_path):
    environment = isolated_ansible.environment(
        tmp_path, PYTHONPYCACHEPREFIX=str(tmp_path), PYTHONDONTWRITEBYTECODE="", PYTHONPATH=""
    )
    first, second = (
        subprocess.check_output([sys.executable, "-c", PROGRAM], env=environment, text=True)
        for _run in range(2)
    )
    assert "/plugin_utils/_lifecycle/playbooks.py" in first
    assert "/module_utils/" in first
    assert second == ""
