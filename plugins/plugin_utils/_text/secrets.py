# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Shared heuristics that detect likely secrets in variable names and URLs, so that output can hide them."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.k8n.cluster.plugins.module_utils._secret_names import (
    BEFORE_A_VALUE,
    STRICT,
)

HIDDEN = "HIDDEN"
# Matches the credentials in a URL, such as that of http_proxy. The match extends to the last @ before the path, because
# a password may itself contain an @.
_LOGIN = re.compile(r"""([A-Za-z][A-Za-z0-9+.-]{0,31})://([^\s/?#'"]*)@""")
_WHOLE_LOGIN = re.compile(r"\s*([A-Za-z][A-Za-z0-9+.-]*)://([^/]+)@", re.DOTALL)
# With these schemes a bare user name, such as git@, is not a secret.
_NOT_WEB = frozenset({"ssh", "git+ssh", "ssh+git", "sftp", "scp", "rsync"})
_QUERY = re.compile(r"""([?&#;])([^\s=&#;?'"]+)=([^\s&#;'"]+)""")
_IN_URL = re.compile(r"""[A-Za-z][A-Za-z0-9+.-]{0,31}://[^\s'"]+""")


_QUOTE = r"""\\{0,3}["']"""
# Each pattern's first group is kept, and the rest of its match is hidden.
_SECRETS = tuple(
    map(
        re.compile,
        (
            r"(?s)()-----BEGIN [A-Z ]*PRIVATE KEY-----(?:.{0,20000}?-----END [A-Z ]*-----|[\w+/=\s\\]*)",
            # A JSON web token, a bootstrap token, an age key, and a PEM file in Base64.
            r"()\b(?:eyJ[\w-]{8,}\.[\w.-]+|[a-z0-9]{6}\.(?=[a-z]*\d)[a-z0-9]{16}\b|AGE-SECRET-KEY-\w+|LS0tLS1[\w+/=]+)",
            r"(?i)(\b(?:bearer|authorization\W{1,8}basic) +)[\w.~+/=-]{12,}",
            # The parameters with which cloud storage signs a URL.
            r"(?i)([?&](?:[\w-]{1,20}[-_])?(?:sig|signature|hmac)=)[^\s&\"'\\]+",
            rf"(?i)(--[\w-]{{0,40}}(?:{BEFORE_A_VALUE})(?:=| +|{_QUOTE}, *{_QUOTE}))[^\s\"'\\-][^\s\"'\\]*",
            rf"(?i)((?:{BEFORE_A_VALUE})(?:{_QUOTE})? ?[:=] ?{_QUOTE})[^\"'\\\n]+",
            # Without quotes, require more than a plain word after a colon, which would match prose in errors.
            rf"(?i)((?:{BEFORE_A_VALUE})(?:=|: (?=[^\s\"'\\]*\d|[^\s\"'\\]+(?:$|\n|\\n))))[^\s\"'\\{{\[][^\s\"'\\]*",
        ),
    )
)
# kubeadm prints its certificate key on a line of its own. Digests and container IDs have the same form.
_CERTIFICATE_KEY = re.compile(r"(?is)(certificate key.{0,200}?)\b[0-9a-f]{64}\b")


def masked(text: str) -> str:
    """Replace anything that looks like a secret with HIDDEN: keys, tokens, passwords and the credentials in URLs."""
    for pattern in (*_SECRETS, _CERTIFICATE_KEY):
        text = pattern.sub(rf"\1{HIDDEN}", text)
    return without_url_secrets(text)


def url_passwords(text: str) -> Iterator[str]:
    """Yield the passwords of the URLs in `text`."""
    yield from filter(None, (each[2].partition(":")[2] for each in _LOGIN.finditer(text)))


def in_name(text: str) -> bool:
    """Return whether `text` contains a variable name that suggests a secret."""
    return bool(STRICT.search(text))


def in_url(url: str) -> bool:
    """Return whether the URL may contain a secret, even if the URL is malformed (for example, has a space)."""
    login = _WHOLE_LOGIN.match(url)
    if login and (login[1].lower() not in _NOT_WEB or ":" in login[2]):
        return True
    return without_url_secrets(url) != url


def without_url_secrets(text: str) -> str:
    """Replace credentials and secret-looking query values in the URLs in `text` with HIDDEN.

    In a web URL even a user name without a password is hidden, because most servers take it as a token.
    """
    return _LOGIN.sub(_login, _IN_URL.sub(lambda url: _QUERY.sub(_query, url[0]), text))


def _login(found: re.Match[str]) -> str:
    scheme, login = found.groups()
    if not login:
        return found[0]
    if scheme.lower() not in _NOT_WEB:
        return f"{scheme}://{HIDDEN}@"
    user, colon, _password = login.partition(":")
    return f"{scheme}://{user}{colon}{HIDDEN if colon else ''}@"


def _query(found: re.Match[str]) -> str:
    mark, name, _value = found.groups()
    return f"{mark}{name}={HIDDEN}" if in_name(name) else found[0]
