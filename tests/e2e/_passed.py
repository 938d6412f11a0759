# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A pytest plugin that records which tests have passed on the current source code.

With --resume it skips those tests, and at the end it lists the tests that have not passed yet.
"""

from __future__ import annotations

import hashlib
import json
import subprocess

import pytest

SOURCE = ("meta", "playbooks", "plugins", "roles", "tests/demo", "tests/e2e", "tests/lab", ":!*.md")


def source_digest(root):
    listed = subprocess.check_output(
        ["git", "ls-files", "-coz", "--exclude-standard", *SOURCE], cwd=root, text=True
    )
    digest = hashlib.sha256()
    for name in sorted(listed.split("\0")):
        if (root / name).is_file():
            digest.update(name.encode() + (root / name).read_bytes())
    return digest.hexdigest()


class Record:
    """Tracks passed tests in a JSON file, which maps each test to the hash of the source code it last passed on."""

    def __init__(self, path, source, resume):
        self._path, self._source, self._resume = path, source, resume
        self._passed = json.loads(path.read_text()) if path.exists() else {}
        self._selected = []

    def _open(self):
        return [item for item in self._selected if self._passed.get(item.nodeid) != self._source]

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, config, items):
        """With --resume, deselect the tests that have already passed.

        A test that uses the `life` fixture can run alone, from a checkpoint. Other tests depend on each other, so if
        one of them has not passed, its whole file runs again.
        """
        self._selected = [*items]
        if self._resume:
            left = self._open()
            files = {item.path for item in left if "life" not in item.fixturenames}
            items[:] = [item for item in items if item in left or item.path in files]
            config.hook.pytest_deselected(
                items=[item for item in self._selected if item not in items]
            )

    def pytest_runtest_logreport(self, report):
        if report.when == "call" or report.failed:
            self._passed[report.nodeid] = self._source if report.passed else ""
            new = self._path.with_suffix(".new")
            new.parent.mkdir(parents=True, exist_ok=True)
            new.write_text(json.dumps(self._passed, indent=1))
            new.replace(self._path)

    def pytest_sessionfinish(self, session, exitstatus):
        if exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and self._selected:
            session.exitstatus = pytest.ExitCode.OK

    def pytest_terminal_summary(self, terminalreporter):
        if left := self._open():
            terminalreporter.section("not passed on this source")
            terminalreporter.line("\n".join(item.nodeid for item in left))
