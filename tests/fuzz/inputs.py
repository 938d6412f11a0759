# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fuzzing inputs: random JSON and YAML values, and mutations of valid samples."""

from __future__ import annotations

import datetime
import pickle
import zlib
from collections.abc import Callable
from random import Random
from typing import Any

from hypothesis import strategies as st

# Strings that are known to cause trouble: escapes, line breaks, templates, bidi controls, odd numbers, shell commands.
NASTY = [
    "", " ", "\n", "\x1b[2J\x1b]0;OWNED\x07", "a\nb", "a\r\nb\x0bc\x85d\u2028e", "\u202egnp.exe", "\ud800", "\x00",
    "{{ 7 * 7 }}", "{% raw %}", "${HOME}", "$(id)", "`id`", "'; id; '", "../../etc/passwd", "/", "//", "/dev/zero",
    "~root", "-rf", "--", "%s%n", "fe80::1%\n203.0.113.66 x", "10.1.1.1\n", "010.1.1.1", "::ffff:10.1.1.1",
    "10.0.0.0/8",
    "::/0",
    "10.1.1.1-10.255.255.255", "nan", "inf", "-1", "1e999", "9" * 400, "2026-13-01", "0x" + "f" * 2000, "True", "null",
    "</script><script>alert(1)</script>", "]]>", "&a", "*a", "!!python/object/apply:os.system [id]", "x" * 5000,
    "https://S3CRET@h/x", "http://u:S3CRET@p:1", "٣", "ﬁ", "İ", "K8N", "a=b c='d", '"',
]  # fmt: skip
texts = st.sampled_from(NASTY) | st.text(max_size=30)
_NUMBERS = [
    0,
    1,
    -1,
    2**31,
    2**63,
    -(2**63),
    10**30,
    65535,
    65536,
    0.1,
    -0.0,
    1e300,
    float("nan"),
    float("inf"),
]
_LETTERS = [*"abz019 .:/-_=,%@{}[]\\\"'\n\t", "\x1b", "\u202e", "\ud800", "\U00018d09", "é", "\x00"]


def deep(levels: int = 3000) -> Any:
    """Return lists nested more deeply than Python's recursion limit."""
    value: Any = []
    for _level in range(levels):
        value = [value]
    return value


def bomb() -> Any:
    """Return the expansion of a small YAML alias bomb: 9 ** 40 strings."""
    value: Any = "x"
    for _level in range(40):
        value = [value] * 9
    return value


def _value(random: Random, is_yaml: bool, depth: int = 0) -> Any:
    """Return a random JSON value. If `is_yaml` is true, it may also be a type that only YAML can produce.

    This uses `random`, because that is faster than a Hypothesis strategy.
    """
    kind = random.randrange(12 if depth < 3 else 8)
    if kind < 4:
        return random.choice(NASTY)
    if kind == 4:
        return "".join(random.choices(_LETTERS, k=random.randrange(30)))
    if kind == 5:
        return random.choice(_NUMBERS)
    if kind == 6:
        return random.choice([None, True, False])
    if kind == 7 and is_yaml:
        return random.choice(_OF_YAML)()
    if kind < 10:
        return [_value(random, is_yaml, depth + 1) for _number in range(random.randrange(4))]
    return {
        random.choice(NASTY): _value(random, is_yaml, depth + 1)
        for _number in range(random.randrange(4))
    }


# Values that only YAML can produce. Python can parse the huge integer from hex, but refuses to print it.
_OF_YAML: list[Callable[[], Any]] = [
    lambda: datetime.date(1, 1, 1), lambda: datetime.datetime(2026, 1, 1), lambda: b"\xff", lambda: {"a"},
    lambda: 1 << 20000, lambda: {1: 2, None: 3}, deep, bomb,
]  # fmt: skip


class Batch(list[Any]):
    """A list of several fuzz inputs that Hypothesis treats as one example.

    Generating an example costs more than running most targets, so batches save time.
    """

    def __repr__(self) -> str:
        return f"{len(self)} inputs"

    def _repr_pretty_(self, printer: Any, _cycle: bool) -> None:
        """Keep Hypothesis from printing the fully expanded lists. run.py reports the failing input itself."""
        printer.text(repr(self))


_BATCH = 20


def altered(sample: Any, is_yaml: bool = False, most: int = 4) -> st.SearchStrategy[Batch]:
    """Return a strategy for batches of copies of `sample`, each with up to `most` values replaced, removed or added."""
    packed = pickle.dumps(sample)

    def batch(seed: int) -> Batch:
        random = Random(seed)
        return Batch(_altered(packed, random, is_yaml, most) for _number in range(_BATCH))

    return st.integers(0, 2**63).map(batch)


def each(strategy: st.SearchStrategy[Any], call: Callable[[Any], Any]) -> st.SearchStrategy[Any]:
    """Map `call` over each input of a strategy, including those in batches."""
    return strategy.map(
        lambda value: Batch(map(call, value)) if isinstance(value, Batch) else call(value)
    )


def _altered(packed: bytes, random: Random, is_yaml: bool, most: int) -> Any:
    made = [pickle.loads(packed)]
    for _change in range(random.randint(0, most)):
        place: Any = made
        key: Any = 0
        while isinstance(place[key], (dict, list)) and place[key] and random.randrange(5):
            place = place[key]
            key = random.choice(list(place) if isinstance(place, dict) else range(len(place)))
        how = random.randrange(10)
        if how == 0 and place is not made:
            del place[key]
        elif how == 1 and isinstance(place[key], dict):
            place[key][random.choice(NASTY)] = _value(random, is_yaml)
        elif how == 1 and isinstance(place[key], list):
            place[key].append(_value(random, is_yaml))
        else:
            place[key] = _value(random, is_yaml)
    return made[0]


def text_of(
    strategy: st.SearchStrategy[Any], written: Callable[[Any], str]
) -> st.SearchStrategy[Any]:
    """Return a strategy for texts: each value is serialized by `written`, then often truncated or given extra text."""
    return each(strategy, lambda value: _damaged(written(value)))


def _damaged(text: str) -> str:
    random = Random(zlib.crc32(text.encode("utf-8", "surrogatepass")))
    if random.randrange(3) == 0:
        return text
    cut, more = random.randrange(10**6), random.choice(NASTY)
    place = cut % (len(text) + 1)
    return text[:place] + (more if cut % 2 else "") + (text[place:] if cut % 3 else "")
