# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Turn a connection error into a one-line problem with a fix."""

from __future__ import annotations

import re

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block

from .reasons import CHANGED, filled, find, with_key

_MAX_LENGTH = 200
# Lines of ssh output that are irrelevant to the failure.
_NOISE = re.compile(
    r"debug\d: |OpenSSH_|Warning: Permanently added|Pseudo-terminal will not|Shared connection to"
    r"|Connection to \S+ closed|@{5,}|mux_client_|Control socket|ControlSocket"
)
_PREFIX = re.compile(
    r"^(Failed to connect to the host via (ssh|scp|sftp|piped): |"
    r"Data could not be sent to remote host [^.]*\. Make sure this host can be reached over "
    r"(ssh|SSH): |ssh: )+"
)


def relevant_lines(text: str) -> list[str]:
    """Return the non-empty lines of remote output, printable and truncated, without ssh's noise."""
    # Truncate first: a module's traceback can quote the whole module on one line.
    lines = (" ".join(raw[: 2 * _MAX_LENGTH].split()) for raw in text.splitlines())
    return [
        "".join(filter(str.isprintable, line))[:_MAX_LENGTH]
        for line in lines
        if line and not _NOISE.search(line)
    ]


def unreachable(
    text: str,
    address: str,
    user: str | None = None,
    missing_key: str | None = None,
    key_file: str | None = None,
) -> Problem:
    """Return the problem for a host that Ansible cannot connect to.

    `text` is the connection error, and `address` and `user` are the login that was tried. `key_file` is the configured
    private key file. `missing_key` is its path if it does not exist, which ssh does not report.
    """
    lines = [
        _PREFIX.sub("", line).rstrip(".") for line in relevant_lines(_PREFIX.sub("", text.strip()))
    ]
    found = find(lines)
    why = found.text
    if CHANGED in why:
        why = f"the host key is not the one in known_hosts ({lines[-1]})"
    if missing_key and "ermission denied" in why:
        why += (
            f", and {missing_key} does not exist on the control node (ansible_ssh_private_key_file)"
        )
    login = f"{user}@{address}" if user else address
    whose = " through its jump host" if found.of_jump_host else ""
    fix = filled(found.fix, address, user)
    return block(
        "unreachable",
        f"Ansible cannot connect to {login}{whose}: {why}.",
        with_key(fix, found, key_file) if key_file else fix,
    )
