# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Types and constants for HTTP probes."""

from __future__ import annotations

from typing import Callable, NamedTuple


class Answer(NamedTuple):
    """The result of an HTTP request. `status` is None if no server was reached, and `error` gives the reason."""

    status: int | None
    error: str | None


RATE_LIMITED = 429
# Part of OpenSSL's error for an unknown CA, a wrong host name or an expired certificate.
UNTRUSTED = "CERTIFICATE_VERIFY_FAILED"

Ask = Callable[[str, str], Answer]
