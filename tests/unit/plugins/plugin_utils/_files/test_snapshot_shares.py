# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that snapshots do not go below the mount point of a missing share. The mount tables are mocks."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots import shares
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots.options import StoreError


def test_a_share_of_fstab_must_be_mounted_even_if_the_directory_exists(tmp_path, monkeypatch):
    (directory := tmp_path / "my share/prod").mkdir(parents=True)
    line = f"nas:/backup {tmp_path}/my\\040share nfs4 defaults 0 0\n"
    for name, content in (
        ("_CONFIGURED", f"# comment\n{line}"),
        ("_MOUNTED", "/dev/a / ext4 rw 0 0\n"),
    ):
        (tmp_path / name).write_text(content)
        monkeypatch.setattr(shares, name, str(tmp_path / name))
    with pytest.raises(StoreError, match="is not mounted"):
        shares.require_mounted(directory, tmp_path / "cluster")
    (tmp_path / "_MOUNTED").write_text(line)
    shares.require_mounted(directory, tmp_path / "cluster")
    assert shares.is_remote(directory)


def test_no_directory_is_created_in_an_empty_one_until_the_user_does(tmp_path):
    (tmp_path / "mnt").mkdir()
    with pytest.raises(StoreError, match="empty like the mount point") as error:
        shares.require_mounted(tmp_path / "mnt/prod", tmp_path / "cluster")
    # Run the printed fix in a shell, as a user would paste it.
    subprocess.run(str(error.value).rpartition("instead: ")[2], shell=True, check=True)
    shares.require_mounted(tmp_path / "mnt/prod", tmp_path / "cluster")
