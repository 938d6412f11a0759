# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files that the mirror serves to Kubespray: locally built binaries, packaged like the official releases."""

from __future__ import annotations

import hashlib
import io
import tarfile
import zlib
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from _programs import BuildError, Built
from _wanted import File, Wanted

# A shell script that replaces a binary which cannot be built here. It supports only the subcommand `completion`; any
# other call prints an explanation and fails.
PLACEHOLDER = """\
#!/bin/sh
# PLACEHOLDER for {name}: it cannot be built here, one of its modules is not served.
if [ "$1" = completion ]; then
  echo '# PLACEHOLDER for {name}: nothing to complete'
  exit 0
fi
echo "PLACEHOLDER for {name}: cannot do: {name} $*" >&2
exit 1
"""


@dataclass(frozen=True)
class Packing:
    """How to package built binaries as one download.

    `built` is their directory in programs/, or None for a placeholder. `checksum` and `version` name Kubespray
    variables. `only` selects a single binary. `tar` is true for an archive, and `inside` is the directory within it.
    """

    built: str | None
    checksum: str
    version: str
    only: str | None = None
    tar: bool = False
    inside: str = ""


PACKINGS = {
    "kubeadm": Packing("kubernetes", "kubeadm_binary_checksum", "kube_version", "kubeadm"),
    "kubelet": Packing("kubernetes", "kubelet_binary_checksum", "kube_version", "kubelet"),
    "kubectl": Packing("kubernetes", "kubectl_binary_checksum", "kube_version", "kubectl"),
    "etcd": Packing(
        "etcd", "etcd_binary_checksum", "etcd_version", tar=True, inside="etcd-v{version}-linux-amd64/"
    ),
    "containerd": Packing(
        "containerd", "containerd_archive_checksum", "containerd_version", tar=True, inside="bin/"
    ),
    "runc": Packing("runc", "runc_binary_checksum", "runc_version", "runc"),
    "cni": Packing("cni-plugins", "cni_binary_checksum", "cni_version", tar=True),
    "crictl": Packing("crictl", "crictl_binary_checksum", "crictl_version", tar=True),
    "nerdctl": Packing(None, "nerdctl_archive_checksum", "nerdctl_version", tar=True),
}  # fmt: skip
CHECKSUMS = {
    "calicoctl": "calicoctl_binary_checksum",
    **{name: packing.checksum for name, packing in PACKINGS.items()},
}


def link(files, supplied, base, root):
    """Link `files` from the user-supplied bundle into the served directory `root`.

    Return Kubespray's checksum variables for the files that are not official builds.
    """
    variables = {}
    for file in files:
        name = file.url.removeprefix(f"{base}/")
        source, checksum = supplied.files[name]
        target = root / name
        target.parent.mkdir(parents=True, exist_ok=True)
        target.unlink(missing_ok=True)
        target.symlink_to(source)
        if file.checksum and file.checksum != checksum:
            if file.name not in CHECKSUMS:
                raise BuildError(f"{source} has the checksum {checksum}; expected {file.checksum}.")
            variables[CHECKSUMS[file.name]] = checksum
    return variables


def pack(wanted: Wanted, built: Mapping[str, Built], base: str, root: Path) -> dict[str, str]:
    """Write the downloads that `root` lacks, and return the Kubespray variables that must be set to use them.

    `root` is the directory that is served at the URL `base`. Raises BuildError if Kubespray needs a file that cannot be
    built here.
    """
    unknown = sorted(file.name for file in wanted.files if file.name not in PACKINGS)
    if unknown:
        raise BuildError(f"Kubespray downloads {', '.join(unknown)}, which tests/e2e cannot make.")
    variables: dict[str, str] = {}
    for file in wanted.files:
        packing = PACKINGS[file.name]
        asked = wanted.versions[packing.version]
        version = built[packing.built].version if packing.built else asked
        target = root / file.url.removeprefix(f"{base}/").replace(asked, version)
        if not target.is_file():
            target.parent.mkdir(parents=True, exist_ok=True)
            scratch = target.with_name(target.name + ".part")
            scratch.write_bytes(_content(file, packing, built, version))
            scratch.rename(target)
        with target.open("rb") as content:
            variables[packing.checksum] = (
                f"sha256:{hashlib.file_digest(content, 'sha256').hexdigest()}"
            )
        if version != asked:
            variables[packing.version] = version
    return variables


def _content(file: File, packing: Packing, built: Mapping[str, Built], version: str) -> bytes:
    if packing.built is None:
        programs = {file.name: PLACEHOLDER.format(name=file.name).encode()}
    else:
        programs = {
            name: path.read_bytes()
            for name, path in built[packing.built].programs.items()
            if packing.only in (None, name)
        }
    if not packing.tar:
        (content,) = programs.values()
        return content
    return _tarball(programs, packing.inside.format(version=version))


def _tarball(contents: Mapping[str, bytes], folder: str) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w:gz", compresslevel=1) as tar:
        for name, content in sorted(contents.items()):
            member = tarfile.TarInfo(f"{folder}{name}")
            member.mode, member.size = 0o755, len(content)
            # Checkpoints compare files by size and time, and two versions of a program can have the same size. So
            # derive a past time from the content.
            member.mtime = zlib.crc32(content) >> 2
            tar.addfile(member, io.BytesIO(content))
    return buffer.getvalue()
