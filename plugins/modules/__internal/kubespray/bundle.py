# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: bundle
short_description: Download files and images for an air-gapped installation (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Downloads the files and images that Kubespray needs for this inventory. These are Kubespray's C(downloads) list,
    additional CNI and add-on downloads, and the images that C(kubeadm) pulls.
  - Downloads use the public URLs, even if the air-gapped settings C(files_repo) and C(registry_host) are set. Mirrors
    configured through other variables, such as C(github_url), are used.
  - Files are downloaded with C(curl) and verified against Kubespray's checksums. Images are downloaded with
    C(skopeo). Downloads run in parallel, and each is reported when it finishes.
  - Completed downloads are skipped and partial files are resumed, so you can rerun the same command after a failure.
  - The role C(bundle) calls this module and adds the rest of the bundle.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    support: none
    details: It is skipped in check mode.
options:
  path:
    description: The bundle directory, which must exist.
    type: path
    required: true
  machines:
    description:
      - CPU architectures of the cluster's hosts, as printed by C(uname -m). Include the control node's architecture,
        because C(kubeadm) runs on the control node.
      - If you list one architecture, images are downloaded for that architecture only. If you list several, all
        architectures of each image are downloaded.
    type: list
    elements: str
    default: [x86_64]
  validate_only:
    description:
      - Only check that C(curl) and C(skopeo) 1.6 or later are installed, and that Kubespray has a checksum for each
        pinned version.
    type: bool
    default: false
    version_added: 0.2.0
"""

EXAMPLES = r"""
- name: Download the files and images that the hosts need
  k8n.cluster.bundle:
    path: /media/stick/bundle
"""

RETURN = r"""
source:
  description: The git repository of the installed Kubespray.
  type: str
  returned: with O(validate_only)
  sample: https://github.com/kubernetes-sigs/kubespray.git
name:
  description: Its tag or branch.
  type: str
  returned: with O(validate_only)
  sample: v2.32.0
commit:
  description: Its commit, or an empty string if that is not known.
  type: str
  returned: with O(validate_only)
  sample: ""
manifest:
  description: The contents of the bundle, also written to C(manifest.json).
  type: dict
  returned: success, unless O(validate_only=true)
  contains:
    kube_version:
      description: The version of Kubernetes.
      type: str
    machines:
      description: The CPU architectures in the bundle.
      type: list
      elements: str
    files:
      description: The C(size) in bytes and C(checksum) of each file, keyed by its path under C(files).
      type: dict
    images:
      description: The C(size) in bytes, C(digest) and C(path) under C(images) of each image, keyed by its full name.
      type: dict
    variables:
      description: The Kubespray variables that redirect the downloads to C(files_repo) and C(registry_host).
      type: dict
    not_included:
      description: What the cluster needs and the bundle lacks, such as Helm charts. Each is also printed as a warning.
      type: list
      elements: str
      version_added: 0.2.0
    packages:
      description: The packages that Kubespray installs on Debian 12.
      type: list
      elements: str
    wheels:
      description: The size in bytes and checksum of each file in C(wheels).
      type: dict
  sample:
    kube_version: 1.35.4
    machines: [x86_64]
    files:
      dl.k8s.io/release/v1.35.4/bin/linux/amd64/kubectl:
        size: 58597560
        checksum: sha256:21b8a4e8cc0a4a5bb9d0ad7d3c2b4b0c5f9a3a5ecb6a8f38ee2ba45ddbd4f12c
    images:
      registry.k8s.io/pause:3.10.1:
        size: 320448
        digest: sha256:278fb9dbcca9518083ad1e11276933a2e96f23de604a3a08cc3c80002767d24c
        path: registry.k8s.io/pause/3.10.1
    variables:
      github_url: "{{ files_repo }}/github.com"
      kube_image_repo: "{{ registry_host }}"
    packages: [conntrack, curl, socat]
    wheels: {}
"""
