# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fake binaries in place of the cluster's. tests/e2e uses the real ones."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import ask, etcd


@pytest.fixture
def programs(tmp_path, monkeypatch):
    """Return a function that installs shell scripts by name. Each script logs its arguments to the file `ran`."""
    monkeypatch.setattr(ask, "BARE", ["/usr/bin/env", "-i", f"PATH={tmp_path}:/usr/bin:/bin"])
    monkeypatch.setattr(etcd, "login", lambda _env, _certificates: ["--cacert=x"])

    def put(**texts):
        for name, text in texts.items():
            path = tmp_path / name
            path.write_text(f'#!/bin/sh\necho {name} "$@" >> {tmp_path}/ran\n{text}\n')
            path.chmod(0o700)
        return str(tmp_path)

    return put
