# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Install systemd-resolved on one lab host.

The package is not in the shared lab image, because there it would change the resolver of every host.
"""

from __future__ import annotations

import shlex
import subprocess
import tempfile
from pathlib import Path

import _lab
import _place

FILES = (
    "usr/lib/systemd/systemd-resolved",
    "usr/lib/systemd/system/systemd-resolved.service",
    "usr/lib/sysusers.d/systemd-resolve.conf",
    "usr/share/dbus-1/system.d/org.freedesktop.resolve1.conf",
)
ENABLE = """set -e
tar -x -C / -f /root/resolved.tar
systemd-sysusers
{ echo '[Resolve]'; sed 's/nameserver /DNS=/' /etc/resolv.conf; } > /etc/systemd/resolved.conf
systemctl reload dbus
systemctl enable --now systemd-resolved
echo nameserver 127.0.0.53 > /etc/resolv.conf
"""


def enable(cluster, host):
    version = cluster.said(host, "dpkg-query -W -f '${Version}' systemd")
    archive = _place.cache() / f"resolved-{version}.tar"
    if not archive.exists():
        with tempfile.TemporaryDirectory(dir=archive.parent) as name:
            root, sources = Path(name, "root"), _lab.sources("trixie", Path(name))
            extract = ["mmdebstrap", "-q", "--variant=extract", "--include=systemd-resolved"]
            subprocess.run([*extract, "trixie", root, *sources], check=True)
            archive.write_bytes(subprocess.check_output(["tar", "-c", "-C", root, *FILES]))
    _lab.podman("cp", archive, f"k8n-{cluster.name}-{host}:/root/resolved.tar")
    cluster.said(host, f"sudo sh -c {shlex.quote(ENABLE)}")
