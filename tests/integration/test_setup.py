# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test how tests/setup.sh installs Kubespray on a new machine, and the summary of skipped tests."""

from __future__ import annotations

import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest
from conftest import KUBESPRAY, ROOT, Ran, run

VERSION = "v2.31.0"
HINT = (
    "setup: Tests that need it will be skipped. To use a local git checkout: "
    "K8N_KUBESPRAY_CHECKOUT=/path/to/it make setup\n"
)


@pytest.fixture
def machine(tmp_path: Path) -> Path:
    """A directory that simulates a new machine: a minimal checkout of this collection, a venv, and an empty HOME."""
    version = "plugins/plugin_utils/_kubespray/collection.py"
    requirements = ("tests/requirements/controller.txt", "tests/requirements/locks/default.txt")
    for name in ("tests/setup.sh", "tests/venv.sh", *requirements, version):
        (tmp_path / "k8n" / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, tmp_path / "k8n" / name)
    # A fake checkout cannot have the commit of the default release.
    (tmp_path / "k8n" / version).write_text(f'DEFAULT_VERSION = "branch@{VERSION}"\n')
    (tmp_path / "k8n" / ".venv").symlink_to(ROOT / ".venv")
    (tmp_path / "home").mkdir()
    return tmp_path


@pytest.fixture
def checkout(tmp_path: Path) -> Callable[[str, str], Path]:
    """A function that creates a tagged git checkout of a minimal fake Kubespray."""

    def make(name: str, tag: str) -> Path:
        folder = tmp_path / name
        folder.mkdir(parents=True)
        (folder / "README.md").write_text(name)
        (folder / "galaxy.yml").write_text(
            "{namespace: kubernetes_sigs, name: kubespray, version: 2.31.0, readme: README.md, authors: [me]}"
        )
        git = ("git", "-C", str(folder), "-c", "user.name=me", "-c", "user.email=me@localhost")
        for words in (("init", "-q"), ("add", "."), ("commit", "-qm", name), ("tag", tag)):
            subprocess.run([*git, *words], check=True)
        return folder

    return make


def setup(machine: Path, web: str = "/nowhere", **environment: str) -> Ran:
    """Run tests/setup.sh, with Kubespray's GitHub URL redirected to the directory `web`."""
    return run(
        "tests/setup.sh", cwd=machine / "k8n",
        env={
            "HOME": str(machine / "home"),
            "K8N_KUBESPRAY_CHECKOUT": "",
            "GIT_CONFIG_COUNT": "1",
            "GIT_CONFIG_KEY_0": f"url.{web}.insteadOf",
            "GIT_CONFIG_VALUE_0": "https://github.com/kubernetes-sigs/kubespray.git",
            **environment,
        },
    )  # fmt: skip


def found(machine: Path) -> tuple[str, Path]:
    """Return the name of the fake checkout that was installed, and the target of .cache/kubespray.git."""
    cache = machine / "k8n" / ".cache"
    readme = cache / "collections" / KUBESPRAY / "README.md"
    return readme.read_text(), (cache / "kubespray.git").resolve()


def test_kubespray_is_installed_from_k8n_kubespray_checkout(
    machine: Path, checkout: Callable[[str, str], Path]
) -> None:
    mine, other = checkout("mine", VERSION), checkout("other", VERSION)
    first = setup(machine, K8N_KUBESPRAY_CHECKOUT=str(mine))
    assert first == Ran(0, f"setup: installing Kubespray {VERSION} from {mine}\n")
    assert found(machine) == ("mine", mine)
    # A later run without K8N_KUBESPRAY_CHECKOUT keeps using the same checkout.
    assert setup(machine) == Ran(0, "")
    assert found(machine) == ("mine", mine)
    # Naming another checkout changes the .cache/kubespray.git link, but does not reinstall the Kubespray collection.
    assert setup(machine, K8N_KUBESPRAY_CHECKOUT=str(other)) == Ran(0, "")
    assert found(machine) == ("mine", other)


def test_invalid_k8n_kubespray_checkout_is_rejected(
    machine: Path, checkout: Callable[[str, str], Path]
) -> None:
    old = checkout("old", "v2.26.0")
    wanted = f"expected a git checkout of Kubespray that has {VERSION}."
    ran = setup(machine, K8N_KUBESPRAY_CHECKOUT=str(old))
    assert ran.code == 1
    assert f"setup: K8N_KUBESPRAY_CHECKOUT is '{old}', {wanted}" in ran.output
    ran = setup(machine, K8N_KUBESPRAY_CHECKOUT="/nowhere")
    assert ran.code == 1
    assert (
        f"setup: K8N_KUBESPRAY_CHECKOUT is '/nowhere', {wanted} fatal: cannot change to '/nowhere'"
        in ran.output
    )
    assert not (machine / "k8n" / ".cache" / "kubespray.git").exists()


def test_setup_installs_kubespray_from_a_git_repository_in_the_home_directory(
    machine: Path, checkout: Callable[[str, str], Path]
) -> None:
    mine = checkout("home/.ansible/kubespray/git", VERSION)
    assert setup(machine).code == 0
    assert found(machine) == ("home/.ansible/kubespray/git", mine)


def test_setup_fetches_kubespray_from_github_if_there_is_no_local_copy(
    machine: Path, checkout: Callable[[str, str], Path]
) -> None:
    ran = setup(machine, web=str(checkout("web", VERSION)))
    assert ran.code == 0, ran.output
    assert found(machine) == ("web", machine / "k8n" / ".cache" / "kubespray.git")
    # A later run must work without the remote repository, from the clone in .cache.
    shutil.rmtree(machine / "web")
    assert setup(machine) == Ran(0, "")


def test_failed_kubespray_fetch_prints_a_working_hint_to_use_a_local_checkout(
    machine: Path, checkout: Callable[[str, str], Path]
) -> None:
    ran = setup(machine)
    assert ran.code == 0
    assert "\nsetup: Kubespray's repository could not be fetched: " in ran.output
    assert ran.output.endswith(HINT)
    # Follow the printed hint, which is to set K8N_KUBESPRAY_CHECKOUT to a local checkout.
    mine = checkout("mine", VERSION)
    assert setup(machine, K8N_KUBESPRAY_CHECKOUT=str(mine)).code == 0
    assert found(machine) == ("mine", mine)


def test_new_default_release_replaces_the_installed_one(machine, checkout):
    assert setup(machine, K8N_KUBESPRAY_CHECKOUT=str(checkout("old", VERSION))).code == 0
    source = machine / "k8n/plugins/plugin_utils/_kubespray/collection.py"
    source.write_text('DEFAULT_VERSION = "v2.32.0"\n')
    new = checkout("new", "v2.32.0")
    assert setup(machine, K8N_KUBESPRAY_CHECKOUT=str(new)).code == 0
    assert found(machine) == ("new", new)


# A noxfile whose session `outer` starts a second nox for the session with the skipped tests, as `make test` does.
NOXFILE = """\
import sys
from pathlib import Path
import nox
sys.path.insert(0, {sessions!r})
import _not_run
_not_run.print_at_exit()

@nox.session(venv_backend="none")
def outer(session):
    session.run(sys.executable, "-m", "nox", "--parallel", "2", "--allow-parallel", "-s", "inner", "quiet")

@nox.session(venv_backend="none")
def inner(session):
    _not_run.note_skipped(Path("integration.xml"))

@nox.session(venv_backend="none")
def quiet(session):
    pass
"""


def nox_output(folder: Path) -> str:
    (folder / "noxfile.py").write_text(NOXFILE.format(sessions=str(ROOT / "tests" / "sessions")))
    # Unset K8N_NOT_RUN, so that the skips are not added to the summary of the nox that runs this test.
    ran = run("env", "-u", "K8N_NOT_RUN", sys.executable, "-m", "nox", "-s", "outer", cwd=folder)
    assert ran.code == 0, ran.output
    return ran.output


def test_nox_summary_lists_skipped_tests_with_their_reasons(tmp_path: Path) -> None:
    (tmp_path / "test_it.py").write_text(
        "import pytest\n"
        "@pytest.mark.parametrize('number', range(3))\n"
        "def test_one(number):\n    pytest.skip('no such thing. To get it: make it')\n"
        "def test_two():\n    pytest.skip('slow')\n"
        "def test_three():\n    pass\n"
    )
    report = tmp_path / "integration.xml"
    pytest_of_it = (
        sys.executable,
        "-m",
        "pytest",
        "-p",
        "no:cacheprovider",
        f"--junit-xml={report}",
    )
    assert run(*pytest_of_it, "test_it.py", cwd=tmp_path).code == 0
    before, _title, last_lines = nox_output(tmp_path).partition("\nNOT RUN:\n")
    assert "Session outer was successful" in before
    assert last_lines == (
        "- 1 of integration: slow\n- 3 of integration: no such thing. To get it: make it\n"
        "Skipped tests: 4\n"
    )


def test_nox_prints_no_summary_of_skipped_tests_without_a_junit_report(tmp_path: Path) -> None:
    assert "NOT RUN" not in nox_output(tmp_path)
