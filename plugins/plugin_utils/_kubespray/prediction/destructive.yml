---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A decision for each task and handler of Kubespray that deletes or restarts something. tasks are wildcard patterns of
# "FILE: TASK NAME" below roles/; the first decision that matches counts.
#   guarded: the task can delete user data; the value explains how that is prevented
#   announce: a sentence for the plan, if the task can run. With on_change, only if it follows from a changed setting.
#     With review, k8n_auto_approve does not cover the plan
#   harmless: why the plan need not mention it
- guarded: apply skips the task, and namespace_guard refuses any other run.
  tasks: ["*/cert_manager/*: *Remove legacy namespace"]
- guarded: runtime_guard refuses the run if a host has another container runtime.
  tasks:
    - "container-engine/*/tasks/reset.yml: *"
    - "container-engine/validate-container-engine/*: Stop kubelet"
    - "remove?node/pre?remove/*: *Drain node*"
- guarded: runtime_guard refuses the run if packages other than a container runtime depend on runc.
  tasks: ["container-engine/runc/*: Runc | Remove *", "container-engine/runc/*: Runc | Uninstall *"]
- guarded: kubectl apply --force recreates a claim that it cannot update, so change_guard protects its settings.
  tasks: ["kubernetes-apps/registry/*: *PVC*"]
- announce: The API server and the controller manager restart on all control plane hosts at once; expect API downtime.
  on_change: true
  tasks: ["kubernetes/preinstall/handlers/*: *restart kube-*"]
- announce: The API server restarts if its audit or admission files change.
  on_change: true
  tasks: ["kubernetes/control-plane/handlers/*: *Remove apiserver container*"]
- announce: The scheduler and the controller manager restart if their API endpoint changes.
  on_change: true
  tasks: ["kubernetes/control-plane/handlers/*: *Remove * container*"]
- announce: Cilium's old objects are deleted, and the pod network is down until it is installed again.
  review: true
  tasks: ["network_plugin/cilium/*: *Delete Old Resource"]
- announce: The kubelet restarts if its configuration changes; pods keep running.
  on_change: true
  tasks: ["kubernetes/*/handlers/*: *re* kubelet"]
- announce: The container engine restarts if its configuration changes; containers keep running, except with Docker.
  on_change: true
  tasks: ["container-engine/*/handlers/*", "container-engine/cri-o/*: *trigger service restart*"]
- announce: If CRI-O's default runtime changes, all pods on all nodes are removed at once.
  review: true
  tasks: ["container-engine/cri-o/*: Cri-o | [Ss]top *"]
- announce: NetworkManager or systemd-resolved restarts on all hosts that use it.
  on_change: true
  tasks: ["kubernetes/preinstall/handlers/*: *NetworkManager", "kubernetes/preinstall/handlers/*: *systemd-resolved"]
- announce: The time service restarts on all hosts.
  on_change: true
  tasks: ["kubernetes/preinstall/handlers/*: *restart ntp", "*/0081-ntp-configurations.yml: *"]
- announce: The etcd members restart, at most half of them at a time.
  on_change: true
  tasks: ["etcd/handlers/*: Restart etcd*"]
- announce: If the ConfigMap of kube-proxy changes, its pods are replaced on all nodes at once; connections stay open.
  tasks: ["kubernetes/kubeadm/*: Restart all kube-proxy pods*"]
- announce: The pods of the network plugin, or the host network, restart on all nodes at once.
  on_change: true
  tasks: ["network_plugin/*/handlers/*"]
- announce: CoreDNS is scaled to zero if the control plane is reconfigured.
  tasks: ["*/kubeadm-upgrade.yml: *scale down coredns*"]
- announce: MetalLB's obsolete ConfigMap config is deleted if it exists.
  tasks: ["kubernetes-apps/metallb/*: *Delete MetalLB ConfigMap"]
- announce: The hosts' packages are upgraded, and the hosts may reboot.
  tasks: ["upgrade/system-upgrade/*: Reboot *"]
- announce: Packages that conflict with Docker, such as podman, are uninstalled.
  review: true
  tasks: ["container-engine/docker/tasks/pre-upgrade.yml: *"]
- harmless: The step describes it, with the pods or members concerned.
  tasks:
    - "upgrade/pre-upgrade/*: Drain node*"
    - "*/kubeadm-upgrade.yml: *Upgrade * control plane node*"
    - "etcd/tasks/clean_v2_store.yml: Stop etcd"
- guarded: It runs only on a control plane host that has not joined, and faults.yml skips it on an etcd member.
  tasks: ["*/kubeadm-secondary.yml: Reset cert directory*"]
- harmless: It needs etcd_backup_retention_count, which asks for it.
  tasks: ["etcd/handlers/*: Remove old etcd backups"]
- harmless: It needs kubeadm_backup_retention_count, which asks for it.
  tasks: ["*/kubeadm-backup-cleanup.yml: Remove old kubeadm *"]
- harmless: It prepares the operating system, and has nothing left to do on a deployed host.
  tasks:
    - "bootstrap_os/*: Add proxy to *"
    - "bootstrap_os/*: Remove podman network cni"
    - "bootstrap_os/*: *-upgrade*"
    - "bootstrap_os/*: Reboot openSUSE MicroOS after transactional package changes"
    - "system_packages/*: Remove legacy docker repo file"
    - "system_packages/*: Manage packages"
    - "kubernetes/preinstall/*: Remove swapfile *"
    - "kubernetes/preinstall/*: Disable fapolicyd service"
    - "container-engine/skopeo/*: *Uninstall skopeo*"
    - "container-engine/cri-o/*: *uid/gid space*"
- harmless: It removes or replaces only what Kubespray or kubeadm has generated.
  tasks:
    - "*: Clean previously used sysctl file locations"
    - "*: Remove kubespray *"
    - "*: *Remove container image from cache"
    - "*: Copy etcdctl and etcdutl binary from docker container"
    - "*: *Cleanup potentially deployed *"
    - "*: Kubeadm | Delete old patches"
    - "*: Pre-upgrade | Delete control plane *"
    - "*: Kubeadm | regenerate apiserver cert 1/2"
    - "*: Create hardcoded kubeadm token *"
    - "*: *Remove binding to anonymous user"
    - "*: Kubeadm | clean kubectl cache *"
    - "*: Cleanup unused Auth*Configuration file versions"
    - "*: *Remove old webhook ClusterRole*"
    - "*: Delete unneeded certificates"
    - "*: Update Helm repositories"
    - "*: Kube-router | Delete old configuration"
    - "network_plugin/calico/rr/tasks/pre.yml: *"
    - "*: *Remove legacy addon dir and manifests"
    - "*: Metrics Server | Delete addon dir"
    - "*: Node Feature Discovery | Remove obsolete master Service*"
