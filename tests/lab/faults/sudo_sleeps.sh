#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Each sudo call takes ten seconds, for a reason unrelated to DNS.
set -eu
sed -i '1i session required pam_exec.so type=open_session /bin/sleep 10' /etc/pam.d/sudo
