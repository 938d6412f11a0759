# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect the options, variables and secrets that a batch on a remote runner inherits from this Ansible run."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible import context
from ansible.module_utils.common.text.converters import to_bytes
from ansible.utils.vars import load_extra_vars

from .payload import Given

# Command-line connection options, and the environment variables that set them on the runner.
_OPTIONS = {
    "become": "ANSIBLE_BECOME",
    "become_method": "ANSIBLE_BECOME_METHOD",
    "become_user": "ANSIBLE_BECOME_USER",
    "connection": "ANSIBLE_TRANSPORT",
    "forks": "ANSIBLE_FORKS",
    "remote_user": "ANSIBLE_REMOTE_USER",
    "ssh_common_args": "ANSIBLE_SSH_COMMON_ARGS",
    "ssh_extra_args": "ANSIBLE_SSH_EXTRA_ARGS",
    "timeout": "ANSIBLE_TIMEOUT",
}


def given(
    loader: Any, password: object, become_password: object, prefixes: tuple[str, ...]
) -> Given:
    """Collect this run's extra variables, settings and secrets. Raises OSError.

    Environment variables are included if they start with one of `prefixes`.
    """
    options = context.CLIARGS
    key = options.get("private_key_file")
    settings = {
        **{name: value for name, value in os.environ.items() if name.startswith(prefixes)},
        # Set explicitly, because ansible-runner would otherwise disable host key checking.
        "ANSIBLE_HOST_KEY_CHECKING": C.config.get_config_value("HOST_KEY_CHECKING"),
        **{name: options[option] for option, name in _OPTIONS.items() if options.get(option)},
    }
    secrets = {
        "ANSIBLE_CONNECTION_PASSWORD_FILE": password,
        "ANSIBLE_BECOME_PASSWORD_FILE": become_password,
    }
    return Given(
        load_extra_vars(loader),
        {name: str(value) for name, value in settings.items()},
        {name: to_bytes(value) for name, value in secrets.items() if value},
        [(name, secret.bytes) for name, secret in loader._vault.secrets or ()],
        Path(key).expanduser().read_bytes() if key else None,
    )
