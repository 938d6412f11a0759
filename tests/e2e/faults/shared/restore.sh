# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# FILE is one of the kubelet's files. `inject` saves a copy as GOOD, which restore() puts back.
GOOD=/root/${FILE##*/}.good
restore() {
  if [ -e "$GOOD" ] && ! cmp -s "$GOOD" "$FILE"; then
    systemctl stop kubelet
    cp -p "$GOOD" "$FILE"
  fi
  # Always start the kubelet, in case `inject` was interrupted after stopping it.
  systemctl start kubelet
}
