# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The background process that renews a lease.

It also releases the lease, because Ansible runs no task after a failure or a kill.
"""

from __future__ import annotations

import contextlib
import time
from pathlib import Path

from ansible.utils.display import Display

from .. import processes, supervisor
from .lease import RENEW_SECONDS, Host, HostError, Lease

_GROUP = "keepers"


def start(host: Host, lease: Lease, marker: Path) -> None:
    """Start a process that renews the lease while this run is alive and the file `marker` exists."""
    main = processes.main_pid()
    with processes.Group(_GROUP) as keepers, processes.Group(supervisor.GROUP) as children:

        def keep() -> int:
            # The connection plugin must not send messages to a run that may be gone.
            Display().set_queue(None)
            renewals, due = 0, time.monotonic() + RENEW_SECONDS
            while marker.exists() and processes.is_alive(main):
                time.sleep(2 * processes.POLL_SECONDS)
                if time.monotonic() >= due:
                    renewals += 1
                    # A host that reboots gets its lease back with a later renewal.
                    with contextlib.suppress(HostError):
                        host.write(lease._replace(renewals=renewals))
                    due = time.monotonic() + RENEW_SECONDS
            children.wait()
            host.remove(lease)
            return 0

        keepers.join()
        processes.detach(keep, (keepers.descriptor, children.descriptor))


def wait() -> None:
    """Block until all keepers of this run have exited."""
    with processes.Group(_GROUP) as keepers:
        keepers.wait()
