# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Prepare hosts for sudo, Ansible and Kubespray
    version_added: 0.1.0
    description:
      - Does on every host what sudo and Kubespray need and Kubespray does not do. In this order - Python,
        this host's own line in C(/etc/hosts), the hostname, sudo for the login, and then, each by choice,
        all cluster names in C(/etc/hosts), time synchronisation and the limits of sshd.
      - The hosts line comes before anything else that needs sudo. A host that cannot resolve its own name makes
        every C(sudo) wait for its name servers, 20 to 40 seconds with a dead one.
      - What cannot work (a name that is not a host name, no way to become root) is reported before the host is
        changed, all of it at once.
      - Any Linux with systemd that Kubespray installs on. Packages come from apt, dnf, yum or zypper, and names of
        groups and services are those of the system. It is tested on Debian 12 and 13.
      - Check mode and diff mode are supported, on an untouched host too.
      - The play must have C(gather_facts=false). Gathering facts needs Python, and with become it needs a sudo that
        answers in time.
    author:
      - k8n contributors
    options:
      prepare_timeout:
        description:
          - Seconds that the connections of this role wait for sudo and for SSH.
          - A higher timeout that is already in force stays in force.
        type: int
        default: 120
        version_added: 0.1.0
      prepare_allow_unsupported_os:
        description:
          - Deprecated, and will be removed in version 1.0.0. It has no effect.
        type: bool
        default: false
        version_added: 0.1.0
      prepare_python:
        description:
          - Install C(python3), and C(python3-apt) where there is apt, on a host without Python 3.8 or later. On
            openSUSE Leap 15, whose own is older, it is C(python311).
        type: bool
        default: true
        version_added: 0.1.0
      prepare_hosts_line:
        description:
          - Write this host's own line at the top of C(/etc/hosts), where no other line wins over it.
          - The address is the first one given of C(ip), C(access_ip) and C(ansible_host).
            A second line follows where C(ip6) or C(access_ip6) is given.
          - A name with dots gets its short name beside it.
        type: bool
        default: true
        version_added: 0.1.0
      prepare_sudo:
        description:
          - Make sure that sudo is installed and the login is in the group that may use it, C(sudo) or C(wheel) as the
            system has it.
          - With V(false), a login that cannot become root is not granted anything, whatever
            O(prepare_grant_via) says.
        type: bool
        default: true
        version_added: 0.1.0
      prepare_passwordless_sudo:
        description:
          - Let the login use sudo without a password, by the drop-in C(/etc/sudoers.d/90-k8n-LOGIN), checked by visudo.
          - V(false) leaves an existing drop-in alone.
        type: bool
        default: false
        version_added: 0.1.0
      prepare_grant_via:
        description:
          - How to become root on a host whose login cannot, in order to grant it sudo. Hosts whose login can
            become root are not touched by it.
          - V(none) stops with a message that names such a host.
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
          - The password of root, for O(prepare_grant_via=su). Keep it in a vault.
        type: str
        default: ""
        no_log: true
        version_added: 0.1.0
      prepare_root_user:
        description:
          - The login with user id 0, for O(prepare_grant_via=root_login).
        type: str
        default: root
        version_added: 0.1.0
      prepare_root_password:
        description:
          - The SSH password of O(prepare_root_user), if it logs in with one. Keep it in a vault.
        type: str
        default: ""
        no_log: true
        version_added: 0.1.0
      prepare_root_private_key_file:
        description:
          - The file on the control node with the SSH key of O(prepare_root_user).
          - If empty, the key in force for the login is used.
        type: str
        default: ""
        version_added: 0.1.0
      prepare_hostname:
        description:
          - Set the hostname to C(inventory_hostname), as Kubespray would.
          - The default is Kubespray's C(override_system_hostname), which is V(true) where nobody sets it.
        type: bool
        version_added: 0.1.0
      prepare_cluster_hosts:
        description:
          - Write the names of all hosts of the groups C(k8s_cluster), C(etcd) and C(calico_rr) to C(/etc/hosts).
          - The address is the first one given of C(access_ip), C(ip), C(access_ip6), C(ip6) and C(ansible_host), as
            others reach the host.
        type: bool
        default: false
        version_added: 0.1.0
      prepare_time_sync:
        description:
          - See to it that the clock is kept. An active chrony, ntpsec, ntp or openntpd is left alone, one that
            is installed but stopped is started, and otherwise systemd-timesyncd (without apt, chrony) is installed and
            started.
          - In a container the service is enabled but not started.
          - Where none can be set up, that is said and the host goes on. Preflight then warns of its clock.
          - The default is V(false) where Kubespray does it (C(ntp_enabled=true)), else V(true).
        type: bool
        version_added: 0.1.0
      prepare_sshd_max_sessions:
        description:
          - MaxSessions of sshd, the number of sessions over one connection. If unset, sshd's setting is not touched.
        type: int
        version_added: 0.1.0
      prepare_sshd_max_startups:
        description:
          - MaxStartups of sshd, the number of logins at one time, as V(100) or V(100:30:200).
            If unset, sshd's setting is not touched.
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
            load balancers and API clients. If empty, any address may.
          - It does not restrict SSH.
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
