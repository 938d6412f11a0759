# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the host can reach the files, images, charts and packages that Kubespray downloads."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.k8n.cluster.plugins.module_utils._host.asked import RATE_LIMITED
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    on_control_node,
    warn,
)

from ..._text.words import some
from ..isolation import isolated
from ..model import Check, Finding, Host, Skipped, Stage, Unknown
from . import download_causes as causes
from . import refusals

CHECKS: tuple[Check, ...] = (
    Check(
        "download_unreachable",
        "the host can reach Kubespray's download servers",
        "block",
        Stage.DOWNLOADS,
    ),
    Check(
        "registry_unreachable",
        "the host can reach the image registries",
        "block",
        Stage.DOWNLOADS,
    ),
    Check(
        "registry_plain_http",
        "the container runtime is configured for registries without TLS",
        "block",
        Stage.DOWNLOADS,
    ),
)
_MAX_LISTED = 5
_UNAUTHORIZED = 401
_OF_RUNTIME = ("runtime", "configured", "endpoints")
_REACH = (
    "Allow access to this server (check routes, firewall and DNS), set http_proxy and https_proxy, or mirror it with "
    "files_repo and registry_host as in Kubespray's offline.yml."
)
# The fix for a file or image that is missing in an offline environment.
BUNDLE = Fix(
    "If you use a bundle, set the shell variable BUNDLE to its directory and update it.",
    [
        on_control_node(
            'ansible-playbook k8n.cluster.bundle -e k8n_bundle="$BUNDLE"',
            purpose="With internet access",
        ),
        on_control_node(
            'ansible-playbook k8n.cluster.bundle_serve -e k8n_bundle="$BUNDLE"',
            purpose="In the offline environment",
        ),
    ],
)


def wants(host: Host) -> dict[str, Any]:
    """Return the URLs, registries and charts that the host should try to reach.

    One URL per public server is enough, but every URL of an offline mirror is tested.
    """
    downloads = _downloads(host)
    # Take the charts and packages from the unfiltered settings: each host downloads them itself, even if another
    # machine downloads its files and images.
    own = host.settings.get("downloads") or {}
    charts = [each for each in own.get("charts", ()) if each["host"] == host.name]
    return {
        **({"charts": charts} if charts else {}),
        **({"repositories": {"proxy": own["package_proxy"]}} if "package_proxy" in own else {}),
        "urls": _asked(_on(host, downloads.get("urls")), bool(downloads.get("offline"))),
        # This mirrors Kubespray's variable download_validate_certs.
        "verify_certificates": downloads.get("validate_certs") is not False,
        "registries": [
            {
                "host": entry["host"],
                "mirrors": entry.get("mirrors", []),
                **{key: entry[key] for key in _OF_RUNTIME if key in entry},
                **_sample(downloads, entry),
            }
            for entry in _on(host, downloads.get("registries"))
        ],
    }


def _sample(downloads: Mapping[str, Any], registry: Mapping[str, Any]) -> dict[str, str]:
    """Return one image to test-pull from a public registry. mirror_check tests all images of an offline registry."""
    names = (each["name"] for each in downloads.get("images") or () if not downloads.get("offline"))
    return next(({"image": name} for name in names if name.startswith(f"{registry['host']}/")), {})


def _asked(entries: Sequence[Mapping[str, Any]], offline: bool) -> list[dict[str, Any]]:
    """Return the URLs to request, each with its CPU architectures. The host picks those that match its own."""
    chosen: dict[tuple[str, str], str] = {}
    for entry in entries:
        for machine in entry["machines"]:
            what = entry["url"] if offline else _origin(entry["url"])
            chosen.setdefault((machine, what), entry["url"])
    machines: dict[str, list[str]] = {}
    for (machine, _what), url in chosen.items():
        machines.setdefault(url, []).append(machine)
    private = {entry["url"]: {"credentials": True} for entry in entries if entry.get("credentials")}
    return [
        {"url": url, "machines": each, **private.get(url, {})} for url, each in machines.items()
    ]


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Yield findings for the downloads that failed on the host. `found` comes from module_utils/_host/downloads.py."""
    through = f" through {', '.join(found['proxies'])}" if found["proxies"] else ""
    yield from isolated("download_unreachable", _files, found, host, through)
    yield from isolated("download_unreachable", _proxy_scheme, found, host)
    yield from isolated("download_unreachable", _charts, found, host)
    yield from isolated("download_unreachable", _packages, found)
    yield from isolated(CHECKS[1:], _registries, found, host, through)


def _files(found: Mapping[str, Any], host: Host, through: str) -> Iterator[Finding]:
    downloads, asked = _downloads(host), wants(host)
    where = _elsewhere(host)
    if not asked["urls"]:
        yield Skipped(
            "download_unreachable",
            where or "Cannot determine what Kubespray downloads on this host.",
        )
    elif not any(found["machine"] in each["machines"] for each in asked["urls"]):
        yield Unknown(
            "download_unreachable",
            f"Cannot determine what Kubespray downloads for the architecture {found['machine']}.",
        )
    by_origin: dict[str, list[Mapping[str, Any]]] = {}
    for entry in found["failed"]:
        by_origin.setdefault(_origin(entry["url"]), []).append(entry)
    trust = (
        "https_proxy_cert_file is set, but this host lacks that file, and Kubespray does not copy it."
        if found.get("ca_missing")
        else "Alternatively, copy the CA certificate to the host and set https_proxy_cert_file to its path."
    )
    for origin, entries in by_origin.items():
        failed = [each for each in entries if each["status"] != RATE_LIMITED]
        first, named = (failed or entries)[0], _named(host, origin)
        fix = causes.fix(first, trust)
        if first["status"] == _UNAUTHORIZED:
            fix = f"The server requires credentials. Add USER:PASSWORD@ to the URL in {named}."
        if fix:
            message = f"Downloads from {origin} fail{through}: {_why(first)}."
            yield (block if failed else warn)("download_unreachable", message, fix)
        else:
            yield _unreachable(origin, failed, through, bool(downloads.get("offline")), named)


def _proxy_scheme(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Block if a proxy that is set for this host only has no URL scheme.

    The check proxy_invalid reports the same error in the cluster-wide proxy, so this runs only if that check passed.
    """
    if "proxy_invalid" in host.settings.get("passed", ()):
        for proxy in found["proxies"]:
            if "://" not in proxy:
                yield block(
                    "download_unreachable",
                    f"This host's proxy, {proxy}, has no scheme, and apt rejects a proxy that is not a URL.",
                    "Put http:// before the values of http_proxy and https_proxy.",
                )


def _charts(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    failures = {each["url"]: each for each in found.get("failed_charts", ())}
    for chart in wants(host).get("charts", ()) if failures else ():
        if failure := failures.get(chart["url"]):
            helm = chart["client"] == "helm"
            own = "set" if helm else "add --repository URL or --chart-directory PATH to"
            # Only root can see the Cilium CLI's cache, and most changes of a deployed cluster do not run the CLI.
            is_needed = helm or (
                not chart.get("built_in")
                and found.get("root")
                and refusals.runs(found.get("kubeadm"), host)
            )
            yield (block if is_needed and failure["status"] != RATE_LIMITED else warn)(
                "download_unreachable",
                f"The Helm chart of {chart['what']} cannot be downloaded from {chart['url']}: {_why(failure)}.",
                causes.fix(failure)
                or f"Allow access to this repository, or mirror the chart and {own} {chart['variable']}.",
            )


def _packages(found: Mapping[str, Any]) -> Iterator[Finding]:
    for each in {each["url"]: each for each in found.get("failed_packages", ())}.values():
        through, fix = (
            "",
            "Allow access to this repository, replace it with a mirror, or remove it.",
        )
        if each["proxy"]:
            through = f" through {each['proxy']}"
            fix += (
                " no_proxy does not apply to the package manager. To keep Kubespray from configuring a proxy for it, "
                "set skip_http_proxy_on_os_packages: true."
            )
        yield warn(
            "download_unreachable",
            f"The package repository {each['url']} in {each['file']} is not available{through}: {_why(each)}. "
            "Installing packages may stall or fail.",
            causes.fix(each) or fix,
        )


def _registries(found: Mapping[str, Any], host: Host, through: str) -> Iterator[Finding]:
    downloads, asked = _downloads(host), wants(host)
    where = _elsewhere(host)
    if not asked["registries"]:
        # There is no registry to test, so skip. If invalid image names are the reason, the check registry_invalid
        # reports them.
        reason = (
            "No image has a valid reference."
            if downloads
            else "Cannot determine which images this host needs."
        )
        yield from (Skipped(check.id, where or reason) for check in CHECKS[1:])
    failures = {each["host"]: each for each in found["failed_registries"]}
    pulls = {each["host"]: each for each in found.get("failed_pulls", ())}
    causes_found = {each.get("works_with") for each in failures.values()}
    if None in causes_found and "http" not in causes_found:
        yield Skipped("registry_plain_http", "A registry is not reachable.")
    for registry in downloads.get("registries") or ():
        if registry["host"] in failures:
            yield _registry(registry, failures[registry["host"]], host, through)
        # Ignore status 401: the runtime may have credentials that this test lacks.
        elif (pull := pulls.get(registry["host"])) and pull["status"] != _UNAUTHORIZED:
            # A failed test pull is usually only a warning, because the container runtime waits longer than this test
            # and may still succeed.
            yield (
                block if pull.get("is_redirected") and not _only_addons(registry, host) else warn
            )(
                "registry_unreachable",
                f"The registry {registry['host']} responds{through}, but a test pull failed: {_why(pull)}.",
                causes.fix(pull) or _REACH,
            )


def _only_addons(registry: Mapping[str, Any], host: Host) -> bool:
    groups = host.groups.intersection(registry.get("on") or ())
    return bool(groups) and groups.issubset(registry.get("optional_on", ()))


def _registry(
    registry: Mapping[str, Any], failure: Mapping[str, Any], host: Host, through: str
) -> Finding:
    name, runtime = registry["host"], registry.get("runtime", "containerd")
    if " socks" in through:
        return Unknown("registry_unreachable", f"Cannot test {name} through a SOCKS proxy.")
    if failure.get("works_with") == "http":
        urls = [each["url"] for each in registry["endpoints"] if each["url"] == failure["url"]]
        server = urls[0].split("/")[2] if urls else name
        return block(
            "registry_plain_http",
            f"The registry {server} serves plain HTTP, but {runtime} is configured to pull from it over HTTPS.",
            f"Enable TLS on the registry, or {causes.plain_http(runtime, name, server)}",
        )
    if failure.get("works_with") == "ssl_cert_file":
        # Only warn if Kubespray pulls with nerdctl: it passes https_proxy_cert_file to nerdctl, which pulls images
        # without the runtime's service.
        return (warn if _downloads(host).get("image_tool") == "nerdctl" else block)(
            "registry_unreachable",
            f"The certificate of the registry {name} is trusted only through https_proxy_cert_file. The {runtime} "
            "service does not read that file, so it cannot pull images from there.",
            causes.TRUST_STORE,
        )
    return (warn if _only_addons(registry, host) or failure["status"] == RATE_LIMITED else block)(
        "registry_unreachable",
        f"The registry {name} cannot be reached{through}: {_why(failure)}. Affected images: {registry['what']}.",
        causes.fix(failure, causes.REGISTRY_TRUST.get(runtime, "")) or _REACH,
    )


def _unreachable(
    origin: str, failed: Sequence[Mapping[str, Any]], through: str, offline: bool, named: str
) -> Finding:
    if all(entry["status"] is None for entry in failed):
        # Leave out the file URL, so that all affected hosts report an identical message.
        return block(
            "download_unreachable",
            f"The download server {origin} cannot be reached{through}: {_why(failed[0])}.",
            f"Allow access to this mirror, or correct the variables that refer to {origin}: {named}."
            if offline
            else _REACH,
        )
    urls = some((f"{entry['url']} ({_why(entry)})" for entry in failed), _MAX_LISTED)
    return block(
        "download_unreachable",
        f"{origin} responds{through}, but does not serve these files that Kubespray needs: {urls}.",
        Fix(
            f"Upload these files to {origin}, or correct the variables that refer to them: {named}. {BUNDLE.text}",
            BUNDLE.commands,
        )
        if offline
        else (
            "Request one of these URLs from another network. If it fails there too, correct the version or URL "
            f"variable. Otherwise allow access to {origin} in the proxy or firewall, or mirror the files."
        ),
    )


def _named(host: Host, origin: str) -> str:
    """Return the names of the variables whose URLs for this host point to `origin`."""
    names = [
        entry.get("variable") or f"downloads.{entry['what']}.url"
        for entry in _on(host, _downloads(host).get("urls"))
        if _origin(entry["url"]) == origin
    ]
    return some(dict.fromkeys(names), _MAX_LISTED)


def _why(entry: Mapping[str, Any]) -> str:
    return str(entry["error"]) if entry["status"] is None else f"status {entry['status']}"


def _downloads(host: Host) -> Mapping[str, Any]:
    """Return Kubespray's download settings, or {} if another machine downloads for this host."""
    return {} if _elsewhere(host) else host.settings.get("downloads") or {}


def _elsewhere(host: Host) -> str:
    """Return a sentence naming the machine that downloads for this host, or "" if the host does so itself."""
    downloads = host.settings.get("downloads") or {}
    if downloads.get("localhost"):
        return "Kubespray downloads on the control node (download_localhost)."
    if downloads.get("once") and (delegate := downloads.get("delegate")):
        return (
            ""
            if delegate == host.name
            else f"Kubespray downloads on {delegate} (download_run_once)."
        )
    # With download_run_once, one host downloads for all. Its name is unknown here, but Kubespray picks a control plane
    # host, so any other host downloads nothing.
    if downloads.get("once") and not host.is_control_plane:
        return "Kubespray downloads on a host of the control plane (download_run_once)."
    return ""


def _on(host: Host, entries: Sequence[Mapping[str, Any]] | None) -> list[Mapping[str, Any]]:
    """Return the entries that the host's groups need. An entry without groups applies to every host."""
    downloads = _downloads(host)
    if downloads.get("once") and downloads.get("delegate") == host.name:
        return list(entries or ())
    return [
        entry
        for entry in entries or ()
        if not entry.get("on") or host.groups.intersection(entry["on"])
    ]


def _origin(url: str) -> str:
    parts = urlsplit(url)
    return f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}"
