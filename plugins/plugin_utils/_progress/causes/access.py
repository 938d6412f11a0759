# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Failures of SSH and privilege escalation."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
)

from ..._ansible import settings
from .model import BECOME, Known, playbook

TABLE = (
    Known(
        r"Host key verification failed|REMOTE HOST IDENTIFICATION HAS CHANGED",
        "The SSH host key is missing from known_hosts, or has changed.",
        Fix(
            "Compare the fingerprint at the host's console, then update known_hosts. If the error appears only in"
            " the middle of a run, move your SSH options from the environment to ansible_ssh_common_args in the"
            " inventory.",
            [
                playbook(
                    "init -e k8n_dir=. -e k8n_trust_host_keys=true",
                    purpose="To add new keys to a cluster directory and list changed ones",
                )
            ],
        ),
    ),
    Known(
        r"UNPROTECTED PRIVATE KEY FILE",
        "SSH ignored the private key because other users can read it.",
        "Set the mode of the key file named above to 0600.",
    ),
    Known(
        r"you must install the sshpass",
        "SSH password authentication needs sshpass on the control node.",
        "Install the sshpass package, or use an SSH key.",
    ),
    Known(
        r"Permission denied \((publickey|password|keyboard|gssapi|hostbased)|Failed to authenticate:"
        r"|Too many authentication failures|Invalid/incorrect password",
        "The host rejected the SSH credentials.",
        "Pass the user with -u (or ansible_user), and either the key with --private-key or the password with"
        " -k.",
    ),
    Known(
        r"Connection closed by UNKNOWN port 65535",
        "The connection through the jump host failed. Its SSH host key may be missing from known_hosts.",
        "Log in to the jump host by hand. In a cluster directory, k8n.cluster.init with -e k8n_trust_host_keys=true"
        " adds its key.",
    ),
    Known(
        r"Session open refused by peer|kex_exchange_identification|banner exchange|via ssh(."
        r"|\n)*Connection reset by peer",
        "The SSH connection was dropped, either by sshd's MaxSessions or MaxStartups limit (10 by default) or"
        " by a device in between.",
        "Use fewer forks (-f 5), or raise the limits with prepare_sshd_max_sessions and"
        " prepare_sshd_max_startups.",
    ),
    Known(
        r"ssh: Could not resolve hostname",
        "The control node cannot resolve the host's name.",
        "Correct the name, or set ansible_host to the host's IP address.",
    ),
    Known(
        r"ssh: connect to host .*(timed out|No route to host|Connection refused|Network is unreachable)",
        "SSH cannot connect to this address and port.",
        "Check ansible_host and ansible_port, that the host and its sshd are running, and any firewall in"
        " between.",
    ),
    Known(
        r"waiting for privilege escalation prompt",
        "sudo took longer than Ansible's timeout. Usually the host cannot resolve its own name, so sudo waits"
        " for DNS.",
        Fix(
            f"Add the name to /etc/hosts, or set timeout = {settings.TIMEOUT_SECONDS} in ansible.cfg.",
            [playbook("prepare", purpose="To add the name")],
        ),
    ),
    Known(
        r"Missing sudo password|sudo: a password is required|a terminal is required to read the password",
        "sudo asks for a password on this host, and Ansible was given none.",
        "Add -K to the command, or set ansible_become_password in a vault.",
    ),
    Known(
        r"Incorrect sudo password|Sorry, try again",
        "sudo rejected the password.",
        "Enter the correct password with -K. If ansible_become_password is set, it takes precedence.",
    ),
    Known(
        r"you must have a tty",
        "sudo requires a terminal (requiretty), which pipelining does not provide.",
        "Turn off requiretty for the SSH user in sudoers, or set ansible_pipelining: false for the host.",
    ),
    Known(
        r"is not in the sudoers file|may not run sudo",
        "The SSH user is not allowed to use sudo.",
        "Grant the user sudo access. k8n.cluster.prepare does that with prepare_passwordless_sudo=true and either"
        " prepare_grant_via=root_login, or prepare_grant_via=su and prepare_su_password.",
    ),
    Known(
        r"groupadd: Permission denied|cannot lock /etc/(group|passwd)|are you root\?|must be (run as )?root"
        r"|This command has to be run under the root user",
        "The task needs root, but did not run as root.",
        f"{BECOME} If become is already on, set the become user to root.",
    ),
)
