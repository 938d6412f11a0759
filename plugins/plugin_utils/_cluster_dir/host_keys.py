# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Maintain the cluster's known_hosts. Keys are supplied or trusted on first use, and are never replaced."""

from __future__ import annotations

import base64
import hashlib
import shlex
import subprocess
import tempfile
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from .._text.outside import printable
from .._text.words import some
from .mistakes import InitError
from .nodes import Target

FILE = "known_hosts"
VARIABLE = "k8n_known_hosts"
# Key types in order of preference. One key per host is enough, because ssh requests the type that it knows.
KINDS = (
    "ssh-ed25519",
    "ecdsa-sha2-nistp256",
    "ecdsa-sha2-nistp384",
    "ecdsa-sha2-nistp521",
    "ssh-rsa",
)
_ASKED_KINDS = "ed25519,ecdsa,rsa"
# The timeouts for one connection, and for all connections to one host.
_CONNECT_SECONDS = 10
_HOST_SECONDS = 45
_AT_ONCE = 32
# The number of parallel scans through a jump host. Each scan logs in to it, and sshd allows only ten unauthenticated
# connections at a time.
_THROUGH_JUMP_AT_ONCE = 4
_NAMED = 5
# The length limit for a scan's error text, which comes from an untrusted peer.
_MAX_ERROR_LENGTH = 100
_HEADER = (
    "# SSH host keys of the cluster. With this directory's ansible.cfg, ssh trusts no others. k8n.cluster.init only "
    "adds\n"
    "# to this file.\n"
)
# A function that runs a command with a timeout, and returns its stdout and stderr.
Run = Callable[[Sequence[str], float], "tuple[str, str]"]


@dataclass(frozen=True)
class Key:
    """A host's public key."""

    kind: str
    blob: str
    # The line's @cert-authority or @revoked marker, if it has one.
    marker: str = ""

    @property
    def fingerprint(self) -> str:
        """The SHA256 fingerprint, as `ssh-keygen -l` shows it."""
        digest = hashlib.sha256(base64.b64decode(self.blob)).digest()
        return "SHA256:" + base64.b64encode(digest).decode().rstrip("=")


@dataclass(frozen=True)
class Found:
    """The new content of known_hosts, the added keys, and the hosts that still have no key."""

    content: str
    added: tuple[tuple[Target, Key], ...]
    # The hosts whose scan returned no key, each with the error.
    unanswered: tuple[tuple[Target, str], ...]
    unknown: tuple[Target, ...]


def run(argv: Sequence[str], seconds: float) -> tuple[str, str]:
    """Run a command with a timeout, and return its stdout and stderr."""
    try:
        done = subprocess.run(
            argv,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=seconds,
            check=False,
        )
    except subprocess.TimeoutExpired:
        return "", f"no answer within {seconds:.0f} s"
    return done.stdout, done.stderr


def keys(text: str) -> list[Key]:
    """Parse the keys in known_hosts text, skipping comments and invalid lines."""
    found = [_key(line) for line in text.splitlines()]
    return [key for key in found if key is not None]


def _key(line: str) -> Key | None:
    fields = line.split()
    marker = fields.pop(0) if fields and fields[0].startswith("@") else ""
    if len(fields) < 3 or fields[0].startswith("#"):
        return None
    try:
        blob = base64.b64decode(fields[2], validate=True)
    except ValueError:  # includes binascii.Error
        return None
    # A key blob starts with its length-prefixed key type. Reject the line if that differs from its type field.
    kind = blob[4 : 4 + int.from_bytes(blob[:4], "big")].decode("ascii", "replace")
    return Key(fields[1], fields[2], marker) if kind == fields[1] else None


def given(path: Path) -> str:
    """Read a user-supplied known_hosts file. Raises InitError that lists the invalid lines."""
    text = _text(path)
    wrong = [
        str(number)
        for number, line in enumerate(text.splitlines(), 1)
        if line.strip() and not line.lstrip().startswith("#") and _key(line) is None
    ]
    if wrong:
        lines = some(wrong, _NAMED)
        raise InitError(
            f"{VARIABLE}: {path} has no host key in line {lines}; expected NAME TYPE KEY, as ssh-keyscan prints it."
        )
    return text


def _text(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8")
    except (OSError, UnicodeDecodeError) as exc:
        reason = exc.strerror if isinstance(exc, OSError) else "it is not a text file"
        raise InitError(f"{path}: {reason}; expected a known_hosts file.") from exc


def find(
    known_hosts: Path, targets: Sequence[Target], trust: bool, offered: Path | None, command: Run = run
) -> Found:  # fmt: skip
    """Compute the new known_hosts: its current keys, those in the file `offered` and, if `trust`, scanned keys.

    Raises InitError that names each host whose key differs from the known one.
    """
    content = _text(known_hosts) if known_hosts.exists() else _HEADER
    with ThreadPoolExecutor(_AT_ONCE) as pool:
        known = dict(
            zip(
                targets,
                pool.map(lambda each: _look_up(known_hosts, each, command), targets),
                strict=True,
            )
        )
        wrong: list[tuple[Target, Key, Key]] = []
        if offered is not None:
            present = set(content.splitlines())
            lines = [line for line in given(offered).splitlines() if line not in present]
            answers = pool.map(lambda each: _look_up(offered, each, command), targets)
            for target, answer in zip(targets, answers, strict=True):
                wrong += _differing(target, known[target], answer)
                known[target] = known[target] + answer
            content = _joined(content, lines)
        added: list[tuple[Target, Key]] = []
        unanswered: list[tuple[Target, str]] = []
        if trust:
            # Scan known hosts too, so that a changed key is reported once here instead of by every later task.
            # The bastion comes first, because the scans behind it need its key.
            for is_behind in (False, True):
                part = [each for each in targets if bool(each.jump) == is_behind]
                scans = _scans(part, _with_keys(content, added), command)
                for target, (scanned, reason) in zip(part, scans, strict=True):
                    wrong += _differing(target, known[target], scanned)
                    if not scanned:
                        unanswered.append((target, reason))
                    elif not known[target]:
                        added.append((target, min(scanned, key=lambda key: KINDS.index(key.kind))))
    if wrong:
        raise InitError(*[_refusal(known_hosts, *each) for each in wrong])
    newly = {target for target, _key in added}
    unknown = [target for target in targets if not known[target] and target not in newly]
    return Found(_with_keys(content, added), tuple(added), tuple(unanswered), tuple(unknown))


def _with_keys(content: str, added: Sequence[tuple[Target, Key]]) -> str:
    return _joined(content, [f"{target.known_as} {key.kind} {key.blob}" for target, key in added])


def _joined(content: str, lines: Sequence[str]) -> str:
    end = "" if content.endswith("\n") or not content else "\n"
    return content + end + "".join(f"{line}\n" for line in lines) if lines else content


def _look_up(known_hosts: Path, target: Target, command: Run) -> list[Key]:
    """Return a host's keys from a known_hosts file. ssh-keygen handles hashed names and patterns."""
    if not known_hosts.exists():
        return []
    return keys(
        command(["ssh-keygen", "-F", target.known_as, "-f", str(known_hosts)], _HOST_SECONDS)[0]
    )


def _scans(targets: Sequence[Target], trusted: str, command: Run) -> list[tuple[list[Key], str]]:
    many = _THROUGH_JUMP_AT_ONCE if any(target.jump for target in targets) else _AT_ONCE
    with ThreadPoolExecutor(many) as pool, tempfile.TemporaryDirectory() as scratch:
        known_hosts = Path(scratch, FILE)
        known_hosts.write_text(trusted, encoding="utf-8")
        return list(pool.map(lambda each: _scan(each, known_hosts, command), targets))


def _scan(target: Target, known_hosts: Path, command: Run) -> tuple[list[Key], str]:
    """Scan a host's keys, through its jump host if any. Return the keys, and the error to show if none came."""
    argv = [
        "ssh-keyscan", "-T", str(_CONNECT_SECONDS), "-p", str(target.port), "-t", _ASKED_KINDS, "--", target.address,
    ]  # fmt: skip
    if target.jump:
        # BatchMode prevents a prompt, which would hang.
        options = [
            "-o", "BatchMode=yes", "-o", f"ConnectTimeout={_CONNECT_SECONDS}", "-o", "StrictHostKeyChecking=yes",
            "-o", f'UserKnownHostsFile="{known_hosts}"',
        ]  # fmt: skip
        argv = ["ssh", *options, "--", target.jump, shlex.join(argv)]
    output, complaint = command(argv, _HOST_SECONDS)
    found = [key for key in keys(output) if key.kind in KINDS]
    errors = [line for line in complaint.splitlines() if line.strip() and not line.startswith("#")]
    why = printable(errors[0].strip(), _MAX_ERROR_LENGTH) if errors else ""
    by = f"{target.jump} says: " if target.jump and why else ""
    return found, f"{by}{why}" or f"no answer within {_CONNECT_SECONDS} s"


def _differing(
    target: Target, known: Sequence[Key], shown: Sequence[Key]
) -> list[tuple[Target, Key, Key]]:
    """Return [(target, known key, presented key)] if the host presents a changed or revoked key, else []."""
    plain = [key for key in known if not key.marker]
    revoked = {key.blob for key in known if key.marker == "@revoked"}
    for key in shown:
        if key.blob in revoked:
            return [(target, Key(key.kind, key.blob, "@revoked"), key)]
    # Report no mismatch if there is nothing to compare, or if a @cert-authority line covers the host: that CA can vouch
    # for keys that are not in known_hosts.
    if not shown or not plain or any(key.marker == "@cert-authority" for key in known):
        return []
    by_kind = {key.kind: key for key in shown}
    for key in plain:
        if key.kind in by_kind and by_kind[key.kind].blob not in {one.blob for one in plain}:
            return [(target, key, by_kind[key.kind])]
    if not any(key.kind in by_kind for key in plain):
        return [(target, plain[0], shown[0])]
    return []


def _refusal(known_hosts: Path, target: Target, known: Key, shown: Key) -> str:
    if known.marker:
        return (
            f"{target.name} ({target.address}) presents a host key that is revoked in {known_hosts}: "
            f"{shown.fingerprint}."
        )
    return (
        f"{target.name} ({target.address}) presents a changed SSH host key: {shown.kind} {shown.fingerprint}, and "
        f"{known_hosts} has {known.kind} {known.fingerprint}. If you are sure that the host was reinstalled, remove "
        "the old key and run the playbook again."
        + Fix("", [on_control_node(["ssh-keygen", "-R", target.known_as, "-f", str(known_hosts)])])
    )
