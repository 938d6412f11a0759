# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Failures of a host's disks, kernel, Python and package manager."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_host,
)

from .model import CLOCK, Known, playbook

TABLE = (
    Known(
        r"Could not get lock|Unable to acquire the dpkg|Failed to lock apt|dpkg (frontend"
        r"|status database) .*lock",
        "Another package manager holds the lock, often unattended-upgrades after a boot.",
        Fix("Wait until it finishes, then retry.", [on_host("pgrep -a 'apt|dpkg|unattended'")]),
    ),
    Known(
        r"inotify\S*:? .*No space left on device|too many open files.*inotify|inotify.*too many open files",
        "The host has reached an inotify limit. This is unrelated to disk space.",
        Fix(
            "Raise the limits.",
            [
                on_host(
                    "sysctl -w fs.inotify.max_user_watches=1048576 fs.inotify.max_user_instances=8192"
                )
            ],
        ),
    ),
    Known(
        r"No space left on device|You don't have enough free space",
        "A file system on the host is full.",
        Fix("Free disk space or inodes.", [on_host("df -h"), on_host("df -i")]),
    ),
    Known(
        r"Read-only file system",
        "The task tried to write to a read-only file system.",
        Fix(
            "Make the path writable, or choose another one, for example with bin_dir. Disk errors can also cause"
            " a read-only remount.",
            [on_host("findmnt -O ro")],
        ),
    ),
    Known(
        r"python\S*: (No such file|not found|command not found)|interpreter.*(not found|was not found)"
        r"|No python interpreters found",
        "Ansible cannot find a Python interpreter on the host.",
        Fix(
            "Install Python, or correct ansible_python_interpreter.",
            [playbook("prepare", purpose="To install it")],
        ),
    ),
    Known(
        r"future feature annotations is not defined|requires a minimum of Python",
        "The host's Python is too old for this ansible-core.",
        "Install a newer Python and set ansible_python_interpreter to its path. If a dnf task failed, upgrade the"
        " operating system instead: dnf always uses the system's Python.",
    ),
    Known(
        r"modprobe: \w+: Module \S+ not found|No such file or directory: '/lib/modules/",
        "A kernel module is not installed for the running kernel.",
        Fix(
            "If the kernel was upgraded, reboot. Otherwise install its modules package (linux-modules-extra or"
            " kernel-modules-extra), or the distribution's generic kernel.",
            [on_host("uname -r"), on_host("ls /lib/modules")],
        ),
    ),
    Known(
        r"modprobe: ERROR: could not insert",
        "The kernel refused to load a module.",
        Fix(
            "Read the kernel log. If the host is a container, load the module on the machine that runs it.",
            [on_host("journalctl -k -n 20 --no-pager")],
        ),
    ),
    Known(
        r"Failed to reload sysctl",
        "The kernel rejects a line of the sysctl file that Kubespray reloads.",
        "Correct or remove the line named above in /etc/sysctl.d/99-sysctl.conf, or in your sysctl_file_path.",
    ),
    Known(
        r"Exec format error",
        "A binary is damaged or built for another CPU architecture.",
        Fix(
            "Check image_arch, host_architecture and the files on your mirror.",
            [on_host("uname -m")],
        ),
    ),
    Known(
        r"dpkg was interrupted",
        "An earlier package installation was interrupted.",
        Fix("Finish the interrupted installation.", [on_host("dpkg --configure -a")]),
    ),
    Known(
        r"Release file .* is not valid yet",
        "The host's clock is behind the package repository's.",
        Fix("Correct the clock.", [CLOCK]),
    ),
    Known(
        r"NO_PUBKEY|EXPKEYSIG|GPG check FAILED|Failed to validate GPG signature",
        "The signing key of a package repository is missing or has expired.",
        "Install the repository's current key, or remove the repository.",
    ),
    Known(
        r"Failed to update apt cache|E: ?Failed to fetch|(does not have|no longer has) a Release file",
        "apt cannot read one of the host's package repositories.",
        Fix(
            "Find the failing repository, then correct it in /etc/apt/sources.list or sources.list.d, or correct"
            " apt's proxy.",
            [on_host("apt-get update")],
        ),
    ),
    Known(
        r"Failed to download (metadata for repo|packages)|Cannot find a valid baseurl"
        r"|There are no enabled repo",
        "dnf cannot read the host's package repositories.",
        Fix(
            "Find the failing repository, then correct it in /etc/yum.repos.d, or correct dnf's proxy. RHEL also"
            " needs a subscription.",
            [on_host("dnf makecache")],
        ),
    ),
    Known(
        r"No package matching|No package \S+ available|Unable to locate package"
        r"|no (available )?installation candidate|Failed to install some of the specified packages",
        "A required package is not available from the host's repositories.",
        "Enable the repository that provides it and refresh the package index. If you pinned a version, check"
        " that it exists for this distribution.",
    ),
    Known(
        r"unmet dependencies|held broken packages|Depsolve Error",
        "The package manager cannot resolve a dependency conflict.",
        "Remove or unhold the conflicting packages named above.",
    ),
)
