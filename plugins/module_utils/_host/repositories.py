# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The host's apt and dnf repositories, each with the proxy that it has after Kubespray's bootstrap_os role.

That role writes the proxy into the package manager's configuration, where no_proxy does not apply.
"""

from __future__ import annotations

import configparser
import contextlib
import re
from pathlib import Path
from typing import Iterator, Mapping, NamedTuple

from .files import text
from .output import output

_URL = re.compile(r"(https?)://([^/\s]*@)?([\w.-]+|\[[\w:]+\])(:\d+)?(/\S*)?")
_ONE_LINE = re.compile(r"^[ \t]*deb[ \t]+(\[.*?\][ \t]*)?(\S+)[ \t]+(\S+)", re.MULTILINE)
_NO = ("0", "no", "false", "off")


class Repository(NamedTuple):
    """A package repository.

    It works if one of the URL `paths` exists. If `paths` is empty, only the connection to the server can be checked. A
    path may contain a secret, so it must not be shown.
    """

    file: str
    origin: str
    paths: tuple[str, ...]
    proxy: str
    verify: bool


def find(proxies: Mapping[str, str] | None, etc: Path = Path("/etc")) -> list[Repository]:
    """Return the apt and dnf repositories. `proxies` is None if skip_http_proxy_on_os_packages is set."""
    return list(dict.fromkeys([*_apt(proxies or {}, etc), *_dnf(proxies, etc)]))


def _apt(proxies: Mapping[str, str], etc: Path) -> Iterator[Repository]:
    sources = [
        (path, match, suite)
        for path in [etc / "apt/sources.list", *sorted(etc.glob("apt/sources.list.d/*"))]
        for url, suite in _sources(path)
        if (match := _URL.fullmatch(url))
    ]
    dump = (output(["apt-config", "dump"], 4.0) or "") if sources else ""
    config = {key.lower(): value for key, value in re.findall(r'Acquire::(http\S+) "(.*)";', dump)}
    keys = " ".join(config)
    if re.search("auto-?detect|sslcert", keys):
        return
    for path, match, suite in sources:
        scheme, login, host, port, base = match.groups("")
        choices = [
            choice
            for each in (scheme, "http")
            for choice in (
                config.get(f"{each}::proxy::{host}"),
                config.get(f"{each}::proxy"),
                proxies.get(f"{each}_proxy"),
            )
        ]
        proxy = next(filter(None, choices), "")
        # Check for a Release file only if its URL is known and public. A flat repository (the suite ends with "/")
        # needs none.
        exact = suite and not (login or suite.endswith("/") or "$" in base + suite)
        paths = [f"{base.rstrip('/')}/dists/{suite}/{name}" for name in ("InRelease", "Release")]
        yield Repository(
            str(path),
            f"{scheme}://{host}{port}",
            tuple(paths) if exact else (),
            "" if proxy.lower() in ("direct", "false") else proxy,
            not re.search("verify-|cainfo", keys),
        )


def _sources(path: Path) -> Iterator[tuple[str, str]]:
    """Yield (URL, suite) for each source in an apt sources file.

    The suite is empty for a source marked trusted, which needs no Release file.
    """
    content = re.sub(r"(?m)^#.*\n?", "", text(path) or "")
    if path.suffix == ".list":
        for options, url, suite in _ONE_LINE.findall(content):
            yield url, "" if "trusted=yes" in options else suite
    elif path.suffix == ".sources":
        for stanza in re.split(r"\n\s*\n", content):
            pairs = re.findall(r"(?m)^([\w-]+):(.*(?:\n[ \t].*)*)", stanza)
            fields = {key.lower(): value.strip() for key, value in pairs}
            if fields.get("enabled", "").lower() not in _NO:
                suites = (
                    [""] if fields.get("trusted") == "yes" else fields.get("suites", "").split()
                )
                yield from (
                    (url, each) for url in fields.get("uris", "").split() for each in suites
                )


def _dnf(proxies: Mapping[str, str] | None, etc: Path) -> Iterator[Repository]:
    main = (_ini(etc / "dnf/dnf.conf") or _ini(etc / "yum.conf")).get("main", {})
    if proxies is not None:
        # Kubespray overwrites dnf's proxy with http_proxy, and removes it if that variable is not set.
        main["proxy"] = proxies.get("http_proxy", "")
    for path in sorted(etc.glob("yum.repos.d/*.repo")):
        for section in _ini(path).values():
            options = {**main, **section}
            url = options.get("metalink") or options.get("mirrorlist") or options.get("baseurl", "")
            match, proxy = _URL.fullmatch(url), options.get("proxy", "")
            if (
                match
                and options.get("enabled", "1").lower() not in _NO
                and options.get("skip_if_unavailable", "0").lower() in _NO
                and not {"sslclientcert", "proxy_username"} & set(options)
            ):
                yield Repository(
                    str(path),
                    f"{match[1]}://{match[3]}{match[4] or ''}",
                    (),
                    "" if proxy == "_none_" else proxy,
                    options.get("sslverify", "1").lower() not in _NO and "sslcacert" not in options,
                )


def _ini(path: Path) -> dict[str, dict[str, str]]:
    parser = configparser.RawConfigParser(strict=False)
    with contextlib.suppress(configparser.Error):
        parser.read_string(text(path) or "")
        return {name: dict(parser[name]) for name in parser.sections()}
    return {}
