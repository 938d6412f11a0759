# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import time
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import (
    MOST_DEPTH,
    OutsideError,
    bounded,
    check_file,
    printable,
    printable_lines,
    read_bytes,
    show,
)
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st


def bomb(kind: str = "list") -> Any:
    """Return the value of a YAML alias bomb: each level refers to the previous one nine times."""
    value: Any = "x"
    for _level in range(40):
        value = [value] * 9 if kind == "list" else {str(number): value for number in range(9)}
    return value


def endless() -> list[Any]:
    value: list[Any] = []
    value.append(value)
    return value


@settings(deadline=None, derandomize=True, suppress_health_check=[HealthCheck.too_slow])
@given(st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text() | st.binary() | st.dates(),
    lambda inner: st.lists(inner) | st.tuples(inner, inner) | st.dictionaries(st.text(), inner),
))  # fmt: skip
def test_value_quoted_in_a_message_equals_its_repr_if_short_and_is_truncated_if_long(
    value: Any,
) -> None:
    if value is None:
        assert show(value) == "nothing"
    elif len(written := repr(value).replace("None", "nothing")) < 60 and "nothing" not in written:
        assert show(value, 200).replace(",)", ")") == written.replace(",)", ")")
    assert len(show(value)) <= 63


@pytest.mark.parametrize(
    ("value", "shown"),
    [
        (bomb(), "[" * 40 + "'x', 'x', 'x', 'x', ..."),
        (endless(), "[" * 60 + "..."),
        (1 << 2000, "0x1" + "0" * 57 + "..."),
        ("x" * 10**7, "'" + "x" * 59 + "..."),
        (b"x" * 10**7, "b'" + "x" * 58 + "..."),
        ({"a": None, "b": {1}}, "{'a': None, 'b': {1}}"),
    ],
)
def test_huge_or_recursive_value_is_truncated_for_a_message_in_under_a_second(
    value: object, shown: str
) -> None:
    started = time.process_time()

    assert show(value) == shown

    assert time.process_time() - started < 1


def test_deeply_nested_value_is_truncated_at_the_depth_limit_when_quoted_in_a_message() -> None:
    shown = show(deep(100000), 5000)

    assert "..." in shown
    # The output is well below the length limit, which shows that the depth limit cut it.
    assert len(shown) < 5000


def test_vault_encrypted_value_is_never_decrypted_when_quoted_in_a_message() -> None:
    class AnsibleVaultEncryptedUnicode:
        """A stand-in for the class of ansible-core before 2.19, whose repr() reveals the secret."""

        def __repr__(self) -> str:
            return "'S3CRET'"

    secret = AnsibleVaultEncryptedUnicode()

    assert show([secret]) == "[a value that is encrypted with ansible-vault]"


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("ä plain text", "ä plain text"),
        ("title \x1b]0;OWNED\x07\x9b2J\u202e", "title ?]0;OWNED??2J?"),
        ("pl\u00e4in \u202e \r\n \udcff", "pl\u00e4in ? ?? ?"),
        ("\ud800\x00\n", "???"),
        ("x" * 3000, "x" * 2000),
        (None, "nothing"),
        (bomb(), "[" * 40),
    ],
)
def test_untrusted_text_is_truncated_and_its_control_characters_become_question_marks(
    text: object, shown: str
) -> None:
    assert printable(text).startswith(shown)
    assert printable(text).isprintable()
    assert len(printable(text)) <= 2003


@pytest.mark.parametrize("value", [None, 3, "x", [], {}, [["x"] * 100] * 100, {"a": {"b": [1]}}])
def test_ordinary_values_pass_the_size_and_nesting_limits(value: object) -> None:
    bounded(value)


def deep(levels: int) -> Any:
    value: Any = []
    for _level in range(levels):
        value = {"x": value}
    return value


@pytest.mark.parametrize(
    ("value", "text"),
    [
        (bomb(), "more than 1000000 values, after expanding YAML aliases (*NAME)"),
        (
            bomb("mapping"),
            "more than 1000000 values, after expanding YAML aliases (*NAME)",
        ),
        (endless(), "a list or mapping that contains itself (*NAME)"),
        (deep(MOST_DEPTH + 1), "more than 100 levels of nested lists and mappings"),
        (deep(100000), "more than 100 levels of nested lists and mappings"),
    ],
)
def test_huge_recursive_or_deeply_nested_values_are_rejected(value: object, text: str) -> None:
    with pytest.raises(OutsideError) as raised:
        bounded(value)

    assert str(raised.value) == text


def test_small_regular_file_is_read(tmp_path: Path) -> None:
    (tmp_path / "nodes").write_bytes(b"10.1.1.1\n")

    assert read_bytes(tmp_path / "nodes") == b"10.1.1.1\n"


def test_special_oversized_and_missing_files_are_rejected(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "pipe")
    (tmp_path / "zero").symlink_to("/dev/zero")
    for name in ("pipe", "zero"):
        with pytest.raises(OutsideError, match=r"^it is a device or a pipe, not a regular file$"):
            read_bytes(tmp_path / name)
    with (tmp_path / "large").open("wb") as file:
        file.truncate(1 << 40)
    with pytest.raises(OutsideError, match=r"^its size is 1048576 MiB, over the limit of 10 MiB$"):
        read_bytes(tmp_path / "large")
    with pytest.raises(IsADirectoryError, match="Is a directory"):
        check_file(tmp_path)
    with pytest.raises(FileNotFoundError):
        check_file(tmp_path / "none")


def test_multi_line_untrusted_text_retains_newlines_but_loses_other_control_characters() -> None:
    assert printable_lines("a\n  b\n" * 5000) == "a\n  b\n" * 5000
    assert printable_lines("a\n\x1b[2J\r\nb\t") == "a\n?[2J?\nb?"
