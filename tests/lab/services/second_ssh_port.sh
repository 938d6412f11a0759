#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes sshd on a lab host listen on port 2222 as well as 22.
set -eu
printf 'Port 22\nPort 2222\n' > /etc/ssh/sshd_config.d/20-ports.conf
systemctl restart ssh
