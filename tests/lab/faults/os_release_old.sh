#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# /etc/os-release names a Debian release that Kubespray no longer lists.
# finds:
# - id: os_release_unlisted
#   severity: warn
#   message: This host runs Debian GNU/Linux 9, but this Kubespray lists only ...
#   fix: Install a listed release, or choose a Kubespray version that lists this one.
#   cure: {run: cp /root/os-release /etc/os-release}
set -eu
cp /etc/os-release /root/os-release
sed -i 's/^VERSION_ID=.*/VERSION_ID="9"/' /etc/os-release
