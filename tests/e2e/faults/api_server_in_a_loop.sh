#!/usr/bin/env bash
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: control_plane
# finds: api_server_silent
# at: control_plane
set -eu
NAME=kube-apiserver.yaml
# Replace the manifest atomically, with no temporary file in its directory: the kubelet runs every file there.
put() {
  cp -p "/root/$NAME.$1" "/root/$NAME"
  mv "/root/$NAME" "/etc/kubernetes/manifests/$NAME"
}
case $1 in
  inject)
    cp -p "/etc/kubernetes/manifests/$NAME" "/root/$NAME.good"
    sed 's/^    - kube-apiserver$/&\n    - --no-such-flag/' "/root/$NAME.good" > "/root/$NAME.bad"
    put bad
    for _ in $(seq 60); do
      curl -sk -m 2 https://127.0.0.1:6443/livez > /dev/null || break
      sleep 1
    done
    # Give the new container time to start and crash.
    sleep 5
    ;;
  cure)
    put good
    for _ in $(seq 90); do
      curl -skf -m 2 https://127.0.0.1:6443/livez > /dev/null && break
      sleep 1
    done
    ;;
  heal)
    ! grep -q no-such-flag "/etc/kubernetes/manifests/$NAME" || put good
    ;;
esac
