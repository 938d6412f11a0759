---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Settings for the test hosts: air-gapped containers that use the images built by tests/e2e.
# The lab's registry uses plain HTTP.
containerd_registries_mirrors:
  - prefix: "{{ registry_host }}"
    mirrors: [{host: "http://{{ registry_host }}", capabilities: [pull, resolve], skip_verify: true}]
kube_network_plugin: flannel
kube_proxy_mode: iptables
# nerdctl cannot be built here.
image_command_tool: crictl
# The images of these two components cannot be built here.
enable_nodelocaldns: false
enable_dns_autoscaler: false
# CoreDNS does not start without an upstream server. This one is the lab's, in the registry's subnet.
upstream_dns_servers: ["{{ registry_host.split('.')[:3] | join('.') }}.253"]
# By default, Kubespray regenerates etcd's certificates and restarts etcd on every run.
force_etcd_cert_refresh: false
# The hosts share one kernel, so they must not change its global settings.
kube_proxy_conntrack_max_per_core: 0
kube_proxy_conntrack_min: 0
kube_proxy_conntrack_tcp_established_timeout: 0s
kube_proxy_conntrack_tcp_close_wait_timeout: 0s
# They also share one disk. The kubelet's default thresholds are percentages of it, which all hosts would hit at once.
eviction_hard: {memory.available: 100Mi, nodefs.available: 2Gi, imagefs.available: 2Gi}
kubelet_image_gc_high_threshold: 100
