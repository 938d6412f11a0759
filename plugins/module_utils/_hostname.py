# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check a host's name: whether it is valid, matches the inventory, and resolves."""

from __future__ import annotations

import os
import re
import socket
import time
from pathlib import Path
from typing import Any, NamedTuple

from ._child import Child, ChildError
from ._problems import Command, Problem, block, on_control_node, warn

PREPARE = "Run the playbook k8n.cluster.prepare"

# What Kubespray's "Stop if bad hostname" accepts, which is RFC 1123 in lower case.
_LABEL = re.compile(r"[a-z0-9]([-a-z0-9]*[a-z0-9])?")
# The longest valid node name. The name becomes the value of the label kubernetes.io/hostname, and label values are
# limited to 63 characters (Linux host names to 64).
MAX_NAME = 63
# The maximum length of a DNS name.
MAX_FQDN = 253


class Lookup(NamedTuple):
    """The result of resolving one name with the system resolver."""

    addresses: list[str]
    canonical: str | None
    seconds: float
    # False if no DNS server responded, not even with NXDOMAIN.
    answered: bool


class Names(NamedTuple):
    """A host's names. `static` is the name in /etc/hostname, or None."""

    kernel: str
    static: str | None


class PendingLookup:
    """A DNS lookup that runs in a child process."""

    def __init__(self, name: str) -> None:
        self._child = Child(lambda: _resolve(name))

    def result(self, timeout: float) -> Lookup:
        """Return the result, or an unanswered Lookup after `timeout` seconds. Call this only once."""
        try:
            return Lookup(*self._child.result(timeout))
        except ChildError:
            return Lookup(addresses=[], canonical=None, seconds=timeout, answered=False)


def _resolve(name: str) -> Lookup:
    """Resolve a name as sudo resolves the host's own: both address families and the canonical name."""
    started = time.monotonic()
    answered, found = True, []
    try:
        # Pass bytes, so that Python does not have to load its IDNA codec.
        found = socket.getaddrinfo(
            name.encode("ascii"), None, type=socket.SOCK_STREAM, flags=socket.AI_CANONNAME
        )
    except socket.gaierror as exc:
        answered = exc.errno != socket.EAI_AGAIN
    except (OSError, UnicodeError):
        pass
    seconds = time.monotonic() - started
    canonical = next((entry[3] for entry in found if entry[3]), None)
    addresses = list(dict.fromkeys(str(entry[4][0]) for entry in found))
    return Lookup(addresses, canonical, seconds, answered)


def read_names(hostname_file: Path = Path("/etc/hostname")) -> Names:
    """Return the host's current kernel and static names."""
    return Names(kernel=os.uname().nodename, static=static_name(_read(hostname_file)))


def _read(path: Path) -> str:
    """Return the content of a file, or an empty string if it cannot be read."""
    try:
        return path.read_text(encoding="utf-8", errors="replace")
    except OSError:
        return ""


def static_name(text: str) -> str | None:
    """Parse the name from the content of /etc/hostname."""
    lines = (line.strip() for line in text.splitlines())
    return next((line for line in lines if line and not line.startswith("#")), None)


def in_hosts(text: str, name: str) -> bool:
    """Return whether the content of /etc/hosts has an entry for this name."""
    for line in text.splitlines():
        _address, *names = line.split("#", 1)[0].split() or [""]
        if name.lower() in (entry.lower() for entry in names):
            return True
    return False


def name_fault(name: str) -> str | None:
    """Why this cannot be the name of a Kubernetes node, or None if it can."""
    if len(name) > MAX_NAME:
        return f"it has {len(name)} characters, but the maximum is {MAX_NAME}"
    for label in name.split("."):
        if not _LABEL.fullmatch(label):
            part = f"the label {label!r}" if "." in name and label else "it"
            return (
                f"{part} must consist of lower-case letters, digits and '-' "
                "and begin and end with a letter or digit"
            )
    return None


def valid_form(name: str) -> str:
    """A valid name close to this one, to suggest in its place."""
    labels = (re.sub(r"[^a-z0-9]+", "-", label.lower()).strip("-") for label in name.split("."))
    return ".".join(label for label in labels if label)[:MAX_NAME].strip("-.") or "node1"


class HostnameCheck:
    """Collect this host's names. The lookup starts at construction, and runs concurrently with other checks."""

    def __init__(self, expected: str, timeout: float, renamed: bool | None = None) -> None:
        """Start resolving the name that the host will have.

        `expected` is its name in the inventory, and `timeout` limits the lookup, in seconds. `renamed` is False if the
        host will keep its current name.
        """
        self._timeout = timeout
        self._names = read_names()
        self._own = own_name(expected, self._names, renamed)
        self._lookup = PendingLookup(self._own)

    def measured(self) -> dict[str, Any]:
        """Return the raw measurements.

        The control node evaluates them, so that no message shown to the user is written by an untrusted host.
        """
        return {
            "names": self._names._asdict(),
            "lookup": self._lookup.result(self._timeout)._asdict(),
            "hosts": in_hosts(_read(Path("/etc/hosts")), self._own),
        }


def own_name(expected: str, names: Names, renamed: bool | None) -> str:
    """Return the name that the host will have after deployment, which sudo must be able to resolve.

    That is the inventory name `expected`, or the current name if `renamed` is False.
    """
    return names.kernel if renamed is False else expected


def judge(
    expected: str, names: Names, lookup: Lookup, hosts: bool, renamed: bool | None = None
) -> tuple[dict[str, Any], list[Problem]]:
    """Return the result values of hostname_check, and the problems.

    `hosts` is true if the host's future name is in /etc/hosts. For `renamed`, see own_name().
    """
    own = own_name(expected, names, renamed)
    matches = names.kernel == expected and names.static == expected
    problems = []
    if fault := name_fault(expected):
        problems.append(_invalid(expected, fault))
    if not matches and own == expected:
        problems.append(_mismatch(expected, names))
    if not hosts:
        problems.append(_not_in_hosts(own, lookup))
    if lookup.canonical and _short(lookup.canonical) != _short(own):
        problems.append(_fqdn_differs(own, lookup.canonical))
    values = {
        "expected": expected,
        "kernel": names.kernel,
        "static": names.static,
        "resolved": lookup.canonical,
        "valid": not any(name_fault(name or "") for name in (expected, *names)),
        "matches": matches,
        "resolves_to": lookup.addresses,
        "resolve_seconds": round(lookup.seconds, 3),
        "resolved_by": "hosts" if hosts else "dns" if lookup.addresses else "none",
    }
    return values, problems


def _invalid(expected: str, fault: str) -> Problem:
    return block(
        "hostname_invalid",
        f"The inventory name {expected!r} is not a valid host name: {fault}.",
        f"Rename the host in the inventory, for example to {valid_form(expected)!r}.",
    )


def prepare(*settings: str, purpose: str = "") -> Command:
    """The command that runs the playbook prepare with these NAME=VALUE settings."""
    extra = [each for setting in settings for each in ("-e", setting)]
    return on_control_node(["ansible-playbook", "k8n.cluster.prepare", *extra], purpose=purpose)


def _mismatch(expected: str, names: Names) -> Problem:
    called = f"The hostname is {names.kernel!r}"
    if names.static != names.kernel:
        static = f"{names.static!r}" if names.static else "no name"
        called += f" ({static} in /etc/hostname)"
    return block(
        "hostname_mismatch",
        f"{called}, but the inventory name is {expected!r}. Kubespray renames the host without "
        "updating /etc/hosts, so every sudo call then waits for DNS.",
        f"{PREPARE} (it updates /etc/hosts before it sets the hostname), "
        "or use the current hostname as the inventory name.",
        [prepare()],
    )


def _not_in_hosts(expected: str, lookup: Lookup) -> Problem:
    took = f"{lookup.seconds:.1f} s"
    if lookup.addresses:
        answer = f"resolving it through DNS took {took}"
    elif lookup.answered:
        answer = f"the DNS lookup found no address and took {took}"
    else:
        answer = f"no name server answered in {took}"
    return warn(
        "hostname_not_in_hosts",
        f"The name {expected!r} is not in /etc/hosts; {answer}. Without this entry, every sudo call "
        "queries DNS, and stalls if the name servers are unreachable.",
        f"{PREPARE}, or add a line with the host's address and name to its /etc/hosts.",
        [prepare()],
    )


def _short(name: str) -> str:
    return name.partition(".")[0].lower()


def _fqdn_differs(expected: str, canonical: str) -> Problem:
    canonical = "".join(filter(str.isprintable, canonical))[:MAX_FQDN]
    return warn(
        "hostname_fqdn_differs",
        f"This host resolves {expected!r} to the FQDN {canonical!r}, whose first label does not match the "
        "hostname. Kubespray writes the FQDN of each control plane host into the API server's certificate.",
        f"{PREPARE}, or make the hostname or its FQDN the first name in the host's /etc/hosts entry.",
        [prepare()],
    )
