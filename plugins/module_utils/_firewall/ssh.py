# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the ports on which the host accepts SSH. Behind NAT or a bastion, they differ from ansible_port."""

from __future__ import annotations

import contextlib
import re
from pathlib import Path
from typing import Iterable

from .model import Run, Ssh

_CONNECTION = re.compile(rb"(?:^|\0)SSH_CONNECTION=([0-9a-f.:]+(?:%[\w.-]+)? \d+ [\w.:%-]+ \d+)\0")
_LISTENING = re.compile(r"^(?:listenaddress |Listen=)\S*:(\d+)\b", re.MULTILINE)


def find(run: Run, more: Iterable[int], root: Path) -> Ssh:
    """Find the SSH ports from this session, sshd's configuration and its socket unit, plus those in `more`."""
    listed = run(["sshd", "-T", "-C", "user=root,host=localhost,addr=127.0.0.1"])[1]
    for unit in ("ssh.socket", "sshd.socket"):
        shown = run(["systemctl", "show", "--property=ActiveState,Listen", unit])[1]
        if "ActiveState=active" in shown:
            listed += shown
    session = connection(root)
    ports = {*more, *map(int, [*_LISTENING.findall(listed), *session.split()[3:]])}
    return Ssh(sorted(port for port in ports if 0 < port < 65536), session)


def connection(root: Path) -> str:
    """Return $SSH_CONNECTION from the nearest ancestor process that has it, since sudo removes it from ours."""
    process = root / "proc/self"
    while True:
        with contextlib.suppress(OSError):
            match = _CONNECTION.search((process / "environ").read_bytes())
            if match:
                return match[1].decode()
        try:
            parent = (process / "stat").read_bytes().rpartition(b")")[2].split()[1]
        except OSError:
            return ""
        process = root / "proc" / parent.decode()
