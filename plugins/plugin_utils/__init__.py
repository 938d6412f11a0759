# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Refuse a Python that is too old for the control node code, and have the bytecode of that code cached.

Ansible imports a playbook's action plugins while it parses the playbook, so a task would check too late. Python runs
this file before any other file of the package.
"""

from __future__ import annotations

import sys

from ._files import bytecode

_OLDEST = (3, 10)

if sys.version_info < _OLDEST:
    from ansible.errors import AnsibleError

    from ._kubespray.installation import old_python

    raise AnsibleError(str(old_python.refusal(_OLDEST[1])))

bytecode.enable()
