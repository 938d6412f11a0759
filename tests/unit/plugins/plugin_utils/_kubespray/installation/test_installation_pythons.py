# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import shutil
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.collection import Kubespray
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import pythons
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation.core_pythons import (
    CORE_PYTHONS,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation.pythons import (
    Python,
)
from packaging.specifiers import SpecifierSet

V2_31 = SpecifierSet(">=2.18.0,<2.19.0")
DEBIAN_12 = Python("/usr/bin/python3", (3, 11, 2), True)
PYENV = [
    Python(f"/home/me/.pyenv/versions/3.{minor}.0/bin/python3", (3, minor, 0), True)
    for minor in (9, 10, 12, 13, 14)
]


@pytest.mark.parametrize(
    ("window", "wanted"),
    [
        # The range starts at a patch release of 2.17.
        (">=2.17.3,<2.18.0", (10, 12)),
        (">=2.18.0,<2.19.0", (11, 13)),
        (">=2.19,<2.20", (11, 13)),
        (">=2.17.3,<2.20", (10, 13)),
        # An unknown ansible-core gets the minimum Python of the newest known one, and no upper bound.
        (">=2.30,<2.31", (13, None)),
    ],
)
def test_supported_python_versions_are_derived_from_the_ansible_core_version_range(
    window: str, wanted: tuple[int, int | None]
) -> None:
    assert pythons.bounds(SpecifierSet(window)) == wanted


def test_table_of_supported_pythons_skips_no_ansible_core_minor_version() -> None:
    assert list(CORE_PYTHONS) == [f"2.{minor}" for minor in range(17, 17 + len(CORE_PYTHONS))]


def test_system_python_is_preferred_over_pyenv_versions() -> None:
    assert pythons.choose([*PYENV, DEBIAN_12], V2_31) is DEBIAN_12


def test_newest_supported_python_is_chosen_if_there_is_no_system_python() -> None:
    chosen = pythons.choose(PYENV, V2_31)
    assert chosen is not None
    assert chosen.text == "3.13.0"


@pytest.mark.parametrize(
    "found",
    [
        [],
        [Python("/usr/bin/python3", (3, 9, 2), True)],
        [Python("/usr/bin/python3", (3, 14, 0), True)],
        [Python("/usr/bin/python3", (3, 11, 2), False)],
    ],
    ids=["none", "too old", "too new", "without venv"],
)
def test_unsuitable_pythons_are_not_chosen(found: list[Python]) -> None:
    assert pythons.choose(found, V2_31) is None


def test_error_lists_the_required_and_the_found_pythons(monkeypatch: pytest.MonkeyPatch) -> None:
    found = [Python("/usr/bin/python3", (3, 11, 2), False), PYENV[0]]
    monkeypatch.setattr(pythons, "on_this_machine", lambda _path: found)
    with pytest.raises(pythons.MissingError) as caught:
        pythons.wanted(kubespray(">=2.18,<2.19"), "", "")
    assert caught.value.why.endswith(
        "runs on Python 3.11 to 3.13 with venv; found 3.9.0 (/home/me/.pyenv/versions/3.9.0/bin/python3), "
        "3.11.2 (/usr/bin/python3, without venv)."
    )


def test_ansible_core_newer_than_any_known_release_has_no_maximum_python_version(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(pythons, "on_this_machine", lambda _path: [])
    with pytest.raises(pythons.MissingError, match=r"Python 3\.13 or later with venv; found none"):
        pythons.wanted(kubespray(">=2.30"), "", "")


@pytest.mark.parametrize(
    ("link", "target", "expected"),
    [
        ("bin/python3", "../Cellar/3.12.1/bin/python3.12", "Cellar/3.12.1/bin/python3.12"),
        ("bin/python3", "../opt/bin/python3.12", "opt/bin/python3.12"),
        ("opt/python3", "../3.12.1/bin/python3.12", "Cellar/3.12.1/bin/python3.12"),
    ],
    ids=["file link", "directory link is kept", "target above a directory link"],
)
def test_linked_python_is_replaced_by_its_target(
    tmp_path: Path, link: str, target: str, expected: str
) -> None:
    program = tmp_path / "Cellar/3.12.1/bin/python3.12"
    program.parent.mkdir(parents=True)
    program.write_text(
        """#!/bin/sh\necho '{"path": "'"$0"'", "version": [3, 12, 1], "venv": true}'\n"""
    )
    program.chmod(0o755)
    (tmp_path / "bin").mkdir()
    (tmp_path / "opt").symlink_to("Cellar/3.12.1")
    (tmp_path / link).symlink_to(target)
    assert pythons.probe(str(tmp_path / link)) == Python(str(tmp_path / expected), (3, 12, 1), True)


def test_python_discovery_finds_the_base_interpreter_of_the_running_venv() -> None:
    found = pythons.on_this_machine("/no/such/folder")
    assert sys.version_info[:3] in [python.version for python in found]
    for python in found:
        assert not (Path(python.path).parent.parent / "pyvenv.cfg").exists()


def test_discovery_skips_duplicate_and_broken_interpreters(tmp_path: Path) -> None:
    (tmp_path / "python3").symlink_to(sys.executable)
    (tmp_path / "python3.11").write_text("#!/bin/sh\nexit 127\n")
    (tmp_path / "python3.11").chmod(0o755)
    (tmp_path / "python3.12").write_text("not executable")
    found = [python.path for python in pythons.on_this_machine(str(tmp_path))]
    assert len(found) == len({Path(path).resolve() for path in found})
    assert not [path for path in found if path.startswith(str(tmp_path / "python3."))]


def fake_python(folder: Path, code: str = "pass") -> Path:
    """Create a Python wrapper that runs `code` first and reports itself as a base interpreter, not a venv."""
    program = folder / "python3.12"
    code = f"import sys; {code}; sys._base_executable = '{program}'; exec(sys.argv[3])"
    program.write_text(f'#!/bin/sh\nexec {sys.executable} -c "{code}" "$@"\n')
    program.chmod(0o755)
    return program


def test_discovery_honours_pyenv_root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "versions" / "3.12.1" / "bin").mkdir(parents=True)
    program = fake_python(tmp_path / "versions" / "3.12.1" / "bin")
    monkeypatch.setenv("PYENV_ROOT", str(tmp_path))
    assert str(program) in [each.path for each in pythons.on_this_machine("")]


@pytest.mark.parametrize(
    "unusual",
    [
        "sys.implementation.name = 'pypy'",
        "import sysconfig; sysconfig.get_config_var = {'Py_GIL_DISABLED': 1}.get",
    ],
    ids=["PyPy", "free-threaded"],
)
def test_pypy_or_free_threaded_python_is_used_only_if_given_explicitly(
    unusual: str, tmp_path: Path
) -> None:
    program = fake_python(tmp_path, unusual)
    assert str(program) not in [each.path for each in pythons.on_this_machine(str(tmp_path))]
    named = pythons.probe(str(program))
    assert named is not None
    assert (named.path, named.usual) == (str(program), False)


def test_python_that_reports_no_build_details_is_treated_as_standard_cpython(
    tmp_path: Path,
) -> None:
    program = tmp_path / "python3"
    program.write_text(
        """#!/bin/sh\necho '{"path": "/p", "version": [3, 12, 1], "venv": true}'\n"""
    )
    program.chmod(0o755)
    assert pythons.probe(str(program)) == Python("/p", (3, 12, 1), True, usual=True)


def kubespray(window: str) -> Kubespray:
    return Kubespray(Path("/kubespray"), "9.9.9", SpecifierSet(window))


def test_requested_python_is_rejected_if_unsupported(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pythons, "probe", lambda path: Python(path, (3, 9, 2), True))
    monkeypatch.setattr(shutil, "which", {"uv": "/usr/bin/uv"}.get)
    with pytest.raises(pythons.PythonError) as caught:
        pythons.wanted(kubespray(">=2.18,<2.19"), "/opt/python3", "")
    assert str(caught.value) == (
        "Kubespray 9.9.9 requires ansible-core >=2.18,<2.19, which runs on Python 3.11 to 3.13 with venv; "
        "found 3.9.2 (/opt/python3). "
        "Install a supported Python, then run the playbook again.\nWith uv, "
        "run on the control node:\n  uv python install 3.13"
    )


def test_requested_python_is_used_if_supported(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pythons, "probe", lambda path: Python(path, (3, 12, 1), True))
    assert pythons.wanted(kubespray(">=2.18,<2.19"), "/opt/python3", "").text == "3.12.1"


def test_kubespray_too_old_for_this_collection_is_rejected() -> None:
    with pytest.raises(pythons.PythonError) as caught:
        pythons.wanted(kubespray(">=2.16.4,<2.17.0"), "", "")
    assert str(caught.value) == (
        "Kubespray 9.9.9 requires ansible-core >=2.16.4,<2.17.0; this collection runs on 2.17 and later. "
        "Choose a newer Kubespray, such as v2.32.0."
    )


def test_table_of_supported_pythons_starts_at_the_minimum_ansible_core_version() -> None:
    runtime = Path(pythons.__file__).parents[4] / "meta" / "runtime.yml"
    lowest = yaml.safe_load(runtime.read_text())["requires_ansible"]
    assert lowest.startswith(f">={next(iter(CORE_PYTHONS))}.")
