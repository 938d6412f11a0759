# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Read the API server settings that affect stored data and client access. No key leaves the host."""

from __future__ import annotations

import re
from typing import Any

from .._host.files import text

FLAGS = (
    "api-audiences", "authentication-config", "authentication-token-webhook-config-file", "authorization-config",
    "authorization-mode", "encryption-provider-config", "etcd-prefix", "oidc-client-id", "oidc-groups-claim",
    "oidc-groups-prefix", "oidc-issuer-url", "oidc-username-claim", "oidc-username-prefix", "secure-port",
    "service-account-issuer", "token-auth-file",
)  # fmt: skip
_FLAG = re.compile(r"""^\s*- (["']?)--([a-z-]+)=(.*?)\1[ \t]*$""", re.MULTILINE)
# The encryption configuration is parsed with regular expressions, because hosts may have no YAML parser.
_PROVIDER = re.compile(r"""\b(aescbc|aesgcm|secretbox|kms)["']?\s*:""")
_KEY_NAME = re.compile(r"""\bname["']?\s*:\s*["']?([^\s"',}]+)""")
_RESOURCES = re.compile(
    r"""resources["']?:(\s*\[[^\[\]{}:]*\]|(?:\s*- [^\s:]+[ \t]*$)+)""", re.MULTILINE
)
_RESOURCE = re.compile(r"[a-z*][a-z0-9*.-]*")


def collect(kube_config_dir: str) -> dict[str, Any] | None:
    """Return the flags (a list of values each) and encryption settings, or None without an API server manifest."""
    manifest = text(f"{kube_config_dir}/manifests/kube-apiserver.yaml")
    if manifest is None:
        return None
    flags: dict[str, list[str]] = {name: [] for name in FLAGS}
    for _quote, name, value in _FLAG.findall(manifest):
        if name in flags:
            flags[name].append(value)
    paths = flags["encryption-provider-config"]
    config = re.sub(r"#.*", "", text(paths[-1]) or "") if paths else ""
    return {
        "flags": flags,
        "encrypted": sorted(set(_RESOURCE.findall(" ".join(_RESOURCES.findall(config))))),
        "providers": sorted(set(_PROVIDER.findall(config))),
        "key_names": _KEY_NAME.findall(config),
    }
