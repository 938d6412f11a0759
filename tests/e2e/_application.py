# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A sample user application that runs on the cluster throughout its life cycle."""

from __future__ import annotations

import http.client

from _asked import _workload
from _background import failure
from _kubernetes import apply, assert_rolled_out, items, kubectl, settles

NAMESPACE, PORT, VOLUME = "shop", 30080, "/srv/shop"
# The pod generates its volume data and its Secret value only if they are missing, so a loss shows as a new value.
_STORE = """
trap exit TERM; cd /run/secrets/kubernetes.io/serviceaccount
secret() {
  curl -fsS -m 9 --cacert ca.crt -H "Authorization: Bearer $(cat token)" "$@" \\
    https://$KUBERNETES_SERVICE_HOST/api/v1/namespaces/shop/secrets/signing
}
new() { head -c 12 /dev/urandom | base64; }
test -s /data/orders || new > /data/orders
until now=$(secret); do sleep 2; done
echo "$now" | grep -q '"key":' ||
  secret -X PATCH -H Content-Type:application/merge-patch+json -d '{"data": {"key": "'$(new)'"}}' > /dev/null
sleep infinity & wait
"""


def volume_host(cluster):
    """Return the host of the application's volume: the second host of the initial inventory."""
    return list(cluster._known)[1]


def manifest(cluster):
    def named(version, kind, name, **rest):
        return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **rest}

    service, deployment, _budget = _workload(cluster.image)
    service["spec"].update(
        type="NodePort", ports=[{"port": 80, "targetPort": 8080, "nodePort": PORT}]
    )
    apart = {
        "labelSelector": deployment["spec"]["selector"],
        "topologyKey": "kubernetes.io/hostname",
    }
    deployment["spec"]["template"]["spec"]["affinity"] = {
        "podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [apart]}
    }
    on_host = {"key": "kubernetes.io/hostname", "operator": "In", "values": [volume_host(cluster)]}
    size, modes = {"storage": "1Mi"}, {"accessModes": ["ReadWriteOnce"]}
    volume = {
        "capacity": size,
        "hostPath": {"path": VOLUME, "type": "DirectoryOrCreate"},
        "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [on_host]}]}},
    }
    container = {
        "name": "store",
        "image": cluster.image,
        "command": ["sh", "-c", _STORE],
        "volumeMounts": [{"name": "data", "mountPath": "/data"}],
    }
    pod = {
        "containers": [container],
        "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}],
    }
    labels, rbac = {"app": "store"}, "rbac.authorization.k8s.io/v1"
    store = {
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": pod},
    }
    account = {"kind": "ServiceAccount", "name": "default"}
    objects = [
        named("v1", "Secret", "signing"),
        named(
            rbac,
            "RoleBinding",
            "store",
            roleRef={"kind": "ClusterRole", "name": "edit", "apiGroup": rbac[:-3]},
            subjects=[account],
        ),
        named(
            "v1", "PersistentVolumeClaim", "data", spec={**modes, "resources": {"requests": size}}
        ),
        named("apps/v1", "StatefulSet", "store", spec=store),
        service,
        deployment,
    ]
    for each in objects:
        each["metadata"]["namespace"] = NAMESPACE
    return [
        named("v1", "Namespace", NAMESPACE),
        named("v1", "PersistentVolume", "shop", spec={**modes, **volume}),
        *objects,
    ]


def install(cluster):
    apply(cluster, manifest(cluster))
    assert_rolled_out(cluster, f"-n {NAMESPACE} deployment/web")
    assert settles(lambda: all(state(cluster).values())), kubectl(
        cluster, f"-n {NAMESPACE} get pods"
    )


def state(cluster):
    found = items(
        cluster, f"-n {NAMESPACE} secrets,rolebindings,pv,pvc,statefulsets,services,deployments"
    )
    return {
        "objects": {
            f"{each['kind']}/{each['metadata']['name']}": each["metadata"]["uid"] for each in found
        },
        "secret": next((each.get("data") for each in found if each["kind"] == "Secret"), None),
        "volume": cluster.on_host(volume_host(cluster), f"cat {VOLUME}/orders").stdout.strip(),
    }


def outage(cluster):
    """Try the NodePort on each node, like a load balancer. Return the errors, or "" if any node responds."""
    errors = []
    for address in [*cluster.hosts.values()]:
        errors.append(failure(http.client.HTTPConnection(address, PORT, timeout=3), "/"))
        if not errors[-1]:
            return ""
    return "; ".join(errors)
