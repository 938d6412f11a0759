#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# containerd's directory is on an overlay, which cannot hold another one.
# finds:
# - id: image_store_unusable
#   severity: block
#   message: "No container can be mounted from /var/lib/containerd (overlay): the kernel refuses it ..."
#   fix: Put containerd_storage_dir on ext4...
#   cure: {run: umount /var/lib/containerd}
set -eu
mkdir /root/images
mount --bind /root/images /var/lib/containerd
