#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A firewall rejects connections to the image registry.
set -eu
nft 'add table inet fault'
nft 'add chain inet fault output { type filter hook output priority 0; }'
nft 'add rule inet fault output tcp dport 5000 reject with tcp reset'
