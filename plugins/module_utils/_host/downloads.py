# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check which of Kubespray's download sources this host can reach."""

from __future__ import annotations

import os
import threading
import time
from functools import partial
from typing import Any, Callable, Iterator, Mapping, Sequence

_SECONDS_EACH = 6.0
_SECONDS_ALL = 9.0
# One download resolves up to this many host names. The deadline is extended by that many slow DNS lookups, because the
# timeouts of get_url and the container runtime start only after the lookup.
_LOOKUPS = 3
# The most by which slow DNS lookups and slow responses together can extend the _SECONDS_ALL deadline.
_SECONDS_EXTRA = 18.0
_MAX_ASKED = 64
_MAX_ERROR = 200


def collect(wants: Mapping[str, Any]) -> dict[str, Any]:
    """Probe the download sources in `wants`, and return the failures.

    "failed" has {url, status, error} for each failed URL, and "failed_registries" has {host, status, error}. Only URLs
    for this host's CPU architecture, returned as "machine", are probed. "proxies" lists the configured proxies without
    credentials. "failed_charts", "failed_packages" and "failed_pulls" are present only if not empty, and "ca_missing"
    only if the host lacks the file in https_proxy_cert_file.
    """
    machine = os.uname().machine
    found: dict[str, Any] = {
        "machine": machine,
        "failed": [],
        "failed_registries": [],
        "proxies": [],
    }
    if not any(wants.get(key) for key in ("urls", "registries", "charts", "repositories")):
        return found
    proxies = {
        str(key).lower(): str(value) for key, value in (wants.get("proxies") or {}).items() if value
    }
    requests = list(_requests(wants, machine, proxies))
    for (key, subject, _task), failure in zip(requests, _at_once([each[2] for each in requests])):
        if failure:
            own = subject.get("proxy", "")
            error = without_passwords(failure["error"] or "", {**proxies, "own": own})
            shown = {"proxy": without_login(own)} if own else {}
            entry = {**subject, **failure, **shown, "error": error[:_MAX_ERROR] or None}
            found.setdefault(key, []).append(entry)
    found["proxies"] = sorted(
        {without_login(proxies[key]) for key in ("http_proxy", "https_proxy") if key in proxies}
    )
    if "ssl_cert_file" in proxies and not os.path.isfile(proxies["ssl_cert_file"]):
        found["ca_missing"] = True
    return found


def _requests(
    wants: Mapping[str, Any], machine: str, proxies: Mapping[str, str]
) -> Iterator[tuple[str, dict[str, str], Callable[[], dict[str, Any]]]]:
    """Yield (result key, description of the target, probe function) for each URL, registry or image to test.

    If the probe fails, collect() lists the description and the error under that key.
    """
    # Imported here because loading these takes longer than everything else in this module.
    from . import clients, pulls, registry, repositories

    verify = wants.get("verify_certificates") is not False
    for each in [url for url in wants.get("urls", ()) if machine in url["machines"]][:_MAX_ASKED]:
        task = partial(clients.file, each, proxies, _SECONDS_EACH, verify)
        yield "failed", {"url": each["url"]}, task
    for each in wants.get("registries", ())[:_MAX_ASKED]:
        task = partial(registry.probe, each, proxies, _SECONDS_EACH)
        yield "failed_registries", {"host": each["host"]}, task
        if "image" in each:
            yield (
                "failed_pulls",
                {"host": each["host"]},
                partial(pulls.probe, each, proxies, _SECONDS_EACH),
            )
    for each in wants.get("charts", ()):
        task = partial(clients.chart, each, proxies, _SECONDS_EACH)
        yield "failed_charts", {"url": each["url"]}, task
    if options := wants.get("repositories"):
        for each in repositories.find(proxies if options["proxy"] else None)[:_MAX_ASKED]:
            if not each.proxy.startswith("socks"):
                subject = {"url": each.origin, "file": each.file, "proxy": each.proxy}
                yield "failed_packages", subject, partial(clients.packages, each, _SECONDS_EACH)


def _at_once(tasks: Sequence[Callable[[], dict[str, Any]]]) -> list[dict[str, Any]]:
    """Run each task in a thread, and return the results. Enforces a deadline, since the resolver has none."""
    answers: dict[int, dict[str, Any]] = {}
    errors: list[Exception] = []

    def run(number: int) -> None:
        try:
            answers[number] = tasks[number]()
        except (
            Exception
        ) as exc:  # re-raised below, so that a bug is not reported as a network error
            errors.append(exc)

    threads = [
        threading.Thread(target=run, args=(number,), daemon=True) for number in range(len(tasks))
    ]
    deadline = time.monotonic() + _SECONDS_ALL
    for thread in threads:
        thread.start()
    for thread in threads:
        while thread.is_alive() and (left := _extended(deadline) - time.monotonic()) > 0:
            thread.join(left)
    if errors:
        raise errors[0]
    waited = _SECONDS_ALL + int(_extended(deadline) - deadline)
    late = {"status": None, "error": f"no answer after {waited:g} s"}
    return [answers.get(number, late) for number in range(len(tasks))]


def _extended(deadline: float) -> float:
    from . import web

    needed = max(deadline + _LOOKUPS * max(web.lookup_seconds), *web.response_deadlines)
    return min(needed, deadline + _SECONDS_EXTRA)


def without_login(url: str) -> str:
    """Return the URL without its credentials."""
    scheme, separator, rest = url.rpartition("://")
    # Split at the last "@" of the whole URL, because a password may contain an unescaped slash.
    return f"{scheme}{separator}{rest.rpartition('@')[2]}"


def without_passwords(error: str, proxies: Mapping[str, str]) -> str:
    """Mask the proxy passwords in an error message."""
    for proxy in proxies.values():
        login, at, _host = proxy.rpartition("://")[2].rpartition("@")
        password = login.partition(":")[2] if at else ""
        error = error.replace(password, "***") if password else error
    return error
