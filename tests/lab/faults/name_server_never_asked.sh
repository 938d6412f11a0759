#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The name server works, but glibc makes no attempt to ask it.
set -eu
echo 'options attempts:0' >> /etc/resolv.conf
