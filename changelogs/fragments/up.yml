---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
major_changes:
  - up - the playbook that goes from a list of addresses to a verified cluster in one command (module ``cluster_up``,
    lookup ``cluster_run``).
minor_changes:
  - init, up - at a terminal they ask for what is not given, and whether to trust the keys of unknown hosts.
  - init, up - they say where ``k8n_nodes`` has machines that a ``cluster.k8n.yml`` of the user's has not, and make a
    deleted one again; a machine with another port or name is the same one.
  - In one cluster directory, with the ``activate`` of another in effect, a run ends instead of working on the
    other cluster.
  - init, up - in a directory with an inventory of Kubespray's they say which hosts would get another name.
  - controller, init, up - ``kubespray_version=TAG@COMMIT`` takes a tag or branch only if it is that commit.
  - controller - it works beside what a user has on the control node, such as a broken collection, ``PIP_USER``, a HOME
    on NFS, or a PyPy. Where pip cannot install into the Python that runs Ansible, a fix names this playbook instead.
  - controller - the file ``activate`` in a copied cluster directory refuses to lead to the cluster that was copied.
  - Hosts behind a host ``bastion`` are reached through it, as Kubespray's plays reach them; so are control plane hosts
    that ``--limit`` leaves out, which ``snapshot`` and ``renew`` ask.
  - A variable ``k8n_*`` that nothing reads is an error that says what was meant. One that is meant for Kubespray, and
    that nothing in it reads, is named (``variable_unread``), also one of a product that Kubespray no longer installs.
  - ip_list - a range of addresses may go on beyond a /24 without ``zones``.
  - prepare, preflight - where a cluster has IPv6 only, they go by ``ip6``, however Ansible reaches the hosts.
  - prepare, renew - they refuse an inventory with groups of an outdated name, whose hosts would be passed over.
  - prepare - where a system has no time service that can be set up, it says so and goes on.
