# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests start their child processes in the same state, however pytest was started."""

from __future__ import annotations

import os
import subprocess
import sys

from ansible_collections.k8n.cluster.tests.sessions import _inherited

PYTEST = """
import os, runpy, signal, subprocess, sys
for number in (signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGTERM):
    signal.signal(number, signal.SIG_IGN)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
os.umask(0o077)
inherited = runpy.run_path(sys.argv[1])
inherited["reset_process"]()
inherited["clear_user_settings"]()
os.kill(os.getpid(), signal.SIGHUP)
for name in ("HUP", "INT", "TERM", "ALRM"):
    print(subprocess.run(["sh", "-c", f"kill -{name} $$"]).returncode)
print(oct(os.umask(0)), *(name in os.environ for name in ("ANSIBLE_FORKS", "https_proxy", "PATH")))
"""


def test_child_processes_inherit_no_ignored_signals_umask_or_ansible_and_proxy_variables() -> None:
    output = subprocess.check_output(
        [sys.executable, "-c", PYTEST, _inherited.__file__],
        env={**os.environ, "ANSIBLE_FORKS": "1", "https_proxy": "http://proxy.invalid"},
        text=True,
    )
    assert output.split() == ["-1", "-2", "-15", "-14", "0o22", "False", "False", "True"]
