---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
major_changes:
  - verify - runs a workload test by default, also at the end of ``deploy``, ``adopt`` and each step of ``apply``. It
    starts a pod on every node in a temporary namespace and tests the pod network, MTU, Services, DNS, a NodePort and
    the path from the API servers to the kubelets. Set ``k8n_verify_workload`` to ``false``, or use ``--check``, to keep
    verify read-only.
minor_changes:
  - verify - checks ``/readyz`` of every API server, the scheduler and the controller manager, APIServices, nodes that
    the cloud provider has not initialized, and services that will not start after a reboot.
bugfixes:
  - verify - fails if nodes, system pods or etcd could not be read, and evaluates lists in full.
  - verify - a finding that is switched off or lowered to a warning no longer suppresses its blocking consequences.
  - verify - names the failing container of a system pod, and prints the command for that container's log.
  - preflight - ``between_failed`` and ``controller_unknown`` now block, because the checks that did not run can.
