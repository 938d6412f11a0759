# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Which Kubespray is installed, read from its own files, and how one is."""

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

# ansible-core itself depends on packaging; only ansible-test's import check is without it.
with contextlib.suppress(ImportError):
    from packaging.specifiers import InvalidSpecifier, SpecifierSet

COLLECTION = "kubernetes_sigs.kubespray"
# The variable that switches off all of its checks.
SWITCH = "ignore_assert_errors"
SOURCE = "https://github.com/kubernetes-sigs/kubespray.git"
# What the role controller installs unless told otherwise; what a Kubespray asks for is always read from that Kubespray.
TESTED_VERSION = "v2.31.0"
# The ansible-core that this one wants, for the advice where it is not there to be read.
TESTED_CORE = "2.18"
# The name of a tag or branch: what git allows, but for what a shell, or git itself as an option, would misread.
REF = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_./+-]*")
# A tag or branch with the commit that it must be.
_PINNED = re.compile(r"(?P<name>.+)@(?P<commit>[0-9a-f]{40}(?:[0-9a-f]{24})?)")
NOT_INSTALLED = f"Kubespray is not installed: the collection {COLLECTION} was not found in Ansible's collection paths."
# Kubespray and all that it asks for, whatever Python runs this.
IN_A_VENV = "ansible-playbook k8n.cluster.controller -e k8n_dir=NAME && . NAME/activate"
# The variables of the play in playbooks/ansible_version.yml, to the operators its task applies to them.
_WINDOW_VARIABLES = {"minimal_ansible_version": ">=", "maximal_ansible_version": "<"}


class KubesprayError(Exception):
    """Kubespray cannot be used as it is; the text says what to do.

    installed is a collection to be installed again; why is the text without that, for a Kubespray that is none.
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
        """The ansible-core versions that it accepts, lowest bound first."""
        return ",".join(sorted({str(part) for part in self.ansible_core}, reverse=True))


def pinned(version: str) -> tuple[str, str]:
    """The name of a tag or branch, and the commit that it must be, as NAME@COMMIT gives it; "" where none is given."""
    found = _PINNED.fullmatch(version)
    return (found["name"], found["commit"]) if found else (version, "")


def find(collection: str = COLLECTION) -> Path | None:
    """Where Ansible would load a collection from, or None; the collection itself is not loaded."""
    try:
        spec = importlib.util.find_spec(f"ansible_collections.{collection}")
    except ModuleNotFoundError:
        return None
    locations = list(spec.submodule_search_locations or ()) if spec else []
    return Path(locations[0]) if locations else None


def read(path: Path) -> Kubespray:
    """Read version and ansible-core window; raises KubesprayError naming the file that is not as expected."""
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
    """The collection's galaxy.yml, or what an installation has in its place."""
    if (path / "MANIFEST.json").is_file():
        data = _yaml(path, "MANIFEST.json")
        data = data.get("collection_info") if isinstance(data, Mapping) else None
    else:
        data = _yaml(path, "galaxy.yml")
    if not isinstance(data, Mapping) or not data.get("version"):
        raise KubesprayError(f"{path}: no version in MANIFEST.json or galaxy.yml.", path)
    return data


def has_defaults(path: Path) -> bool:
    """Whether it has the role whose defaults all of its roles share, under one of the names that it had so far."""
    return any(path.glob("roles/kubespray[_-]defaults"))


def role_default(path: Path, variable: str) -> bool:
    """Whether this Kubespray has the variable among the defaults that all of its roles share.

    Searched, not parsed: that would take most of a second.
    """
    pattern = re.compile(rf"^{re.escape(variable)}:", re.MULTILINE)
    files = path.glob("roles/kubespray[_-]defaults/defaults/**/*.yml")
    return any(pattern.search(text(path, file)) for file in files)


def role_default_text(path: Path, variable: str) -> str | None:
    """The text of a variable among those defaults, as it is written; None where it is none, or more than one line."""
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
    """The text of a file of the Kubespray in root; raises KubesprayError naming it where it cannot be read."""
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
    """A file of Kubespray's roles or playbooks that cannot be read."""
    why = " ".join(str(exc).split())
    return damaged(f"{path}: cannot read this Kubespray file: {why}.")


def damaged(why: str) -> KubesprayError:
    """An error that a reinstallation fixes."""
    return KubesprayError(Fix(f"{why} Reinstall Kubespray.", [installing(install_command())]))


def installing(line: str) -> Command:
    """An installation command, with the cluster directory filled in if Ansible runs in one."""
    if IN_A_VENV not in line:
        return on_control_node(line)
    if own_installation():
        return on_control_node(line.replace(IN_A_VENV, IN_A_VENV.replace("NAME", ".")))
    return on_control_node(line, purpose="With your cluster directory as NAME")


def _takes_packages() -> bool:
    """Whether pip can install into the Python that runs this.

    A system's own refuses (PEP 668), and what uv makes has no pip.
    """
    marker = Path(sysconfig.get_path("stdlib")) / "EXTERNALLY-MANAGED"
    is_venv = sys.prefix != sys.base_prefix
    return (is_venv or not marker.exists()) and importlib.util.find_spec("pip") is not None


def pip_install(packages: str) -> str:
    """How Ansible gets these packages, given as pip's arguments: in its own Python, or else in a venv that has them."""
    return (
        f"{shlex.quote(sys.executable)} -m pip install {packages}"
        if _takes_packages()
        else IN_A_VENV
    )


def _has_tested_core() -> bool:
    """Whether the Python that runs this has the ansible-core that the tested Kubespray wants."""
    try:
        return importlib.metadata.version("ansible-core").startswith(f"{TESTED_CORE}.")
    except importlib.metadata.PackageNotFoundError:
        return False


def install_command() -> str:
    """How Kubespray is installed as a collection, with the library that its manifest needs.

    Beside another ansible-core it would not run, and ansible-galaxy 2.21 refuses it: then it gets a venv of its own.
    """
    if not (_takes_packages() and _has_tested_core()):
        return IN_A_VENV
    return (
        f"{pip_install('distlib')} && "
        f"ansible-galaxy collection install --force --no-deps git+{SOURCE},{TESTED_VERSION}"
    )


def install_again(path: Path) -> str:
    """The same in the place of one that cannot be read, over which ansible-galaxy itself would trip.

    Put aside and not removed: it may be a checkout with somebody's inventories in it.
    """
    return f'mv {shlex.quote(str(path))} "$(mktemp -d ~/kubespray.XXXX)" && {install_command()}'


def not_installed() -> str:
    """What to say where there is no Kubespray."""
    script = own_installation()
    command = (
        on_control_node([".", str(script)], purpose="In each new shell")
        if script
        else installing(install_command())
    )
    return str(Fix(NOT_INSTALLED, [command]))


def own_installation() -> Path | None:
    """What is to be sourced where Ansible runs in a cluster directory with an installation that is not in use."""
    directory = Path.cwd()
    script = directory / "activate"
    return script if (directory / ".k8n/controller/current").is_dir() and script.is_file() else None
