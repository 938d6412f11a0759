# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""List the feature gates, flags and admission plugins that Kubespray passes to Kubernetes without validation."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from .values import Values

GATES = {
    "kube-apiserver": "kube_apiserver_feature_gates",
    "kube-controller-manager": "kube_controller_feature_gates",
    "kube-scheduler": "kube_scheduler_feature_gates",
    "kubelet": "kubelet_feature_gates",
    "kube-proxy": "kube_proxy_feature_gates",
}
FLAGS = {
    "kube-apiserver": "kube_kubeadm_apiserver_extra_args",
    "kube-controller-manager": "kube_kubeadm_controller_extra_args",
    "kube-scheduler": "kube_kubeadm_scheduler_extra_args",
    "kubelet": "kubelet_custom_flags",
}
_PLUGINS = ("kube_apiserver_enable_admission_plugins", "kube_apiserver_disable_admission_plugins")
VARIABLES = frozenset({"kube_feature_gates", *GATES.values(), *FLAGS.values(), *_PLUGINS})


def not_evaluated(values: Values) -> list[str]:
    """Return the variables that arguments_to_test() must leave out, because their templates cannot be evaluated yet."""
    return [name for name in sorted(VARIABLES) if values.raw(name) and values.get(name) is None]


def arguments_to_test(values: Values) -> Iterator[dict[str, Any]]:
    """Yield the gate, flag and plugin names to test on one host. Flag values may be secret and are omitted."""
    runs_api = "kube_control_plane" in values.raw("group_names")
    for component in FLAGS if runs_api else ("kubelet",):
        gates = GATES[component] if values.get(GATES[component]) else "kube_feature_gates"
        kinds = {gates: "gates", FLAGS[component]: "flags"}
        kinds |= dict.fromkeys(_PLUGINS if component == "kube-apiserver" else (), "plugins")
        for variable, kind in kinds.items():
            given = values.get(variable) or ()
            text = given if isinstance(given, str) else " ".join(map(str, given))
            has_values = kind == "flags" and component == "kubelet"
            if names := re.findall(r"(?<!\S)--([\w-]+)" if has_values else r"[\w=-]+", text):
                source = (
                    values.evaluate(values.raw("downloads")["kubelet"]["dest"])
                    if component == "kubelet"
                    else f"{values.text('kubeadm_image_repo')}/{component}:v{values.text('kube_version')}"
                )
                yield {
                    "component": component,
                    "source": source,
                    "version": values.text("kube_version"),
                    "variable": variable,
                    "kind": kind,
                    "names": names,
                }
