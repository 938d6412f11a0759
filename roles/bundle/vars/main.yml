# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
_bundle_own: "{{ role_path | dirname | dirname | realpath }}"
# An absolute path, because some modules run in a different working directory than the command.
_bundle_dir: "{{ bundle_dir | expanduser | realpath }}"
