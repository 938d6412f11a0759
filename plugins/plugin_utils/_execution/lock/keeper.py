# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The background process that renews this run's lease (its cluster lock file) on a host.

It also removes the lease at the end, because Ansible runs no cleanup task after a failure or a kill.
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
            # Detach Display from Ansible's main process, which may exit before the connection plugin's last message.
            Display().set_queue(None)
            renewals, due = 0, time.monotonic() + RENEW_SECONDS
            while marker.exists() and processes.is_alive(main):
                time.sleep(2 * processes.POLL_SECONDS)
                if time.monotonic() >= due:
                    renewals += 1
                    # Ignore a failed renewal: the host may be rebooting, and the next renewal recreates the lease.
                    with contextlib.suppress(HostError):
                        host.write(lease._replace(renewals=renewals))
                    due = time.monotonic() + RENEW_SECONDS
            children.wait()
            host.remove(lease)
            return 0

        keepers.join()
        processes.detach(keep, (keepers.descriptor, children.descriptor))


def wait() -> None:
    """Block until all processes that renew this run's leases have exited."""
    with processes.Group(_GROUP) as keepers:
        keepers.wait()
