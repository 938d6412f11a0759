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
