#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# An interface has an address in the service network.
set -eu
ip address add 10.233.1.7/24 dev lo
