# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A MOCK of the server from which uv downloads Python, for machines that cannot reach it.

It repacks a relocatable Python, such as conda-forge's, in the layout of uv's builds. It is not one of those builds.

    python tests/integration/python_mirror.py /opt/py313 /srv/mirror

prints the variables that make uv use the mirror. The mirror can be moved; only the variables name its location.
"""

from __future__ import annotations

import argparse
import hashlib
import json
import platform
import shlex
import subprocess
import tarfile
from pathlib import Path

# uv replaces this prefix with UV_PYTHON_INSTALL_MIRROR.
RELEASES = "https://github.com/astral-sh/python-build-standalone/releases/download"
# Replaces uv's built-in list of downloads, whose checksums are those of the real builds.
INDEX = "downloads.json"


def build(prefix: Path, mirror: Path) -> None:
    """Write a mirror that offers the Python installed in `prefix`."""
    code = "import platform; print(platform.python_version())"
    version = subprocess.check_output([prefix / "bin/python3", "-I", "-c", code], text=True).strip()
    major, minor, patch = map(int, version.split("."))
    key = f"cpython-{version}-linux-{platform.machine()}-gnu"
    archive = mirror / "mock" / f"{key}.tar.gz"
    archive.parent.mkdir(parents=True, exist_ok=True)
    with tarfile.open(archive, "w:gz", compresslevel=1) as tar:
        for pattern in ("bin/python*", f"lib/python{major}.{minor}", "lib/*.so*"):
            for path in sorted(prefix.glob(pattern)):
                tar.add(path, f"python/{path.relative_to(prefix)}", filter=_without_bytecode)
    entry = {
        "name": "cpython",
        "arch": {"family": platform.machine(), "variant": None},
        "os": "linux",
        "libc": "gnu",
        "major": major,
        "minor": minor,
        "patch": patch,
        "prerelease": "",
        "variant": None,
        "url": f"{RELEASES}/{archive.relative_to(mirror)}",
        "sha256": hashlib.sha256(archive.read_bytes()).hexdigest(),
    }
    (mirror / INDEX).write_text(json.dumps({key: entry}, indent=2))
    (mirror / "README").write_text(f"MOCK of uv's download server. It holds a copy of {prefix}.\n")


def _without_bytecode(member: tarfile.TarInfo) -> tarfile.TarInfo | None:
    return None if member.name.endswith("__pycache__") else member


def environment(mirror: Path) -> dict[str, str]:
    """Return the variables that make uv download from `mirror`."""
    return {
        "UV_PYTHON_INSTALL_MIRROR": mirror.as_uri(),
        "UV_PYTHON_DOWNLOADS_JSON_URL": (mirror / INDEX).as_uri(),
    }


def main() -> None:
    parser = argparse.ArgumentParser(description="Build a mock mirror for uv's Python downloads.")
    parser.add_argument("prefix", type=Path, help="a directory with bin/python3")
    parser.add_argument("mirror", type=Path, help="the directory to write")
    arguments = parser.parse_args()
    build(arguments.prefix, arguments.mirror)
    for name, value in environment(arguments.mirror.resolve()).items():
        print(f"export {name}={shlex.quote(value)}")


if __name__ == "__main__":
    main()
