# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
init_nodes: []
init_control_plane: []
init_etcd: []
init_workers: []
init_api_address: ""
init_profile: ""
init_naming: ""
init_zones: []
init_user: ""
init_port: []
init_jump_host: ""

init_kubespray_version: ""
init_kubespray_source: ""

init_trust_host_keys: false
init_known_hosts: ""

init_overwrite: []

init_ara: false

init_goes_on: false
