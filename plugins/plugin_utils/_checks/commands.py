# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Commands that the fixes of several checks share."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    THIS_HOST,
    Command,
    on_control_node,
    on_host,
)

from .._text.outside import word


def playbook(name: str, *arguments: str, purpose: str = "") -> Command:
    """Return the command that runs a playbook of this collection."""
    return on_control_node(
        ["ansible-playbook", f"k8n.cluster.{name}", "-b", *arguments], purpose=purpose
    )


def redeploy(*arguments: str, purpose: str = "") -> Command:
    """Return the command that runs all of Kubespray on a recorded cluster, for a fault that no plan repairs."""
    return playbook("deploy", "-e", "k8n_unprotected=true", *arguments, purpose=purpose)


def journal(unit: str, host: str = THIS_HOST) -> Command:
    """Return the command that shows a systemd unit's log.

    It disables the pager, which would swallow the next line if the user pastes several commands.
    """
    return on_host(f"journalctl -u {word(unit)} -n 50 --no-pager", host, purpose=DIAGNOSE)


def container_log(name: str, host: str = THIS_HOST) -> Command:
    """Return the crictl command that shows the log of the newest container with this name. It needs no API server."""
    return on_host(
        f"crictl logs --tail 50 $(crictl ps -a -q --name {word(name)} | head -1)",
        host,
        purpose=DIAGNOSE,
    )


def restart(unit: str, purpose: str = "") -> Command:
    """Return the command that restarts a systemd unit."""
    return on_host(f"systemctl restart {word(unit)}", purpose=purpose)
