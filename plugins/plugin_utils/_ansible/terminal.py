# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Prompt the user on the terminal from within a task."""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any

from ansible import errors

from .._text.outside import printable

_LONGEST = 500
_YES = ("y", "yes")
_NO = ("n", "no")


class StoppedError(Exception):
    """The user interrupted the run instead of answering."""


def unattended(environment: Mapping[str, str]) -> bool:
    """Return True in a CI job, which may have a terminal but no user."""
    return environment.get("CI", "").lower() not in ("", "0", "false", "no")


def ask(display: Any, question: str) -> str | None:
    """Return the stripped answer, or None if the run is not interactive. Raises StoppedError."""
    # A distribution's ansible-core before 2.15 cannot prompt from a task, but can still install a newer one.
    if unattended(os.environ) or not hasattr(display, "prompt_until"):
        return None
    try:
        # Ansible forwards this call from a worker process to its main process, which owns the terminal.
        answer = display.prompt_until(question)
    except errors.AnsiblePromptNoninteractive:
        return None
    except errors.AnsiblePromptInterrupt as exc:
        raise StoppedError from exc
    said = str(answer.decode("utf-8", "replace")).strip()
    if said:
        # Echo the answer, because Ansible erases the line in which it was typed.
        display.display(f"> {printable(said, _LONGEST)}")
    return said


def agreed(display: Any, question: str, default: bool) -> bool | None:
    """Ask a yes/no question. Return None if the run is not interactive. Raises StoppedError."""
    choices = "[Y/n]" if default else "[y/N]"
    while True:
        answer = ask(display, f"{question} {choices}")
        if answer is None:
            return None
        if not answer:
            return default
        if answer.lower() in (*_YES, *_NO):
            return answer.lower() in _YES
