---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - apply - checks each changed setting in the running cluster, restarts components that have not loaded it, and removes
    what the old value left behind. A setting that is not in effect stays in later plans.
  - plan - names what Kubespray's selected tasks delete or restart. A control plane setting no longer needs a full run.
  - verify - the new check ``configuration_not_loaded`` finds components that need a restart.
  - preflight - ``variable_unread`` also reports variables that have no effect with the installed versions, such as
    ``containerd_registry_auth`` with containerd 2.
  - deploy, apply and kubespray - fetch files and images in parallel, and then skip Kubespray's download role.
bugfixes:
  - A run that would uninstall a node's Docker or CRI-O, or recreate the registry add-on's volume, needs
    ``k8n_confirm``.
