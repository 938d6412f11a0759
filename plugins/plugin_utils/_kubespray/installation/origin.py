# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Resolve the source of a Kubespray: a git tag or branch, a directory, or the installed collection."""

from __future__ import annotations

import difflib
import os
import re
import shutil
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from urllib.parse import urlsplit

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from ..._text import secrets
from ..._text.outside import printable
from .. import collection
from . import install_commands, tree
from . import proxy as _proxy

INSTALLED = "installed"
_FOLDER = re.compile(r"[/~]|\.\.?(/|$)")
_REMOTE_SECONDS = 120
_FETCH_SECONDS = 900
_MAX_ERROR_LENGTH = 300
_TRUST = "git config --global --add safe.directory "
_COMMIT = re.compile(r"[0-9a-f]{7,64}")
STORE_CREDENTIALS = on_control_node("git config --global credential.helper store")
# The error for a URL that contains a secret. The caller prefixes the variable name.
_SECRET = Fix(
    "contains credentials or a token, which git would expose to every user of this machine. Remove them from the "
    "URL, and use git's credential store.",
    [STORE_CREDENTIALS],
)


class OriginError(Exception):
    """No Kubespray is available from the given source. The message explains what to specify instead."""


@dataclass(frozen=True)
class Origin:
    """A resolved source from which Kubespray can be installed."""

    # The type of source: "tag", "branch", "path" (a directory) or "installed" (the installed collection).
    kind: str
    # The tag or branch name; for a directory, the version in the collection's metadata.
    version: str
    # The git repository's URL or path, or the directory.
    place: str
    # The commit hash; for a directory, the digest of its content.
    identity: str


def is_folder(version: str) -> bool:
    """Return whether kubespray_version is a path. A branch name may contain a slash, but not start with one."""
    return bool(_FOLDER.match(version))


def of_folder(folder: Path, kind: str = "path") -> Origin:
    """Return the Origin of the Kubespray in a directory."""
    if not folder.is_dir():
        raise OriginError(f"kubespray_version: {folder} is not a directory.")
    try:
        version = collection.read(folder).version
        identity = tree.digest(folder)
    except collection.KubesprayError as exc:
        raise OriginError(
            f"kubespray_version: {folder} is not a valid Kubespray checkout: {exc.why} Specify the directory that "
            f"contains galaxy.yml, or a release, such as {collection.EXAMPLE}."
        ) from exc
    except OSError as exc:
        raise OriginError(f"kubespray_version: {folder} cannot be read: {exc}") from exc
    return Origin(kind, version, str(folder), identity)


def installed() -> Origin:
    """Return the Origin of the Kubespray collection in Ansible's collection paths."""
    folder = collection.find()
    if folder is None:
        raise OriginError(
            f"kubespray_version is '{INSTALLED}', but the collection {collection.COLLECTION} was not found in "
            f"Ansible's collection paths. Specify a release instead, such as {collection.EXAMPLE}."
        )
    # A git checkout in the collection path is treated like any other directory.
    checkout = not (folder / "MANIFEST.json").is_file()
    return of_folder(folder, "path" if checkout else INSTALLED)


def repository(source: str) -> str:
    """Return the URL to pass to git. A path becomes a file:// URL, so that git can make a shallow clone."""
    path = Path(os.path.abspath(os.path.expanduser(source)))
    return path.as_uri() if is_folder(source) or path.is_dir() else source


def source_mistakes(source: str) -> list[str]:
    """Validate k8n_kubespray_source. The errors never quote the value, which may contain a secret."""
    if secrets.in_url(source):
        return [f"k8n_kubespray_source {_SECRET}"]
    try:
        urlsplit(source)
    except ValueError:
        return ["k8n_kubespray_source is neither the URL nor the path of a git repository."]
    if source.startswith("-") or any(ord(letter) <= 32 for letter in source):
        return ["k8n_kubespray_source is neither the URL nor the path of a git repository."]
    return []


def name_mistakes(version: str) -> list[str]:
    """Return an error if `version` is not a valid tag or branch name."""
    if collection.REF.fullmatch(version):
        return []
    return [
        f"kubespray_version is '{version}', which is not a tag ({collection.EXAMPLE}), a branch (master), a "
        f"directory (/path/to/kubespray) or '{INSTALLED}'."
    ]


def remote_refs(source: str, proxy: str) -> dict[str, str]:
    """The tags and branches of a repository, as refs/tags/NAME and refs/heads/NAME, with their commits."""
    command = ["ls-remote", "--tags", "--heads", "--", repository(source)]
    output = _git(command, source, proxy, _REMOTE_SECONDS)
    pairs = (line.split("\t", 1) for line in output.splitlines() if "\t" in line)
    return {name: commit for commit, name in pairs}


def fetch(source: str, version: str, folder: Path, proxy: str) -> None:
    """Check out a tag, a branch or NAME@COMMIT into a new directory, without its history."""
    revision = collection.revision(version)
    for command in (
        ["init", "--quiet", "--", str(folder)],
        ["-C", str(folder), "fetch", "--quiet", "--depth", "1", "--", repository(source), revision],
        ["-C", str(folder), "checkout", "--quiet", "--detach", "FETCH_HEAD"],
    ):
        _git(command, source, proxy, _FETCH_SECONDS)


def resolve(version: str, source: str, proxy: str) -> Origin:
    """Look up a tag, a branch or NAME@COMMIT in a repository. Raises OriginError."""
    name, commit = collection.pinned(version)
    return compared(of_refs(remote_refs(source, proxy), name, source), commit)


def _git(command: list[str], source: str, proxy: str, seconds: int) -> str:
    """Run git and return its stdout. Raises OriginError if git cannot read the repository."""
    git = shutil.which("git")
    if not git:
        raise OriginError(
            Fix(
                "git is not installed, but is required to download Kubespray.",
                [install_commands.for_package("git")],
            )
        )
    try:
        done = subprocess.run(
            [git, *command],
            capture_output=True,
            check=False,
            text=True,
            timeout=seconds,
            # Disable credential prompts, because there may be no terminal, and force English error messages.
            env={
                **os.environ,
                **_proxy.environment(proxy),
                "GIT_TERMINAL_PROMPT": "0",
                "LC_ALL": "C",
            },
        )
    except subprocess.TimeoutExpired as exc:
        raise OriginError(
            f"k8n_kubespray_source: {source} did not answer for {seconds} s."
        ) from exc
    if done.returncode:
        lines = done.stderr.splitlines()
        output = next((line for line in lines if line.startswith("fatal:")), "")
        # If the repository belongs to another user, git prints a command that marks it as safe. Pass that command on.
        trust = next((line.strip() for line in lines if line.strip().startswith(_TRUST)), "")
        for secret in _proxy.secrets(proxy):
            output = output.replace(secret, "********")
        output = printable(secrets.without_url_secrets(output), _MAX_ERROR_LENGTH)
        raise OriginError(
            f"k8n_kubespray_source: git cannot read {source}: {output.removeprefix('fatal: ') or done.returncode}\n"
            + (
                Fix(
                    "  The repository belongs to another user.",
                    [on_control_node(trust, purpose="If you trust its owner")],
                )
                if trust
                else f"  Behind a proxy, set controller_proxy={_proxy.WANTED}; without internet access, use a "
                "mirror of the repository, or kubespray_version=/path/to/kubespray."
            )
        )
    return done.stdout


def compared(found: Origin, commit: str) -> Origin:
    """Return `found` at `commit`, if that is given. Raises OriginError if a tag points to another commit."""
    if commit and found.kind == "branch":
        return replace(found, identity=commit)
    if commit and found.identity != commit:
        raise OriginError(
            f"kubespray_version: the {found.kind} {found.version} of {found.place} points to commit {found.identity}, "
            f"not {commit}. The tag was moved, or this is the wrong repository. Review the difference "
            f"before you accept it: kubespray_version={found.version}@{found.identity}."
        )
    return found


def of_refs(refs: Mapping[str, str], version: str, source: str) -> Origin:
    """Resolve `version` to a tag, or to a branch if no such tag exists."""
    tag, branch = f"refs/tags/{version}", f"refs/heads/{version}"
    if tag in refs:
        # For an annotated tag, the ref with the suffix ^{} holds the commit.
        return Origin("tag", version, source, refs.get(f"{tag}^{{}}", refs[tag]))
    if branch in refs:
        return Origin("branch", version, source, refs[branch])
    names = [name.split("/", 2)[2] for name in refs if not name.endswith("^{}")]
    near = difflib.get_close_matches(version, names, n=1)
    hint = f" Did you mean {near[0]}?" if near else ""
    if _COMMIT.fullmatch(version):
        hint = (
            " To use a commit, name its tag or branch (master@COMMIT, all 40 digits), or a "
            "directory in which it is checked out (/path/to/kubespray)."
        )
    folder = f" For a directory of that name, write ./{version}." if Path(version).is_dir() else ""
    raise OriginError(
        f"kubespray_version is '{version}', which is neither a tag nor a branch of {source}.{hint}{folder}"
    )
