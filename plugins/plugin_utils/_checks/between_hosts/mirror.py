# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that an offline mirror has every file and image that Kubespray downloads.

Only one host contacts the mirror, on behalf of the whole cluster.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Container, Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._host.asked import RATE_LIMITED
from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn

from ..._text.outside import printable
from ..._text.words import some
from ..host.downloads import BUNDLE
from ..model import BETWEEN, Check, Finding, Skipped, Stage, Unknown

CHECKS = (
    Check(
        "mirror_file_wrong",
        "every file on the offline mirror has the expected checksum",
        "block",
        Stage.DOWNLOADS,
        BETWEEN,
    ),
    Check(
        "mirror_image_missing",
        "the offline registry has every image for the hosts' architectures",
        "block",
        Stage.DOWNLOADS,
        BETWEEN,
    ),
)

# Map `uname -m` output to the Go architecture names that images use. Other architectures need no mapping.
_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
_WANTS_LOGIN, _MISSING = 401, 404


def wants(downloads: Mapping[str, Any], machines: Iterable[str]) -> dict[str, Any]:
    """Return the files and images that a host should check.

    `downloads` comes from kubespray_settings, and `machines` are the CPU architectures of the cluster's hosts.
    """
    machines = sorted(set(machines))
    files_repo, registry_host = (f"{downloads[name]}/" for name in ("files_repo", "registry_host"))
    registries = {each["host"]: each for each in downloads["registries"]}
    return {
        "files": [
            {"name": each["url"], "checksum": each["checksum"]}
            for each in downloads["urls"]
            if each["url"].startswith(files_repo)
            and each["checksum"]
            # Skip checksums given as the URL of a checksum file, which get_url also accepts.
            and "://" not in each["checksum"]
            and set(machines) & set(each["machines"])
        ],
        "images": [
            {
                "name": each["name"],
                "digest": each["digest"],
                **({"optional": True} if each.get("optional") else {}),
                "registry": registries[each["name"].partition("/")[0]],
                "architectures": [_ARCHITECTURES.get(machine, machine) for machine in machines],
            }
            for each in downloads["images"]
            if each["name"].startswith(registry_host)
            and each["name"].partition("/")[0] in registries
        ],
        "verify_certificates": downloads["validate_certs"] is not False,
    }


def fingerprint(wants: Mapping[str, Any]) -> str:
    """Return a hash of the files and images to check, by which proven() recognizes a repeated request."""
    return hashlib.sha256(json.dumps(wants, sort_keys=True).encode()).hexdigest()


def proven(before: object, asked: str) -> dict[str, Any] | None:
    """Return an earlier mirror_check result if it fully passed for the same request, to avoid downloading again.

    Failed or unknown results are not reused, because the user may have fixed the mirror.
    """
    if not isinstance(before, Mapping) or before.get("asked") != asked:
        return None
    cluster = before["cluster"]
    whole = not cluster["problems"] and not cluster["unknown"]
    return {"hosts": {}, "cluster": cluster, "asked": asked} if whole else None


def answered(found: object, wants: Mapping[str, Any]) -> dict[str, list[dict[str, Any]]] | None:
    """Validate the result of module_utils/_host/mirror.py. Return None if it is invalid.

    A host may be broken or hostile, so only entries for the requested files and images are accepted.
    """
    said = {}
    for kind in ("files", "images"):
        listed = found.get(kind) if isinstance(found, Mapping) else None
        names = {each["name"] for each in wants[kind]}
        if not isinstance(listed, list) or not all(_is_answer(each, names) for each in listed):
            return None
        said[kind] = [
            {key: each.get(key) for key in ("name", "status", "error")} for each in listed
        ]
    return said


def _is_answer(given: object, names: Container[str]) -> bool:
    if not isinstance(given, Mapping) or not isinstance(given.get("name"), str):
        return False
    status = given.get("status")
    return given["name"] in names and (status is None or isinstance(status, int))


def judge(
    found: Mapping[str, Any], wants: Mapping[str, Any], host: str, elsewhere: bool
) -> Iterator[Finding]:
    """Yield the findings for `found`, the validated response of `host` to the request `wants`.

    `elsewhere` is true if Kubespray downloads on the control node (download_localhost). In that case no per-host check
    looks for the files.
    """
    if not wants["files"]:
        yield Skipped("mirror_file_wrong", "No file with a checksum comes from files_repo.")
    if not wants["images"]:
        yield Skipped("mirror_image_missing", "No image comes from registry_host.")
    optional = {each["name"] for each in wants["images"] if each.get("optional")}
    # Report an unreachable server or a missing file as unknown and not as a problem, because download_unreachable and
    # registry_unreachable already report them on each affected host.
    for check, entries, silent, wrong in (
        (
            "mirror_file_wrong",
            found["files"],
            (None, RATE_LIMITED) if elsewhere else (None, RATE_LIMITED, _MISSING),
            "{} is not the file that Kubespray expects",
        ),
        (
            "mirror_image_missing",
            found["images"],
            (None, RATE_LIMITED),
            "The image {} is missing or invalid",
        ),
    ):
        if not_got := [entry for entry in entries if entry["status"] in silent]:
            yield Unknown(
                check, f"{host} could not download {_names(not_got)}: {_why(not_got[0])}."
            )
        if locked := [entry for entry in entries if entry["status"] == _WANTS_LOGIN]:
            why = "the server requires credentials, which preflight does not have"
            yield Unknown(check, f"{host} could not download {_names(locked)}: {why}.")
        for entry in entries:
            if entry["status"] not in (*silent, _WANTS_LOGIN):
                said = wrong.format(entry["name"])
                report = warn if entry["name"] in optional else block
                yield report(check, f"{said} (checked from {host}): {_why(entry)}.", BUNDLE)


def _names(entries: Iterable[Mapping[str, Any]]) -> str:
    return some(entry["name"] for entry in entries)


def _why(entry: Mapping[str, Any]) -> str:
    return printable(entry["error"]) if entry["error"] else f"status {entry['status']}"
