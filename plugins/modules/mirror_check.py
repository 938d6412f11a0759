#!/usr/bin/python
# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: mirror_check
short_description: Check that offline mirrors provide Kubespray's downloads (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Fetches every file that Kubespray is going to download from C(files_repo) and compares it with Kubespray's checksum.
    Nothing is kept.
  - Compares every image in C(registry_host) with its digest, if C(k8n_images) has it, and sees to it that for each
    architecture of the cluster's hosts all its layers are there.
  - A file that is not there at all is what M(k8n.cluster.node_probe) says of each host, C(download_unreachable).
  - It is the view of one host, the task's, for all. Run it once, with C(run_once). It transfers as much as one host's
    downloads.
  - It never fails. It changes nothing.
extends_documentation_fragment:
  - k8n.cluster.attributes.host
  - k8n.cluster.building_block
options:
  probes:
    description:
      - For each host the registered result of its M(k8n.cluster.node_probe), which says what machine it is.
      - The dictionary, or the name that the results are registered by.
    type: raw
    required: true
  settings:
    description:
      - The result of M(k8n.cluster.kubespray_settings).
      - The dictionary, or the name that a task has registered it by.
    type: raw
    required: true
  proxies:
    description: The variables C(http_proxy), C(https_proxy) and C(no_proxy) that Kubespray's downloads go by.
    type: dict
    default: {}
  before:
    description:
      - The name that an earlier task of the same run has registered its result of this module by.
      - If all was there then, and the same is asked for now, that result is returned again and nothing is fetched.
        What was wrong or not known is looked at again.
    type: str
    default: ""
  wants:
    description: What the host is to look at. The action plugin fills it in.
    type: dict
seealso:
  - module: k8n.cluster.kubespray_settings
  - module: k8n.cluster.bundle
"""

EXAMPLES = r"""
- name: Look at the hosts
  k8n.cluster.node_probe:
    fail: false
  register: probe

- name: Ask what Kubespray wants
  k8n.cluster.kubespray_settings:
  register: settings
  run_once: true

- name: Compare what is there with it
  k8n.cluster.mirror_check:
    probes: probe
    settings: settings
  register: mirror
  run_once: true

- name: Insist on every file and image
  ansible.builtin.assert:
    that: mirror.cluster.problems == []
  run_once: true
"""

RETURN = r"""
hosts:
  description: Always empty, since what is said is true of all hosts. There as in M(k8n.cluster.between_check).
  type: dict
  returned: always
  sample: {}
cluster:
  description: What was found out, with the keys of RV(k8n.cluster.between_check#module:cluster).
  type: dict
  returned: always
  sample:
    problems: []
    passed: [mirror_file_wrong, mirror_image_missing]
    unknown: []
    skipped: []
asked:
  description: Tells whether two results are about the same files and images, as O(before) needs it.
  type: str
  returned: if a host has looked
  sample: 5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.k8n.cluster.plugins.module_utils._host.mirror import collect


def main() -> None:
    """Look at what the action plugin wants, which judges it."""
    module = AnsibleModule(
        argument_spec={
            "probes": {"type": "raw", "required": True},
            "settings": {"type": "raw", "required": True},
            # They may hold a password.
            "proxies": {"type": "dict", "default": {}, "no_log": True},
            "before": {"type": "str", "default": ""},
            "wants": {"type": "dict"},
        },
        supports_check_mode=True,
    )
    found = collect({**module.params["wants"], "proxies": module.params["proxies"]})
    module.exit_json(changed=False, found=found)


if __name__ == "__main__":
    main()
