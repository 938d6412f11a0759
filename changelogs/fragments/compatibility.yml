---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - Support ansible-core 2.22. The progress callback masks its registered secrets in the log and the live line.
bugfixes:
  - loaded_filters callback - preload only the plugins of ansible-core and ``ansible.utils``, and reload them after a
    task installs a library. Hosts no longer share a custom filter's random generator or failed import.
  - grouped_forks callback - with more hosts than forks, a host no longer sees results that arrived after it was queued.
  - compiled_templates callback - do not cache the result of a custom filter that replaces a built-in one.
deprecated_features:
  - preflight_report - ``mended`` will be removed in 1.0.0. Use ``fixed_by_prepare``.
  - kubespray_decision - ``even_etcd_allowed`` will be removed in 1.0.0. Add ``even_etcd`` to ``k8n_waivers``.
  - controller_plan - the return value ``first_missing`` will be removed in 1.0.0. Use ``controller_folders``.
  - kubespray_assertions - the return value ``gates[].failures[].values`` will be removed in 1.0.0. Use ``variables``.
  - prepare role - ``prepare_allow_unsupported_os`` has no effect and will be removed in 1.0.0.
