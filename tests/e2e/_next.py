# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Kubespray v2.32.0, the first release for ansible-core 2.19, and a stand-in to use if its git tag is missing.

The stand-in is a temporary copy of Kubespray's master from a month before the release, with only the supported Ansible
versions changed. Its roles were written for ansible-core 2.18, so the cluster directory needs workarounds. etcd can
have only one member, because 2.19 cannot parse the roles' lists of the other members' certificates.
"""

from __future__ import annotations

import subprocess
from pathlib import Path

import _release
import yaml

RELEASE = "v2.32.0"
# The commit of Kubespray's master branch that is used if the tag is missing. It already declares version 2.32.0.
MASTER = "46dbdd3994b32640bcd806b0097f50e8fdf1d514"
_WINDOW = (
    ("meta/runtime.yml", ">=2.18.0,<2.19.0", ">=2.19.0,<2.20.0"),
    ("playbooks/ansible_version.yml", "maximal_ansible_version: 2.19.0", "maximal_ansible_version: 2.20.0"),
    ("playbooks/ansible_version.yml", "minimal_ansible_version: 2.18.0", "minimal_ansible_version: 2.19.0"),
    ("requirements.txt", "ansible==11.13.0", "ansible==12.3.0"),
)  # fmt: skip
_VARIABLES = {
    # Set a real list: Kubespray's default is a string that looks like a list, which ansible-core 2.19 does not convert.
    "ssl_ca_dirs": ["/usr/share/ca-certificates"],
    # Skip Kubespray's resolv.conf tasks: in ansible-core 2.19 an empty template renders as None, which they treat as a
    # path.
    "resolvconf_mode": "none",
    # Inject numbered IP lines by hand. With ansible-core 2.19 the counter in Kubespray's openssl.conf does not
    # increment, so every address becomes IP.1 and only the last one is kept.
    "etcd_cert_alt_ips": ["::1\nIP.2 = 127.0.0.1\nIP.3 = {{ hostvars[groups.etcd[0]].main_ip }}"],
}
_ALLOWED = "allow_broken_conditionals = true\n"


def stands_in(release: str) -> bool:
    """Return True if `release` is v2.32.0 and its tag is missing, so that a copy of master must replace it."""
    return release == RELEASE and not _release.has(RELEASE) and _release.has(MASTER)


def stand_in(folder: Path) -> Path:
    """Create a copy of Kubespray's master that accepts ansible-core 2.19 in `folder`, and return its path."""
    copy = folder / "stand-in"
    copy.mkdir()
    archive = subprocess.run(
        ["git", "-C", str(_release.REPOSITORY), "archive", MASTER], check=True, stdout=subprocess.PIPE
    )  # fmt: skip
    subprocess.run(["tar", "-x", "-C", str(copy)], input=archive.stdout, check=True)
    for name, old, new in _WINDOW:
        replace(copy / name, old, new)
    return copy


def make_up_for_it(directory: Path) -> None:
    """Add the workarounds that Kubespray's master needs on ansible-core 2.19 to a cluster directory."""
    allow_conditionals(directory / "ansible.cfg")
    path = directory / "group_vars" / "k8s_cluster" / "z-stand-in.yml"
    path.write_text(yaml.safe_dump(_VARIABLES), encoding="utf-8")


def allow_conditionals(config: Path) -> None:
    """Allow non-boolean conditionals in an ansible.cfg."""
    replace(config, "[defaults]\n", f"[defaults]\n{_ALLOWED}")


def replace(path: Path, old: str, new: str) -> None:
    """Replace `old` with `new` in a file, which must contain `old`."""
    text = path.read_text(encoding="utf-8")
    assert old in text, f"{path} does not have {old!r}"
    path.write_text(text.replace(old, new), encoding="utf-8")
