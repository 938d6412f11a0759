#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The name server takes half a second to answer.
set -eu
cat > /usr/local/sbin/slow-names <<'PY'
import socket, time

names = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
names.bind(("127.0.0.9", 53))
open("/run/listens", "w").close()
while True:
    query, sender = names.recvfrom(4096)
    time.sleep(0.5)
    names.sendto(query[:2] + b"\x81\x83" + query[4:6] + b"\0\0\0\0\0\0" + query[12:], sender)
PY
systemd-run -q --unit=fault python3 /usr/local/sbin/slow-names
until [ -e /run/listens ]; do sleep 0.1; done
echo 'nameserver 127.0.0.9' > /etc/resolv.conf
