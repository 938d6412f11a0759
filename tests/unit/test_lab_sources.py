# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that the lab images use packages from the mirror in this machine's apt configuration."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

LISTED = """\
http://mirror.example/debian/ bookworm
http://mirror.example/debian/ bookworm
http://mirror.example/debian/ bookworm-updates
http://mirror.example/debian/ bookworm-backports
http://mirror.example/security/ bookworm-security
"""
WRITTEN = """\
deb [signed-by="/usr/share/keyrings/debian-archive-keyring.gpg"] http://mirror.example/debian/ trixie main
deb [signed-by="/usr/share/keyrings/debian-archive-keyring.gpg"] http://mirror.example/debian/ trixie-updates main
deb [signed-by="/usr/share/keyrings/debian-archive-keyring.gpg"] http://mirror.example/security/ trixie-security main
"""


@pytest.mark.parametrize(("listed", "written"), [(LISTED, [WRITTEN]), ("", [])])
def test_apt_sources_for_another_debian_release_use_the_mirror_of_this_machine(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, listed: str, written: list[str]
) -> None:
    monkeypatch.syspath_prepend(str(isolated_ansible.CHECKOUT / "tests" / "lab"))
    import _debian

    apt = tmp_path / "apt-get"
    apt.write_text(f"#!{sys.executable}\nprint({listed!r}, end='')\n")
    apt.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    assert [path.read_text() for path in _debian.sources("trixie", tmp_path)] == written
