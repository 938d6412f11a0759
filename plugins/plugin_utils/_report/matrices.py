# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build the report's host-to-host matrices from the network measurements."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from .model import Known, Matrix

# The most hosts that fit in a readable matrix. With more, only the control plane and etcd hosts are shown.
_MAX_HOSTS = 16
_CORE = {"control plane", "etcd"}


def matrices(between: Iterable[object], known: Mapping[str, Known]) -> tuple[Matrix, ...]:
    """Return the matrices of round-trip times, blocked ports and failed pod probes in these results."""
    return tuple(
        matrix
        for result in between
        if isinstance(result, Mapping)
        for matrix in (
            *_matrix("Round trip", "ms", result.get("rtt_ms"), known),
            *_matrix("Tested ports that are not open", "", _closed(result.get("ports")), known),
            *_pod_traffic(result.get("workload"), known),
        )
    )


def _pod_traffic(workload: object, known: Mapping[str, Known]) -> Iterable[Matrix]:
    """Return the matrix of failed pod-to-pod probes. For a large cluster, show the nodes with the worst paths."""
    failed = workload["failed_probes"] if isinstance(workload, Mapping) else {}
    paths = [(source, target) for source, row in failed.items() for target in row]
    paths.sort(key=lambda path: -failed[path[0]][path[1]])
    nodes = list(dict.fromkeys(node for path in paths for node in path))
    # Show probed nodes even if they are not in `known`. With --limit, the probes also use a reference node that is
    # outside the limit.
    shown = {name: Known() for name in (*known, *nodes) if name in nodes[:_MAX_HOSTS]}
    part = f" ({len(shown)} of {len(nodes)} nodes)" if len(shown) < len(nodes) else ""
    return _matrix(f"Failed pod-to-pod probes{part}", "", failed, shown)


def _closed(ports: object) -> dict[str, dict[str, int]]:
    """Return the number of tested ports that were not open, by source and target host."""
    pairs = ports.get("pairs", {}) if isinstance(ports, Mapping) else {}
    return {
        source: {target: found["tried"] - found["open"] for target, found in targets.items()}
        for source, targets in pairs.items()
    }


def _matrix(
    title: str, unit: str, values_of: object, known: Mapping[str, Known]
) -> Iterable[Matrix]:
    if not isinstance(values_of, Mapping):
        return
    measured = {*values_of, *(target for targets in values_of.values() for target in targets)}
    names = tuple(name for name in known if name in measured)
    if len(names) > _MAX_HOSTS:
        names = tuple(name for name in names if _CORE & set(known[name].roles))
    if len(names) > 1:
        values = tuple(
            tuple(_value(values_of.get(source, {}).get(target)) for target in names)
            for source in names
        )
        yield Matrix(title, unit, names, names, values)


def _value(found: object) -> float | None:
    return round(found, 2) if isinstance(found, (int, float)) else None
