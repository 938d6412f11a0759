# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check which images the registry already has
  ansible.builtin.uri:
    url: >-
      http://127.0.0.1:{{ _bundle_serve_filled_port }}/v2/{{ item.key | regex_replace(':[^:]*$', '') }}/manifests/{{
      item.key | regex_replace('^.*:', '') }}
    method: HEAD
    use_proxy: false
    headers:
      Accept: >-
        application/vnd.oci.image.index.v1+json, application/vnd.docker.distribution.manifest.list.v2+json,
        application/vnd.oci.image.manifest.v1+json, application/vnd.docker.distribution.manifest.v2+json
    status_code: [200, 404]
  loop: "{{ _bundle_serve_images | dict2items }}"
  loop_control:
    label: "{{ item.key }}"
  register: __bundle_serve_there
  until: __bundle_serve_there is succeeded
  retries: 10
  delay: 1

# Push every image, even if the registry already lists it, because it may lack a layer. skopeo skips the layers that the
# registry has.
- name: Put the images into the registry
  ansible.builtin.command:
    argv:
      - skopeo
      - copy
      - --all
      - --preserve-digests
      - --dest-tls-verify=false
      - dir:{{ bundle_serve_dir }}/images/{{ item.item.value.path }}
      - docker://127.0.0.1:{{ _bundle_serve_filled_port }}/{{ item.item.key }}
  loop: "{{ __bundle_serve_there.results }}"
  loop_control:
    label: "{{ item.item.key }}"
  changed_when: item.docker_content_digest | default('') != item.item.value.digest
