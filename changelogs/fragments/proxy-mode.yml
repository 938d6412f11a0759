---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - up - chooses nftables or iptables mode for the kube-proxy of a new cluster, instead of the deprecated ipvs mode, and
    writes it to ``group_vars/all/00-kube-proxy.yml``. Existing clusters, a mode that you set and clusters with settings
    of ipvs mode are not changed.
bugfixes:
  - reset - the rules of kube-proxy's nftables mode are deleted, also from a removed node, unless ``flush_iptables`` is
    false.
