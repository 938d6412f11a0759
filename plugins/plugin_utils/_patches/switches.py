# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Whether a speed callback is on, for code that runs before or without it."""

from __future__ import annotations

from ansible import constants as C
from ansible.plugins.loader import callback_loader

_CALLBACK = "k8n.cluster.{}"


def is_on(speed_up: str) -> bool:
    """Return the `enabled` option of the callback named `speed_up`, even if this run has not loaded it."""
    callback = callback_loader.get(_CALLBACK.format(speed_up))
    callback.set_options()
    return bool(callback.get_option("enabled"))


def will_run(speed_up: str) -> bool:
    """Return whether the callback patches this run once it starts."""
    return _CALLBACK.format(speed_up) in C.CALLBACKS_ENABLED and is_on(speed_up)
