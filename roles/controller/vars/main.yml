# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
_controller_home: "{{ __controller_plan.directory }}/.k8n/controller"
_controller_release: "{{ __controller_plan.release }}"
_controller_venv: "{{ _controller_release }}/venv"
_controller_collections: "{{ _controller_release }}/collections"
# The location of Kubespray's source before it is installed as a collection.
_controller_kubespray: >-
  {{ __controller_plan.origin.place if __controller_plan.origin.kind == 'installed'
     else _controller_release ~ '/kubespray' }}
