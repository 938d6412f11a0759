# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - preflight, verify - the new check ``state_unreadable`` blocks if a state file is damaged or from a newer release.
bugfixes:
  - A stored file that is newer, truncated or merge-conflicted stops the run and is no longer replaced. ``adopt``
    replaces a damaged state file and keeps a copy.
  - controller - unknown keys in ``release.json`` are ignored.
  - verify - git takes the state files in directories made by an earlier ``init``, or the run prints a warning.
  - snapshot, reset, bundle_serve - ``ansible_become`` in the inventory no longer applies to files written beside it.
