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
  0.3.0:
    changes:
      bugfixes:
        - A playbook that does not read ``k8n_dir``, ``k8n_nodes`` or ``k8n_hosts``
          refuses them as extra variables, unless they name the whole active cluster.
          ``reset -e k8n_dir=staging`` used to reset the activated cluster.
        - A rebuild of the control plane keeps the data of surviving etcd members.
          To return to the snapshot's data, restore it again afterwards.
        - A restore stops the API servers first, replaces a damaged database, checks
          the encryption key, clears stored alarms, and restarts pods whose address
          records it lost. With piped output, its warning comes first.
        - A run that is ended by a signal leaves no keys of a snapshot in ``local_tmp``.
        - A run that would uninstall a node's Docker or CRI-O, or recreate the registry
          add-on's volume, needs ``k8n_confirm``.
        - A snapshot no longer needs etcd quorum.
        - An obsolete record of a rebuild or of maintenance no longer blocks or shortens
          a later run.
        - An upgrade no longer starts the new API server with a feature gate, flag
          or admission plugin that was removed from the inventory.
        - Automatic snapshots are named ``TIME.auto.tar.gz`` and no longer rotate
          out scheduled ones, or the one from before an unfinished change. Snapshots
          without Kubernetes keys are named ``TIME.nokeys.tar.gz``.
        - Kubespray deletes the namespace of cert-manager and its Secrets in every
          run. ``apply`` skips that task. ``deploy``, ``up`` and ``kubespray`` refuse
          to run it on an existing namespace, unless ``k8n_confirm`` lists ``cert_manager_namespace``.
        - No playbook starts Kubespray if it would replace a CA, a key or the etcd
          cluster of existing hosts.
        - The fixes for a missing ping, a wrong ``access_ip`` and broken VXLAN checksum
          offload name those causes.
        - ip_list, init and up - read aligned tables with empty cells, and addresses
          with a prefix length in tables.
        - ip_list, init and up - refuse a list in which a subnet, bastion, gateway
          or hypervisor would become a host, and stop after 20 errors.
        - maintain - a resumed run no longer drains a node while other nodes are unhealthy.
        - preflight - blocks a become user other than root.
      minor_changes:
        - A variable that closely resembles one of this collection gets a warning.
        - Snapshots include the inventory, settings and state files, which the new
          playbook ``unpack`` writes on a new control node. ``up`` ends with a snapshot,
          and ``k8n_snapshot_hosts`` keeps copies on other hosts.
        - '``ansible-doc -t role k8n.cluster.playbooks -e NAME`` lists the options
          of a playbook. Their values are checked before a host is contacted. An option
          of another playbook that is typed with ``-e`` gets a warning, or an error
          if it selects hosts or a snapshot.'
        - '``plan`` and ``apply`` bring back a host that was reinstalled under the
          same name, and an etcd member with a damaged database.'
        - '``restore`` accepts ``k8n_snapshot=latest``. With ``k8n_restore_data=false``
          it restores only keys. It can put back a replaced etcd CA, rebuild blank
          etcd hosts, and create new Kubernetes keys if no snapshot has them.'
        - '``verify`` has the new checks ``referenced_file_missing``, ``snapshot_missing``
          and ``snapshot_single_copy``.'
        - '``verify``, ``preflight``, ``deploy``, ``plan``, ``maintain`` and ``restore``
          share one diagnosis of lost hosts, with one next action. It replaces the
          findings that it explains (check ``cluster_needs_recovery``).'
        - apply - checks each changed setting in the running cluster, restarts components
          that have not loaded it, and removes what the old value left behind. A setting
          that is not in effect stays in later plans.
        - apply, maintain, reset and restore - name the cluster's directory and hosts
          before they ask.
        - deploy, apply and kubespray - fetch files and images in parallel, and then
          skip Kubespray's download role.
        - init and up - print the hosts and roles that they read.
        - ip_list, init and up - ``FILE#A,B`` selects the columns or Terraform outputs
          of an address list.
        - maintain - ``k8n_accept_dead`` leaves out dead workers. Kubespray's pause,
          confirmation and hook variables apply.
        - maintain and upgrades - a pod gets its own grace period unless ``drain_grace_period``
          is set.
        - maintain and upgrades - wait until evicted workloads are ready again before
          the next drain. See ``k8n_workload_timeout``, ``k8n_accept_workloads`` and
          ``k8n_workload_gate``.
        - plan - names what Kubespray's selected tasks delete or restart. A control
          plane setting no longer needs a full run.
        - plan - refuses removed or locked feature gates, and an upgrade that removes
          an API in use. An upgrade starts with preflight, and flags and admission
          plugins are tried on the new binaries.
        - preflight - ``variable_unread`` also reports variables that have no effect
          with the installed versions, such as ``containerd_registry_auth`` with containerd
          2.
        - preflight and verify - if a finding blocks, only the report and ``-v`` list
          the unknown checks.
        - progress - one command has one log and one summary, which ends with the
          cause and the next command. The slowest tasks and the failures that Kubespray
          ignores go only to the log. Update scripts that match output text.
        - verify - the new check ``configuration_not_loaded`` finds components that
          need a restart.
        - verify - the new check ``pod_egress_failed`` compares what pods and their
          hosts reach outside the cluster.
      release_summary: Recovers lost hosts without replacing keys or data, checks
        that applied settings are in effect, and protects workloads during maintenance
        and upgrades. To update the collection and a cluster directory, see ``docs/upgrade.md``.
    fragments:
      - 0.3.0.yml
      - cert-manager.yml
      - commands.yml
      - inputs.yml
      - recovery.yml
      - settings.yml
      - targets.yml
      - workloads.yml
    modules:
      - description: Try feature gates and flags on the binaries to be installed (building
          block)
        name: argument_guard
        namespace: ''
      - description: List the deprecated APIs that clients request (building block)
        name: deprecated_apis
        namespace: ''
      - description: Protect the keys and the etcd of an existing cluster (building
          block)
        name: identity_guard
        namespace: ''
      - description: Read or write the keys in a certificate directory (building block)
        name: key_files
        namespace: ''
      - description: Protect the namespace of cert\-manager (building block)
        name: namespace_guard
        namespace: ''
      - description: Read the options that protect workloads in an upgrade (building
          block)
        name: roll_settings
        namespace: ''
      - description: Protect the containers of a second container runtime (building
          block)
        name: runtime_guard
        namespace: ''
      - description: Put changed settings into effect (building block)
        name: settings_activate
        namespace: ''
      - description: Predict what each setting changes in the cluster (building block)
        name: settings_expected
        namespace: ''
      - description: Observe settings in the running components (building block)
        name: settings_probe
        namespace: ''
      - description: Create a cluster directory from a snapshot (building block)
        name: snapshot_unpack
        namespace: ''
      - description: Drop obsolete arguments from kubeadm's ConfigMaps (building block)
        name: stored_arguments
        namespace: ''
    release_date: '2026-12-31'
  0.4.0:
    changes:
      bugfixes:
        - A CA file with a chain, a bundle or a renewed certificate no longer counts
          as another cluster's.
        - The options of ``up`` no longer stop other playbooks, unless ignoring them
          could change the wrong hosts.
        - adopt, plan, preflight - read etcd's type, data directories and Calico's
          datastore from the hosts.
        - apply - a failed upgrade uncordons only its own nodes, and the summary counts
          the changes on runners.
        - apply - encrypting existing Secrets no longer copies their data into ``last-applied-configuration``.
          If you enabled encryption with 0.3.0, run ``kubectl apply set-last-applied
          -f MANIFEST`` for each Secret that an application fills in, before you or
          Kubespray apply that manifest again.
        - apply - keep add-ons, files, lines and labels that another tool manages
          or that were edited, and record the change.
        - apply - retry an upgrade if kubeadm's health check Job completed late.
        - apply - the next drain waits for the leaders of a restarted control plane.
        - apply - when the etcd members change, leftovers of settings are removed
          only after preflight and the snapshot.
        - apply, maintain - never drain all the nodes that serve a workload together.
          The plan shows the waves.
        - deploy - Kubespray's download role runs if a new host cannot pull an image.
        - deploy, apply - adding a worker or a run with ``--limit`` no longer fails
          for a missing ``openssl.conf`` after the first etcd host was restored or
          replaced.
        - deploy, apply - require ``k8n_confirm`` before Kubespray deletes the data
          of a container runtime on a new host, or removes packages that depend on
          runc.
        - init - advise ``plan`` instead of a new deployment if the cluster exists.
        - ip_list - read NetBox exports, concatenated tables and non-ASCII column
          names. Limit a list to 1,048,576 addresses.
        - ip_list - read the lists again that 0.2.0 read correctly. A doubtful column
          or output is a warning.
        - plan - a value that makes a manifest invalid no longer turns its objects
          into leftovers or pending settings.
        - plan - give the advice of ``verify`` for a host that is down. A stopped
          etcd member makes the cluster unhealthy instead of counting as lost.
        - plan - name the etcd members that do not respond.
        - plan - never recommend Kubespray's ``recover_control_plane.yml``.
        - plan - show where ``apply`` would stop for an invalid setting, a replaced
          etcd CA or a second container runtime.
        - plan - switching off kube-vip needs ``k8n_confirm`` while it serves the
          API address or Services.
        - plan, adopt - a setting in a JSON file, such as the one that kube-router
          rewrites, no longer stays pending.
        - plan, apply, restore - recover a host that is lost during an upgrade. ``k8n_accept_dead``
          leaves out a dead worker.
        - plan, preflight - refuse a variable that is not the list or mapping that
          Kubespray needs.
        - plan, verify - the cordons and changes of an unfinished upgrade are not
          reported as obstacles or drift.
        - preflight - a silent IPv6 address, a slow response or a single HTTP 500
          does not make a download server unreachable.
        - preflight - detect an apt module that cannot run, and warn of an OS release
          that Kubespray does not list.
        - preflight - detect drop-ins that replace the kubelet's command, a CPU too
          old for Calico, and dnf on Python 3.6.
        - preflight - detect old peer addresses in the etcd data of a failed first
          deployment.
        - preflight - detect sysctl keys on which Kubespray's reload fails, and files
          that override its settings at boot.
        - preflight - test one image of each registry through its redirects, and allow
          for slow name lookups.
        - preflight - wait for a name server as long as glibc does, up to 25 seconds.
        - preflight - warn if the cluster's DNS pods would forward to themselves after
          a restart.
        - preflight, verify - wait up to 20 seconds for a slow package repository,
          chart repository or registry.
        - reset, apply - remove the cluster's DNS address from a host that was reset.
        - reset, apply - reset or remove a host with Flannel or kube-router after
          a reboot has deleted its downloads.
        - restore - a rebuild fetches ``artifacts/admin.conf``, which a new control
          node lacks.
        - restore - refuse an encryption key or a Kubernetes version that does not
          match the etcd data that is kept.
        - up - say that a host does not respond, instead of asking to trust its key.
        - up - sets ``upstream_dns_servers`` for a new cluster, which prevents a DNS
          loop after a restart.
        - verify - a pod that restarted after a power loss is not reported as crashing.
        - verify - after an API outage, wait for kube-proxy and CoreDNS to reconnect
          before a Service counts as unreachable.
        - verify - does not record an unfinished upgrade as complete, which left the
          workers on the old version.
        - verify - repeat a request that fails because an etcd member has just restarted.
        - verify - test pod egress on hosts with a local resolver.
        - verify - the command that fetches the kubeconfig repeats ``-K`` and the
          inventory options.
        - verify, adopt, plan - detect manual edits of ``etcd.env``.
        - verify, plan - do not advise reverting or adopting the changes of an unfinished
          ``apply``.
        - verify, restore - do not record the hosts of an interrupted ``apply`` or
          ``up`` as deployed. The resumed ``apply`` skipped the rest of their installation.
      minor_changes:
        - All playbooks say how to follow a running operation, or how to resume an
          unfinished one.
        - The help of each playbook starts with an example and its common options.
        - adopt, plan - list manual edits of configuration files and add-ons that
          Kubespray would overwrite, and the variables that keep them. To lose them,
          pass ``-e k8n_confirm=manual_edits``.
        - apply - a resumed upgrade skips finished nodes and the preparation of the
          hosts.
        - apply - steps print upgraded nodes instead of plays and passed audits.
        - 'apply, deploy, restore - end with a snapshot of the changed cluster. ``k8n_snapshot_after_change:
          false`` skips it.'
        - snapshot - include variable files, inventory directories, playbooks and
          roles, and name what is left out.
        - up - tests the SSH login before it installs Kubespray.
        - up, apply, maintain, restore - a resume waits for commands that still run
          on the hosts.
        - up, apply, maintain, restore - continue if the terminal is lost, and print
          to ``.k8n/operation.log``.
        - verify - ``snapshot_cannot_rebuild`` warns if the newest snapshot lacks
          the live keys, hosts, versions or settings.
      release_summary: Operations resume after an interruption, keep what the user
        owns, and check used hosts and real networks. Cluster directories and snapshots
        of 0.3.0 need no migration. To update the collection, see ``docs/upgrade.md``.
    fragments:
      - 0.4.0.yml
      - interrupted-operations.yml
      - keep-user-data.yml
      - observed-settings.yml
      - real-networks.yml
    modules:
      - description: End an operation with a snapshot (building block)
        name: closing_snapshot
        namespace: ''
      - description: Render the files with which Kubespray signs etcd certificates
          (building block)
        name: etcd_signing_files
        namespace: ''
      - description: Test the SSH login for a new cluster, and record its DNS servers
          (building block)
        name: first_login
        namespace: ''
      - description: Find out whether kubeadm's health check was only late (building
          block)
        name: kubeadm_health_check
        namespace: ''
    release_date: '2027-01-03'
  0.5.0:
    changes:
      bugfixes:
        - adopt, plan - no longer suggest a control plane flag without the volume
          for its path, which stopped the API server.
        - apply - a removed host is reached with the SSH settings that ``vars`` gives
          its zone or network.
        - apply - after a restore in the middle of an upgrade, kubeadm runs again
          on the control plane.
        - apply - fails if an earlier apply is unfinished and the cluster is unhealthy,
          even if no step is left.
        - apply - with ``download_run_once``, upgraded and new workers get the new
          image of kube-proxy.
        - apply, maintain - a wave no longer takes more pods than a PodDisruptionBudget
          allows, which made its drains time out.
        - init, up - use the run's vault passwords for encrypted variables and inventories.
        - kubespray - stops if the first control plane or etcd host of a cluster cannot
          be inspected, where Kubespray could have created a new CA, and before it
          would drain a host of a cluster that is gone.
        - kubespray - tests flags and feature gates also if the download directory
          is mounted ``noexec`` or was cleared by a reboot.
          If that test cannot run on an installed node, the
          run stops unless ``k8n_confirm`` names the variable.
        - playbooks - an import is skipped if ``--limit`` or ``--tags`` selects nothing
          of the cluster.
        - playbooks - on Python 3.8 and 3.9, print how to get a newer Python instead
          of crashing.
        - playbooks - printed commands use the host's ``bin_dir``, which sudo's ``secure_path``
          lacks on the RHEL family.
        - preflight - no longer takes the distribution's nginx or etcd for a part
          of the cluster.
        - preflight - reports a closed NodePort range in ipvs mode, and pods that
          get only a loopback name server, as on Ubuntu 26.04.
        - reset - deletes the rules of kube-proxy's nftables mode, also from a removed
          node.
        - up - installs Kubespray into the cluster directory if the one in the collections
          path cannot run.
        - up - prints its result, the cause of a failure and the next command after
          Ansible's recap.
      major_changes:
        - apply - a changed setting reaches one host first, then the others in waves,
          with a health check and a workload test after each. A failure is rolled
          back, and the last screen has the component's own error. ``-e k8n_rollback=false``
          keeps the failed state.
        - converge - this new playbook installs a missing cluster, applies differences,
          and otherwise reports no change. Import it into a ``site.yml`` that runs
          every day. ``examples/repository`` shows how.
        - playbooks - after a failed task and in the findings of ``verify``, the errors
          from the hosts' logs are printed. The new playbook ``support`` writes one
          archive for a bug report, with secrets masked.
        - up - a new cluster gets kube-proxy's iptables mode (nftables from Kubernetes 1.36 on) instead of
          the deprecated ipvs mode. Existing clusters, a mode that you set and clusters
          with ipvs settings are not changed.
        - up, controller - if no installed Python suits Kubespray, they download one
          into the cluster directory, after a prompt or with ``controller_download_python=true``.
      minor_changes:
        - adopt, plan - find manual edits in more of the static pods' fields, and
          in files such as registry mirrors and systemd units.
        - ansible-doc - lists only the five modules for users. The names of the building
          blocks still work. Names with ``__internal`` may change in any release.
        - apply - a new policy of the kubelet's CPU or memory manager drains each
          node and deletes its checkpoint file.
        - apply - an upgrade stops at the first host whose kubelet or static pods
          do not stay up.
        - plan, apply - with ``k8n_accept_dead``, workers can be added and removed
          and certificates renewed while another worker is down. A step that needs
          every host is refused.
        - preflight - evaluates Cilium's Helm values and the kubelet's configuration
          as Kubespray renders them, and names variable files that Ansible never loads.
        - up, deploy - the fetched ``artifacts/admin.conf`` has an additional context
          for each API server.
        - verify, plan - name deleted objects of kubeadm and Kubespray, and ``k8n_repair``
          restores them.
      release_summary: "What you must do:\n\n- Update each cluster directory as ``docs/upgrade.md``\
        \ describes. Its ``verify`` records the cluster's system objects.\n  Directories\
        \ and snapshots of 0.4.0 need no migration. Run ``plan`` again before the\
        \ next ``apply``.\n- Change settings with ``apply`` or ``converge``, because\
        \ ``deploy`` has no rollback. Allow more time for it in CI:\n  each wave of\
        \ hosts is one Kubespray run.\n- Run ``preflight``. Some warnings now block\
        \ because their failure is certain, such as a boolean given as a string on\n\
        \  ansible-core 2.19 and later. ``k8n_checks`` can make one a warning again.\n\
        - If a script searches the output for \"TO GO ON\", search for \"To retry\"\
        \ or \"To resume\".\n"
    fragments:
      - 0.5.0.yml
    release_date: '2027-01-05'
