#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# sshd wraps each command in a script (ForceCommand) that takes eight seconds.
set -eu
printf '#!/bin/sh\nsleep 8\nexec sh -c "$SSH_ORIGINAL_COMMAND"\n' > /usr/local/sbin/forced
chmod 755 /usr/local/sbin/forced
echo 'ForceCommand /usr/local/sbin/forced' > /etc/ssh/sshd_config.d/05-fault.conf
systemctl reload ssh.service
