#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A cloned host has the same MAC address as another, on a second network interface.
set -eu
ip link add eth1 address 02:00:00:0c:10:0e type veth peer name peer1
ip link set eth1 up
