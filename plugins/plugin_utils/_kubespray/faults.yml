---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The known faults of the supported Kubespray releases. tests/unit/upstream/README.md explains the keys, and how to
# refresh the table.

resolvconf_empty_path:
  fault: The resolv.conf tasks fail on a host without resolvconf, systemd-resolved and NetworkManager.
  releases: [2.32.0]
  fix: "083938341"
  signature:
    file: roles/kubernetes/preinstall/tasks/0060-resolvconf.yml
    has: "head | default('')] | difference([''])"
    # Older releases have the same text, but their ansible-core renders an empty template as a string.
    core: 2.19.0
  when: dns_mode != 'none' and resolvconf_mode == 'host_resolvconf'
  skip:
    Remove search/domain/nameserver options before block: &no_path item is defined and not item[0]
    Remove search/domain/nameserver options after block: *no_path

etcd_secret_changed_undefined:
  fault: The etcd role fails if its certificate tasks do not run.
  releases: [2.32.0]
  fix: a3d30ad42
  signature:
    file: roles/etcd/tasks/main.yml
    has: "- etcd_secret_changed\n"
    lacks: "etcd_secret_changed: false"
  hosts: etcd
  variables:
    etcd_secret_changed: false

etcd_certificates_reissued:
  fault: Every run reissues the etcd certificates and restarts etcd, although force_etcd_cert_refresh is false.
  releases: [2.32.0]
  fix: d5cd72b1e
  signature:
    file: roles/etcd/tasks/check_certs.yml
    has: "['{{ etcd_cert_dir }}/ca.pem',"
    core: 2.19.0
  when: not force_etcd_cert_refresh
  # If one certificate is missing, Kubespray still reissues all of them.
  skip:
    Check_certs | Set 'gen_certs' to true if expected certificates are not on the first etcd node(1/2): >-
      (['ca.pem']
       + ['admin-', 'member-'] | product(groups['etcd'], ['.pem', '-key.pem']) | map('join') | list
       + ['node-'] | product(groups['kube_control_plane'], ['.pem', '-key.pem']) | map('join') | list)
      is subset(etcdcert_master.files | map(attribute='path') | map('basename') | list)
    Check_certs | Set 'gen_certs' to true if expected certificates are not on the first etcd node(2/2): >-
      (['node-'] | product(groups['k8s_cluster'], ['.pem', '-key.pem']) | map('join') | list)
      is subset(etcdcert_master.files | map(attribute='path') | map('basename') | list)

ipv6_range_assertions:
  fault: The assertions on the IPv6 ranges return a string, which ansible-core rejects because it is not a boolean.
  releases: [2.32.0]
  fix: baf68247e
  signature:
    file: roles/validate_inventory/tasks/main.yml
    has: "kube_pods_subnet_ipv6 | ansible.utils.ipaddr('net')\n"
    core: 2.19.0
  playbooks: [cluster, scale, upgrade_cluster, recover_control_plane, remove_node, reset, facts]
  when: ipv6_stack | bool
  # An invalid range still fails the assertion.
  skip:
    Check that kube_service_addresses_ipv6 is a network range: >-
      kube_service_addresses_ipv6 | ansible.utils.ipaddr('net') is truthy
    Check that kube_pods_subnet_ipv6 is a network range: >-
      kube_pods_subnet_ipv6 | ansible.utils.ipaddr('net') is truthy

registry_without_volume:
  fault: The registry add-on fails on a condition that returns a string instead of a boolean.
  releases: [2.32.0, 2.32.1]
  signature: &registry_condition
    file: roles/kubernetes[-_]apps/registry/tasks/main.yml
    has: "!= none and registry_storage_class\n"
    core: 2.19.0
  playbooks: &with_addons [cluster, upgrade_cluster, recover_control_plane]
  when: registry_enabled | bool
  skip:
    Registry | Create PVC manifests: &no_volume not (registry_storage_class and registry_disk_size)
    Registry | Apply PVC manifests: *no_volume

registry_with_volume:
  fault: With registry_storage_class, the registry add-on fails on a condition that returns a string.
  releases: [2.32.0, 2.32.1]
  signature: *registry_condition
  playbooks: *with_addons
  when: >-
    registry_enabled | bool and registry_storage_class | default('') is truthy
    and registry_disk_size | default(true) is truthy and not lookup('config', 'ALLOW_BROKEN_CONDITIONALS')
  refusal: &allow_strings Add the line "allow_broken_conditionals = true" under [defaults] in ansible.cfg.

nvidia_driver_condition:
  fault: With nvidia_driver_install_container, the NVIDIA add-on fails on a condition that returns a string.
  releases: [2.32.0, 2.32.1]
  signature:
    file: roles/kubernetes[-_]apps/container_engine_accelerator/nvidia_gpu/tasks/main.yml
    has: "and nvidia_driver_install_container\n"
    core: 2.19.0
  playbooks: *with_addons
  when: >-
    nvidia_accelerator_enabled | default(false) | bool and nvidia_driver_install_container | default(false) is string
    and not lookup('config', 'ALLOW_BROKEN_CONDITIONALS')
  refusal: *allow_strings

calico_ipv6_pool_notation:
  fault: Calico's IPv6 pool is compared with the inventory as text, so the default range differs from itself.
  releases: [2.32.0]
  fix: 49c7a478e
  signature:
    file: roles/network_plugin/calico/tasks/check.yml
    has: "calico_pool_ipv6_conf.spec.cidr == ("
    # Older releases have the same text, but never run the comparison.
    core: 2.19.0
  hosts: k8s_cluster
  when: ipv6_stack | bool and kube_network_plugin == 'calico'
  variables:
    calico_pool_cidr_ipv6: >-
      {{ calico_pool_cidr_ipv6 | default(kube_pods_subnet_ipv6) | ansible.utils.ipaddr('net') }}

discovery_file_not_read:
  fault: With remove_anonymous_access, a control plane host that joins an existing cluster gets no discovery file.
  releases: [2.30.0, 2.31.0, 2.32.0, 2.32.1]
  fix: 4427a95bf
  signature:
    file: roles/kubernetes/control-plane/tasks/kubeadm-secondary.yml
    has: "  when:\n    - kubeadm_use_file_discovery\n    - kubeadm_already_run is not defined"
  playbooks: [cluster, upgrade_cluster, recover_control_plane]
  when: kubeadm_use_file_discovery | bool
  # playbooks/kubespray.yml writes the file instead. The workers have a task of the same name, for which the condition
  # is true only if they need no file.
  skip:
    Copy discovery kubeconfig: kubeconfig_file_discovery is skipped
  notice: The file is written before Kubespray runs, so the host can join.

# Without a manifest for etcd, kubeadm reset empties /var/lib/etcd, even if the cluster's etcd is external.
leftover_join_resets_etcd:
  fault: After an interrupted control plane join, kubeadm reset deletes the data of the etcd member on that host.
  releases: [2.30.0, 2.31.0, 2.32.0, 2.32.1]
  signature:
    file: &join roles/kubernetes/control[-_]plane/tasks/kubeadm-secondary.yml
    has: "kubeadm reset -f --cert-dir {{ kube_cert_dir }};"
  when: &has_member "'etcd' in group_names and etcd_deployment_type != 'kubeadm'"
  skip:
    Reset cert directory: *has_member

failed_join_resets_etcd:
  fault: After a failed control plane join, kubeadm reset deletes the data of the etcd member on that host.
  releases: [2.32.0, 2.32.1]
  signature:
    file: *join
    has: 'kubeadm reset -f --cert-dir {{ kube_cert_dir }}"'
  when: *has_member
  # The join is still retried. If its leftovers stop that, preflight prints a reset that keeps etcd.
  skip:
    Reset cert directory before retrying control plane join: *has_member

etcd_removal_needs_facts:
  fault: An unreachable host cannot be removed from etcd, because its peer URL is computed from its facts.
  releases: [2.30.0, 2.31.0, 2.32.0, 2.32.1]
  fix: c78fd0e3d
  signature:
    file: roles/remove[-_]node/remove[-_]etcd[-_]node/tasks/main.yml
    has: etcd_peer_url
    lacks: etcd_access_address
  playbooks: [remove_node]
  hosts: etcd
  when: >-
    not reset_nodes | default(true) | bool
    and ((access_ip is defined or ip is defined) if ipv4_stack else (access_ip6 is defined or ip6 is defined))
  variables:
    etcd_access_address: "{{ access_ip | default(ip) if ipv4_stack else access_ip6 | default(ip6) }}"

reset_enters_cgroups:
  fault: The reset deletes /run/calico recursively, although the host's cgroup file system is mounted below it.
  releases: [2.30.0, 2.31.0, 2.32.0, 2.32.1]
  fix: d74d180c0
  signature:
    file: roles/reset/tasks/main.yml
    has: "- /run/calico\n"
  playbooks: [remove_node, reset]
  when: kube_network_plugin == 'calico'
  # /run is a tmpfs, so the directory disappears at the next boot.
  skip:
    Reset | delete some files and directories: item is defined and item == '/run/calico'

reset_installs_cni_plugins:
  fault: The reset of Flannel and kube-router installs the CNI plugins again, from a download that may be gone.
  releases: [2.30.0, 2.31.0]
  fix: 70cb04d9d
  signature:
    file: roles/network_plugin/flannel/meta/main.yml
    has: network_plugin/cni
  playbooks: [remove_node, reset]
  when: kube_network_plugin in ['flannel', 'kube-router']
  skip:
    CNI | make sure /opt/cni/bin exists: "true"
    CNI | Copy cni plugins: "true"

crio_reset_undefined_repository:
  fault: The reset of CRI-O fails on Debian and Ubuntu, because it reads variables that no longer exist.
  releases: [2.30.0, 2.31.0, 2.32.0, 2.32.1]
  fix: fdb798e7e
  signature:
    file: roles/container-engine/cri-o/tasks/reset.yml
    has: crio_download_base
  playbooks: [remove_node, reset]
  hosts: k8s_cluster
  when: container_manager == 'crio'
  skip:
    CRI-O | Remove kubic apt repo: crio_download_base is undefined
    CRI-O | Remove cri-o apt repo: crio_download_crio is undefined

load_balancer_name_undefined:
  fault: The list of the API server's certificate names fails if there is neither a local nor an external load balancer.
  releases: [2.30.0]
  fix: 8af9f37b2
  signature:
    file: roles/kubernetes/control-plane/tasks/kubeadm-setup.yml
    has: '- "{{ apiserver_loadbalancer_domain_name }}"'
  when: not loadbalancer_apiserver_localhost and loadbalancer_apiserver is undefined
  # The certificate has this name anyway.
  variables:
    apiserver_loadbalancer_domain_name: "{{ apiserver_loadbalancer_domain_name | default('localhost') }}"

etcd_restore_command_removed:
  fault: >-
    After a loss of quorum, recover_control_plane.yml deletes the data of the surviving etcd member, and then fails,
    because etcdctl 3.6 cannot restore a snapshot.
  releases: [2.30.0, 2.31.0, 2.32.0, 2.32.1]
  fix: 9536a9439
  signature:
    file: roles/recover_control_plane/etcd/tasks/recover_lost_quorum.yml
    has: etcdctl snapshot restore
  playbooks: [recover_control_plane]
  # Kubespray decides at run time whether quorum is lost, so any recovery of etcd can reach those tasks.
  when: groups['broken_etcd'] | default([]) | length > 0 and etcd_version is version('3.6', '>=')
  refusal: Run k8n.cluster.verify instead, and follow its diagnosis, which keeps the newest surviving data.

gateway_api_checksum:
  fault: The checksums of Gateway API 1.4.1 do not match the published files, so the download fails.
  releases: [2.30.0]
  fix: 169eb4201
  signature:
    file: roles/kubespray_defaults/vars/main/checksums.yml
    has: daa2999f0978ba3e43b65fec179f82a1a690649da10aa5c7c5871165477368f8
  playbooks: [cluster, upgrade_cluster]
  when: >-
    gateway_api_enabled | bool and gateway_api_version == '1.4.1'
    and gateway_api_crds_download_url.startswith('https://github.com/')
  notice: "Unless the hosts already have the file, set gateway_api_version: 1.4.0, or use Kubespray v2.31.0."

mirror_pods_rejected:
  fault: The API server rejects the mirror pods of nginx-proxy, haproxy and kube-vip.
  releases: [2.32.0]
  fix: 90f7c2505
  signature:
    file: roles/kubernetes/node/templates/manifests/nginx-proxy.manifest.j2
    has: "priority: 2000001000"
    lacks: "priorityClassName: system-node-critical"
  when: >-
    kube_vip_enabled | bool or loadbalancer_apiserver_localhost | bool
    and groups['kube_node'] | default([]) | difference(groups['kube_control_plane']) | length > 0
  notice: They run, but kubectl does not list them, and the kernel may kill them early if memory runs out.

containerd_listeners_ignored:
  fault: The metrics, debug and gRPC settings are written to sections that containerd 2.3 no longer reads.
  releases: [2.32.0]
  fix: 8b18e5dcf
  signature:
    file: roles/container-engine/containerd/templates/config.toml.j2
    has: "containerd_version is version('2.3.0'"
    lacks: io.containerd.server.v1.metrics
  when: >-
    container_manager == 'containerd' and containerd_metrics_address | default('', true) | length > 0
    and containerd_version is version('2.3.0', '>=')
  notice: containerd_metrics_address has no effect.

system_upgrade_does_not_reboot:
  fault: "system_upgrade_reboot: always has no effect on hosts with apt."
  releases: [2.32.0]
  fix: bb9bd8721
  signature:
    file: roles/upgrade/system-upgrade/tasks/apt.yml
    has: "- reboot_required.stat.exists\n"
  playbooks: [upgrade_cluster]
  when: system_upgrade | bool and system_upgrade_reboot == 'always'
  notice: Such a host reboots only if a package requires it. Use k8n.cluster.maintain to reboot the others.

stacked_etcd_upgraded_at_once:
  fault: All kubeadm-managed etcd pods change their version at the same time.
  releases: [2.30.0, 2.31.0, 2.32.0, 2.32.1]
  fix: 15ea3a9bb
  signature:
    file: roles/kubernetes/control-plane/tasks/kubeadm-upgrade.yml
    has: kubeadm upgrade apply
    lacks: Upload ClusterConfiguration before upgrade
  playbooks: [upgrade_cluster]
  when: etcd_deployment_type == 'kubeadm'
  notice: If the upgrade changes the version of etcd, expect API downtime while they restart.

cilium_ipsec_secret_missing:
  fault: The Secret with Cilium's IPsec key is not created.
  releases: [2.30.0, 2.31.0, 2.32.0, 2.32.1]
  fix: caa009423
  signature:
    file: roles/network_plugin/cilium/tasks/install.yml
    has: Cilium
    lacks: cilium-ipsec-keys
  playbooks: [cluster]
  when: kube_network_plugin == 'cilium' and cilium_encryption_enabled | bool and cilium_encryption_type == 'ipsec'
  notice: >-
    Cilium does not start until you create the Secret cilium-ipsec-keys in kube-system. cilium_encryption_type:
    wireguard needs no key.

certificates_renewed_every_month:
  fault: The renewal timer renews all certificates and restarts the control plane each time, regardless of expiry.
  releases: [2.30.0, 2.31.0]
  fix: ae329ee19
  signature:
    file: roles/kubernetes/control-plane/templates/k8s-certs-renew.sh.j2
    has: -p NextElapseUSecRealtime
  playbooks: [cluster, upgrade_cluster]
  when: auto_renew_certificates | bool
  notice: "To avoid the restarts, set auto_renew_certificates: false, and use k8n.cluster.renew."

no_proxy_split_into_characters:
  fault: The computed no_proxy is a list of single characters.
  releases: [2.30.0]
  fix: 03d17fea9
  signature:
    file: roles/network_facts/tasks/no_proxy.yml
    has: no_proxy_prepare | select
  when: (http_proxy is defined or https_proxy is defined) and no_proxy is undefined
  notice: The container runtime may send requests for cluster addresses to the proxy. Set no_proxy yourself.

kubeadm_patches_kept:
  fault: A patch that is removed from kubeadm_patches stays on the hosts, and kubeadm still applies it.
  releases: [2.30.0]
  fix: 4d45cb0f7
  signature:
    file: roles/kubernetes/kubeadm_common/tasks/main.yml
    has: kubeadm_patches_dir
    lacks: existing_kubeadm_patches
  playbooks: [cluster, upgrade_cluster]
  when: kubeadm_patches | length > 0
  notice: After you remove a patch, delete its file from kubeadm_patches_dir on the hosts.
