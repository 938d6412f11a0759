# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Patches the kubelet binary to report a version that is MINORS minor releases away from its real one.
FILE=/usr/local/bin/kubelet
# then: shared/restore.sh
case $1 in
  inject)
    cp -p "$FILE" "$GOOD"
    version=$("$FILE" --version | cut -d' ' -f2)
    other=$(echo "$version" | awk -F. -v OFS=. -v minors="$MINORS" '{$2 += minors; print}')
    # Both version strings have the same length, so the binary stays valid.
    sed "s/$version/$other/g" "$GOOD" > /root/kubelet.other
    systemctl stop kubelet
    install -m 0755 /root/kubelet.other "$FILE"
    systemctl start kubelet
    # The kubelet reports its version once it has started.
    sleep 5
    ;;
  cure)
    restore
    sleep 5
    ;;
  heal)
    restore
    rm -f "$GOOD" /root/kubelet.other
    ;;
esac
