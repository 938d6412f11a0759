#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# /tmp is full.
set -eu
mount -t tmpfs -o size=4m,mode=1777 tmpfs /tmp
head -c 4m /dev/zero > /tmp/filled || true
