# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The test mount in containerd's directory. tests/integration/faults has a host on which it fails."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import image_store


@pytest.mark.parametrize(
    ("codes", "expected"), [([0], ""), ([32, 0], "the kernel refuses it"), ([1, 1], None)]
)
def test_file_system_is_blamed_only_if_the_mount_works_on_tmpfs(
    monkeypatch, tmp_path, codes, expected
):
    answers = iter(codes)
    monkeypatch.setattr(image_store, "_SUITABLE", ())
    monkeypatch.setattr(image_store, "run", lambda *_given: {"rc": next(answers)})
    error = image_store.collect({"overlay_directory": str(tmp_path / "containerd")})["error"]
    assert (error and error[: len(expected)]) == expected
    assert [*tmp_path.iterdir()] == []
