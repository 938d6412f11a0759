#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# cloud-init manages /etc/hosts (its configuration only; the binary is a stand-in).
# finds:
# - id: cloud_init_overwrites
#   severity: warn
#   message: cloud-init rewrites /etc/hosts at every boot ...
#   fix: "Set manage_etc_hosts: false in the host's user data, or disable the update_etc_hosts ..."
#   cure: {take: '(find /etc/cloud .+)', run: \1}
set -eu
mkdir -p /etc/cloud
ln -sf /bin/true /usr/bin/cloud-init
printf 'manage_etc_hosts: true\ncloud_init_modules:\n - update_etc_hosts\n' > /etc/cloud/cloud.cfg
