---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The requirements in Kubespray's documentation and in kubeadm, by source. Each has a list of the checks that cover it,
# or the reason why none does. "audit" means that Kubespray asserts it and the audit evaluates that assertion.
README.md:
  A supported Kubernetes version: [kube_version, kube_version_unknown]
  Ansible and its libraries on the control node: [ansible_core_version, library_missing]
  Access to files and images: [download_unreachable, registry_unreachable]
  IPv4 and IPv6 forwarding: [kernel_forwarding_off]
  Privilege escalation: [sudo_missing, sudo_not_permitted, sudo_password_required]
  Minimum memory: [memory_low]
docs/operations/port-requirements.md:
  The ports are free and open between hosts: [port_taken, port_blocked, firewall_active]
docs/operations/kernel-requirements.md:
  A kernel that Kubernetes supports: [prerequisite_missing, kernel_old]
docs/operations/cgroups.md:
  Enforced reservations have a cgroup: [component_misconfigured]
docs/operations/ha-mode.md:
  The external load balancer exists and is in TCP mode: [api_endpoint_unreachable]
  Its name resolves (Kubespray no longer writes /etc/hosts): [api_endpoint_unreachable]
  It forwards to every API server without terminating TLS: There is no API server to forward to before the run.
  On a control plane host, it has its own port or address: [port_taken]
  The bind address belongs to the host: [interface_missing]
  The external and the local load balancer exclude each other: [api_endpoint_misconfigured]
  An unmanaged load balancer is in the certificate: The inventory does not name it.
  A load balancer for etcd is in etcd's certificates: Not covered. The URLs are built from facts during the run.
docs/ingress/kube-vip.md:
  Strict ARP with IPVS: audit
  One BGP source setting: audit
  Control plane or Service mode, with ARP or with BGP peers: [api_endpoint_misconfigured]
  The virtual IP and the API port are the endpoint: [api_endpoint_misconfigured]
  The virtual IP is unused and on the link: [node_address_conflict, api_endpoint_unreachable]
  The interfaces exist: [interface_missing]
  A cloud provider assigns Service addresses: It is installed after Kubespray.
docs/ingress/metallb.md:
  Strict ARP with IPVS: audit
  Pools are defined, valid and free: [component_misconfigured, node_address_conflict]
  The controller tolerates the control plane if there is no worker: Scheduling is not simulated.
  BGP peers accept the speakers: Only a BGP session can show it.
docs/advanced/dns-stack.md:
  Known values of dns_mode and resolvconf_mode: [options]
  The kubelet's resolv.conf exists: [kubelet_resolv_conf_missing]
  CoreDNS has an upstream server and no loop: [dns_forwarding_broken, dns_misconfigured, name_server_missing]
  Upstream servers and external zones are valid and answer: [setting_invalid, dns_upstream_unreachable]
  Hosts resolve names before CoreDNS runs: [dns_forwarding_broken, name_server_silent]
  Manual mode has a server, and docker_dns has Docker: [dns_misconfigured]
  Limits on search domains and nameservers: [dns_misconfigured]
  Port 53 is free for nodelocaldns: [port_taken]
  Corefile snippets are valid: Only CoreDNS can parse them.
docs/advanced/proxy.md:
  The proxy is a URL and works: [proxy_invalid, download_unreachable, registry_unreachable]
  Its CA is already on each node: [download_unreachable]
  An explicit no_proxy includes the API endpoint: [api_endpoint_misconfigured]
docs/advanced/ntp.md:
  ntpsec on recent distributions: [prerequisite_missing]
  The time servers are reachable: Not queried; time_not_synchronised and clock_offset report the effect.
docs/advanced/arch.md:
  Binaries and images exist for the architecture: [architecture_unsupported, checksum_missing, mirror_image_missing]
docs/CNI/calico.md:
  Known datastore and block size: [setting_invalid]
  Known backend; IP-in-IP and VXLAN exclude each other: audit
  Route reflectors have a cluster_id: audit
  Pools are within the pod subnet: [network_misconfigured]
  IP-in-IP, unencapsulated routing and peering need the bird backend: [network_misconfigured]
  Address autodetection finds an interface: [interface_missing]
  The MTU leaves space for encapsulation: [mtu_path, pod_mtu_wrong]
  The kernel supports the encapsulation: [kernel_module_missing]
  eBPF needs Ubuntu's generic kernel: [prerequisite_missing]
  eBPF needs the local proxy on the API port: [api_endpoint_misconfigured]
  Security groups allow IP-in-IP: [pod_network_broken]
  The encapsulation is migrated before an upgrade: Kubespray compares it with the live pool during the run.
  Each node has local_as for peering: Only the routers know which AS they expect.
  Strict reverse path filtering: Kubespray's CI runs Calico on distributions whose default is loose.
  EPEL for WireGuard on Enterprise Linux 8: The package may come from any repository.
docs/CNI/cilium.md:
  kube_owner is root: [network_misconfigured]
  The pool overlaps neither nodes nor Services: [node_address_conflict, network_misconfigured]
  The local proxy is on the API port: [api_endpoint_misconfigured]
  An IPsec key, and known identity and encryption modes: audit
  Linux 5.6 for WireGuard: [cilium_wireguard_kernel]
  A kernel for BPF and the bandwidth manager: [prerequisite_missing, kernel_option_missing]
  Restart timeouts fit the cluster size: The start time of a pod is not known beforehand.
docs/CNI/cni.md:
  The user provides the CNI configuration afterwards: [node_not_ready]
docs/CNI/flannel.md:
  A supported backend: [network_misconfigured, flannel_wireguard_kernel]
  The interface exists, and host-gw has one link: [interface_missing, node_address_conflict]
  VXLAN checksum offload works: [pod_network_broken, service_unreachable]
docs/CNI/kube-ovn.md:
  Not Linux 3.10.0-862: [prerequisite_missing]
  The join subnet is unused: [network_misconfigured, node_address_conflict]
docs/CNI/kube-router.md:
  BGP between the nodes and with peers: [port_blocked, network_misconfigured]
docs/CNI/macvlan.md:
  The interface exists: [interface_missing]
  Masquerading on and nodelocaldns off: [network_misconfigured]
docs/CNI/multus.md:
  Cilium is not exclusive: [network_misconfigured]
  There is a primary plugin: It may be installed after Kubespray.
docs/CRI/containerd.md:
  etcd does not run in Docker: [options]
  Docker does not run beside it: [container_engine_replaced]
  Mirrors use the current format: [registry_invalid, variable_unread]
  The default runtime is configured: [component_misconfigured]
  The static binary below glibc 2.34: [prerequisite_missing]
  containerd 1.7 for NRI: Kubespray has checksums for no older release.
docs/CRI/cri-o.md:
  etcd does not run in Docker: [options]
  download_container is off: Kubespray's CI runs CRI-O with it on.
docs/CRI/docker.md:
  Valid cgroup driver, mount flags, paths and mirrors: [setting_invalid, component_misconfigured]
  At most three DNS servers in strict mode: Strict mode is off by default, and exists to raise this error.
docs/CRI/gvisor.md:
  containerd is the runtime: [gvisor_engine]
docs/CRI/kata-containers.md:
  Docker is not the runtime: [kata_engine]
  The host can run QEMU guests: [prerequisite_missing, kernel_module_missing]
docs/operations/hardening.md:
  EventRateLimit and PodSecurity get their configuration: [component_misconfigured]
  TLS version, feature gates and durations are well formed: [setting_invalid]
  Cipher suites, admission plugins and feature gates exist: Only the Kubernetes binary has the lists for its release.
  kubelet_secure_addresses includes the control plane: [node_address_conflict]
  The kubelets' serving certificates are approved: [kubelet_unreachable]
docs/operations/offline-environment.md:
  The file server has all files: [download_unreachable, mirror_file_wrong]
  The registry has all images: [registry_unreachable, mirror_image_missing]
  Python packages on the control node: [library_missing]
  A mirror of OS packages: [download_unreachable]
  A mirror of Helm charts: [download_unreachable]
docs/operating_systems/amazonlinux.md:
  Amazon Linux 2: [os_unsupported]
docs/operating_systems/bootstrap-os.md:
  A supported distribution with SSH access: [os_unsupported, unreachable]
docs/operating_systems/fcos.md:
  A second run after rpm-ostree reboots: It is not a state of the host that can be corrected beforehand.
  Strict reverse path filtering for Calico: Kubespray's CI runs Calico on distributions whose default is loose.
docs/operating_systems/flatcar.md:
  bin_dir is writable: [mount_read_only]
  Python is in /opt/bin: [python_missing]
  No docker_dns: [prerequisite_missing]
docs/operating_systems/kylinlinux.md: &experimental
  A supported distribution and architecture: [os_unsupported, architecture_unsupported]
  Docker or containerd: The page lists what was tested, and names no failure with CRI-O.
docs/operating_systems/openeuler.md: *experimental
docs/operating_systems/uoslinux.md: *experimental
docs/operating_systems/opensuse.md:
  Jinja and netaddr on the control node: [library_missing]
  containerd on MicroOS: audit
docs/operating_systems/rhel.md:
  A subscription, or credentials for one: Only Red Hat's servers can confirm it.
  The extra kernel modules on Rocky Linux 10: [kernel_module_missing]
# The checks in cmd/kubeadm/app/preflight/checks.go of Kubernetes 1.35.
kubeadm preflight:
  ContainerRuntimeCheck, ContainerRuntimeVersionCheck, ServiceCheck: Kubespray installs and starts the services first.
  FirewalldCheck: [firewall_active]
  PortOpenCheck: [port_taken]
  IsPrivilegedUserCheck: [sudo_not_permitted]
  DirAvailableCheck, FileAvailableCheck: [remains_of_cluster, kubeadm_init_unfinished, kubeadm_join_unfinished]
  FileExistingCheck, ExternalEtcdVersionCheck: Kubespray installs etcd and its certificates first.
  FileContentCheck: [kernel_forwarding_off]
  InPathCheck: [kubeadm_program_missing]
  HostnameCheck: [hostname_invalid, hostname_not_in_hosts]
  HTTPProxyCheck, HTTPProxyCIDRCheck: They only warn, and the no_proxy that Kubespray generates satisfies them.
  SystemVerificationCheck: [kernel_option_missing, cgroup_controller_missing, cgroup_v1, prerequisite_missing]
  KubernetesVersionCheck, KubeletVersionCheck: [kube_version_unknown, kubernetes_version_differs]
  SwapCheck: [swap_on]
  ImagePullCheck: [registry_unreachable]
  NumCPUCheck: [cpu_low]
  MemCheck: [memory_low]
# The validation rules in Kubernetes' cmd/kubeadm/app/apis/kubeadm/validation and pkg/kubelet/apis/config/validation.
kubeadm configuration:
  Endpoint, certificate SANs, DNS domain, ports and directories are well formed: [setting_invalid]
  The Service subnet is neither too small nor too large: [service_network_small, network_misconfigured]
  The node mask fits the pod subnet: [pod_network_small, network_misconfigured]
  Shutdown periods and image garbage collection thresholds are in order: [component_misconfigured]
kubeadm installation:
  Unique hostname, MAC address and product UUID: [hostname_duplicate, mac_duplicate, product_uuid_duplicate]
  Each node has its own address: [ip_duplicate, ip_not_set, ip_not_on_interface]
  A default route and full connectivity: [default_route_missing, port_blocked]
  Kubelet and runtime use the same cgroup driver: [component_misconfigured]
