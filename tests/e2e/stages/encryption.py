# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stages that turn on encryption of Secrets at rest, and restore snapshots from before and after that change."""

from __future__ import annotations

import json

from _cluster import APPLY, ETCDCTL, PLAN, SNAPSHOT, well
from _default import FIRST, SECOND
from _drill import carry_out, follow_advice
from _fixes import printed
from _invariants import verify
from _kubernetes import items, kubectl

from .recovery import lose_the_control_plane_host, newest_copy

OLD = "/root/before-encryption"
KEEP_DATA = (
    "ansible-playbook k8n.cluster.restore -b -K -e k8n_snapshot=latest -e k8n_restore_data=false"
)


def _secrets(cluster):
    return [
        (each["data"], each["metadata"].get("annotations"))
        for each in items(cluster, "secrets -A")
        if not each["metadata"]["name"].startswith(("bootstrap-token", "kubeadm-certs"))
    ]


def encrypt(cluster):
    kubectl(cluster, "create secret generic older --from-literal=word=abc")
    kubectl(cluster, """patch secret older -p '{"immutable": true}'""")
    before = _secrets(cluster)
    well(cluster.run(*SNAPSHOT))
    cluster.said(SECOND, f"cp {newest_copy(cluster)} {OLD}")
    snapshots = cluster.directory / ".k8n/snapshots"
    old = max(snapshots.iterdir())

    cluster.set_variables(kube_encrypt_secret_data=True, event_ttl_duration="2h0m0s")
    planned = well(cluster.run(*PLAN))
    assert [each["settings"] for each in cluster.state_file("plan.json")["steps"]] == [
        ["event_ttl_duration"],
        ["kube_encrypt_secret_data"],
    ]
    assert (
        planned.index("is rolled back") < planned.index("2. Apply") < planned.index("No rollback")
    )
    well(cluster.run(*APPLY))
    cluster.said(FIRST, "grep -q event-ttl=2h /etc/kubernetes/manifests/kube-apiserver.yaml")
    assert _secrets(cluster) == before
    for key in cluster.said(
        FIRST, f"{ETCDCTL} get /registry/secrets/ --prefix --keys-only"
    ).split():
        cluster.said(FIRST, f"{ETCDCTL} get {key} | grep -ac k8s:enc:secretbox")
    newest = max(snapshots.iterdir())
    assert newest_copy(cluster).endswith(newest.name)

    # verify does not examine a snapshot whose name is older than the hosts' record, so use the newest name.
    well(cluster.paste(f"mkdir ../old && cp .k8n/snapshots/{old.name} ../old/{newest.name}"))
    ran, findings = verify(cluster, "-e", "k8n_snapshot_dir=../old k8n_verify_workload=false")
    assert "snapshot_cannot_rebuild" in findings
    assert "encryption key" in ran.output


def old_snapshot_and_saved_key(cluster):
    """Restore from a snapshot that predates the encryption key, using a separately saved copy of the key.

    The test also sets older versions in the restored cluster directory, as if the snapshot predated an upgrade too.
    """
    token = (cluster.directory / "credentials/kube_encrypt_token.creds").read_text().strip()
    kubectl(cluster, "create secret generic newest --from-literal=word=abc")
    lose_the_control_plane_host(cluster, OLD)
    record = {**cluster.recorded(), "versions": {"kubernetes": "1.35.4", "kubespray": "2.31.0"}}
    (cluster.directory / ".k8n/deployed.json").write_text(json.dumps(record))
    cluster.set_variables(kube_version="1.35.4", kube_encrypt_secret_data=True)
    save = "mkdir -p credentials && echo {} > credentials/kube_encrypt_token.creds"
    well(cluster.paste(save.format(token[::-1])))

    refused = cluster.paste(f"{KEEP_DATA} -e k8n_restore_cluster={cluster.called}")
    assert f"set kube_version: {cluster.place.kubernetes}" in refused.output
    assert "kube_encrypt_token.creds" in refused.output
    cluster.said(FIRST, "test ! -e /etc/kubernetes")

    cluster.set_variables(kube_version=cluster.place.kubernetes)
    well(cluster.paste(save.format(token)))
    assert [name for name, _ran in follow_advice(cluster)] == ["restore"]
    assert kubectl(cluster, "get secret newest -o jsonpath={.data.word}") == "YWJj"
    # The state file from the old snapshot does not have the encryption setting, so plan and apply it to record it.
    carry_out(cluster, "ansible-playbook k8n.cluster.plan -b -K")


def old_snapshot_without_the_key(cluster):
    kubectl(cluster, "create secret generic newest")
    lose_the_control_plane_host(cluster, OLD)
    refused = cluster.paste(f"{KEEP_DATA} -e k8n_restore_cluster={cluster.called}")
    cluster.said(FIRST, "test ! -e /etc/kubernetes")
    (fix,) = (each for each in printed(refused.output) if "etcd_data" in each.line)
    carry_out(cluster, fix.line)
    assert kubectl(cluster, "get secrets -o jsonpath={..data.word}/{..name}") == "YWJj/older"
    cluster.said(
        SECOND, "grep -aq /registry/secrets/default/newest /var/lib/etcd/member.before-*/snap/db"
    )
