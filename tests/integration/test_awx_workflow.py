# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create the workflow of docs/large-sites.md with AWX's real modules against a mock AWX server."""

from __future__ import annotations

import json
import re
import sys
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, ClassVar
from urllib.parse import parse_qsl, urlsplit

import pytest
from conftest import ROOT, run

INVENTORY = """\
[kube_control_plane]
cp
[etcd]
cp
[kube_node]
n1
n2
"""


class Awx(BaseHTTPRequestHandler):
    """The part of the AWX API that the modules use: each path holds a list, which a query can filter."""

    lists: ClassVar[dict[str, list[dict[str, Any]]]]

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        query = dict(parse_qsl(url.query))
        found = [
            item
            for item in self.lists.get(url.path, [])
            if all(str(item.get(name)) == value for name, value in query.items())
        ]
        self._answer(200, {"count": len(found), "next": None, "results": found})

    def do_POST(self) -> None:
        item = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        items = self.lists.setdefault(urlsplit(self.path).path, [])
        if "id" in item:  # a POST with an id links an existing object
            items.append(item)
            self.send_response(204)
            self.end_headers()
            return
        number = sum(map(len, self.lists.values())) + 1
        items.append({**item, "id": number, "url": f"{self.path}{number}/"})
        self._answer(201, items[-1])

    def _answer(self, status: int, data: object) -> None:
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(data).encode())

    def log_message(self, *_arguments: object) -> None:
        """Suppress the request log."""


@pytest.fixture
def awx() -> Iterator[str]:
    """The URL of a mock AWX server that has an inventory and the job templates "preflight" and "merge"."""
    there = {
        "organizations": ["Default"], "inventories": ["prod"], "unified_job_templates": ["preflight", "merge"]
    }  # fmt: skip
    Awx.lists = {
        f"/api/v2/{path}/": [{"id": number, "name": name} for number, name in enumerate(names, 1)]
        for path, names in there.items()
    }
    server = ThreadingHTTPServer(("127.0.0.1", 0), Awx)
    threading.Thread(target=server.serve_forever).start()
    yield f"http://127.0.0.1:{server.server_port}"
    server.shutdown()
    server.server_close()


@pytest.mark.skipif(
    not any(Path(folder, "ansible_collections/awx/awx").is_dir() for folder in sys.path),
    reason="it takes the collection awx.awx, which the package ansible has up to version 13",
)
def test_awx_workflow_has_one_job_per_batch_followed_by_a_job_that_merges_the_reports(
    awx: str, tmp_path: Path
) -> None:
    [play] = re.findall(
        r"^```yaml\n(- name: Run preflight as.+?)^```", (ROOT / "docs/large-sites.md").read_text(), re.M | re.S
    )  # fmt: skip
    (tmp_path / "site.yml").write_text(play.replace("/srv/", f"{tmp_path}/"))
    (tmp_path / "hosts").write_text(INVENTORY)
    env = {"CONTROLLER_HOST": awx, "CONTROLLER_OAUTH_TOKEN": "any", "no_proxy": "*"}
    ran = run("ansible-playbook", "-i", "hosts", "site.yml", cwd=tmp_path, env=env)
    assert ran.code == 0, ran.output

    path = "/api/v2/workflow_job_template_nodes/"
    merge, first, second = Awx.lists[path]
    assert merge["all_parents_must_converge"] is True
    assert (first["identifier"], first["limit"]) == ("batch 1", "cp")
    assert (second["identifier"], second["limit"]) == ("batch 2", "n1,n2")
    assert second["extra_data"] == {"k8n_batch": True, "k8n_report_dir": f"{tmp_path}/batches/2"}
    for batch in (first, second):
        assert Awx.lists[f"{path}{batch['id']}/always_nodes/"] == [{"id": merge["id"]}]
