# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A background process that stops one of apply's ansible-playbook runs if a Kubernetes component crash-loops.

Kubespray would otherwise wait for that component for up to ten minutes.
"""

from __future__ import annotations

import contextlib
import os
import signal
import time
from collections.abc import Callable

from ansible.utils.display import Display

from . import processes


def start(has_failed: Callable[[], bool], cleanup: Callable[[], None]) -> None:
    """Start a process that polls `has_failed`, and terminates this Ansible run once it returns True.

    `has_failed` should block for some seconds, and must report the failure itself. `cleanup` is called at the end.
    """
    main = processes.main_pid()

    def watch() -> int:
        # Detach Display from Ansible's main process, which may exit before the connection plugin's last message.
        Display().set_queue(None)
        try:
            while processes.is_alive(main):
                if has_failed():
                    processes.remove_run_directory_at_exit()
                    # Signal only Ansible's main process. supervisor.py, which started it, then stops its other
                    # processes.
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(main, signal.SIGTERM)
                    break
                time.sleep(1)
        finally:
            cleanup()
        return 0

    processes.detach(watch, ())
