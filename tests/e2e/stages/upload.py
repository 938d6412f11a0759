# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A snapshot is encrypted, checked with its private key, and handed to the user's upload command."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

from _cluster import SNAPSHOT, well
from _default import FIRST, HOME


def uploaded_snapshot(cluster):
    # The lab's hosts reach no package server, so the control node gets this machine's age.
    cluster.unpack(
        ["tar", "-c", "-C", Path(shutil.which("age")).parent, "age", "age-keygen"], "age"
    )
    cluster.said(FIRST, f"install {HOME}/age/* /usr/local/bin")
    well(cluster.shell("age-keygen -o right.key && age-keygen -o wrong.key"))

    def snapshot(key):
        given = {
            "k8n_snapshot_dir": "../encrypted",
            "k8n_snapshot_recipients": [cluster.said(FIRST, f"age-keygen -y {HOME}/right.key")],
            "k8n_snapshot_identity": f"../{key}",
            "k8n_snapshot_upload": "cp {file} ../offsite/",
        }
        return cluster.run(*SNAPSHOT, "-e", json.dumps(given))

    ran = snapshot("right.key")
    assert ran.code == 2 and "was not uploaded" in ran.output, ran.output[-3000:]
    well(cluster.shell("mkdir offsite"))
    ran = snapshot("wrong.key")
    assert ran.code == 2 and "Cannot decrypt" in ran.output, ran.output[-3000:]
    well(snapshot("right.key"))
    (copy,) = (cluster.home / "offsite").iterdir()
    listed = well(cluster.shell(f"age -d -i right.key offsite/{copy.name} | tar -tz"))
    assert "etc/kubernetes/ssl/sa.key" in listed
