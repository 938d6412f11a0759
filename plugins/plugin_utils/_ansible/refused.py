# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The exception with which a task refuses to run."""

from __future__ import annotations

from typing import Any


class RefusedError(Exception):
    """The task cannot proceed. `text` tells the user what to fix; `msg` is the message in the task result."""

    def __init__(self, text: str, msg: str, **values: Any) -> None:
        """The keyword arguments in `values` become additional keys of the failed task's result."""
        super().__init__(text)
        self.msg = msg
        self.values = values
