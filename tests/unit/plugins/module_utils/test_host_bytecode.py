# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cache of bytecode on a host, with zipimport's own compiler."""

import zipimport

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils import _bytecode

SOURCE = b"def answer():\n    return 42\n"


def run(
    directory, source=SOURCE, path="/tmp/one.zip/a.py", compile_source=zipimport._compile_source
):
    names = {}
    exec(_bytecode.cached(str(directory), compile_source, path, source), names)
    return names["answer"]


def test_a_later_task_compiles_nothing_and_has_its_own_path_in_tracebacks(tmp_path):
    run(tmp_path)
    answer = run(tmp_path, path="/tmp/two.zip/a.py", compile_source=None)
    assert (answer(), answer.__code__.co_filename) == (42, "/tmp/two.zip/a.py")


def test_a_changed_source_of_the_same_name_and_size_is_compiled(tmp_path):
    run(tmp_path)
    assert run(tmp_path, SOURCE.replace(b"42", b"43"))() == 43


def test_another_python_does_not_use_the_entry(tmp_path, monkeypatch):
    run(tmp_path)
    monkeypatch.setattr(_bytecode, "MAGIC_NUMBER", b"next")
    run(tmp_path)
    assert len([*tmp_path.iterdir()]) == 2


@pytest.mark.parametrize("length", [0, 20])
def test_a_truncated_entry_is_replaced(tmp_path, length):
    run(tmp_path)
    (entry,) = tmp_path.iterdir()
    entry.write_bytes(entry.read_bytes()[:length])
    assert run(tmp_path)() == run(tmp_path, compile_source=None)() == 42


def test_a_directory_that_cannot_be_written_does_not_fail_the_module(tmp_path):
    assert run(tmp_path / "gone")() == 42


@pytest.mark.parametrize(("user", "entries"), [(0, 1), (1000, 0)])
def test_only_root_uses_the_directory(tmp_path, monkeypatch, user, entries):
    monkeypatch.setattr(zipimport, "_compile_source", zipimport._compile_source)
    monkeypatch.setattr(_bytecode, "CACHE", str(tmp_path))
    monkeypatch.setattr(_bytecode.os, "geteuid", lambda: user)
    _bytecode.enable()
    zipimport._compile_source("a.py", SOURCE)
    assert len([*tmp_path.iterdir()]) == entries
