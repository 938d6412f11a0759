# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Add this run's inventory and credential options to the playbook commands that it prints."""

from __future__ import annotations

import os
import re
import shlex
import sys
from collections.abc import Collection

from ansible import context

from .._progress import command
from .._progress.command import INHERITED
from . import fix_paths, options

# The ansible-playbook options to copy into suggested commands. Not copied: --limit, --tags and --check, which apply to
# one run only, and SSH arguments, which can contain secrets.
_REPEATED = frozenset({
    "inventory", "vault_ids", "vault_password_files", "ask_vault_pass", "remote_user", "private_key_file", "ask_pass",
    "connection_password_file", "become_method", "become_user", "become_ask_pass", "become_password_file",
})  # fmt: skip
# Matches a suggested ansible-playbook command. It excludes init, controller and up, which take a directory instead of
# an inventory.
_PLAYBOOK = re.compile(
    r"^ +ansible-playbook(?= (?:k8n\.cluster|kubernetes_sigs\.kubespray)\.(?!(?:init|controller|up)\b))",
    re.MULTILINE,
)
# Commands after this marker run in another directory, which has its own inventory.
_ELSEWHERE = re.compile(r"^( +cd |In the cluster directory, )", re.MULTILINE)


def added(text: str) -> str:
    """Insert this run's inventory and credential options into each ansible-playbook command in `text`.

    They go before the command's existing arguments, so that an -e among those takes precedence. Commands for
    hosts get their bin_dir; see fix_paths.
    """
    text = fix_paths.in_text(text)
    here, *elsewhere = _ELSEWHERE.split(text, maxsplit=1)
    if not _PLAYBOOK.search(here) or not (given := of_run()):
        return text
    # Skip lines that already have the options, such as the stored command line of an interrupted run.
    lines = (
        line
        if f" {given} " in f"{line} "
        else _PLAYBOOK.sub(lambda found: f"{found[0]} {given}", line)
        for line in here.split("\n")
    )
    return "".join(["\n".join(lines), *elsewhere])


def of_run(without: Collection[str] = ()) -> str:
    """Return this run's inventory and credential options as shell text.

    Return "" if one of them contains a secret or names a pipe, or if this is not an ansible-playbook run.
    """
    if INHERITED in os.environ:
        return os.environ[INHERITED]
    if "start_at_task" not in context.CLIARGS:
        return ""
    try:
        given = options.of_command(sys.argv)
    except (KeyError, ValueError):
        # sys.argv is not an ansible-playbook command line, for example because another program embeds Ansible.
        return ""
    words = [
        word
        for each in given
        if each.name not in without and _repeated(each)
        for word in each.words
    ]
    argv = ["ansible-playbook", *words]
    if command.masked(argv)[1] or command.only_once(argv) or not "".join(words).isprintable():
        return ""
    return shlex.join(words)


def _repeated(option: options.Option) -> bool:
    if option.name == "extra_vars":
        # Copy only -e @FILE. An inline value can be a secret, or a confirmation that was meant for this run only.
        return option.words[-1].startswith("@")
    return option.name in _REPEATED
