#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The sysctl file has a key that Linux 4.12 removed, and a later file switches forwarding off.
# finds:
# - id: sysctl_key_unknown
#   severity: block
#   message: /etc/sysctl.d/99-sysctl.conf sets net.ipv4.tcp_tw_recycle, which the running kernel does not have. ...
#   fix: Comment these lines out, ...
#   cure: {take: 'root:\n  (.+)', run: '! sysctl -p && \1 && sysctl -p'}
# - id: sysctl_overridden
#   severity: warn
#   message: ... /etc/sysctl.d/hardening.conf sets net.ipv4.ip_forward to 0 instead of 1. ...
#   fix: Comment these lines out...
#   cure: {take: 'root:\n  (.+)', run: \1}
set -eu
printf 'net.ipv4.tcp_tw_recycle = 1\nnet.ipv4.tcp_fin_timeout = 30\n' >> /etc/sysctl.conf
ln -sfn ../sysctl.conf /etc/sysctl.d/99-sysctl.conf
echo 'net/ipv4/ip_forward = 0' > /etc/sysctl.d/hardening.conf
