# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where Kubespray has put things on a host; module_utils/_arguments has the same options."""

from __future__ import annotations

_BIN = r"""
options:
  bin_dir:
    description: The directory for binaries (Kubespray's C(bin_dir)).
    type: path
    default: /usr/local/bin
"""
_CONFIG = r"""
  kube_config_dir:
    description: The Kubernetes configuration directory (Kubespray's C(kube_config_dir)).
    type: path
    default: /etc/kubernetes
"""
_CERTIFICATES = r"""
  kube_cert_dir:
    description: The Kubernetes certificate directory (Kubespray's C(kube_cert_dir)).
    type: path
    default: /etc/kubernetes/ssl
"""


class ModuleDocFragment:
    """All of them; the programs; and what a login at the API needs."""

    # Annotated, because ansible-test's yamllint takes any other assignment here for a literal.
    DOCUMENTATION: str = f"{_BIN}{_CONFIG}{_CERTIFICATES}"
    PROGRAMS: str = _BIN
    LOGIN: str = f"{_BIN}{_CONFIG}"
