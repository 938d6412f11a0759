# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Let a running component's own binary parse its current configuration, without starting it."""

from __future__ import annotations

import re

from .._commands import run
from .._host.files import text
from . import static_pod
from .loaded import Component

# The kubelet has no option that only validates. With this invalid value, it exits right after its validation.
_ALWAYS_INVALID = "--healthz-port=-1"
_OWN_ERROR = re.compile(
    r"invalid configuration: healthzPort \(--healthz-port\) -1 .*?inclusive(, )?"
)
_OF_KUBELET = re.compile(r"failed to load kubelet config|feature gate|invalid configuration: ")
_MAX_ERROR = 1000


def error(component: Component, timeout: float) -> str:
    """Return the error with which the component would exit after a restart, or "" if none is known."""
    # The process may run a binary that has been replaced. A restart would run the one at this path.
    argv = (text(f"/proc/{component.pid}/cmdline") or "").split("\0")[:-1]
    more = {"containerd": ["config", "dump"], "kubelet": [_ALWAYS_INVALID]}.get(component.name)
    if not (argv and more and argv[0].startswith("/")):
        return ""
    done = run({"kind": "command", "argv": [*argv, *more]}, timeout)
    line = static_pod.most_relevant(done["stderr"].splitlines()) if done["rc"] == 1 else ""
    line = _OWN_ERROR.sub("", line)
    return line[:_MAX_ERROR] if component.name != "kubelet" or _OF_KUBELET.search(line) else ""
