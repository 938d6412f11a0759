#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A cloned host has the same hostname as another.
set -eu
echo clone > /etc/hostname
hostname clone
echo '127.0.1.1 clone' >> /etc/hosts
