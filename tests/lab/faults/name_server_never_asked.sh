#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The name server works, but a resolver option keeps glibc from sending any query.
set -eu
echo 'options attempts:0' >> /etc/resolv.conf
