#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# An upgrade left a newer etcd than Kubespray's (simulated by a script that prints the version).
set -eu
touch /etc/etcd.env
printf '#!/bin/sh\necho "etcd Version: 3.99.0"\n' > /usr/local/bin/etcd
chmod 755 /usr/local/bin/etcd
