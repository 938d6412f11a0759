# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import socket
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import local
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.local import is_this_machine


@pytest.fixture
def nonlocal_bind(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a fake ip_nonlocal_bind sysctl file, used for both IPv4 and IPv6."""
    switch = tmp_path / "ip_nonlocal_bind"
    switch.write_text("0\n", encoding="ascii")
    monkeypatch.setattr(local, "_NONLOCAL_BIND", {socket.AF_INET: switch, socket.AF_INET6: switch})
    return switch


def test_loopback_addresses_are_detected_as_local(nonlocal_bind: Path) -> None:
    assert is_this_machine("127.0.0.1")
    assert is_this_machine("127.1.2.3")


def test_local_address_is_detected_if_the_ip_nonlocal_bind_sysctl_is_missing(
    nonlocal_bind: Path,
) -> None:
    nonlocal_bind.unlink()
    assert is_this_machine("127.1.2.3")


def test_with_ip_nonlocal_bind_an_address_is_local_only_if_it_is_its_own_source_address(
    nonlocal_bind: Path,
) -> None:
    nonlocal_bind.write_text("1\n", encoding="ascii")
    assert is_this_machine("127.0.0.1")
    # 127.1.2.3 does not count as local, because the kernel would use 127.0.0.1 as the source address to reach it.
    assert not is_this_machine("127.1.2.3")


def test_address_not_assigned_to_this_machine_is_not_local(nonlocal_bind: Path) -> None:
    assert not is_this_machine("198.51.100.77")
    assert not is_this_machine("2001:db8::77")


def test_address_is_not_local_if_the_kernel_does_not_support_its_family(
    nonlocal_bind: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refuse(*args: object) -> socket.socket:
        raise OSError(97, "Address family not supported by protocol")

    monkeypatch.setattr(socket, "socket", refuse)
    assert not is_this_machine("127.0.0.1")
