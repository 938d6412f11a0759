# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Argument specs that several modules and action plugins share."""

from __future__ import annotations

from typing import Any

FAIL: dict[str, Any] = {"fail": {"type": "bool", "default": True}}

SUDO: dict[str, Any] = {
    "samples": {"type": "int", "default": 3},
    "timeout": {"type": "float", "default": 30.0},
    "slow_seconds": {"type": "float", "default": 2.0},
}

HOSTNAME: dict[str, Any] = {
    "expected": {"type": "str"},
    "renamed": {"type": "bool"},
    "timeout": {"type": "float", "default": 30.0},
}

LATENCY: dict[str, Any] = {
    "samples": {"type": "int", "default": 10},
    "max_connect_seconds": {"type": "float", "default": 5.0},
    "max_rtt_ms": {"type": "float", "default": 300.0},
    "reconnect": {"type": "bool", "default": True},
}

# Argument specs for Kubespray's directory variables. PROGRAMS has bin_dir, and LOGIN adds kube_config_dir. CONFIGURED
# is LOGIN plus containerd's directory, and PLACES is LOGIN plus the certificate directory.
PROGRAMS: dict[str, Any] = {"bin_dir": {"type": "path", "default": "/usr/local/bin"}}
LOGIN: dict[str, Any] = {
    **PROGRAMS,
    "kube_config_dir": {"type": "path", "default": "/etc/kubernetes"},
}
CONFIGURED: dict[str, Any] = {
    **LOGIN,
    "containerd_cfg_dir": {"type": "path", "default": "/etc/containerd"},
}
PLACES: dict[str, Any] = {
    **LOGIN,
    "kube_cert_dir": {"type": "path", "default": "/etc/kubernetes/ssl"},
}

_SUDO_CONTROL: dict[str, Any] = {
    "become_password": {"type": "str", "no_log": True},
    "become_command": {"type": "list", "elements": "str", "default": ["sudo"]},
    "wrapped_prompt": {"type": "bool", "default": False},
    "pipelining": {"type": "bool", "default": False},
    "timeout": {"type": "float"},
}


def _control(options: dict[str, Any]) -> dict[str, Any]:
    return {"control": {"type": "dict", "apply_defaults": True, "options": options}}


# The options that the action plugin adds for a module that runs sudo.
CONTROL: dict[str, Any] = _control(_SUDO_CONTROL)

# The options that the node_probe action plugin adds.
PROBE_CONTROL: dict[str, Any] = _control(
    {
        **_SUDO_CONTROL,
        "wants": {"type": "str", "no_log": True},
        # The probe's code in base64. It is not a secret, but without no_log it would fill the host's log on every run.
        "program": {"type": "str", "no_log": True},
    }
)


def nested(options: dict[str, Any]) -> dict[str, Any]:
    """Wrap the options of a single check as suboptions for node_probe."""
    return {"type": "dict", "apply_defaults": True, "options": options}


# For each threshold that users can set, the node_probe check and the option whose default it supplies.
THRESHOLDS = {
    "ssh_connect_seconds": ("latency", "max_connect_seconds"),
    "ssh_rtt_ms": ("latency", "max_rtt_ms"),
    "sudo_seconds": ("sudo", "slow_seconds"),
    "sudo_timeout_seconds": ("sudo", "timeout"),
}


def _by_threshold(check: str, options: dict[str, Any]) -> dict[str, Any]:
    """Return a check's argument spec, without the defaults of the options that THRESHOLDS lists."""
    own = {option for of, option in THRESHOLDS.values() if of == check}
    return {
        name: {"type": option["type"]} if name in own else option
        for name, option in options.items()
    }


PROBE: dict[str, Any] = {
    "hostname": nested(HOSTNAME),
    "sudo": nested(_by_threshold("sudo", SUDO)),
    "latency": nested(
        {**_by_threshold("latency", LATENCY), "reconnect": {"type": "bool", "default": False}}
    ),
    "settings": {"type": "raw", "default": {}},
    "thresholds": {"type": "dict", "default": {}},
    "checks": {"type": "dict", "default": {}},
    "proxies": {"type": "dict", "default": {}, "no_log": True},
    **FAIL,
}
