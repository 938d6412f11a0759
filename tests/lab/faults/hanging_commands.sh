#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# System commands hang forever.
set -eu
for program in nft iptables-save sshd; do
  # Some are links to what has other names as well.
  rm -f "$(command -v $program)"
  printf '#!/bin/sh\nexec sleep infinity\n' > "/usr/sbin/$program"
  chmod 755 "/usr/sbin/$program"
done
