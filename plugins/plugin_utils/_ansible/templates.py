# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Mark strings as templates, and list the errors that templating can raise."""

from __future__ import annotations

from ansible.errors import AnsibleError

# Ansible's own errors, and Python errors raised inside an expression.
ERRORS = (AnsibleError, TypeError, ValueError, KeyError, AttributeError, ZeroDivisionError)

try:
    from ansible.template import trust_as_template
except ImportError:  # before ansible-core 2.19, every string is trusted

    def trust_as_template(value: str) -> str:
        """Return the string unchanged."""
        return value


def trusted(value: str) -> str:
    """Mark a string as trusted, so that Ansible renders it as a template."""
    marked: str = trust_as_template(value)
    return marked
