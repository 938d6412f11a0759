# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect the secret values that a run knows, for its mask."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible import context
from ansible.errors import AnsibleError

from .._ansible.settled import Settled
from .._text import secrets
from .._text.mask import Mask, remember
from .._text.outside import MOST_DEPTH, OutsideError, is_vaulted, read_bytes

_VAULT = b"$ANSIBLE_VAULT"
# The shell's variables in the fact ansible_env. Their names resemble that of a password.
_WORKING_DIRECTORIES = ("PWD", "OLDPWD")


def of_hosts(
    loader: Any, hostvars: Any, hosts: Iterable[str], typed: Iterable[object] = ()
) -> Mask:
    """Return the mask for the variables of `hosts`, their vault and credential files, and the `typed` passwords."""
    variables = ((hostvars.raw_get(host), Settled(hostvars[host])) for host in hosts)
    return Mask(_known(loader, variables, typed))


def start(play: Any, hosts: Iterable[Any], typed: Iterable[object]) -> None:
    """Give every mask of this run the secrets of `hosts`. Render no template: a lookup may have side effects."""
    manager = play.get_variable_manager()
    written = (manager.get_vars(host=host, include_hostvars=False) for host in hosts)
    # The first task reports a file that cannot be read.
    with suppress(AnsibleError):
        remember(_known(play.get_loader(), ((each, {}) for each in written), typed))


def _known(
    loader: Any,
    variables: Iterable[tuple[Mapping[str, Any], Mapping[str, Any]]],
    typed: Iterable[object],
) -> set[str]:
    """`variables` has those of each host, as written and as rendered."""
    found = {
        each.decode(errors="replace") if isinstance(each, bytes) else str(each)
        for each in typed
        if each
    }
    directories = set()
    for written, rendered in variables:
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
        for path in directory.glob("credentials/*"):
            text = _text(path).decode(errors="replace").strip()
            # Kubespray uses the certificate key in lower case.
            found.update((text, text.lower()))
    for path in files:
        if _text(path).startswith(_VAULT):
            with suppress(AnsibleError):
                found.update(_values("", loader.load_from_file(str(path.absolute())), True))
    return found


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
        is_path = name.endswith(("_dir", "_file", "_path")) or name in _WORKING_DIRECTORIES
        if is_secret or (secrets.in_name(name) and not is_path and "{{" not in text):
            yield text
