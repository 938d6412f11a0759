#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# sshd does reverse DNS lookups (UseDNS) against a name server that never answers.
set -eu
. /etc/lab
# The lab's gateway drops packets to port 53.
echo "nameserver $LAB_GATEWAY" > /etc/resolv.conf
echo 'UseDNS yes' > /etc/ssh/sshd_config.d/05-fault.conf
systemctl restart ssh.service
