---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - Every playbook that runs Kubespray recognizes the known faults of the installed release in its source, and avoids
    them where it can. With v2.32.0, these include the failures with a plain ``/etc/resolv.conf``, with IPv6 and in an
    etcd upgrade, and the reissue of etcd's certificates in every wave. ``audit`` and ``plan`` state those that remain.
breaking_changes:
  - kubespray - ``k8n_playbook=recover_control_plane`` is refused if ``broken_etcd`` has hosts and etcd is 3.6 or later,
    because Kubespray can delete the surviving member's data and then fail. Run ``k8n.cluster.verify`` and follow its
    diagnosis.
bugfixes:
  - A control plane host can join a cluster that has ``remove_anonymous_access``.
  - The reset of a host no longer fails with CRI-O on Debian, and no longer descends into the cgroup file system that
    Calico mounts.
  - audit - an assertion that raises an error is reported with that error, not with the explanation of a false result.
  - kubespray - a host that is unreachable during the guards stops the run before Kubespray starts, and a host that
    Kubespray leaves out stops it before anything is recorded.
