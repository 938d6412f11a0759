# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Convert Kubespray's rendered templates to Output values: the files, flags and API objects that they produce."""

from __future__ import annotations

import io
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.entries import (
    Entry,
    of_object,
    of_text,
)

from ..index.parsing import Loader
from ..settings.values import Values
from . import static_pods

_COMPONENTS = {
    "apiServer": "kube-apiserver", "controllerManager": "kube-controller-manager", "scheduler": "kube-scheduler",
}  # fmt: skip
# Maps the API group in a calicoctl manifest to the group of the custom resource in which the object is stored.
_GROUPS = {"projectcalico.org": "crd.projectcalico.org"}
# Matches the files to parse as manifests. Others, such as the kubelet configuration, are compared line by line.
_MANIFEST = re.compile(r"^(metadata:|kind: (Cluster|KubeProxy)Configuration)", re.MULTILINE)
_MTU = {"calico": "calico_mtu", "cilium": "cilium_mtu"}
# The variables that of_variables() reads.
VARIABLES = ("node_labels", "node_taints", *_MTU.values())


class Output(NamedTuple):
    """One result of a task, such as a file, a sysctl or an API object.

    `kind` is one of the kinds that settings_probe observes. For an object, `target` is KIND/NAMESPACE/NAME.
    `is_certain` is true if the output depends on no condition that is known only at run time. For flags, `pod`
    has the other fields of the static pod.
    """

    kind: str
    target: str
    entries: frozenset[Entry] = frozenset()
    is_certain: bool = True
    role: str = ""
    pod: frozenset[Entry] = frozenset()


def of_file(path: str, text: str) -> Iterator[Output]:
    """Yield the outputs of a rendered file. `path` is empty for text that is piped to kubectl.

    Raises ValueError for an invalid manifest, because skipping it would make its objects look added or removed.
    """
    try:
        documents = (
            [*yaml.load_all(io.StringIO(text), Loader=Loader)] if _MANIFEST.search(text) else []
        )
    except yaml.YAMLError as exc:
        raise ValueError(f"{path} is not valid YAML") from exc
    found = [output for each in documents for output in of_document(each)]
    if path and not found:
        found.append(_output("file", path, of_text(text)))
    yield from found


def of_document(document: Any) -> Iterator[Output]:
    if not isinstance(document, Mapping):
        return
    kind, metadata = document.get("kind"), document.get("metadata")
    if kind == "ClusterConfiguration":
        for section, component in _COMPONENTS.items():
            yield _static_pod(component, document, document.get(section) or {})
        if local := (document.get("etcd") or {}).get("local"):
            yield _static_pod("etcd", document, local)
    elif kind == "KubeProxyConfiguration":
        yield _config_map("kube-proxy", {"config.conf": yaml.safe_dump(document)})
    elif kind and kind != "Pod" and isinstance(metadata, Mapping) and metadata.get("name"):
        group = str(document.get("apiVersion", "")).rpartition("/")[0]
        resource = f"{kind}.{_GROUPS.get(group, group)}".rstrip(".")
        compared = {
            key: value for key, value in document.items() if key not in ("apiVersion", "stringData")
        }
        compared["metadata"] = {key: value for key, value in metadata.items() if key != "namespace"}
        target = f"{resource}/{metadata.get('namespace') or 'kube-system'}/{metadata['name']}"
        output = _output("object", target, of_object(compared))
        yield from (output, *_autoscaler(output))


def of_variables(values: Values) -> Iterator[Output]:
    """Yield the outputs that no template produces: node labels, taints and the pod MTU."""
    labels, taints = values.get("node_labels"), values.get("node_taints")
    for key, value in labels.items() if isinstance(labels, Mapping) else ():
        yield _output("label", str(key), of_object({"metadata": {"labels": {key: value}}}))
    for each in taints if isinstance(taints, list) else ():
        if match := re.fullmatch(r"([^=:]+)=?([^:]*):(\w+)", str(each)):
            taint = dict(zip(("key", "value", "effect"), match.groups()))
            yield _output(
                "taint", f"{match[1]}:{match[3]}", of_object({"spec": {"taints": [taint]}})
            )
    if mtu := values.number(_MTU.get(values.text("kube_network_plugin") or "", "")):
        yield Output("pod_mtu", str(mtu))


def _static_pod(component: str, cluster: Mapping[str, Any], section: Mapping[str, Any]) -> Output:
    pod = frozenset(static_pods.configured(cluster, section))
    return _output("flags", component, of_text(_flags(section)))._replace(pod=pod)


def _flags(section: Mapping[str, Any]) -> str:
    given = section.get("extraArgs") or []
    flags = (
        given.items()
        if isinstance(given, Mapping)
        else [(each.get("name"), each.get("value")) for each in given]
    )
    return "\n".join(f"--{name}={value}" for name, value in flags)


def _autoscaler(deployment: Output) -> Iterator[Output]:
    """Yield the ConfigMap that the DNS autoscaler creates from the --default-params flag of its Deployment.

    The autoscaler does that only once, and from then on reads the ConfigMap and ignores the flag.
    """
    flags = dict(value.partition("=")[::2] for _name, value in deployment.entries)
    try:
        data = {
            mode: json.dumps(each) for mode, each in json.loads(flags["--default-params"]).items()
        }
        yield _config_map(flags["--configmap"], data)
    except (KeyError, ValueError):
        return


def _config_map(name: str, data: Mapping[str, str]) -> Output:
    return _output("object", f"ConfigMap/kube-system/{name}", of_object({"data": data}))


def _output(kind: str, target: str, entries: Iterable[Entry]) -> Output:
    return Output(kind, target, frozenset(entries))
