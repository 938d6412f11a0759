# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""A process that stops a child run of apply as soon as a component of its host is in a crash loop.

Kubespray would wait for that component for up to ten minutes.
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
    """Call `has_failed` while this run lives. It should block for some seconds, and must report the failure itself."""
    main = processes.main_pid()

    def watch() -> int:
        # The connection plugin must not send messages to a run that may be gone.
        Display().set_queue(None)
        try:
            while processes.is_alive(main):
                if has_failed():
                    processes.remove_run_directory_at_exit()
                    # The supervisor then stops the run's other processes.
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(main, signal.SIGTERM)
                    break
                time.sleep(1)
        finally:
            cleanup()
        return 0

    processes.detach(watch, ())
