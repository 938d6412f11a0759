#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The file system of the home directories is full.
set -eu
cp -a /home/server /run/kept
mount -t tmpfs -o size=64k,mode=755 tmpfs /home
cp -a /run/kept /home/server
head -c 64k /dev/zero > /home/filled 2> /dev/null || true
