# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Pass a proxy to git and pip through their environment only, and mask its credentials in output."""

from __future__ import annotations

from typing import Any
from urllib.parse import unquote, urlsplit

from ..._text.mask import Mask

_VARIABLES = ("http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY")
WANTED = "http://[USER:PASSWORD@]HOST:PORT"


def mistakes(proxy: str) -> list[str]:
    """Validate the proxy URL. The error never quotes the URL, which may contain a password."""
    try:
        parts = urlsplit(proxy)
        good = parts.scheme in ("http", "https") and parts.hostname and parts.port
    except ValueError:
        good = False
    return [] if good or not proxy else [f"controller_proxy is not of the form {WANTED}."]


def environment(proxy: str) -> dict[str, str]:
    """Return the proxy variables for git and pip. If `proxy` is empty, return none, so inherited ones apply."""
    return dict.fromkeys(_VARIABLES, proxy) if proxy else {}


def redacted(value: Any, hidden: set[str]) -> Any:
    """Return a module result with the `hidden` secrets masked in all of its strings."""
    if isinstance(value, dict):
        return {key: redacted(each, hidden) for key, each in value.items()}
    if isinstance(value, (list, tuple)):
        return [redacted(each, hidden) for each in value]
    return Mask(hidden)(value) if hidden and isinstance(value, str) else value


def secrets(proxy: str) -> set[str]:
    """Return the parts of the proxy URL that must be masked in output."""
    parts = urlsplit(proxy)
    # Mask the user name too, because it may be a token.
    secrets = {part for part in (parts.username, parts.password) if part}
    return {proxy, *secrets, *map(unquote, secrets)} if secrets else set()
