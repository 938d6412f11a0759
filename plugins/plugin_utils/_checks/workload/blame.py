# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Reduce failed connections between nodes to the few nodes that explain them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator

from ..between_hosts.plan import Pair


def blame(
    tried: Collection[Pair], failed: Collection[Pair]
) -> Iterator[tuple[str | None, list[Pair]]]:
    """Attribute failed (source, target) connections to nodes. Yield (node at fault, its failed pairs).

    Each failed pair is yielded once. The node is None if everything failed and no single node stands out. A node is at
    fault if several connections to it, or several from it, were tried and all failed. Each remaining pair goes to the
    node with the larger share of failures, or to the target in a tie.
    """
    left = set(failed)
    if left == set(tried) and all(len({pair[end] for pair in left}) > 1 for end in (0, 1)):
        yield None, sorted(left)
        return
    outbound: dict[str, set[Pair]] = defaultdict(set)
    inbound: dict[str, set[Pair]] = defaultdict(set)
    for pair in tried:
        outbound[pair[0]].add(pair)
        inbound[pair[1]].add(pair)

    def evidence(node: str) -> tuple[int, float, int]:
        directions = (outbound[node], inbound[node])
        cut_off = sum(len(pairs) for pairs in directions if len(pairs) > 1 and pairs <= left)
        both = outbound[node] | inbound[node]
        return cut_off, len(both & left) / len(both), len(inbound[node] & left)

    for node in sorted(
        sorted({node for pair in left for node in pair}), key=evidence, reverse=True
    ):
        if own := (outbound[node] | inbound[node]) & left:
            left -= own
            yield node, sorted(own)
