# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Make the directory of a Kubespray cluster from a list of addresses
    version_added: 0.1.0
    description:
      - Makes a directory with the inventory, the sample C(group_vars) of the Kubespray in use, an C(ansible.cfg), a
        C(known_hosts), a C(site.yml) of one import, a C(.gitignore) and an example of a vault. It runs on the
        control node.
      - A second run updates the files that nobody has changed. A file that you have changed is left alone and
        named. After a change of Kubespray's version it also names the variables that are gone, and where you set them.
      - Check mode and diff mode are supported. After a mistake, of which all are named at once, nothing is written.
      - The playbook C(k8n.cluster.init) calls this role with its own variables, which messages name.
    author:
      - k8n contributors
    options:
      init_dir:
        description:
          - The directory, which is made where it is missing. A relative path starts where ansible-playbook was started.
          - In the playbook, C(k8n_dir).
        type: str
        required: true
        version_added: 0.1.0
      init_nodes:
        description:
          - The machines, as the option O(k8n.cluster.ip_list#inventory:nodes) of the inventory plugin takes them.
          - In a text, a comma separates like a blank, unless that could mean one host with its access address; then the
            text is refused. A list's items are as they are there.
          - The path of a file is read like O(k8n.cluster.ip_list#inventory:nodes_file), and its hosts are copied.
          - Only the first run needs it. Later the inventory in the directory counts.
          - In the playbook, C(k8n_nodes).
        type: raw
        default: []
        version_added: 0.1.0
      init_control_plane:
        description:
          - How many hosts are control plane, or which, as the option O(k8n.cluster.ip_list#inventory:control_plane)
            of the inventory plugin takes them.
          - In the playbook, C(k8n_control_plane).
        type: raw
        default: []
        version_added: 0.1.0
      init_etcd:
        description:
          - How many hosts are members of etcd, or which, as O(k8n.cluster.ip_list#inventory:etcd) takes them.
          - In the playbook, C(k8n_etcd).
        type: raw
        default: []
        version_added: 0.1.0
      init_naming:
        description:
          - A pattern for the names of hosts, as O(k8n.cluster.ip_list#inventory:naming) takes it.
          - In the playbook, C(k8n_naming).
        type: str
        default: ""
        version_added: 0.1.0
      init_zones:
        description:
          - Zones and their networks, as O(k8n.cluster.ip_list#inventory:zones) takes them, or a text such as
            V(rack1=10.10.1.0/24,rack2=10.10.2.0/24).
          - In the playbook, C(k8n_zones).
        type: raw
        default: []
        version_added: 0.1.0
      init_user:
        description:
          - The login on the hosts, C(ansible_user) of all of them.
          - In the playbook, C(k8n_user).
        type: str
        default: ""
        version_added: 0.1.0
      init_port:
        description:
          - The port of their sshd, C(ansible_port) of all of them.
          - In the playbook, C(k8n_port).
        type: raw
        default: []
        version_added: 0.1.0
      init_jump_host:
        description:
          - The host that the others are reached through, as O(k8n.cluster.ip_list#inventory:bastion) takes it.
          - In the playbook, C(k8n_jump_host).
        type: str
        default: ""
        version_added: 0.1.0
      init_kubespray_version:
        description:
          - Whose sample and variables count. A tag, a branch, the path of a checkout, or V(installed) for the tag of
            the installed collection.
          - If empty, the Kubespray that C(k8n.cluster.controller) has installed into the directory, else
            V(installed).
          - In the playbook, C(kubespray_version).
        type: str
        default: ""
        version_added: 0.1.0
      init_kubespray_source:
        description:
          - URL or path of the git repository from which a version is fetched that is not on this machine.
          - If empty, C(https://github.com/kubernetes-sigs/kubespray.git).
          - In the playbook, C(k8n_kubespray_source).
        type: str
        default: ""
        version_added: 0.1.0
      init_trust_host_keys:
        description:
          - Ask every host for its SSH key, print the fingerprints and trust them from now on.
          - A host that has another key than the one that is known stops everything, and nothing is written.
          - In the playbook, C(k8n_trust_host_keys).
        type: bool
        default: false
        version_added: 0.1.0
      init_known_hosts:
        description:
          - A file with the keys of the hosts, in the format of known_hosts, whose lines are added.
          - In the playbook, C(k8n_known_hosts).
        type: str
        default: ""
        version_added: 0.1.0
      init_overwrite:
        description:
          - Files of the directory that you have changed and that init overwrites. Yours is kept beside
            it as C(FILE.DATE~).
        type: list
        elements: str
        default: []
        version_added: 0.1.0
      init_ara:
        description:
          - Have ARA record every run in a database in the directory. It must be installed, see the option of the same
            kind of C(k8n.cluster.controller).
          - In the playbook, C(k8n_ara).
        type: bool
        default: false
        version_added: 0.1.0
      init_goes_on:
        description:
          - Whether what follows in the same run works with these hosts at once, as in C(k8n.cluster.up).
          - Then it is a mistake that a host has no known key, or that O(init_nodes) leaves out hosts of the inventory
            that is there. What to run next is not said.
        type: bool
        default: false
        version_added: 0.1.0
