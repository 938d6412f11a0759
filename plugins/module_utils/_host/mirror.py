# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Verify Kubespray's downloads on this host's mirror: files by checksum, images by digest."""

from __future__ import annotations

import hashlib
import json
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable, Mapping

from . import reference, web
from .asked import RATE_LIMITED, Answer
from .downloads import without_passwords
from .pulls import ACCEPT, MAX_MANIFEST, sources

_SECONDS_EACH_STEP = 30.0
_AT_ONCE = 4
_BLOCK = 1 << 20
# The error for a response that is not an image manifest, such as a login page that a server returns for every request.
_NO_IMAGE = "the registry's response is not an image manifest"


class _MismatchError(Exception):
    """A file or image exists, but has the wrong content."""


def collect(wants: Mapping[str, Any]) -> dict[str, Any]:
    """Check the files and images in `wants`. Return {name, status, error} for each one that fails."""
    proxies = wants["proxies"]
    opened = web.opener(
        proxies, _SECONDS_EACH_STEP, wants["verify_certificates"], web.get_url(proxies)
    )

    def found(what: Callable[..., None], ask: Any, wanted: Mapping[str, Any]) -> dict[str, Any]:
        try:
            what(ask, wanted)
            return {}
        except _MismatchError as exc:
            answer = Answer(200, str(exc))
        except (AttributeError, KeyError, TypeError):
            # The JSON has an unexpected structure.
            answer = Answer(200, _NO_IMAGE)
        except web.ERRORS as exc:
            answer = web.said(exc)
        error = answer.error and without_passwords(answer.error, wants["proxies"])
        return {"name": wanted["name"], "status": answer.status, "error": error}

    with ThreadPoolExecutor(_AT_ONCE) as pool:
        files = [pool.submit(found, _file, opened, each) for each in wants["files"]]
        images = [pool.submit(found, _image, proxies, each) for each in wants["images"]]
        return {
            "files": [each.result() for each in files if each.result()],
            "images": [each.result() for each in images if each.result()],
        }


def _file(opened: Any, file: Mapping[str, Any]) -> None:
    """Download a file and verify its checksum, without storing it."""
    algorithm = file["checksum"].partition(":")[0]
    digest, size = hashlib.new(algorithm), 0
    with opened("GET", file["name"], {}) as answer:
        for block in iter(lambda: answer.read(_BLOCK), b""):
            digest.update(block)
            size += len(block)
    found = f"{algorithm}:{digest.hexdigest()}"
    if found != file["checksum"]:
        raise _MismatchError(f"{size:,} bytes with {found}, expected {file['checksum']}")


def _image(proxies: Mapping[str, str], image: Mapping[str, Any]) -> None:
    """Verify an image's manifest, and its config and layers for each architecture."""
    name = reference.parse(image["name"])
    if name is None:
        raise _MismatchError("its name is not a valid image reference")
    errors = []
    for opened, base in sources(proxies, image["registry"], name, _SECONDS_EACH_STEP):
        try:
            manifest = _manifest(
                opened, base, name.digest or name.tag, name.digest or image["digest"]
            )
        except web.ERRORS as exc:
            errors.append(exc)
            continue
        for architecture in image["architectures"]:
            _whole(opened, base, manifest, architecture)
        return
    # If all registry endpoints failed, report the most informative error: first a 401 or a rate limit, since that
    # endpoint may have the image, then a 404, then any other.
    errors.sort(key=lambda exc: {401: 0, RATE_LIMITED: 0, 404: 1}.get(web.said(exc).status or 0, 2))
    raise (
        errors[0] if errors else _MismatchError("no registry endpoint is configured for the image")
    )


def _manifest(opened: Any, base: str, name: str, digest: str | None) -> Any:
    with opened("GET", f"{base}/manifests/{name}", {"Accept": ACCEPT}) as answer:
        body = answer.read(MAX_MANIFEST)
    algorithm = digest[:6] if digest and digest.startswith(("sha384", "sha512")) else "sha256"
    found = f"{algorithm}:{hashlib.new(algorithm, body).hexdigest()}"
    if digest and found != digest:
        raise _MismatchError(f"its digest is {found}, expected {digest}")
    return _json(body)


def _json(body: bytes) -> Any:
    try:
        return json.loads(body)
    except ValueError as exc:
        raise _MismatchError(_NO_IMAGE) from exc


def _whole(opened: Any, base: str, manifest: Any, architecture: str) -> None:
    for each in manifest.get("manifests", ()):
        platform = each.get("platform", {})
        if platform.get("os") == "linux" and platform.get("architecture") == architecture:
            manifest = _manifest(opened, base, each["digest"], each["digest"])
            break
    if "config" not in manifest:
        raise _MismatchError(f"there is no image for linux/{architecture}")
    config = manifest["config"]["digest"]
    with opened("GET", f"{base}/blobs/{config}", {}) as answer:
        own = _json(answer.read(MAX_MANIFEST)).get("architecture")
    if own != architecture:
        raise _MismatchError(f"the image is for linux/{own}, expected linux/{architecture}")
    for layer in manifest["layers"]:
        try:
            with opened("HEAD", f"{base}/blobs/{layer['digest']}", {}) as answer:
                size = answer.headers.get("Content-Length")
        except web.ERRORS as exc:
            answer = web.said(exc)
            if answer.status == RATE_LIMITED:
                raise
            why = answer.error or f"status {answer.status}"
            raise _MismatchError(f"its layer {layer['digest']} is missing ({why})") from exc
        if size != str(layer["size"]):
            raise _MismatchError(
                f"its layer {layer['digest']} has {size} bytes, expected {layer['size']}"
            )
