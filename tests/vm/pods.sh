#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Simulates the network of a Kubernetes node on the VM: a pod behind a bridge, Service addresses and listening ports.
# The setup lasts until the next reboot.
set -eu
[ ! -e /run/netns/pod ] || exit 0
sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
ip -batch - <<'END'
netns add pod
link add cni0 up type bridge
link add veth0 type veth peer name eth0 netns pod
link set veth0 master cni0 up
addr add 10.233.64.1/24 dev cni0
addr add fd00:64::1/64 dev cni0 nodad
link add kube-ipvs0 up type dummy
addr add 10.233.0.3/32 dev kube-ipvs0
addr add fd00:5::3/128 dev kube-ipvs0 nodad
END
ip -netns pod -batch - <<'END'
link set eth0 up
addr add 10.233.64.2/24 dev eth0
addr add fd00:64::2/64 dev eth0 nodad
route add default via 10.233.64.1
route add ::/0 via fd00:64::1
END
nft -f - <<'END'
table inet services {
  chain prerouting {
    type nat hook prerouting priority dstnat
    ip daddr 10.233.0.1 tcp dport 443 dnat ip to 10.131.1.11:6443
    ip daddr 10.233.0.2 tcp dport 443 dnat ip to 10.233.65.2:8080
    ip6 daddr fd00:5::1 tcp dport 443 dnat ip6 to [fd00:131::11]:6443
    ip6 daddr fd00:5::2 tcp dport 443 dnat ip6 to [fd00:64:0:1::2]:8080
  }
}
END
# These listeners never call accept(). The kernel completes the handshakes, so a slow process cannot be mistaken for a
# firewall that drops packets.
listen='
import os, signal, socket, sys
held = [socket.create_server(("", int(port)), family=socket.AF_INET6, backlog=4096, dualstack_ipv6=True)
        for port in sys.argv[1:]]
os.fork() or signal.pause()'
python3 -c "$listen" 443 6443 9999 30000 < /dev/null > /dev/null 2>&1
ip netns exec pod python3 -c "$listen" 8080 < /dev/null > /dev/null 2>&1
