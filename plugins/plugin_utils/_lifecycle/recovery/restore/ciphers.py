# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Test whether a key decrypts the start of a value that an API server has encrypted.

Kubespray names every key "key", so the name stored in the value does not identify the key. This code is never used to
protect data.
"""

from __future__ import annotations

import struct
from collections.abc import Sequence

# The leading bytes of Protobuf, JSON and CBOR objects as the API server stores them.
_MAGIC = (b"k8s\0", b'{"ap', b'{"ki', b"\xd9\xd9\xf7")
_CONSTANTS = struct.unpack("<4I", b"expand 32-byte k")
_COLUMNS = ((0, 4, 8, 12), (5, 9, 13, 1), (10, 14, 2, 6), (15, 3, 7, 11))
_ROWS = ((0, 1, 2, 3), (5, 6, 7, 4), (10, 11, 8, 9), (15, 12, 13, 14))
_WORD = 2**32


def decrypts(provider: str, key: bytes, start: str) -> bool:
    """Return whether `key` decrypts a stored value. `start` is the hex-encoded data after the value's prefix."""
    try:
        return _plaintext(provider, key, bytes.fromhex(start)).startswith(_MAGIC)
    except (ValueError, struct.error):
        return False


def _plaintext(provider: str, key: bytes, data: bytes) -> bytes:
    # Imported here: ansible-core requires cryptography, but ansible-test imports this file without it.
    from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes

    if provider == "aescbc":
        return Cipher(algorithms.AES(key), modes.CBC(data[:16])).decryptor().update(data[16:])
    if provider == "aesgcm":
        return Cipher(algorithms.AES(key), modes.GCM(data[:12])).decryptor().update(data[12:])
    # secretbox uses XSalsa20, which no installed library provides, so decrypt the first four bytes by hand. They use
    # bytes 32 to 35 of the key stream, because the first 32 are the key for the authentication tag.
    mixed = _rounds(_state(struct.unpack("<8I", key), data[:16]))
    state = _state([mixed[each] for each in (0, 5, 10, 15, 6, 7, 8, 9)], data[16:24] + bytes(8))
    (word,) = struct.unpack("<I", data[40:44])
    return struct.pack("<I", word ^ ((_rounds(state)[8] + state[8]) % _WORD))


def _state(key: Sequence[int], nonce: bytes) -> list[int]:
    first, second, third, fourth = _CONSTANTS
    return [first, *key[:4], second, *struct.unpack("<4I", nonce), third, *key[4:], fourth]


def _rounds(state: Sequence[int]) -> list[int]:
    words = [*state]
    for quarter in (_COLUMNS + _ROWS) * 10:
        for step, bits in enumerate((7, 9, 13, 18)):
            total = (words[quarter[step]] + words[quarter[step - 1]]) % _WORD
            words[quarter[(step + 1) % 4]] ^= (total << bits) % _WORD | total >> (32 - bits)
    return words
