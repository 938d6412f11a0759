# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run preflight's mirror_check task twice, as deploy does, with a local web server as the offline mirror."""

from __future__ import annotations

import hashlib
import http.server
import json
import sys
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

BODY = b"kubelet"
CHECKSUM = f"sha256:{hashlib.sha256(BODY).hexdigest()}"
REPORT = yaml.safe_load(
    (isolated_ansible.CHECKOUT / "playbooks/__internal/tasks/report.yml").read_text()
)
(TASK,) = [task for task in REPORT if "k8n.cluster.__internal.preflight.mirror_check" in task]


class Mirror(http.server.ThreadingHTTPServer):
    """A web server that returns the same file for every path, and counts the requests."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.fetched = 0


class _Handler(http.server.BaseHTTPRequestHandler):
    server: Mirror

    def do_GET(self) -> None:
        self.server.fetched += 1
        self.send_response(200)
        self.end_headers()
        self.wfile.write(BODY)

    def log_message(self, *_arguments: object) -> None:
        pass


@pytest.fixture
def mirror() -> Iterator[Mirror]:
    with Mirror() as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def check_twice(
    folder: Path,
    mirror: Mirror,
    checksum: str,
    machine: str | None = "x86_64",
    **second: object,
) -> list[dict[str, Any]]:
    """Run the task twice and return both results. `second` overrides download settings for the second run."""
    address = f"http://127.0.0.1:{mirror.server_port}"
    url = {"url": f"{address}/kubelet", "checksum": checksum, "machines": ["x86_64"]}
    downloads = {
        "offline": True, "localhost": False, "validate_certs": True, "files_repo": address, "urls": [url],
        "registry_host": None, "registries": [], "images": [],
    }  # fmt: skip
    variables = {
        "ansible_connection": "local",
        "ansible_python_interpreter": sys.executable,
        "_k8n_probes": "__k8n_probe",
        "__k8n_probe": {"host": {"system": {"machine": machine}}},
        "__k8n_compared": {"hosts": {"cp": {}}},
        "__k8n_wanted": {"run": {"levels": {}, "batch": False}},
    }
    (folder / "home").mkdir()
    (folder / "hosts.yml").write_text(json.dumps({"all": {"hosts": {"cp": variables}}}))
    keep = "{{ __k8n_mirror | to_json }}"
    plays = [
        {
            "hosts": "all",
            "gather_facts": False,
            "vars": {"__k8n_settings": {"downloads": {**downloads, **more}}},
            "tasks": [
                TASK,
                {"ansible.builtin.copy": {"content": keep, "dest": f"{folder}/{number}.json"}},
            ],
        }
        for number, more in enumerate(({}, second))
    ]
    (folder / "site.yml").write_text(json.dumps(plays))
    done = isolated_ansible.ansible(folder, "playbook", "-i", "hosts.yml", "site.yml")
    assert done.returncode == 0, done.stdout
    return [json.loads((folder / f"{number}.json").read_text()) for number in range(2)]


def test_second_mirror_check_does_not_download_a_file_that_the_first_verified(
    mirror: Mirror, tmp_path: Path
) -> None:
    first, second = check_twice(tmp_path, mirror, CHECKSUM)
    assert first["cluster"]["passed"] == ["mirror_file_wrong"]
    assert (second["cluster"], second["hosts"]) == (first["cluster"], {})
    assert mirror.fetched == 1


def test_second_mirror_check_downloads_a_file_again_if_its_checksum_was_wrong(
    mirror: Mirror, tmp_path: Path
) -> None:
    first, second = check_twice(tmp_path, mirror, "sha256:1")
    assert [each["id"] for each in first["cluster"]["problems"]] == ["mirror_file_wrong"]
    assert second["cluster"] == first["cluster"]
    assert mirror.fetched == 2


def test_second_mirror_check_downloads_a_file_again_if_the_download_settings_changed(
    mirror: Mirror, tmp_path: Path
) -> None:
    first, second = check_twice(tmp_path, mirror, CHECKSUM, validate_certs=False)
    assert second["cluster"]["passed"] == first["cluster"]["passed"] == ["mirror_file_wrong"]
    assert mirror.fetched == 2


def test_checks_are_unknown_if_no_host_reports_its_architecture(
    mirror: Mirror, tmp_path: Path
) -> None:
    first, _second = check_twice(tmp_path, mirror, CHECKSUM, machine=None)
    assert first["cluster"]["passed"] == []
    assert {each["reason"] for each in first["cluster"]["unknown"]} == {
        "No host reported its CPU architecture."
    }
