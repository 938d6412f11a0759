# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Harden one lab host like a RHEL family host that follows the CIS benchmark."""

from __future__ import annotations

SECURE_PATH = "/sbin:/bin:/usr/sbin:/usr/bin"
# The container engine mounts /tmp, so an entry in /etc/fstab would have no effect.
_NOEXEC = """[Unit]
Description=Mount /tmp with noexec
DefaultDependencies=no
Before=sysinit.target
[Service]
Type=oneshot
ExecStart=mount -o remount,noexec /tmp
[Install]
WantedBy=sysinit.target"""
# firewalld's ExecStartPost is removed, because it times out on a busy machine and then fails the unit.
INSTALL = f"""set -e
echo 'Defaults secure_path="{SECURE_PATH}", umask=0077' > /etc/sudoers.d/hardened
chmod 440 /etc/sudoers.d/hardened
echo 'session optional pam_umask.so umask=0077 nousergroups' >> /etc/pam.d/sshd
echo '{_NOEXEC}' > /etc/systemd/system/lab-noexec.service
mkdir -p /etc/systemd/system/firewalld.service.d
printf '[Service]\\nExecStartPost=\\n' > /etc/systemd/system/firewalld.service.d/lab.conf
systemctl enable --now lab-noexec firewalld
until firewall-cmd --state; do sleep 1; done
"""


def assert_hardened(cluster, host):
    assert cluster.said(host, "sudo sh -c 'echo $PATH; umask'").split() == [SECURE_PATH, "0077"]
    assert "noexec" in cluster.said(host, "findmnt -no OPTIONS /tmp")
    assert cluster.said(host, "firewall-cmd --state") == "running"
