# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nox sessions. `nox -l` lists them, and marks with a star those that `make test` runs."""

from __future__ import annotations

import os
import runpy
import shutil
import sys
from collections.abc import Callable, Sequence
from functools import wraps
from pathlib import Path

import antsibull_nox
import nox

sys.path.insert(0, str(Path(__file__).resolve().parent / "tests" / "sessions"))
import _not_run
from _ansible_test import drop_ansible_tests_scratch, get_pip_without_the_web
from _environment import (
    COLLECTIONS,
    ROOT,
    ansible_environment,
    installed_kubespray,
    kubespray_releases,
    this_collection_alone,
)

REQUIREMENTS = Path("tests") / "requirements"
# The constraints files that tests/lock.py writes.
LOCKS = ROOT / os.environ.get("K8N_LOCKS", REQUIREMENTS / "locks")
# The tested Python versions of the control node. CORES maps each ansible-core to those that it supports.
PYTHONS = range(11, 14)
CORES = {
    core: [f"3.{minor}" for minor in PYTHONS if low <= minor <= high]
    for core, (low, high) in runpy.run_path(
        str(ROOT / "plugins/plugin_utils/_kubespray/installation/core_pythons.py")
    )["CORE_PYTHONS"].items()
}
HOST_PYTHONS = ["3.8", "3.9", "3.10"]
# Maps each directory in ~/.ansible/kubespray to its kubespray_version, which is a tag, a branch or NAME@COMMIT.
KUBESPRAYS = {
    version.partition("@")[0]: version
    for version in (*kubespray_releases().SUPPORTED.values(), "master")
}


def pyenv() -> Path:
    """Return pyenv's root directory. Derive it from the pyenv command, which may be outside this user's HOME."""
    command = shutil.which("pyenv")
    return Path(command).resolve().parents[1] if command else Path.home() / ".pyenv"


# antsibull-nox needs ansible-galaxy from .venv. Add pyenv's Pythons too; a session whose Python is missing is skipped.
os.environ["PATH"] = os.pathsep.join(
    [
        str(ROOT / ".venv" / "bin"),
        os.environ["PATH"],
        *(str(path) for path in sorted(pyenv().glob("versions/3*/bin"))),
    ]
)
# Most installed files are never imported, so let Python compile and cache byte code on import instead of pip.
os.environ["PIP_COMPILE"] = "no"
os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
nox.options.error_on_missing_interpreters = False
# Reuse the venvs. pip still updates the packages whose pins have changed.
nox.options.reuse_venv = "yes"
_not_run.print_at_exit()

WANTED_CORE = kubespray_releases().DEFAULT_CORE
# The last ansible-core with the old template engine, which has its own patches.
OLD_CORE = "2.18"
NEWEST_CORE = list(CORES)[-1]
THIS_PYTHON = f"{sys.version_info.major}.{sys.version_info.minor}"
WITHOUT_HOSTS = [
    # First the sessions that fail most often. Then the longest, so that no core is idle at the end.
    "lint",
    "types",
    "sanity-source",
    f"units(python='{THIS_PYTHON}', core='{WANTED_CORE}')",
    # The README's `pip install ansible-core` installs the newest release.
    "units-newest",
    "units-old-engine",
    # The oldest Python of the hosts. The sessions above cover newer ones, and `make test-all` those in between.
    f"units-host-{HOST_PYTHONS[0]}",
    "ansible-lint",
    "build-import-check",
    "docs-site",
    "docs-check",
    "license-check",
    "extra-checks",
]
# The binaries come first, because some unit tests run etcd.
# Sessions with hosts run one at a time: after Ctrl-C, nox kills a parallel session before it has removed its lab.
nox.options.sessions = ["e2e-place", "without-hosts", "molecule", "integration", "demo"]
NO_KUBESPRAY = (
    "Kubespray is not on this machine and could not be fetched. From a git checkout of it: "
    "K8N_KUBESPRAY_CHECKOUT=/path/to/kubespray make test"
)


def add_sanity(name: str, core: str, scope: str, *options: str) -> None:
    antsibull_nox.add_ansible_test_session(
        name=f"sanity-{name}",
        description=f"ansible-test sanity on ansible-core {core}: {scope}",
        # An internal action has no module that would only document it.
        ansible_test_params=[
            "sanity",
            *options,
            "--skip-test=action-plugin-docs",
            "--color=no",
            "--requirements",
        ],
        default=False,
        ansible_core_version=core,
        ansible_core_source="pypi",
        callback_before=get_pip_without_the_web,
        callback_after=drop_ansible_tests_scratch,
    )


def install(session: nox.Session, requirements: str, *more: str, lock: str = "default") -> None:
    """Install a file of tests/requirements, with the locked versions."""
    session.install(
        "-q",
        "-c",
        str(LOCKS / f"{lock}.txt"),
        "-r",
        str(REQUIREMENTS / f"{requirements}.txt"),
        *more,
    )


def locked(run: Callable[[nox.Session], None]) -> Callable[[nox.Session], None]:
    """Apply the lock to a session of antsibull-nox, which runs pip itself."""

    @wraps(run)
    def with_lock(session: nox.Session) -> None:
        lock = session.name if session.name == "build-import-check" else "default"
        # A URL, because pip splits the variable at spaces.
        session.env["PIP_CONSTRAINT"] = (LOCKS / f"{lock}.txt").as_uri()
        run(session)

    return with_lock


antsibull_nox.load_antsibull_nox_toml()
# The tests are not shipped, and ruff and yamllint already check them. The slow pylint is left to `make test-all`.
add_sanity(
    "source",
    WANTED_CORE,
    "the source alone, without pylint",
    "--exclude=tests/",
    "--skip-test=pylint",
    *(
        f"--target-python={python}"
        for python in (HOST_PYTHONS[0], THIS_PYTHON)
        if shutil.which(f"python{python}")
    ),
)
for registered in nox.registry.get().values():
    registered.func = locked(registered.func)
# These come after the loop above, because the lock has only one ansible-core.
for core in CORES:
    add_sanity(core, core, "all files and Python versions", "--venv")


@nox.session(name="without-hosts", venv_backend="none")
def without_hosts(session: nox.Session) -> None:
    """Lint, types, docs, build, units and sanity, three at a time, because most of them use only one core."""
    session.run(
        sys.executable, "-m", "nox", "--parallel", "3", "--allow-parallel", "-s", *WITHOUT_HOSTS,
        external=True,
    )  # fmt: skip


@nox.session
def types(session: nox.Session) -> None:
    """mypy on the source, as configured in pyproject.toml."""
    install(session, "lint")
    this_collection_alone()
    session.run("mypy")


@nox.session(name="docs-site")
def docs_site(session: nox.Session) -> None:
    """Build the documentation site offline in .cache/docs-site/html. A broken link fails the build."""
    install(session, "docs-site")
    source, site = ROOT / ".cache" / "docs-site" / "source", ROOT / ".cache" / "docs-site" / "html"
    shutil.rmtree(source.parent, ignore_errors=True)
    source.mkdir(parents=True, mode=0o700)  # antsibull-docs refuses a folder that others may read
    shutil.copy(ROOT / "docs/docsite/site/index.rst", source)
    listed = session.run(
        "git", "ls-files", "--cached", "--others", "--exclude-standard", "*.md", "docs/images",
        external=True, silent=True,
    )  # fmt: skip
    for page in str(listed).split():
        (source / page).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / page, source / page)
    environment = {**ansible_environment(), "K8N_REPOSITORY": str(ROOT)}
    session.run(
        "antsibull-docs", "collection", "--use-current", "--fail-on-error", "--dest-dir", str(source),
        "k8n.cluster", env=environment,
    )  # fmt: skip
    session.run(
        "sphinx-build", "-q", "-W", "--keep-going", "-c", "docs/docsite/site", str(source), str(site),
        env=environment,
    )  # fmt: skip
    session.log(f"the site is {site}/index.html")


@nox.session(name="ansible-lint")
def ansible_lint(session: nox.Session) -> None:
    """ansible-lint, including the playbooks that import Kubespray."""
    install(session, "ansible-lint")
    # The syntax check of a file that imports Kubespray fails if Kubespray is missing.
    left_out = [] if installed_kubespray() else importing_kubespray(session)
    if left_out:
        _not_run.note(f"ansible-lint of {', '.join(left_out)}: {NO_KUBESPRAY}")
    session.run(
        "ansible-lint", "--offline", "--strict", *(f"--exclude={path}" for path in left_out),
        *session.posargs, env=ansible_environment(),
    )  # fmt: skip


def importing_kubespray(session: nox.Session) -> list[str]:
    listed = session.run(
        "git", "grep", "-l", r"kubernetes_sigs\.kubespray\.", "--", "*.yml",
        external=True, silent=True,
    )  # fmt: skip
    return str(listed).split()


@nox.session(default=False)
@nox.parametrize(
    "python,core", [(python, core) for core, pythons in CORES.items() for python in pythons]
)
def units(session: nox.Session, core: str) -> None:
    """All unit tests on one ansible-core."""
    run_units(session, core)


@nox.session(name="units-newest", python=CORES[NEWEST_CORE][-1], default=False)
def units_newest(session: nox.Session) -> None:
    """The syntax check and the playbooks that need no host, on the newest ansible-core."""
    run_units(session, NEWEST_CORE, "-m", "quick")


@nox.session(name="units-old-engine", default=False)
def units_old_engine(session: nox.Session) -> None:
    """The tests of our patches of ansible-core, and of through_proxy, on the template engine before 2.19."""
    tests = ("plugin_utils/_patches", "action/test_through_proxy.py")
    run_units(session, OLD_CORE, tests=[f"tests/unit/plugins/{each}" for each in tests])


def run_units(
    session: nox.Session, core: str, *options: str, tests: Sequence[str] = ("tests/unit",)
) -> None:
    install(session, "units", "ansible-core", lock=f"units-{core}")
    report = ROOT / ".cache" / f"units-{core}.xml"
    report.unlink(missing_ok=True)
    try:
        run_pytest(session, *tests, f"--junit-xml={report}", *options)
    finally:
        _not_run.note_skipped(report)


# Use venv, because virtualenv no longer supports Python 3.8.
@nox.session(name="units-host", python=HOST_PYTHONS, venv_backend="venv", default=False)
def units_host(session: nox.Session) -> None:
    """Unit tests of module_utils on the older Python versions of hosts, without Ansible."""
    install(session, "units-host", lock="units-host")
    run_pytest(session, "tests/unit/plugins/module_utils")


def chosen(session: nox.Session, tests: str) -> list[str]:
    """Return the arguments after `--`, preceded by the path `tests` unless they select tests within it."""
    named = any(word.startswith(tests) for word in session.posargs)
    return [*([] if named else [tests]), *session.posargs]


def run_pytest(session: nox.Session, tests: str, *options: str) -> None:
    session.run(
        "python", "-m", "pytest", "-q", "-p", "no:cacheprovider", "-n", "auto",
        # The slow playbook tests are adjacent, so without work stealing one worker would get all of them.
        "--dist", "worksteal", *options, *chosen(session, tests),
        env={
            "PYTHONPATH": str(this_collection_alone()),
            # With ansible-core 2.19 and later, a recent cryptography prints this warning in every Ansible command.
            "PYTHONWARNINGS": "ignore:DSA is deprecated",
        },
    )  # fmt: skip


@nox.session(default=False)
# `make test-all` uses a fixed seed, so that a new failure comes from the change and not from new inputs.
@nox.parametrize(
    "bound",
    [nox.param(("--seconds", "60", "--seed", "1"), id="minute"), nox.param((), id="all")],
)
def fuzz(session: nox.Session, bound: tuple[str, ...]) -> None:
    """Fuzz the code that reads input from hosts, peers, files and users: 100,000 inputs, or one minute."""
    install(session, "units", "ansible-core")
    session.run(
        "python",
        "tests/fuzz/run.py",
        *bound,
        *session.posargs,
        env={"PYTHONPATH": str(COLLECTIONS)},
    )


@nox.session(default=False)
def mutants(session: nox.Session) -> None:
    """Mutation tests: the unit tests must catch 19 of 20 mutants. `-- 7 12` runs only those two."""
    install(session, "units", "ansible-core")
    session.run("python", "tests/mutants/run.py", *session.posargs)


@nox.session(venv_backend="none", default=False)
def molecule(session: nox.Session) -> None:
    """The prepare role on lab hosts, with its defaults. The other scenarios are `-- firewall alternative`."""
    for scenario in session.posargs or ("default",):
        session.run(
            str(ROOT / ".venv/bin/molecule"), "test", "-s", scenario,
            env=ansible_environment(), external=True,
        )  # fmt: skip


@nox.session(venv_backend="none", default=False)
def integration(session: nox.Session) -> None:
    """This collection's and Kubespray's playbooks on lab hosts; three files at a time, each with its own labs."""
    report = ROOT / ".cache" / "integration.xml"
    report.unlink(missing_ok=True)
    try:
        run_integration(
            session, str(ROOT / ".venv/bin/python"), {}, f"--junit-xml={report}", "-m", "not slow"
        )
    finally:
        _not_run.note_skipped(report)


@nox.session(name="integration-core", default=False)
@nox.parametrize("python,core", [(pythons[0], core) for core, pythons in CORES.items()])
def integration_core(session: nox.Session, core: str) -> None:
    """Integration tests on another ansible-core, except those that need Kubespray, which accepts only one version."""
    pins = (REQUIREMENTS / "controller.txt").read_text(encoding="utf-8").splitlines()
    others = [pin for pin in pins if not pin.startswith(("#", "ansible==", "molecule"))]
    # The package ansible 11 has ansible-core 2.18, and so on.
    session.install("-q", f"ansible=={int(core.split('.')[1]) - 7}.*", *others)
    run_integration(session, "python", {"ANSIBLE_COLLECTIONS_PATH": str(this_collection_alone())})


def run_integration(session: nox.Session, python: str, env: dict[str, str], *options: str) -> None:
    session.run(
        python, "-m", "pytest", "-p", "no:cacheprovider", "-n", "3", "--dist", "loadfile", "--durations=15",
        *options, *chosen(session, "tests/integration"), env={**ansible_environment(), **env}, external=True,
    )  # fmt: skip


@nox.session(venv_backend="none", default=False)
def e2e(session: nox.Session) -> None:
    """Air-gapped end-to-end tests with the real Kubespray; see tests/e2e/README.md. Writes .cache/e2e.md."""
    try:
        run_e2e(session, "tests/e2e")
    finally:
        # Write the measurements even if a test failed, because the others took hours.
        session.run(str(ROOT / ".venv/bin/python"), "tests/e2e/_measured.py", external=True)


@nox.session(name="e2e-place", venv_backend="none", default=False)
def e2e_place(session: nox.Session) -> None:
    """Build the air-gapped mirror's binaries and images unless they are cached. The tests also do this on demand."""
    if missing := lacks_for_e2e():
        session.skip(missing)
    session.run(
        str(ROOT / ".venv/bin/python"), "-u", "tests/e2e/_place.py",
        env=ansible_environment(), external=True,
    )  # fmt: skip


@nox.session(name="e2e-one", venv_backend="none", default=False)
def e2e_one(session: nox.Session) -> None:
    """Deploy a cluster on one host, the shortest end-to-end test; skipped if Kubespray or Go is missing."""
    deploy(session, "tests/e2e/test_one_host.py")


@nox.session(venv_backend="none", default=False)
def demo(session: nox.Session) -> None:
    """Run the demo and check the resulting cluster; skipped if Kubespray or Go is missing."""
    deploy(session, "tests/e2e/test_demo.py")


def deploy(session: nox.Session, tests: str) -> None:
    if missing := lacks_for_e2e():
        _not_run.note(f"No cluster was deployed: {missing}")
        session.skip(missing)
    run_e2e(session, tests)


@nox.session(venv_backend="none", default=False)
def vm(session: nox.Session) -> None:
    """Preflight, prepare, firewalls and reboots on an emulated Debian VM."""
    if not installed_kubespray():
        session.error(NO_KUBESPRAY)
    python = str(ROOT / ".venv/bin/python")
    lab = (python, "tests/lab/vm.py")
    try:
        session.run(*lab, "up", external=True)
        session.run(
            *lab, "run", python, "-m", "pytest", "-v", "-p", "no:cacheprovider", *chosen(session, "tests/vm"),
            env=ansible_environment(), external=True,
        )  # fmt: skip
    finally:
        session.run(*lab, "down", external=True)


def lacks_for_e2e() -> str | None:
    """Return what this machine lacks to deploy a cluster and how to install it, or None."""
    if not installed_kubespray():
        return NO_KUBESPRAY
    missing: str | None = runpy.run_path("tests/e2e/_programs.py")["missing_toolchain"]()
    return missing


def run_e2e(session: nox.Session, tests: str) -> None:
    session.run(
        str(ROOT / ".venv/bin/python"), "-m", "pytest", "-p", "no:cacheprovider", "--durations=10",
        *chosen(session, tests), env=ansible_environment(), external=True,
    )  # fmt: skip


def with_kubespray(session: nox.Session, kubespray: str) -> dict[str, str]:
    """Install that Kubespray release's requirements, and return an environment in which Ansible finds it.

    Skips the session if the release is not in ~/.ansible/kubespray/VERSION.
    """
    collections = Path.home() / ".ansible" / "kubespray" / kubespray
    installed = collections / "ansible_collections" / "kubernetes_sigs" / "kubespray"
    if not installed.is_dir():
        session.skip(
            f"Kubespray {kubespray} is not in {collections}; see nox -l for how to install it"
        )
    session.install("-q", "-r", str(installed / "requirements.txt"), "pytest", "pyyaml")
    environment = ansible_environment()
    # This release comes first, because tests/setup.sh installs the default Kubespray in COLLECTIONS.
    environment["ANSIBLE_COLLECTIONS_PATH"] = f"{collections}{os.pathsep}{COLLECTIONS}"
    return environment


@nox.session(default=False)
@nox.parametrize("kubespray", list(KUBESPRAYS))
def gates(session: nox.Session, kubespray: str) -> None:
    """Compare the audit with real runs of each Kubespray's assertions; prints a table of checks and versions.

    Install a version for it with: ansible-galaxy collection install --no-deps
    -p ~/.ansible/kubespray/VERSION git+https://github.com/kubernetes-sigs/kubespray.git,VERSION
    """
    environment = with_kubespray(session, kubespray)
    session.run(
        "python", "-m", "pytest", "-p", "no:cacheprovider", "tests/integration/test_gates.py", *session.posargs,
        env={**environment, "K8N_GATES": "all"},
    )  # fmt: skip


@nox.session(name="gates-of-many", venv_backend="none", default=False)
def gates_of_many(session: nox.Session) -> None:
    """Run Kubespray's assertions on ip_list inventories of up to 200 hosts; five minutes on two cores."""
    session.run(
        str(ROOT / ".venv/bin/python"), "-m", "pytest", "-p", "no:cacheprovider",
        "tests/integration/test_inventories.py", *session.posargs,
        env={**ansible_environment(), "K8N_GATES": "all"}, external=True,
    )  # fmt: skip


@nox.session(name="e2e-online", default=False)
@nox.parametrize("kubespray", list(KUBESPRAYS))
def e2e_online(session: nox.Session, kubespray: str) -> None:
    """Deploy and reset on machines with internet access; see tests/e2e/README.md. Fetches a missing Kubespray."""
    collections = Path.home() / ".ansible" / "kubespray" / kubespray
    if not collections.is_dir():
        commit = KUBESPRAYS[kubespray].rpartition("@")[2]
        session.run(
            str(ROOT / ".venv/bin/ansible-galaxy"), "collection", "install", "--no-deps", "-p", str(collections),
            f"git+https://github.com/kubernetes-sigs/kubespray.git,{commit}", external=True,
        )  # fmt: skip
    environment = with_kubespray(session, kubespray)
    session.run(
        "python", "-m", "pytest", "-p", "no:cacheprovider", "tests/e2e/online.py", *session.posargs,
        env=environment,
    )  # fmt: skip


@nox.session(venv_backend="none", default=False)
@nox.parametrize("kubespray", list(KUBESPRAYS))
def controller(session: nox.Session, kubespray: str) -> None:
    """Run the controller role with each Kubespray and each local Python; prints a table of the results.

    Needs Kubespray's repository: `make setup` fetches it, or takes it from K8N_KUBESPRAY_CHECKOUT.
    """
    session.run(
        str(ROOT / ".venv/bin/python"), "-m", "pytest", "-p", "no:cacheprovider", "-s",
        "tests/integration/test_controller_matrix.py", *session.posargs,
        env={**ansible_environment(), "K8N_CONTROLLER": KUBESPRAYS[kubespray]}, external=True,
    )  # fmt: skip


@nox.session(name="execution-environment", default=False)
def execution_environment(session: nox.Session) -> None:
    """Build the Debian image for ansible-navigator and ansible-runner, and deploy one host from inside it."""
    session.install("-q", "-r", str(REQUIREMENTS / "execution-environment.txt"))
    session.run(
        # .venv comes first: the test lists Kubespray's downloads with the ansible-core that Kubespray requires.
        "env", f"PATH={os.environ['PATH']}{os.pathsep}{session.bin}",
        "python", "-m", "pytest", "-p", "no:cacheprovider",
        *chosen(session, "tests/integration/test_execution_environment.py"),
        env={**ansible_environment(), "K8N_EXECUTION_ENVIRONMENT": "yes"}, external=True,
    )  # fmt: skip


@nox.session(venv_backend="none", default=False)
def bench(session: nox.Session) -> None:
    """Benchmarks: changes (the default), upgrade, playbooks, runners, checks or many."""
    many = "kubespray/bench.py many many-far --rounds 1"
    suites = {
        "changes": ["kubespray/changes.py"],
        "upgrade": ["kubespray/upgrade.py"],
        "playbooks": ["kubespray/playbooks.py"],
        "runners": ["kubespray/runners.py"],
        "checks": [
            "ip_list.py",
            "audit.py",
            "progress.py",
            "preflight.py",
            "batches.py",
            "verify.py",
            "growth.py",
        ],
        "many": [
            "control_node/bench.py",
            f"{many} --only bde",
            f"{many} --only bd --release v2.31.0",
        ],
    }
    names = session.posargs or ["changes"]
    if unknown := [name for name in names if name not in suites]:
        session.error(f"Unknown benchmark {unknown[0]}; expected one of {', '.join(suites)}.")
    for command in (each for name in names for each in suites[name]):
        session.run(
            str(ROOT / ".venv/bin/python"), *f"tests/bench/{command}".split(),
            env=ansible_environment(), external=True,
        )  # fmt: skip
