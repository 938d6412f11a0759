# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Mask secrets in text from hosts and logs: the values that this run knows, and anything that looks like a secret."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import quote

from ansible import context
from ansible.errors import AnsibleError

from .._ansible.settled import Settled
from .._text import secrets
from .._text.outside import MOST_DEPTH, OutsideError, is_vaulted, read_bytes

# A shorter value would also match harmless text.
_SHORTEST = 4
_VAULT = b"$ANSIBLE_VAULT"


class Mask:
    """A function that replaces the secrets in a text with HIDDEN."""

    def __init__(self, values: Iterable[str] = ()) -> None:
        forms = {form for each in values for form in _forms(each) if len(form) >= _SHORTEST}
        # Whole words only, so that a password such as "admin" does not damage "administrator".
        known = (
            rf"(?<![A-Za-z0-9]){re.escape(each)}(?![A-Za-z0-9])"
            if len(each) < 8
            else re.escape(each)
            for each in sorted(forms, key=len, reverse=True)
        )
        self._known = re.compile("|".join(known)) if forms else None

    def __call__(self, text: str) -> str:
        text = secrets.masked(text)
        return self._known.sub(secrets.HIDDEN, text) if self._known else text


def of_hosts(
    loader: Any, hostvars: Any, hosts: Iterable[str], typed: Iterable[object] = ()
) -> Mask:
    """Return the mask for the variables of `hosts`, their vault and credential files, and the `typed` passwords."""
    found = {
        each.decode(errors="replace") if isinstance(each, bytes) else str(each)
        for each in typed
        if each
    }
    directories = set()
    for host in hosts:
        written, rendered = hostvars.raw_get(host), Settled(hostvars[host])
        directories.add(written.get("inventory_dir"))
        for name, value in written.items():
            if not name.startswith(("_", "ansible_facts", "groups", "hostvars", "vars")):
                is_template = isinstance(value, str) and "{{" in value and secrets.in_name(name)
                found.update(_values(name, rendered.get(name) if is_template else value))
    given = (
        Path(each[1:]) for each in context.CLIARGS.get("extra_vars") or () if each.startswith("@")
    )
    files = [*given]
    for directory in map(Path, filter(None, directories)):
        files += [*directory.glob("group_vars/**/*"), *directory.glob("host_vars/**/*")]
        found.update(
            _text(path).decode(errors="replace").strip() for path in directory.glob("credentials/*")
        )
    for path in files:
        if _text(path).startswith(_VAULT):
            with suppress(AnsibleError):
                found.update(_values("", loader.load_from_file(str(path.absolute())), True))
    return Mask(found)


def _text(path: Path) -> bytes:
    try:
        return read_bytes(path) if path.is_file() else b""
    except (OSError, OutsideError):
        return b""


def _values(name: str, value: object, is_secret: bool = False, depth: int = 0) -> Iterator[str]:
    """Yield the secrets in a variable: encrypted strings, and those under a name or key that suggests a secret."""
    if depth > MOST_DEPTH:
        return
    if is_vaulted(value):
        with suppress(AnsibleError):
            yield str(value)
    elif isinstance(value, Mapping):
        for key, each in value.items():
            yield from _values(str(key), each, is_secret, depth + 1)
    elif isinstance(value, (list, tuple)):
        for each in value:
            yield from _values(name, each, is_secret, depth + 1)
    elif isinstance(value, (str, int)) and not isinstance(value, bool):
        text = str(value)
        yield from secrets.url_passwords(text)
        is_path = name.endswith(("_dir", "_file", "_path"))
        if is_secret or (secrets.in_name(name) and not is_path and "{{" not in text):
            yield text


def _forms(value: str) -> Iterator[str]:
    """Yield a secret as it may appear in a log: plain, line by line, in JSON, in a URL and in Base64."""
    yield from (
        value,
        *map(str.strip, value.splitlines()),
        json.dumps(value)[1:-1],
        quote(value, safe=""),
    )
    if len(value) >= _SHORTEST:
        yield base64.b64encode(value.encode(errors="replace")).decode()
