---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - deploy, apply, reset, renew, etcd_restore - lock the cluster, so that one run changes it at a time (module
    ``cluster_lock``, variables ``k8n_break_lock`` and ``k8n_lock_dir``).
  - apply, up - ask for passwords once, pass on the variables of an import, and register ``k8n_apply_result`` and
    ``k8n_up_result``.
bugfixes:
  - apply, up - run the steps at the position of the import instead of after the whole playbook. A failed step fails
    the play with exit status 2, and nothing starts after Ctrl-C or SIGTERM.
deprecated_features:
  - cluster_steps, cluster_run lookups - use the modules ``cluster_apply`` and ``cluster_site``. The lookups now run
    when their play starts, and will be removed in 1.0.0.
