# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every entry point has every protection, and no output has a secret."""

from __future__ import annotations

import base64
import json
import re
import tarfile
from contextlib import contextmanager

from _cluster import ADOPT, DEPLOY, SNAPSHOT, well
from _default import FIRST, PASSWORD
from _kubernetes import items

from .rollback import assert_unchanged, changed_hosts, configuration, last_screen

RECORD = ".k8n/deployed.json"
# The entry points that make a cluster match its inventory, and the other playbooks that change hosts or state.
CONVERGING = [
    "site.yml",
    *(f"k8n.cluster.{name}" for name in ("up", "deploy", "converge", "apply")),
]
CHANGING = [
    *CONVERGING,
    *(f"k8n.cluster.{name}" for name in ("kubespray", "adopt", "prepare", "maintain", "renew")),
    "k8n.cluster.reset -e k8n_reset=prod",
    "k8n.cluster.restore -e k8n_snapshot=latest -e k8n_restore_cluster=prod",
]
PLANTED = "planted-in-the-vault"


def _unprotected(cluster, commands, reason, *options):
    """Return the output of each command that was not refused for this reason, or that has changed something."""
    runs = {
        each: cluster.run("ansible-playbook", *each.split(), "-b", *options) for each in commands
    }
    return {
        each: ran.output[-2000:]
        for each, ran in runs.items()
        if ran.code != 2 or not re.search(reason, ran.output) or ran.kubespray_began()
    }


@contextmanager
def _locked(cluster):
    lease = "/tmp/k8n-lock.0123456789ab"
    renew = f"while sleep 0.5; do echo $(date +%s) a colleague > {lease}.new; mv {lease}.new {lease}; done"
    cluster.said(FIRST, f"echo '{renew}' > /run/renew && systemd-run --unit renew sh /run/renew")
    try:
        yield
    finally:
        cluster.said(FIRST, f"systemctl stop renew; rm -f {lease}*")


def every_entry_point(cluster):
    before, found = configuration(cluster), {}
    with _locked(cluster):
        found["lock"] = _unprotected(cluster, CHANGING, "The cluster is locked by a colleague")

    cluster.set_variables(kubelet_cpu_manager_policy="static")
    found["review"] = _unprotected(
        cluster,
        [*CONVERGING, "k8n.cluster.kubespray"],
        "No saved plan, and no terminal|without a rollback: kubelet_cpu_manager_policy",
        *("-e", "k8n_auto_approve=true"),
    )
    cluster.set_variables(kubelet_cpu_manager_policy=None)

    (cluster.home / "hardening.yml").write_text("kubernetes_audit: true\n")
    well(cluster.run(*ADOPT, "-e", "@../hardening.yml"))
    found["missing option"] = _unprotected(
        cluster,
        [*CONVERGING, "k8n.cluster.kubespray"],
        "set in -e @hardening.yml, which this run lacks",
        *("-e", "k8n_auto_approve=true"),
    )
    well(cluster.run(*ADOPT))
    well(cluster.run(*SNAPSHOT))
    assert found == {"lock": {}, "review": {}, "missing option": {}}
    assert_unchanged(cluster, before)


def two_clusters_stay_apart(cluster, record, snapshots):
    """The hosts now have another cluster than the one of `record` and `snapshots`, at the same addresses."""
    before, path = configuration(cluster), cluster.directory / RECORD
    own = path.read_text()
    path.write_text(record)
    found = _unprotected(cluster, [*CHANGING, "k8n.cluster.verify"], "belong to another cluster")
    assert (found, path.read_text()) == ({}, record)
    path.write_text(own)
    well(cluster.run(*SNAPSHOT, "-e", "k8n_snapshots_kept=1"))
    assert all(each.exists() for each in snapshots)
    assert_unchanged(cluster, before)


def site_with_a_bad_secret(cluster):
    """site.yml rolls a bad setting back at the first host. The value is from the vault, and the kubelet prints it."""
    before, vault = configuration(cluster), "group_vars/kube_node.yml"
    # The lab may need failCgroupV1, which this variable would otherwise drop.
    arguments = {"failCgroupV1": False, "tlsMinVersion": PLANTED}
    setting = json.dumps({"kubelet_config_extra_args": arguments})
    opened = "--vault-password-file ../vault-password"
    well(
        cluster.paste(
            f"echo word > ../vault-password; echo '{setting}' | ansible-vault encrypt {opened} --output {vault}"
        )
    )
    ran = cluster.run(*DEPLOY, "-e", "k8n_auto_approve=true", *opened.split())
    well(cluster.run("ansible-playbook", "k8n.cluster.support", *opened.split()))
    (cluster.directory / vault).unlink()
    assert ran.code == 2, ran.output[-5000:]
    assert "ROLLED BACK." in last_screen(ran), ran.output[-5000:]
    assert len(changed_hosts(ran)) == 1
    assert_unchanged(cluster, before)

    secrets, outputs = _secrets(cluster), _outputs(cluster)
    assert {"run-1.txt", "settings.json", "hosts.json"} <= {
        name.rpartition("/")[2] for name in outputs
    }
    leaks = [
        (name, kind)
        for name, text in outputs.items()
        for kind, pattern in secrets.items()
        if re.search(pattern, text)
    ]
    assert leaks == []


def _secrets(cluster):
    """Map a name of each planted secret, and of each of the cluster's own, to a regular expression for it."""
    found = {"planted": PLANTED, "sudo password": PASSWORD}
    tokens = items(
        cluster, "secrets -n kube-system --field-selector type=bootstrap.kubernetes.io/token"
    )
    assert tokens
    for each in tokens:
        found[each["metadata"]["name"]] = base64.b64decode(each["data"]["token-secret"]).decode()
    for path in (
        "/etc/kubernetes/ssl/ca.key",
        "/etc/kubernetes/ssl/sa.key",
        "/etc/ssl/etcd/ssl/ca-key.pem",
    ):
        found[path] = cluster.said(FIRST, f"sed -n 4p {path}")
    key = cluster.said(FIRST, "grep client-key-data /etc/kubernetes/admin.conf")
    found["admin.conf"] = key.split()[1][100:160]
    for path in cluster.directory.glob("credentials/*.creds"):
        found[path.name] = path.read_text().split()[0]
    patterns = {name: f"(?i){re.escape(value)}" for name, value in found.items()}
    # The certificate key is stored nowhere.
    return {**patterns, "certificate key": r"(?is)certificate.key.{0,200}?\b[0-9a-f]{64}\b"}


def _outputs(cluster):
    """Return the text of every screen, log, report and support bundle, and of every file that git would take."""
    listed = cluster.paste("git init -q . && git ls-files -o --exclude-standard; rm -rf .git")
    paths = [
        *cluster.folder.glob("run-*.txt"),
        *cluster.directory.glob("logs/*"),
        *cluster.directory.glob("reports/*"),
        *(cluster.directory / name for name in well(listed).splitlines()),
    ]
    found = {str(path): path.read_text(errors="replace") for path in paths}
    (bundle,) = cluster.directory.glob("reports/*.tar.gz")
    with tarfile.open(bundle) as tar:
        for each in filter(tarfile.TarInfo.isfile, tar):
            found[each.name] = tar.extractfile(each).read().decode(errors="replace")
    return found
