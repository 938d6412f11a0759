# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Declarations of the SSH, sudo, hostname, control node and inventory checks, which are evaluated elsewhere."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils import _arguments

from .model import BETWEEN, CONTROLLER, HOST, INVENTORY, Check, Stage

# The default thresholds for SSH latency and sudo. They are also options of the standalone check modules, so the
# defaults are taken from those modules' argument specs.
THRESHOLDS: dict[str, float] = {
    name: {"latency": _arguments.LATENCY, "sudo": _arguments.SUDO}[check][option]["default"]
    for name, (check, option) in _arguments.THRESHOLDS.items()
}

_BLOCK, _WARN = "block", "warn"


def _checks(
    stage: Stage, place: str, *rows: tuple[str, str, str], **more: Mapping[str, Any]
) -> tuple[Check, ...]:
    """Build Checks from (id, severity, title) rows. `more` maps an id to additional Check fields."""
    return tuple(
        Check(name, title, severity, stage, place, **more.get(name, {}))
        for name, severity, title in rows
    )


ESSENTIAL = _checks(
    Stage.ESSENTIAL,
    HOST,
    ("unreachable", _BLOCK, "Ansible can connect to the host"),
    ("python_missing", _BLOCK, "the host has a Python version that ansible-core supports"),
    ("probe_failed", _BLOCK, "the SSH user's shell, home directory and Python work"),
    python_missing={"fixed_by_prepare": "python"},
)
# The SSH, sudo and hostname checks, which node_probe reports.
OF_LOGIN = _checks(
    Stage.REACH,
    HOST,
    ("ssh_slow_connect", _WARN, "a new SSH connection opens quickly"),
    ("ssh_high_rtt", _WARN, "SSH latency is low"),
    ("ssh_timeout_short", _WARN, "the SSH timeout is long enough for the measured login time"),
)
OF_SUDO = _checks(
    Stage.SUDO,
    HOST,
    ("sudo_missing", _BLOCK, "sudo is installed"),
    ("sudo_not_permitted", _BLOCK, "the SSH user may use sudo"),
    ("sudo_password_required", _BLOCK, "sudo needs no password, or one was given"),
    ("sudo_password_wrong", _BLOCK, "sudo accepts the become password"),
    ("sudo_prompt_unknown", _BLOCK, "Ansible recognizes the sudo password prompt"),
    ("sudo_requires_tty", _BLOCK, "sudo works without a terminal"),
    ("sudo_timed_out", _BLOCK, "sudo answers within its time limit"),
    ("sudo_slow", _BLOCK, "sudo responds quickly"),
    ("become_failed", _BLOCK, "the become method grants root privileges"),
    sudo_missing={"fixed_by_prepare": "sudo"},
    sudo_not_permitted={"fixed_by_prepare": "sudo"},
    sudo_password_required={"fixed_by_prepare": "passwordless_sudo"},
    sudo_timed_out={"fixed_by_prepare": "own_name_lookup"},
    sudo_slow={"fixed_by_prepare": "own_name_lookup"},
)
OF_NAMES = _checks(
    Stage.NAMES,
    HOST,
    ("hostname_invalid", _BLOCK, "the hostname is a valid Kubernetes node name"),
    ("hostname_mismatch", _BLOCK, "the hostname matches the inventory name"),
    ("hostname_not_in_hosts", _WARN, "/etc/hosts has the host's own name"),
    ("hostname_fqdn_differs", _WARN, "the host's FQDN begins with its hostname"),
    hostname_invalid={"kubespray": ("stop_if_bad_hostname",)},
    hostname_mismatch={"fixed_by_prepare": "hostname"},
    hostname_not_in_hosts={"fixed_by_prepare": "hosts_line"},
    hostname_fqdn_differs={"fixed_by_prepare": "hosts_line"},
)
OF_ACCESS = (*ESSENTIAL, *OF_LOGIN, *OF_SUDO, *OF_NAMES)

# The checks that controller_check reports.
OF_CONFIG_KEYS = _checks(
    Stage.CONTROLLER,
    CONTROLLER,
    ("config_overridden", _WARN, "no environment variable overrides the ansible.cfg"),
    ("config_key_unknown", _WARN, "Ansible recognizes every key in ansible.cfg"),
    ("config_key_removed", _WARN, "ansible.cfg has no keys that Ansible has removed"),
    ("config_section_unknown", _WARN, "Ansible recognizes every section in ansible.cfg"),
    ("config_key_deprecated", _WARN, "ansible.cfg has no deprecated keys"),
)
OF_SSH = _checks(
    Stage.CONTROLLER,
    CONTROLLER,
    ("control_persist_off", _WARN, "ssh keeps connections open"),
    ("control_path_long", _BLOCK, "the SSH ControlPath is short enough"),
    (
        "control_path_shared",
        _WARN,
        "connections through a jump host have their own control sockets",
    ),
    ("ssh_common_args_lost", _WARN, "Kubespray does not override your SSH arguments"),
    ("host_key_checking_off", _WARN, "SSH host keys are verified"),
    ("known_hosts_discarded", _WARN, "SSH host keys are saved in a known_hosts file"),
)
OF_CONTROLLER = (
    *_checks(
        Stage.CONTROLLER,
        CONTROLLER,
        ("controller_unknown", _BLOCK, "the control node checks ran"),
        ("kubespray_missing", _WARN, "Kubespray is installed"),
        ("kubespray_unreadable", _BLOCK, "Kubespray's requirement files are readable"),
        ("ansible_core_version", _BLOCK, "Kubespray supports this ansible-core version"),
        ("python_version", _WARN, "ansible-core supports this Python version"),
        ("library_missing", _BLOCK, "the Python libraries that Kubespray requires are installed"),
        ("library_version", _WARN, "each library has the version that Kubespray requires"),
        ("collection_missing", _BLOCK, "every collection that Kubespray depends on is installed"),
        ("collection_version", _WARN, "each collection has a version that Kubespray supports"),
        ("config_named_missing", _WARN, "ANSIBLE_CONFIG points to an existing file"),
        ("config_world_writable", _WARN, "the directory of ansible.cfg is not world-writable"),
        ("config_not_read", _WARN, "no nearby ansible.cfg is silently ignored"),
        ("facts_not_injected", _BLOCK, "inject_facts_as_vars is enabled"),
        ("callback_missing", _WARN, "every callback is installed"),
        ("forks_low", _WARN, "there are enough forks for these hosts"),
        ("forks_high", _WARN, "the control node can handle the number of forks"),
        ("sshd_max_sessions", _WARN, "sshd's MaxSessions is high enough for the forks"),
        ("sshd_max_startups", _WARN, "sshd's MaxStartups is high enough for the forks"),
        ("timeout_short", _WARN, "the connection timeout is at least 30 s"),
        ("task_timeout_short", _WARN, "task_timeout is long enough for Kubespray's slowest tasks"),
        (
            "open_files_low",
            _BLOCK,
            "the control node's open file limit is high enough for the forks",
        ),
        ("controller_memory_low", _WARN, "the control node has enough memory for the forks"),
        ("fact_cache_public", _WARN, "the fact cache is not world-writable"),
        (
            "limit_without_fact_cache",
            _WARN,
            "a run with --limit has cached facts for the other hosts",
        ),
        ("become_password_not_given", _WARN, "a become password was given if sudo needs one"),
        limit_without_fact_cache={
            "kubespray": ("stop_if_any_host_not_in_limit_does_not_have_a_fact_cache",),
        },
    ),
    *OF_CONFIG_KEYS,
    *OF_SSH,
    *_checks(
        Stage.INVENTORY,
        INVENTORY,
        ("localhost_in_inventory", _BLOCK, "localhost is not listed in the inventory"),
        ("host_in_no_group", _WARN, "every host in the inventory is in a group"),
    ),
)

# The checks that the quorum action reports.
EVEN_ETCD = "even_etcd"
OF_QUORUM = _checks(
    Stage.INVENTORY,
    INVENTORY,
    ("etcd_members", _BLOCK, "the inventory defines the etcd members"),
    (EVEN_ETCD, _BLOCK, "the etcd member count is odd, or an even count is waived"),
    ("zone_loss", _WARN, "etcd members are spread to survive a zone failure, if possible"),
    ("etcd_not_pinned", _WARN, "adding a node does not change which hosts run etcd"),
    even_etcd={"kubespray": ("stop_if_even_number_of_etcd_hosts",)},
)

CHECKS = (
    *OF_ACCESS,
    *OF_CONTROLLER,
    *_checks(Stage.LAST, BETWEEN, ("between_failed", _BLOCK, "the checks between the hosts ran")),
    *OF_QUORUM,
)
