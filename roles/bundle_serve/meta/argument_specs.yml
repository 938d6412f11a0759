# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Serve a bundle's files and images in an air-gapped environment
    version_added: 0.1.0
    description:
      - Serves a directory created by the C(bundle) role. nginx serves the files in place, and the images are copied
        into docker-registry. Both are installed from OS packages and use plain HTTP.
      - Writes the variables that point Kubespray to them.
      - Runs as root on the Debian or Ubuntu host that holds the bundle. Its package mirror must provide C(nginx),
        C(docker-registry) and C(skopeo).
    author:
      - k8n contributors
    options:
      bundle_serve_dir:
        description:
          - Absolute path of the bundle. It must be world-readable, because nginx runs as its own user.
        type: str
        required: true
        version_added: 0.1.0
      bundle_serve_address:
        description:
          - Address or DNS name at which the cluster's hosts reach this server. Defaults to the source address of its
            default route.
        type: str
        version_added: 0.1.0
      bundle_serve_files_port:
        description:
          - The TCP port of the web server.
        type: int
        default: 8080
        version_added: 0.1.0
      bundle_serve_registry_port:
        description:
          - The TCP port of the registry.
        type: int
        default: 5000
        version_added: 0.1.0
      bundle_serve_group_vars:
        description:
          - File on the control node to write the variables to. Put it in C(group_vars/all), because dedicated etcd
            hosts also download files. Its directory must exist. If empty, no file is written.
        type: str
        default: ""
        version_added: 0.1.0
