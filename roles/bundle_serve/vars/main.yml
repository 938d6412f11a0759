# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
_bundle_serve_mistakes: >-
  {{ []
     + ([] if __bundle_serve_found.stat.exists else
        ["There is no bundle in '" ~ bundle_serve_dir ~ "': it has no manifest.json. Set k8n_bundle to the directory"
         " of a bundle."])
     + ([] if ansible_facts.os_family == 'Debian' else
        ["This machine has " ~ ansible_facts.distribution ~ ", and the role installs packages of Debian and Ubuntu:"
         " serve the bundle with servers of your own, as docs/air-gapped.md says."])
     + ([] if bundle_serve_address else
        ["This machine has no default route, so its address is not known: set bundle_serve_address to the one at which"
         " the cluster's hosts reach it."])
     + ([] if not bundle_serve_group_vars or (bundle_serve_group_vars | dirname) is exists else
        ["There is no directory " ~ (bundle_serve_group_vars | dirname) ~ " for Kubespray's variables. Create it. Move"
         " any " ~ (bundle_serve_group_vars | dirname) ~ ".yml into it, or Ansible will ignore that file."]) }}
_bundle_serve_manifest: "{{ __bundle_serve_manifest.content | b64decode | from_json }}"
# The bundle's images, keyed by their path without the registry host. Kubespray's sample settings for air-gapped
# environments expect them under those paths.
_bundle_serve_images: >-
  {{ dict(_bundle_serve_manifest.images | map('regex_replace', '^[^/]*/', '')
          | zip(_bundle_serve_manifest.images.values())) }}
# The port on which docker-registry listens, on localhost only. Images are pushed there, and the cluster's hosts pull
# through nginx on bundle_serve_registry_port.
_bundle_serve_filled_port: "{{ bundle_serve_registry_port | int + 1 }}"
_bundle_serve_registry: "{{ bundle_serve_address }}:{{ bundle_serve_registry_port }}"
_bundle_serve_places:
  files_repo: "http://{{ bundle_serve_address }}:{{ bundle_serve_files_port }}"
  registry_host: "{{ _bundle_serve_registry }}"
  containerd_registries_mirrors:
    - prefix: "{{ _bundle_serve_registry }}"
      mirrors:
        - host: "http://{{ _bundle_serve_registry }}"
          capabilities: [pull, resolve]
          skip_verify: true
  k8n_images: "{{ dict(_bundle_serve_images | zip(_bundle_serve_images.values() | map(attribute='digest'))) }}"
_bundle_serve_variables: "{{ _bundle_serve_places | combine(_bundle_serve_manifest.variables) }}"
