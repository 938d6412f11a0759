#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets up a lab host on which firewalld is not installed, but apt can install it offline and then starts it as on a real
# host.
set -eu
lab-archive firewalld
# Repack the package with the standard names for its maintainer scripts. lab-archive names them firewalld.postinst and
# so on, which dpkg ignores.
dpkg-deb -R /var/local/archives/firewalld.deb /tmp/firewalld
for script in /tmp/firewalld/DEBIAN/firewalld.*; do mv "$script" "/tmp/firewalld/DEBIAN/${script##*.}"; done
dpkg-deb -Znone --build /tmp/firewalld /var/local/archives/firewalld.deb
lab-archive
dpkg --purge firewalld
rm -f /usr/sbin/policy-rc.d
# Remove firewalld's ExecStartPost command, which times out on a busy machine and then fails the unit.
mkdir -p /etc/systemd/system/firewalld.service.d
printf '[Service]\nExecStartPost=\n' > /etc/systemd/system/firewalld.service.d/lab.conf
