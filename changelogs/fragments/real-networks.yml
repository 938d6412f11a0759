---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - preflight - test one image of each registry through its redirects, and allow for slow name lookups.
  - preflight - warn if the cluster's DNS pods would forward to themselves after a restart.
  - preflight - detect drop-ins that replace the kubelet's command, a CPU too old for Calico, and dnf on Python 3.6.
  - deploy - Kubespray's download role runs if a new host cannot pull an image.
  - verify - test pod egress on hosts with a local resolver.
  - ip_list - read NetBox exports, concatenated tables and non-ASCII column names. Limit a list to 1,048,576 addresses.
  - up - say that a host does not respond, instead of asking to trust its key.
