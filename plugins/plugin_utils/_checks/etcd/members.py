# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Preflight checks of the number and placement of the etcd members."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn

from ..._inventory.quorum import UNKNOWN, Quorum, explain_even, line
from ..audit.waivers import Waiver
from ..isolation import isolated
from ..listed import EVEN_ETCD
from ..model import Finding, Unknown

_NODES_DOCUMENT = "docs/operations/nodes.md"


def check(
    quorum: Quorum,
    best: Quorum | None,
    advice: str | None,
    explained: bool,
    wrong: Sequence[str],
    pin: str | None = None,
    by_list: bool = False,
) -> list[Finding]:
    """Return the findings about the number and placement of the etcd members.

    `quorum` describes the current members, `best` a better choice of hosts if there is one, and `advice` how to
    configure it. `explained` is true if an even member count is waived, and `wrong` has the errors in k8n_waivers.
    `pin` has the inventory lines that keep the members fixed when nodes are added, or None if none are needed.
    `by_list` is true if the inventory uses the ip_list plugin.
    """
    return [
        *isolated(EVEN_ETCD, _even, quorum, best, advice, explained, wrong, by_list),
        *isolated("zone_loss", _zone_loss, quorum, best, advice, by_list),
        *isolated("etcd_not_pinned", _not_pinned, pin),
    ]


def _even(
    quorum: Quorum,
    best: Quorum | None,
    advice: str | None,
    explained: bool,
    wrong: Sequence[str],
    by_list: bool,
) -> Iterator[Finding]:
    if quorum.even and not explained:
        tried = "".join(f" {text}" for text in wrong)
        yield block(
            EVEN_ETCD,
            explain_even(len(quorum.members)) + tried,
            f"{advice} or, if the even number is intended, accept it with "
            f"{'allow_even_etcd: true in the inventory, or ' if by_list else ''}{EVEN_ETCD} in the list k8n_waivers. "
            f"{_change(best)}",
        )


def _zone_loss(
    quorum: Quorum, best: Quorum | None, advice: str | None, by_list: bool
) -> Iterator[Finding]:
    if quorum.fatal_zones and best is not None and not best.fatal_zones:
        listed = " or ".join(
            f"{zone} ({len(found.members)} of {len(quorum.members)} members)"
            for zone, found in quorum.fatal_zones.items()
        )
        yield warn(
            "zone_loss",
            f"The loss of the zone {listed} stops etcd, because quorum is {quorum.majority} members. A different "
            "placement on these hosts would survive the loss of any zone.",
            f"{advice}{_other_zones(quorum, by_list)}. {_change(best)}",
        )
    elif UNKNOWN in quorum.zones:
        members = ", ".join(quorum.zones[UNKNOWN].members)
        yield Unknown("zone_loss", f"The zone of {members} is not known.")


def _not_pinned(pin: str | None) -> Iterator[Finding]:
    if pin:
        yield warn(
            "etcd_not_pinned",
            "A node added later could change which hosts run etcd or the control plane.",
            "Once the cluster is deployed, set in the inventory: "
            f"{' and '.join(f'`{line}`' for line in pin.splitlines())}.",
        )


def placed(option: str, members: Sequence[str], group: str | None) -> str:
    """Return advice on how to make `members` the chosen hosts.

    If `group` is None, the advice is to set `option` of the ip_list inventory plugin; otherwise, to edit that group.
    """
    if group is None:
        return f"Set `{line(option, members)}` in the inventory"
    hosts = f"{', '.join(members[:-1])} and {members[-1]}" if len(members) > 1 else members[0]
    return f"List only {hosts} in the inventory group {group}"


def _other_zones(quorum: Quorum, by_list: bool) -> str:
    """Return the alternative advice to redefine the zones, or "" if etcd cannot lose any member anyway."""
    if not quorum.losses:
        return ""
    return (
        ", or define zones that match your failure domains "
        f"({'the option zones' if by_list else 'the variable k8n_zone'})"
    )


def _change(best: Quorum | None) -> str:
    """Return the reminder to change etcd members one at a time, or "" if no other placement (`best`) is suggested."""
    return (
        f"In a running cluster, change one member at a time, as Kubespray's {_NODES_DOCUMENT} describes."
        if best
        else ""
    )


def summary(quorum: Quorum, explained_by: Waiver | None) -> str:
    """Return a one- or two-line summary of etcd's fault tolerance."""
    count = len(quorum.members)
    text = (
        f"etcd: {count} {'member' if count == 1 else 'members'}, majority {quorum.majority}, survives "
        f"{f'the loss of {quorum.losses}' if quorum.losses else 'no loss'}."
    )
    if quorum.fatal_zones and len({*quorum.zone_of.values()}) > 1:
        text += f" The loss of the zone {' or '.join(quorum.fatal_zones)} stops etcd."
    elif not quorum.fatal_zones and UNKNOWN not in quorum.zones:
        text += " etcd survives the loss of any zone."
    if quorum.even and explained_by is not None:
        until = f" until {explained_by.until}" if explained_by.until else ""
        reason = f": {explained_by.reason}" if explained_by.reason else ""
        text += f"\nThe even member count is accepted by {explained_by.source}{until}{reason}"
    return text
