#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The host was renamed without updating /etc/hosts, and its name server never answers: sudo takes 20 s.
set -eu
. /etc/lab
echo renamed-server > /etc/hostname
hostname renamed-server
echo "127.0.0.1 localhost" > /etc/hosts
# The lab's gateway drops packets to port 53.
echo "nameserver $LAB_GATEWAY" > /etc/resolv.conf
