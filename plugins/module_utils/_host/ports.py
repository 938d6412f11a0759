# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find which of the ports that Kubernetes needs are in use, and by which process."""

from __future__ import annotations

import contextlib
import ipaddress
import os
import re
import socket
import struct
from pathlib import Path
from typing import Any, Iterator, Mapping, NamedTuple

from . import owned
from .files import text
from .processes import pids, process

# The state of a listening socket in /proc/net: 0A for TCP, 07 for unconnected UDP.
_WAITING = {"tcp": "0A", "udp": "07"}
_HEADING = "local_address"
_MAX_TABLE = 4 << 20
_MAX_TAKEN = 64
_SOCKET = re.compile(r"socket:\[(\d+)\]$")


class _Bound(NamedTuple):
    protocol: str
    port: int
    address: str
    inode: int


def collect(wants: Mapping[str, Any], root: Path = Path("/")) -> dict[str, Any]:
    """Return "taken", with {port, protocol, address, process, pid, unit} for each bound port in wants["ports"].

    An entry also has "own" if its process runs in a pod, or is a service that Kubespray installed.
    process, pid and unit are None if no owner is visible: only root sees all processes, and the kernel itself holds
    tunnel ports. "taken" is None if the socket tables cannot be read. `root` is the file system root.
    """
    wanted = {(port["protocol"], port["port"]) for port in wants.get("ports", ())}
    tables = {
        name: text(root / "proc/net" / name, _MAX_TABLE) for name in ("tcp", "tcp6", "udp", "udp6")
    }
    # Require only the IPv4 tables, since IPv6 may be disabled. A file without the header is not a valid table.
    if not all(_HEADING in (tables[name] or "") for name in ("tcp", "udp")):
        return {"taken": None}
    bound = [
        socket_
        for name, table in tables.items()
        for socket_ in _bound(name[:3], table or "")
        if (socket_.protocol, socket_.port) in wanted
    ]
    owners = _owners(root / "proc", {socket_.inode for socket_ in bound})
    taken = [_entry(socket_, owners, root / "proc") for socket_ in bound[:_MAX_TAKEN]]
    services = owned.services(wants, root)
    for each in taken:
        if each["pid"] and (
            each["process"] in services or owned.in_pod(root / f"proc/{each['pid']}")
        ):
            each["own"] = True
    return {"taken": taken}


def _bound(protocol: str, table: str) -> Iterator[_Bound]:
    for line in table.splitlines()[1:]:
        words = line.split()
        with contextlib.suppress(IndexError, ValueError, struct.error, OSError):
            address, port = words[1].split(":")
            if words[3] == _WAITING[protocol]:
                yield _Bound(protocol, int(port, 16), _address(address), int(words[9]))


def _address(digits: str) -> str:
    """Decode an address from /proc/net, which is printed as 32-bit words in host byte order."""
    words = struct.unpack(f"!{len(digits) // 8}I", bytes.fromhex(digits))
    packed = struct.pack(f"={len(words)}I", *words)
    family = socket.AF_INET if len(packed) == 4 else socket.AF_INET6
    return str(ipaddress.ip_address(socket.inet_ntop(family, packed)))


def _owners(proc: Path, inodes: set[int]) -> dict[int, int]:
    """Map each socket inode to the PID that holds it, for the processes that this user can inspect."""
    found: dict[int, int] = {}
    for pid in pids(proc) if inodes else ():
        if len(found) == len(inodes):
            break
        # A process may exit meanwhile, or belong to another user.
        with contextlib.suppress(OSError):
            for entry in os.scandir(str(proc / str(pid) / "fd")):
                with contextlib.suppress(OSError):
                    match = _SOCKET.match(os.readlink(entry.path))
                    if match and int(match.group(1)) in inodes:
                        found.setdefault(int(match.group(1)), pid)
    return found


def _entry(bound: _Bound, owners: Mapping[int, int], proc: Path) -> dict[str, Any]:
    pid = owners.get(bound.inode)
    owner = None if pid is None else process(pid, proc)
    return {
        "port": bound.port,
        "protocol": bound.protocol,
        "address": bound.address,
        "process": owner and owner.name,
        "pid": pid,
        "unit": owner and owner.unit,
    }
