# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the logic of examples/pull-requests/cluster.sh. ansible-playbook is a mock; tests/e2e runs the real one."""

from __future__ import annotations

import os
import shutil
import subprocess

import pytest
from ansible_collections.k8n.cluster.tests.unit.isolated_ansible import CHECKOUT

EXAMPLE = CHECKOUT / "examples/pull-requests"
PLAYBOOK = """#!/bin/sh
name=${1#k8n.cluster.}; echo "$name $(cat .k8n/plan.json 2> /dev/null)" >> ../../calls
case $name in
    plan) mkdir -p reports; echo reviewed | tee .k8n/plan.json > reports/plan.md ;;
    apply) echo changed > .k8n/settings.json ;;
esac
[ "$name" != "$FAILS" ] || exit 2
"""


@pytest.fixture
def job(tmp_path):
    prod = tmp_path / "clone/prod"
    files = {
        ".k8n/.gitignore": "*\n!settings.json\n!.gitignore\n",
        "group_vars/all/backup.yml": "k8n_snapshot_upload: cp {file} /backup\n",
        "activate": f"PATH={tmp_path}:$PATH\n",
        "../../ansible-playbook": PLAYBOOK,
    }
    for name, text in files.items():
        (prod / name).parent.mkdir(parents=True, exist_ok=True)
        (prod / name).write_text(text)
    (tmp_path / "ansible-playbook").chmod(0o755)
    shutil.copy(EXAMPLE / "cluster.sh", prod)
    identity = {
        f"GIT_{who}_{what}": "test" for who in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")
    }

    def run(line, fails=""):
        environment = {**os.environ, **identity, "FAILS": fails}
        return subprocess.run(
            # The lines are shell commands, as in a CI job.
            line,
            shell=True,
            cwd=prod.parent,
            env=environment,
            check=False,
        ).returncode

    push = "git init -q --bare ../origin && git remote add origin ../origin && git push -qu origin main"
    assert run(f"git init -qb main && git add -A && git commit -qm first && {push}") == 0
    return run


@pytest.mark.parametrize(("fails", "status", "calls"), [("", 0, 4), ("apply", 2, 3)])
def test_a_merge_applies_the_reviewed_plan_and_pushes_the_state(
    job, tmp_path, fails, status, calls
):
    assert job("prod/cluster.sh plan '../the review'") == 0
    (tmp_path / "clone/prod/.k8n/plan.json").write_text("never reviewed")
    assert job("prod/cluster.sh apply '../the review'", fails) == status
    expected = ["plan ", "snapshot reviewed", "apply reviewed", "snapshot reviewed"]
    assert (tmp_path / "calls").read_text().splitlines() == expected[:calls]
    assert job("git -C ../origin show main:prod/.k8n/settings.json") == 0


def test_a_failed_snapshot_fails_the_daily_job_but_does_not_stop_the_renewal(job, tmp_path):
    assert job("prod/cluster.sh daily", "snapshot") == 2
    assert (tmp_path / "calls").read_text().split() == ["snapshot", "renew", "verify"]


def test_no_snapshot_is_taken_that_would_vanish_with_the_job(job, tmp_path):
    assert job("rm prod/group_vars/all/backup.yml; prod/cluster.sh daily") == 78
    assert not (tmp_path / "calls").exists()


@pytest.mark.skipif(not shutil.which("actionlint"), reason="actionlint is not installed")
def test_the_workflow_passes_actionlint():
    assert subprocess.run(["actionlint", EXAMPLE / "cluster.yml"], check=False).returncode == 0
