# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Workarounds that noxfile.py applies before and after ansible-test."""

from __future__ import annotations

import shutil
import urllib.error
import urllib.request
from pathlib import Path

from _environment import ROOT


def get_pip_without_the_web() -> None:
    """Let ansible-test create its venvs even if it cannot download get-pip.

    ansible-test looks in its cache first, so put a replacement there that uses ensurepip.
    """
    try:
        urllib.request.urlopen("https://ci-files.testing.ansible.com/", timeout=5)
    except urllib.error.HTTPError:
        return  # the server is reachable
    except OSError:
        pass
    else:
        return
    cache = Path.home() / ".ansible" / "test" / "cache"
    cache.mkdir(parents=True, exist_ok=True)
    script = (ROOT / "tests" / "get_pip_shim.py").read_text(encoding="utf-8")
    # The pip versions whose get-pip script ansible-test looks for: 23.1.2 in ansible-core 2.17, 24.2 in 2.18 and 2.19,
    # and 25.2 in 2.20 to 2.22.
    for version in ("23_1_2", "24_2", "25_2"):
        path = cache / f"get_pip_{version}.py"
        if not path.exists():
            path.write_text(script, encoding="utf-8")


def drop_ansible_tests_scratch() -> None:
    """Delete ansible-test's temporary files: antsibull-nox fails when it copies nested temporary directories."""
    shutil.rmtree("tests/output/.tmp", ignore_errors=True)
