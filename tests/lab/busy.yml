---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# For the group_vars of a run that must find no more than it was given to find. How long the one disk, a name server,
# a sudo and a login take depends on what else the machine does. The sudo of faults/slow_sudo.sh takes 20 s.
k8n_thresholds: {etcd_fsync_p99_ms: 1000, name_server_ms: 2000, sudo_seconds: 8, ssh_connect_seconds: 60}
