# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Create or update a cluster directory from a list of addresses
    version_added: 0.1.0
    description:
      - Creates a directory on the control node with the inventory, Kubespray's sample C(group_vars), C(ansible.cfg),
        C(known_hosts), C(site.yml), C(.gitignore) and an example vault.
      - Later runs update unmodified files. Files that you edited are kept and listed. After a change of Kubespray
        version, the role also lists removed variables and where you set them.
      - Check mode and diff mode are supported. All input errors are reported together, and nothing is written if
        there are any.
      - The playbook C(k8n.cluster.init) calls this role. Messages use the playbook's variable names.
    author:
      - k8n contributors
    options:
      init_dir:
        description:
          - Cluster directory. It is created if missing. A relative path is resolved from the working directory.
          - The playbook variable is C(k8n_dir).
        type: str
        required: true
        version_added: 0.1.0
      init_nodes:
        description:
          - The hosts, in the format of O(k8n.cluster.ip_list#inventory:nodes).
          - In a string, commas separate hosts as spaces do. A string that could also mean one host with its access
            address is rejected. List items are passed on unchanged.
          - The path of a file is read like O(k8n.cluster.ip_list#inventory:nodes_file), and its hosts are copied.
          - Required only for the first run. Later runs use the directory's inventory.
          - The playbook variable is C(k8n_nodes).
        type: raw
        default: []
        version_added: 0.1.0
      init_control_plane:
        description:
          - Number or list of control plane hosts; see O(k8n.cluster.ip_list#inventory:control_plane).
          - The playbook variable is C(k8n_control_plane).
        type: raw
        default: []
        version_added: 0.1.0
      init_etcd:
        description:
          - Number or list of etcd members; see O(k8n.cluster.ip_list#inventory:etcd).
          - The playbook variable is C(k8n_etcd).
        type: raw
        default: []
        version_added: 0.1.0
      init_workers:
        description:
          - The workers, such as V(exclude_control_plane); see O(k8n.cluster.ip_list#inventory:workers).
          - A list must have no control plane host.
          - The playbook variable is C(k8n_workers).
        type: raw
        default: []
        version_added: 0.6.0
      init_api_address:
        description:
          - An unused IP address in the subnet of the control plane hosts, at which kube-vip serves the API.
          - Add the prefix length if the subnet is larger than /24, or /64 for IPv6.
          - The playbook variable is C(k8n_api_address).
        type: str
        default: ""
        version_added: 0.6.0
      init_profile:
        description:
          - V(hardened) writes a file with Kubespray's hardening settings.
          - The playbook variable is C(k8n_profile).
        type: str
        default: ""
        version_added: 0.6.0
      init_naming:
        description:
          - Pattern for host names; see O(k8n.cluster.ip_list#inventory:naming).
          - The playbook variable is C(k8n_naming).
        type: str
        default: ""
        version_added: 0.1.0
      init_zones:
        description:
          - Zones and their networks, in the format of O(k8n.cluster.ip_list#inventory:zones) or as a string such as
            V(rack1=10.10.1.0/24,rack2=10.10.2.0/24).
          - The playbook variable is C(k8n_zones).
        type: raw
        default: []
        version_added: 0.1.0
      init_user:
        description:
          - SSH user (C(ansible_user)) of all hosts.
          - The playbook variable is C(k8n_user).
        type: str
        default: ""
        version_added: 0.1.0
      init_port:
        description:
          - SSH port (C(ansible_port)) of all hosts.
          - The playbook variable is C(k8n_port).
        type: raw
        default: []
        version_added: 0.1.0
      init_jump_host:
        description:
          - SSH bastion; see O(k8n.cluster.ip_list#inventory:bastion).
          - The playbook variable is C(k8n_jump_host).
        type: str
        default: ""
        version_added: 0.1.0
      init_kubespray_version:
        description:
          - The Kubespray version that provides the sample and the variable names. A tag, a branch, the path of a
            checkout, or V(installed) for the tag of the installed collection.
          - Defaults to the release in C(kubespray.cfg), otherwise V(installed). Another release is recorded in that
            file.
          - The playbook variable is C(kubespray_version).
        type: str
        default: ""
        version_added: 0.1.0
      init_kubespray_source:
        description:
          - URL or path of the git repository to fetch from if the version is not available locally.
          - If empty, that of C(kubespray.cfg), or C(https://github.com/kubernetes-sigs/kubespray.git).
          - The playbook variable is C(k8n_kubespray_source).
        type: str
        default: ""
        version_added: 0.1.0
      init_trust_host_keys:
        description:
          - Scan the SSH host keys, print their fingerprints and trust them on first use.
          - If a known host key has changed, the role fails and writes nothing.
          - The playbook variable is C(k8n_trust_host_keys).
        type: bool
        default: false
        version_added: 0.1.0
      init_known_hosts:
        description:
          - File in known_hosts format whose host keys are added.
          - The playbook variable is C(k8n_known_hosts).
        type: str
        default: ""
        version_added: 0.1.0
      init_overwrite:
        description:
          - Files to overwrite even though you edited them. Your version is kept as C(FILE.DATE~).
        type: list
        elements: str
        default: []
        version_added: 0.1.0
      init_ara:
        description:
          - Record every run with ARA, in a database in the directory. Install ARA first with the C(controller_ara)
            option of C(k8n.cluster.controller).
          - The playbook variable is C(k8n_ara).
        type: bool
        default: false
        version_added: 0.1.0
      init_goes_on:
        description:
          - Whether later tasks of this run connect to the hosts, as C(k8n.cluster.up) does.
          - If V(true), the role fails if a host key is unknown or O(init_nodes) omits hosts of the existing
            inventory, and it does not print the next steps.
        type: bool
        default: false
        version_added: 0.1.0
