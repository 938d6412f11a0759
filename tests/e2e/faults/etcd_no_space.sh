#!/usr/bin/env bash
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# on: worker
# finds: etcd_alarm
# at: worker
set -eu
export PATH=$PATH:/usr/local/bin
# Use a read, because the health check fails while an alarm is active.
answers() {
  for _ in $(seq 60); do
    etcdctl.sh get nothing > /dev/null 2>&1 && return
    sleep 1
  done
}
case $1 in
  inject)
    cp /etc/etcd.env /root/etcd.env.good
    # Create useless revision history, then set a quota that the next writes exceed.
    head -c 1000000 /dev/zero | tr '\0' x > /root/filling
    for _ in $(seq 12); do etcdctl.sh put filling < /root/filling > /dev/null; done
    # Use dbSize, not the file size: the file grows in steps of 16 MB, ahead of its content.
    size=$(etcdctl.sh endpoint status -w json | grep -oE '"dbSize":[0-9]+' | cut -d: -f2)
    sed -i '/^ETCD_QUOTA_BACKEND_BYTES=/d' /etc/etcd.env
    echo "ETCD_QUOTA_BACKEND_BYTES=$((size + 1000000))" >> /etc/etcd.env
    systemctl restart etcd
    answers
    # The writes fill the database's free pages first, so many may be needed.
    for _ in $(seq 40); do etcdctl.sh put filling < /root/filling > /dev/null 2>&1 || break; done
    etcdctl.sh del filling > /dev/null || true
    etcdctl.sh alarm list | grep NOSPACE
    ;;
  heal)
    [ ! -e /root/etcd.env.good ] || mv /root/etcd.env.good /etc/etcd.env
    rm -f /root/filling
    systemctl restart etcd
    answers
    etcdctl.sh alarm disarm
    ;;
esac
