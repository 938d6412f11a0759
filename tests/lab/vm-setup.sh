#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Configures the VM's root filesystem, in a chroot, and prints its SSH host key. Runs before each new disk is made.
set -eu
name=$1 address=$2 gateway=$3 address6=$4 gateway6=$5 key=$6

echo "$name" > /etc/hostname
# Leave the VM's own name out of /etc/hosts, to test that the prepare playbook adds it.
echo '127.0.0.1 localhost' > /etc/hosts
: > /etc/resolv.conf
: > /etc/apt/sources.list
rm -f /etc/apt/sources.list.d/*
echo '/dev/vda / ext4 defaults 0 0' > /etc/fstab
cat > /etc/systemd/network/eth0.network <<CONF
[Match]
Name=eth0
[Network]
Address=$address/24
Gateway=$gateway
Address=$address6/64
Gateway=$gateway6
CONF

[ -d /home/server ] || useradd -m -s /bin/bash -G sudo server
echo 'server ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/90-server
chmod 440 /etc/sudoers.d/90-server
for home in /home/server /root; do
  install -d -m 700 $home/.ssh
  echo "$key" > $home/.ssh/authorized_keys
done
chown -R server:server /home/server/.ssh
printf 'Port 22\nPort 2222\n' > /etc/ssh/sshd_config.d/10-lab.conf

systemctl enable -q systemd-networkd.service
systemctl disable -q firewalld.service
systemctl mask -q systemd-firstboot.service getty.target serial-getty@ttyS0.service apt-daily.timer \
  apt-daily-upgrade.timer ldconfig.service systemd-hwdb-update.service systemd-journal-catalog-update.service \
  e2scrub_reap.service
# Write a machine ID. Without one, systemd treats the boot as the first and enables every installed unit.
python3 -c 'import uuid; print(uuid.uuid4().hex)' > /etc/machine-id
cut -d ' ' -f 1,2 /etc/ssh/ssh_host_ed25519_key.pub
