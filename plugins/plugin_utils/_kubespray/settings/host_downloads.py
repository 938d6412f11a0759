# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The files and images that Kubespray's download role leaves on one host."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host import reference

from .downloads import KUBEADM_IMAGES
from .endpoints import Runtime
from .values import Values

# If one of these variables is set, the files on a host do not show whether Kubespray's download role can be skipped:
# the role is disabled, does more than download to the host, or runs again after a reboot.
_OVERRIDES = (
    "skip_downloads",
    "download_always_pull",
    "download_force_cache",
    "download_run_once",
    "system_upgrade",
)
_CHECKSUM = re.compile(r"sha(?:256|384|512):[0-9a-f]+")


class UnverifiableError(Exception):
    """Inspecting a host's files and images cannot prove that Kubespray's download role can be skipped."""


def expected(values: Values, urls: dict[str, Any] | None = None) -> dict[str, Any]:
    """Return the expected files and images, as input for download_probe. Raises UnverifiableError.

    The result has no URLs, because they may contain passwords. If `urls` is given, it is filled with them, by checksum.
    """
    for name in _OVERRIDES:
        if values.flag(name):
            raise UnverifiableError(f"{name} is set")
    listed, defaults = values.raw("downloads"), values.raw("download_defaults")
    if not isinstance(listed, Mapping) or not all(
        isinstance(each, Mapping) for each in (defaults, *listed.values())
    ):
        raise UnverifiableError("downloads is not a literal dictionary")
    groups, bin_dir = set(values.raw("group_names")), values.text("bin_dir")
    files, images = [], _kubeadm_images(values, groups)
    for name, own in listed.items():
        entry = {**defaults, **own}
        if not _flag(values, name, entry, "enabled") or not groups & set(
            _value(values, name, entry, "groups")
        ):
            continue
        if _flag(values, name, entry, "container"):
            digest = values.evaluate(entry.get("sha256"))
            version = f"@sha256:{digest}" if digest else f":{_value(values, name, entry, 'tag')}"
            images.append(f"{_value(values, name, entry, 'repo')}{version}")
            continue
        files.append(_file(values, name, entry))
        if urls is not None:
            urls[files[-1]["checksum"]] = str(values.evaluate(entry.get("url")))
        # On control plane hosts, the download role also installs kubeadm into bin_dir.
        if name == "kubeadm" and "kube_control_plane" in groups:
            files.append({**files[-1], "path": f"{bin_dir}/kubeadm"})
    if values.flag("download_container") is False:
        images = []
    return {
        "files": files,
        "images": [str(reference.parse(each) or each) for each in images],
        "crictl": f"{bin_dir}/crictl",
    }


def sources(
    values: Values, urls: Mapping[str, str], images: Iterable[str] = ()
) -> dict[str, Any] | None:
    """Return the URLs and registry settings that a host needs to download by itself, or None if it cannot."""
    # With a proxy, leave the downloads to Kubespray: the no_proxy value that they need is computed only during its run.
    if (
        values.text("http_proxy")
        or values.text("https_proxy")
        or values.text("container_manager") != "containerd"
    ):
        return None
    pull = values.text("image_pull_command")
    runtime = Runtime(values)
    registries = {
        name: {
            "host": image.registry,
            "runtime": runtime.name,
            "configured": runtime.configures(image.registry),
            "endpoints": runtime.endpoints(image),
        }
        for name in images
        if (image := reference.parse(name))
    }
    return (
        {
            "urls": urls,
            "pull": pull,
            "registries": registries,
            "validate_certs": values.flag("download_validate_certs") is not False,
        }
        if pull
        else None
    )


def cached_images(values: Values) -> dict[str, Any]:
    """Return Kubespray's kubeadm_images for a worker that gets its images from the download cache, or {}."""
    groups = set(values.raw("group_names"))
    uses_cache = values.flag("download_run_once") or values.flag("download_force_cache")
    is_known = values.text("kubeadm_image_repo") and values.text("kube_version")
    if not (uses_cache and is_known) or "kube_control_plane" in groups:
        return {}
    return {
        f"kubeadm_{repo.rpartition('/')[2]}": {
            "enabled": True,
            "container": True,
            "repo": repo,
            "tag": tag,
            "groups": ["k8s_cluster"],
        }
        for repo, tag in (image.rsplit(":", 1) for image in _kubeadm_images(values, groups))
    }


def _kubeadm_images(values: Values, groups: set[str]) -> list[str]:
    """Return the kubeadm images that a host needs: all on a control plane host, only kube-proxy on a worker."""
    if values.flag("skip_kubeadm_images") or "k8s_cluster" not in groups:
        return []
    names = KUBEADM_IMAGES if "kube_control_plane" in groups else ("kube-proxy",)
    return [
        f"{values.text('kubeadm_image_repo')}/{name}:v{values.text('kube_version')}"
        for name in names
    ]


def _file(values: Values, name: str, entry: Mapping[str, Any]) -> dict[str, Any]:
    checksum = str(values.evaluate(entry.get("checksum"))).strip().lower()
    if not _CHECKSUM.fullmatch(checksum):
        raise UnverifiableError(f"downloads.{name} has no SHA-2 checksum")
    if entry.get("unarchive_extra_opts"):
        raise UnverifiableError(f"downloads.{name} is extracted with extra options")
    return {
        "path": str(_value(values, name, entry, "dest")),
        "checksum": checksum,
        "extracted": _flag(values, name, entry, "unarchive"),
    }


def _value(values: Values, name: str, entry: Mapping[str, Any], key: str) -> Any:
    if (value := values.evaluate(entry.get(key))) is None:
        raise UnverifiableError(f"downloads.{name}.{key} cannot be evaluated")
    return value


def _flag(values: Values, name: str, entry: Mapping[str, Any], key: str) -> bool:
    """Return the value's truthiness, as Kubespray's conditions do: the string "false" counts as true."""
    return bool(_value(values, name, entry, key))
