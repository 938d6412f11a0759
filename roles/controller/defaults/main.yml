# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
controller_kubespray_version: ""
controller_kubespray_source: ""

controller_python: ""
controller_download_python: false

controller_lock_file: ""
controller_wheelhouse: ""
controller_proxy: ""

controller_ara: false
