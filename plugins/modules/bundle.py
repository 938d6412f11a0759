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
  - Fetches the files and images that Kubespray is going to download with this inventory and its settings. Which they
    are is Kubespray's own list C(downloads), what the CNI and add-ons fetch besides, and what C(kubeadm) says it pulls.
  - They come from their public addresses, also where the settings are those of a closed place (C(files_repo),
    C(registry_host)). A mirror that the settings name otherwise, such as with C(github_url), is used.
  - Files are fetched with C(curl) and compared with Kubespray's checksums, images with C(skopeo), several at a time.
    Each that is done is said.
  - What is there and whole is not fetched again, and half a file is continued. So the same command goes on after a
    failure.
  - The role C(bundle) uses it and adds the rest.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    support: none
    details: It is skipped in check mode.
options:
  path:
    description: The folder. It must be there.
    type: path
    required: true
  machines:
    description:
      - The machines of the cluster's hosts, as C(uname -m) names them. That of the control node must be among them, for
        C(kubeadm) runs there.
      - For one machine an image is fetched for that one alone, for several with all that it has.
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
seealso:
  - module: k8n.cluster.mirror_check
  - module: k8n.cluster.kubespray_settings
"""

EXAMPLES = r"""
- name: Fetch what the hosts are going to download
  k8n.cluster.bundle:
    path: /media/stick/bundle
"""

RETURN = r"""
manifest:
  description: What is in the folder, also written there as C(manifest.json).
  type: dict
  returned: success, unless O(validate_only=true)
  contains:
    kube_version:
      description: The version of Kubernetes.
      type: str
    machines:
      description: The machines that it is for.
      type: list
      elements: str
    files:
      description: For each file, by its path below C(files), its C(size) in bytes and its C(checksum).
      type: dict
    images:
      description: For each image, by its full name, its C(size) in bytes, C(digest) and C(path) below C(images).
      type: dict
    variables:
      description: The variables of Kubespray that name the same below C(files_repo) and C(registry_host).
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
