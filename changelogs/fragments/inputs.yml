---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - ip_list, init and up - ``FILE#A,B`` selects the columns or Terraform outputs of an address list.
  - A variable that closely resembles one of this collection gets a warning.
bugfixes:
  - ip_list, init and up - refuse a list in which a subnet, bastion, gateway or hypervisor would become a host, and
    stop after 20 errors.
  - preflight - blocks a become user other than root.
  - The fixes for a missing ping, a wrong ``access_ip`` and broken VXLAN checksum offload name those causes.
