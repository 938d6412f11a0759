#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: key_files
short_description: Read or write the keys in a certificate directory
author: The k8n maintainers (@k8n)
description:
  - Copies a cluster's keys to a reinstalled host without storing them on the control node. Use it with C(no_log).
options:
  path:
    description: The directory.
    type: path
    required: true
  patterns:
    description: Wildcard patterns of the file names that may be read or written.
    type: list
    elements: str
    required: true
  files:
    description: The C(files) of another host, to write. Without this option, the directory is read.
    type: dict
"""

EXAMPLES = "\n# Only the collection calls this module.\n"

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.key_files import read, write


def main() -> None:
    """Read the matching key files, or write them if `files` is given."""
    module = AnsibleModule(
        argument_spec={
            "path": {"type": "path", "required": True},
            "patterns": {"type": "list", "elements": "str", "required": True},
            "files": {"type": "dict", "no_log": True},
        },
        supports_check_mode=True,
    )
    path, patterns, files = (module.params[name] for name in ("path", "patterns", "files"))
    try:
        if files is None:
            module.exit_json(changed=False, files=read(Path(path), patterns))
        module.exit_json(changed=write(Path(path), patterns, files, module.check_mode))
    except (OSError, TypeError, ValueError) as exc:
        module.fail_json(msg=f"Cannot copy the keys in {path}: {exc}.")


if __name__ == "__main__":
    main()
