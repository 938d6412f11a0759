#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Python prints five megabytes of binary data before it runs a script.
set -eu
path=$(readlink -f /usr/bin/python3)
mv "$path" "$path.true"
printf '#!/bin/sh\nhead -c 5m /dev/urandom\nexec %s "$@"\n' "$path.true" > "$path"
chmod 755 "$path"
