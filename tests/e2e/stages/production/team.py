# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A team changes the production cluster by pull requests, and its members get their own access."""

from __future__ import annotations

import shutil

from _cluster import ROOT, well
from _kubernetes import items, settles
from _production import WORKER, documented

from .cluster import as_client, assert_knows_the_last_upload

GIT = "git -c user.name=test -c user.email=test@example.org"


def personal_kubeconfig(cluster):
    issue, revoke = documented("role=edit"), documented("revoke=true")
    path = cluster.directory / "artifacts/users/dev@example.org.conf"
    for line, error in (
        (issue.replace("=edit", "=editor"), "no ClusterRole"),
        (revoke, "no role to revoke"),
    ):
        ran = cluster.paste(line)
        assert ran.code == 2 and error in ran.output, ran.output
    assert not path.exists()

    output = well(cluster.paste(f"{issue} -vvv"))
    assert "PRIVATE KEY" not in output and path.stat().st_mode & 0o777 == 0o600
    assert f"server: https://{cluster.api_address}:6443" in path.read_text()
    assert as_client(cluster, path, "get", "--raw", "/api/v1/pods").returncode == 0
    assert "Forbidden" in as_client(cluster, path, "get", "--raw", "/api/v1/nodes").stderr
    assert not [
        each for each in items(cluster, "csr") if each["metadata"]["name"].startswith("k8n")
    ]

    well(cluster.paste(revoke))
    assert settles(
        lambda: "Forbidden" in as_client(cluster, path, "get", "--raw", "/api/v1/pods").stderr, 10
    )


def pull_requests(cluster):
    """Two pull requests are planned in a second clone. The first is merged, which makes the second plan stale."""
    repository, clone, origin = (
        cluster.directory.parent,
        cluster.state / "clone",
        cluster.state / "origin.git",
    )
    shutil.copy(ROOT / "examples/pull-requests/cluster.sh", cluster.directory)
    (repository / "shared.yml").write_text("---\n")

    def shell(line, directory=clone):
        # Like a CI job, start without the first directory's activate script.
        return cluster.run("sh", "-ec", f"unset ANSIBLE_CONFIG; {line}", cwd=directory)

    well(shell(documented("ln -s"), repository))
    commit = f"git add -A && {GIT} commit -qm change"
    well(shell(f"git init -qb main && {commit} && git clone -q --bare . {origin}", repository))
    well(shell(f"git clone -q {origin} {clone}", repository))
    well(shell("git config user.name test && git config user.email test@example.org"))
    well(shell("prod/cluster.sh setup"))
    assert well(shell("git status --porcelain")) == ""

    branches = {
        "first": "echo 'kubelet_max_pods: 99' > shared.yml",
        "second": "echo 'kubelet_logfiles_max_nr: 7' > prod/group_vars/all/logs.yml",
    }
    for branch, edit in branches.items():
        well(shell(f"git switch -qc {branch} main && {edit} && {commit}"))
        assert "not compared" not in well(shell(f"prod/cluster.sh plan ../{branch}"))
    assert "kubelet_max_pods: default 110 -> 99" in (cluster.state / "first/plan.md").read_text()

    well(
        shell(
            "git switch -q main && git merge -q first && git push -q && prod/cluster.sh apply ../first"
        )
    )
    (node,) = items(cluster, f"nodes -l kubernetes.io/hostname={WORKER}")
    assert node["status"]["capacity"]["pods"] == "99"
    assert well(shell("git status --porcelain")) == ""
    well(shell(f"git pull -q {origin} main", repository))

    stale = shell("git merge -q --no-edit second && prod/cluster.sh apply ../second")
    assert stale.code == 2 and "out of date" in stale.output, stale.output
    assert "containerLogMaxFiles: 5" in cluster.said(
        WORKER, "sudo cat /etc/kubernetes/kubelet-config.yaml"
    )

    uploads = len([*cluster.offsite.iterdir()])
    well(shell("git reset -q --hard origin/main && prod/cluster.sh daily"))
    assert len([*cluster.offsite.iterdir()]) == uploads + 1
    # The first directory learns of that snapshot from the hosts.
    assert_knows_the_last_upload(cluster)
    well(cluster.paste("ansible-playbook k8n.cluster.snapshot -b"))
