---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - Printed commands for hosts name ``kubectl``, ``crictl``, ``kubeadm`` and ``etcdctl.sh`` with the host's ``bin_dir``,
    also in reports. They failed on the RHEL family, where sudo's ``secure_path`` lacks ``/usr/local/bin``.
  - kubespray - flags and feature gates are also tested if the download directory is mounted ``noexec``. If the test
    fails to run on an installed node, the run stops unless ``k8n_confirm`` names the variable. Every test that is
    left out is reported with its reason.
  - kubespray - the run stops if the first control plane or etcd host of an existing cluster is reachable but cannot be
    inspected, for example after a reinstallation without Python. Kubespray could have created a new CA there.
  - kubespray - a warning names the control plane hosts if no API server's settings could be read for the comparison.
  - preflight - in IPVS mode, ``firewall_active`` reports a closed NodePort range on workers, and its commands open it.
  - preflight - ``dns_forwarding_broken`` warns if pods with ``dnsPolicy`` ``Default`` get only a loopback name server,
    as on Ubuntu 26.04 with Kubespray v2.31. Setting ``upstream_dns_servers``, as ``up`` does, hid this.
