# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the packet filter rules that a cluster leaves on a host, without the host's own."""

from __future__ import annotations

import re
from typing import Callable, Iterator

_CHAINS = r"(?:KUBE-|cali-|FLANNEL-|(?:OLD_)?CILIUM_|OVN-)\S*"
_OWN_CHAIN = re.compile(rf":({_CHAINS}) ")
_IN_OWN_CHAIN = re.compile(rf"-A {_CHAINS} ")
# A rule in another chain that jumps to those chains, or that has the comment of one of the cluster's components.
_OWN_RULE = re.compile(
    rf' -[jg] {_CHAINS}$| --comment "?(?:cali:|cilium|flanneld |kube-router |NodeLocal DNS Cache)'
)
_TABLE = re.compile(
    r"^table (ip6?|arp|inet) (kube-proxy|calico(?:-arp)?|flannel-ipv[46])$", re.MULTILINE
)


def deletions(read: Callable[[list[str]], str]) -> Iterator[tuple[list[str], str]]:
    """Yield each command that deletes rules, with its input. `read` returns the output of a command, or "".

    Run each command before the next one is requested: the plain iptables is the same as one of its two back ends.
    """
    for family in ("iptables", "ip6tables"):
        for program in (f"{family}-nft", f"{family}-legacy", family):
            if script := restore_script(read([f"{program}-save"])):
                yield [f"{program}-restore", "--noflush"], script
    if tables := _TABLE.findall(read(["nft", "list", "tables"])):
        yield ["nft", "-f", "-"], "\n".join(f"delete table {' '.join(each)}" for each in tables)


def restore_script(saved: str) -> str:
    """Return the input for iptables-restore --noflush that deletes the cluster's part of iptables-save's output."""
    script = []
    for table, body in re.findall(r"^(\*\w+)\n(.*?)^COMMIT$", saved, re.MULTILINE | re.DOTALL):
        lines = body.splitlines()
        chains = [found[1] for found in map(_OWN_CHAIN.match, lines) if found]
        rules = [
            f"-D{line[2:]}"
            for line in lines
            if line.startswith("-A ") and not _IN_OWN_CHAIN.match(line) and _OWN_RULE.search(line)
        ]
        if chains or rules:
            emptied = [f"{verb} {chain}" for verb in ("-F", "-X") for chain in chains]
            script += [table, *rules, *emptied, "COMMIT"]
    return "\n".join(script)
