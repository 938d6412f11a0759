# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the admission webhooks with failurePolicy Fail are reachable, since they can block writes.

The check runs on a control plane host, because that is where the API server calls them from.
"""

from __future__ import annotations

import binascii
import socket
import ssl
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable
from urllib.parse import urlsplit

from .tls import trusting

_MAX_TEXT = 200
_AT_ONCE = 8
_HTTPS = 443


def keep(configuration: Any) -> dict[str, Any]:
    """Return a copy of a webhook configuration with only the needed fields."""
    wanted = ("name", "failurePolicy", "clientConfig", "rules")
    return {
        "metadata": {"name": configuration["metadata"]["name"]},
        "webhooks": [
            {key: each[key] for key in wanted if key in each}
            for each in configuration.get("webhooks") or ()
        ],
    }


def silent(
    answers: dict[str, Any], service: Callable[[str, str], Any], timeout: float
) -> dict[str, Any]:
    """Return the webhooks with failurePolicy Fail that do not respond.

    `answers` has the list of configurations for each kind. `service` returns a Service by namespace and name, or None.
    `timeout` is in seconds per webhook.
    """
    asked = [
        (kind, str(configuration["metadata"]["name"]), webhook)
        for kind, answer in answers.items()
        for configuration in answer["items"]
        for webhook in configuration["webhooks"]
        if webhook.get("failurePolicy") == "Fail"
    ]

    def look(each: tuple[str, str, Any]) -> dict[str, Any] | None:
        kind, name, webhook = each
        target, error = _ask(webhook["clientConfig"], service, timeout)
        if error is None:
            return None
        return {
            "kind": kind,
            "configuration": name[:_MAX_TEXT],
            "target": target[:_MAX_TEXT],
            "error": error[:_MAX_TEXT],
            "rules": [_rule(rule)[:_MAX_TEXT] for rule in (webhook.get("rules") or ())[:5]],
        }

    with ThreadPoolExecutor(_AT_ONCE) as pool:
        found = [each for each in pool.map(look, asked) if each]
    return {"count": len(asked), "found": found, "more": 0}


def _rule(rule: Any) -> str:
    operations = "/".join(rule.get("operations") or ["*"])
    resources = ", ".join(
        f"{resource}.{group}" if group else resource
        for group in rule.get("apiGroups") or ["*"]
        for resource in rule.get("resources") or ["*"]
    )
    return f"{operations} of {resources}"


def _ask(config: Any, service: Callable[[str, str], Any], timeout: float) -> tuple[str, str | None]:
    """Connect to a webhook. Return a description of its target, and an error message or None."""
    if config.get("url"):
        place = urlsplit(str(config["url"]))
        name = place.hostname or ""
        error = connect(name, place.port or _HTTPS, name, config.get("caBundle"), timeout)
        # Report only the URL's host and port, because its credentials or path may hold a secret.
        return f"https://{place.netloc.rpartition('@')[2]}", error
    wanted = config["service"]
    namespace, name = str(wanted["namespace"]), str(wanted["name"])
    target = f"the Service {namespace}/{name}"
    found = service(namespace, name)
    if found is None:
        return target, "the Service does not exist"
    address = found["spec"].get("clusterIP")
    if not address or address == "None":
        # Skip a headless or ExternalName Service, which has no cluster IP to connect to.
        return target, None
    port = int(wanted.get("port") or _HTTPS)
    return target, connect(
        address, port, f"{name}.{namespace}.svc", config.get("caBundle"), timeout
    )


def connect(address: str, port: int, name: str, bundle: str | None, timeout: float) -> str | None:
    """Try a TLS handshake as the API server would. Return an error message, or None on success."""
    try:
        context = trusting(bundle)
        with socket.create_connection((address, port), timeout) as plain:
            plain.settimeout(timeout)
            with context.wrap_socket(plain, server_hostname=name):
                return None
    except socket.timeout:
        return f"no answer within {timeout:g} s"
    except ssl.SSLCertVerificationError as exc:
        return f"its certificate could not be verified ({exc.verify_message})"
    except (OSError, ValueError, binascii.Error) as exc:
        return str(getattr(exc, "strerror", None) or exc)
