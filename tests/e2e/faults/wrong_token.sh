#!/usr/bin/env bash
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: worker
# finds: kubelet_refused
# at: worker
set -eu
FILE=/etc/kubernetes/kubelet.conf
# then: shared/restore.sh
case $1 in
  inject)
    cp -p "$FILE" "$GOOD"
    sed -i -E 's/^(\s*)client-certificate(-data)?: .*/\1token: wrong/; /client-key(-data)?: /d' "$FILE"
    systemctl restart kubelet
    ;;
  heal)
    # If the fix has written a new kubeconfig, keep it.
    ! grep -q 'token: wrong' "$FILE" || restore
    rm -f "$GOOD"
    ;;
esac
