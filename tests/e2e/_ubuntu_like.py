# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Install cloud-init and unattended-upgrades on one lab host, as on an Ubuntu cloud image.

The packages are not in the shared lab image, because they slow down every boot, and Debian's cloud-init conflicts
with firewalld. The image's apt timers stay masked, so that no upgrade starts at a random time.
"""

from __future__ import annotations

import hashlib
import subprocess
import tempfile
from pathlib import Path

import _lab
import _place

PACKAGES = "cloud-init,unattended-upgrades"
# cloud-init reads only the local seed: it looks for no metadata server and no disk. It runs only the modules for host
# names, because the others would act on the test machine's disks or replace the lab's SSH keys.
INSTALL = """set -e
mkdir -p /etc/cloud/cloud.cfg.d /var/lib/cloud/seed/nocloud /root/packages
cat > /etc/cloud/cloud.cfg.d/99-lab.cfg << 'END'
datasource_list: [NoCloud]
datasource: {NoCloud: {fs_label: null}}
network: {config: disabled}
cloud_init_modules:
  - set_hostname
  - update_hostname
  - update_etc_hosts
cloud_config_modules: []
cloud_final_modules: [final_message]
END
cd /var/lib/cloud/seed/nocloud
printf 'instance-id: lab\\nlocal-hostname: %s\\n' "$(hostname)" > meta-data
printf '#cloud-config\\nmanage_etc_hosts: true\\n' > user-data
tar -x -C /root/packages -f /root/packages.tar
dpkg --purge firewalld
DEBIAN_FRONTEND=noninteractive dpkg --force-unsafe-io -i /root/packages/*.deb
rm -r /root/packages /root/packages.tar
cloud-init init --local
cloud-init init
systemctl start unattended-upgrades
"""


def install(cluster, host):
    """Install the packages, and run cloud-init as at a first boot."""
    installed = cluster.said(host, "dpkg-query -W -f '${Package}_${Version}\\n'")
    key = hashlib.sha256(f"{PACKAGES} {installed}".encode()).hexdigest()[:12]
    archive = _place.cache() / f"ubuntu-like-{key}.tar"
    if not archive.exists():
        archive.write_bytes(_download({line.partition("_")[0] for line in installed.split()}))
    _lab.podman("cp", archive, f"k8n-{cluster.name}-{host}:/root/packages.tar")
    cluster.said(host, INSTALL)


def _download(installed):
    """Return a tar archive of the .deb files of PACKAGES and their dependencies, except those in `installed`."""
    with tempfile.TemporaryDirectory(dir=_place.cache()) as name:
        folder = Path(name)
        keep = f'--extract-hook=cp "$1"/var/cache/apt/archives/*.deb {folder}'
        extract = ["mmdebstrap", "-q", "--variant=extract", f"--include={PACKAGES}", keep]
        sources = _lab.sources("trixie", folder)
        subprocess.run([*extract, "trixie", folder / "root", *sources], check=True)
        missing = [
            each.name
            for each in folder.glob("*.deb")
            if each.name.partition("_")[0] not in installed
        ]
        return subprocess.check_output(["tar", "-c", "-C", folder, *missing])
