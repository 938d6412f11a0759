# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check where a proxy password is visible while a module runs, from inside the module's processes."""

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

PROXY = "http://me:s3cr%2Ft@127.0.0.1:9"
# A script that prints whether the proxy password is in its environment, and whether it is in the command line of any
# ancestor process below the test. The search strings are split, because the script itself is on a command line.
LOOK = """
import os
seen, pid = "absent", os.getpid()
while pid > 1:
    with open(f"/proc/{pid}/cmdline") as cmdline:
        text = cmdline.read()
    if "PLAYBOOK" ".json" in text:
        break
    if "s3cr" in text:
        seen = "present"
    with open(f"/proc/{pid}/status") as status:
        pid = next(int(line.split()[1]) for line in status if line.startswith("PPid:"))
print(os.environ.get("https_proxy", "none").count("s3cr"), seen, os.environ.get("https_proxy"))
""".replace("s3cr", "s3c" + '" "r')


def run(tmp_path: Path, task: dict[str, Any], *arguments: str, **environment: str) -> str:
    """Run a play with one task and return its output. The proxy is read from a file, as from a vault."""
    (tmp_path / "proxy.json").write_text(json.dumps({"proxy": PROXY}))
    play = {
        "hosts": "localhost",
        "connection": "local",
        "gather_facts": False,
        "vars": {"ansible_python_interpreter": sys.executable},
        # Not `var`, for which ansible-core 2.18.20 prints a deprecation warning about its own code.
        "tasks": [
            {**task, "register": "done"},
            {"ansible.builtin.debug": {"msg": "{{ done.stdout }}"}},
        ],
    }
    (tmp_path / "PLAYBOOK.json").write_text(json.dumps([play]))
    words = ["playbook", "-e", "@proxy.json", "-vvvv", *arguments, "PLAYBOOK.json"]
    return isolated_ansible.ansible(tmp_path, *words, **environment).stdout


COMMAND = {
    "module": "ansible.builtin.command",
    "args": {"argv": [sys.executable, "-c", LOOK]},
}


def test_proxy_password_is_in_the_environment_but_not_in_command_lines_or_output(
    tmp_path: Path,
) -> None:
    said = run(
        tmp_path,
        {"k8n.cluster.__internal.setup.through_proxy": {**COMMAND, "proxy": "{{ proxy }}"}},
    )
    assert '"msg": "1 absent ' in said
    assert "s3cr" not in said
    assert "DEPRECATION" not in said


def test_ansibles_environment_keyword_exposes_the_proxy_password_on_a_command_line(
    tmp_path: Path,
) -> None:
    """Ansible's `environment` keyword leaks the password, which is why the through_proxy action exists.

    This also proves that the test above can detect a leak.
    """
    task = {
        "ansible.builtin.command": COMMAND["args"],
        "environment": {"https_proxy": "{{ proxy }}"},
    }
    assert '"msg": "1 present ' in run(tmp_path, task)


def test_https_proxy_of_the_environment_is_used_if_the_proxy_option_is_empty(
    tmp_path: Path,
) -> None:
    said = run(
        tmp_path,
        {"k8n.cluster.__internal.setup.through_proxy": {**COMMAND, "proxy": ""}},
        https_proxy="http://p:1",
    )
    assert '"msg": "0 absent http://p:1"' in said


@pytest.mark.parametrize(
    ("proxy", "connection", "wanted"),
    [
        (
            "http://me:s3cret@p",
            "local",
            "controller_proxy is not of the form http://[USER:PASSWORD@]HOST:PORT.",
        ),
        (PROXY, "ssh", "through_proxy runs only on the control node; set connection: local"),
    ],
)
def test_invalid_proxy_or_remote_connection_is_rejected(
    proxy: str, connection: str, wanted: str, tmp_path: Path
) -> None:
    task = {
        "k8n.cluster.__internal.setup.through_proxy": {**COMMAND, "proxy": proxy},
        "vars": {"ansible_connection": connection},
    }
    said = run(tmp_path, task)
    assert f'"msg": "{wanted}"' in said
    assert "Traceback" not in said
