# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# One entry for each playbook. Validation, ansible-doc and docs/reference.md all read this file.
---
argument_specs:
  controller:
    short_description: Install Kubespray and its ansible-core into the cluster directory
    description:
      - "Example: C(ansible-playbook k8n.cluster.controller -e k8n_dir=prod)"
      - "Common options: C(kubespray_version)."
      - See C(docs/install.md). The variables of the role C(k8n.cluster.controller) apply too, such as
        C(controller_download_python).
    options: &controller
      <<:
        - &dir
          k8n_dir:
            description: Cluster directory. For C(up), the default is the current cluster directory, else C(cluster).
            type: path
        - &source
          k8n_kubespray_source:
            description: URL or path of Kubespray's repository, instead of GitHub.
            type: str
        - &version
          kubespray_version:
            description: >-
              Tag or branch, optionally with C(@COMMIT); path of a checkout; or C(installed). The default is the release
              in C(kubespray.cfg), or the default release for a new cluster; for C(upgrade_path), the newest release.
            type: str
      k8n_ara:
        description: Record runs with ARA.
        type: bool
        default: false

  init:
    short_description: Create or update the cluster directory
    description:
      - "Example: C(ansible-playbook k8n.cluster.init -e k8n_dir=prod -e k8n_nodes=10.10.1.2-4)"
      - "Common options: C(k8n_user), C(k8n_control_plane), C(k8n_trust_host_keys)."
      - See C(docs/install.md). The variables of the role C(k8n.cluster.init) apply too.
    options: &init
      <<: [*controller]
      k8n_nodes:
        description: >-
          Addresses, as a comma-separated string or a list, or a file with them. C(FILE#NAME) selects a column or
          output.
        type: raw
      k8n_control_plane:
        description: Number or list of control plane hosts, as in C(ip_list).
        type: raw
      k8n_etcd:
        description: Number or list of etcd members, as in C(ip_list).
        type: raw
      k8n_workers:
        description: The workers, as in C(ip_list). C(exclude_control_plane) gives a dedicated control plane.
        type: raw
      k8n_api_address:
        description: Unused IP address at which kube-vip serves the API. Add C(/PREFIX) in a subnet larger than /24.
        type: str
      k8n_profile:
        description: C(hardened) writes a file with hardening settings.
        type: str
      allow_even_etcd:
        description: Accept an even number of etcd members. Written to the inventory, as in C(ip_list).
        type: bool
        default: false
      k8n_naming:
        description: Pattern for host names, as in C(ip_list).
        type: str
      k8n_zones:
        description: Zones and their networks, as in C(ip_list).
        type: raw
      k8n_user:
        description: SSH user.
        type: str
      k8n_port:
        description: SSH port.
        type: int
        default: 22
      k8n_jump_host:
        description: SSH bastion.
        type: str
      k8n_trust_host_keys:
        description: Trust SSH host keys on first use.
        type: bool
        default: false
      k8n_known_hosts:
        description: File with the SSH host keys.
        type: path

  prepare:
    short_description: Fix sudo, hostnames, Python and time synchronisation
    description:
      - "Example: C(ansible-playbook k8n.cluster.prepare)"
      - "Common options: C(k8n_hosts)."
      - See C(docs/install.md). The variables of the role C(k8n.cluster.prepare) apply too.
    options:
      <<:
        - &hosts
          k8n_hosts:
            description: Host pattern. The default is all hosts of the cluster.
            type: raw
        - &confirm
          k8n_confirm:
            description: What a refusal has named, such as a variable or a pod, to accept it; only with C(-e).
            type: list
            elements: str
        - &lock
          <<: [*confirm]
          k8n_break_lock:
            description: IDs of cluster locks to ignore, or C(all); only with C(-e).
            type: list
            elements: str
          k8n_lock_dir:
            description: Directory of the lock on a host, writable by all SSH users; set it in the inventory.
            type: path
            default: /tmp

  preflight:
    short_description: Find what would make Kubespray fail
    description:
      - "Example: C(ansible-playbook k8n.cluster.preflight)"
      - "Common options: C(k8n_report_dir), C(k8n_checks)."
      - See C(docs/checks.md).
    options: &preflight
      <<:
        - *hosts
        - &levels
          k8n_checks:
            description: Severity by check id, C(off), C(warn) or C(block).
            type: dict
          k8n_waivers:
            description: List of accepted findings, with reason and expiry date.
            type: raw
          k8n_own_variables:
            description: Names or wildcard patterns of your own variables, which C(variable_unread) ignores.
            type: list
            elements: str
        - &probes
          k8n_thresholds:
            description: Thresholds of the checks by name.
            type: dict
          k8n_probe_timeout:
            description: Seconds before a hanging host is reported as C(probe_failed).
            type: float
            default: 180
          k8n_zone:
            description: Failure domain of a host. The default is its subnet.
            type: str
        - &report
          k8n_report_dir:
            description: >-
              Report directory, relative to the working directory. The default is C(reports) in a cluster directory,
              else no report.
            type: path
        - &between
          k8n_between:
            description: Measure clocks, ports, latency and MTU between hosts.
            type: bool
            default: true

  audit:
    short_description: Evaluate Kubespray's assertions before it runs
    description:
      - "Example: C(ansible-playbook k8n.cluster.audit -b)"
      - "Common options: C(k8n_waivers)."
      - See C(docs/checks.md).
    options: &audit
      <<: [*levels]
      k8n_playbook:
        description: Kubespray playbook; only with C(-e).
        type: str
        default: cluster

  verify:
    short_description: Compare a running cluster with the inventory
    description:
      - "Example: C(ansible-playbook k8n.cluster.verify -b)"
      - "Common options: C(k8n_fetch_kubeconfig), C(k8n_report_dir)."
      - See C(docs/checks.md).
    options: &verify
      <<:
        - *levels
        - *probes
        - *report
        - &health
          k8n_verify_wait_seconds:
            description: >-
              How long to wait for the cluster to settle. The default is 0, but 120 after a change and 360 after a
              restore.
            type: float
          k8n_verify_workload:
            description: Run the workload test.
            type: bool
            default: true
        - &store
          k8n_snapshot_dir:
            description: Snapshot directory on the control node.
            type: path
            default: .k8n/snapshots
          k8n_snapshot_hosts:
            description: Inventory hosts that keep a copy of each snapshot.
            type: list
            elements: str
      k8n_fetch_kubeconfig:
        description: Write C(artifacts/admin.conf). C(up) does so by default.
        type: bool
        default: false
      k8n_snapshot_max_age_hours:
        description: Warn if the newest snapshot is older; 0 for no limit.
        type: int
        default: 26

  support:
    short_description: Write an archive to attach to a bug report
    description:
      - "Example: C(ansible-playbook k8n.cluster.support)"
      - See C(docs/troubleshooting.md).
    options:
      <<: [*report]

  adopt:
    short_description: Verify a cluster and record it in the state files
    description:
      - "Example: C(ansible-playbook k8n.cluster.adopt -b -i inventory.ini)"
      - See C(docs/inventory.md).
    options: &adopt
      <<:
        - *verify
        - *lock
        - &live
          k8n_ignore_live_settings:
            description: Variables that are neither compared with the running cluster nor cleaned up.
            type: list
            elements: str

  kubespray:
    short_description: Audit, then run any Kubespray playbook
    description:
      - "Example: C(ansible-playbook k8n.cluster.kubespray -b -e k8n_playbook=scale)"
      - "Common options: C(k8n_waivers)."
      - See C(docs/settings.md).
    options: &kubespray
      k8n_unprotected:
        description: >-
          Run all of Kubespray on a recorded cluster without a plan, a first host or a rollback; only with C(-e).
        type: bool
        default: false
      <<:
        - *audit
        - *lock
        - &changes
          <<: [*confirm]
          k8n_full_run:
            description: Apply settings with all of C(cluster.yml) on all hosts, and never skip downloads.
            type: bool
            default: false
        - &workloads
          k8n_workload_timeout:
            description: Seconds to wait for evicted workloads before the next drain; 0 for no wait.
            type: int
            default: 600
          k8n_accept_workloads:
            description: Workloads (C(NAMESPACE/NAME)) not to wait for.
            type: list
            elements: str
          k8n_workload_gate:
            description: >-
              Task file that must succeed on each uncordoned host before the next drain, relative to the working
              directory.
            type: path

  snapshot:
    short_description: Back up etcd, the keys and the cluster directory
    description:
      - "Example: C(ansible-playbook k8n.cluster.snapshot -b)"
      - "Common options: C(k8n_snapshot_hosts), C(k8n_snapshot_recipients)."
      - See C(docs/backup.md).
    options: &snapshot
      <<:
        - *store
        - &identity
          k8n_snapshot_identity:
            description: Private key file that decrypts the snapshot.
            type: path
      k8n_snapshot_recipients:
        description: Public keys that encrypt snapshots.
        type: list
        elements: str
      k8n_snapshots_kept:
        description: Snapshots to keep of each kind, 0 for all; in C(group_vars/all) or with C(-e).
        type: int
        default: 5
      k8n_snapshot_upload:
        description: Command that uploads each encrypted snapshot of C(snapshot), with C({file}) for its path.
        type: raw

  plan:
    short_description: Show the steps that make the cluster match the inventory
    description:
      - "Example: C(ansible-playbook k8n.cluster.plan -b)"
      - "Common options: C(k8n_confirm), C(k8n_repair)."
      - See C(docs/nodes.md).
    options: &plan
      <<:
        - *levels
        - *probes
        - *live
        - *store
        - *changes
        - &budgets
          k8n_accept_budgets:
            description: >-
              PodDisruptionBudgets (C(NAMESPACE/NAME)) that do not block a plan; in C(group_vars/all) or with C(-e).
            type: list
            elements: str
          k8n_accept_dead:
            description: Workers that are down, and are left out of a maintenance or of the steps that do not need them.
            type: list
            elements: str
      k8n_repair:
        description: Plan a step that repairs drift; only with C(-e).
        type: bool
        default: false

  restore:
    short_description: Restore a snapshot on installed or blank control plane hosts
    description:
      - "Example: C(ansible-playbook k8n.cluster.restore -b -e k8n_snapshot=latest)"
      - "Common options: C(k8n_restore_cluster), C(k8n_snapshot_identity)."
      - See C(docs/backup.md).
    options:
      <<:
        - *adopt
        - *between
        - *changes
        - *lock
        - *snapshot
        - &closing
          k8n_snapshot_after_change:
            description: End with a snapshot if keys, hosts, versions or settings have changed. C(up) always takes one.
            type: bool
            default: true
        - &opened
          k8n_snapshot:
            description: Snapshot file; for C(restore), also C(latest).
            type: str
      k8n_restore_cluster:
        description: Name of the cluster directory, which confirms a restore without a prompt; only with C(-e).
        type: str
      k8n_restore_data:
        description: With C(false), only keys are taken from the snapshot.
        type: bool
        default: true

  apply:
    short_description: Run the steps of the plan
    description:
      - "Example: C(ansible-playbook k8n.cluster.apply -b)"
      - "Common options: C(k8n_confirm), C(k8n_reset)."
      - See C(docs/nodes.md).
    options: &apply
      <<:
        - *plan
        - *adopt
        - *snapshot
        - *between
        - *lock
        - *workloads
        - *closing
        - k8n_rollback:
            description: Roll back a failed change of settings. If false, the failed state is kept for debugging.
            type: bool
            default: true
        - &wipe
          k8n_reset:
            description: Name of the cluster directory, which confirms a host reset without a prompt; only with C(-e).
            type: str
        - &size
          k8n_batch_size:
            description: Maximum hosts per batch. The default is computed; 100 for C(apply).
            type: int
        - &runners
          k8n_batch_runners:
            description: Commands that start C(ansible-runner worker) on other machines; for C(apply), only with C(-e).
            type: raw

  converge:
    short_description: Install a missing cluster, or plan and apply the differences
    description:
      - "Example: C(ansible-playbook k8n.cluster.converge -e k8n_auto_approve=true)"
      - "Common options: C(k8n_fetch_kubeconfig), C(k8n_reset)."
      - See C(docs/existing-repository.md).
    options: &converge
      <<: [*apply, *kubespray]
      k8n_auto_approve:
        description: Apply the plan without a saved plan or a prompt, unless it can lose data or needs a decision.
        type: bool
        default: false

  deploy:
    short_description: Install a cluster; for a recorded one, the same as converge
    description:
      - "Example: C(ansible-playbook k8n.cluster.deploy -b)"
      - "Common options: C(k8n_fetch_kubeconfig)."
      - See C(docs/install.md).
    options:
      <<: [*converge]

  up:
    short_description: Create the cluster directory, deploy, then take a snapshot
    description:
      - "Example: C(ansible-playbook k8n.cluster.up -e k8n_dir=prod -e k8n_nodes=10.10.1.2-4 -e k8n_user=admin)"
      - "The cluster: C(k8n_dir), C(k8n_nodes), C(k8n_control_plane) and C(kubespray_version)."
      - "For production: C(k8n_workers), C(k8n_api_address) and C(k8n_profile)."
      - "The SSH login: C(k8n_user), C(k8n_jump_host), and C(k8n_trust_host_keys) or C(k8n_known_hosts)."
      - Add C(-K) for a sudo password, and C(-k) for an SSH password.
      - It passes the options of C(converge) on to that playbook. See C(docs/install.md).
    options:
      <<: [*init, *levels]

  maintain:
    short_description: Drain, update, reboot and verify hosts in turn
    description:
      - "Example: C(ansible-playbook k8n.cluster.maintain -b)"
      - "Common options: C(k8n_maintain_update), C(k8n_maintain_reboot)."
      - See C(docs/maintenance.md).
    options:
      <<: [*levels, *probes, *health, *budgets, *lock, *workloads]
      k8n_maintain_reboot:
        description: When to reboot a host.
        type: str
        default: if_required
        choices: [always, if_required, never]
      k8n_maintain_reboot_timeout:
        description: Seconds for a host to return; can differ by host.
        type: int
        default: 600
      k8n_maintain_update:
        description: Update all packages with apt or dnf.
        type: bool
        default: false
      k8n_maintain_tasks:
        description: Task file to run on each drained host, relative to the working directory or your playbook.
        type: path
      k8n_maintain_max_unavailable:
        description: Workers under maintenance at once, as a number or a percentage of all workers.
        type: str
        default: "1"
      k8n_maintain_restart:
        description: Start an unfinished roll again; only with C(-e).
        type: bool
        default: false

  reset:
    short_description: Remove the cluster from all hosts
    description:
      - "Example: C(ansible-playbook k8n.cluster.reset -b)"
      - "Common options: C(k8n_reset)."
      - See C(docs/install.md).
    options:
      <<: [*levels, *snapshot, *lock, *wipe]
      k8n_snapshot_before_reset:
        description: Take a snapshot first if an etcd member has data; only with C(-e).
        type: bool
        default: true

  renew:
    short_description: Renew certificates that expire soon
    description:
      - "Example: C(ansible-playbook k8n.cluster.renew -b)"
      - See C(docs/backup.md).
    options:
      <<: [*probes, *lock]

  kubeconfig:
    short_description: Issue or revoke a personal kubeconfig
    description:
      - "Example: C(ansible-playbook k8n.cluster.kubeconfig -b -e k8n_kubeconfig_user=NAME -e k8n_kubeconfig_role=edit)"
      - See C(docs/production.md).
    options:
      k8n_kubeconfig_user:
        description: The Kubernetes user name.
        type: str
      k8n_kubeconfig_role:
        description: The ClusterRole, such as C(view), C(edit), C(admin) or C(cluster-admin).
        type: str
        default: view
      k8n_kubeconfig_days:
        description: Days until the kubeconfig expires, at most 365.
        type: int
        default: 30
      k8n_kubeconfig_revoke:
        description: Take the role from the user.
        type: bool
        default: false

  unpack:
    short_description: Create the cluster directory from a snapshot
    description:
      - "Example: C(ansible-playbook k8n.cluster.unpack -e k8n_snapshot=backup.tar.gz -e k8n_dir=prod)"
      - "Common options: C(k8n_snapshot_identity)."
      - See C(docs/backup.md).
    options:
      <<: [*dir, *opened, *identity]

  upgrade_path:
    short_description: List the Kubespray releases and commands of an upgrade
    description:
      - "Example: C(ansible-playbook k8n.cluster.upgrade_path)"
      - "Common options: C(kubespray_version)."
      - See C(docs/upgrade.md).
    options:
      <<: [*source, *version]
      k8n_upgrade_from:
        description: Deployed Kubespray release. The default is the one in C(.k8n/deployed.json).
        type: str

  bundle:
    short_description: Collect files and images for air-gapped hosts
    description:
      - "Example: C(ansible-playbook k8n.cluster.bundle -e k8n_bundle=/media/bundle)"
      - See C(docs/air-gapped.md).
    options:
      <<:
        - *source
        - &bundled
          k8n_bundle:
            description: Bundle directory.
            type: path
      k8n_bundle_machines:
        description: CPU architectures.
        type: list
        elements: str
        default: [x86_64]

  bundle_serve:
    short_description: Serve a bundle to air-gapped hosts
    description:
      - "Example: C(ansible-playbook k8n.cluster.bundle_serve -e k8n_bundle=/srv/bundle)"
      - See C(docs/air-gapped.md). The variables of the role C(k8n.cluster.bundle_serve) apply too.
    options:
      <<: [*bundled]

  batches:
    short_description: Split a large inventory into batches
    description:
      - "Example: C(ansible-playbook k8n.cluster.batches -e k8n_batches_dir=batches)"
      - "Common options: C(k8n_batch_size), C(k8n_batch_playbook)."
      - See C(docs/large-sites.md).
    options:
      <<:
        - *hosts
        - *size
        - &parts
          k8n_batches_dir:
            description: >-
              Directory of the batches. The default is C(batches), but the playbook C(batches) writes none without it.
            type: path
      k8n_batch_playbook:
        description: Playbook that each batch runs.
        type: str
        default: k8n.cluster.preflight

  merge:
    short_description: Combine the results of batches into one report
    description:
      - "Example: C(ansible-playbook k8n.cluster.merge -e k8n_batches_dir=batches)"
      - See C(docs/large-sites.md).
    options: &merge
      <<: [*preflight, *verify, *audit, *parts]

  run_batches:
    short_description: Run the batches on other machines, then merge
    description:
      - "Example: C(ansible-playbook k8n.cluster.run_batches -e k8n_batch_runners=admin@10.9.0.1)"
      - See C(docs/large-sites.md).
    options:
      <<: [*merge, *runners]
