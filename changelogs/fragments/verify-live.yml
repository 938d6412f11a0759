---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - verify - asks etcd, the API servers and each host, so that a stopped kubelet is found at once. What only follows
    from another finding is no finding of its own.
  - verify - warns where a host is no longer what was deployed (``host_changed``, module ``host_drift``), with each
    setting's old and new value. What was deployed is kept in ``.k8n/hosts.json``.
  - verify - names the present log of a pod that runs and is not ready, not the previous one, which may not be there.
  - verify - asks each control plane host's own API server, also behind a load balancer. It finds nothing wrong with a
    cluster of Kubespray's for its ``dns_mode`` manual, services of IPv6 alone, an authority that another one has
    signed, or the second operator of cilium on a single node.
  - verify - has what it says to run as root ask an API server that answers, also where another control plane host is
    lost.
  - verify - names a node that was registered again with the same range of pod addresses, and that flannel has lost
    since (``node_not_in_flannel``).
