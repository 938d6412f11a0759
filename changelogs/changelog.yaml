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
          is mounted ``noexec`` or was cleared by a reboot. If that test cannot run
          on an installed node, the run stops unless ``k8n_confirm`` names the variable.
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
        - up - a new cluster gets kube-proxy's iptables mode (nftables from Kubernetes
          1.36 on) instead of the deprecated ipvs mode. Existing clusters, a mode
          that you set and clusters with ipvs settings are not changed.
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
  0.6.0:
    changes:
      breaking_changes:
        - A first installation encrypts Secrets, and writes that choice to ``group_vars/all/00-encryption.yml``.
          If that file cannot be written, or to opt out, set ``kube_encrypt_secret_data``
          yourself. Existing clusters do not change.
        - Certificates are due 120 days before they expire, and ``maintain`` renews
          them too. If they are valid for less than a year, lower ``certificate_days``
          in ``k8n_thresholds``.
        - Every first installation writes ``upstream_dns_servers`` and ``kube_proxy_mode``
          to ``group_vars/all``, as ``up`` did. It stops if it cannot, or if the hosts
          have no DNS server in common. Set the variables that it prints, or ``kube_proxy_mode``
          to ``ipvs`` for Kubespray's default.
        - Kubespray v2.29 is no longer tested. Upgrade such a cluster to v2.30.0.
        - Run ``controller`` and ``init`` in each cluster directory, and commit the
          ``kubespray.cfg`` that they write. From then on ``plan``, ``apply``, ``converge``
          and the other playbooks that run Kubespray refuse another installed release.
          If you install Kubespray yourself, change ``release`` in that file when
          you upgrade.
        - Run ``init`` and ``verify`` in each cluster directory, and commit the result.
          That gives the cluster its own SSH sockets, and records its CAs. If the
          directory has a bastion, add ``-e k8n_trust_host_keys=true`` or ``-e k8n_known_hosts=FILE``
          to ``init``; with your own inventory, add the bastion's key to your ``known_hosts``.
        - The fetched kubeconfig names its context after that directory too. Replace
          ``kubernetes-admin@cluster.local`` with ``prod``, and ``kubernetes-admin@cluster.local-HOST``
          with ``prod-HOST``.
        - adopt, kubespray and prepare - take the cluster lock, so they fail while
          another run changes the cluster.
        - apply, deploy and restore - fail if their closing snapshot fails. Fix the
          cause, or set ``k8n_snapshot_after_change`` to false.
        - controller and init - ``kubespray_version=BRANCH@COMMIT`` installs that
          commit even if the branch has moved on. To be stopped when a name moves,
          pin a tag.
        - controller and init - without ``kubespray_version``, they keep the release
          of the directory. To upgrade, edit ``kubespray.cfg`` or pass ``kubespray_version``.
          To create a cluster with the former default, pass ``kubespray_version=v2.31.0``.
        - converge - ``k8n_auto_approve`` no longer covers a step that loses pods,
          manual edits or etcd data, or that needs a decision. Run ``plan``, read
          it, and then ``apply``.
        - deploy, up and ``site.yml`` - on a recorded cluster they do what ``converge``
          does, so a change needs a saved plan, a prompt or ``k8n_auto_approve``,
          and ``--tags`` and ``--limit`` do not apply. ``kubespray`` refuses changed
          settings. To run Kubespray without a plan and a rollback, pass ``-e k8n_unprotected=true``.
          ``deploy`` records a cluster in any writable inventory directory.
        - init - ``ansible.cfg`` is the same on every machine, with at most 20 forks.
          Run ``init`` once and commit the result. A clone then needs only ``controller``.
          Raise ``forks`` if preflight advises it.
        - init - fails if ``k8n_nodes`` omits a host of the inventory. To remove the
          host, add ``-e init_overwrite=cluster.k8n.yml``.
        - init - git now takes variable files with ``vault`` in their name. Encrypt
          any such file before you commit.
        - ip_list - refuses a string ``nodes`` that is only ``ip,access_ip``, a key
          that occurs twice, and a node named ``bastion``. Write the entry as a list
          item, merge the keys, or use the option ``bastion``.
        - ip_list, init and up - refuse a list that may keep or drop a host by mistake.
          That is a line that starts with ``;`` or a spreadsheet error, a remark after
          an address, a status such as ``decommissioned``, and for a new cluster a
          role column that contradicts ``control_plane``. Correct the line that the
          error names.
        - kubespray - ``k8n_playbook=recover_control_plane`` is refused if ``broken_etcd``
          has hosts and etcd is 3.6 or later, because Kubespray can delete the surviving
          member's data and then fail. Run ``k8n.cluster.verify`` and follow its diagnosis.
        - maintain - without a terminal, a pod that no controller recreates stops
          the run. Name it in ``k8n_confirm``.
        - plan - refuses an upgrade that would overwrite another tool's add-on, downgrade
          one, or stop at Cilium. Follow the refusal, or add ``-e k8n_confirm=components``.
        - plan - the outcome is ``not_compared`` instead of ``no_changes`` if a setting
          could not be compared. Give each clone and CI job the same ``.k8n/key.json``,
          which all hidden values now need.
        - plan and apply - a setting that was deployed with ``-e``, or from a missing
          vault file or a file that git ignores, is no longer removed if the run lacks
          it. Move it to committed ``group_vars``, or name it in ``k8n_confirm``.
        - preflight - blocks a word other than a boolean in a boolean variable of
          Kubespray, such as ``flase``. Write ``true`` or ``false``.
        - prepare - without ``prepare_firewall_sources``, the cluster's ports are
          open only to the networks of the nodes. List all networks there, with those
          of load balancers and API clients.
        - reset, and the removal of a node - keep the host's own firewall rules. Set
          ``flush_iptables`` to true to lose them. ``reset`` takes a snapshot first
          unless you pass ``-e k8n_snapshot_before_reset=false``, and moves Kubespray's
          keys out of ``credentials``.
        - reset, apply and restore - the name in ``k8n_reset`` and ``k8n_restore_cluster``
          is that of the inventory's directory, such as ``prod``, instead of ``cluster.local``.
        - 'snapshot - deletes the unencrypted snapshots that Kubespray leaves in ``/var/backups/etcd-*``,
          except for a recent one. To keep them, set ``etcd_backup_retention_count:
          -1``.'
        - snapshot - does not create ``k8n_snapshot_dir`` in an empty directory, or
          use it below a mount point of ``/etc/fstab`` that is not mounted. Mount
          the share, or create the directory yourself.
        - snapshot - encrypted snapshots from earlier releases are no longer rotated,
          because their cluster is unknown. Delete them yourself.
      bugfixes:
        - A clone that lacks a colleague's node is told to pull, not to delete the
          node.
        - A control plane host can join a cluster that has ``remove_anonymous_access``.
        - Kubespray's ``kubeadm reset`` after a failed or interrupted control plane
          join no longer runs on a member of a standalone etcd, whose data it deleted.
          If the join cannot be retried, preflight prints a reset that keeps etcd.
        - One slow response of etcd no longer fails the ``verify`` after a change.
        - Paths in a host's home directory are no longer masked as secrets.
        - Pods with ``dnsPolicy`` Default resolve names on Debian nodes that use the
          stub of systemd-resolved. If all nodes do, a first installation sets ``kube_resolv_conf``.
          For other clusters, preflight prints the setting.
        - The evidence has the newest lines of the journal before systemd 254 too,
          and ranks errors from before the run last.
        - The last screen quotes the error instead of the start of the output, shows
          a first attempt that failed differently, and reports an error in a task
          of this collection as its own fault.
        - The registry add-on works with Kubespray v2.32. With ``registry_storage_class``
          or ``nvidia_driver_install_container``, the run is refused until ``ansible.cfg``
          has ``allow_broken_conditionals = true``, which those roles need.
        - The reset of a host no longer fails with CRI-O on Debian, and no longer
          descends into the cgroup file system that Calico mounts.
        - The summary of a run does not count localhost as a host, or advise repeating
          a refused plan.
        - apply - a fault of the pod network from before the change no longer causes
          a rollback.
        - apply - a rollback deletes an EndpointSlice that the failed change created.
        - apply - a rollback restores Kubespray's whole directories, Helm releases
          and all its objects, and keeps their ``last-applied-configuration``. If
          anything is left, it says ``PARTLY ROLLED BACK``, and the next plan applies
          the old value.
        - apply and converge - with ansible-core 2.19, a change in waves no longer
          fails with ``Conditionals must have a boolean result``.
        - audit - an assertion that raises an error is reported with that error, not
          with the explanation of a false result.
        - bundle, preflight - find Cilium's Envoy image with Kubespray 2.32, which
          has renamed its variables.
        - deploy - ``--check`` works on new hosts.
        - init - accepts an apostrophe in the path, and a killed or concurrent run
          no longer leaves a directory that ignores ``k8n_nodes``.
        - init - copies Kubespray's sample as comments, so that it cannot override
          your settings. A deployed cluster keeps its copy, and the new check ``variable_overridden``
          names the lines that it outranks.
        - ip_list - names the cause for a section heading, a numbered list, a typographic
          dash in a range, and an inventory file that is not UTF-8.
        - kubespray - a host that is unreachable during the guards stops the run before
          Kubespray starts, and a host that Kubespray leaves out stops it before anything
          is recorded.
        - plan - a flag that kubeadm sets by itself, such as ``--enable-admission-plugins``,
          is no longer called a manual edit when a new setting replaces it.
        - plan - a setting is no longer reported as changed only because ansible-core
          2.19 renders it differently from 2.18, such as ``[]`` and ``"[]"``.
        - plan - in an upgrade, an entry that the deployed Kubespray release wrote
          is listed as a change of the release, not as a manual edit to keep. ``adopt``
          records the manual edits that it finds, so that the plan still tells them
          apart. If an earlier version has adopted manual edits, run ``adopt`` again
          before you install the next Kubespray release.
        - plan - lists manual edits of kube-proxy's settings whose default is empty,
          such as ``nodePortAddresses``.
        - plan - no longer prints "Not reviewed" for the tasks that are new in Kubespray
          2.32.
        - plan - prints the command that removes a lost member of kubeadm-managed
          etcd, and then plans the rest.
        - plan - the lines of Kubespray's sample are not listed under "Secrets not
          compared".
        - plan - with Kubespray 2.32, applies a setting of the container runtime by
          tags instead of a full run.
        - plan, adopt - files that Kubespray writes only on other Linux distributions
          are no longer listed.
        - plan, apply, converge, deploy, kubespray, restore, bundle, preflight - refuse
          a Kubespray that lacks a role, file, tag or variable that they rely on,
          and name it. Before, a renamed role made them leave out work without a message.
        - preflight - blocks if kubelet-csr-approver cannot resolve a node's name,
          or if a new cluster's kube-vip address is in use. It no longer asks for
          ``loadbalancer_apiserver`` beside kube-vip, or reports one unreachable load
          balancer twice.
        - preflight - does not limit ``kube_network_node_prefix`` if Kubespray 2.32
          turns off the allocation of node CIDRs.
        - preflight - no longer writes to the disk of an etcd member that has data.
        - preflight - reports any string in a boolean variable, such as ``flase``
          or ``"off"``.
        - prepare - no longer adds the SSH user to the sudo group if sudo works.
        - snapshot - no longer deletes or restores the snapshots of another cluster
          in the same directory.
        - up - chooses the kube-proxy mode for the real version of a Kubespray directory
          or branch, and a retry no longer switches from iptables to nftables.
        - verify - ``sysctl_not_loaded`` ignores ``net.netfilter.nf_conntrack_max``,
          which kube-proxy overwrites.
        - verify - no longer reports drift on a host that ``apply`` or ``restore``
          has installed again, if it differs from the lost one.
        - verify - waits for an etcd member that is only starting.
      major_changes:
        - New clusters get Kubespray's branch ``release-2.32`` at commit ``dbaabc563``,
          with Kubernetes 1.36 and ansible-core 2.19. Existing cluster directories
          keep their release.
        - The new file ``kubespray.cfg`` in the cluster directory holds the release,
          its commit, its source and the version of ansible-core. ``controller`` and
          ``init`` write and read it, so an upgrade is a one-line change in git.
      minor_changes:
        - A Kubespray release that is newer than the newest tested one is called untested,
          by ``upgrade_path`` too.
        - An unknown check id is answered with the nearest ids.
        - Every playbook that runs Kubespray recognizes the known faults of the installed
          release in its source, and avoids them where it can. With v2.32.0, these
          include the failures with a plain ``/etc/resolv.conf``, with IPv6 and in
          an etcd upgrade, and the reissue of etcd's certificates in every wave. ``audit``
          and ``plan`` state those that remain.
        - The module ``batches`` is public.
        - The playbook ``kubeconfig`` issues and revokes personal kubeconfigs.
        - The progress callback explains a failed SSH connection as preflight does.
        - apply - a rollout of the network plugin or another DaemonSet stops at the
          first pod that exits.
        - apply - a run with tags skips Kubespray's slow fact tasks if no other task
          reads their results.
        - compiled_modules - hosts keep the bytecode of modules in ``/run/k8n-bytecode``
          until they reboot, and the child runs of an operation share the packed modules.
          ``K8N_COMPILED_MODULES=false`` turns both off.
        - compiled_templates - also speeds up the loading of Kubespray's playbooks,
          and child runs share its cache.
        - compiled_templates and cleaned_facts callbacks - on ansible-core 2.17 and
          2.18 too, each disables itself with a warning if the internals that it patches
          have changed.
        - init and up - ``k8n_workers`` gives a dedicated control plane, ``k8n_api_address``
          one address for all API servers, and ``k8n_profile=hardened`` hardening
          settings. See ``docs/production.md``.
        - maintain - the plan lists the pending packages.
        - plan - enabling encryption is a step of its own, so that the other settings
          keep their rollback.
        - plan - writes ``reports/plan.md`` for a pull request. ``examples/pull-requests``
          has a workflow that uses it.
        - plan and adopt - no longer list the files that are not compared for manual
          edits.
        - playbooks - Python caches the bytecode of the collection's shared code,
          so that each run starts sooner.
        - preflight - checks the port of kube-vip's metrics, ``custom_cni_namespace``,
          and the keys of ``local_volume_provisioner_storage_classes``, which Kubespray
          2.32 renamed. It recognizes openSUSE MicroOS.
        - preflight - mounts an overlay in containerd's directory (``image_store_unusable``),
          and blocks Gateway API's experimental channel, and Multus if the group ``k8s_cluster``
          starts with a worker.
        - preflight - the check ``kube_version_end_of_life`` warns about a Kubernetes
          version that is past its end of life.
        - preflight - warns if several API servers have no shared address.
        - preflight and plan - render and parse Kubespray's templates with your variables
          (``template_fails``). To accept a webhook without its URL, waive that check
          instead of ``component_misconfigured``.
        - snapshot - ``k8n_snapshot_upload`` hands an encrypted snapshot to your upload
          command. With ``k8n_snapshot_identity``, the run fails if that key cannot
          decrypt the new snapshot.
        - up - installs the default release without a prompt if there is no Kubespray,
          so it needs no ``kubespray_version``.
        - up - its help shows the options of a first installation. It still accepts
          those of ``converge``, whose help lists them.
        - upgrade_path - leads to the default release, although that has no tag, and
          accepts a cluster that runs it.
        - verify - checks the enabled add-ons in their own namespaces (``addon_incomplete``),
          errors that system pods keep logging (``system_pod_logs_errors``), and mirror
          pods (``static_pod_not_listed``).
        - verify - ends with six lines of status, checks kube-vip's address and the
          security settings of the running components, and warns if the last snapshot
          is more than 26 hours old. The hosts record that snapshot for all clones.
        - verify and plan - the queries of the API server and etcd take less CPU time
          on the hosts.
      release_summary: "What you must do:\n\n- In each cluster directory, run ``controller``,\
        \ ``init`` and ``verify`` as ``docs/upgrade.md`` describes, and commit\n \
        \ the result with the new ``kubespray.cfg``. The directory keeps its Kubespray\
        \ release, and its snapshots still\n  restore. With a bastion, ``init`` needs\
        \ ``k8n_trust_host_keys`` or ``k8n_known_hosts``.\n- Before that commit, encrypt\
        \ each variable file that has ``vault`` in its name, because git now takes\
        \ it.\n- If an earlier release has adopted manual edits, run ``adopt`` again\
        \ before you upgrade Kubespray.\n- Give every clone and CI job the same ``.k8n/key.json``.\n\
        - In scripts, replace ``cluster.local`` with the name of the cluster directory\
        \ in ``k8n_reset``,\n  ``k8n_restore_cluster`` and the kubeconfig's context.\n\
        - A job that runs ``deploy``, ``up`` or ``site.yml`` on an existing cluster\
        \ now needs a saved plan or\n  ``k8n_auto_approve``.\n- Delete the logs of\
        \ first deployments, which have kubeadm's bootstrap token and certificate\
        \ key.\n- Read \"Breaking Changes\", \"Removed Features\" and \"Security Fixes\"\
        \ below for the steps that only some users need.\n"
      removed_features:
        - The former check ids in ``k8n_checks`` and ``k8n_waivers``. Replace ``os``
          with ``os_unsupported``, ``systemd`` with ``systemd_missing``, ``hostname``
          with ``hostname_invalid``, ``ip_not_local`` with ``ip_not_on_interface``,
          ``cilium_kernel`` and ``nftables_kernel`` with ``kernel_old``, ``control_plane_memory``
          and ``node_memory`` with ``memory_low``, ``fact_cache`` with ``limit_without_fact_cache``,
          and ``kube_version_known`` with ``kube_version_unknown``.
        - The module ``kubespray_settings``. For the option ``settings`` of ``node_probe``,
          pass the key ``settings`` of ``reports/preflight.json``.
        - The modules that ``ansible-doc -l`` did not list, except ``batches``, and
          all lookups. Run or import the playbooks instead, such as ``up`` for ``cluster_run``
          and ``cluster_site``, and ``apply`` for ``cluster_steps`` and ``cluster_apply``.
        - The playbooks that the reference called building blocks, except ``dynamic_groups``.
          Each remaining playbook takes the lock and reaches the bastion by itself.
          Instead of ``reconfigure``, run ``plan`` and ``apply``.
        - prepare - the option ``prepare_allow_unsupported_os``, which had no effect.
          Delete it.
      security_fixes:
        - A command can no longer reach another cluster with the same addresses through
          an open SSH connection, and every playbook that changes hosts refuses those
          whose CAs differ from the recorded ones.
        - Ansible's default callback no longer prints the bootstrap token and the
          certificate key in a first installation.
        - The bastion's SSH host key is checked like those of the hosts.
        - The progress output, the logs and the reports mask the values of vault files
          and ``credentials``, keys and tokens.
        - '``.k8n/settings.json`` has a keyed digest of every hidden value. If your
          git history has that file, change each weak password whose variable was
          in a vault file but is not named like a secret.'
        - '``artifacts``, ``credentials``, ``reports``, ``logs`` and ``batches`` exclude
          themselves from any git repository.'
        - progress - the log and the output of a failed command no longer show kubeadm's
          bootstrap token and certificate key, and skipped loop items are not logged.
          Delete the logs of first deployments, or do not share them.
        - support, and the evidence of a failure - mask a known secret completely,
          also inside a Basic credential, and the signature of a download URL. The
          last screen of a rollback gets the same mask.
    fragments:
      - 0.6.0.yml
      - boolean-conditionals.yml
      - checks-for-kubespray-2.32.yml
      - exact-host-lists.yml
      - internal-names.yml
      - known-faults.yml
      - kubespray-contract.yml
      - kubespray-release.yml
      - observed.yml
      - one-mask.yml
      - safe-defaults.yml
      - speed.yml
      - team.yml
      - upgrade-plan.yml
    release_date: '2027-01-09'
