---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Settings for the test hosts: air-gapped containers that use the images built by tests/e2e.
# The lab's registry uses plain HTTP.
containerd_registries_mirrors:
  - prefix: "{{ registry_host }}"
    mirrors: [{host: "http://{{ registry_host }}", capabilities: [pull, resolve], skip_verify: true}]
kube_network_plugin: flannel
# A dependency of later Flannel releases is not served as a Go module, so they cannot be built for these tests.
flannel_version: 0.28.4
kube_proxy_mode: iptables
# Use crictl, because Kubespray's default, nerdctl, cannot be built for these tests.
image_command_tool: crictl
# Disable nodelocaldns and the DNS autoscaler, because their images cannot be built for these tests.
enable_nodelocaldns: false
enable_dns_autoscaler: false
# CoreDNS does not start without an upstream server, so use the lab's DNS server: address .253 in the registry's subnet.
upstream_dns_servers: ["{{ registry_host.split('.')[:3] | join('.') }}.253"]
# Turn off Kubespray's default of regenerating etcd's certificates and restarting etcd on every run.
force_etcd_cert_refresh: false
# The hosts are containers that share one kernel, so kube-proxy must not change the global conntrack settings. A value
# of 0 leaves a setting unchanged.
kube_proxy_conntrack_max_per_core: 0
kube_proxy_conntrack_min: 0
kube_proxy_conntrack_tcp_established_timeout: 0s
kube_proxy_conntrack_tcp_close_wait_timeout: 0s
# Use absolute eviction thresholds. The hosts share one disk, and the kubelet's defaults are percentages of it, which
# all hosts would reach at once.
eviction_hard: {memory.available: 100Mi, nodefs.available: 2Gi, imagefs.available: 2Gi}
kubelet_image_gc_high_threshold: 100
