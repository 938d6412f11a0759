---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - preflight - ``variable_unread`` names files in ``group_vars`` and ``host_vars`` that set Kubespray's variables, but
    that Ansible never loads.
  - preflight - blocks instead of warning if the failure is certain. This applies to disabled anonymous authentication
    without other probes, Cilium routing settings that stop its agents, an unreachable Cilium chart, a boolean given as
    a string on ansible-core 2.19 and later, ``nameservers`` given as a string with systemd-resolved, too many search
    domains for Docker, and a ``python3-apt`` whose Python is too old.
bugfixes:
  - preflight - evaluates Cilium's Helm values and the kubelet's configuration as Kubespray renders them, with your
    overrides. It detects that Cilium cannot start with ``cilium_tunnel_mode`` set to ``disabled``.
  - preflight - no longer takes a process, such as the distribution's nginx or etcd, for a part of the cluster because
    of its name.
  - preflight - ``selinux_enforcing`` passes once ``containerd_enable_selinux`` is set, as its fix says.
  - preflight, prepare - discover Python again if the interpreter in the fact cache no longer exists.
  - kubespray - stops before Kubespray would drain a host of a cluster that is gone, and names the leftover
    ``kubelet.service``. Like Kubespray, it recognizes container runtimes by their unit files.
