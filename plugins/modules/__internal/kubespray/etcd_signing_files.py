#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_signing_files
short_description: Render the files with which Kubespray signs etcd certificates (building block)
version_added: 0.4.0
author:
  - The k8n maintainers (@k8n)
description:
  - Renders Kubespray's templates with the variables of the first etcd host and the cached addresses of all members.
    It contacts no host and writes nothing.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
"""

EXAMPLES = r"""
- name: Render the files
  k8n.cluster.etcd_signing_files:
  run_once: true
  register: signing
"""

RETURN = r"""
files:
  description: The C(path), C(mode) and C(content) of the OpenSSL configuration, then of the script. Empty if Kubespray
    does not manage the certificates, or if the addresses of a member are not known.
  returned: success
  type: list
  elements: dict
"""
