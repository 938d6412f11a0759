# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The variables that make the apply playbook run Kubespray for workers on remote machines (runners)."""

from __future__ import annotations

from typing import NamedTuple

from ..._ansible.refused import RefusedError
from ..._kubespray.settings.values import Values
from ..._text.outside import show
from ..transport import runners

RUNNERS, _SIZE = "k8n_batch_runners", "k8n_batch_size"
_DEFAULT_SIZE = 100


class Options(NamedTuple):
    """The runners, and the maximum number of hosts per batch."""

    runners: list[str]
    size: int


def read(values: Values) -> Options:
    """Read and validate the options. Raises RefusedError."""
    given = values.get(RUNNERS)
    names = given.split(",") if isinstance(given, str) else given
    if isinstance(names, list) and all(isinstance(name, str) for name in names):
        mistakes = runners.mistakes(names)
    else:
        mistakes = [
            f"{RUNNERS} is {show(values.raw(RUNNERS))}; expected a list of SSH destinations or commands."
        ]
    size = _DEFAULT_SIZE if values.raw(_SIZE) is None else values.number(_SIZE) or 0
    if size < 1:
        mistakes.append(f"{_SIZE} is {show(values.raw(_SIZE))}; expected a number above 0.")
    if mistakes:
        raise RefusedError(
            "\n".join(f"- {each}" for each in mistakes), "No step has run: fix the errors above."
        )
    return Options(names, size)
