# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the execution environment as documented, and run preflight and deploy in it.

Run with `nox -s execution-environment`.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
import yaml
from conftest import NO_WAY_OUT, ROOT, Ran, run

sys.path += [str(ROOT / "tests" / "lab"), str(ROOT / "tests" / "e2e")]

import _place
import _programs
from _guests import debian, podman

pytestmark = pytest.mark.skipif(
    "K8N_EXECUTION_ENVIRONMENT" not in os.environ,
    reason="slow: run it with nox -s execution-environment",
)
DEFINITION = ROOT / "extensions/execution_environment/execution-environment.yml"
MANUAL = (ROOT / "docs/automation.md").read_text()
PAGE = MANUAL.partition("\n## Execution environment\n")[2].partition("\n## ")[0]
NAVIGATOR, SETTINGS, VARIABLES = re.findall(r"^```yaml\n(.+?)^```", PAGE, re.M | re.S)
IMAGE = "localhost/k8n-ee"
BASE = "localhost/k8n-ee-base"
LAB = """\
name: ee
kubernetes: true
hosts:
  - {name: n1, address: 10.98.1.11}
"""
GATEWAY = "10.98.1.1"


def as_here(folder: Path, repository: Path) -> str:
    """Return build options that mount this machine's apt, pip and git sources without adding them to the image."""
    pip: dict[str, str] = {}
    for line in run("pip", "config", "list").output.splitlines():
        name, value = line.split("=", 1)
        # Keep the first value of each option: pip lists values from the environment first, and they take precedence.
        pip.setdefault(name.rpartition(".")[2], value.strip("'"))
    if "cert" in pip:
        shutil.copy(pip["cert"], folder / "ca.crt")
        pip["cert"] = "/run/here/ca.crt"
    kubespray = yaml.safe_load(DEFINITION.read_text())["dependencies"]["galaxy"]["collections"][1]
    files = {
        "/etc/apt/apt.conf.d/99here": run("apt-config", "dump", "Acquire").output,
        "/etc/pip.conf": "\n".join(["[global]", *(f"{name} = {pip[name]}" for name in pip)]),
        "/etc/gitconfig": f'[safe]\ndirectory = *\n[url "/run/kubespray"]\ninsteadOf = {kubespray["name"]}\n',
    }
    mounts = {"/run/here": folder, "/run/kubespray": repository}
    for path, text in files.items():
        mounts[path] = folder / Path(path).name
        mounts[path].write_text(text)
    volumes = [f"--volume={source}:{path}:ro" for path, source in mounts.items()]
    return " ".join(["--network=host", *volumes])


@pytest.fixture(scope="module")
def lab(boot: Callable[[str], Path]) -> Path:
    return boot(LAB)


@pytest.fixture(scope="module")
def environment(lab: Path) -> dict[str, str]:
    """The environment variables that podman needs on this machine, as detected by the lab."""
    conf = lab.parent / "containers.conf"
    # Create /dev/mqueue, which containers that share the machine's IPC namespace need and a minimal kernel lacks.
    Path("/dev/mqueue").mkdir(exist_ok=True)
    return {"CONTAINERS_CONF": str(conf)} if conf.is_file() else {}


@pytest.fixture(scope="module")
def image(
    environment: dict[str, str], repository: Path, tmp_path_factory: pytest.TempPathFactory
) -> str:
    folder = tmp_path_factory.mktemp("build")
    base = BASE if podman("images", "-q", BASE) else debian("trixie", BASE)
    ran = run(
        "ansible-builder", "build", "-v3", "-f", str(DEFINITION), "-t", IMAGE, "--container-runtime", "podman",
        "--build-arg", f"EE_BASE_IMAGE={base}", "--extra-build-cli-args", as_here(folder, repository),
        cwd=folder, env=environment,
    )  # fmt: skip
    assert ran.code == 0, ran.output[-5000:]
    return IMAGE


@pytest.fixture(scope="module")
def prod(
    image: str,
    lab: Path,
    environment: dict[str, str],
    repository: Path,
    tmp_path_factory: pytest.TempPathFactory,
) -> Path:
    """A cluster directory created by `init` inside the execution environment."""
    folder = tmp_path_factory.mktemp("ee") / "prod"
    folder.mkdir()
    (folder / "ansible-navigator.yml").write_text(NAVIGATOR)
    variables = {
        "k8n_dir": ".",
        "k8n_nodes": ["n1,10.98.1.11"],
        "k8n_kubespray_source": str(repository),
        "k8n_trust_host_keys": True,
    }
    ran = navigator(
        folder, environment, "k8n.cluster.init", "-e", json.dumps(variables),
        "--execution-environment-volume-mounts", f"{repository}:{repository}:ro",
    )  # fmt: skip
    assert ran.code == 0, ran.output
    (folder / "group_vars/all/lab.yml").write_text((lab / "vars.yml").read_text() + NO_WAY_OUT)
    return folder


def navigator(folder: Path, environment: dict[str, str], playbook: str, *options: str) -> Ran:
    # Unset the ANSIBLE_* variables of the test run, which ansible-navigator would pass into the container.
    without = [f"--unset={name}" for name in os.environ if name.startswith("ANSIBLE_")]
    # Use the host network, because the lab hosts are not reachable from podman's own networks.
    return run(
        "env", *without, "ansible-navigator", "run", playbook, "--container-options=--network=host", *options,
        cwd=folder, env=environment,
    )  # fmt: skip


def runner(prod: Path, lab: Path, environment: dict[str, str], folder: Path, *options: str) -> Ran:
    settings = yaml.safe_load(SETTINGS.replace("/home/me/prod", str(prod)))
    settings["container_options"].append("--network=host")
    (folder / "env").mkdir()
    (folder / "env/settings").write_text(json.dumps(settings))
    (folder / "env/envvars").write_text(VARIABLES)
    shutil.copy(lab / "id_ed25519", folder / "env/ssh_key")
    (folder / "inventory").symlink_to(prod)
    return run("ansible-runner", "run", str(folder), *options, env=environment)


def findings(prod: Path) -> object:
    """Return the findings of the last preflight, and delete its report."""
    report = json.loads((prod / "reports/preflight.json").read_text())
    shutil.rmtree(prod / "reports")
    return report["findings"]


def test_preflight_runs_with_ansible_navigator(
    prod: Path, lab: Path, environment: dict[str, str]
) -> None:
    ran = navigator(
        prod, environment, "k8n.cluster.preflight", "--private-key", str(lab / "id_ed25519")
    )
    assert ran.code == 0, ran.output
    assert findings(prod) == [], ran.output


def test_preflight_runs_with_ansible_runner(
    prod: Path, lab: Path, environment: dict[str, str], tmp_path: Path
) -> None:
    ran = runner(prod, lab, environment, tmp_path, "-p", "k8n.cluster.preflight")
    assert ran.code == 0, ran.output
    assert findings(prod) == [], ran.output


@pytest.fixture(scope="module")
def served(prod: Path, kubespray: Path) -> Iterator[Path]:
    """The cluster directory `prod`, set up to download from the offline mirror of tests/e2e, which is started here."""
    if missing := _programs.missing_toolchain():
        pytest.skip(missing)
    place = _place.make(print)
    # Letting the kubelet pull the images saves a minute.
    files = {**place.group_vars(GATEWAY), "z-pull.yml": "download_container: false\n"}
    for name, text in files.items():
        (prod / "group_vars/k8s_cluster" / name).write_text(text)
    with place.serve(GATEWAY):
        yield prod


def assert_ready(ran: Ran) -> None:
    assert ran.code == 0, ran.output[-5000:]
    assert "VERIFY: 1 of 1 host without findings." in ran.output
    assert re.search(r"n1 +Ready +control-plane ", ran.output)


def test_ansible_navigator_deploys_a_ready_node_from_the_execution_environment(
    served: Path, lab: Path, environment: dict[str, str]
) -> None:
    key = str(lab / "id_ed25519")
    assert_ready(navigator(served, environment, "site.yml", "-b", "--private-key", key))


def test_ansible_runner_redeploys_the_cluster_from_the_execution_environment(
    served: Path, lab: Path, environment: dict[str, str], tmp_path: Path
) -> None:
    assert_ready(runner(served, lab, environment, tmp_path, "-p", "site.yml", "--cmdline=-b"))
