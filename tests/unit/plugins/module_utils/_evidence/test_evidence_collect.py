# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reading the sources of evidence on a host."""

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.observation import Host
from ansible_collections.k8n.cluster.plugins.module_utils._evidence import collect
from ansible_collections.k8n.cluster.plugins.module_utils._rollback import exits


def test_failed_api_request_is_not_called_a_bug(tmp_path):
    (tmp_path / "admin.conf").touch()
    (tmp_path / "kubectl").write_text("#!/bin/sh\necho connection refused >&2; exit 1")
    (tmp_path / "kubectl").chmod(0o755)
    records = collect.collect(Host({"bin_dir": str(tmp_path), "kube_config_dir": str(tmp_path)}))
    assert [each["line"] for each in records if each["source"] == "the events"] == [
        "the request failed"
    ]


@pytest.mark.parametrize(
    ("status", "kind"),
    [("status 137", "error"), ("status 137 (OOMKilled)", "exit"), ("status 1", "exit")],
)
def test_exit_is_not_conclusive_if_the_container_was_stopped(tmp_path, monkeypatch, status, kind):
    ended = exits.Exit("kube-proxy", "pod", "1", status, log=str(tmp_path / "0.log"))
    monkeypatch.setattr(exits, "of_containers", lambda *_: [ended])
    records = collect.collect(Host({"bin_dir": str(tmp_path), "kube_config_dir": str(tmp_path)}))
    assert [each["kind"] for each in records if each["component"] == "kube-proxy"] == [kind]
