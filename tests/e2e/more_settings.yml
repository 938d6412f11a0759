---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Kubespray settings to change, each with a shell `check` that succeeds on `host` if the new value is in effect. A
# language model chose the settings and checks from Kubespray's source alone.
- variables: {event_ttl_duration: 2h0m0s}
  host: control_plane
  check: pgrep -a kube-apiserver | grep -q -e --event-ttl=2h0m0s
- variables: {kube_controller_terminated_pod_gc_threshold: 1000}
  host: control_plane
  check: pgrep -a kube-controller | grep -qw -e --terminated-pod-gc-threshold=1000
- variables: {etcd_quota_backend_bytes: "4294967296"}
  host: control_plane
  check: grep -qzx ETCD_QUOTA_BACKEND_BYTES=4294967296 "/proc/$(pgrep -xo etcd)/environ"
- variables: {kubelet_logfiles_max_nr: 8}
  host: control_plane
  check: kubectl get --raw "/api/v1/nodes/$(hostname)/proxy/configz" | grep -q '"containerLogMaxFiles":8[,}]'
- variables: {kube_proxy_metrics_bind_address: "0.0.0.0:10249"}
  host: worker
  check: curl -sf -m 5 --noproxy '*' http://127.0.0.1:10249/configz | grep -qiF '"metricsBindAddress":"0.0.0.0:10249"'
- variables: {containerd_max_container_log_line_size: 32768}
  host: worker
  check: >-
    crictl info | grep -qiE '"maxContainerLog(Line)?Size": *32768'
- variables: {containerd_base_runtime_spec_rlimit_nofile: 16384}
  host: worker
  check: grep -qE '^Max open files +[0-9]+ +16384 ' "/proc/$(pgrep -xo kube-proxy)/limits"
- variables: {calico_felix_prometheusmetricsenabled: true}
  host: worker
  check: curl -sf -m 5 --noproxy '*' http://127.0.0.1:9091/metrics | grep -q '^felix_'
- variables: {dns_memory_limit: 400Mi}
  host: control_plane
  check: >-
    [ "$(kubectl -n kube-system get pods -l k8s-app=kube-dns --field-selector=status.phase=Running
    -o jsonpath='{range .items[*]}{.spec.containers[0].resources.limits.memory}{"\n"}{end}' | sort -u)" = 400Mi ]
- variables: {loadbalancer_apiserver_healthcheck_port: 8082}
  host: worker
  check: curl -sf -m 5 --noproxy '*' http://127.0.0.1:8082/healthz
