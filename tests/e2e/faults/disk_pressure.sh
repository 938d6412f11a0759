#!/usr/bin/env bash
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: worker
# finds: node_pressure
# at: worker
set -eu
FILE=/etc/kubernetes/kubelet-config.yaml
# then: shared/restore.sh
case $1 in
  inject)
    cp -p "$FILE" "$GOOD"
    sed -i '/^evictionHard:/,/^[^ ]/{/^evictionHard:/d;/^ /d}' "$FILE"
    printf 'evictionHard:\n  nodefs.available: "99%%"\n' >> "$FILE"
    systemctl restart kubelet
    # The kubelet checks for pressure and reports its status every 10 s.
    sleep 15
    ;;
  cure)
    restore
    ;;
  heal)
    restore
    rm -f "$GOOD"
    ;;
esac
