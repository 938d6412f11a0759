# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Compare the user's Kubespray variables, including secrets, with those stored in .k8n/settings.json.

This module also builds the new content of that file.
"""

from __future__ import annotations

import hmac
import json
from collections.abc import Iterator, Sequence
from pathlib import Path

from ansible.errors import AnsibleError

from ..._files.state import git
from ..._text import secrets
from ..._text.outside import OutsideError, bounded, show
from ..._text.words import some
from ..collection import SAMPLE
from ..index.parsing import parse
from . import disclosure
from .chosen import Chosen, Digests, is_secret
from .recorded import KEYED, Recorded, Tables
from .sources import EXTRA

_LONGEST = 10**6
# The placeholder stored instead of a secret's HMAC, if the secret cannot be decrypted or there is no HMAC key.
_UNKNOWN = f"{KEYED}unknown"


class History:
    """The digests of the user's variables, now and as last deployed. Hidden values get an HMAC, not a plain hash.

    The HMAC key is not in git, so a secret cannot be guessed from the committed file.
    """

    def __init__(self, chosen: Chosen, recorded: Recorded | None, key: bytes | None) -> None:
        self.root, self.values, self.own = chosen.root, chosen.values, chosen.own
        self.recorded = recorded or Recorded({}, {}, {}, ())
        self.chosen, self._key = chosen, key
        self.plain = chosen.digests
        self._prefix = f"{KEYED}{self._mac('key id')[:8]}:"
        hidden: dict[tuple[str, str], bool] = {}
        for host, plain in self.plain.items():
            for name, digest in plain.items():
                if (name, digest) not in hidden:
                    hidden[name, digest] = self.is_hidden(name, host)
        self.digests: Digests = {
            host: {
                **{
                    name: self._sealed(digest) if hidden[name, digest] else digest
                    for name, digest in plain.items()
                },
                **{
                    name: self._keyed(host, chosen.own(host)[name])
                    for name in chosen.secret_names(host)
                },
            }
            for host, plain in self.plain.items()
        }

    @property
    def fingerprint(self) -> list[object]:
        """A value that changes whenever any setting changes, including those that deployed.json records."""
        values = self.values(next(iter(self.digests)))
        return [
            self.digests,
            self.plain,
            [
                show(values.raw(name), _LONGEST)
                for name in ("kube_version", *sorted(self.chosen.others))
            ],
        ]

    def _mac(self, text: str) -> str:
        return hmac.new(self._key or b"", text.encode(), "sha256").hexdigest()[:32]

    def _sealed(self, digest: str) -> str:
        """Return the HMAC of a plain digest. A recorded one can thus be converted without its value."""
        return self._prefix + self._mac(digest) if self._key else _UNKNOWN

    def _keyed(self, host: str, raw: object) -> str:
        """Return the HMAC of an unrendered value and of the variables that it uses.

        The value is not rendered, because a password lookup in it would generate a password.
        """
        own = self.chosen.own(host)
        parts = [
            raw,
            {
                name: own[name]
                for name in disclosure.references(self.chosen, host, raw)
                if name in own
            },
        ]
        try:
            bounded(parts)
            text = json.dumps(parts, sort_keys=True, default=str)
        except (AnsibleError, OutsideError, TypeError):
            return _UNKNOWN
        return self._prefix + self._mac(text) if self._key else _UNKNOWN

    def _secrets(self, before: Digests) -> Iterator[tuple[str, str, bool | None]]:
        """Yield (name, host, changed) for each secret. `changed` is None if it cannot be determined."""
        for host, now in self.digests.items():
            was = before.get(host, {})
            for name in {**was, **now} if host in before else ():
                old, new = was.get(name, ""), now.get(name, "")
                keyed = [each for each in (old, new) if each.startswith(KEYED)]
                # Skip non-secret variables, which Chosen.changed() compares, including those that were not secret when
                # last recorded.
                if not keyed or (name in self.plain[host] if not old else old not in keyed):
                    continue
                default = self.chosen.default(name)
                if not old:
                    differs = show(self.values(host).raw(name), _LONGEST) != show(default, _LONGEST)
                    yield (
                        name,
                        host,
                        None if differs and host in self.recorded.untracked else differs,
                    )
                elif all(each.startswith(self._prefix) for each in keyed):
                    # Do not render a secret, because a password lookup in it would generate a password.
                    is_plain = name in self.plain[host] or not (new or is_secret(name, default))
                    same = map(self._sealed, self.chosen.renderings(host, name) if is_plain else ())
                    yield name, host, old not in (new or self._keyed(host, default), *same)
                elif new in keyed and self._is_sample(name, host):
                    yield name, host, False
                else:
                    yield name, host, None if new in keyed else True

    def _is_sample(self, name: str, host: str) -> bool:
        """Return whether a variable has the text of Kubespray's sample, in the file from which it was recorded.

        Such a value, a path or a lookup, is hidden only because of its name.
        """
        source, raw = self.chosen.source(host, name), self.values(host).raw(name)
        was = self.recorded.sources.get(name, {}).get(self.recorded.hosts[host].get(name, ""))
        if not (source and source.label == was and was.startswith("group_vars/")):
            return False
        path = (self.root / SAMPLE).parent / was
        sample = parse(path.read_text(encoding="utf-8")).get("content") if path.is_file() else None
        return isinstance(sample, dict) and isinstance(raw, str) and sample.get(name) == raw

    def changed(self, before: Digests) -> dict[str, list[str]]:
        """The variables that have changed, each with its hosts."""
        plain = {
            host: {name: each for name, each in was.items() if not each.startswith(KEYED)}
            for host, was in before.items()
        }
        found = {
            name: on
            for name, hosts in self.chosen.changed(plain).items()
            if (on := [host for host in hosts if name in plain[host] or name not in before[host]])
        }
        for name, host, differs in self._secrets(before):
            if differs and host not in found.setdefault(name, []):
                found[name].append(host)
        return found

    def uncompared(self) -> list[str]:
        """Return the secrets that cannot be compared, because they were recorded with another key or not at all."""
        return sorted(
            {name for name, _host, differs in self._secrets(self.recorded.hosts) if differs is None}
        )

    def out_of_sight(self) -> dict[str, str]:
        """Map each changed variable whose recorded source this run lacks to that source.

        That is an extra variable, or a missing file that another clone may have kept out of git.
        """
        found = {}
        for name, hosts in self.changed(self.recorded.hosts).items():
            for host in hosts:
                was = self.recorded.sources.get(name, {}).get(
                    self.recorded.hosts[host].get(name, "")
                )
                if was and not ((now := self.chosen.source(host, name)) and now.is_extra):
                    found[name] = was
        directory = self.chosen.directory or Path()
        files = {each for each in found.values() if each.startswith(("group_vars/", "host_vars/"))}
        missing = [each for each in sorted(files) if not (directory / each).exists()]
        unshared = {*git.ignored(directory, missing), *filter(secrets.in_name, missing)}
        return {
            name: was for name, was in found.items() if was.startswith(EXTRA) or was in unshared
        }

    def describe(self, name: str, hosts: Sequence[str]) -> Iterator[str]:
        """Yield the old value, new value and source of a changed variable, one line per group of identical hosts."""
        lines: dict[str, list[str]] = {}
        for host in hosts:
            lines.setdefault(self._change(name, host), []).append(host)
        for line, alike in lines.items():
            where = "" if len(alike) == len(self.digests) else f" on {some(alike)}"
            yield f"{name}{where}: {line}"

    def _change(self, name: str, host: str) -> str:
        digest = self.recorded.hosts[host].get(name, "")
        source = self.chosen.source(host, name)
        if source:
            origin = f"set in {source.label}"
        else:
            was = self.recorded.sources.get(name, {}).get(digest)
            origin = f"no longer set{f', was in {was}' if was else ''}"
        new = disclosure.value(self.chosen, host, name)
        if new is None or digest.startswith(KEYED):
            return f"changed (value hidden; {origin})"
        if digest:
            old = self.old_value(name, host) or "(not recorded)"
        else:
            old = _as_default(disclosure.value(self.chosen, host, name, default=True))
        return f"{old} -> {new if source else _as_default(new)} ({origin})"

    def is_hidden(self, name: str, host: str) -> bool:
        """Return whether the variable's value must not be shown."""
        return disclosure.value(self.chosen, host, name) is None

    def old_value(self, name: str, host: str) -> str | None:
        """Return the variable's last deployed value as JSON, or None if it was not stored.

        Version 1 of settings.json stored only digests; there, only the value `true` is recognized, by its digest.
        """
        digest = self.recorded.hosts[host].get(name, "")
        return self.recorded.values.get(name, {}).get(
            digest, "true" if digest == self.chosen.digest(True) else None
        )

    def text(self, hosts: Digests, installed: bool, edits: Tables | None = None) -> str:
        """Return the content of settings.json for these digests. `installed` is true after a full Kubespray run.

        `edits` replaces the recorded manual edits.
        """
        values: dict[str, dict[str, str]] = {}
        sources: dict[str, dict[str, str]] = {}
        examples = {
            (name, digest): host
            for host in sorted(hosts, reverse=True)
            for name, digest in hosts[host].items()
        }
        stored = {}
        for (name, digest), host in examples.items():
            value, label = (
                table.get(name, {}).get(digest)
                for table in (self.recorded.values, self.recorded.sources)
            )
            if digest in (self.digests[host].get(name), self.plain[host].get(name)):
                source = self.chosen.source(host, name)
                label = source.label if source else None
                value = (
                    None if digest.startswith(KEYED) else disclosure.value(self.chosen, host, name)
                )
            is_open = value or digest.startswith(KEYED) or digest == self.chosen.digest(True)
            stored[name, digest] = digest if is_open else self._sealed(digest)
            for table, entry in ((values, value), (sources, label)):
                if entry is not None:
                    table.setdefault(name, {})[stored[name, digest]] = entry
        untracked = [] if installed else [host for host in self.recorded.untracked if host in hosts]
        digests = {
            host: {name: stored[name, each] for name, each in own.items()}
            for host, own in hosts.items()
        }
        edits = self.recorded.edits if edits is None else edits
        return Recorded(digests, values, sources, untracked, edits).text()


def _as_default(value: str | None) -> str:
    return "default" if value in (None, "null") else f"default {value}"
