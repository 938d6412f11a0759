# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the installed Kubespray collection, read its metadata, and build the commands that install it."""

from __future__ import annotations

import contextlib
import importlib.metadata
import importlib.util
import json
import re
import shlex
import sys
import sysconfig
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Command,
    Fix,
    on_control_node,
)

SAMPLE = Path("inventory") / "sample" / "group_vars"

# The import can fail only in ansible-test's import check, because ansible-core itself depends on packaging.
with contextlib.suppress(ImportError):
    from packaging.specifiers import InvalidSpecifier, SpecifierSet

COLLECTION = "kubernetes_sigs.kubespray"
# The variable that disables Kubespray's checks.
SWITCH = "ignore_assert_errors"
SOURCE = "https://github.com/kubernetes-sigs/kubespray.git"
# The kubespray_version of a new cluster. This commit fixes faults of v2.32.0 that no variable avoids; a tag replaces it
# when upstream has one. Requirements are always read from the installed Kubespray.
DEFAULT_VERSION = "release-2.32@dbaabc563a8eedea4d88e6715f0616592c2d41a7"
# The supported releases, oldest first: the version in galaxy.yml, and the kubespray_version that selects it.
SUPPORTED = {
    "2.30.0": "v2.30.0",
    "2.31.0": "v2.31.0",
    "2.32.0": "v2.32.0",
    "2.32.1": DEFAULT_VERSION,
}
# The tag that messages give as an example.
EXAMPLE = "v2.32.0"
# The ansible-core that DEFAULT_VERSION requires. Used in advice when no Kubespray is installed.
DEFAULT_CORE = "2.19"
# A tag or branch name, limited to characters that a shell does not interpret and git does not parse as an option.
REF = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_./+-]*")
# NAME@COMMIT: a tag or branch pinned to a full commit hash.
_PINNED = re.compile(r"(?P<name>.+)@(?P<commit>[0-9a-f]{40}(?:[0-9a-f]{24})?)")
_RELEASE = re.compile(r"(?:v|release-)([0-9]{1,3}\.[0-9]{1,3}(?:\.[0-9]{1,3})?)")
NOT_INSTALLED = f"Kubespray is not installed: the collection {COLLECTION} was not found in Ansible's collection paths."
# The command that installs Kubespray and its dependencies into a venv, regardless of the current Python.
IN_A_VENV = "ansible-playbook k8n.cluster.controller -e k8n_dir=NAME && . NAME/activate"
# Maps the variables in playbooks/ansible_version.yml to the comparison operators that the playbook uses.
_WINDOW_VARIABLES = {"minimal_ansible_version": ">=", "maximal_ansible_version": "<"}


class KubesprayError(Exception):
    """Kubespray is missing or unusable. The message includes the fix.

    If `installed`, the collection's path, is given, the message ends with the command to reinstall it. The attribute
    `why` has the cause alone, for callers that read a checkout, where reinstalling would not help.
    """

    def __init__(self, why: str, installed: Path | None = None) -> None:
        text = why
        if installed:
            text = Fix(f"{why} Reinstall Kubespray.", [installing(install_again(installed))])
        super().__init__(str(text))
        self.why = Fix(why).text


@dataclass(frozen=True)
class Kubespray:
    """An installed Kubespray collection."""

    path: Path
    version: str
    ansible_core: SpecifierSet

    @property
    def window(self) -> str:
        """The accepted ansible-core version range, lower bound first."""
        return ",".join(sorted({str(part) for part in self.ansible_core}, reverse=True))


def pinned(version: str) -> tuple[str, str]:
    """Split NAME@COMMIT into the tag or branch name and the commit. The commit is "" if none is given."""
    found = _PINNED.fullmatch(version)
    return (found["name"], found["commit"]) if found else (version, "")


def revision(version: str) -> str:
    """Return the git revision that a kubespray_version selects: the commit if it is pinned, otherwise the name."""
    name, commit = pinned(version)
    return commit or name


def selecting(number: str) -> str:
    """Return the kubespray_version of the release whose galaxy.yml has this version."""
    return SUPPORTED.get(number, f"v{number}")


def number_of(version: str) -> str:
    """Return the version in galaxy.yml that a kubespray_version has: "2.31" for a release branch, "" if unknown."""
    known = (number for number, each in SUPPORTED.items() if each == version)
    found = _RELEASE.fullmatch(pinned(version)[0])
    return next(known, found[1] if found else "")


def find(collection: str = COLLECTION) -> Path | None:
    """Return the directory that Ansible would load a collection from, or None. Does not load the collection."""
    try:
        spec = importlib.util.find_spec(f"ansible_collections.{collection}")
    except ModuleNotFoundError:
        return None
    locations = list(spec.submodule_search_locations or ()) if spec else []
    return Path(locations[0]) if locations else None


def read(path: Path) -> Kubespray:
    """Read Kubespray's version and ansible-core range. Raises KubesprayError that names the invalid file."""
    runtime = _yaml(path, "meta/runtime.yml")
    plays = _yaml(path, "playbooks/ansible_version.yml")
    parts = [str(runtime.get("requires_ansible") or "")] if isinstance(runtime, Mapping) else []
    for play in plays if isinstance(plays, list) else ():
        variables = play.get("vars") if isinstance(play, Mapping) else None
        for name, operator in _WINDOW_VARIABLES.items():
            bound = variables.get(name) if isinstance(variables, Mapping) else None
            parts += [f"{operator}{bound}"] if bound is not None else []
    try:
        window = SpecifierSet(",".join(part for part in parts if part))
    except InvalidSpecifier as exc:
        raise KubesprayError(
            f"{path}: cannot determine which ansible-core version Kubespray requires: {exc}.", path
        ) from exc
    if not len(window):
        raise KubesprayError(
            f"{path}: neither meta/runtime.yml nor playbooks/ansible_version.yml specifies which ansible-core version "
            "Kubespray requires.",
            path,
        )
    return Kubespray(path, str(metadata(path)["version"]), window)


def metadata(path: Path) -> Mapping[str, Any]:
    """Return the collection's metadata from MANIFEST.json (installed copy) or galaxy.yml (checkout)."""
    if (path / "MANIFEST.json").is_file():
        data = _yaml(path, "MANIFEST.json")
        data = data.get("collection_info") if isinstance(data, Mapping) else None
    else:
        data = _yaml(path, "galaxy.yml")
    if not isinstance(data, Mapping) or not data.get("version"):
        raise KubesprayError(f"{path}: no version in MANIFEST.json or galaxy.yml.", path)
    return data


def has_defaults(path: Path) -> bool:
    """Return whether `path` has the shared defaults role, named kubespray_defaults or kubespray-defaults."""
    return any(path.glob("roles/kubespray[_-]defaults"))


def role_default(path: Path, variable: str) -> bool:
    """Return whether Kubespray's shared defaults role defines the variable.

    This uses a regex search, because parsing the YAML would take almost a second.
    """
    pattern = re.compile(rf"^{re.escape(variable)}:", re.MULTILINE)
    files = path.glob("roles/kubespray[_-]defaults/defaults/**/*.yml")
    return any(pattern.search(text(path, file)) for file in files)


def role_default_text(path: Path, variable: str) -> str | None:
    """Return the unrendered value of a shared default, or None if it is missing or not a one-line string."""
    pattern = re.compile(rf"^{re.escape(variable)}:(.*)$", re.MULTILINE)
    for file in sorted(path.glob("roles/kubespray[_-]defaults/defaults/**/*.yml")):
        if found := pattern.search(text(path, file)):
            try:
                value = yaml.safe_load(found[1])
            except yaml.YAMLError:
                return None
            return value if isinstance(value, str) else None
    return None


def text(root: Path, path: Path) -> str:
    """Read a file of the Kubespray in `root`. Raises KubesprayError that names the file if it is unreadable."""
    try:
        return path.read_text(encoding="utf-8")
    except (OSError, ValueError) as exc:
        raise _unreadable(root, path, exc) from exc


def _yaml(root: Path, name: str) -> Any:
    path = root / name
    content = text(root, path)
    try:
        return json.loads(content) if path.suffix == ".json" else yaml.safe_load(content)
    except (ValueError, yaml.YAMLError) as exc:
        raise _unreadable(root, path, exc) from exc


def _unreadable(root: Path, path: Path, exc: Exception) -> KubesprayError:
    return KubesprayError(f"Cannot read the Kubespray file {path}: {exc}.", root)


def unreadable(path: Path, exc: Exception) -> KubesprayError:
    """Build the error for an unreadable file in Kubespray's roles or playbooks."""
    why = " ".join(str(exc).split())
    return damaged(f"{path}: cannot read this Kubespray file: {why}.")


def damaged(why: str) -> KubesprayError:
    """Build an error that tells the user to reinstall Kubespray."""
    return KubesprayError(Fix(f"{why} Reinstall Kubespray.", [installing(install_command())]))


def installing(line: str) -> Command:
    """Wrap an installation command for display. Its NAME placeholder becomes "." inside a cluster directory."""
    if IN_A_VENV not in line:
        return on_control_node(line)
    if own_installation():
        return on_control_node(line.replace(IN_A_VENV, IN_A_VENV.replace("NAME", ".")))
    return on_control_node(line, purpose="With your cluster directory as NAME")


def _can_pip_install() -> bool:
    """Return whether pip can install into the current Python.

    A system Python refuses (PEP 668), and a venv created by uv has no pip.
    """
    marker = Path(sysconfig.get_path("stdlib")) / "EXTERNALLY-MANAGED"
    is_venv = sys.prefix != sys.base_prefix
    return (is_venv or not marker.exists()) and importlib.util.find_spec("pip") is not None


def pip_install(packages: str) -> str:
    """Return the command that installs `packages` (pip arguments), or that creates a venv if pip is unusable."""
    return (
        f"{shlex.quote(sys.executable)} -m pip install {packages}"
        if _can_pip_install()
        else IN_A_VENV
    )


def _has_tested_core() -> bool:
    """Return whether the current Python has the ansible-core version that the tested Kubespray requires."""
    try:
        return importlib.metadata.version("ansible-core").startswith(f"{DEFAULT_CORE}.")
    except importlib.metadata.PackageNotFoundError:
        return False


def install_command() -> str:
    """Return the command that installs the Kubespray collection, and distlib, which ansible-galaxy needs for it.

    If the current ansible-core is not the version that Kubespray requires, return the command that creates a venv
    instead. Kubespray would not run on it, and ansible-galaxy 2.21 refuses to install it.
    """
    if not (_can_pip_install() and _has_tested_core()):
        return IN_A_VENV
    return (
        f"{pip_install('distlib')} && "
        f"ansible-galaxy collection install --force --no-deps git+{SOURCE},{revision(DEFAULT_VERSION)}"
    )


def install_again(path: Path) -> str:
    """Return the command that moves an unreadable Kubespray aside and installs a new one.

    ansible-galaxy would fail on the unreadable copy. It is not deleted, because it may be a checkout that contains the
    user's inventories.
    """
    return f'mv {shlex.quote(str(path))} "$(mktemp -d ~/kubespray.XXXX)" && {install_command()}'


def not_installed() -> str:
    """Return the error message for a missing Kubespray, with the command that activates or installs one."""
    script = own_installation()
    command = (
        on_control_node([".", str(script)], purpose="In each new shell")
        if script
        else installing(install_command())
    )
    return str(Fix(NOT_INSTALLED, [command]))


def own_installation() -> Path | None:
    """Return the `activate` script if the working directory has its own Kubespray installation, else None."""
    directory = Path.cwd()
    script = directory / "activate"
    return script if (directory / ".k8n/controller/current").is_dir() and script.is_file() else None
