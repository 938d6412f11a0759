# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the certificate renewal steps, using the recorded expiry dates of a real cluster."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed.model import Cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model, text
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._lifecycle.step_commands import (
    commands,
)
from recorded_cluster import (
    DRAIN,
    HEAD,
    HOSTS,
    NEW,
    NOW,
    RECORDED,
    cluster,
    planned,
    record,
    with_worker,
)

DAY = 86400
KUBELET = "/var/lib/kubelet/pki/kubelet.crt"


def after(days: int, **found: Any) -> Cluster:
    """Return the recorded cluster `days` later. `found` is passed to cluster()."""
    return replace(cluster(**found), now=NOW + days * DAY)


def certificate(host: str, path: str, days: int) -> dict[str, Any]:
    """Return a host's probe result whose first certificate expires `days` after the recording."""
    said = json.loads(json.dumps(RECORDED["whole"][host]))
    said["certificates"]["first"].insert(0, {"path": path, "not_after": NOW + days * DAY})
    return {host: said}


def test_kubeadm_and_kubelet_certificates_are_renewed_a_month_before_expiry(tmp_path: Path) -> None:
    assert planned(after(300)).steps == ()
    # Leave out kubelet-client-current.pem, which only the kubelet itself renews.
    found = json.loads(
        json.dumps(RECORDED["whole"]).replace("kubelet-client-current.pem", "ca.pem")
    )
    for said in found.values():
        said["certificates"]["first"] = [
            each for each in said["certificates"]["first"]
            if not each["path"].endswith(("ca.pem", "kubelet.conf"))
        ]  # fmt: skip
    made = planned(after(340, found=found))
    assert made.refused == ()
    (step,) = made.steps
    hosts = ", ".join(HOSTS)
    assert list(text.lines(made, {step.kind: 61}))[:7] == [
        "PLAN: 1 step. Nothing was changed.",
        f"\n1. Renew the certificates of Kubernetes on {hosts}",
        "   k8n.cluster.renew",
        "   An etcd snapshot is taken first.",
        f"   The control plane of {HEAD} restarts, with a few seconds of API downtime, because there is only one API "
        "server. Pods keep running.",
        f"   The kubelet restarts on {hosts}. Its pods keep running.",
        "   The last step of this kind took 1:01.",
    ]
    assert commands(step, [], tmp_path) == [
        ["k8n.cluster.snapshot", "--limit", HEAD],
        ["k8n.cluster.renew"],
        ["k8n.cluster.verify", "-e", '{"k8n_verify_after_step": true}'],
    ]
    (tmp_path / "artifacts").mkdir()
    (tmp_path / "artifacts" / "admin.conf").touch()
    assert commands(step, [], tmp_path)[-1][3:] == ["-e", '{"k8n_fetch_kubeconfig": true}']


def test_etcd_certificates_are_renewed_by_kubespray_after_a_snapshot(tmp_path: Path) -> None:
    found = certificate(HEAD, f"/etc/ssl/etcd/ssl/member-{HEAD}.pem", 20)
    (step,) = planned(after(0, found=found)).steps
    assert step.title == f"Renew the certificates of etcd on {HEAD}"
    assert commands(step, [], tmp_path) == [
        ["k8n.cluster.snapshot"],
        ["k8n.cluster.deploy", "-e", '{"force_etcd_cert_refresh": true}'],
    ]


@pytest.mark.parametrize(
    ("path", "fix"),
    [
        ("/etc/kubernetes/ssl/ca.crt", "Rotate the CA"),
        ("/var/lib/kubelet/pki/kubelet-client-current.pem", "The kubelet should have rotated"),
    ],
)
def test_expiring_ca_or_kubelet_client_certificate_is_reported_instead_of_renewed(
    path: str, fix: str
) -> None:
    made = planned(after(0, found=certificate(HEAD, path, 20)))
    assert made.steps == ()
    ((said, what_to_do),) = made.refused
    assert said.startswith(f"{HEAD}: Certificates expire within 30 days: {path} on ")
    assert what_to_do.startswith(fix)


def test_renewal_comes_after_adding_and_before_removing_workers() -> None:
    """Adding must come first: verify runs after each step, and fails while an inventory host is not yet a node."""
    other = "node-10-107-32-98"
    found = {
        **with_worker(),
        other: {"etcd": None, "kubernetes": None},
        **certificate(HOSTS[0], KUBELET, 20),
    }
    made = planned(cluster([*HOSTS, other], found), {NEW: DRAIN}, known=record(NEW))
    assert [step.what for step in made.steps] == ["add", "renew", "remove"]


def test_no_host_is_added_while_a_certificate_is_expired() -> None:
    """The plan is refused, because the verify run after adding the host would fail on the expired certificate."""
    found = certificate(HEAD, "/etc/kubernetes/ssl/front-proxy-client.crt", -1)
    made = planned(cluster([*HOSTS, NEW], found))
    assert made.steps == ()
    ((said, fix),) = made.refused
    assert said.startswith(
        f"{HEAD}: Certificates have expired: /etc/kubernetes/ssl/front-proxy-client"
    )
    assert fix.endswith("Run on the control node:\n  ansible-playbook k8n.cluster.renew -b")
    (step,) = planned(cluster(found=found)).steps
    assert step.what == "renew"


def test_resumed_renewal_skips_finished_hosts() -> None:
    both = {**certificate(HOSTS[0], KUBELET, 20), **certificate(HOSTS[1], KUBELET, 20)}
    saved, now = (
        planned(cluster(found=found)) for found in (both, certificate(HOSTS[1], KUBELET, 20))
    )
    assert now.remainder_of(model.read(saved.text())) == now
    assert saved.remainder_of(now) is None
