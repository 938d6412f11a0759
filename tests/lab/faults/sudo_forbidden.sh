#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# sudoers allows the SSH user to run only one command.
set -eu
gpasswd -d server sudo
printf 'Defaults:server !authenticate\nserver ALL=(root) /usr/bin/id\n' > /etc/sudoers.d/90-server
