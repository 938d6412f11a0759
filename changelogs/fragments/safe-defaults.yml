---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
breaking_changes:
  - Run ``init`` and ``verify`` in each cluster directory, and commit the result. That gives the cluster its own SSH
    sockets, and records its CAs. If the directory has a bastion, add ``-e k8n_trust_host_keys=true`` or
    ``-e k8n_known_hosts=FILE`` to ``init``; with your own inventory, add the bastion's key to your ``known_hosts``.
  - deploy, up and ``site.yml`` - on a recorded cluster they do what ``converge`` does, so a change needs a saved plan,
    a prompt or ``k8n_auto_approve``, and ``--tags`` and ``--limit`` do not apply. ``kubespray`` refuses changed
    settings. To run Kubespray without a plan and a rollback, pass ``-e k8n_unprotected=true``. ``deploy`` records a
    cluster in any writable inventory directory.
  - reset, apply and restore - the name in ``k8n_reset`` and ``k8n_restore_cluster`` is that of the inventory's
    directory, such as ``prod``, instead of ``cluster.local``.
  - The fetched kubeconfig names its context after that directory too. Replace ``kubernetes-admin@cluster.local`` with
    ``prod``, and ``kubernetes-admin@cluster.local-HOST`` with ``prod-HOST``.
  - converge - ``k8n_auto_approve`` no longer covers a step that loses pods, manual edits or etcd data, or that needs a
    decision. Run ``plan``, read it, and then ``apply``.
  - maintain - without a terminal, a pod that no controller recreates stops the run. Name it in ``k8n_confirm``.
  - plan and apply - a setting that was deployed with ``-e``, or from a missing vault file or a file that git ignores,
    is no longer removed if the run lacks it. Move it to committed ``group_vars``, or name it in ``k8n_confirm``.
  - plan - the outcome is ``not_compared`` instead of ``no_changes`` if a setting could not be compared. Give each clone
    and CI job the same ``.k8n/key.json``, which all hidden values now need.
  - Every first installation writes ``upstream_dns_servers`` and ``kube_proxy_mode`` to ``group_vars/all``, as ``up``
    did. It stops if it cannot, or if the hosts have no DNS server in common. Set the variables that it prints, or
    ``kube_proxy_mode`` to ``ipvs`` for Kubespray's default.
  - init - git now takes variable files with ``vault`` in their name. Encrypt any such file before you commit.
  - init - fails if ``k8n_nodes`` omits a host of the inventory. To remove the host, add
    ``-e init_overwrite=cluster.k8n.yml``.
  - reset, and the removal of a node - keep the host's own firewall rules. Set ``flush_iptables`` to true to lose them.
    ``reset`` takes a snapshot first unless you pass ``-e k8n_snapshot_before_reset=false``, and moves Kubespray's keys
    out of ``credentials``.
  - prepare - without ``prepare_firewall_sources``, the cluster's ports are open only to the networks of the nodes.
    List all networks there, with those of load balancers and API clients.
  - apply, deploy and restore - fail if their closing snapshot fails. Fix the cause, or set
    ``k8n_snapshot_after_change`` to false.
  - snapshot - encrypted snapshots from earlier releases are no longer rotated, because their cluster is unknown. Delete
    them yourself.
  - adopt, kubespray and prepare - take the cluster lock, so they fail while another run changes the cluster.
security_fixes:
  - The bastion's SSH host key is checked like those of the hosts.
  - A command can no longer reach another cluster with the same addresses through an open SSH connection, and every
    playbook that changes hosts refuses those whose CAs differ from the recorded ones.
  - "``artifacts``, ``credentials``, ``reports``, ``logs`` and ``batches`` exclude themselves from any git repository."
  - "``.k8n/settings.json`` has a keyed digest of every hidden value. If your git history has that file, change each
    weak password whose variable was in a vault file but is not named like a secret."
  - The progress output, the logs and the reports mask the values of vault files and ``credentials``, keys and tokens.
  - Ansible's default callback no longer prints the bootstrap token and the certificate key in a first installation.
bugfixes:
  - init - copies Kubespray's sample as comments, so that it cannot override your settings. A deployed cluster keeps its
    copy, and the new check ``variable_overridden`` names the lines that it outranks.
  - init - accepts an apostrophe in the path, and a killed or concurrent run no longer leaves a directory that ignores
    ``k8n_nodes``.
  - snapshot - no longer deletes or restores the snapshots of another cluster in the same directory.
  - deploy - ``--check`` works on new hosts.
  - plan - lists manual edits of kube-proxy's settings whose default is empty, such as ``nodePortAddresses``.
  - prepare - no longer adds the SSH user to the sudo group if sudo works.
  - preflight - no longer writes to the disk of an etcd member that has data.
