# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that the host has name servers and that they respond quickly."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn

from ..isolation import isolated
from ..model import Check, Finding, Host, Skipped, Stage, Unknown

CHECKS: tuple[Check, ...] = (
    Check(
        "name_server_missing",
        "a name server is configured",
        "warn",
        Stage.NETWORK,
        kubespray=("stop_if_etc_resolv_conf_has_no_configured_nameservers",),
    ),
    Check("name_server_silent", "every name server answers", "warn", Stage.NETWORK),
    Check("name_server_slow", "every name server answers quickly", "warn", Stage.NETWORK),
)
THRESHOLDS: dict[str, float] = {"name_server_ms": 300.0}
# The wording of fixes for where to set name servers. The right place depends on the distribution, so it names the two
# common ones.
_WHERE = "in the host's network configuration or /etc/systemd/resolved.conf"


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Report missing, unresponsive and slow name servers. `found` is the data from module_utils/_host/names.py."""
    servers = found["servers"]
    if servers is None:
        for check in CHECKS:
            yield Unknown(check.id, "/etc/resolv.conf on the host could not be read.")
        return
    if not servers:
        yield warn(
            "name_server_missing",
            "/etc/resolv.conf lists no name server: DNS lookups and downloads by hostname fail, and CoreDNS has no "
            "upstream server.",
            f"Set a name server {_WHERE}.",
        )
        for check in CHECKS[1:]:
            yield Skipped(check.id, "No name server is configured.")
        return
    # The addresses of the cluster's own DNS, which may not be deployed yet.
    own = (host.settings.get("network") or {}).get("dns") or []
    if found.get("no_attempts"):
        yield warn(
            "name_server_silent",
            "The attempts option in /etc/resolv.conf is not a positive number, so programs that use glibc's resolver "
            "send no query, and their DNS lookups fail.",
            "Remove that option from /etc/resolv.conf, and from the network configuration that writes the file.",
        )
    yield from isolated("name_server_silent", _silent, servers, own)
    yield from isolated("name_server_slow", _slow, servers, host.thresholds["name_server_ms"])


def _silent(servers: list[Mapping[str, Any]], own: list[str]) -> Iterator[Finding]:
    silent = [server for server in servers if server["ms"] is None]
    if not silent:
        return
    listed = ", ".join(f"{server['address']} ({server['error']})" for server in silent)
    rest = len(servers) - len(silent)
    ours = [server["address"] for server in silent if server["address"] in own]
    fixes = []
    if ours:
        fixes.append(
            f"{' and '.join(ours)} {'is' if len(ours) == 1 else 'are'} the cluster's own DNS, which Kubespray adds "
            "to the host's resolver configuration. Run k8n.cluster.verify to find out why the cluster DNS is not "
            "responding. If the installation is unfinished, k8n.cluster.deploy continues without it."
        )
    if len(ours) < len(silent):
        what = "the other name servers" if ours else "these name servers"
        fixes.append(f"Start {what}, or configure working ones {_WHERE}.")
    yield warn(
        "name_server_silent",
        f"{len(silent)} of {len(servers)} name servers did not answer: {listed}. "
        + (
            "DNS lookups are delayed until the resolver falls back to a working server."
            if rest
            else "Every DNS lookup waits for these servers and then fails."
        ),
        " ".join(fixes),
    )


def _slow(servers: list[Mapping[str, Any]], limit: float) -> Iterator[Finding]:
    answered = [server for server in servers if server["ms"] is not None]
    if not answered:
        yield Unknown("name_server_slow", "No name server answered.")
        return
    slow = [server for server in answered if server["ms"] > limit]
    if slow:
        listed = ", ".join(f"{server['address']} ({server['ms']:.0f} ms)" for server in slow)
        yield warn(
            "name_server_slow",
            f"A name server took longer than {limit:g} ms to respond: {listed}.",
            f"Configure faster name servers {_WHERE}, or raise name_server_ms in k8n_thresholds.",
        )
