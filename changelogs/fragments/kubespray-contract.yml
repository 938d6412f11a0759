---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - A Kubespray release that is newer than the newest tested one is called untested, by ``upgrade_path`` too.
  - upgrade_path - leads to the default release, although that has no tag, and accepts a cluster that runs it.
bugfixes:
  - plan, apply, converge, deploy, kubespray, restore, bundle, preflight - refuse a Kubespray that lacks a role, file,
    tag or variable that they rely on, and name it. Before, a renamed role made them leave out work without a message.
  - bundle, preflight - find Cilium's Envoy image with Kubespray 2.32, which has renamed its variables.
  - plan - with Kubespray 2.32, applies a setting of the container runtime by tags instead of a full run.
  - plan - no longer prints "Not reviewed" for the tasks that are new in Kubespray 2.32.
