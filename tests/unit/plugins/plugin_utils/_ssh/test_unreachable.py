# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_control_node,
    on_host,
    problem_of,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.unreachable import (
    relevant_lines,
    unreachable,
)

# The ssh error messages below were recorded with OpenSSH 9.2 and ansible-core 2.17 to 2.21, against lab hosts.
VIA = "Failed to connect to the host via ssh: "
CHANGED = (
    VIA
    + "@" * 59
    + "\r\n@    WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!     @\r\n"
    + "@" * 59
    + "\r\nIT IS POSSIBLE THAT SOMEONE IS DOING SOMETHING NASTY!\r\n"
    "Host key for 10.94.1.12 has changed and you have requested strict checking.\r\n"
    "Host key verification failed."
)
ADD_KEY = Fix(
    "Add the host key to known_hosts, and verify its fingerprint.",
    [
        on_control_node(
            "ansible-playbook k8n.cluster.init -e k8n_dir=. -e k8n_trust_host_keys=true",
            purpose="In a cluster directory",
        ),
        on_control_node("ssh n1", purpose="Elsewhere"),
    ],
)
VERBOSE = (
    VIA + "OpenSSH_9.2p1 Debian-2, OpenSSL 3.0.20\r\ndebug1: Reading configuration data\r\n"
    "debug1: connect to address 10.94.1.99 port 22: No route to host\r\n"
    "ssh: connect to host 10.94.1.99 port 22: No route to host"
)


@pytest.mark.parametrize(
    ("text", "line", "fix"),
    [
        (
            VIA + "ssh: connect to host 10.94.1.99 port 22: No route to host",
            "connect to host 10.94.1.99 port 22: No route to host",
            "Check that the host is up and its address is correct, then the routes and firewalls in between.",
        ),
        (
            VERBOSE,
            "connect to host 10.94.1.99 port 22: No route to host",
            "Check that the host is up and its address is correct, then the routes and firewalls in between.",
        ),
        (
            VIA + "ssh: connect to host n1 port 2222: Connection refused",
            "connect to host n1 port 2222: Connection refused",
            Fix(
                "Start sshd, or set ansible_port if it listens on another port.",
                [on_host("systemctl enable --now ssh || systemctl enable --now sshd")],
            ),
        ),
        (
            VIA + "Connection timed out during banner exchange\r\n"
            "Connection to 10.94.1.21 port 22 timed out",
            "Connection timed out during banner exchange",
            "The port is open, but no SSH banner arrives: check the host's load, sshd's connection limits, and "
            "that sshd listens on this port; if the host is just slow, raise timeout in ansible.cfg.",
        ),
        (
            VIA + "ssh: connect to host n1 port 2222: Connection timed out",
            "connect to host n1 port 2222: Connection timed out",
            "Check that the host is up, its address is correct and no firewall drops the SSH port; if it is only "
            "slow, raise timeout in ansible.cfg.",
        ),
        (
            VIA + "Host key verification failed.",
            "Host key verification failed",
            ADD_KEY,
        ),
        (
            CHANGED,
            "the host key is not the one in known_hosts (Host key verification failed)",
            Fix(
                "If the host was reinstalled, replace its key in known_hosts and verify the new fingerprint. If not, "
                "find out which machine has this address.",
                [
                    on_control_node(
                        "ssh-keygen -R n1 -f known_hosts", purpose="In a cluster directory"
                    ),
                    ADD_KEY.commands[0],
                    on_control_node("ssh-keygen -R n1", purpose="Elsewhere"),
                    ADD_KEY.commands[1],
                ],
            ),
        ),
        (
            VIA + "server@10.94.1.13: Permission denied (publickey).",
            "Permission denied (publickey)",
            Fix(
                "Check ansible_user and ansible_ssh_private_key_file for this host, or run with -k for a password.",
                [on_control_node("ssh-copy-id server@n1", purpose="To install your public key")],
            ),
        ),
        (
            VIA + 'Load key "/root/k": bad permissions\r\nroot@n1: Permission denied (publickey).',
            'Load key "/root/k": bad permissions',
            Fix(
                "ssh ignores a private key that others can read. Restrict its permissions. Under WSL, first move it "
                "from /mnt to ~/.ssh.",
                [
                    on_control_node(
                        "chmod 600 FILE", purpose="With FILE replaced by the path in the message"
                    )
                ],
            ),
        ),
        (
            "Invalid/incorrect password: Permission denied, please try again.",
            "Invalid/incorrect password: Permission denied, please try again",
            "Provide the SSH password with -k (--ask-pass) or in ansible_password.",
        ),
        (
            VIA + "ssh: Could not resolve hostname nope.invalid: Name or service not known",
            "Could not resolve hostname nope.invalid: Name or service not known",
            "Set ansible_host for this host to its address, or make its name resolvable on the control node.",
        ),
        (
            VIA + "kex_exchange_identification: read: Connection reset by peer\r\n"
            "Connection reset by 10.94.1.11 port 22",
            "Connection reset by 10.94.1.11 port 22",
            "Check the host's sshd log. If sshd drops concurrent connections, use fewer forks (-f) or raise "
            "MaxStartups in its sshd_config (prepare_sshd_max_startups).",
        ),
        (
            VIA + "kex_exchange_identification: Connection closed by remote host\r\n"
            "Connection closed by 10.94.1.11 port 22",
            "Connection closed by 10.94.1.11 port 22",
            "Check the host's sshd log. If sshd drops concurrent connections, use fewer forks (-f) or raise "
            "MaxStartups in its sshd_config (prepare_sshd_max_startups).",
        ),
        (
            "to use the 'ssh' connection type with passwords, you must install the sshpass program",
            "to use the 'ssh' connection type with passwords, you must install the sshpass program",
            Fix(
                "Install sshpass.",
                [
                    on_control_node(
                        "apt-get install sshpass", user="root", purpose="For Debian or Ubuntu"
                    )
                ],
            ),
        ),
        (
            "Something new",
            "Something new",
            Fix(
                "Connect manually and correct the error that ssh reports.",
                [on_control_node("ssh -vvv server@n1", purpose="To find the cause")],
            ),
        ),
        (
            "",
            "no reason given",
            Fix(
                "Connect manually and correct the error that ssh reports.",
                [on_control_node("ssh -vvv server@n1", purpose="To find the cause")],
            ),
        ),
    ],
)
def test_each_ssh_connection_error_is_reported_with_its_cause_and_a_specific_fix(text, line, fix):
    assert unreachable(text, "n1", "server") == problem_of(
        "unreachable", "block", f"Ansible cannot connect to server@n1: {line}.", fix
    )


def test_connection_error_message_omits_the_ssh_user_if_it_is_unknown():
    message = unreachable("Boom", "n1")["message"]

    assert message == "Ansible cannot connect to n1: Boom."


def test_missing_private_key_is_mentioned_only_for_a_denied_login():
    text = VIA + "server@n1: Permission denied (publickey)."

    assert unreachable(text, "n1", "server", missing_key="~/nope")["message"] == (
        "Ansible cannot connect to server@n1: Permission denied (publickey), and "
        "~/nope does not exist on the control node (ansible_ssh_private_key_file)."
    )
    assert "nope" not in unreachable("Boom", "n1", missing_key="~/nope")["message"]


def test_hostile_output_lines_are_sanitised_and_truncated():
    text = "one \x1b[2J two\n\n   \nShared connection to n1 closed.\r\n" + "x" * 5_000_000

    assert relevant_lines(text) == ["one [2J two", "x" * 200]


# Each entry of SEVERAL has OpenSSH output in which follow-up errors may hide the cause, the expected cause, and part of
# the expected fix.
KEY = "/home/me/.ssh/cluster"
DENIED = "server@n1: Permission denied (publickey)."
SEVERAL = [
    (
        "Received disconnect from 10.0.0.12 port 22:2: Too many authentication failures\r\n"
        "Disconnected from 10.0.0.12 port 22",
        "Received disconnect from 10.0.0.12 port 22:2: Too many authentication failures",
        "IdentitiesOnly=yes",
    ),
    (
        f"@         WARNING: UNPROTECTED PRIVATE KEY FILE!          @\r\n"
        f"Permissions 0644 for '{KEY}' are too open.\r\nThis private key will be ignored.\r\n"
        f'Load key "{KEY}": bad permissions\r\n{DENIED}',
        f"Permissions 0644 for '{KEY}' are too open",
        "chmod 600 FILE",
    ),
    (
        f'Load key "{KEY}": incorrect passphrase supplied to decrypt private key\r\n{DENIED}',
        f'Load key "{KEY}": incorrect passphrase supplied to decrypt private key',
        "ssh-add FILE",
    ),
    (
        f'Load key "{KEY}": error in libcrypto\r\n{DENIED}',
        f'Load key "{KEY}": error in libcrypto',
        "ssh-keygen -y -f FILE",
    ),
    (
        f'Load key "{KEY}": Permission denied\r\n{DENIED}',
        f'Load key "{KEY}": Permission denied',
        "another user",
    ),
    (
        f"Warning: Identity file {KEY} not accessible: No such file or directory.\r\n{DENIED}",
        f"Warning: Identity file {KEY} not accessible: No such file or directory",
        "an existing private key file in ansible_ssh_private_key_file",
    ),
    (
        f'sign_and_send_pubkey: signing failed for ED25519 "{KEY}" from agent: agent refused operation\r\n{DENIED}',
        f'sign_and_send_pubkey: signing failed for ED25519 "{KEY}" from agent: agent refused operation',
        "\n  ssh-add FILE",
    ),
    (
        f"sign_and_send_pubkey: no mutual signature supported\r\n{DENIED}",
        "sign_and_send_pubkey: no mutual signature supported",
        "ed25519",
    ),
    (
        "Unable to negotiate with 10.0.0.12 port 22: no matching host key type found. Their offer: ssh-rsa,ssh-dss",
        "Unable to negotiate with 10.0.0.12 port 22: no matching host key type found. Their offer: ssh-rsa,ssh-dss",
        "-o HostKeyAlgorithms=+ALGORITHM",
    ),
    (
        "Bad owner or permissions on /root/.ssh/config",
        "Bad owner or permissions on /root/.ssh/config",
        "chmod 600 FILE",
    ),
    (
        "/root/.ssh/config: line 3: Bad configuration option: proxyjumb\r\n"
        "/root/.ssh/config: terminating, 1 bad configuration options",
        "/root/.ssh/config: line 3: Bad configuration option: proxyjumb",
        "Correct the option named in the ssh error",
    ),
    (
        'unix_listener: path "/home/a/.ansible/cp/0123456789.aBcDeFgHiJ" too long for Unix domain socket',
        'unix_listener: path "/home/a/.ansible/cp/0123456789.aBcDeFgHiJ" too long for Unix domain socket',
        "control_path_dir",
    ),
    (
        '"System is booting up. Unprivileged users are not permitted to log in yet. Please come back later. For '
        'technical details, see pam_nologin(8)."\r\nConnection closed by 10.0.0.12 port 22',
        '"System is booting up. Unprivileged users are not permitted to log in yet. Please come back later. For '
        'technical details, see pam_nologin(8)."',
        "/run/nologin",
    ),
    (
        'Please login as the user "ubuntu" rather than the user "root".',
        'Please login as the user "ubuntu" rather than the user "root"',
        "set ansible_user",
    ),
    (
        "WARNING: Your password has expired.\r\nPassword change required but no TTY available.",
        "WARNING: Your password has expired",
        "a new password",
    ),
    (
        "kex_exchange_identification: read: Connection reset by peer\r\nNot allowed at this time\r\n"
        "Connection reset by 10.0.0.12 port 22",
        "Not allowed at this time",
        "PerSourcePenalties",
    ),
    (
        "Timeout, server 10.0.0.12 not responding.",
        "Timeout, server 10.0.0.12 not responding",
        "host is up",
    ),
    ("one\r\ntwo\r\nthree", "one; two; three", "ssh -vvv server@n1"),
]


@pytest.mark.parametrize(("text", "why", "fix"), SEVERAL)
def test_root_cause_is_picked_from_multi_line_ssh_output(text, why, fix):
    problem = unreachable(VIA + text, "n1", "server")

    assert problem["message"] == f"Ansible cannot connect to server@n1: {why}."
    assert fix in problem["fix"]


ENDED = "kex_exchange_identification: Connection closed by remote host\r\nConnection closed by UNKNOWN port 65535"


@pytest.mark.parametrize(
    ("text", "why", "fix"),
    [
        (
            "jump@10.0.0.11: Permission denied (publickey).",
            "jump@10.0.0.11: Permission denied (publickey)",
            "Check the jump host's user and key",
        ),
        (
            "Host key verification failed.",
            "Host key verification failed",
            "Log in to the jump host manually",
        ),
        (
            "ssh: connect to host 10.0.0.11 port 22: Connection refused",
            "connect to host 10.0.0.11 port 22: Connection refused",
            "Run on the jump host as root",
        ),
        (
            "ssh: connect to host 10.0.0.11 port 22: Connection timed out",
            "connect to host 10.0.0.11 port 22: Connection timed out",
            "no firewall drops its SSH port",
        ),
        (
            "ssh: Could not resolve hostname jump: Name or service not known",
            "Could not resolve hostname jump: Name or service not known",
            "Use the jump host's IP address in the ProxyJump",
        ),
        (
            "channel 0: open failed: connect failed: No route to host\r\nstdio forwarding failed",
            "channel 0: open failed: connect failed: No route to host",
            "cannot reach n1",
        ),
        (
            "channel 0: open failed: administratively prohibited: open failed\r\nstdio forwarding failed",
            "channel 0: open failed: administratively prohibited: open failed",
            "AllowTcpForwarding",
        ),
        ("/bin/sh: 1: nc: not found", "/bin/sh: 1: nc: not found", "Correct the ProxyCommand"),
        (
            "",
            "kex_exchange_identification: Connection closed by remote host",
            "run it manually with -v",
        ),
    ],
)
def test_jump_host_error_is_not_attributed_to_the_target_host(text, why, fix):
    problem = unreachable(f"{VIA}{text}\r\n{ENDED}", "n1", "server")

    assert problem["message"] == (
        f"Ansible cannot connect to server@n1 through its jump host: {why}."
    )
    assert fix in problem["fix"]
    assert "MaxStartups" not in problem["fix"]
    assert "ssh-copy-id" not in problem["fix"]
