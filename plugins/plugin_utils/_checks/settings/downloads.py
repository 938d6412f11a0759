# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect download settings that would fail on every host: proxies, versions, checksums and image tags."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from ansible_collections.k8n.cluster.plugins.module_utils._host import reference
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem, block, warn

from ..._kubespray.settings import addons, checksums
from ..._text.words import some
from ..isolation import isolated
from ..model import INVENTORY, Check, Finding, Stage

if TYPE_CHECKING:
    from ..._kubespray.settings.values import Values

CHECKS: tuple[Check, ...] = (
    Check("proxy_invalid", "the proxy variables are valid", "block", Stage.INVENTORY, INVENTORY),
    Check("checksum_missing", "every download has a checksum", "block", Stage.INVENTORY, INVENTORY),
    Check(
        "image_reference_invalid",
        "image tags and digests are usable",
        "block",
        Stage.INVENTORY,
        INVENTORY,
    ),
)
_PROXY = re.compile(
    r"(?:https?|socks5h?)://(?:[^/?#\s]*@)?(?:[\w.-]+|\[[0-9a-f:.]+\])(?::\d{1,5})?(?:/[^@\s]*)?",
    re.IGNORECASE,
)


def judge(values: Values, downloads: Mapping[str, Any]) -> Iterator[Finding]:
    """Yield the findings. `downloads` is the value of that name in the result of kubespray_settings."""
    yield from isolated("proxy_invalid", _proxies, values)
    yield from isolated("checksum_missing", missing_checksums, values)
    yield from isolated("checksum_missing", _algorithms, downloads)
    yield from isolated("image_reference_invalid", _references, values, downloads)


def _proxies(values: Values) -> Iterator[Problem]:
    proxies = {name: url for name in ("http_proxy", "https_proxy") if (url := values.text(name))}
    for name, url in proxies.items():
        # Never put the URL in a message: it may contain a password.
        if "://" not in url:
            yield block(
                "proxy_invalid",
                f"{name} has no scheme. Kubespray passes it on unchanged, and apt rejects a proxy that is not a URL.",
                f"Put http:// before the value of {name}.",
            )
        elif not _PROXY.fullmatch(url):
            yield block(
                "proxy_invalid",
                f"{name} is not a valid proxy URL, so downloads through it fail.",
                "Use the form http://HOST:PORT. Percent-encode special characters in a user name or password.",
            )
        elif name == "https_proxy" and url.lower().startswith("https:"):
            yield warn(
                "proxy_invalid",
                "https_proxy starts with https://. The container runtime then connects to the proxy itself over "
                "TLS, which most proxies do not accept, and which preflight does not test.",
                "Use http:// in https_proxy. Downloads stay encrypted inside the tunnel.",
            )
    name = "additional_no_proxy" if values.raw("no_proxy") is None else "no_proxy"
    if proxies and isinstance(values.get(name), list):
        yield (warn if name == "no_proxy" else block)(
            "proxy_invalid",
            f"{name} is a list, but Kubespray can only use a string.",
            f"Write the entries of {name} as one string, separated by commas.",
        )


def missing_checksums(values: Values) -> Iterator[Problem]:
    for each in checksums.missing(values):
        fix = f"Remove {each.variable} to use the default, or set one of these versions: {some(each.known, 8)}."
        if each.version.lstrip("v") in each.known:
            fix = f"Remove the leading v. Set {each.variable}: {each.version.lstrip('v')}."
        elif each.override:
            fix += f" To keep {each.version}, set {each.override} to the file's checksum, as sha256:DIGEST."
        yield block(
            "checksum_missing",
            f"{each.variable} is {each.version}, but this Kubespray has no checksum for that version. Kubespray "
            "would fail at its first download, after changing the hosts.",
            fix,
        )


def _algorithms(downloads: Mapping[str, Any]) -> Iterator[Problem]:
    bare = [
        each["what"]
        for each in downloads["urls"]
        if re.fullmatch(r"\w{2,}", each["checksum"] or "")
    ]
    if bare:
        yield block(
            "checksum_missing",
            f"The checksum of {some(dict.fromkeys(bare))} does not specify an algorithm, so get_url rejects it.",
            "Write the checksum as sha256:DIGEST.",
        )


def _references(values: Values, downloads: Mapping[str, Any]) -> Iterator[Problem]:
    for each in downloads["images"]:
        # Skip kubeadm's own images: their names are built from variables that other checks validate.
        if each["what"] != "kubeadm" and not reference.parse(each["name"]):
            yield block(
                "image_reference_invalid",
                f"The image of {each['what']}, {each['name']!r}, is not a valid reference and cannot be pulled.",
                "Correct its *_image_repo or *_image_tag variable. A tag consists of letters, digits, '_', '.' "
                "and '-', and may be followed by @sha256:DIGEST.",
            )
    if values.raw("k8n_images") and addons.cilium_uses_digests(values):
        yield warn(
            "image_reference_invalid",
            "Cilium's chart pulls images by digest, but the bundle has them by tag. Its pods may not start.",
            f"Add these values to cilium_extra_values: {json.dumps(addons.CILIUM_BY_TAG)}",
        )
