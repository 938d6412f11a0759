# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Turn the workload test's failed probes into findings that name the node, the direction and the kind of traffic."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, problem_of
from ansible_collections.k8n.cluster.plugins.module_utils._workload import kinds, states

from ..between_hosts.plan import Pair
from ..deployed.model import CLUSTER, listed
from ..model import Finding, Skipped, Unknown
from . import startup
from .blame import blame
from .layers import KUBELET, LAYERS, NETWORK, Layer
from .records import Probe, Workload

_UDP = (kinds.LOSS, kinds.MTU, kinds.DNS_UDP)


def evaluate(workload: Workload, check: str) -> Iterator[tuple[str, Finding]]:
    """Yield (host or CLUSTER, finding) for one traffic check of the workload test. A node without one has passed."""
    covered: set[str] = set()
    affected: set[str] = set()
    for layer in (each for each in LAYERS if each.check == check):
        probes = _of(workload, layer)
        covered.update(each.target for each in probes)
        covered.update(each.source for each in probes if check != KUBELET)
        if not affected and (failed := _failed(layer, probes)):
            affected = {host for each in failed for host in (each.source, each.target)}
            if _is_denied(workload, layer):
                why = f"traffic fails on all nodes, probably because of network policies ({listed(workload.policies)})"
                yield CLUSTER, startup.not_tested(why)
                yield from (
                    (host, Unknown(check, "a network policy may deny this traffic."))
                    for host in affected
                )
                continue
            problems = dict(_problems(layer, probes, failed))
            yield from problems.items()
            see = f"this node is affected by the failure reported for {listed(problems)}."
            yield from ((host, Unknown(check, see)) for host in affected - problems.keys())
    for host, outcome in workload.nodes.items():
        if host in covered or host in affected:
            continue
        if outcome.state == states.RUNNING and check != KUBELET:
            yield host, Skipped(check, "this traffic test does not apply to this node.")
        else:
            yield host, startup.without_pod(check, outcome)


def _of(workload: Workload, layer: Layer) -> list[Probe]:
    return [each for each in workload.probes if each.kind in layer.kinds]


def _failed(layer: Layer, probes: Iterable[Probe]) -> list[Probe]:
    return [each for each in probes if each.failed >= (each.attempts if layer.any_backend else 1)]


def _is_denied(workload: Workload, layer: Layer) -> bool:
    """Return whether a network policy probably explains the layer's failures.

    A policy treats all test pods alike: if the same traffic works on one node, the policy is not the cause.
    """
    if not workload.policies or layer.check == KUBELET:
        return False

    def all_probes_fail(of: Layer) -> bool:
        probes = _of(workload, of)
        # Ignore probes from a node to its own pod: network plugins allow that traffic whatever the policies say.
        relevant = [each for each in probes if each.source != each.target] or probes
        return bool(relevant) and all(each.failed == each.attempts for each in relevant)

    between_pods = next(each for each in LAYERS if each.check == NETWORK)
    # A network policy cannot filter by packet size, so it does not explain a failure of large packets alone.
    by_size = layer.kinds[0] in (kinds.MTU, kinds.STREAM)
    return all_probes_fail(between_pods) or (not by_size and all_probes_fail(layer))


def _problems(
    layer: Layer, probes: Sequence[Probe], failed: Sequence[Probe]
) -> Iterator[tuple[str, Problem]]:
    by_pair: dict[Pair, list[Probe]] = defaultdict(list)
    for each in failed:
        by_pair[each.source, each.target].append(each)
    severity = layer.everywhere if len(failed) == len(probes) else layer.severity
    for node, pairs in blame({(each.source, each.target) for each in probes}, by_pair):
        evidence = _evidence([each for pair in pairs for each in by_pair[pair]])
        message = f"{layer.what} {_directions(layer, node, pairs)}{evidence}."
        yield (
            node or CLUSTER,
            problem_of(layer.check, severity, message, layer.fix),
        )


def _directions(layer: Layer, node: str | None, pairs: Sequence[Pair]) -> str:
    if node is None:
        return layer.path.format(*(listed(sorted({pair[end] for pair in pairs})) for end in (0, 1)))
    targets = [
        "this node" if target == node else target for source, target in pairs if source == node
    ]
    sources = [source for source, _target in pairs if source != node]
    paths = [layer.path.format(listed(sources), "this node")] if sources else []
    paths += [layer.path.format("this node", listed(targets))] if targets else []
    return ", and ".join(paths)


def _evidence(failed: Sequence[Probe]) -> str:
    first = failed[0]
    if first.kind == kinds.KUBELET:
        return f": {first.error}"
    protocols = sorted({"UDP" if each.kind in _UDP else "TCP" for each in failed})
    families = sorted({"IPv6" if ":" in each.address else "IPv4" for each in failed})
    share = (
        f", {first.failed} of {first.attempts} attempts" if first.failed < first.attempts else ""
    )
    where = (
        "Name server"
        if first.kind in (kinds.DNS_UDP, kinds.DNS_TCP)
        else f"{first.address} port {first.port}:"
    )
    return f" ({' and '.join(protocols)}, {' and '.join(families)}{share}). {where} {first.error}"
