# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation of Kubespray's directory options, whose specs are in module_utils/_arguments."""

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
    """Doc fragments for the directory options.

    PROGRAMS documents bin_dir, LOGIN adds kube_config_dir, and DOCUMENTATION adds kube_cert_dir as well.
    """

    # These constants have type annotations because ansible-test's yamllint expects an unannotated one to be a string
    # literal.
    DOCUMENTATION: str = f"{_BIN}{_CONFIG}{_CERTIFICATES}"
    PROGRAMS: str = _BIN
    LOGIN: str = f"{_BIN}{_CONFIG}"
