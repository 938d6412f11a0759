---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - adopt, plan - list manual edits of configuration files and add-ons that Kubespray would overwrite, and the variables
    that keep them. To lose them, pass ``-e k8n_confirm=manual_edits``.
bugfixes:
  - verify - after an API outage, wait for kube-proxy and CoreDNS to reconnect before a Service counts as unreachable.
  - verify, restore - do not record the hosts of an interrupted ``apply`` or ``up`` as deployed. The resumed ``apply``
    skipped the rest of their installation.
  - plan - give the advice of ``verify`` for a host that is down. A stopped etcd member makes the cluster unhealthy
    instead of counting as lost.
  - plan - show where ``apply`` would stop for an invalid setting, a replaced etcd CA or a second container runtime.
  - adopt, plan, preflight - read etcd's type, data directories and Calico's datastore from the hosts.
  - preflight - detect old peer addresses in the etcd data of a failed first deployment.
  - plan, preflight - refuse a variable that is not the list or mapping that Kubespray needs.
  - verify - a pod that restarted after a power loss is not reported as crashing.
  - verify, adopt, plan - detect manual edits of ``etcd.env``.
  - verify - repeat a request that fails because an etcd member has just restarted.
  - verify, plan - do not advise reverting or adopting the changes of an unfinished ``apply``.
  - verify - the command that fetches the kubeconfig repeats ``-K`` and the inventory options.
  - plan, adopt - a setting in a JSON file, such as the one that kube-router rewrites, no longer stays pending.
  - init - advise ``plan`` instead of a new deployment if the cluster exists.
  - reset, apply - reset or remove a host with Flannel or kube-router after a reboot has deleted its downloads.
  - plan - a value that makes a manifest invalid no longer turns its objects into leftovers or pending settings.
  - plan - name the etcd members that do not respond.
