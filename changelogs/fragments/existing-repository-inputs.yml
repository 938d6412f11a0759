---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - init, up - ``-e allow_even_etcd=true`` is written to the inventory instead of being ignored.
  - ip_list inventory plugin - warn if the variables under ``all`` in ``vars`` also reach hosts of other inventory
    sources. The key ``0.0.0.0/0`` selects only the cluster's hosts.
  - hostname_check, sudo_check, ssh_latency - a fix with commands is printed once per task, not for each host.
  - preflight - ``prerequisite_missing`` warns if a host has no ``ping`` and ``ping_access_ip`` is true.
bugfixes:
  - init, up - use the run's vault passwords for encrypted variable files, inline values and inventories.
  - up - install Kubespray into the cluster directory if the one in the collections path needs another ansible-core,
    or missing libraries or collections.
  - up, deploy - the last screen names the Kubespray check that blocked the run, and its fix.
  - ip_list inventory plugin - warn about more columns and outputs that compete with the chosen one, and about
    interface names used as hostnames.
  - ip_list inventory plugin - ``FILE#A,B`` works on ``terraform output`` without ``-json``, and a column of IPv6
    networks, as in ``hcloud server list``, is ignored with a warning.
