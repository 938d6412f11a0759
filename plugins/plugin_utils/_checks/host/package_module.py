# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check that Ansible's apt module can run. For dnf, see dnf_python in prerequisites.py."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible.module_utils.basic import _PY_MIN
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    block,
    on_host,
    warn,
)

from ..._kubespray.settings.prerequisites import MODULE_PYTHON
from ..._text.versions import version
from ..model import Check, Finding, Host, Skipped, Stage
from . import refusals

_ID = "apt_unusable"
CHECKS = (Check(_ID, "Ansible's apt module can run", "warn", Stage.SOFTWARE, escalates=True),)
USES = ("packages",)
_DEFAULT_PYTHON = "sed -n 's/^default-version = //p' /usr/share/python3/debian_defaults"


def judge(found: Mapping[str, Any], host: Host) -> Iterator[Finding]:
    """Report why Ansible's apt module would fail. `found` is the data from module_utils/_host/package_module.py."""
    dpkg, error, python = found["packages"] or {}, found["error"], found["python"]
    # Only warn on a deployed node, because many day-2 changes run no package task.
    report = block if refusals.runs(found["kubeadm"], host) else warn
    if not found["apt"]:
        yield Skipped(_ID, "The host has no apt.")
    elif dpkg.get("users") or dpkg.get("broken") or dpkg.get("interrupted"):
        yield Skipped(_ID, "A package installation has not finished.")
    elif error.startswith("Unmet dependencies"):
        yield warn(
            _ID,
            "Installed packages have unmet dependencies, so apt refuses to install any other package.",
            "Let apt install the missing packages. Read what it would remove before you confirm.",
            [on_host("apt-get install --fix-broken")],
        )
    elif error:
        yield report(
            _ID,
            f'apt cannot read its configuration: "{error}". Kubespray\'s package tasks would fail.',
            "Correct or remove that entry in /etc/apt.",
            [on_host("apt-get check", purpose=DIAGNOSE)],
        )
    elif python == "":
        yield report(
            _ID,
            "python3-apt is installed, but /usr/bin/python3 cannot import it, so Ansible's apt module fails.",
            "Point /usr/bin/python3 at the distribution's own Python again, and repair the package.",
            [
                on_host(f'ln -sfn "$({_DEFAULT_PYTHON})" /usr/bin/python3'),
                on_host("apt-get install --reinstall python3-apt"),
            ],
        )
    elif python and version(python) < version(MODULE_PYTHON):
        # The failure is certain only below the minimum of the running ansible-core, which is 3.7 for 2.17.
        yield (report if version(python) < _PY_MIN else warn)(
            _ID,
            f"python3-apt runs on Python {python}, but Ansible's apt module requires {MODULE_PYTHON}, whatever "
            "ansible_python_interpreter is.",
            "Install a newer release of this distribution.",
        )
