---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - all playbooks - ``group_vars/k8s_cluster`` now applies if the inventory has no ``k8s_cluster`` group, as
    in Kubespray's sample.
    If you recorded a cluster with such an inventory, run ``adopt`` again, or ``plan`` reports these variables
    as changed.
  - audit - an assertion that reads an undefined variable, such as ``kube_proxy_strict_arp`` with MetalLB, now
    fails as in Kubespray.
  - preflight - hosts that use ``su`` or another become method no longer need sudo; ``become_failed`` reports
    if that method fails.
    ``prepare`` installs sudo there only with ``prepare_grant_via`` or ``prepare_passwordless_sudo``.
  - preflight - an installed collection no longer hides a key in the wrong section, such as ``become`` under
    ``[defaults]``.
  - preflight - a port test no longer passes if a host reaches itself at another host's address.
minor_changes:
  - preflight - new checks ``ip_duplicate``, ``ip_wrong_family``, ``ip_not_set``, ``node_name_duplicate`` and
    ``facts_not_injected``.
  - preflight - ``k8n_own_variables`` exempts your own variables from ``variable_unread``.
