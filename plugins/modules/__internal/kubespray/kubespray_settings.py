# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubespray_settings
short_description: Derive host requirements from the Kubespray configuration (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Loads the installed Kubespray's roles into a play and derives the host requirements from the resulting variables.
    Role defaults, group_vars, host_vars, vaults, the C(vars) of an C(import_playbook) and C(-e) have the same
    precedence as in a Kubespray run.
  - Values that Kubespray does not configure, such as the kubelet port, are the component's defaults.
  - Runs on the control node and contacts no host. Run it once, with C(run_once).
  - The module never fails. Settings that this Kubespray version lacks or that cannot be evaluated are V(null). If
    Kubespray is missing or unreadable, all values are V(null), and C(k8n.cluster.controller_check) reports the cause.
notes:
  - Values come from the first host in C(kube_control_plane), and etcd values from the first host in C(etcd). Per-host
    differences are ignored.
  - If a value depends on facts that were not gathered, Debian 12 on x86_64 is assumed. This also applies to
    RV(downloads.urls).
  - Proxy URLs are not returned, because they may contain passwords, but RV(no_proxy) is. Credentials and tokens are
    removed from download URLs.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
seealso:
  - module: k8n.cluster.node_probe
"""

EXAMPLES = r"""
- name: Read Kubespray's host requirements
  k8n.cluster.kubespray_settings:
  register: settings
  run_once: true

- name: Show the ports that a firewall must allow
  ansible.builtin.debug:
    msg: "{{ item.port }}/{{ item.protocol }} on {{ item.on }} from {{ item.from }}: {{ item.why }}"
  loop: "{{ settings.ports | selectattr('from') }}"
  run_once: true
"""

RETURN = r"""
kubespray:
  description: The installed Kubespray.
  type: dict
  returned: always
  contains:
    version:
      description: The version number.
      type: str
    path:
      description: The installation directory.
      type: str
  sample:
    version: 2.31.0
    path: /home/me/.ansible/collections/ansible_collections/kubernetes_sigs/kubespray
kube_version:
  description: The Kubernetes version that Kubespray will install.
  type: str
  returned: always
  sample: 1.35.4
cluster_name:
  description: The cluster name, which is also the default DNS domain.
  type: str
  returned: always
  sample: cluster.local
os:
  description: The operating systems.
  type: dict
  returned: always
  contains:
    distributions:
      description: The distributions that Kubespray supports, as values of C(ansible_distribution).
      type: list
      elements: str
    releases:
      description: The releases that Kubespray's README lists, by C(ID) in C(/etc/os-release).
      type: dict
      version_added: 0.4.0
    any:
      description: Whether C(allow_unsupported_distribution_setup) allows other distributions.
      type: bool
    amazon_linux_extras:
      description: Whether Kubespray runs C(amazon-linux-extras) on all Amazon Linux versions, although only version 2
        provides it.
      type: bool
  sample:
    distributions: [Ubuntu, Debian, Rocky]
    any: false
    amazon_linux_extras: true
architectures:
  description: The CPU architectures, as printed by C(uname -m), that Kubespray supports for the RV(kube_version)
    kubelet.
  type: list
  elements: str
  returned: always
  sample: [aarch64, x86_64, ppc64le]
network:
  description: The pod and service network settings.
  type: dict
  returned: always
  contains:
    plugin:
      description: The network plugin.
      type: str
    proxy_mode:
      description: The mode of kube-proxy.
      type: str
    kube_proxy:
      description: Whether kube-proxy is installed.
      type: bool
    ipv4:
      description: Whether IPv4 is used.
      type: bool
    ipv6:
      description: Whether IPv6 is used.
      type: bool
    pods:
      description: The pod subnets, IPv4 first.
      type: list
      elements: str
    services:
      description: The service subnets, IPv4 first.
      type: list
      elements: str
    dns:
      description: The addresses that Kubespray assigns to cluster DNS.
      type: list
      elements: str
    node_prefixes:
      description:
        - The per-node prefix length, in bits, for each subnet in RV(network.pods), in the same order.
        - With Calico, this is the block size, and a node can have several blocks.
      type: list
      elements: int
    calico_pools:
      description: The values of C(calico_pool_cidr) and C(calico_pool_cidr_ipv6), if they are set and used.
      type: list
      elements: str
      version_added: 0.2.0
    encapsulation:
      description: The encapsulation of pod traffic between hosts, V(null) if there is none.
      type: str
      choices: [vxlan, ipip, geneve, wireguard]
    mtu:
      description: The configured pod MTU in bytes, V(null) if the network plugin detects it.
      type: int
  sample:
    plugin: calico
    proxy_mode: ipvs
    kube_proxy: true
    ipv4: true
    ipv6: false
    pods: [10.233.64.0/18]
    services: [10.233.0.0/18]
    dns: [10.233.0.3, 10.233.0.4, 169.254.25.10]
    node_prefixes: [26]
    calico_pools: []
    encapsulation: vxlan
    mtu: null
kernel:
  description: Kernel requirements.
  type: dict
  returned: always
  contains:
    modules:
      description: The kernel modules that Kubespray loads with this configuration, and those needed for
        RV(network.encapsulation).
      type: list
      elements: dict
      contains:
        name:
          description: The module.
          type: str
        why:
          description: The task or component that needs the module.
          type: str
        required:
          description: Whether Kubespray fails without the module.
          type: bool
    builtin_ok:
      description: Whether a built-in module is sufficient.
      type: bool
    minimum:
      description: The minimum kernel version, V(null) if Kubespray does not specify one.
      type: str
    sysctl:
      description: The kernel settings that Kubespray writes.
      type: dict
      version_added: 0.4.0
      contains:
        file:
          description: C(sysctl_file_path).
          type: str
        ignore_unknown:
          description: C(sysctl_ignore_unknown_keys).
          type: bool
        settings:
          description: Each C(key) and C(value). C(certain) is V(false) if the task's condition depends on the host.
          type: list
          elements: dict
  sample:
    modules:
      - name: br_netfilter
        why: "Kubespray: Enable br_netfilter module"
        required: true
    builtin_ok: true
    minimum: null
cgroup:
  description: Control groups.
  type: dict
  returned: always
  contains:
    fail_v1:
      description: Whether the kubelet refuses to start with cgroup v1.
      type: bool
  sample:
    fail_v1: true
kubeadm:
  description: Settings for kubeadm's preflight checks on new hosts.
  type: dict
  returned: always
  contains:
    refuses_v1:
      description: Whether kubeadm's C(SystemVerification) check rejects cgroup v1.
      type: bool
    ignored:
      description: The ignored kubeadm checks (C(kubeadm_ignore_preflight_errors)), in lower case.
      type: list
      elements: str
    cert_dir:
      description: The Kubernetes certificate directory.
      type: str
  sample:
    refuses_v1: true
    ignored: []
    cert_dir: /etc/kubernetes/ssl
ntp:
  description: Whether Kubespray installs and starts a time service.
  type: bool
  returned: always
  sample: false
swap:
  description: Swap.
  type: dict
  returned: always
  contains:
    fail:
      description: Whether kubelet refuses to start with swap.
      type: bool
  sample:
    fail: true
memory:
  description: The minimum memory that Kubespray requires.
  type: dict
  returned: always
  contains:
    control_plane_mb:
      description: Minimum for a control plane host, in MiB.
      type: int
    node_mb:
      description: Minimum for a node, in MiB.
      type: int
  sample:
    control_plane_mb: 1500
    node_mb: 1024
selinux_state:
  description: The SELinux state that Kubespray sets on hosts with SELinux.
  type: str
  returned: always
  sample: permissive
containerd_selinux:
  description: The value of C(containerd_enable_selinux).
  type: bool
  returned: always
  version_added: 0.5.0
directories:
  description: The directories on the hosts.
  type: dict
  returned: always
  contains:
    etcd:
      description: The etcd data directory.
      type: str
    etcd_ssl:
      description: The etcd certificate directory.
      type: str
    containerd:
      description: The storage directory for images and containers, for any container runtime.
      type: str
    kubelet:
      description: The kubelet data directory.
      type: str
    releases:
      description: The download directory.
      type: str
    bin:
      description: The directory for binaries.
      type: str
    config:
      description: The Kubernetes configuration directory.
      type: str
  sample:
    etcd: /var/lib/etcd
    etcd_ssl: /etc/ssl/etcd/ssl
    containerd: /var/lib/containerd
    kubelet: /var/lib/kubelet
    releases: /tmp/releases
    bin: /usr/local/bin
    config: /etc/kubernetes
container_manager:
  description: The container runtime.
  type: str
  returned: always
  sample: containerd
etcd:
  description: The etcd settings.
  type: dict
  returned: always
  contains:
    deployment:
      description: The deployment type, V(host), V(docker) or V(kubeadm).
      type: str
    version:
      description: The version number.
      type: str
    heartbeat_ms:
      description: The heartbeat interval, in milliseconds.
      type: int
    election_ms:
      description: The election timeout, in milliseconds.
      type: int
  sample:
    deployment: host
    version: 3.6.10
    heartbeat_ms: 250
    election_ms: 5000
ports:
  description: The ports that hosts listen on.
  type: list
  elements: dict
  returned: always
  contains:
    port:
      description: The port.
      type: int
    protocol:
      description: The protocol.
      type: str
      choices: [tcp, udp]
    "on":
      description: The inventory group whose hosts listen on the port.
      type: str
    not_on:
      description: An inventory group to exclude from the C(on) group, or V(null).
      type: str
    address:
      description: The bind address, or the host variable that holds it. V(null) stands for all addresses.
      type: str
      version_added: 0.2.0
    from:
      description: The group whose hosts connect, V(null) if the port is used only locally.
      type: str
    why:
      description: The purpose of the port.
      type: str
    process:
      description: The processes that are expected to use the port. Empty if the kernel uses it.
      type: list
      elements: str
  sample:
    - port: 2380
      protocol: tcp
      "on": etcd
      not_on: null
      from: etcd
      why: etcd peers
      process: [etcd]
downloads:
  description: The downloads that Kubespray needs.
  type: dict
  returned: always
  contains:
    urls:
      description: The files.
      type: list
      elements: dict
      contains:
        url:
          description: The download URL.
          type: str
        what:
          description: The name of the file in Kubespray's list of downloads.
          type: str
        variable:
          description: The variable that sets the URL. Empty if no single variable sets it.
          type: str
        checksum:
          description: The file's checksum as C(ALGORITHM:DIGEST), V(null) if Kubespray has none.
          type: str
        credentials:
          description: Present if Kubespray sends credentials, which are not returned.
          type: bool
          version_added: 0.2.0
        "on":
          description: The groups whose hosts download it.
          type: list
          elements: str
        machines:
          description: The RV(architectures) that this URL applies to.
          type: list
          elements: str
    registries:
      description: The registries of the images.
      type: list
      elements: dict
      contains:
        host:
          description: The registry host, including the port unless it is 443.
          type: str
        what:
          description: The comma-separated names of the images in Kubespray's list of downloads.
          type: str
        "on":
          description: The groups whose hosts pull the images.
          type: list
          elements: str
        optional_on:
          description: The groups that use this registry only for optional images.
          type: list
          elements: str
          version_added: 0.2.0
        runtime:
          description: The value of C(container_manager).
          type: str
          version_added: 0.2.0
        configured:
          description: Whether Kubespray writes runtime settings for this registry.
          type: bool
          version_added: 0.2.0
        endpoints:
          description: The endpoints that the runtime tries, in order. A mirror can have further TLS settings.
          type: list
          elements: dict
          version_added: 0.2.0
          contains:
            url:
              description: The root of the registry API.
              type: str
            verify:
              description: Whether the runtime verifies the certificate.
              type: bool
        mirrors:
          description: The mirrors configured for containerd, in order.
          type: list
          elements: str
    images:
      description: The images.
      type: list
      elements: dict
      contains:
        name:
          description: The full image name.
          type: str
        what:
          description: The image's name in Kubespray's list of downloads, or V(kubeadm) for images that kubeadm pulls
            itself.
          type: str
        optional:
          description: Present if only an add-on needs it, and Kubespray does not pull it in advance.
          type: bool
          version_added: 0.2.0
        digest:
          description: The image digest, if it is listed in C(k8n_images), which the playbook
            C(k8n.cluster.bundle_serve) writes.
          type: str
    charts:
      description: The Helm repositories, each with its C(url) and the C(host) that contacts it.
      type: list
      elements: dict
      version_added: 0.2.0
    image_tool:
      description: The value of C(image_command_tool).
      type: str
      version_added: 0.2.0
    package_proxy:
      description: Whether Kubespray configures the package manager's proxy.
      type: bool
      version_added: 0.2.0
    delegate:
      description: The value of C(download_delegate).
      type: str
      version_added: 0.2.0
    files_repo:
      description: The file server for an air-gapped installation (Kubespray's C(files_repo)).
      type: str
    registry_host:
      description: The image registry for an air-gapped installation (Kubespray's C(registry_host)).
      type: str
    offline:
      description: Whether C(files_repo) or C(registry_host) is set.
      type: bool
    once:
      description: Whether C(download_run_once) is set, so that one host downloads for all.
      type: bool
    localhost:
      description: Whether C(download_localhost) is set, so that the control node performs the downloads.
      type: bool
    validate_certs:
      description: Whether the certificates of web servers must be valid, C(download_validate_certs).
      type: bool
  sample:
    urls:
      - url: https://dl.k8s.io/release/v1.35.4/bin/linux/amd64/kubelet
        what: kubelet
        variable: kubelet_download_url
        checksum: sha256:0f18b4c4c5dd3cd1c5a14c1a5e2d7b9f2a4e6a7f3b9e60e3fb9e1e4a1f7cb2aa
        "on": [k8s_cluster]
        machines: [x86_64]
    registries:
      - host: quay.io
        what: calico_node, calico_cni
        "on": [k8s_cluster]
        mirrors: []
    images:
      - name: quay.io/calico/node:v3.31.0
        what: calico_node
        digest: null
    files_repo: null
    registry_host: null
    offline: false
    once: false
    localhost: false
    validate_certs: true
no_proxy:
  description:
    - The C(no_proxy) value that Kubespray generates if the inventory sets a proxy but not C(no_proxy), otherwise
      V(null).
    - Host addresses come from the inventory, falling back to C(ansible_host). Inventory names are used as host names
      until facts are gathered.
  type: str
  returned: always
  sample: 10.10.1.2,node1,node1.cluster.local,127.0.0.1,localhost,10.233.0.0/18,10.233.64.0/18,svc,svc.cluster.local
api_endpoint:
  description: How the nodes reach the API servers.
  type: dict
  returned: always
  version_added: 0.2.0
  contains:
    load_balancer:
      description: Whether the nodes use C(loadbalancer_apiserver).
      type: bool
    host:
      description: The name or address that the nodes connect to.
      type: str
    address:
      description: The address in C(loadbalancer_apiserver).
      type: str
    port:
      description: The port.
      type: int
    virtual_ip:
      description: The address that kube-vip brings up.
      type: str
    first_host:
      description: The host that runs C(kubeadm init).
      type: str
dns:
  description: DNS settings of the kubelet, CoreDNS and the hosts.
  type: dict
  returned: always
  version_added: 0.2.0
  contains:
    mode:
      description: C(dns_mode).
      type: str
    resolv_conf:
      description: The kubelet's resolv.conf, if it is forced for all operating systems.
      type: str
    resolv_conf_by_os:
      description: Pairs of an operating system and the resolv.conf that Kubespray sets for it.
      type: list
      elements: list
    manages_host:
      description: Whether Kubespray configures the hosts' resolver.
      type: bool
    keeps_host_servers:
      description: Whether Kubespray keeps the hosts' existing DNS servers.
      type: bool
    disables_stub:
      description: Whether Kubespray disables the stub listener of systemd-resolved.
      type: bool
    nameservers:
      description: The DNS servers that Kubespray adds to the hosts' resolver.
      type: list
      elements: str
    upstream:
      description: C(upstream_dns_servers).
      type: list
      elements: str
    zone_servers:
      description: The servers of the external zones.
      type: list
      elements: str
prerequisites:
  description: The host prerequisites of the current settings.
  type: list
  elements: dict
  returned: always
  version_added: 0.2.0
  contains:
    kind:
      description: What is required, such as V(interface), V(file) or V(kernel).
      type: str
    variable:
      description: The variable that requires it.
      type: str
    value:
      description: The required value, or its default if hosts can set their own. V(null) if it needs facts.
      type: str
    "on":
      description: The group whose hosts need it.
      type: str
problems:
  description: Problems in the settings.
  type: list
  elements: dict
  returned: success
  contains:
    id:
      description:
        - V(proxy_invalid), V(checksum_missing), V(image_reference_invalid),
          V(kube_version_unknown), V(registry_invalid), V(download_url_invalid), V(variable_unread),
          V(variable_overridden), V(kube_version_end_of_life) or V(boolean_as_text).
        - V(setting_invalid), V(api_endpoint_misconfigured), V(dns_misconfigured), V(network_misconfigured) or
          V(component_misconfigured) for a requirement that Kubespray does not assert.
      type: str
    severity:
      description: Whether the problem is blocking.
      type: str
      choices: [block, warn]
    message:
      description: What was found and what was expected.
      type: str
    fix:
      description: How to fix the problem.
      type: str
    commands:
      description: The commands at the end of the fix, each with C(line), C(where), C(user) and C(purpose).
      returned: when the fix has commands
      type: list
      elements: dict
      version_added: 0.2.0
passed:
  description: The ids of the checks that passed.
  returned: success
  type: list
  elements: str
  sample: [registry_invalid, download_url_invalid, variable_unread]
unknown:
  description: The checks that could not be evaluated.
  returned: success
  type: list
  elements: dict
  contains: &check
    id:
      description: The check id.
      type: str
    reason:
      description: The reason, in one sentence.
      type: str
  sample:
    - id: kube_version_unknown
      reason: What this Kubespray configuration wants is not known.
not_applicable:
  description: The checks that do not apply.
  returned: success
  type: list
  elements: dict
  contains: *check
  sample: []
"""
