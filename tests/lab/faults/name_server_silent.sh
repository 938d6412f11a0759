#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The name server never answers.
set -eu
. /etc/lab
# The lab's gateway drops packets to port 53.
echo "nameserver $LAB_GATEWAY" > /etc/resolv.conf
