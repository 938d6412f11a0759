---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Mutations that the tests must catch. Each replaces `find`, which must occur exactly once in `file`, with `put`. The
# paths in `tests` are relative to tests/unit.

# Mutations of the checks that evaluate a single host.
- file: plugins/plugin_utils/_checks/host/storage.py
  find: "if free < wanted and wanted >"
  put: "if free > wanted and wanted >"
  tests: [plugins/plugin_utils/_checks/host/test_judge_storage.py]
- file: plugins/plugin_utils/_checks/host/storage.py
  find: 'part = thresholds["free_block_percent"] / 100'
  put: 'part = thresholds["free_block_percent"] / 10'
  tests: [plugins/plugin_utils/_checks/host/test_judge_storage.py]
- file: plugins/plugin_utils/_checks/host/storage.py
  find: "if percent < wanted:"
  put: "if percent <= 0:"
  tests: [plugins/plugin_utils/_checks/host/test_judge_storage.py]
- file: plugins/plugin_utils/_checks/host/system.py
  find: "elif _numbers(version[0]) < _numbers(wanted):"
  put: "elif version[0] < wanted:"
  tests: [plugins/plugin_utils/_checks/host/test_judge_system.py]
- file: plugins/plugin_utils/_checks/host/system.py
  find: "elif kubelet or kubeadm:"
  put: "elif kubelet and kubeadm:"
  tests: [plugins/plugin_utils/_checks/host/test_judge_system.py]
- file: plugins/plugin_utils/_lifecycle/planning/plan.py
  find: "    if refused:\n        # After each step"
  put: "    if False:\n        # After each step"
  tests: [plugins/plugin_utils/_lifecycle/test_plan.py]
- file: plugins/plugin_utils/_lifecycle/steps/remove.py
  find: "if isinstance(step, cls)"
  put: "if not isinstance(step, cls)"
  tests: [plugins/plugin_utils/_lifecycle/test_plan.py]
- file: plugins/plugin_utils/_lifecycle/model.py
  find: "self.digest == saved.digest"
  put: "bool(self.digest)"
  tests: [plugins/plugin_utils/_lifecycle/test_plan.py]
- file: plugins/plugin_utils/_lifecycle/planning/plan.py
  find: "if any(step.needs_valid_certificates for step in steps):"
  put: "if not steps:"
  tests: [plugins/plugin_utils/_lifecycle/test_renewals.py]
- file: plugins/plugin_utils/_lifecycle/recovery/steps/restore.py
  find: "len(sources) >= majority"
  put: "len(sources) > majority"
  tests: [plugins/plugin_utils/_lifecycle/test_etcd_recovery_plan.py]
- file: plugins/plugin_utils/_lifecycle/recovery/planning.py
  find: "if found or diagnosis.blocks:"
  put: "if found:"
  tests: [plugins/plugin_utils/_lifecycle/test_recovery.py]
- file: plugins/plugin_utils/_lifecycle/recovery/planning.py
  find: "& {*now.hosts.core}:"
  put: "- {*now.hosts.core}:"
  tests: [plugins/plugin_utils/_lifecycle/test_recovery.py]
- file: plugins/plugin_utils/_lifecycle/differences/members.py
  find: "len(change.leave) > 1 and change.join"
  put: "len(change.leave) > 2 and change.join"
  tests: [plugins/plugin_utils/_lifecycle/test_members.py]
- file: plugins/plugin_utils/_lifecycle/differences/members.py
  find: "- {*etcd.answering} - may"
  put: "- {*etcd.answering}"
  tests: [plugins/plugin_utils/_lifecycle/test_members.py]
- file: plugins/module_utils/_cluster/members.py
  find: "if why := _unhealthy_member(etcdctl, member):"
  put: "if why := _unhealthy_member(etcdctl, member) and None:"
  tests: [plugins/module_utils/_cluster/test_cluster_members.py]
- file: plugins/plugin_utils/_checks/settings/kept.py
  find: "if [*planned.get(group, ())] != [*wanted.groups[group]]"
  put: "if group not in planned"
  tests: [plugins/plugin_utils/_checks/settings/test_inventory_drift.py]
- file: plugins/module_utils/_cluster/renewal.py
  find: "if new != old:"
  put: "if {*new.values()}.isdisjoint(old.values()):"
  tests: [plugins/module_utils/_cluster/test_cluster_renewal.py]
- file: plugins/plugin_utils/_lifecycle/reset.py
  find: "if str(said) != name:"
  put: "if not said:"
  tests: [plugins/plugin_utils/_lifecycle/test_reset.py]
- file: plugins/plugin_utils/_batches/transport/runners.py
  find: "                    left.append(job)"
  put: "                    pass"
  tests: [plugins/plugin_utils/_batches/test_runners.py]
- file: plugins/plugin_utils/_batches/transport/runners.py
  find: "st_mtime >= planned"
  put: "st_mtime >= 0"
  tests: [plugins/plugin_utils/_batches/test_runners.py]
- file: plugins/plugin_utils/_batches/transport/received.py
  find: "set(names).intersection(archive.namelist())"
  put: "archive.namelist()"
  tests: [plugins/plugin_utils/_batches/test_runners.py]
- file: plugins/plugin_utils/_checks/settings/kept.py
  find: "elif runs and runs != wanted.kubernetes:"
  put: "elif runs and runs > wanted.kubernetes:"
  tests: [plugins/plugin_utils/_checks/settings/test_inventory_drift.py]
- file: plugins/plugin_utils/_checks/settings/kept.py
  find: "if group == ETCD or not kept or"
  put: "if group == ETCD or"
  tests: [plugins/plugin_utils/_checks/settings/test_inventory_drift.py]
- file: plugins/plugin_utils/_checks/host/system.py
  find: "if total < (least or 0)}"
  put: "if total <= (least or 0)}"
  tests: [plugins/plugin_utils/_checks/host/test_judge_system.py]
- file: plugins/plugin_utils/_checks/host/system.py
  find: "wanted = max(own, _KUBEADM_CPUS) if counts else own"
  put: "wanted = own"
  tests: [plugins/plugin_utils/_checks/host/test_judge_system.py]
- file: plugins/plugin_utils/_checks/host/system.py
  find: "if fails is False:"
  put: "if not fails:"
  tests: [plugins/plugin_utils/_checks/host/test_judge_system.py]
- file: plugins/plugin_utils/_checks/host/ports.py
  find: 'if port["on"] in host.groups and port.get("not_on") not in host.groups:'
  put: 'if port["on"] in host.groups:'
  tests: [plugins/plugin_utils/_checks/host/test_judge_ports.py]
- file: plugins/plugin_utils/_checks/host/ports.py
  find: 'elif taken["process"] is None and taken["protocol"] == "udp":'
  put: 'elif taken["process"] is None:'
  tests: [plugins/plugin_utils/_checks/host/test_judge_ports.py]
- file: plugins/plugin_utils/_checks/host/etcd_disk.py
  find: 'if found["p99_ms"] <= limit:'
  put: 'if found["p99_ms"] < limit:'
  tests: [plugins/plugin_utils/_checks/host/test_judge_etcd_disk.py]
- file: plugins/plugin_utils/_checks/host/etcd_disk.py
  find: 'unusable = found["p99_ms"] > limit * host.thresholds["etcd_fsync_block_times"]'
  put: 'unusable = found["p99_ms"] > limit'
  tests: [plugins/plugin_utils/_checks/host/test_judge_etcd_disk.py]
- file: plugins/plugin_utils/_checks/host/security.py
  find: "if _SET_BY_KUBESPRAY.intersection(family) and _LEFT_ALONE not in family:"
  put: "if _SET_BY_KUBESPRAY.intersection(family):"
  tests: [plugins/plugin_utils/_checks/host/test_judge_security.py]
- file: plugins/plugin_utils/_checks/host/remains.py
  find: "if not paths or (others and not _is_kubernetes(paths)):"
  put: "if not paths or others:"
  tests: [plugins/plugin_utils/_checks/host/test_judge_remains.py]
- file: plugins/plugin_utils/_checks/host/kernel.py
  find: 'for name in each.split("|"))'
  put: 'for name in each.split("|")[:1])'
  tests: [plugins/plugin_utils/_checks/host/test_judge_kernel.py]
- file: plugins/plugin_utils/_checks/host/downloads.py
  find: 'if downloads.get("once") and not host.is_control_plane:'
  put: 'if downloads.get("once"):'
  tests: [plugins/plugin_utils/_checks/host/test_judge_downloads.py]

# Mutations of how check results are classified, and of the user's severity overrides.
- file: plugins/plugin_utils/_checks/model.py
  find: "self.passed += [check.id for check in checks if check.id not in said]"
  put: "self.passed += [check.id for check in checks]"
  tests: [plugins/plugin_utils/_checks, plugins/plugin_utils/_checks/between_hosts]
- file: plugins/plugin_utils/_checks/levels.py
  find: 'if (level := isolation.level(problem, levels)) != OFF'
  put: 'if (level := isolation.level(problem, levels))'
  tests: [plugins/plugin_utils/_checks/test_levels.py]
- file: plugins/plugin_utils/_checks/levels.py
  find: "level = OFF if value is False else value"
  put: "level = value"
  tests: [plugins/plugin_utils/_checks/test_levels.py]
- file: plugins/plugin_utils/_checks/levels.py
  find: "if level == OFF and check in _ALWAYS_ON:"
  put: "if level == WARN and check in _ALWAYS_ON:"
  tests: [plugins/plugin_utils/_checks/test_levels.py]
- file: plugins/plugin_utils/_checks/levels.py
  find: "levels.setdefault(check, WARN) == BLOCK:"
  put: "levels.setdefault(check, BLOCK) == BLOCK:"
  tests: [plugins/plugin_utils/_checks/test_levels.py, plugins/plugin_utils/_checks/audit/test_waivers.py]
- file: plugins/plugin_utils/_checks/levels.py
  find: "levels.setdefault(check, WARN) == BLOCK:"
  put: "levels.setdefault(check, WARN) == OFF:"
  tests: [plugins/plugin_utils/_checks/test_levels.py, plugins/plugin_utils/_checks/audit/test_waivers.py]
- file: plugins/plugin_utils/_checks/levels.py
  find: "if number is None or not (number > 0 and math.isfinite(number)):"
  put: "if number is None or not number > 0:"
  tests: [plugins/plugin_utils/_checks/test_levels.py]
- file: plugins/plugin_utils/_checks/outcome.py
  find: "result.update(failed=True, msg=summary(blocking))"
  put: "result.update(msg=summary(blocking))"
  tests: [plugins/plugin_utils/_checks/test_outcome.py]

# Mutations of the decisions about Kubespray's assertions, waivers and etcd.
- file: plugins/plugin_utils/_kubespray/assertions/verdict.py
  find: "or verdict.state == FAILS:"
  put: "or False:"
  tests: [plugins/plugin_utils/_kubespray/assertions/test_gate_verdict.py]
- file: plugins/plugin_utils/_checks/audit/decide.py
  find: "return bool(self.accepted) and not self.blocking"
  put: "return bool(self.accepted)"
  tests: [plugins/plugin_utils/_checks/audit/test_gate_decide.py]
- file: plugins/plugin_utils/_checks/audit/decide.py
  find: 'decision.blocking += [gate for gate in every if gate["fixed"] and gate["state"] == FAILS]'
  put: "decision.blocking += []"
  tests: [plugins/plugin_utils/_checks/audit/test_gate_decide.py]
- file: plugins/plugin_utils/_checks/audit/decide.py
  find: 'if failing and gate["state"] == UNKNOWN'
  put: 'if gate["state"] == UNKNOWN'
  tests: [plugins/plugin_utils/_checks/audit/test_gate_decide.py]
- file: plugins/plugin_utils/_checks/audit/decide.py
  find: '_waiver(gate, waivers) if gate["waivable"] else None'
  put: "_waiver(gate, waivers)"
  tests: [plugins/plugin_utils/_checks/audit/test_gate_decide.py]
- file: plugins/plugin_utils/_checks/audit/waivers.py
  find: "until < self.today:"
  put: "until <= self.today:"
  tests: [plugins/plugin_utils/_checks/audit/test_waivers.py]
- file: plugins/plugin_utils/_inventory/quorum.py
  find: "if rest >= majority(members):"
  put: "if rest > majority(members):"
  tests: [plugins/plugin_utils/_inventory/test_etcd_quorum.py]
- file: plugins/plugin_utils/_inventory/quorum.py
  find: "if zone != UNKNOWN and found.if_lost == LOSES"
  put: "if found.if_lost == LOSES"
  tests: [plugins/plugin_utils/_inventory/test_etcd_quorum.py]
- file: plugins/plugin_utils/_checks/etcd/members.py
  find: "if quorum.even and not explained:"
  put: "if quorum.even:"
  tests: [plugins/plugin_utils/_inventory/test_etcd_quorum.py]
- file: plugins/plugin_utils/_inventory/roles.py
  find: "if control_plane and etcd_by_kubeadm(hostvars[control_plane[0]]):"
  put: "if control_plane:"
  tests: [plugins/plugin_utils/_inventory/test_roles.py]

# Mutations of the checks between hosts.
- file: plugins/plugin_utils/_checks/between_hosts/rtt.py
  find: "worst * _ELECTION_ROUND_TRIPS <= election:"
  put: "worst * _ELECTION_ROUND_TRIPS <= election * 2:"
  tests: [plugins/plugin_utils/_checks/between_hosts/test_peers_rtt.py]
- file: plugins/plugin_utils/_checks/between_hosts/rtt.py
  find: "_ELECTION_HEARTBEATS = 10"
  put: "_ELECTION_HEARTBEATS = 5"
  tests: [plugins/plugin_utils/_checks/between_hosts/test_peers_rtt.py]
- file: plugins/plugin_utils/_checks/between_hosts/clock.py
  find: '"clock_offset_block_seconds": 60.0'
  put: '"clock_offset_block_seconds": 600.0'
  tests: [plugins/plugin_utils/_checks/between_hosts/test_peers_clock.py]
- file: plugins/plugin_utils/_checks/between_hosts/clock.py
  find: "sure = abs(off) - clock.error"
  put: "sure = abs(off)"
  tests: [plugins/plugin_utils/_checks/between_hosts/test_peers_clock.py]
- file: plugins/plugin_utils/_checks/between_hosts/report.py
  find: "values[name] = float(given[name])"
  put: "values[name] = THRESHOLDS[name]"
  tests: [plugins/plugin_utils/_checks/between_hosts/test_peers_report.py]
- file: plugins/plugin_utils/_checks/between_hosts/ports.py
  find: "if (source, name) in measured.results and source not in isolated_hosts"
  put: "if (source, name) in measured.results"
  tests: [plugins/plugin_utils/_checks/between_hosts/test_peers_ports.py]
- file: plugins/module_utils/_host/collect.py
  find: "signal.alarm(int(longest(PARTS)) + 2)"
  put: "pass"
  tests: [plugins/module_utils/_host/test_host_collect.py]

- file: plugins/plugin_utils/_checks/between_hosts/sizes.py
  find: "if nodes <= room:"
  put: "if nodes < room:"
  tests: [plugins/plugin_utils/_checks/between_hosts/test_sizes.py]
- file: plugins/plugin_utils/_checks/between_hosts/clones.py
  find: "if len(hosts) > 1:"
  put: "if len(hosts) > 2:"
  tests: [plugins/plugin_utils/_checks/between_hosts/test_clones.py]
- file: plugins/plugin_utils/_ssh/latency.py
  find: "< _LOGINS_WANTED * connect:"
  put: "< connect:"
  tests: [plugins/plugin_utils/_ssh/test_latency.py]

# Mutations of the checks of a deployed cluster.
- file: plugins/plugin_utils/_checks/deployed/nodes.py
  find: "newest[1] - kubelet[1] > _OLDER_MINORS:"
  put: "newest[1] - kubelet[1] >= _OLDER_MINORS:"
  tests: [plugins/plugin_utils/_checks/deployed]
- file: plugins/plugin_utils/_checks/deployed/etcd.py
  find: "if len(terms) > 1:"
  put: "if len(terms) > 2:"
  tests: [plugins/plugin_utils/_checks/deployed]
- file: plugins/plugin_utils/_checks/deployed/certificates.py
  find: "< cluster.now + days * _DAY_SECONDS:"
  put: "< cluster.now:"
  tests: [plugins/plugin_utils/_checks/deployed]

# Mutations of the code that decides what a run will test or change.
- file: plugins/plugin_utils/_checks/between_hosts/plan.py
  find: "if port.on in target.groups and port.source in source.groups"
  put: "if port.on in target.groups"
  tests: [plugins/plugin_utils/_checks/between_hosts/test_peers_plan.py]
- file: plugins/plugin_utils/_cluster_dir/plan.py
  find: "if checksum(before) == last:"
  put: "if last:"
  tests: [plugins/plugin_utils/_cluster_dir/test_init_make.py]
- file: plugins/plugin_utils/_cluster_dir/plan.py
  find: "ours = checksum(before) == written[path] and not _behind_link(directory, path)"
  put: "ours = True"
  tests: [plugins/plugin_utils/_cluster_dir/test_init_make.py]
- file: plugins/plugin_utils/_kubespray/installation/plan.py
  find: "return complete, [path for path in rest if not folders.is_being_installed(path)]"
  put: "return complete, list(rest)"
  tests: [plugins/plugin_utils/_kubespray/installation/test_installation_plan.py]
- file: plugins/plugin_utils/_kubespray/installation/plan.py
  find: "return bool(not self.ready or self.current != self.release or self.half_made)"
  put: "return not self.ready"
  tests: [plugins/plugin_utils/_kubespray/installation/test_installation_plan.py]

# Mutations of the code that resolves Kubespray's variables by precedence.
- file: plugins/plugin_utils/_kubespray/settings/variables.py
  find: '_OF_ROLES = ("defaults", "vars")'
  put: '_OF_ROLES = ("defaults",)'
  tests: [plugins/plugin_utils/_kubespray/settings/test_precedence.py]
- file: plugins/plugin_utils/_kubespray/settings/variables.py
  find: '"vars": dict(play_vars)'
  put: '"vars": {}'
  tests: [plugins/plugin_utils/_kubespray/settings/test_precedence.py]
- file: plugins/plugin_utils/_ansible/without_facts.py
  find: "if not _is_foreign(name)}"
  put: "if name}"
  tests: [plugins/plugin_utils/_ansible/test_without_facts.py]

# Mutations of the playbooks' imports and task options.
- file: playbooks/__internal/install_prepared.yml
  find: "import_playbook: preflight.yml\n"
  put: "import_playbook: k8n.cluster.__internal.preflight_before_prepare\n"
  tests: [playbooks/test_wiring.py]
- file: playbooks/__internal/install_prepared.yml
  find: "import_playbook: k8n.cluster.verify\n"
  put: "import_playbook: k8n.cluster.preflight\n"
  tests: [playbooks/test_wiring.py]
- file: playbooks/kubespray.yml
  find: "import_playbook: k8n.cluster.audit\n"
  put: "import_playbook: k8n.cluster.__internal.check_kubespray\n"
  tests: [playbooks/test_wiring.py]
- file: playbooks/__internal/tasks/report.yml
  find: "ignore_errors: false"
  put: "ignore_errors: true"
  tests: [playbooks/test_wiring.py]
- file: playbooks/__internal/tasks/report.yml
  find: "when: __k8n_preflight.blocking | int > 0"
  put: "when: __k8n_preflight.blocking | int > 1"
  tests: [playbooks/test_wiring.py]
- file: playbooks/__internal/tasks/judge.yml
  find: "when: __k8n_verified.blocking | int > 0"
  put: "when: __k8n_verified.blocking | int > 99"
  tests: [playbooks/test_wiring.py]
- file: playbooks/__internal/tasks/judge.yml
  find: "delegate_facts: true"
  put: "delegate_facts: false"
  tests: [playbooks/test_untrusted_facts.py]
- file: playbooks/plan.yml
  find: "    k8n_apply: false\n"
  put: ""
  tests: [playbooks/test_untrusted_facts.py]

# Mutations of the checks of the download mirror in air-gapped environments.
- file: plugins/module_utils/_host/mirror.py
  find: 'if found != file["checksum"]:'
  put: "if size == 0:"
  tests: [plugins/module_utils/_host/test_host_mirror.py]
- file: plugins/plugin_utils/_checks/between_hosts/mirror.py
  find: 'if entry["status"] not in (*silent, _WANTS_LOGIN):'
  put: 'if entry["status"] != _WANTS_LOGIN:'
  tests: [plugins/plugin_utils/_checks/between_hosts/test_mirror_judge.py]
- file: plugins/plugin_utils/_lifecycle/upgrades/route.py
  find: "if first[:2] < minor < last[:2])"
  put: "if first[:2] < minor < last[:2] and minor[1] % 2)"
  tests: [plugins/plugin_utils/_lifecycle/test_upgrade_route.py]
- file: plugins/plugin_utils/_lifecycle/upgrades/releases.py
  find: "given[each.name] not in unread.NOTHING if"
  put: "given[each.name] is not None if"
  tests: [plugins/plugin_utils/_lifecycle/test_itinerary.py]
- file: plugins/plugin_utils/_checks/between_hosts/mirror.py
  find: ' or before.get("asked") != asked:'
  put: ":"
  tests: [plugins/action/test_mirror_check.py]
- file: playbooks/__internal/tasks/report.yml
  find: "    before: __k8n_mirror"
  put: "    before: __k8n_preflight"
  tests: [playbooks/test_wiring.py]
- file: plugins/plugin_utils/_inventory/split.py
  find: "split(first, 1 if interrupts else size)"
  put: "split(first, size)"
  tests: [plugins/plugin_utils/_inventory/test_split.py]
- file: plugins/plugin_utils/_batches/answers.py
  find: "if name in _OF_ALL:"
  put: "if name == '':"
  tests: [plugins/plugin_utils/_batches/test_batches_folder.py]
- file: plugins/plugin_utils/_lifecycle/upgrades/obstacles.py
  find: "after[1] > before[1] + 1"
  put: "after[1] > before[1] + 2"
  tests: [plugins/plugin_utils/_lifecycle/test_upgrade.py]
- file: plugins/plugin_utils/_lifecycle/upgrades/obstacles.py
  find: 'elif node.cordoned and host not in roll.kept:'
  put: "elif False:"
  tests: [plugins/plugin_utils/_lifecycle/test_upgrade.py]
- file: plugins/plugin_utils/_lifecycle/run.py
  find: 'step.run(cleanup, execution)'
  put: "pass"
  tests: [plugins/plugin_utils/_lifecycle/test_upgrade.py]
- file: plugins/plugin_utils/_batches/answers.py
  find: 'result["clock"] = clock + ago'
  put: 'result["clock"] = clock'
  tests: [plugins/plugin_utils/_batches/test_batches_folder.py]
- file: playbooks/audit.yml
  find: "'all:!all' if k8n_batch"
  put: "'all' if k8n_batch"
  tests: [playbooks/test_wiring.py]

# Mutations of the code that applies a changed setting to a cluster.
- file: plugins/plugin_utils/_kubespray/reach.py
  find: "whole = whole or None in needed or not alone"
  put: "whole = whole or None in needed"
  tests: [plugins/plugin_utils/_kubespray/test_reach.py]
- file: plugins/plugin_utils/_kubespray/settings/chosen.py
  find: "                if not is_secret(name, value):"
  put: "                if not is_secret(name, None):"
  tests: [plugins/plugin_utils/_kubespray/settings/test_chosen.py]
- file: plugins/plugin_utils/_lifecycle/differences/changes.py
  find: "if before is not None and not installed:"
  put: "if before is None and not installed:"
  tests: [plugins/plugin_utils/_lifecycle/test_changes.py]
- file: plugins/plugin_utils/_lifecycle/steps/settings.py
  find: "for name, reach in left.items() if reach.upgrades and not upgrades"
  put: "for name, reach in left.items() if not reach.upgrades"
  tests: [plugins/plugin_utils/_lifecycle/test_changes.py]
