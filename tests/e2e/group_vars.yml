---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# What the tests' hosts are: containers in a closed place, whose images are those that tests/e2e makes.
# The registry there speaks plain HTTP.
containerd_registries_mirrors:
  - prefix: "{{ registry_host }}"
    mirrors: [{host: "http://{{ registry_host }}", capabilities: [pull, resolve], skip_verify: true}]
kube_network_plugin: flannel
kube_proxy_mode: iptables
# nerdctl cannot be built here.
image_command_tool: crictl
# Their images cannot be built here.
enable_nodelocaldns: false
enable_dns_autoscaler: false
# CoreDNS does not start without an upstream server. This one is the lab's, in the registry's subnet.
upstream_dns_servers: ["{{ registry_host.split('.')[:3] | join('.') }}.253"]
# Its default makes Kubespray write etcd's certificates anew and restart etcd in each run.
force_etcd_cert_refresh: false
# These hosts share one kernel, whose machine-wide settings are not theirs.
kube_proxy_conntrack_max_per_core: 0
kube_proxy_conntrack_min: 0
kube_proxy_conntrack_tcp_established_timeout: 0s
kube_proxy_conntrack_tcp_close_wait_timeout: 0s
# They share one disk, too: kubelet's own limits are parts of it, and all hosts would reach them at once.
eviction_hard: {memory.available: 100Mi, nodefs.available: 2Gi, imagefs.available: 2Gi}
kubelet_image_gc_high_threshold: 100
