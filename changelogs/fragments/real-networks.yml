---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - up - tests the SSH login before it installs Kubespray.
  - The help of each playbook starts with an example and its common options.
bugfixes:
  - preflight, verify - wait up to 20 seconds for a slow package repository, chart repository or registry.
  - up - sets ``upstream_dns_servers`` for a new cluster, which prevents a DNS loop after a restart.
  - reset, apply - remove the cluster's DNS address from a host that was reset.
  - preflight - test one image of each registry through its redirects, and allow for slow name lookups.
  - preflight - warn if the cluster's DNS pods would forward to themselves after a restart.
  - preflight - detect drop-ins that replace the kubelet's command, a CPU too old for Calico, and dnf on Python 3.6.
  - deploy - Kubespray's download role runs if a new host cannot pull an image.
  - verify - test pod egress on hosts with a local resolver.
  - ip_list - read NetBox exports, concatenated tables and non-ASCII column names. Limit a list to 1,048,576 addresses.
  - up - say that a host does not respond, instead of asking to trust its key.
  - preflight - a silent IPv6 address, a slow response or a single HTTP 500 does not make a download server unreachable.
  - preflight - detect sysctl keys on which Kubespray's reload fails, and files that override its settings at boot.
  - preflight - detect an apt module that cannot run, and warn of an OS release that Kubespray does not list.
