# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A StatefulSet whose two replicas need 45 s to become ready, behind a Service."""

from __future__ import annotations

import json
import time
from contextlib import contextmanager

from _background import repeated
from _default import FIRST, SECOND, THIRD
from _kubernetes import apply, kubectl, settles

READY = "kubectl --request-timeout=2s get endpointslices -l kubernetes.io/service-name=slow -o json"


@contextmanager
def stateful_set(cluster):
    """Run the slow StatefulSet during the block, with one replica on each of two workers.

    Affinity rules keep an evicted replica from moving, so it starts again only when its node is uncordoned.
    """
    labels = {"app": "slow"}
    container = {
        "name": "main",
        "image": cluster.image,
        "command": ["sh", "-c", "trap exit TERM; sleep infinity & wait"],
        "readinessProbe": {
            "exec": {"command": ["true"]},
            "initialDelaySeconds": 45,
            "timeoutSeconds": 20,
        },
    }
    required = "requiredDuringSchedulingIgnoredDuringExecution"
    on_workers = {"key": "kubernetes.io/hostname", "operator": "In", "values": [SECOND, THIRD]}
    affinity = {
        "nodeAffinity": {required: {"nodeSelectorTerms": [{"matchExpressions": [on_workers]}]}},
        "podAntiAffinity": {
            required: [{"topologyKey": on_workers["key"], "labelSelector": {"matchLabels": labels}}]
        },
    }
    pod = {"containers": [container], "affinity": affinity, "terminationGracePeriodSeconds": 400}
    replicas = {
        "replicas": 2,
        "podManagementPolicy": "Parallel",
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": pod},
    }
    named = {"metadata": {"name": "slow"}}
    service = {
        "apiVersion": "v1",
        "kind": "Service",
        **named,
        "spec": {"selector": labels, "ports": [{"port": 80}]},
    }
    apply(
        cluster,
        [service, {"apiVersion": "apps/v1", "kind": "StatefulSet", **named, "spec": replicas}],
    )
    yield cluster
    kubectl(cluster, "delete statefulset,service slow")


def ready(cluster):
    """Return the number of ready endpoints, or None while the API is down."""
    done = cluster.on_host(FIRST, READY)
    slices = None if done.returncode else json.loads(done.stdout)["items"]
    return slices and sum(
        one["conditions"]["ready"] for each in slices for one in each["endpoints"] or ()
    )


@contextmanager
def always_served(cluster):
    assert settles(lambda: ready(cluster) == 2)
    with repeated(lambda: time.sleep(3) or ready(cluster)) as seen:
        yield
    assert {*seen} - {None} == {1, 2}
