# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""What Kubespray is going to download with a cluster's configuration, and from where."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import SplitResult, urlsplit, urlunsplit

from ansible_collections.k8n.cluster.plugins.module_utils._host import reference

from ..._text import secrets
from . import addons, images
from .endpoints import Runtime
from .values import Values

# Matches a download URL that consists of a single variable.
_VARIABLE = re.compile(r"\{\{\s*(\w+)\s*\}\}")
# The images that kubeadm pulls in addition to Kubespray's `downloads`.
KUBEADM_IMAGES = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy")
# The `what` label of those images. Other images are labeled with their key in `downloads`.
KUBEADM = "kubeadm"


class _Pull(NamedTuple):
    what: str
    name: str
    groups: list[str]
    optional: bool = False


def read(
    values: Values, machines: Sequence[str] | None, root: Path | None = None
) -> dict[str, Any]:
    """Return the downloads in the format of kubespray_settings. `machines` are the hosts' possible architectures.

    `root` is the installed Kubespray. Without it, charts and the images in manifests are omitted.
    """
    urls: dict[str, dict[str, Any]] = {}
    enabled = _enabled(values)
    defaults = values.raw("download_defaults")
    username = isinstance(defaults, Mapping) and "username" in defaults
    by_machine = {
        machine: values.on(machine).resolved() for machine in machines or [values.machine]
    }
    for name, download in enabled:
        groups = [str(group) for group in download.get("groups") or []]
        if values.truth(download.get("file")):
            for machine, its in by_machine.items():
                given = its.evaluate(download.get("url"))
                url = without_credentials(given)
                if url:
                    variable = _variable(download.get("url"))
                    found: dict[str, Any] = {
                        "url": url,
                        "what": name,
                        "variable": variable,
                        "checksum": _checksum(its.evaluate(download.get("checksum"))),
                        "on": groups,
                        "machines": [],
                    }
                    if username or "username" in download or url != str(given).strip():
                        found["credentials"] = True
                    for_machines = urls.setdefault(url, found)["machines"]
                    if machine not in for_machines:
                        for_machines.append(machine)
    pulls = list(_pulls(values, enabled, root))
    control_plane = (values.raw("groups") or {}).get("kube_control_plane") or [""]
    return {
        "urls": list(urls.values()),
        "registries": _registries(values, pulls),
        "images": _images(values, pulls),
        "charts": [
            {**chart._asdict(), "url": url, "host": control_plane[0]}
            for chart in (addons.charts(values, root) if root else ())
            if (url := without_credentials(chart.url))
        ],
        "image_tool": values.text("image_command_tool") or "",
        "package_proxy": not values.flag("skip_http_proxy_on_os_packages"),
        "delegate": values.text("download_delegate") or "",
        "files_repo": without_credentials(values.text("files_repo")),
        "registry_host": values.text("registry_host"),
        "offline": any(values.text(name) for name in ("files_repo", "registry_host")),
        "once": values.flag("download_run_once"),
        "localhost": values.flag("download_localhost"),
        "validate_certs": values.flag("download_validate_certs"),
    }


def _checksum(given: Any) -> str | None:
    """Lowercase a checksum for comparison. get_url also accepts a checksum URL, which is left unchanged."""
    text = str(given or "")
    return (text if "://" in text else text.lower()) or None


def _enabled(values: Values) -> list[tuple[str, Mapping[str, Any]]]:
    listed = values.raw("downloads")
    if values.flag("skip_downloads") or not isinstance(listed, Mapping):
        return []
    return [
        (str(name), download)
        for name, download in listed.items()
        if isinstance(download, Mapping) and values.truth(download.get("enabled"))
    ] + [
        (name, {**listed[name], **changes})
        for name, changes in addons.archives(values).items()
        if isinstance(listed.get(name), Mapping)
    ]


def _pulls(
    values: Values, enabled: Sequence[tuple[str, Mapping[str, Any]]], root: Path | None
) -> Iterator[_Pull]:
    names = set()
    for what, download in enabled:
        repository = values.evaluate(download.get("repo"))
        if values.truth(download.get("container")) and images.registry(repository):
            digest = values.evaluate(download.get("sha256"))
            version = f"@sha256:{digest}" if digest else f":{values.evaluate(download.get('tag'))}"
            names.add(name := f"{repository}{version}")
            yield _Pull(what, name, [str(group) for group in download.get("groups") or []])
    for image in addons.images(values, root) if root and enabled else ():
        if image.name not in names and reference.parse(image.name):
            names.add(image.name)
            yield _Pull(image.what, image.name, ["k8s_cluster"], image.optional)


def _images(values: Values, pulls: Sequence[_Pull]) -> list[dict[str, Any]]:
    """Return the required images by full name. Those from an offline bundle have the digest listed in k8n_images."""
    bundled, registry = values.get("k8n_images"), values.text("registry_host")
    found = {
        f"{registry}/{name}": {"name": f"{registry}/{name}", "what": KUBEADM, "digest": digest}
        for name, digest in (bundled.items() if registry and isinstance(bundled, Mapping) else ())
    }
    for pull in pulls:
        image = str(reference.parse(pull.name) or pull.name)
        found.setdefault(image, {"name": image, "digest": None})["what"] = pull.what
        if pull.optional:
            found[image]["optional"] = True
    # Add kubeadm's control plane images, which k8n_images lists only if the registry was filled from a bundle.
    repository, version = values.text("kubeadm_image_repo"), values.text("kube_version")
    if images.registry(repository) and version and not values.flag("skip_downloads"):
        for name in KUBEADM_IMAGES:
            image = f"{repository}/{name}:v{version}"
            found.setdefault(image, {"name": image, "what": KUBEADM, "digest": None})
    return list(found.values())


def _registries(values: Values, pulls: Sequence[_Pull]) -> list[dict[str, Any]]:
    by_host: dict[str, list[tuple[_Pull, reference.Reference]]] = {}
    first, repository = KUBEADM_IMAGES[0], values.text("kubeadm_image_repo") or ""
    for pull in [*pulls, _Pull(first, f"{repository}/{first}", ["kube_control_plane"])]:
        if image := reference.parse(pull.name):
            by_host.setdefault(image.registry, []).append((pull, image))
    runtime, mirrors = Runtime(values), _mirrors(values)
    return [
        {
            "host": host,
            "what": ", ".join(dict.fromkeys(pull.what for pull, _image in listed)),
            "on": list(dict.fromkeys(group for pull, _image in listed for group in pull.groups)),
            "optional_on": sorted(
                {group for pull, _image in listed for group in pull.groups}
                - {group for pull, _image in listed for group in pull.groups if not pull.optional}
            ),
            "mirrors": mirrors.get(host, mirrors.get("_default", [])),
            "runtime": runtime.name,
            "configured": runtime.configures(host),
            "endpoints": list(
                {
                    str(each): each for _pull, image in listed for each in runtime.endpoints(image)
                }.values()
            ),
        }
        for host, listed in by_host.items()
    ]


def wrong(values: Values) -> dict[str, str]:
    """Return the download URL variables whose value is not a URL, each with that value."""
    found = {}
    values = values.resolved()
    for name, download in _enabled(values):
        url = values.evaluate(download.get("url")) if values.truth(download.get("file")) else None
        # Accept any URL scheme, because Ansible's get_url also fetches ftp:// and file://.
        if isinstance(url, str) and url.strip() and not _parts(url):
            found[_variable(download.get("url")) or f"downloads.{name}.url"] = images.shown(url)
    return found


def _parts(url: str) -> SplitResult | None:
    """Split a URL into its parts, or return None if it is not a valid URL."""
    try:
        parts = urlsplit(url.strip())
    except ValueError:
        return None
    return parts if parts.scheme == "file" or (parts.scheme and parts.netloc) else None


def _variable(url: object) -> str:
    """Return the variable name if `url` is exactly "{{ name }}", otherwise ""."""
    match = _VARIABLE.fullmatch(url.strip()) if isinstance(url, str) else None
    return match[1] if match else ""


def _mirrors(values: Values) -> dict[str, list[str]]:
    """Return the mirror URLs that containerd is configured to use, by registry."""
    if values.text("container_manager") != "containerd":
        return {}
    found: dict[str, list[str]] = {}
    listed = values.get("containerd_registries_mirrors")
    for entry in listed if isinstance(listed, list) else ():
        given = entry.get("mirrors") if isinstance(entry, Mapping) else None
        hosts = [each.get("host") for each in given or () if isinstance(each, Mapping)]
        if hosts:
            found[str(entry.get("prefix"))] = [
                url for host in hosts if (url := without_credentials(_with_scheme(host)))
            ]
    return found


def _with_scheme(host: object) -> str:
    """Add https:// to a mirror that has no scheme, as containerd does."""
    text = str(host or "").strip()
    return text if "://" in text or not text else f"https://{text}"


def without_credentials(url: Any) -> str | None:
    """Return an HTTP(S) URL without credentials or a token-like query, or None if it is not such a URL."""
    try:
        parts = urlsplit(str(url or "").strip())
    except ValueError:
        return None
    host = parts.netloc.rpartition("@")[2]
    if parts.scheme not in ("http", "https") or not host:
        return None
    query = "" if secrets.in_name(parts.query) else parts.query
    return urlunsplit((parts.scheme, host, parts.path, query, ""))
