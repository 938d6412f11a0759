# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the cause of a connection failure in ssh's output, the machine that it concerns, and the fix.

ssh prints the cause before its consequences, and with a jump host two ssh processes write output. The last line is
therefore not reliable: all lines are searched for each known cause, in order of priority.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence
from typing import NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    DIAGNOSE,
    Fix,
    on_control_node,
    on_host,
)

from .._text.outside import printable

_FILE = "With FILE replaced by the path in the message"
_KEY = "With FILE replaced by your private key"
# The commands that add a host key to known_hosts. In the commands of this file, {address}, {login} and {user} are
# filled in from the inventory. A path from ssh's output is never put into a command, because the host could have
# printed that line.
ADD_KEY = (
    on_control_node(
        "ansible-playbook k8n.cluster.init -e k8n_dir=. -e k8n_trust_host_keys=true",
        purpose="In a cluster directory",
    ),
    on_control_node("ssh {address}", purpose="Elsewhere"),
)
# The commands that replace a changed host key. A cluster directory needs separate ones, because it has its own
# known_hosts file, which a manual ssh login does not update.
REPLACE_KEY = (
    on_control_node("ssh-keygen -R {address} -f known_hosts", purpose="In a cluster directory"),
    ADD_KEY[0],
    on_control_node("ssh-keygen -R {address}", purpose="Elsewhere"),
    ADD_KEY[1],
)
CHANGED = "REMOTE HOST IDENTIFICATION HAS CHANGED"
# The command that starts the SSH server. It tries both unit names, because the host is unreachable and its distribution
# therefore unknown.
_START = "systemctl enable --now ssh || systemctl enable --now sshd"
_ONE_KEY = [on_control_node("ssh-add -D && ssh-add FILE", purpose=_KEY)]
_CHMOD = [on_control_node("chmod 600 FILE", purpose=_FILE)]
_KEY_READABLE = Fix(
    "ssh ignores a private key that others can read. Restrict its permissions. Under WSL, first move it from /mnt to "
    "~/.ssh.",
    _CHMOD,
)
# The number of output lines to show if no known cause matches.
_LINES = 4

_DROPPED = (
    "Check the host's sshd log. If sshd drops concurrent connections, use fewer forks (-f) or raise MaxStartups in "
    "its sshd_config (prepare_sshd_max_startups)."
)
_WRONG_KEY = Fix(
    "Set ansible_ssh_private_key_file to the key that the host accepts, and add -o IdentitiesOnly=yes to "
    "ansible_ssh_common_args. Alternatively, keep only that key in the SSH agent.",
    _ONE_KEY,
)


class Cause(NamedTuple):
    """A pattern for a known ssh error, and its fix."""

    line: re.Pattern[str]
    fix: str
    # The fix if the error concerns the jump host. If empty, `fix` applies.
    of_jump_host: str = ""


def _cause(line: str, fix: str, of_jump_host: str = "") -> Cause:
    return Cause(re.compile(line, re.IGNORECASE), fix, of_jump_host)


# In order of priority: the first match wins.
_CAUSES = (
    _cause(
        CHANGED,
        Fix(
            "If the host was reinstalled, replace its key in known_hosts and verify the new fingerprint. If not, "
            "find out which machine has this address.",
            REPLACE_KEY,
        ),
        "The jump host's key differs from known_hosts: find out which machine has its address, then log in manually "
        "and verify the fingerprint.",
    ),
    _cause(
        "host key verification failed|no .* host key is known for",
        Fix("Add the host key to known_hosts, and verify its fingerprint.", ADD_KEY),
        "The jump host's key is not in known_hosts. The connection to a jump host takes its options from "
        "~/.ssh/config or from the ProxyCommand itself. Log in to the jump host manually once and "
        "verify its fingerprint.",
    ),
    _cause(
        "bad owner or permissions on",
        Fix(
            "Make sure that you own this SSH configuration file and that only you can write to it.",
            _CHMOD,
        ),
    ),
    _cause(
        r"bad configuration option|terminating, \d+ bad configuration|unsupported option|missing argument"
        r"|keyword \S+ extra arguments|command-line line \d+",
        "Correct the option named in the ssh error. Command-line options come from ansible_ssh_common_args, "
        "ansible_ssh_extra_args, or ssh_args in ansible.cfg.",
    ),
    _cause(
        "too long for unix domain socket|controlpath.* too long",
        "Set control_path_dir in the section [ssh_connection] of ansible.cfg to a short path that only you can write "
        "to, such as ~/.cp; socket paths are limited to 108 characters.",
    ),
    _cause(
        "administratively prohibited",
        "The jump host does not allow forwarding: set AllowTcpForwarding yes (and PermitOpen any) in its sshd_config.",
    ),
    _cause(
        "(open failed: connect failed|stdio forwarding failed)",
        "The jump host accepts the connection but cannot reach {address}: check that the host is up, that its address "
        "is valid from the jump host, and that no firewall is in the way.",
    ),
    _cause(
        "too many authentication failures",
        _WRONG_KEY,
        Fix(
            "The SSH agent offers too many keys. Set one IdentityFile and IdentitiesOnly yes for the jump host in "
            "~/.ssh/config, or keep only that key in the agent.",
            _ONE_KEY,
        ),
    ),
    _cause(
        r"permissions \d+ for .* are too open",
        _KEY_READABLE,
    ),
    _cause(
        'load key ".*": bad permissions',
        _KEY_READABLE,
    ),
    _cause(
        'load key ".*": incorrect passphrase',
        Fix(
            "Load the key into an SSH agent first: Ansible cannot enter a passphrase.",
            [on_control_node('eval "$(ssh-agent)" && ssh-add FILE', purpose=_KEY)],
        ),
    ),
    _cause(
        'load key ".*": permission denied',
        "The private key file belongs to another user of this machine: run Ansible as that user, or use "
        "your own key.",
    ),
    _cause(
        'load key ".*"',
        Fix(
            "ssh cannot read that file as a private key. Set ansible_ssh_private_key_file to the private key (not "
            "the .pub), and check that it is valid and ends with a newline.",
            [on_control_node("ssh-keygen -y -f FILE", purpose=_FILE)],
        ),
    ),
    _cause(
        "identity file .* not accessible|no such identity",
        "Specify an existing private key file in ansible_ssh_private_key_file (or -i in ssh's own arguments).",
    ),
    _cause(
        "agent refused operation",
        Fix(
            "The SSH agent needs a passphrase or a touch of the security key, which Ansible does not prompt for. Add "
            "the key again, or use another key.",
            [on_control_node("ssh-add FILE", purpose=_KEY)],
        ),
    ),
    _cause(
        "no mutual signature",
        Fix(
            "The client or the server rejects RSA with SHA-1. Use an ed25519 key, or set -o "
            "PubkeyAcceptedAlgorithms=+ssh-rsa in ansible_ssh_common_args.",
            [on_control_node("ssh-keygen -t ed25519", purpose="To create a key")],
        ),
    ),
    _cause(
        "unable to negotiate with",
        "The SSH client and server have no algorithm in common: update the older of the two, or enable one "
        "that the server offers by adding -o HostKeyAlgorithms=+ALGORITHM (or KexAlgorithms, Ciphers, MACs) to "
        "ansible_ssh_common_args.",
    ),
    _cause(
        "password has expired|password change required",
        Fix(
            "Log in manually and set a new password.",
            [on_host("chage -M -1 {user}", purpose="To disable password expiry")],
        ),
    ),
    _cause(
        "account has expired|account expired",
        Fix("Remove the expiry date of the account.", [on_host("chage -E -1 {user}")]),
    ),
    _cause(
        "account is currently not available",
        Fix(
            "The SSH user has no shell. Give it one, or set ansible_user to another user.",
            [on_host("usermod -s /bin/bash {user}")],
        ),
    ),
    _cause(
        "please login as the user",
        "The OS image disables this user: set ansible_user to the user that the message names.",
    ),
    _cause(
        "system is (booting up|going down)",
        Fix(
            "Wait until the host has booted. If the message persists, check for failed units and remove /run/nologin.",
            [on_host("systemctl --failed", purpose=DIAGNOSE)],
        ),
    ),
    _cause(
        "incorrect password",
        "Provide the SSH password with -k (--ask-pass) or in ansible_password.",
    ),
    _cause(
        "permission denied",
        Fix(
            "Check ansible_user and ansible_ssh_private_key_file for this host, or run with -k for a password.",
            [on_control_node("ssh-copy-id {login}", purpose="To install your public key")],
        ),
        "Check the jump host's user and key in the ProxyJump or ProxyCommand, or in ~/.ssh/config: ansible_user and "
        "ansible_ssh_private_key_file apply only to the target host.",
    ),
    _cause(
        "sshpass",
        Fix(
            "Install sshpass.",
            [
                on_control_node(
                    "apt-get install sshpass", user="root", purpose="For Debian or Ubuntu"
                )
            ],
        ),
    ),
    _cause(
        "could not resolve hostname",
        "Set ansible_host for this host to its address, or make its name resolvable on the control node.",
        "Use the jump host's IP address in the ProxyJump or ProxyCommand, or make its name "
        "resolvable on the control node.",
    ),
    _cause(
        "connection refused",
        Fix("Start sshd, or set ansible_port if it listens on another port.", [on_host(_START)]),
        Fix(
            "Start sshd on the jump host, or correct the port of the ProxyJump or ProxyCommand.",
            [on_host(_START, "the jump host")],
        ),
    ),
    _cause(
        "no route to host",
        "Check that the host is up and its address is correct, then the routes and firewalls in between.",
        "Check that the jump host is up and its address is correct, then the routes and firewalls in between.",
    ),
    _cause(
        "network is unreachable",
        "Add a route from the control node to the host's network, and check the address.",
        "Add a route from the control node to the jump host's network, and check its address.",
    ),
    _cause(
        "not allowed at this time|exceeded maxstartups",
        "sshd is blocking the control node after failed logins, or has too many connections: wait a few minutes, "
        "correct the credentials, and use fewer forks (-f). PerSourcePenalties and MaxStartups in sshd_config "
        "set these limits.",
    ),
    _cause(
        "session open refused by peer",
        "Use fewer forks (-f), or raise MaxSessions in the host's sshd_config (prepare_sshd_max_sessions).",
    ),
    _cause(
        "timed out during banner exchange",
        "The port is open, but no SSH banner arrives: check the host's load, sshd's connection limits, and that "
        "sshd listens on this port; if the host is just slow, raise timeout in ansible.cfg.",
    ),
    _cause(
        "command not found|nc: |ncat: |proxycommand",
        "Correct the ProxyCommand, and install the command that it runs on the control node.",
    ),
    _cause(r"connection (reset|closed) by (?!unknown)\S+ port", _DROPPED),
    _cause(
        r"(timed out|not responding)",
        "Check that the host is up, its address is correct and no firewall drops the SSH port; if it is only slow, "
        "raise timeout in ansible.cfg.",
        "Check that the jump host is up, its address is correct and no firewall drops "
        "its SSH port.",
    ),
    _cause(
        r"connection (reset|closed) by (unknown|remote host|peer)|broken pipe",
        _DROPPED,
        "The ProxyJump or ProxyCommand exited before connecting and gave no error: run it manually with "
        "-v. The jump host's key may be missing from known_hosts.",
    ),
)
_ELSE = Cause(
    re.compile(""),
    Fix(
        "Connect manually and correct the error that ssh reports.",
        [on_control_node("ssh -vvv {login}", purpose=DIAGNOSE)],
    ),
)

# ssh names the peer "UNKNOWN port 65535" if it connects through a proxy command, so this text shows that a jump host is
# in use.
_THROUGH_A_PROGRAM = re.compile(r"UNKNOWN port 65535")
# Matches the "user@host: " before ssh's "Permission denied". It is removed because our message already names the login.
_LOGIN = re.compile(r"^\S+@\S+: (?=Permission denied)")


class Reason(NamedTuple):
    """The reason why the SSH login failed, and its fix."""

    text: str
    fix: str
    # True if the failure was at the jump host, so that the target host was never reached.
    of_jump_host: bool


def filled(fix: str, address: str, user: str | None = None) -> Fix:
    """Return the fix with the host's address and user filled in."""
    fix = Fix(fix)
    values = {
        "address": address,
        "login": f"{user}@{address}" if user else address,
        "user": user or "USER",
    }
    quoted = {name: shlex.quote(printable(value)) for name, value in values.items()}
    return Fix(
        fix.text.format(**values),
        ({**each, "line": each["line"].format(**quoted)} for each in fix.commands),
    )


def with_key(fix: Fix, found: Reason, key_file: str) -> Fix:
    """Replace the placeholder FILE in the fix's commands with `key_file`, the configured private key.

    The fix is returned unchanged if the ssh error in `found` may be about another key.
    """
    named = any(f"{quote}{key_file}{quote}" in found.text for quote in "'\"")
    only_key = not found.of_jump_host and list(fix.commands) == _ONE_KEY
    if not (named or only_key):
        return fix
    return Fix(
        fix.text,
        (
            on_control_node(each["line"].replace("FILE", shlex.quote(key_file)))
            if each["purpose"] in (_FILE, _KEY)
            else each
            for each in fix.commands
        ),
    )


def find(lines: Sequence[str]) -> Reason:
    """Return the failure reason found in ssh's output lines."""
    jump = any(map(_THROUGH_A_PROGRAM.search, lines))
    for cause in _CAUSES:
        line = next(filter(cause.line.search, lines), None)
        if line is not None:
            fix = cause.of_jump_host if jump and cause.of_jump_host else cause.fix
            if jump and any("{user}" in each["line"] for each in Fix(fix).commands):
                # Drop commands that need the user name: the inventory does not have the jump host's user.
                fix = Fix(fix).text
            return Reason(line if jump else _LOGIN.sub("", line), fix, jump)
    return Reason("; ".join(lines[:_LINES]) or "no reason given", _ELSE.fix, jump)
