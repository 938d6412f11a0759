#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# sshd is not listening.
set -eu
systemctl stop ssh.socket ssh.service
