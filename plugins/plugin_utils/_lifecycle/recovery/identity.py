# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect CAs, keys and etcd data that Kubespray would recreate while hosts still belong to the existing cluster.

Kubespray creates them anew if it does not find them on the first host of a group: make-ssl-etcd.sh looks for ca-key.pem
there, and kubeadm init for each of its keys. encrypt-at-rest.yml looks for secrets_encryption.yaml on the hosts of the
run. Tokens and leaf certificates are not checked, because they are safe to renew.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.k8n.cluster.plugins.module_utils._host.installed import ENCRYPTION, KEYS
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix

from ..._ansible.settled import Settled
from ..._checks.commands import playbook
from ..._live.installed import Hosts
from ..._text.words import some
from ..messages import Refusal

# Values that a recovery may pass in _k8n_replaces, after the user has confirmed the replacement.
ETCD_CA, ETCD_CLUSTER, KUBERNETES_CA = "etcd_ca", "etcd_cluster", "kubernetes_ca"
ENCRYPTION_KEY = "encryption_key"
# k8n_confirm values for a restore: replace the surviving members' data, or keep data whose encryption key is lost.
ETCD_DATA, UNREADABLE_DATA = "etcd_data", "unreadable_data"


def external(hosts: Hosts, hostvars: Mapping[str, Any]) -> set[str]:
    """The CAs that are managed outside Kubespray."""
    member, server = (Settled(hostvars[group[0]]) for group in (hosts.members, hosts.control_plane))
    found = {
        ETCD_CA: member.get("cert_management", "script") != "script",
        KUBERNETES_CA: boolean(server.get("kube_external_ca_mode", False), strict=False),
    }
    return {name for name, is_external in found.items() if is_external}


def refusal(hosts: Hosts, in_run: Collection[str], allowed: Collection[str] = ()) -> Refusal | None:
    """Return a refusal if a run on the hosts `in_run` would recreate a CA, a key or the etcd cluster.

    `allowed` names the items that may be replaced, or that are managed outside Kubespray.
    """
    found = " ".join(text for kind, text in _replaced(hosts, in_run) if kind not in allowed)
    if found and hosts.established:
        return (
            f"{found} These hosts still belong to the existing cluster: {some(hosts.established)}.",
            Fix(
                "If those hosts belong to another cluster, remove them from the inventory. If the existing cluster "
                "and its data are no longer needed, run k8n.cluster.reset first.",
                [playbook("verify", purpose="To see how to recover the cluster")],
            ),
        )
    if found and (silent := [host for host in hosts.core if not hosts.found.get(host)]):
        return (
            f"{found} Cannot inspect {some(silent)}, which may belong to an existing cluster.",
            Fix("Make all control plane and etcd hosts reachable.", [playbook("preflight")]),
        )
    return None


def uninspected(
    hosts: Hosts, results: Mapping[str, Any], allowed: Collection[str]
) -> Refusal | None:
    """Return a refusal if the probe failed on a reachable host on which Kubespray looks for a CA.

    That host may have been reinstalled without Python. Kubespray would install Python, find no CA and create one.
    `results` has the restore_probe results of the hosts of the run.
    """
    holders = {KUBERNETES_CA: hosts.control_plane[0]}
    if not hosts.by_kubeadm:
        holders[ETCD_CA] = hosts.members[0]
    failed = [
        host
        for host in dict.fromkeys(host for kind, host in holders.items() if kind not in allowed)
        if isinstance(result := results.get(host), Mapping)
        and result.get("failed")
        and not result.get("unreachable")
    ]
    if not (failed and hosts.established):
        return None
    return (
        f"Cannot inspect {some(failed)}. If the cluster's CA is missing there, Kubespray would create a new one. These "
        f"hosts belong to the existing cluster: {some(hosts.established)}.",
        Fix(
            "Correct the error of the failed task above, then run the playbook again.",
            [playbook("prepare", purpose="If Python is missing")],
        ),
    )


def _replaced(hosts: Hosts, in_run: Collection[str]) -> Iterator[tuple[str, str]]:
    if not hosts.by_kubeadm:
        yield from _of_etcd(hosts, in_run)
    name = hosts.control_plane[0]
    first = hosts.found.get(name)
    if first and name in in_run and not first.kubeadm_ran:
        if missing := [key for key in KEYS if key not in first.key_files]:
            yield KUBERNETES_CA, f"kubeadm would create new keys on {name}: {', '.join(missing)}."
        if hosts.by_kubeadm and not first.etcd_data:
            yield ETCD_CLUSTER, f"kubeadm would start an empty etcd on {name}."
    servers = {host: each for host in hosts.control_plane if (each := hosts.found.get(host))}
    configured = [host for host in servers if host in in_run]
    if (
        configured
        and any(each.encryption_keys is not None for each in servers.values())
        and not any(
            ENCRYPTION in servers[host].key_files or servers[host].encryption_keys
            for host in configured
        )
    ):
        yield (
            ENCRYPTION_KEY,
            f"Kubespray could create a new key for Secrets: {ENCRYPTION} is missing on {some(configured)}.",
        )


def _of_etcd(hosts: Hosts, in_run: Collection[str]) -> Iterator[tuple[str, str]]:
    name = hosts.members[0]
    if first := hosts.found.get(name):
        others = [
            host
            for host, each in hosts.found.items()
            if each and each.etcd_data and each.has_other_ca("etcd", first)
        ]
        if "ca-key.pem" not in first.key_files:
            yield (
                ETCD_CA,
                f"Kubespray would create a new etcd CA, because {name} has no ca-key.pem.",
            )
        elif others:
            yield (
                ETCD_CA,
                f"Kubespray would overwrite the etcd CA on {some(others)} with that of {name}.",
            )
    empty = [
        host
        for host in hosts.members
        if host in in_run and (each := hosts.found.get(host)) and not each.etcd_data
    ]
    if empty and not hosts.having("etcd_leader", hosts.survivors):
        yield ETCD_CLUSTER, f"Kubespray would start an empty etcd cluster on {some(empty)}."
