# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The variables that make a cluster use an offline bundle, and the items that a bundle cannot contain."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from ..settings import addons
from ..settings.values import Values

_REGISTRY = "{{ registry_host }}"


def variables(values: Values, addon_images: Iterable[str]) -> dict[str, Any]:
    """Return the variables that point the container runtime and Cilium at the bundle's registry.

    Some add-ons hard-code their registries, so the bundle's registry is configured as a mirror of those.
    """
    found: dict[str, Any] = {}
    mirrored = sorted({name.partition("/")[0] for name in addon_images})
    runtime = values.text("container_manager")
    if runtime == "docker":
        found["docker_insecure_registries"] = [_REGISTRY]
        if "docker.io" in mirrored:
            found["docker_registry_mirrors"] = [f"http://{_REGISTRY}"]
    elif runtime == "crio":
        found["crio_registries"] = [
            {
                "prefix": each,
                "location": _REGISTRY,
                "insecure": True,
                "unqualified": each == "docker.io",
            }
            for each in (_REGISTRY, *mirrored)
        ]
    elif mirrored:
        mirror = {
            "host": f"http://{_REGISTRY}",
            "capabilities": ["pull", "resolve"],
            "skip_verify": True,
        }
        found["containerd_registries_mirrors"] = [
            {"prefix": each, "mirrors": [mirror]} for each in (_REGISTRY, *mirrored)
        ]
    if addons.has_cilium(values) and not _own_cilium_values(values):
        found["cilium_extra_values"] = addons.CILIUM_BY_TAG
    return found


def not_included(values: Values, root: Path) -> Iterator[str]:
    """Yield a message for each item that the bundle lacks, with instructions for providing it."""
    for chart in addons.charts(values, root):
        if chart.client == "cilium":
            yield (
                "The bundle lacks Cilium's Helm chart. Unpack it on the first control plane node, and add "
                f"--chart-directory PATH to {chart.variable}."
            )
        else:
            yield (
                f"The bundle lacks the Helm chart of {chart.what} and its images. Mirror them, and set "
                f"{chart.variable}."
            )
    if addons.cilium_uses_digests(values) and _own_cilium_values(values):
        yield (
            "The bundle has Cilium's images by tag, not by the chart's digests. Add these values to "
            f"cilium_extra_values: {json.dumps(addons.CILIUM_BY_TAG)}"
        )
    if values.text("kube_network_plugin") == "custom_cni" and values.get("custom_cni_manifests"):
        yield "The bundle lacks the images in custom_cni_manifests. Copy them to the offline registry."
    if values.flag("nvidia_accelerator_enabled"):
        yield "The bundle lacks the NVIDIA driver and its installer image. Install the driver on the GPU nodes."
    if values.text("container_manager") == "docker":
        yield "The bundle lacks Docker's packages. Mirror their repository, and set docker_*_repo_base_url."


def _own_cilium_values(values: Values) -> bool:
    """Return whether the user set cilium_extra_values, which may hold secrets and so stay out of the bundle."""
    return values.get("cilium_extra_values") not in (None, {}, addons.CILIUM_BY_TAG)
