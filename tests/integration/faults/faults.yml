---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Each row names a script in tests/lab/faults, or has a `text` and the `variables` that cause the fault. `finds` lists
# every finding that preflight must report: on the fault's own hosts, unless `at` names another place. `...` matches
# text that varies between runs. A fault that needs only `finds` may define them in its script, in a `# finds:` comment.
# cure: how to apply a finding's fix. A second preflight must then find nothing.
#   take: a regular expression to search for in the reported fix. The other keys refer to its groups as \1, \2, so
#     that the test runs exactly the command that a user reads.
#   run: a shell script to run as root on the host. reboot: reboot afterwards. but_one: skip the first host.
#   here: a shell script to run on this machine. $LAB is the directory with known_hosts, $ADDRESS the host's address.
#   prepare: extra variables (-e) for k8n.cluster.prepare. variables: host variables. settings: variables of all hosts.
#   timeout: a line for ansible.cfg. rename: the host's new inventory name. leave_out: remove it from the inventory.
#   by: another finding whose fix also resolves this one. none: the reason why the fix is not applied.
# unknown: for a hostile host, the checks that must be unknown, each with its reason.
# `python docs/generate.py` generates README.md from this file.
faults:
  - fault: link_down
    finds:
      - id: unreachable
        severity: block
        message: >-
          Ansible cannot connect to server@...: connect to host ... port 22: No route to host.
        fix: >-
          Check that the host is up and its address is correct, then the routes and firewalls in between.
        cure:
          run: |-
            ip link set eth0 up
            . /etc/lab
            ip route add default via $LAB_GATEWAY
  - fault: ssh_filtered
    finds:
      - id: unreachable
        severity: block
        message: >-
          Ansible cannot connect to server@...: connect to host ... port 22: Connection timed out.
        fix: >-
          Check that the host is up, its address is correct and no firewall drops the SSH port; if it is only slow,
          raise timeout in ansible.cfg.
        cure: {run: nft delete table inet fault}
  - fault: ssh_refused
    finds:
      - id: unreachable
        severity: block
        message: >-
          Ansible cannot connect to server@...: connect to host ... port 22: Connection refused.
        fix: |-
          Start sshd, or set ansible_port if it listens on another port.
          Run on this host as root:
            systemctl enable --now ssh || systemctl enable --now sshd
        cure: {take: 'root:\n  (.+)', run: \1}
  - fault: other_host_key
    finds:
      - id: unreachable
        severity: block
        message: >-
          Ansible cannot connect to server@...: the host key is not the one in known_hosts (Host key verification
          failed).
        fix: >-
          If the host was reinstalled, replace its key in known_hosts and verify the new fingerprint. If not, find out
          which machine has this address.

          In a cluster directory, run on the control node:
            ssh-keygen -R ... -f known_hosts
            ansible-playbook k8n.cluster.init -e k8n_dir=. -e k8n_trust_host_keys=true
          Elsewhere run on the control node:
            ssh-keygen -R ...
            ssh ...
        cure:
          take: '  (ssh-keygen -R .+)[\s\S]+  (ssh .+)'
          here: cd "$LAB" && \1 && \2 -F ssh_config -o StrictHostKeyChecking=accept-new true
  - fault: nologin
    finds:
      - id: probe_failed
        severity: block
        message: >-
          The SSH user server can log in, but its shell does not run commands: This account is currently not available.
        fix: >-
          Give the user a shell, and make sure that its profile files neither print nor exit in non-interactive
          sessions.

          Run on this host as root:
            usermod -s /bin/bash server
        cure: {take: 'root:\n  (.+)', run: \1}
  - fault: few_sessions
    groups: [kube_control_plane]
    finds:
      - id: sshd_max_sessions
        at: (controller)
        severity: warn
        message: >-
          sshd allows 1 sessions per connection (MaxSessions) on few-sessions. Kubespray delegates tasks there from
          up to 8 Ansible workers at once. sshd refuses sessions above the limit, which forces new connections.
        fix: |-
          Raise MaxSessions.
          Run on the control node:
            ansible-playbook k8n.cluster.prepare -e prepare_sshd_max_sessions=8
        cure: {take: (prepare_sshd_max_sessions=\d+), prepare: \1}
  - fault: login_sleeps
    variables: &quick_login {k8n_thresholds: {ssh_connect_seconds: 8}}
    finds:
      - id: ssh_slow_connect
        severity: warn
        message: >-
          A new SSH connection takes ... s to run its first command (expected: at most 8 s).
        fix: >-
          Check the host's sshd_config for UseDNS yes, GSSAPIAuthentication yes and a ForceCommand, then its PAM
          modules and DNS servers. The ssh option -vvv shows where the connection waits.
        cure: {none: "slow-command's is, and with a quick login nobody would see that the next one helps."}
      - id: ssh_timeout_short
        severity: warn
        message: >-
          The connection's timeout is 30 s (...) but one login takes ... s: hosts may become
          unreachable under slightly higher load.
        fix: >-
          Set timeout = ... in the section [defaults] of ..., or run with --timeout=....
        cure: {take: Set (timeout = \d+) in, timeout: \1}
  - fault: slow_command
    # Raise the timeout, so that a busy machine does not also trigger ssh_timeout_short.
    variables: {<<: *quick_login, ansible_ssh_timeout: 180}
    finds:
      - id: ssh_slow_connect
        severity: warn
        message: >-
          A new SSH connection takes ... s to run its first command (expected: at most 8 s).
        fix: >-
          Check the host's sshd_config for UseDNS yes, GSSAPIAuthentication yes and a ForceCommand, then its PAM
          modules and DNS servers. The ssh option -vvv shows where the connection waits.
        cure:
          run: |-
            rm /etc/ssh/sshd_config.d/05-fault.conf
            systemctl reload ssh
  - fault: slow_reverse_lookup
    variables: *quick_login
    finds:
      - id: ssh_slow_connect
        severity: warn
        message: >-
          A new SSH connection takes ... s to run its first command (expected: at most 8 s).
        fix: >-
          Check the host's sshd_config for UseDNS yes, GSSAPIAuthentication yes and a ForceCommand, then its PAM
          modules and DNS servers. The ssh option -vvv shows where the connection waits.
        cure:
          run: |-
            rm /etc/ssh/sshd_config.d/05-fault.conf
            systemctl restart ssh
      - id: ssh_timeout_short
        severity: warn
        message: >-
          The connection's timeout is 30 s (...) but one login takes ... s: hosts may become
          unreachable under slightly higher load.
        fix: >-
          Set timeout = ... in the section [defaults] of ..., or run with --timeout=....
        cure: {by: ssh_slow_connect}
      - id: name_server_silent
        severity: warn
        message: >-
          1 of 1 name servers did not answer: 10.106.1.1 (no answer after 10 s). Every DNS lookup waits for these
          servers and then fails.
        fix: >-
          Start these name servers, or configure working ones in the host's network configuration or
          /etc/systemd/resolved.conf.
        cure: {run: echo nameserver 10.106.1.10 > /etc/resolv.conf}
  - fault: logins_dropped
    finds:
      - id: unreachable
        severity: block
        message: >-
          Ansible cannot connect to server@...: Connection ... by ... port 22.
        fix: >-
          Check the host's sshd log. If sshd drops concurrent connections, use fewer forks (-f) or raise MaxStartups
          in its sshd_config (prepare_sshd_max_startups).
        cure:
          run: |-
            echo MaxStartups 100:30:200 > /etc/ssh/sshd_config.d/05-fault.conf
            systemctl restart ssh
  - fault: no_python
    finds:
      - id: python_missing
        severity: block
        message: >-
          Ansible cannot find Python on this host: /bin/sh: 1: /usr/bin/python3: not found.
        fix: >-
          Run the playbook k8n.cluster.prepare, which installs Python, or set ansible_python_interpreter for this host
          if Python is installed at another path.

          Run on the control node:
            ansible-playbook k8n.cluster.prepare
        cure: {prepare: ''}
  - fault: python_hangs
    finds:
      - id: probe_failed
        severity: block
        message: >-
          The check did not run: Timed out after 60 second(s).
        fix: >-
          Fix the error of this host's failed task above, or run it again with -vvv on this host.
        cure:
          run: |-
            path=$(readlink -f /usr/bin/python3)
            mv $path.true $path
  - fault: dies_when_probed
    finds:
      - id: probe_failed
        severity: block
        message: >-
          The check did not run: Timed out after 60 second(s).
        fix: >-
          Fix the error of this host's failed task above, or run it again with -vvv on this host.
        cure:
          run: |-
            path=$(readlink -f /usr/bin/python3)
            mv $path.true $path
            ip link set eth0 up
            . /etc/lab
            ip route add default via $LAB_GATEWAY
  - fault: sudo_missing
    finds:
      - id: sudo_missing
        severity: block
        message: >-
          The sudo command was not found for the user server on this host.
        fix: >-
          Give the user sudo rights. If sudo then asks for a password, provide it with -K (--ask-become-pass) or in
          ansible_become_password.

          Run on this host as root:
            apt-get install sudo || dnf install sudo || zypper install sudo
            usermod -aG sudo server
          Or, with root's password in prepare_su_password, run on the control node:
            ansible-playbook k8n.cluster.prepare -e prepare_passwordless_sudo=true -e prepare_grant_via=su
          Or, if root can log in over SSH, run on the control node:
            ansible-playbook k8n.cluster.prepare -e prepare_passwordless_sudo=true -e prepare_grant_via=root_login
        cure: {take: 'root:\n  (.+\n  .+)', run: \1}
  - fault: no_sudo
    finds:
      - id: sudo_password_required
        severity: block
        message: >-
          sudo asks the user server for a password, but no become password is set. The user is in none of the groups
          sudo, wheel, admin (only in server), and so probably has no sudo rights.
        fix: >-
          Give the user sudo rights. If sudo then asks for a password, provide it with -K (--ask-become-pass) or in
          ansible_become_password.

          Run on this host as root:
            usermod -aG sudo server
          Or, with root's password in prepare_su_password, run on the control node:
            ansible-playbook k8n.cluster.prepare -e prepare_passwordless_sudo=true -e prepare_grant_via=su
          Or, if root can log in over SSH, run on the control node:
            ansible-playbook k8n.cluster.prepare -e prepare_passwordless_sudo=true -e prepare_grant_via=root_login
        cure: {take: '-e (prepare_passwordless_sudo=true) -e (prepare_grant_via=root_login)', prepare: \1 \2}
  - fault: password_sudo
    finds:
      - id: sudo_password_required
        severity: block
        message: >-
          sudo asks the user server for a password, but no become password is set.
        fix: |-
          Run ansible-playbook with -K (--ask-become-pass), or set ansible_become_password, or allow passwordless sudo.
          To allow passwordless sudo, run on this host as root:
            echo 'server ALL=(ALL:ALL) NOPASSWD: ALL' | EDITOR='tee -a' visudo -f /etc/sudoers.d/90-server
        cure: {take: 'root:\n  (.+)', run: \1}
      - id: become_password_not_given
        at: (controller)
        severity: warn
        message: >-
          sudo asks for a password on password-sudo, but no become password was given.
        fix: >-
          Run ansible-playbook with -K, or keep ansible_become_password in a vault.
        cure: {variables: {ansible_become_password: server}}
  - fault: sudo_forbidden
    finds:
      - id: sudo_not_permitted
        severity: block
        message: >-
          sudo does not let the user server run commands as root: sudoers does not permit Ansible's commands.
        fix: >-
          Give the user sudo rights. If sudo then asks for a password, provide it with -K (--ask-become-pass) or in
          ansible_become_password.

          Run on this host as root:
            usermod -aG sudo server
          Or, with root's password in prepare_su_password, run on the control node:
            ansible-playbook k8n.cluster.prepare -e prepare_passwordless_sudo=true -e prepare_grant_via=su
          Or, if root can log in over SSH, run on the control node:
            ansible-playbook k8n.cluster.prepare -e prepare_passwordless_sudo=true -e prepare_grant_via=root_login
        cure:
          take: (prepare_su_password).+\n.+ -e (\S+) -e (\S+)
          prepare: \1=root \2 \3
  - fault: wrong_become_password
    text: The become password that Ansible was given is not the login's.
    script: password_sudo
    variables: {ansible_become_password: not-this-one}
    finds:
      - id: sudo_password_wrong
        severity: block
        message: >-
          sudo rejected the become password for the user server.
        fix: >-
          Provide the password of server with -K (--ask-become-pass) or in ansible_become_password for this host. If
          sudoers sets targetpw, as on openSUSE, provide root's password instead.
        cure: {variables: {ansible_become_password: server}}
  - fault: requiretty
    finds:
      - id: sudo_requires_tty
        severity: block
        message: >-
          sudo requires a terminal (requiretty in its sudoers file), but pipelining is on for this host, so Ansible
          does not allocate one.
        fix: |-
          Disable requiretty for the user, or set ansible_pipelining to false for this host.
          Run on this host as root:
            echo 'Defaults:server !requiretty' | EDITOR='tee -a' visudo
        cure: {take: 'root:\n  (.+)', run: \1}
  - fault: sudo_sleeps
    finds:
      - id: sudo_slow
        severity: warn
        message: >-
          Each sudo call takes ... s on the host itself (expected at most 8 s). The host resolves its own name, so
          the delay has another cause, such as PAM modules, LDAP account lookups or high load.
        fix: |-
          Find out why sudo is slow.
          To time sudo, run on this host as server:
            time sudo -k true
        cure:
          take: '\n  (time .+)'
          run: |-
            bash -c '\1'
            sed -i /pam_exec/d /etc/pam.d/sudo
  - fault: slow_sudo
    finds:
      - id: hostname_mismatch
        severity: block
        message: >-
          The hostname is 'renamed-server', but the inventory name is 'slow-sudo'. Kubespray renames the host
          without updating /etc/hosts, so every sudo call then waits for DNS.
        fix: >-
          Run the playbook k8n.cluster.prepare (it updates /etc/hosts before it sets the hostname), or use the
          current hostname as the inventory name.

          Run on the control node:
            ansible-playbook k8n.cluster.prepare
        cure: {prepare: ''}
      - id: hostname_not_in_hosts
        severity: warn
        message: >-
          The name 'slow-sudo' is not in /etc/hosts; no name server answered in ... s. Without this entry, every
          sudo call queries DNS, and stalls if the name servers are unreachable.
        fix: >-
          Run the playbook k8n.cluster.prepare, or add a line with the host's address and name to its
          /etc/hosts.

          Run on the control node:
            ansible-playbook k8n.cluster.prepare
        cure: {prepare: ''}
      - id: name_server_silent
        severity: warn
        message: >-
          1 of 1 name servers did not answer: 10.106.1.1 (no answer after 10 s). Every DNS lookup waits for these
          servers and then fails.
        fix: >-
          Start these name servers, or configure working ones in the host's network configuration or
          /etc/systemd/resolved.conf.
        cure: {none: "name-server-silent's is, and with it sudo would be quick without a line in /etc/hosts."}
      - id: sudo_slow
        severity: warn
        message: >-
          Each sudo call takes ... s on the host itself (expected at most 8 s). The host does not resolve its own name
          'renamed-server', so sudo waits for the name servers.
        fix: >-
          Run the playbook k8n.cluster.prepare, which adds the missing entry, or add a line with the host's
          address and 'renamed-server' to its /etc/hosts.

          Run on the control node:
            ansible-playbook k8n.cluster.prepare
        cure: {prepare: ''}
  - fault: wrong_hostname
    finds:
      - id: hostname_mismatch
        severity: block
        message: >-
          The hostname is 'old-server', but the inventory name is 'wrong-hostname'. Kubespray renames
          the host without updating /etc/hosts, so every sudo call then waits for DNS.
        fix: >-
          Run the playbook k8n.cluster.prepare (it updates /etc/hosts before it sets the hostname), or use the
          current hostname as the inventory name.

          Run on the control node:
            ansible-playbook k8n.cluster.prepare
        cure: {prepare: ''}
  - fault: other_full_name
    finds:
      - id: hostname_fqdn_differs
        severity: warn
        message: >-
          This host resolves 'other-full-name' to the FQDN 'first.example.org', whose first label does not
          match the hostname. Kubespray writes the FQDN of each control plane host into the API server's certificate.
        fix: >-
          Run the playbook k8n.cluster.prepare, or make the hostname or its FQDN the first name in the host's
          /etc/hosts entry.

          Run on the control node:
            ansible-playbook k8n.cluster.prepare
        cure: {prepare: ''}
  - fault: invalid_name
    text: The name in the inventory is not one that a host may have.
    host: invalid_name
    finds:
      - id: hostname_invalid
        severity: block
        message: >-
          The inventory name 'invalid_name' is not a valid host name: it must consist of lower-case
          letters, digits and '-' and begin and end with a letter or digit.
        fix: Rename the host in the inventory, for example to 'invalid-name'.
        cure: {take: "for example to '(.+?)'", rename: \1}
      - id: hostname_mismatch
        severity: block
        message: >-
          The hostname is 'invalidname' ('invalid_name' in /etc/hostname), but the inventory name is
          'invalid_name'. Kubespray renames the host without updating /etc/hosts, so every sudo call then waits for
          DNS.
        fix: >-
          Run the playbook k8n.cluster.prepare (it updates /etc/hosts before it sets the hostname), or use the
          current hostname as the inventory name.

          Run on the control node:
            ansible-playbook k8n.cluster.prepare
        cure: {prepare: ''}
  - fault: hostname_twice
    hosts: 2
    finds:
      - id: hostname_duplicate
        severity: warn
        message: >-
          2 hosts have the hostname clone: hostname-twice-1, hostname-twice-2. Each should have its own: their logs
          and reports cannot be told apart.
        fix: |-
          Set each hostname to the inventory name.
          Run on the control node:
            ansible-playbook k8n.cluster.prepare
        cure: {prepare: ''}
      - id: hostname_mismatch
        severity: block
        message: >-
          The hostname is 'clone', but the inventory name is '...'. Kubespray renames the host without
          updating /etc/hosts, so every sudo call then waits for DNS.
        fix: >-
          Run the playbook k8n.cluster.prepare (it updates /etc/hosts before it sets the hostname), or use the
          current hostname as the inventory name.

          Run on the control node:
            ansible-playbook k8n.cluster.prepare
        cure: {prepare: ''}
  - fault: same_machine_id
    hosts: 2
    finds:
      - id: machine_id_duplicate
        severity: block
        message: >-
          2 hosts have the machine-id 5d4f5a1b2c3d4e5f60718293a4b5c6d7: same-machine-id-1, same-machine-id-2. Each
          should have its own: systemd derives tunnel MAC addresses (flannel.1, vxlan.calico) from the machine-id,
          and DHCP may lease the same address to these hosts, so pods on different hosts cannot reach each other.
        fix: |-
          Generate a new machine-id and reboot.
          Run on all of these hosts but one as root:
            rm -f /etc/machine-id /var/lib/dbus/machine-id
            systemd-machine-id-setup
            reboot
        cure:
          but_one: true
          take: 'root:\n  (.+\n.+)\n  reboot'
          run: \1
          reboot: true
  - fault: same_host_key
    hosts: 2
    finds:
      - id: host_key_duplicate
        severity: warn
        message: >-
          2 hosts have the SSH host key SHA256:2a9atgdYURdQMI4LINtSzQ6GhhbRPgKtH6h7x28MOoA: same-host-key-1,
          same-host-key-2. Each should have its own: anyone who controls one of these hosts can impersonate the others.
        fix: |-
          Generate new SSH host keys. Then replace them in known_hosts, substituting each host's address for ADDRESS.
          Run on all of these hosts but one as root:
            rm /etc/ssh/ssh_host_*_key*; ssh-keygen -A
            systemctl restart ssh || systemctl restart sshd
          In a cluster directory, run on the control node:
            ssh-keygen -R ADDRESS -f known_hosts
            ansible-playbook k8n.cluster.init -e k8n_dir=. -e k8n_trust_host_keys=true
          Elsewhere run on the control node:
            ssh-keygen -R ADDRESS
            ssh ADDRESS
        cure:
          but_one: true
          take: 'root:\n  (.+\n.+)\n.+\n  (ssh-keygen -R) ADDRESS (-f known_hosts)[\s\S]+  (ssh) ADDRESS'
          run: \1
          here: cd "$LAB" && \2 $ADDRESS \3 && \4 $ADDRESS -F ssh_config -o StrictHostKeyChecking=accept-new true
  - fault: same_mac
    hosts: 2
    finds:
      - id: mac_duplicate
        severity: warn
        message: >-
          2 hosts have the MAC address 02:00:00:0c:10:0e: same-mac-1, same-mac-2. Each should have its own: on a
          shared network, packets can reach the wrong host.
        fix: >-
          Give each of these virtual machines unique MAC addresses in the hypervisor; duplicates in separate
          networks are harmless.
        cure: {but_one: true, run: 'ip link set eth1 address 02:00:00:0c:10:10'}
  - fault: wrong_ip
    text: The variable ip of the host is an address that it does not have.
    variables: {ip: 10.106.1.250}
    finds:
      - id: ip_not_on_interface
        severity: block
        message: ip is 10.106.1.250, which is not assigned to any interface; this host has ....
        fix: >-
          Correct ip for this host in the inventory, or give the host that address.
        cure: {variables: {ip: '{{ ansible_host }}'}}
      - id: port_blocked
        severity: block
        message: >-
          ...UDP 4789 (VXLAN for calico) on this host (10.106.1.250) cannot be reached from ...: no response, possibly
          because a
          firewall drops the packets.
        fix: >-
          Allow ...4789/udp from ... to 10.106.1.250 in security groups, in routers and firewalls
          on the path, and in the firewall of wrong-ip. To find where, capture ...
        cure: {by: ip_not_on_interface}
  - fault: no_default_route
    finds:
      - id: default_route_missing
        severity: block
        message: >-
          The host has no default route, which Kubespray needs to detect the node address if ip is not set in the
          inventory.
        fix: |-
          Give the host a default route in its network configuration, or set ip for this host in the inventory.
          To add a temporary route (replace GATEWAY with your router), run on this host as root:
            ip route add default via GATEWAY
        cure:
          take: '\n  (ip route .+) GATEWAY'
          run: |-
            . /etc/lab
            \1 $LAB_GATEWAY
  - fault: name_server_absent
    finds:
      - id: name_server_missing
        severity: warn
        message: >-
          /etc/resolv.conf lists no name server: DNS lookups and downloads by hostname fail, and CoreDNS has no
          upstream server.
        fix: >-
          Set a name server in the host's network configuration or /etc/systemd/resolved.conf.
        cure: {run: echo nameserver 10.106.1.10 > /etc/resolv.conf}
  - fault: name_server_silent
    finds:
      - id: name_server_silent
        severity: warn
        message: >-
          1 of 1 name servers did not answer: 10.106.1.1 (no answer after 10 s). Every DNS lookup waits for these
          servers and then fails.
        fix: >-
          Start these name servers, or configure working ones in the host's network configuration or
          /etc/systemd/resolved.conf.
        cure: {run: echo nameserver 10.106.1.10 > /etc/resolv.conf}
  - fault: name_server_refuses
    finds:
      - id: name_server_silent
        severity: warn
        message: >-
          1 of 1 name servers did not answer: 127.0.0.9 (Connection refused). Every DNS lookup waits for these
          servers and then fails.
        fix: >-
          Start these name servers, or configure working ones in the host's network configuration or
          /etc/systemd/resolved.conf.
        cure: {run: echo nameserver 10.106.1.10 > /etc/resolv.conf}
      - id: dns_forwarding_broken
        severity: block
        message: /etc/resolv.conf gives CoreDNS the loopback address 127.0.0.9 as its upstream server. ...
        fix: Set upstream_dns_servers to a list of DNS servers that pods can reach.
        cure: {by: name_server_silent}
  - fault: name_server_never_asked
    finds:
      - id: name_server_silent
        severity: warn
        message: >-
          The attempts option in /etc/resolv.conf is not a positive number, so programs that use glibc's resolver send
          no query, and their DNS lookups fail.
        fix: >-
          Remove that option from /etc/resolv.conf, and from the network configuration that writes the file.
        cure:
          run: |-
            kept=$(grep -v attempts /etc/resolv.conf)
            echo "$kept" > /etc/resolv.conf
  - fault: name_server_slow
    # Give this host a low threshold, so that its name server counts as slow. The other hosts use a different name
    # server and keep their higher threshold.
    variables: {k8n_thresholds: {name_server_ms: 300}}
    finds:
      - id: name_server_slow
        severity: warn
        message: >-
          A name server took longer than 300 ms to respond: 127.0.0.9 (... ms).
        fix: >-
          Configure faster name servers in the host's network configuration or /etc/systemd/resolved.conf, or
          raise name_server_ms in k8n_thresholds.
        cure: {variables: {k8n_thresholds: {name_server_ms: 10000}}}
      - id: dns_forwarding_broken
        severity: block
        message: /etc/resolv.conf gives CoreDNS the loopback address 127.0.0.9 as its upstream server. ...
        fix: Set upstream_dns_servers to a list of DNS servers that pods can reach.
        cure: {settings: {upstream_dns_servers: [10.106.1.10]}}
  - fault: os_unknown
    finds:
      - id: os_unsupported
        severity: block
        message: >-
          This host runs Alpine Linux 3.22, which this Kubespray does not support (supported: RedHat, CentOS, Fedora,
          Ubuntu, Debian, ..., openEuler).
        fix: >-
          Install one of these distributions on the host, or set allow_unsupported_distribution_setup: true.
        cure: {settings: {allow_unsupported_distribution_setup: true}}
  - fault: other_architecture
    finds:
      - id: architecture_unsupported
        severity: block
        message: >-
          This host's CPU architecture is i686, but this Kubespray has no Kubernetes ... for it (only for ...).
        fix: >-
          Remove the host from the inventory, or choose a kube_version that is available for its architecture.
        cure: {leave_out: true}
  - fault: no_systemd
    finds:
      - id: systemd_missing
        severity: block
        message: >-
          PID 1 on this host is runit, not systemd. Kubespray needs systemd to run etcd, containerd and kubelet.
        fix: >-
          Install an operating system with systemd on the host.
        # Unmount lazily, because an SSH session that is closing may still hold the mount open.
        cure: {run: umount -l /proc/1/comm /run/systemd}
  - fault: shutting_down
    variables: {ansible_user: root}
    finds:
      - id: host_not_ready
        severity: warn
        message: >-
          /run/nologin exists ('System is going down. ...'), so the host is still starting or about to shut
          down.
        fix: |-
          Wait until the host has booted.
          To cancel a scheduled shutdown, run on this host as root:
            shutdown -c
        cure: {run: systemctl start systemd-user-sessions.service}
  - fault: little_memory
    finds:
      - id: memory_low
        severity: block
        message: >-
          The host has 512 MiB of memory (minimal_node_memory_mb requires at least 1024 MiB).
        fix: >-
          Give the host more memory, or set a lower minimal_node_memory_mb at your own risk.
        cure: {settings: {minimal_node_memory_mb: 400}}
  - fault: one_cpu
    groups: [kube_control_plane]
    finds:
      - id: cpu_low
        severity: block
        message: >-
          The host has 1 CPU (expected: at least 2 for a control plane host).
        fix: >-
          Give the host more CPUs, or set kubeadm_ignore_preflight_errors: [NumCPU].
        cure:
          take: 'kubeadm_ignore_preflight_errors: \[(NumCPU)\]'
          settings: {kubeadm_ignore_preflight_errors: [\1, SystemVerification]}
  - fault: locale_absent
    # This host is in the etcd group only to make the number of etcd members odd; the fault does not need it.
    groups: [kube_node, etcd]
    finds:
      - id: locale_missing
        severity: warn
        message: >-
          The host's default locale is 'de_DE.UTF-8', which is not installed: many commands print locale warnings.
        fix: |-
          Change the default locale to C.UTF-8, or install the missing one.
          Run on this host as root:
            sed -i --follow-symlinks 's/^ *LANG=.*/LANG=C.UTF-8/' /etc/default/locale
          To install it with apt, run on this host as root:
            apt-get install locales && ... && localedef -i de_DE -f UTF-8 de_DE.UTF-8
          To install it with dnf, run on this host as root:
            dnf install glibc-langpack-de
          To install it with zypper, run on this host as root:
            zypper install glibc-locale
        cure: {take: 'root:\n  (.+)', run: \1}
  - fault: swap_on
    finds:
      - id: swap_on
        severity: block
        message: >-
          976562 MiB of swap are in use (/dev/vda2) and only ... MiB of memory are available, so Kubespray cannot
          switch swap off. The kubelet does not start with swap on.
        fix: >-
          Free or add memory, or set kubelet_fail_swap_on: false.
        cure: {settings: {kubelet_fail_swap_on: false}}
  - fault: tmp_full
    finds:
      - id: disk_space_low
        severity: block
        message: >-
          Only 0.0 GiB is free on /tmp for /tmp/releases (expected: at least 0.75 GiB).
        fix: >-
          Free disk space in /tmp or add a larger disk, or lower the threshold in k8n_thresholds if this cluster needs
          less.
        cure:
          run: |-
            rm /tmp/filled
            mount -o remount,size=2g /tmp
  - fault: home_not_writable
    finds:
      - id: login_tmp_not_writable
        severity: block
        message: >-
          The SSH user server cannot write to /home/server, where Ansible stores temporary files
          (/home/server/.ansible/tmp): each task that copies a file fails.
        fix: |-
          Make the user the owner of that directory, or set ansible_remote_tmp to a writable directory.
          Run on this host as root:
            chown server /home/server
        cure: {take: 'root:\n  (.+)', run: \1}
  - fault: bin_noexec
    finds:
      - id: mount_noexec
        severity: block
        message: >-
          /usr/local/bin is mounted noexec, so the cluster's binaries cannot run.
        fix: |-
          Remove noexec from the entry in /etc/fstab.
          Then run on this host as root:
            mount -o remount,exec /usr/local/bin
        cure: {take: 'Then run .+\n  (.+)', run: \1}
  - fault: etc_read_only
    finds:
      - id: mount_read_only
        severity: block
        message: >-
          /etc (with /etc/kubernetes) is mounted read-only, but Kubespray needs write access.
        fix: |-
          Check the kernel log for disk errors, then remount read-write.
          To find the cause, run on this host as root:
            dmesg
          Then run on this host as root:
            mount -o remount,rw /etc
        cure: {take: 'Then run .+\n  (.+)', run: \1}
  - fault: root_read_only
    finds:
      - id: mount_read_only
        severity: block
        message: >-
          / (with /etc, /var, /var/lib/kubelet, /usr/local/bin, /etc/kubernetes, /opt/cni/bin,
          /home/server/.ansible/tmp) is mounted read-only, but Kubespray needs write access.
        fix: |-
          Check the kernel log for disk errors, then remount read-write.
          To find the cause, run on this host as root:
            dmesg
          Then run on this host as root:
            mount -o remount,rw /
        # Add `bind` to the printed command: a container's root is an overlay, so only the flags of its bind mount can
        # be changed.
        cure: {take: '\n  (mount -o remount,rw) /$', run: '\1,bind /'}
  - fault: etcd_disk_full
    groups: [etcd]
    finds:
      - id: disk_space_low
        severity: block
        message: >-
          Only 0.0 GiB is free on /var/lib/etcd for /var/lib/etcd (expected: at least 4 GiB).
        fix: >-
          Free disk space in /var/lib/etcd or add a larger disk, or lower the threshold in k8n_thresholds if this
          cluster needs less.
        cure: {run: 'mount -o remount,size=8g /var/lib/etcd'}
  - fault: etcd_disk_slow
    text: The disk under etcd's data takes longer than is wanted, which on this host is 0.001 ms.
    groups: [etcd]
    variables: {k8n_thresholds: {etcd_fsync_p99_ms: 0.001}}
    finds:
      - id: etcd_disk_slow
        severity: block
        message: >-
          The fsync latency of /var/lib is ... ms (99th percentile; median ... ms) in the best of ... rounds with
          ... writes; etcd requires at most 0.001 ms, and would keep losing its leader.
        fix: >-
          Set etcd_data_dir to a faster disk, ideally a dedicated SSD.
        cure: {none: the hosts of the lab share one disk.}
  - fault: few_inodes
    finds:
      - id: inodes_low
        severity: warn
        message: >-
          Only 0.0 % of the inodes of /var/lib/containerd are free (expected: at least 6 %). Without free inodes no
          file can be created.
        fix: |-
          Find the directories with the most files, and delete what is not needed.
          To find the cause, run on this host as root:
            du --inodes -x -d 2 /var/lib/containerd
        cure:
          take: 'root:\n  (.+)'
          run: |-
            \1
            rm /var/lib/containerd/*
  - fault: home_full
    finds:
      - id: disk_space_low
        severity: block
        message: >-
          Only 0.0 GiB is free on /home for /home/server/.ansible/tmp (expected: at least 0.1 GiB).
        fix: >-
          Free disk space in /home or add a larger disk, or lower the threshold in k8n_thresholds if this cluster
          needs less.
        cure:
          run: |-
            rm /home/filled
            mount -o remount,size=1g /home
  - fault: root_full
    finds:
      - id: probe_failed
        severity: block
        message: >-
          Ansible's modules do not run on this host: FileNotFoundError: [Errno 2] No usable temporary directory found
          in ['/tmp', '/var/tmp', '/usr/tmp', '/home/server'].
        fix: |-
          Check the free space, mount options and permissions of the temporary directories.
          To find the cause, run on this host as the SSH user:
            df -h /tmp /var/tmp ~; ls -ld /tmp /var/tmp ~
        cure:
          take: '\n  (df .+)'
          run: |-
            in_root() { nsenter -t $(cat /run/sshd.pid) -m sh -ec "$1"; }
            in_root '\1'
            in_root 'rm /filled; mount -o remount,size=20g /run/full'
  - fault: api_port_taken
    groups: [kube_control_plane]
    finds:
      - id: port_taken
        severity: block
        message: >-
          Port 6443/tcp is in use on 0.0.0.0 by python3 (pid ..., fault.service); it must be free for Kubernetes API.
        fix: |-
          Disable that service, or move it to another port.
          Run on this host as root:
            systemctl disable --now fault.service
        cure: {take: 'root:\n  (.+)', run: \1}
  - fault: etcd_port_taken
    groups: [etcd]
    finds:
      - id: port_taken
        severity: block
        message: >-
          Port 2379/tcp is in use on 0.0.0.0 by python3 (pid ..., fault.service); it must be free for etcd
          clients.
        fix: |-
          Disable that service, or move it to another port.
          Run on this host as root:
            systemctl disable --now fault.service
        cure: {take: 'root:\n  (.+)', run: \1}
  - fault: kubelet_port_taken
    finds:
      - id: port_taken
        severity: block
        message: >-
          Port 10250/tcp is in use on 0.0.0.0 by python3 (pid ..., fault.service); it must be free for kubelet.
        fix: |-
          Disable that service, or move it to another port.
          Run on this host as root:
            systemctl disable --now fault.service
        cure: {take: 'root:\n  (.+)', run: \1}
  - fault: leftover_kubernetes
    finds:
      - id: remains_of_cluster
        severity: warn
        message: >-
          Neither kubelet nor etcd runs here, but a previous cluster left /etc/kubernetes/kubelet.conf,
          /var/lib/etcd/member, /etc/cni/net.d/10-other.conflist: its certificates and data would conflict with a new
          cluster.
        fix: |-
          If that cluster is no longer needed, delete its files.
          Run on this host as root:
            rm -rf --one-file-system /etc/kubernetes /etc/cni/net.d /var/lib/kubelet /var/lib/etcd/member
          To remove the old cluster from all hosts in the inventory instead, run on the control node:
            ansible-playbook k8n.cluster.reset -b
        cure: {take: 'root:\n  (.+)', run: \1}
  - fault: network_unfinished
    groups: [kube_control_plane]
    finds:
      - id: network_plugin_unfinished
        severity: warn
        message: >-
          An earlier run stopped after kubeadm and before the network plugin was installed: /etc/cni/net.d is empty.
          Running Kubespray directly would time out, because it waits for Ready nodes before it installs the plugin.
        fix: >-
          Nothing to do: k8n.cluster.deploy and k8n.cluster.kubespray skip that wait.
        cure: {none: "there is nothing to do, as it says."}
  - fault: join_unfinished
    finds:
      - id: kubeadm_join_unfinished
        severity: block
        message: >-
          An earlier run stopped during kubeadm join and left /etc/kubernetes/bootstrap-kubelet.conf: kubeadm would
          refuse to join the host again (FileAvailable).
        fix: >-
          Check again in a minute: a running kubelet may still join. If it does not, reset the host with kubeadm and
          run the playbook again.

          Run on this host as root:
            /usr/local/bin/kubeadm reset -f --skip-phases=remove-etcd-member --cert-dir /etc/kubernetes/ssl
        cure: {none: there is no kubeadm on the host to reset it with.}
  - fault: other_kubernetes
    groups: [kube_control_plane]
    finds:
      - id: kubernetes_version_differs
        severity: block
        message: >-
          The control plane on this host runs Kubernetes 1.30.0, but this Kubespray installs .... deploy
          runs Kubespray's cluster.yml, which does not upgrade a cluster: it would install kubelets that do not
          match the control plane.
        fix: |-
          To keep the cluster at 1.30.0, set kube_version: 1.30.0, or use the Kubespray that installed it.
          To upgrade the cluster, one minor release at a time, run on the control node:
            ansible-playbook k8n.cluster.kubespray -b -e k8n_playbook=upgrade_cluster
        cure: {none: "the version is one of the whole cluster, and an upgrade needs a cluster."}
  - fault: newer_etcd
    finds:
      - id: upgrade_unfinished
        severity: block
        message: >-
          An upgrade installed etcd 3.99.0 on this host, but this Kubespray installs etcd .... An older etcd cannot
          start with data from a newer version.
        fix: >-
          Finish the upgrade: reinstall the newer Kubespray, and remove any older kube_version or etcd_version. If
          you did not start an upgrade, set etcd_version: 3.99.0.

          To print the install commands, run on the control node:
            ansible-playbook k8n.cluster.upgrade_path
          Then run on the control node:
            ansible-playbook k8n.cluster.plan -b
        cure: {none: "an upgrade needs a cluster; tests/e2e/stages/stacked/upgrade.py finishes one."}
  - fault: no_losetup
    finds:
      - id: kubeadm_program_missing
        severity: block
        message: >-
          The host has no losetup, so kubeadm rejects the host (FileExisting).
        fix: >-
          Reinstall the base packages...
        cure: {take: '(apt-get install .+)', run: \1}
  - fault: k3s_runs
    finds:
      - id: remains_of_cluster
        severity: block
        message: >-
          k3s runs on this host (k3s.service); two Kubernetes installations on one host conflict over ports and
          networking.
        fix: |-
          Uninstall k3s, which deletes its workloads, or use another host.
          Run on this host as root:
            k3s-uninstall.sh || k3s-agent-uninstall.sh
        cure: {take: 'root:\n  (.+)', run: \1}
  - fault: docker_runs
    finds:
      - id: container_engine_replaced
        severity: warn
        message: >-
          docker runs on this host, but container_manager is containerd: Kubespray uninstalls docker and
          deletes its containers, images and volumes. If it has any, the run stops before Kubespray.
        fix: >-
          Move that data elsewhere and stop docker, or set container_manager: docker.
        cure: {run: systemctl stop docker.service}
  - fault: apt_locked
    finds:
      - id: apt_locked
        severity: warn
        message: >-
          Packages are being installed on this host: python3 (pid ..., for ...: /var/lib/dpkg/lock-frontend);
          Ansible waits one minute for the lock and then fails.
        fix: >-
          Wait for the installation to finish, or stop it if it hangs.
        cure: {run: systemctl stop fault.service}
  - fault: package_broken
    finds:
      - id: packages_broken
        severity: block
        message: >-
          Packages are only half installed: broken; apt retries them during every installation, which then fails.
        fix: |-
          Repair the packages.
          Run on this host as root:
            dpkg --configure -a && apt-get install --fix-broken
          To remove a PACKAGE that fails again, run on this host as root:
            dpkg --purge --force-remove-reinstreq PACKAGE
        cure: {take: 'root:\n  (.+)\n.+\n  (dpkg .+) PACKAGE', run: \1 || \2 broken}
  - fault: firewall_drops
    finds:
      - id: firewall_active
        severity: block
        message: >-
          nftables on this host drops traffic that the cluster needs: 10250/tcp (kubelet), 4789/udp (VXLAN for calico),
          ...pods to Services, pods to nodelocaldns. Dropped by chain input of nftables' table inet filter, whose
          policy is drop.
        fix: >-
          Allow this traffic in the host's firewall...nft insert rule inet filter input ip saddr 10.233.64.0/18 accept
        cure: {take: '(?s)as root:\n(.+)', run: \1}
      - id: port_blocked
        severity: block
        message: >-
          ...UDP 4789 (VXLAN for calico) on this host (...) cannot be reached from ...: no response, possibly because
          a firewall
          drops the packets.
        fix: >-
          Allow these ports in the host's firewall...nft insert rule inet filter input ip saddr ... accept
        cure: {take: '(?s)as root:\n(.+)', run: \1}
  - fault: ufw_drops
    finds:
      - id: firewall_active
        severity: block
        message: >-
          ufw on this host drops traffic that the cluster needs: 10250/tcp (kubelet), 4789/udp (VXLAN for calico),
          ...pods to Services, pods to nodelocaldns. Dropped by chain INPUT of iptables, whose policy is drop....
        fix: >-
          Allow this traffic in the host's firewall...ufw route allow from 10.233.64.0/18
        cure: {take: '(?s)as root:\n(.+)', run: \1}
      - id: port_blocked
        severity: block
        message: >-
          ...UDP 4789 (VXLAN for calico) on this host (...) cannot be reached from ...: no response, possibly because
          a firewall
          drops the packets.
        fix: >-
          Allow these ports in the host's firewall...ufw allow proto udp from ... to any port 4789
        cure: {take: '(?s)as root:\n(.+)', run: \1}
  - fault: firewalld_drops
    finds:
      - id: firewall_active
        severity: block
        message: >-
          firewalld on this host drops traffic that the cluster needs: 10250/tcp (kubelet), 4789/udp (VXLAN for
          calico), ...pods to Services, pods to nodelocaldns. Dropped by chain filter_INPUT_POLICIES of nftables'
          table inet firewalld....
        fix: >-
          Allow this traffic in the host's firewall...--zone=trusted --add-source=10.233.64.0/18...firewall-cmd
          --reload
        cure: {take: '(?s)as root:\n(.+)', run: \1}
      - id: port_blocked
        severity: block
        message: >-
          ...UDP 4789 (VXLAN for calico) on this host (...) cannot be reached from ...: no route,
          as reported by a firewall or router.
        fix: >-
          Allow these ports in the host's firewall...--add-port=4789/udp...firewall-cmd --reload
        cure: {take: '(?s)as root:\n(.+)', run: \1}
  - fault: port_filtered
    groups: [kube_control_plane]
    finds:
      - id: firewall_active
        severity: block
        message: >-
          iptables on this host drops traffic that the cluster needs: 6443/tcp (Kubernetes API). Dropped by chain
          INPUT of iptables.
        fix: >-
          Allow this traffic in the host's firewall...iptables -I INPUT -p tcp -m multiport --dports 6443 -j ACCEPT
        cure: {take: '(?s)as root:\n(.+)', run: \1}
      - id: port_blocked
        severity: block
        message: >-
          TCP 6443 (Kubernetes API) on this host (...) cannot be reached from ...: no response, possibly because a
          firewall drops
          the packets.
        fix: >-
          Allow these ports in the host's firewall...iptables -I INPUT -s ... -p tcp -m multiport --dports 6443 -j
          ACCEPT
        cure: {take: '(?s)as root:\n(.+)', run: \1}
  - fault: downloads_refused
    finds:
      - id: download_unreachable
        severity: block
        message: >-
          The download server http://10.106.1.10:8080 cannot be reached: Connection refused.
        fix: >-
          Allow access to this mirror, or correct the variables that refer to http://10.106.1.10:8080: cni_download_url,
          kubeadm_download_url, kubelet_download_url, crictl_download_url, runc_download_url and 3 more.
        cure: {run: nft delete table inet fault}
  - fault: registry_refused
    finds:
      - id: registry_unreachable
        severity: block
        message: >-
          The registry 10.106.1.10:5000 cannot be reached: Connection refused. Affected images: calico_node,
          calico_cni, calico_policy, pod_infra, nginx, coredns, nodelocaldns, dnsautoscaler, kube-apiserver.
        fix: >-
          Allow access to this server (check routes, firewall and DNS), set http_proxy and https_proxy, or mirror
          it with files_repo and registry_host as in Kubespray's offline.yml.
        cure: {run: nft delete table inet fault}
  - fault: pod_network_routed
    finds:
      - id: pod_network_overlap
        severity: block
        message: >-
          The pod network 10.233.64.0/18 (kube_pods_subnet) overlaps with 10.233.64.0/20, which has a route on
          pod-network-routed: packets for pods would follow that route. Cluster subnets must not overlap existing
          networks.
        fix: >-
          Set kube_pods_subnet to a network that is unused in your environment, before the first deployment.
        # Choose a part of the old pod subnet, because the firewall fixes on other hosts allow only the old subnet.
        cure: {settings: {kube_pods_subnet: 10.233.96.0/19}}
  - fault: service_network_used
    finds:
      - id: service_network_overlap
        severity: block
        message: >-
          The service network 10.233.0.0/18 (kube_service_addresses) contains 10.233.1.7, an address in use on
          service-network-used: pods cannot reach that host. The network must not contain a host address.
        fix: >-
          Set kube_service_addresses to a network that is unused in your environment, before the first deployment.
        cure: {settings: {kube_service_addresses: 10.235.0.0/18}}
      - id: ip_not_set
        severity: warn
        message: >-
          ip is not set, so Kubespray uses ..., the address of the default route, for cluster traffic. The host also
          has 10.233.1.7/24 on lo.
        fix: >-
          Set ip for this host in the inventory to its address in the network between the nodes. If the node is already
          deployed, use its current address.
        cure: {variables: {ip: '{{ ansible_host }}'}}
  - fault: mtu_black_hole
    finds:
      - id: mtu_path
        severity: warn
        message: >-
          Packets of 1500 bytes do not reach this host from ..., but packets of 1400 bytes do (expected: 1500 bytes,
          the MTU of
          the interface).
        fix: >-
          Set calico_mtu: 1350 for all hosts, or raise the MTU to 1500 on all interfaces, switches and
          tunnels between the hosts.
        cure: {take: 'Set calico_mtu: (\d+) for all hosts', settings: {calico_mtu: \1}}
  - fault: garbage_commands
    finds: []
    unknown:
      firewall_active: >-
        The firewall's rules are not known: the ... command failed or its output is invalid.
  - fault: endless_commands
    finds: []
    unknown:
      firewall_active: >-
        The firewall's rules are not known: the ... command failed or its output is invalid.
  - fault: hanging_commands
    finds:
      - id: check_timed_out
        severity: block
        message: >-
          Timeout on the host: 'iptables-save' did not finish in 3 s, nor in 12 s when retried; 'sshd -T' did not finish
          in 4 s, nor in 16 s when retried. Not checked: firewall_active, sshd_max_sessions, sshd_max_startups.
        fix: >-
          Check the host for high load or hung processes, then run the playbook again. To continue without the result,
          set k8n_checks: {"check_timed_out": "warn"}.
        cure: {none: The fault has overwritten the binaries.}
    unknown:
      firewall_active: >-
        Timeout on the host: 'iptables-save' did not finish in 3 s, nor in 12 s when retried.
  - fault: python_talks
    finds:
      - id: probe_failed
        severity: block
        message: >-
          Ansible's modules do not run on this host: ....
        fix: |-
          Correct the error that a verbose ping reports.
          To find the cause, run on the control node:
            ansible ... -m ansible.builtin.ping -vvvv
        cure:
          run: |-
            path=$(readlink -f /usr/bin/python3)
            mv $path.true $path
  - fault: profile_talks
    finds: []
    unknown: {}
  - fault: hostile_files
    finds:
      - id: hostname_mismatch
        severity: block
        message: >-
          The hostname is 'an invalid name', but the inventory
          name is 'hostile-files'. Kubespray renames the host without updating /etc/hosts, so every sudo call then
          waits for DNS.
        fix: >-
          Run the playbook k8n.cluster.prepare (it updates /etc/hosts before it sets the hostname), or use the
          current hostname as the inventory name.

          Run on the control node:
            ansible-playbook k8n.cluster.prepare
        cure: {none: "Ansible's own module for the hostname fails at this /etc/os-release."}
      - id: name_server_silent
        severity: warn
        message: >-
          1 of 2 name servers did not answer: </script><img (not a valid IP address). DNS lookups are delayed until the
          resolver falls back to a working server.
        fix: >-
          Start these name servers, or configure working ones in the host's network configuration or
          /etc/systemd/resolved.conf.
        cure: {run: echo nameserver 10.106.1.10 > /etc/resolv.conf}
    unknown: {os_unsupported: Cannot determine Ansible's distribution name for 'AAA...'.}
  - fault: no_proc_files
    finds: []
    unknown:
      memory_low: The host did not report this information.
      swap_on: The host did not report this information.
      mac_duplicate: The host did not report the MAC address.
      mtu_path: The MTU test received no UDP replies from ....
# Checks that cannot be made to fail on a lab host. `why` gives the reason, and `test` names the test that covers the
# check with made-up values. `recorded` names a test that uses output recorded from a real system.
seams:
  - check: api_address_missing
    why: The fault is in the variables of the whole cluster.
    test: tests/unit/plugins/plugin_utils/_checks/requirements/test_requirement_rules.py
  - check: node_name_not_in_dns
    why: The fault is in the variables of the whole cluster.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_node_name.py
  - check: other_cluster
    why: It needs two clusters.
    test: tests/unit/plugins/plugin_utils/_checks/settings/test_identity.py
  - check: variable_overridden
    why: It needs a directory from an earlier release.
    test: tests/unit/plugins/plugin_utils/_kubespray/settings/test_overridden.py
  - check: template_fails
    why: The fault is in the variables of the whole cluster.
    test: tests/unit/plugins/plugin_utils/_kubespray/test_rehearsal.py
  - check: control_path_shared
    why: The fault is in the SSH settings of the whole run.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_ssh.py
  - check: cluster_needs_recovery
    why: It needs a cluster that has lost a host.
    test: tests/unit/plugins/plugin_utils/_live/test_diagnosis.py
  - check: setting_invalid
    why: The fault is in the variables of the whole cluster.
    test: tests/unit/plugins/plugin_utils/_checks/requirements/test_requirement_rules.py
  - check: api_endpoint_misconfigured
    why: The fault is in the variables of the whole cluster.
    test: tests/unit/plugins/plugin_utils/_checks/requirements/test_requirement_rules.py
  - check: dns_misconfigured
    why: The fault is in the variables of the whole cluster.
    test: tests/unit/plugins/plugin_utils/_checks/requirements/test_requirement_rules.py
  - check: network_misconfigured
    why: The fault is in the variables of the whole cluster.
    test: tests/unit/plugins/plugin_utils/_checks/requirements/test_requirement_rules.py
  - check: component_misconfigured
    why: The fault is in the variables of the whole cluster.
    test: tests/unit/plugins/plugin_utils/_checks/requirements/test_requirement_rules.py
  - check: api_endpoint_unreachable
    why: It needs a setting that would apply to all lab hosts.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_settings_on_host.py
  - check: dns_upstream_unreachable
    why: It needs a setting that would apply to all lab hosts.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_settings_on_host.py
  - check: interface_missing
    why: It needs a setting that would apply to all lab hosts.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_settings_on_host.py
  - check: node_address_conflict
    why: It needs a setting that would apply to all lab hosts.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_settings_on_host.py
  - check: prerequisite_missing
    why: It needs a setting that would apply to all lab hosts.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_settings_on_host.py
  - check: kubelet_resolv_conf_missing
    why: The usual cause is Ubuntu or Fedora without systemd-resolved.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_settings_on_host.py
  - check: registry_plain_http
    why: All hosts of the lab share one registry and its settings.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_download_clients.py
  - check: cluster_member_moved
    why: There has to be a cluster first, or what verify has written of one.
    test: tests/unit/plugins/plugin_utils/_checks/settings/test_inventory_drift.py
  - check: control_plane_left
    why: Likewise.
    test: tests/unit/plugins/plugin_utils/_checks/settings/test_inventory_drift.py
  - check: cluster_setting_changed
    why: Likewise.
    test: tests/unit/plugins/plugin_utils/_checks/settings/test_inventory_drift.py
  - check: kubespray_changed
    why: Likewise.
    test: tests/unit/plugins/plugin_utils/_checks/settings/test_inventory_drift.py
  - check: ip_duplicate
    why: The lab's inventory gives each host a valid address and name of its own.
    test: tests/unit/plugins/plugin_utils/_checks/between_hosts/test_node_addresses.py
  - check: ip_wrong_family
    why: Likewise.
    test: tests/unit/plugins/plugin_utils/_checks/between_hosts/test_node_addresses.py
  - check: node_name_duplicate
    why: Likewise.
    test: tests/unit/plugins/plugin_utils/_checks/between_hosts/test_node_addresses.py
  - check: become_failed
    why: The lab's hosts use sudo.
    test: tests/unit/plugins/action/test_become_methods.py
  - check: facts_not_injected
    why: It is a setting of the control node.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_kubespray_config.py
  - check: state_unreadable
    why: The fault is in a file on the control node.
    test: tests/unit/plugins/plugin_utils/_checks/settings/test_inventory_drift.py
  - check: mirror_file_wrong
    why: The lab's mirror answers everything with an empty file; a whole one takes a bundle.
    test: tests/unit/plugins/plugin_utils/_checks/between_hosts/test_mirror_judge.py
  - check: mirror_image_missing
    why: The lab's mirror answers everything with an empty file; a whole one takes a bundle.
    test: tests/unit/plugins/plugin_utils/_checks/between_hosts/test_mirror_judge.py
  - check: ssh_high_rtt
    why: Only the way to all hosts at once can be made longer here, which a test of its own does.
    test: tests/integration/test_peers.py
  - check: sudo_timed_out
    why: A host that holds up a run for longer than any other test.
    test: tests/unit/plugins/module_utils/test_sudo_check.py
  - check: check_crashed
    why: It reports a bug in this collection.
    test: tests/unit/plugins/plugin_utils/_checks/test_isolation.py
  - check: between_failed
    why: It is said where our own code or its settings are at fault.
    test: tests/unit/plugins/plugin_utils/_report/test_preflight_model.py
  - check: time_not_synchronised
    why: A container has the machine's clock.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_clock.py
    recorded: tests/unit/plugins/module_utils/_host/test_host_clock.py
  - check: clock_offset
    why: A container has the machine's clock.
    test: tests/unit/plugins/plugin_utils/_checks/between_hosts/test_peers_clock.py
  - check: kernel_module_missing
    why: A container has the machine's kernel.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_kernel.py
    recorded: tests/unit/plugins/module_utils/_host/test_host_recorded.py
  - check: kernel_option_missing
    why: A container has the machine's kernel.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_kernel.py
  - check: kernel_old
    why: A container has the machine's kernel.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_system.py
  - check: cgroup_v1
    why: A container has the machine's cgroups.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_system.py
    recorded: tests/unit/plugins/module_utils/_host/test_host_recorded.py
  - check: cgroup_controller_missing
    why: A container has the machine's cgroups.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_kubeadm.py
  - check: kernel_forwarding_off
    why: A container has what the machine forwards.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_kubeadm.py
  - check: kubeadm_init_unfinished
    why: An API server has to answer there.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_kubeadm.py
  - check: selinux_enforcing
    why: A container has the machine's kernel.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_security.py
  - check: apparmor_missing
    why: A container has the machine's kernel.
    test: tests/unit/plugins/plugin_utils/_checks/host/test_judge_security.py
  - check: product_uuid_duplicate
    why: A container has no product UUID of its own.
    test: tests/unit/plugins/plugin_utils/_checks/between_hosts/test_clones.py
  - check: pod_service_overlap
    why: A setting of the cluster, not of a host.
    test: tests/unit/plugins/plugin_utils/_checks/between_hosts/test_sizes.py
  - check: pod_network_small
    why: A setting of the cluster, not of a host.
    test: tests/unit/plugins/plugin_utils/_checks/between_hosts/test_sizes.py
  - check: service_network_small
    why: A setting of the cluster, not of a host.
    test: tests/unit/plugins/plugin_utils/_checks/between_hosts/test_sizes.py
  - check: etcd_rtt_high
    why: Packets between hosts cannot be delayed here (this kernel has no netem).
    test: tests/unit/plugins/plugin_utils/_checks/between_hosts/test_peers_rtt.py
  - check: controller_unknown
    why: It is said where a task of the playbook failed, with what it returned.
    test: tests/integration/test_controller_check.py
  - check: kubespray_missing
    why: The run of this table needs a whole installation.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_versions.py
  - check: kubespray_unreadable
    why: The run of this table needs a whole installation.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_versions.py
  - check: ansible_core_version
    why: The run of this table needs a whole installation.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_versions.py
  - check: python_version
    why: The run of this table needs a whole installation.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_versions.py
  - check: library_missing
    why: The run of this table needs a whole installation.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_versions.py
  - check: library_version
    why: The run of this table needs a whole installation.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_versions.py
  - check: collection_missing
    why: The run of this table needs a whole installation.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_versions.py
  - check: collection_version
    why: The run of this table needs a whole installation.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_versions.py
  - check: config_named_missing
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_config_files.py
  - check: config_world_writable
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_config_files.py
  - check: config_not_read
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_config_files.py
  - check: config_overridden
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_config_keys.py
  - check: config_key_unknown
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_config_keys.py
  - check: config_key_removed
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_config_keys.py
  - check: config_section_unknown
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_config_keys.py
  - check: config_key_deprecated
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_config_keys.py
  - check: callback_missing
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_run.py
  - check: forks_low
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_load.py
  - check: forks_high
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_load.py
  - check: sshd_max_startups
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_load.py
    recorded: tests/unit/plugins/module_utils/_host/test_host_recorded.py
  - check: timeout_short
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_load.py
  - check: task_timeout_short
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_load.py
  - check: open_files_low
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_load.py
  - check: controller_memory_low
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_load.py
  - check: control_persist_off
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_ssh.py
  - check: control_path_long
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_ssh.py
  - check: ssh_common_args_lost
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_ssh.py
  - check: host_key_checking_off
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_ssh.py
  - check: known_hosts_discarded
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_ssh.py
  - check: fact_cache_public
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_run.py
  - check: limit_without_fact_cache
    why: It is about the control node, of which a run has one, and not about a host.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_run.py
  - check: localhost_in_inventory
    why: Of the inventory and not of a host, and a run has one inventory.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_localhost.py
  - check: etcd_members
    why: It is said where a task of the playbook failed, with what it returned.
    test: tests/integration/test_controller_check.py
  - check: even_etcd
    why: Of the inventory and not of a host, and a run has one inventory.
    test: tests/unit/plugins/plugin_utils/_inventory/test_etcd_quorum.py
  - check: zone_loss
    why: Of the inventory and not of a host, and a run has one inventory.
    test: tests/unit/plugins/plugin_utils/_inventory/test_etcd_quorum.py
  - check: etcd_not_pinned
    why: Of the inventory and not of a host, and a run has one inventory.
    test: tests/unit/plugins/plugin_utils/_inventory/test_etcd_quorum.py
  - check: host_in_no_group
    why: Of the inventory and not of a host, and a run has one inventory.
    test: tests/unit/plugins/plugin_utils/_checks/control_node/test_inventory.py
  - check: kube_version_unknown
    why: Of the variables and not of a host, and a run has one Kubespray.
    test: tests/unit/plugins/plugin_utils/_kubespray/settings/test_settings_parts.py
  - check: kube_version_end_of_life
    why: Of the variables and the date, and not of a host.
    test: tests/unit/plugins/plugin_utils/_checks/settings/test_end_of_life.py
  - check: registry_invalid
    why: Of the variables and not of a host, and a run has one Kubespray.
    test: tests/unit/plugins/plugin_utils/_kubespray/settings/test_settings_parts.py
  - check: proxy_invalid
    why: The fault is in the variables of the whole cluster.
    test: tests/unit/plugins/plugin_utils/_kubespray/settings/test_addon_downloads.py
  - check: checksum_missing
    why: The fault is in the variables of the whole cluster.
    test: tests/unit/plugins/plugin_utils/_kubespray/settings/test_addon_downloads.py
  - check: image_reference_invalid
    why: The fault is in the variables of the whole cluster.
    test: tests/unit/plugins/plugin_utils/_kubespray/settings/test_addon_downloads.py
  - check: download_url_invalid
    why: Of the variables and not of a host, and a run has one Kubespray.
    test: tests/unit/plugins/plugin_utils/_kubespray/settings/test_settings_parts.py
  - check: variable_unread
    why: Of the variables and not of a host, and a run has one Kubespray.
    test: tests/unit/plugins/plugin_utils/_kubespray/settings/test_unread.py
  - check: boolean_as_text
    why: Of the variables and not of a host, and a run has one Kubespray.
    test: tests/unit/plugins/plugin_utils/_kubespray/settings/test_booleans.py
  - check: sudo_prompt_unknown
    why: The lab's hosts have the sudo of Debian 13, whose prompt Ansible knows.
    test: tests/unit/plugins/module_utils/test_sudo_check.py
