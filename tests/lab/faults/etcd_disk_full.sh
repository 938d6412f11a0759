#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# etcd's data directory is on a file system that is too small.
set -eu
mkdir -p /var/lib/etcd
mount -t tmpfs -o size=8m,mode=700 tmpfs /var/lib/etcd
