# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The default cluster is upgraded from its control plane host, while a slow StatefulSet stays available."""

from __future__ import annotations

import _closed
import _default
import _supplied
import pytest
from _cluster import APPLY, PLAN, well
from _default import FIRST, OFFLINE, RELEASE
from _slow import always_served, stateful_set
from _upgrade import OLD, cordoned, versions

# Kubernetes 1.35 has removed it.
GATE = "SizeMemoryBackedVolumes"
SETTING = f"kube_feature_gates: [{GATE}=true]"
# A mock of their siblings, because 1.35 removes no suitable flag or admission plugin.
OTHER_REMOVALS = (
    "kubectl -n kube-system get cm kubeadm-config -o yaml | sed 's/^ *- name: event-ttl/"
    "      - {name: insecure-port, value: x}\\n      - {name: enable-admission-plugins, value: PodSecurityPolicy}\\n&/'"
    " | kubectl replace -f -"
)
API_SERVER = "ps -ww -C kube-apiserver -o args="


@pytest.fixture(scope="module")
def cluster(no_cluster, kubespray, say):
    if why := _closed.lacks(OLD):
        pytest.skip(why)
    if not _default.older_python():
        pytest.skip(f"Kubespray {OLD} needs an older Python on the host: pyenv install 3.12")
    with pytest.MonkeyPatch.context() as patch:
        # A bundle has the images of one release.
        patch.delenv(_supplied.VARIABLE, raising=False)
        with _default.running(say, OLD, SETTING) as deployed, stateful_set(deployed):
            yield deployed


def test_a_removed_gate_is_refused(cluster):
    cluster.supply(RELEASE)
    controller = (
        "ansible-playbook k8n.cluster.controller -e k8n_dir=. -e controller_python=/usr/bin/python3"
    )
    well(cluster.paste(f"{controller} {OFFLINE}"))
    well(cluster.paste("ansible-playbook k8n.cluster.init -e k8n_dir=."))
    cluster.configure(cluster.newest_place, SETTING)

    refused = cluster.run(*PLAN)

    assert refused.code == 2
    assert f"{GATE} (removed in 1.35)" in refused.output
    assert GATE in cluster.said(FIRST, API_SERVER)
    assert versions(cluster) == {f"v{cluster.place.kubernetes}"}


def test_without_it_the_upgrade_keeps_an_endpoint(cluster):
    cluster.configure(cluster.newest_place)
    cluster.said(FIRST, OTHER_REMOVALS)
    assert "removes: none seen. The metric" in well(cluster.run(*PLAN))

    with always_served(cluster):
        output = well(cluster.run(*APPLY))

    assert versions(cluster) == {f"v{cluster.newest_place.kubernetes}"}
    for host in cluster.hosts:
        assert cluster.newest_place.versions()["etcd"] in cluster.said(
            host, "/proc/$(pidof etcd)/exe --version"
        )
    assert GATE not in cluster.said(FIRST, API_SERVER)
    assert not cordoned(cluster)
    assert "--insecure-port, PodSecurityPolicy" in output
    assert "(grace period 400 s)" in output
    assert "PLAN: nothing to do." in well(cluster.run(*PLAN))
