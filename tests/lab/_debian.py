# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The Debian package sources for image builds: the same as this machine's, which may be a mirror."""

from __future__ import annotations

from pathlib import Path

from _run import run

# The signing keys of all Debian releases, from the package debian-archive-keyring, which `make setup` installs.
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"
# The suffixes of the apt suites to include, as in trixie, trixie-updates and trixie-security.
PARTS = ("", "-updates", "-security")


def sources(release: str, folder: Path) -> list[Path]:
    """Write a sources.list for `release` into `folder`, and return it as mmdebstrap arguments.

    Return [] if apt has no Debian sources, so that mmdebstrap uses its default.
    """
    listed = run(
        "apt-get", "indextargets", "--format", "$(REPO_URI) $(RELEASE)",
        "Created-By: Packages", "Component: main", "Origin: Debian",
    ).stdout  # fmt: skip
    lines = []
    for place, own in map(str.split, listed.splitlines()):
        codename, dash, part = own.partition("-")
        if dash + part in PARTS:
            suite = own.replace(codename, release, 1)
            lines.append(f'deb [signed-by="{KEYRING}"] {place} {suite} main\n')
    if not lines:
        return []
    path = folder / "sources.list"
    # Remove duplicates: apt lists each source once per architecture.
    path.write_text("".join(dict.fromkeys(lines)), encoding="utf-8")
    return [path]
