# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the cluster's binaries from their Go modules, in the versions that the installed Kubespray requires."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable, Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import yaml

HERE = Path(__file__).resolve().parent / "programs"
Say = Callable[[str], None]
# Two parallel builds: one compiles on all cores while the other downloads or links.
AT_A_TIME = 2
# The first Go version that supports `tool` directives in go.mod.
GO = (1, 24)
# These flags save a third of the build's CPU time: no debug data (the linker drops it anyway), no inlining, and one
# thread per package (several compile at once). The standard library, where a cluster spends its time, keeps inlining.
GCFLAGS = ("-gcflags=all=-dwarf=false -l -c=1", "-gcflags=std=-dwarf=false -c=1")


class BuildError(Exception):
    """A binary cannot be built. The error message names the binary and explains how to fix the problem."""


@dataclass(frozen=True)
class Recipe:
    """The build options for one directory in programs/."""

    folder: Path
    version: str | None = None
    staging: bool = False
    cgo: bool = False
    tags: str = ""
    ldflags: str = ""
    stamp: Mapping[str, str] | None = None
    names: Mapping[str, str] | None = None

    @property
    def name(self) -> str:
        return self.folder.name


@dataclass(frozen=True)
class Built:
    """The built binaries of one module: the version without "v", and their paths by name."""

    version: str
    programs: Mapping[str, Path]


def recipes() -> list[Recipe]:
    """Return the recipes of programs.yml in file order, which puts the longest build first."""
    read = yaml.safe_load((HERE / "programs.yml").read_text(encoding="utf-8"))
    return [Recipe(HERE / name, **(options or {})) for name, options in read.items()]


def missing_toolchain() -> str | None:
    """Return a message with a fix if a build tool is missing, otherwise None."""
    said = _go("version", check=False) if shutil.which("go") else ""
    version = re.search(r"\bgo(\d+)\.(\d+)", said)
    if not version or (int(version[1]), int(version[2])) < GO:
        least = ".".join(map(str, GO))
        return (
            f"There is no Go toolchain on this machine from {least} on, which the cluster's programs are built with. "
            "Install one (go.dev/doc/install, or Debian's golang-go where it is that new) so that `go version` says so."
        )
    lacks = [program for program in ("gcc", "pkg-config") if not shutil.which(program)]
    if lacks:
        return (
            f"{' and '.join(lacks)} not found, which runc is built with; `make setup` installs it."
        )
    return None


def build(
    wanted: Mapping[str, Any], cache: Path, say: Say, names: Collection[str]
) -> dict[str, Built]:
    """Build whatever the cache lacks, and return the results by recipe name. Raises BuildError.

    `wanted` holds the values of Kubespray's version variables. `names` selects the recipes.
    """
    todo = [recipe for recipe in recipes() if recipe.name in names]

    def one(recipe: Recipe) -> Built:
        return _built(recipe, wanted, cache, say)

    with ThreadPoolExecutor(max_workers=AT_A_TIME) as pool:
        return dict(zip([recipe.name for recipe in todo], pool.map(one, todo), strict=True))


def _built(recipe: Recipe, wanted: Mapping[str, Any], cache: Path, say: Say) -> Built:
    module, packages, required = _module(recipe)
    version = required
    if recipe.version is not None:
        asked = f"v{wanted[recipe.version]}"
        version = asked if asked == required else _served(module, asked)
        if version != asked:
            say(f"{recipe.name} {asked[1:]} is not served as a Go module: taking {version[1:]}")
    target = cache / "programs" / f"{recipe.name}-{version[1:]}-{_digest(recipe)}"
    if not target.is_dir():
        say(f"building {recipe.name} {version[1:]} (programs: {len(packages)})")
        began = time.monotonic()
        _compile(recipe, module, version, packages, target)
        say(f"built {recipe.name} {version[1:]} in {time.monotonic() - began:.0f} s")
    return Built(version[1:], {path.name: path for path in sorted(target.iterdir())})


def _module(recipe: Recipe) -> tuple[str, list[str], str]:
    """Return the recipe's main module, its main packages, and the version that go.mod requires."""
    read = json.loads(_go("mod", "edit", "-json", str(recipe.folder / "go.mod")))
    packages = [tool["Path"] for tool in read["Tool"]]
    required = {each["Path"]: each["Version"] for each in read["Require"]}
    # Find the required module that contains the main package. If none does, the package is local to tests/e2e, so use
    # the first required module.
    module = next(
        (path for path in required if f"{packages[0]}/".startswith(f"{path}/")),
        next(iter(required)),
    )
    return module, packages, required[module]


def _served(module: str, asked: str) -> str:
    """Return the version `asked` of a Go module if the Go proxy has it, otherwise the closest available version.

    Prefer a later patch release, because Kubespray rejects an etcd below a minimum patch release. Failing that, take
    the next lower or higher version.
    """
    if _go("list", "-m", f"{module}@{asked}", check=False):
        return asked
    versions = [
        version
        for version in _go("list", "-m", "-versions", module).split()[1:]
        if re.fullmatch(r"v\d+\.\d+\.\d+", version)
    ]
    if not versions:
        raise BuildError(f"No version of the Go module {module} is served; {asked} is wanted.")
    below = [version for version in versions if _parts(version) <= _parts(asked)]
    above = [version for version in versions if version not in below]
    patches = [version for version in above if _parts(version)[:2] == _parts(asked)[:2]]
    return max(below, key=_parts) if below and not patches else min(above, key=_parts)


def _parts(version: str) -> tuple[int, ...]:
    return tuple(int(part) for part in version[1:].split("."))


def _digest(recipe: Recipe) -> str:
    """Hash the build inputs other than the version: the recipe, its files and the Go toolchain."""
    # Use a relative path, so that the hash does not depend on the checkout's location.
    recipe_as_text = repr((replace(recipe, folder=Path(recipe.name)), GCFLAGS))
    ours = b"".join(path.read_bytes() for path in sorted(recipe.folder.iterdir()))
    content = recipe_as_text.encode() + ours + _go("version").encode()
    return hashlib.sha256(content).hexdigest()[:12]


def _compile(recipe: Recipe, module: str, version: str, packages: list[str], target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    # Build in a temporary directory and rename it, so that an interrupted build leaves no partial result.
    with tempfile.TemporaryDirectory(dir=target.parent) as scratch:
        folder, out = Path(scratch) / "module", Path(scratch) / "out"
        shutil.copytree(recipe.folder, folder)
        _edit(recipe, module, version, folder)
        # Less frequent garbage collection saves a tenth of the compiler's CPU time.
        env = {"CGO_ENABLED": "1" if recipe.cgo else "0", "GOGC": "400"}
        tags = ["-tags", recipe.tags] if recipe.tags else []
        out.mkdir()
        _go(
            "build", "-trimpath", *tags, *GCFLAGS,
            "-ldflags", _ldflags(recipe, version), "-o", f"{out}/", *packages,
            cwd=folder, env=env, what=f"{recipe.name} {version[1:]}",
        )  # fmt: skip
        for name, called in (recipe.names or {}).items():
            (out / name).rename(out / called)
        os.replace(out, target)


def _edit(recipe: Recipe, module: str, version: str, folder: Path) -> None:
    """Edit the copied go.mod to require `version` for the module and all modules released together with it."""
    read = json.loads(_go("mod", "edit", "-json", cwd=folder))
    before = {each["Path"]: each["Version"] for each in read["Require"]}
    together = [path for path, required in before.items() if required == before[module]]
    words = [f"-require={path}@{version}" for path in together]
    if recipe.staging:
        got = json.loads(_go("mod", "download", "-json", f"{module}@{version}", cwd=folder))
        its_own = json.loads(_go("mod", "edit", "-json", got["GoMod"]))
        published = "v0" + version[version.index(".") :]
        words += [
            f"-replace={each['Old']['Path']}={each['Old']['Path']}@{published}"
            for each in its_own["Replace"] or []
            if each["New"]["Path"].startswith("./")
        ]
    _go("mod", "edit", *words, cwd=folder)


def _ldflags(recipe: Recipe, version: str) -> str:
    major, minor, _patch = version[1:].split(".", 2)
    stamps = [
        f"-X {name}={value.format(version=version[1:], major=major, minor=minor)}"
        for name, value in (recipe.stamp or {}).items()
    ]
    return " ".join(["-s -w", *stamps, recipe.ldflags])


def _go(
    *argv: str,
    cwd: Path | None = None,
    env: Mapping[str, str] | None = None,
    check: bool = True,
    what: str = "",
) -> str:
    """Run `go` and return its stdout. If it fails and `check` is false, return an empty string."""
    done = subprocess.run(
        ["go", *argv], cwd=cwd or HERE, capture_output=True, text=True, check=False,
        env={**os.environ, "GOFLAGS": "-mod=mod", **(env or {})},
    )  # fmt: skip
    if done.returncode and check:
        last = "\n  ".join(done.stderr.strip().splitlines()[-15:])
        raise BuildError(f"{what or 'go ' + ' '.join(argv[:3])} could not be built:\n  {last}")
    return "" if done.returncode else done.stdout
