# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test which external destinations verify's test pods try to reach. The DNS resolver is a mock."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._workload import egress


@pytest.mark.parametrize("server", ["127.0.0.53", "192.0.2.53"])
def test_egress_test_targets_the_image_registry_with_a_local_or_remote_resolver(
    tmp_path, monkeypatch, server
):
    (tmp_path / "resolv.conf").write_text(f"nameserver {server}")
    (tmp_path / "kubelet-config.yaml").write_text(
        f"clusterDNS:\n- 169.254.25.10\nresolvConf: {tmp_path}/resolv.conf\n"
    )
    monkeypatch.setattr(egress, "ask", lambda *_given: None)
    monkeypatch.setattr(egress.socket, "gethostbyname", lambda _name: "192.0.2.80")
    names = [each.name for each in egress._destinations("a.test/pause:1", str(tmp_path))]
    assert names[-2:] == ["the name a.test", "the registry a.test:443"]
