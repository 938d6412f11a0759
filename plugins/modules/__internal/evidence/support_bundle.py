#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: support_bundle
short_description: Write an archive to attach to a bug report (building block)
version_added: 0.5.0
author:
  - The k8n maintainers (@k8n)
description:
  - Writes the versions, the inventory, the settings, the state files, the reports, the last log and the hosts' evidence
    into one archive, with secrets masked, and lists its content.
  - Runs on the control node and contacts no host. Run it once, with C(run_once).
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    details: The content is listed, but no archive is written.
options:
  evidence:
    description: The result of C(host_evidence) for each host, or the name of the registered variable.
    type: raw
    required: true
  facts:
    description: The result of M(ansible.builtin.setup) for each host, or the name of the registered variable.
    type: raw
    required: true
"""

EXAMPLES = r"""
- name: Write the archive
  k8n.cluster.__internal.evidence.support_bundle:
    evidence: evidence
    facts: facts
  run_once: true
"""

RETURN = r"""
path:
  description: The path of the archive.
  returned: success
  type: str
  sample: /home/me/prod/k8n-support-20270104T120000Z.tar.gz
"""
