# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The patterns for names that suggest a secret. The state files depend on them: a change makes values look changed."""

from __future__ import annotations

import re

# For masking known values, where a false match damages other text.
STRICT = re.compile(
    r"pass(word|wd|phrase|\b|_)|pwd|secret|token|credential|private|api_?key|_key\b|\bkey\b|vault|authorization$",
    re.IGNORECASE,
)
# For deciding whether to show a value, where a false match only hides it.
BROAD = re.compile(
    rf"{STRICT.pattern}|(?<!_in_ssl_)key(?!cloak)|psk|bgppeers|webhook\w*_url|"
    r"auth(?:\b|_?[\"=:])|authorization\b(?!-)|bearer |basic |-----BEGIN|\w:\S+@",
    re.IGNORECASE,
)
# The entries of a host's files whose values hosts.json leaves out. The path of a key file must be compared.
NOT_RECORDED = re.compile(
    r"\.auth\.|env\.value$|passw|secret|credential|identitytoken|(?<![a-z])token$|authorization$|header\.",
    re.IGNORECASE,
)
# A part of a regular expression, for the end of a name that its value follows directly in a log.
BEFORE_A_VALUE = (
    r"pass(?:word|wd|phrase)?|pwd|secret|token|credentials?|auth|psk|key-data|"
    r"(?:api|private|access|secret|certificate|encryption|encrypt)[_-]?key"
)
