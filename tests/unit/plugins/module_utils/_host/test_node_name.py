# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the lookup of a node's name. The DNS server is a mock."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import node_name


@pytest.mark.parametrize(
    ("known", "error", "is_known"),
    [
        ("n1.lab", "NXDOMAIN", True),
        ("n2.lab", "NXDOMAIN", False),
        ("", "no answer within 1 s", None),
    ],
)
def test_the_name_is_tried_with_the_search_domains(tmp_path, monkeypatch, known, error, is_known):
    (tmp_path / "etc").mkdir()
    (tmp_path / "etc/resolv.conf").write_text(
        "search svc.cluster.local lab\nnameserver 10.0.0.53\n"
    )
    monkeypatch.setattr(
        node_name.names, "ask", lambda servers: [{"address": servers[0], "error": None}]
    )
    monkeypatch.setattr(
        node_name, "ask", lambda _server, name, _seconds: None if name == known else error
    )
    assert node_name.collect({"node_name": "n1"}, tmp_path) == {"is_known": is_known}
