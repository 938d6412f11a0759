# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the advice that is printed if the toolchain for building the end-to-end binaries is missing."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.tests.e2e import _programs

NO_GO = (
    "There is no Go toolchain on this machine from 1.24 on, which the cluster's programs are built with. Install one "
    "(go.dev/doc/install, or Debian's golang-go where it is that new) so that `go version` says so."
)
NO_COMPILER = "gcc not found, which runc is built with; `make setup` installs it."


@pytest.mark.parametrize(
    ("programs", "said"),
    [
        ({"gcc": "", "pkg-config": ""}, NO_GO),
        # Debian 12 ships Go 1.19, which is too old.
        ({"go": "go version go1.19.8 linux/amd64", "gcc": "", "pkg-config": ""}, NO_GO),
        ({"go": "go version go1.24.0 linux/amd64", "pkg-config": ""}, NO_COMPILER),
        ({"go": "go version go1.24.0 linux/amd64", "gcc": "", "pkg-config": ""}, None),
        ({"go": "go version go2.0 linux/amd64", "gcc": "", "pkg-config": ""}, None),
    ],
)
def test_missing_gcc_or_missing_or_old_go_is_reported_with_installation_advice(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, programs: dict[str, str], said: str | None
) -> None:
    for name, prints in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\necho '{prints}'\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    assert _programs.missing_toolchain() == said


@pytest.mark.parametrize(
    ("asked", "taken"),
    [
        ("v3.5.23", "v3.5.23"),
        # Kubespray refuses to upgrade an etcd that is older than v3.5.26, so a later patch is chosen.
        ("v3.5.26", "v3.5.33"),
        ("v3.4.9", "v3.4.1"),
        ("v3.7.0", "v3.6.4"),
        ("v2.0.0", "v3.4.1"),
    ],
    ids=["served", "a later patch", "below", "below another minor", "above"],
)
def test_nearest_available_go_module_version_is_used_if_the_requested_one_is_missing(
    monkeypatch: pytest.MonkeyPatch, asked: str, taken: str
) -> None:
    served = ["v3.4.1", "v3.5.11", "v3.5.23", "v3.5.33", "v3.5.36", "v3.6.0-rc.1", "v3.6.4"]

    def go(*argv: str, check: bool = True) -> str:
        if "-versions" in argv:
            return " ".join(["m", *served])
        return "m" if argv[-1].partition("@")[2] in served else ""

    monkeypatch.setattr(_programs, "_go", go)
    assert _programs._served("m", asked) == taken
