# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import stat
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._files import private_file


def test_file_is_written_with_mode_0600_and_replaced_only_if_its_content_differs(
    tmp_path: Path,
) -> None:
    path = tmp_path / "artifacts" / "admin.conf"
    assert private_file.update(path, "a", check_mode=True) == ""
    assert not path.parent.exists()

    assert private_file.update(path, "a", check_mode=False) == ""
    first = path.stat()
    assert stat.S_IMODE(first.st_mode) == 0o600
    assert private_file.update(path, "a", check_mode=False) == "a"
    assert path.stat().st_ino == first.st_ino

    assert private_file.update(path, "b", check_mode=False) == "a"
    assert path.read_text() == "b"
    assert list(path.parent.iterdir()) == [path]


def test_existing_file_that_is_not_valid_utf8_raises_an_error_and_is_not_overwritten(
    tmp_path: Path,
) -> None:
    path = tmp_path / "admin.conf"
    path.write_bytes(b"\xff")
    with pytest.raises(ValueError):
        private_file.update(path, "a", check_mode=False)
    assert path.read_bytes() == b"\xff"
