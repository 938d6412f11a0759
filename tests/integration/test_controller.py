# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the `controller` role for real: it must install from git and PyPI, work through a proxy, and be atomic."""

from __future__ import annotations

import base64
import os
import re
import shutil
import socket
import sys
import threading
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import quote, urlsplit

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from conftest import Ran, run
from controller_run import activated, changed, controller, tasks_of_kubespray

LOGIN = "me:s3cr/t"
BRANCH, COMMIT = collection.pinned(collection.DEFAULT_VERSION)
BEHIND_A_PROXY = bool(os.environ.get("https_proxy") or os.environ.get("HTTPS_PROXY"))


class Proxy(threading.Thread):
    """A forward proxy that requires credentials and records the hosts reached through it."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self.server = socket.create_server(("127.0.0.1", 0))
        self.reached: set[str] = set()
        self.url = f"http://{quote(LOGIN, safe=':')}@127.0.0.1:{self.server.getsockname()[1]}"

    def run(self) -> None:
        while True:
            try:
                client, _address = self.server.accept()
            except OSError:
                return  # the server socket was closed
            threading.Thread(target=self.serve, args=(client,), daemon=True).start()

    def serve(self, client: socket.socket) -> None:
        request = b""
        while b"\r\n\r\n" not in request:
            request += client.recv(4096)
        target = request.split()[1].decode()
        if base64.b64encode(LOGIN.encode()) not in request:
            client.sendall(b"HTTP/1.1 407 Proxy Authentication Required\r\n\r\n")
            client.close()
            return
        host, port = target.split(":")
        self.reached.add(host)
        with socket.create_connection((host, int(port))) as upstream:
            client.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
            back = threading.Thread(target=self.pipe, args=(upstream, client), daemon=True)
            back.start()
            self.pipe(client, upstream)
            back.join()
        client.close()

    @staticmethod
    def pipe(one: socket.socket, other: socket.socket) -> None:
        try:
            while data := one.recv(65536):
                other.sendall(data)
            other.shutdown(socket.SHUT_WR)
        except OSError:
            pass  # the peer closed the connection


@pytest.fixture(scope="module")
def proxy() -> Iterator[Proxy]:
    server = Proxy()
    server.start()
    yield server
    server.server.close()


def tree(directory: Path) -> dict[str, str]:
    """Snapshot a directory tree: each path with its link target or modification time."""
    return {
        str(path): os.readlink(path)
        if path.is_symlink()
        else str(path.is_dir() or path.stat().st_mtime_ns)
        for path in directory.rglob("*")
    }


@pytest.fixture(scope="module")
def prod(
    proxy: Proxy, repository: Path, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[tuple[Path, Ran]]:
    """A cluster directory with the default Kubespray and its dependencies, and the run that installed them."""
    directory = tmp_path_factory.mktemp("controller") / "my prod"
    ran = controller(
        directory, "-vvv",
        k8n_kubespray_source=str(repository),
        # If this machine is behind a proxy already, keep using that one.
        **({} if BEHIND_A_PROXY else {"controller_proxy": proxy.url}),
    )  # fmt: skip
    assert ran.code == 0, ran.output[-9000:]
    yield directory, ran
    # Delete the directory: it takes half a gigabyte, and pytest keeps the directories of its last three runs.
    shutil.rmtree(directory)


def test_controller_playbook_prints_the_command_to_source_the_activate_script(
    prod: tuple[Path, Ran],
) -> None:
    directory, ran = prod
    assert f"\n. '{directory}/activate'\n" in ran.output


def test_release_is_recorded_in_a_file_that_a_clone_installs_from(prod, repository, tmp_path):
    directory, _ran = prod
    core = activated(directory, "python -c 'import ansible.release as r; print(r.__version__)'")
    text = (directory / "kubespray.cfg").read_text()
    assert text.endswith(
        f"release = {BRANCH}@{COMMIT}\nsource = {repository}\nansible_core = {core}"
    )
    (tmp_path / "kubespray.cfg").write_text(text.replace(f"{BRANCH}@{COMMIT}", "v2.31.0"))
    ran = controller(tmp_path, "--check")
    assert (
        f"Kubespray v2.31.0 (tag, 1c9add489750) from {repository} will be installed" in ran.output
    )


def test_proxy_is_used_and_its_password_does_not_leak(prod: tuple[Path, Ran], proxy: Proxy) -> None:
    directory, ran = prod
    if BEHIND_A_PROXY:
        pytest.skip("this machine is behind a proxy itself, through which pip went")
    assert index_host() in proxy.reached
    # The proxy password must not be printed. The run used -vvv, so the output includes task results and command lines.
    assert "s3cr" not in ran.output
    for path in (directory / ".k8n").rglob("*.json"):
        if "site-packages" not in path.parts:
            assert "s3cr" not in path.read_text(encoding="utf-8", errors="replace")


def index_host() -> str:
    """Return the host of pip's configured package index, which `pip install --help` shows as the default."""
    said = run(sys.executable, "-m", "pip", "install", "--help")
    found = re.search(r"Python Package Index\s+\(default\s+(\S+?)\)", said.output)
    assert found, said.output
    host = urlsplit(found[1]).hostname
    assert host
    return host


def test_installation_byte_compiles_ansible_core_but_not_the_bundled_collections(
    prod: tuple[Path, Ran],
) -> None:
    (packages,) = (prod[0] / ".k8n/controller/current").glob("venv/lib/python*/site-packages")
    # No playbook run imports ansible.cli.pull, so its .pyc file shows that the installation compiled Ansible's code.
    assert list(packages.glob("ansible/cli/__pycache__/pull.*.pyc"))
    assert not list(packages.glob("ansible_collections/community/**/*.pyc"))


def test_second_run_of_the_controller_playbook_changes_nothing(prod: tuple[Path, Ran]) -> None:
    directory, _ran = prod
    before = tree(directory)
    # Omit the proxy and the repository this time. They only say where to download from, so that must not cause a
    # reinstall.
    again = controller(directory)
    assert changed(again) == 0
    assert "Install the packages" not in again.tasks()
    assert tree(directory) == before


@pytest.mark.parametrize("playbook", ["kubespray", "deploy"])
def test_installed_playbooks_pass_the_syntax_check_and_list_kubesprays_tasks(
    prod: tuple[Path, Ran], playbook: str
) -> None:
    directory, _ran = prod
    said = tasks_of_kubespray(directory, playbook)
    release = re.escape(str(directory / ".k8n" / "controller" / BRANCH))
    assert re.search(
        rf"^playbook: {release}-\w+/collections/ansible_collections/k8n/cluster/playbooks/",
        said,
        re.M,
    )


@pytest.mark.parametrize("shell", ["sh", "bash", "zsh"])
def test_activate_sets_the_shell_environment_and_deactivate_restores_it(
    prod: tuple[Path, Ran], shell: str
) -> None:
    if not shutil.which(shell):
        pytest.skip(f"{shell} is not installed: apt-get install {shell}")
    directory, _ran = prod
    (directory / "ansible.cfg").write_text("[defaults]\n")
    ara = directory / ".k8n" / "ara"
    ara.mkdir()
    said = activated(
        directory,
        "echo $ANSIBLE_CONFIG; echo $ARA_BASE_DIR; command -v ansible-playbook; echo $ANSIBLE_COLLECTIONS_PATH\n"
        f"echo \"$PS1\"; . '{directory}/activate'; deactivate\n"
        'echo "$PATH|$PS1|${ANSIBLE_CONFIG-none}|${ANSIBLE_COLLECTIONS_PATH-none}|${ARA_BASE_DIR-none}'
        '|${VIRTUAL_ENV-none}"',
        shell,
    )
    (directory / "ansible.cfg").unlink()
    ara.rmdir()
    release = (directory / ".k8n" / "controller" / "current").resolve()
    assert said.splitlines() == [
        str(directory / "ansible.cfg"),
        str(ara),
        str(release / "venv" / "bin" / "ansible-playbook"),
        str(release / "collections"),
        "(my prod) $ ",
        "/usr/bin:/bin|$ |none|none|none|none",
    ]


def test_activate_does_not_run_an_executable_named_deactivate(
    prod: tuple[Path, Ran], tmp_path: Path
) -> None:
    """`activate` must call `deactivate` only if that is a shell function.

    pyenv ships an executable of that name, and a script started from a venv inherits VIRTUAL_ENV but not the function.
    """
    directory, _ran = prod
    (tmp_path / "deactivate").write_text("#!/bin/sh\necho must be sourced; exit 1\n")
    (tmp_path / "deactivate").chmod(0o755)
    env = {"VIRTUAL_ENV": "/another/venv", "PATH": f"{tmp_path}:/usr/bin:/bin"}
    ran = run("sh", "-ec", '. ./activate; echo "$VIRTUAL_ENV"', cwd=directory, env=env)
    release = (directory / ".k8n" / "controller" / "current").resolve()
    assert ran == Ran(0, f"{release / 'venv'}\n")


def test_check_mode_shows_an_upgrade_without_changing_anything(
    prod: tuple[Path, Ran], repository: Path
) -> None:
    directory, _ran = prod
    before = tree(directory)
    ran = controller(
        directory, "--check", "--diff",
        kubespray_version="v2.30.0", k8n_kubespray_source=str(repository),
    )  # fmt: skip
    assert changed(ran) == 1
    assert re.search(r"^\+v2\.30\.0-[0-9a-f]{8}$", ran.output, re.M)
    assert re.search(r"^-current -> ", ran.output, re.M)
    assert re.search(r"^\+current -> v2\.30\.0-[0-9a-f]{8}$", ran.output, re.M)
    assert tree(directory) == before


@pytest.fixture
def small(tmp_path: Path) -> Path:
    """A minimal fake Kubespray that installs in seconds."""
    root = tmp_path / "small"
    for name, text in {
        "galaxy.yml": "{namespace: kubernetes_sigs, name: kubespray, version: 9.1.0, readme: README.md, authors: []}",
        "README.md": "small",
        "meta/runtime.yml": "requires_ansible: '>=2.18,<2.19'",
        "playbooks/ansible_version.yml": "[]",
        "requirements.txt": "ansible-core==2.18.19",
        "inventory/sample/inventory.ini": "",
        ".git/HEAD": "not a part of it",
    }.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return root


def test_failed_installation_leaves_the_directory_unchanged(
    prod: tuple[Path, Ran], small: Path, tmp_path: Path
) -> None:
    directory, _ran = prod
    (tmp_path / "wheels").mkdir()
    before = tree(directory)
    failed = controller(
        directory, kubespray_version=str(small), controller_wheelhouse=str(tmp_path / "wheels")
    )
    assert failed.code == 2
    assert "Nothing was changed: the incomplete installation was removed (" in failed.output
    assert 'It failed at the task \\"Install the packages\\"; see the error above.' in failed.output
    assert "No matching distribution found for ansible-core==2.18.19" in failed.output
    assert "Traceback" not in failed.output
    assert tree(directory) == before


def test_unsupported_kubespray_is_refused_before_anything_is_created(
    small: Path, tmp_path: Path
) -> None:
    new = tmp_path / "new"
    new.mkdir()
    (small / "meta" / "runtime.yml").write_text("requires_ansible: '>=2.16.4,<2.17.0'")
    failed = controller(new / "folder" / "prod", kubespray_version=str(small))
    assert failed.code == 2
    assert (
        "Kubespray 9.1.0 requires ansible-core >=2.16.4,<2.17.0; this collection runs on 2.17 and later."
        in failed.output
    )
    assert failed.tasks()[-1].endswith("Plan the Kubespray installation")
    assert list(new.iterdir()) == []


def current(directory: Path) -> str:
    return os.readlink(directory / ".k8n" / "controller" / "current")


@pytest.mark.slow
def test_kubespray_can_be_upgraded_in_the_same_directory_and_rolled_back_without_reinstalling(
    small: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    # Simulate a messy user environment: a half-installed collection, PIP_USER, and a required package that is already
    # on PYTHONPATH.
    broken = tmp_path / "theirs" / "ansible_collections" / "some" / "thing" / "MANIFEST.json"
    broken.parent.mkdir(parents=True)
    broken.write_text("{")
    paths = f"{os.environ['ANSIBLE_COLLECTIONS_PATH']}:{tmp_path / 'theirs'}"
    monkeypatch.setenv("ANSIBLE_COLLECTIONS_PATH", paths)
    monkeypatch.setenv("PIP_USER", "1")
    package = tmp_path / "packages" / "distlib-0.4.0.dist-info" / "METADATA"
    package.parent.mkdir(parents=True)
    package.write_text("Metadata-Version: 2.1\nName: distlib\nVersion: 0.4.0\n")
    monkeypatch.setenv("PYTHONPATH", f"{os.environ['PYTHONPATH']}:{tmp_path / 'packages'}")
    directory, home = tmp_path / "prod", tmp_path / "prod" / ".k8n" / "controller"
    old, new = str(small), str(tmp_path / "new")
    assert changed(controller(directory, kubespray_version=old)) > 0
    first = current(directory)
    assert first.startswith("9.1.0-")
    assert (home / first / "kubespray" / "inventory" / "sample" / "inventory.ini").is_file()
    assert not (home / first / "kubespray" / ".git").exists()

    shutil.copytree(small, new)
    (Path(new) / "galaxy.yml").write_text((small / "galaxy.yml").read_text().replace("9.1", "9.2"))
    # Create a partial installation, as a killed run would leave it.
    (home / "9.2.0-00000000" / "venv").mkdir(parents=True)
    # Upgrade from a shell that has activated the first release, and add ARA.
    said = activated(
        directory,
        "ansible-playbook k8n.cluster.controller -e k8n_dir=prod -e k8n_ara=true "
        f"-e kubespray_version={new}",
    )
    second = current(directory)
    assert f"It replaces {home / first}, which is kept for rollback" in said
    assert second.startswith("9.2.0-")
    assert sorted(path.name for path in home.iterdir()) == sorted([first, second, "current"])
    assert "kubernetes_sigs.kubespray 9.2.0" in re.sub(
        " +", " ", activated(directory, "ansible-galaxy collection list")
    )

    activated(directory, "python -c 'import ara, django'")

    back = controller(directory, kubespray_version=old)
    assert changed(back) == 2, "the link and kubespray.cfg"
    assert current(directory) == first
    assert "Create the virtual environment" not in back.tasks()
    assert changed(controller(directory)) == 0

    # kubespray_version=installed selects the Kubespray collection that Ansible currently finds.
    said = activated(
        directory,
        "ansible-playbook k8n.cluster.controller -e k8n_dir=copy -e kubespray_version=installed -C",
    )
    assert "Kubespray 9.1.0 (installed, " in said
    assert not (tmp_path / "copy").exists()


@pytest.mark.slow
def test_clone_installs_the_committed_ansible_core(small, tmp_path):
    (small / "requirements.txt").write_text("ansible-core~=2.18.0")
    directory = tmp_path / "prod"
    directory.mkdir(mode=0o700)
    text = "[kubespray]\nrelease = v9.1.0\ndirectory = ../small\nansible_core = 2.18.19\n"
    (directory / "kubespray.cfg").write_text(text)
    assert "Kubespray 9.1.0, ansible-core 2.18.19," in controller(directory).output
    assert (directory / "kubespray.cfg").read_text() == text


def test_all_input_errors_are_reported_at_once_and_nothing_is_created(
    tmp_path: Path, repository: Path
) -> None:
    ran = controller(
        tmp_path / "prod",
        kubespray_version="v2.31", k8n_kubespray_source=str(repository),
        controller_lock_file="nowhere.txt", controller_python="/no/python",
    )  # fmt: skip
    assert ran.code == 2
    assert (
        f"- controller_lock_file: {tmp_path}/nowhere.txt is not a file.\n"
        "- controller_python: /no/python is not a working Python 3.\n"
        f"- kubespray_version is 'v2.31', which is neither a tag nor a branch of {repository}. Did you mean v2.31.0?\n"
    ) in ran.output
    assert "Nothing was changed; 3 errors to fix, listed above." in ran.output
    assert list(tmp_path.iterdir()) == []
