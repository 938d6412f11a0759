---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
breaking_changes:
  - ip_list, init and up - refuse a list that may keep or drop a host by mistake. That is a line that starts with ``;``
    or a spreadsheet error, a remark after an address, a status such as ``decommissioned``, and for a new cluster a
    role column that contradicts ``control_plane``. Correct the line that the error names.
  - ip_list - refuses a string ``nodes`` that is only ``ip,access_ip``, a key that occurs twice, and a node named
    ``bastion``. Write the entry as a list item, merge the keys, or use the option ``bastion``.
  - preflight - blocks a word other than a boolean in a boolean variable of Kubespray, such as ``flase``. Write ``true``
    or ``false``.
bugfixes:
  - ip_list - names the cause for a section heading, a numbered list, a typographic dash in a range, and an inventory
    file that is not UTF-8.
  - preflight - reports any string in a boolean variable, such as ``flase`` or ``"off"``.
