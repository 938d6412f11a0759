#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Nothing listens at the name server's address.
set -eu
echo 'nameserver 127.0.0.9' > /etc/resolv.conf
