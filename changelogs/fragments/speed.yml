---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - compiled_templates, loaded_filters, cleaned_facts, grouped_forks - callbacks that spare the control node work in a
    run of Kubespray. ``init`` enables them.
  - compiled_modules - a callback with which hosts compile the files of a module once for a task, not twice. ``init``
    enables it.
