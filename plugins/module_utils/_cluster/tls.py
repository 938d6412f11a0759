# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build TLS contexts that accept the same certificates as the Kubernetes components do."""

from __future__ import annotations

import base64
import ssl

# OpenSSL's X509_V_FLAG_PARTIAL_CHAIN, which Python names from 3.10 on.
_PARTIAL_CHAIN = 0x80000


def trusting(bundle: str | None, file: str | None = None) -> ssl.SSLContext:
    """Return a context that trusts `bundle` (PEM in base64), or else `file`, or else the system trust store.

    Each certificate is a trust anchor, even an intermediate CA. Raises OSError, ValueError.
    """
    context = ssl.create_default_context(
        cafile=None if bundle else file,
        cadata=base64.b64decode(bundle).decode("ascii", "replace") if bundle else None,
    )
    # Turn off the strict mode of newer Python versions, which rejects certificates that Go programs accept.
    context.verify_flags &= ~getattr(ssl, "VERIFY_X509_STRICT", 0)
    context.verify_flags |= _PARTIAL_CHAIN
    return context
