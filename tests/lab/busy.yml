---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Relaxed thresholds for runs that must have no unexpected findings. The latency of the shared disk, DNS, sudo and SSH
# logins depends on the machine's load. The fault slow_sudo still exceeds the limit, at 20 s.
k8n_thresholds: {etcd_fsync_p99_ms: 1000, name_server_ms: 10000, sudo_seconds: 8, ssh_connect_seconds: 60}
