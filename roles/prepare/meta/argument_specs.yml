# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Prepare hosts for sudo, Ansible and Kubespray
    version_added: 0.1.0
    description:
      - Sets up prerequisites that Kubespray does not. In order, these are Python, the host's own entry in
        C(/etc/hosts), the hostname and sudo for the SSH user, then optionally C(/etc/hosts) entries for all cluster
        hosts, time synchronisation and sshd limits.
      - The C(/etc/hosts) entry precedes other tasks that need sudo. If a host cannot resolve its own name, every
        C(sudo) waits for DNS, for 20 to 40 seconds if a name server is down.
      - Errors such as an invalid hostname or no way to become root are reported together, before the host is changed.
      - Supports the systemd distributions that Kubespray supports, using apt, dnf, yum or zypper and the
        distribution's group and service names. It is tested on Debian 12 and 13.
      - Check mode and diff mode are supported, including on a new host.
      - The play must set C(gather_facts=false), because gathering facts needs Python and, with become, a responsive
        sudo.
    author:
      - k8n contributors
    options:
      prepare_timeout:
        description:
          - SSH and sudo timeout for this role, in seconds.
          - If a higher timeout is already configured, it is kept.
        type: int
        default: 120
        version_added: 0.1.0
      prepare_python:
        description:
          - Install C(python3) if the host has no Python 3.8 or later, along with C(python3-apt) on hosts that use
            apt. On openSUSE Leap 15, C(python311) is installed.
        type: bool
        default: true
        version_added: 0.1.0
      prepare_hosts_line:
        description:
          - Add the host's own entry at the top of C(/etc/hosts), so that it takes precedence.
          - The address is the first defined of C(ip), C(access_ip) and C(ansible_host). A second entry is added if
            C(ip6) or C(access_ip6) is set.
          - A fully qualified name gets its short name as an alias.
        type: bool
        default: true
        version_added: 0.1.0
      prepare_sudo:
        description:
          - Install sudo and add the SSH user to the distribution's sudo group, C(sudo) or C(wheel).
          - If become works without sudo on a host, for example with C(su), sudo is installed only if
            O(prepare_passwordless_sudo=true) or O(prepare_grant_via) is not V(none).
          - If V(false), no privileges are granted, regardless of O(prepare_grant_via).
        type: bool
        default: true
        version_added: 0.1.0
      prepare_passwordless_sudo:
        description:
          - Give the SSH user passwordless sudo through C(/etc/sudoers.d/90-k8n-USER), validated with visudo.
          - V(false) does not remove an existing file.
        type: bool
        default: false
        version_added: 0.1.0
      prepare_grant_via:
        description:
          - How to become root in order to grant sudo. Used only on hosts whose SSH user cannot become root.
          - V(none) fails on such a host.
          - V(su) uses C(su) with O(prepare_su_password).
          - V(root_login) logs in as O(prepare_root_user).
        type: str
        choices:
          - none
          - su
          - root_login
        default: none
        version_added: 0.1.0
      prepare_su_password:
        description:
          - The root password, for O(prepare_grant_via=su). Keep it in Ansible Vault.
        type: str
        default: ""
        no_log: true
        version_added: 0.1.0
      prepare_root_user:
        description:
          - The user with UID 0, for O(prepare_grant_via=root_login).
        type: str
        default: root
        version_added: 0.1.0
      prepare_root_password:
        description:
          - SSH password of O(prepare_root_user), if it needs one. Keep it in Ansible Vault.
        type: str
        default: ""
        no_log: true
        version_added: 0.1.0
      prepare_root_private_key_file:
        description:
          - Path of the SSH private key of O(prepare_root_user) on the control node.
          - If empty, the SSH user's key is used.
        type: str
        default: ""
        version_added: 0.1.0
      prepare_hostname:
        description:
          - Set the hostname to C(inventory_hostname), as Kubespray would.
          - Defaults to Kubespray's C(override_system_hostname), or V(true) if that is unset.
        type: bool
        version_added: 0.1.0
      prepare_cluster_hosts:
        description:
          - Add all hosts of the groups C(k8s_cluster), C(etcd) and C(calico_rr) to C(/etc/hosts).
          - The address is the first defined of C(access_ip), C(ip), C(access_ip6), C(ip6) and C(ansible_host).
        type: bool
        default: false
        version_added: 0.1.0
      prepare_time_sync:
        description:
          - Ensure that a time synchronisation service runs. An installed chrony, ntpsec, ntp or openntpd is kept, and
            started if necessary. Otherwise systemd-timesyncd is installed and started, or chrony on hosts without
            apt.
          - In a container, the service is enabled but not started.
          - If no service can be set up, the role reports this and continues. Preflight then warns about the clock.
          - Defaults to V(false) if Kubespray manages NTP (C(ntp_enabled=true)), otherwise V(true).
        type: bool
        version_added: 0.1.0
      prepare_sshd_max_sessions:
        description:
          - sshd's C(MaxSessions), the number of sessions per connection. If unset, it is not changed.
        type: int
        version_added: 0.1.0
      prepare_sshd_max_startups:
        description:
          - sshd's C(MaxStartups), the number of concurrent unauthenticated connections, such as V(100) or
            V(100:30:200). If unset, it is not changed.
        type: str
        version_added: 0.1.0
      prepare_firewall:
        description:
          - The firewall to install and enable, with rules for SSH, the cluster's ports, the NodePort range and the pod
            subnets. Kubespray must be installed, because the ports come from its settings.
          - V(none) leaves the firewall as it is.
        type: str
        choices:
          - none
          - ufw
          - firewalld
        default: none
        version_added: 0.2.0
      prepare_firewall_sources:
        description:
          - Addresses and subnets that may reach the cluster's ports, the NodePorts and the pods. Include all hosts,
            load balancers and API clients. If empty, the networks of the nodes are allowed.
          - This option does not restrict SSH.
        type: list
        elements: str
        default: []
        version_added: 0.2.0
      prepare_firewall_ports:
        description:
          - More ports to open to any address, such as V(443/tcp) or V(8000-8100/udp).
        type: list
        elements: str
        default: []
        version_added: 0.2.0
