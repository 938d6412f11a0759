# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An API server setting reaches three control plane hosts one at a time."""

from __future__ import annotations

import itertools

from _asked import api, outages
from _cluster import APPLY, PLAN, well
from _kubernetes import kubectl, whole
from _shared import STACKED, stacked

STARTED = "echo $(( $(date +%s) - $(ps -C kube-apiserver -o etimes=) ))"


def test_no_request_fails(closed):
    cluster = whole(stacked(closed))
    hosts = cluster.groups()["kube_control_plane"]
    settings = cluster.directory / "group_vars" / "k8s_cluster" / "zz-timeout.yml"
    settings.write_text("kube_apiserver_request_timeout: 1m7s\n", encoding="utf-8")
    assert "the control plane one host at a time" in well(cluster.run(*PLAN))

    with outages(cluster, hosts[0], api(STACKED[:3])) as failed:
        ran = cluster.run(*APPLY)

    assert "DONE: 1 of 1 steps" in well(ran)
    assert failed == []
    for host in hosts:
        assert "--request-timeout=1m7s" in cluster.said(host, "ps -ww -C kube-apiserver -o args=")
    started = sorted(int(cluster.said(host, STARTED)) for host in hosts)
    assert all(later - earlier > 10 for earlier, later in itertools.pairwise(started)), started
    assert not [each for each in ran.results if "/roles/upgrade/" in each.place]
    assert "server: https://127.0.0.1:6443" in kubectl(
        cluster, "-n kube-system get cm kube-proxy -o yaml"
    )
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))
