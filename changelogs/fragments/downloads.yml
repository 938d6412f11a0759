---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - preflight - add the checks ``proxy_invalid``, ``checksum_missing``, ``image_reference_invalid`` and
    ``registry_plain_http``. Registry certificates, Helm repositories and apt and dnf repositories are checked too.
  - bundle - check skopeo, curl and pinned versions first (``validate_only``), and name what a bundle cannot contain.
bugfixes:
  - preflight - follow ``https_proxy_cert_file``, ``download_delegate``, and each runtime's mirrors and ``no_proxy``
    rules. Use anonymous registry tokens, accept image digests, and retry after HTTP 429.
  - bundle - include the images and archives that Cilium, add-ons and kubeadm-managed etcd fetch by themselves.
