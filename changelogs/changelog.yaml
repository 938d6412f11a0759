---
ancestor: null
releases:
  0.1.0:
    changes:
      release_summary: First release. Builds an inventory from IP addresses, checks
        and prepares the hosts, deploys with Kubespray, and scales, upgrades and repairs
        the cluster with ``plan`` and ``apply``.
    release_date: '2026-12-30'
  0.2.0:
    changes:
      bugfixes:
        - Do not use sudo on the control node because the inventory sets ``ansible_become``.
        - Never replace a state file that is newer, truncated or merge-conflicted.
        - Read ``group_vars/k8s_cluster`` if the inventory has no such group, as in
          Kubespray's sample. With such an inventory, run ``adopt`` again, or ``plan``
          reports these variables as changed.
        - apply - restoring a snapshot twice no longer repeats etcd revisions.
        - apply, up - run at the position of the import, fail the play if a step fails,
          and ask for passwords once.
        - bundle - include the images that Cilium, add-ons and kubeadm-managed etcd
          pull.
        - compiled_templates, grouped_forks, loaded_filters callbacks - no longer
          change task results.
        - plan - the drain forecast follows the eviction API and Kubespray's drain
          variables.
        - preflight - ``firewall_active`` and its fix cover pod and Service traffic.
        - preflight - accept ``su`` without sudo, image digests, anonymous registry
          tokens and leftover pod routes.
        - preflight, verify - a check that could not run no longer counts as passed.
        - snapshot - include the certificates if ``etcd_config_dir`` is set.
      deprecated_features:
        - cluster_steps, cluster_run lookups - will be removed in 1.0.0. Use the modules
          ``cluster_apply`` and ``cluster_site``. The lookups now run when their play
          starts.
        - controller_plan - the return value ``first_missing`` will be removed in
          1.0.0. Use ``controller_folders``.
        - kubespray_assertions - the return value ``gates[].failures[].values`` will
          be removed in 1.0.0. Use ``variables``.
        - kubespray_decision - ``even_etcd_allowed`` will be removed in 1.0.0. Add
          ``even_etcd`` to ``k8n_waivers``.
        - preflight_report - ``mended`` will be removed in 1.0.0. Use ``fixed_by_prepare``.
        - prepare role - ``prepare_allow_unsupported_os`` has no effect and will be
          removed in 1.0.0.
      major_changes:
        - Messages and task names use standard Kubernetes and Ansible terms. Update
          scripts that match output text or use ``--start-at-task``. Check ids, variables
          and JSON keys are unchanged.
        - deploy, apply - refuse a change that affects stored data or access until
          ``k8n_confirm`` names it.
        - maintain - new playbook for rolling reboots, package updates or your own
          tasks.
        - plan - shows the old value, new value and source of each setting. It migrates
          ``.k8n/settings.json`` to a format that 0.1.0 cannot read, so update every
          control node.
        - restore - new playbook that restores a snapshot, also onto blank control
          plane hosts.
        - verify - tests the pod network, Services and DNS with a temporary pod on
          every node, also after ``deploy``, ``adopt`` and ``apply``. ``k8n_verify_workload=false``
          or ``--check`` keeps verify read-only.
      minor_changes:
        - A lock on the hosts allows one change at a time per cluster.
        - Support ansible-core 2.22.
        - apply - ``k8n_batch_runners`` adds and upgrades workers from other machines.
        - apply - runs only the tags and hosts that a setting needs, and skips completed
          downloads. ``k8n_full_run`` forces the full run. API servers restart one
          at a time.
        - ip_list - reads CSV, ``/etc/hosts`` lines, JSON and shell arrays. ``k8n_nodes``
          accepts a file.
        - plan - ``k8n_repair`` repairs drift, and ``k8n_accept_budgets`` accepts
          PodDisruptionBudgets. CI jobs can read ``.k8n/plan-result.json``.
        - preflight - checks load balancers, kube-vip, DNS, proxies, registries, and
          the requirements of network plugins and add-ons. The commands of a fix can
          be pasted.
        - prepare - ``prepare_firewall`` sets up ufw or firewalld.
        - snapshot - supports kubeadm-managed etcd, encryption with age and a custom
          directory.
      release_summary: Adds a workload test, rolling maintenance, disaster recovery
        and faster changes, and corrects checks on many setups. To update the collection
        and a cluster directory, see ``docs/upgrade.md``.
    fragments:
      - 0.2.0.yml
    modules:
      - description: Reject unconfirmed changes that affect stored data or access
          (building block)
        name: change_guard
        namespace: ''
      - description: Run the steps of a saved plan (building block)
        name: cluster_apply
        namespace: ''
      - description: Allow one change at a time per cluster (building block)
        name: cluster_lock
        namespace: ''
      - description: Plan and run rolling maintenance (building block)
        name: cluster_maintain
        namespace: ''
      - description: Restore a snapshot on installed or blank control plane hosts
          (building block)
        name: cluster_restore
        namespace: ''
      - description: Run site.yml of a cluster directory (building block)
        name: cluster_site
        namespace: ''
      - description: Check whether a host already has Kubespray's downloads (building
          block)
        name: download_probe
        namespace: ''
      - description: Fail and print the commands that fix the error (building block)
        name: fail_with_fix
        namespace: ''
      - description: List the traffic that a host's firewall must allow (building
          block)
        name: firewall_rules
        namespace: ''
      - description: Allow cluster traffic in ufw or firewalld, and enable it (building
          block)
        name: host_firewall
        namespace: ''
      - description: Check whether a host needs a reboot (building block)
        name: maintenance_probe
        namespace: ''
      - description: Drain or uncordon a node (building block)
        name: node_drain
        namespace: ''
      - description: Detect the installed components before a restore (building block)
        name: restore_probe
        namespace: ''
      - description: Store, encrypt and verify etcd snapshots on the control node
          (building block)
        name: snapshot_store
        namespace: ''
      - description: Run a workload test step on a host (building block)
        name: workload_agent
        namespace: ''
      - description: Run one step of the workload test (building block)
        name: workload_test
        namespace: ''
    plugins:
      lookup:
        - description: List the groups that Kubespray adds hosts to at run time (building
            block)
          name: kubespray_groups
          namespace: null
    release_date: '2026-12-31'
