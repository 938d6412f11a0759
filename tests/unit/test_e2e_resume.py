# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that `make e2e-all` resumes by stage, and repeats everything after a source change."""

from __future__ import annotations

import subprocess
import sys

from ansible_collections.k8n.cluster.tests.e2e import _passed

CONFTEST = """
import pathlib, runpy, pytest
def pytest_configure(config):
    record = runpy.run_path({!r})["Record"]
    config.pluginmanager.register(record(pathlib.Path("record"), open("source").read(), True))
@pytest.fixture
def life(): pass
"""


def test_resumed_e2e_run_skips_passed_tests_unless_the_source_has_changed(tmp_path):
    (tmp_path / "conftest.py").write_text(CONFTEST.format(_passed.__file__))
    for name, fixture in (("stages", "life"), ("variant", "")):
        (tmp_path / f"test_{name}.py").write_text(
            f"def test_a({fixture}): pass\ndef test_b({fixture}): open('fixed')"
        )

    def run(source):
        (tmp_path / "source").write_text(source)
        return subprocess.run(
            [sys.executable, "-m", "pytest", "-q"],
            cwd=tmp_path,
            capture_output=True,
            text=True,
            check=False,
        )

    assert "=\ntest_stages.py::test_b\ntest_variant.py::test_b\n=" in run("1").stdout
    (tmp_path / "fixed").touch()
    assert "3 passed, 1 deselected" in run("1").stdout
    assert run("1").returncode == 0
    assert "4 passed" in run("2").stdout
