---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - preflight - the check ``kube_version_end_of_life`` warns about a Kubernetes version that is past its end of life.
bugfixes:
  - plan - in an upgrade, an entry that the deployed Kubespray release wrote is listed as a change of the release, not
    as a manual edit to keep. ``adopt`` records the manual edits that it finds, so that the plan still tells them apart.
    If an earlier version has adopted manual edits, run ``adopt`` again before you install the next Kubespray release.
  - plan - a setting is no longer reported as changed only because ansible-core 2.19 renders it differently from 2.18,
    such as ``[]`` and ``"[]"``.
  - plan, adopt - files that Kubespray writes only on other Linux distributions are no longer listed.
