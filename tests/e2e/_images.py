# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the mirror's images from locally built binaries and Debian packages, and push them to a real registry."""

from __future__ import annotations

import hashlib
import json
import shutil
import subprocess
import tempfile
from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import _lab
from _programs import BuildError, Built, Say

HERE = Path(__file__).resolve().parent / "images"
RELEASE = "trixie"
HAPROXY = ("haproxy", "-W", "-db", "-f", "/usr/local/etc/haproxy/haproxy.cfg")
NGINX = ("nginx", "-g", "load_module /usr/lib/nginx/modules/ngx_stream_module.so; daemon off;")


@dataclass(frozen=True)
class Content:
    """The content of a container image: one binary, its path in the image, and the entrypoint.

    `program` names the binary, and `built` the directory in programs/ that builds it. `built` is None if the binary
    comes from the base image or from tests/e2e itself. If `bare` is true, the image has no base image.
    """

    built: str | None = None
    program: str | None = None
    path: str = ""
    entrypoint: tuple[str, ...] = ()
    bare: bool = False


def _kubernetes(name: str) -> Content:
    return Content("kubernetes", name, f"/usr/local/bin/{name}")


# The content of each image, keyed by the last part of its repository name, such as "kube-proxy".
CONTENTS = {
    **{
        name: _kubernetes(name)
        for name in (
            "kube-apiserver",
            "kube-controller-manager",
            "kube-scheduler",
            "kube-proxy",
        )
    },
    "coredns": Content("coredns", "coredns", "/coredns", ("/coredns",), bare=True),
    "pause": Content(None, "pause", "/pause", ("/pause",), bare=True),
    "flannel": Content("flannel", "flanneld", "/opt/bin/flanneld", ("/opt/bin/flanneld",)),
    "flannel-cni-plugin": Content("flannel-cni", "flannel", "/flannel"),
    "haproxy": Content(entrypoint=HAPROXY),
    "nginx": Content(entrypoint=NGINX),
    "etcd": Content("etcd", "etcd", "/usr/local/bin/etcd"),
    **{
        name: Content(name, name, f"/{name}", (f"/{name}",))
        for name in ("kube-router", "metrics-server")
    },
    "registry": Content("registry", "registry", "/bin/registry", ("/bin/registry",), bare=True),
    # The image for pods that the tests themselves start. Kubespray does not use it.
    "e2e-tools": Content(),
    "mock-autoscaler": Content(None, "mock-autoscaler", "/cluster-proportional-autoscaler"),
}


def push(
    images: Iterable[tuple[str, str]],
    built: Mapping[str, Built],
    registry: str,
    done: Path,
    say: Say,
    supplied: Mapping[tuple[str, str], tuple[Path, str]],
) -> None:
    """Build and push the images that the registry does not have yet.

    `images` holds (repository, tag) pairs. The registry part of each repository is replaced by `registry`, the
    HOST:PORT of a running registry. The file `done` records what has been pushed. Raises BuildError if Kubespray needs
    an image that is neither supplied nor built here.
    """
    wanted = sorted({(repository.split("/", 1)[1], tag) for repository, tag in images})
    ours = [image for image in wanted if image not in supplied]
    unknown = [f"{name}:{tag}" for name, tag in ours if name.rsplit("/", 1)[-1] not in CONTENTS]
    if unknown:
        raise BuildError(f"Kubespray pulls {', '.join(unknown)}, which tests/e2e cannot make.")
    there = json.loads(done.read_text(encoding="utf-8")) if done.is_file() else {}
    keys = {(name, tag): _key(name, tag, built) for name, tag in ours}
    keys |= {image: digest for image, (_folder, digest) in supplied.items()}
    todo = [image for image in wanted if there.get(":".join(image)) != keys[image]]
    if not todo:
        return
    base = _base(say)
    say(f"making {len(todo)} images")

    def one(image: tuple[str, str]) -> None:
        if image in supplied:
            copy = [
                "skopeo",
                "copy",
                "-q",
                "--all",
                "--preserve-digests",
                "--dest-tls-verify=false",
            ]
            target = f"docker://{registry}/{':'.join(image)}"
            subprocess.run([*copy, f"dir:{supplied[image][0]}", target], check=True)
        else:
            _make(*image, base, built, registry)

    # Push the first image alone, so that the others can reuse its base layer.
    one(todo[0])
    with ThreadPoolExecutor(max_workers=2) as pool:
        list(pool.map(one, todo[1:]))
    there.update({":".join(image): keys[image] for image in todo})
    done.write_text(json.dumps(there, indent=1, sort_keys=True), encoding="utf-8")
    say(f"{len(wanted)} images in the registry")


def recipes(images, supplied):
    """Return the directories in programs/ that must be built for the `images` that are not in `supplied`."""
    names = [name for name, tag in images if (name.split("/", 1)[1], tag) not in supplied]
    return {CONTENTS.get(name.rsplit("/", 1)[-1], Content()).built for name in names}


def _content(name: str) -> Content:
    return CONTENTS[name.rsplit("/", 1)[-1]]


def _key(name: str, tag: str, built: Mapping[str, Built]) -> str:
    """Return a hash of the image's inputs."""
    content = _content(name)
    programs = built[content.built].programs if content.built and content.program else {}
    parts = [repr(content), tag, str(programs.get(content.program or "", ""))]
    parts += [path.read_text(encoding="utf-8") for path in sorted(HERE.iterdir())]
    return hashlib.sha256("\0".join(parts).encode()).hexdigest()[:16]


def _base(say: Say) -> str:
    """Return the base image, building it if needed: a minimal Debian with the tools that the binaries call."""
    text = (HERE / "packages.txt").read_text(encoding="utf-8")
    words = [
        word for line in text.splitlines() if not line.startswith("#") for word in line.split()
    ]
    name = f"localhost/k8n-e2e-base:{hashlib.sha256(text.encode()).hexdigest()[:12]}"
    if _lab.podman("images", "-q", name):
        return name
    say(f"making the images' base with mmdebstrap ({RELEASE})")
    with tempfile.TemporaryDirectory(dir="/var/tmp") as scratch:
        tar = Path(scratch) / "rootfs.tar"
        subprocess.run(
            [
                "mmdebstrap", "-q", "--variant=minbase", f"--include={','.join(words)}",
                # Leave out documentation and locales, which neither Kubespray's manifests nor the tests need.
                "--dpkgopt=path-exclude=/usr/share/doc/*", "--dpkgopt=path-exclude=/usr/share/man/*",
                "--dpkgopt=path-exclude=/usr/share/locale/*", RELEASE, str(tar),
                *map(str, _lab.sources(RELEASE, Path(scratch))),
            ],
            check=True,
        )  # fmt: skip
        _lab.podman("import", "-q", tar, name)
    return name


def _make(name: str, tag: str, base: str, built: Mapping[str, Built], registry: str) -> None:
    content = _content(name)
    image = f"{registry}/{name}:{tag}"
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch)
        lines = [f"FROM {'scratch' if content.bare else base}"]
        if content.program:
            if content.built:
                shutil.copy(built[content.built].programs[content.program], folder / "program")
            elif content.program == "pause":
                _pause(folder / "program", tag)
            else:
                shutil.copy(HERE / content.program, folder / "program")
            lines.append(f"COPY program {content.path}")
        if content.entrypoint:
            lines.append(f"ENTRYPOINT {json.dumps(list(content.entrypoint))}")
        (folder / "Containerfile").write_text("\n".join(lines) + "\n", encoding="utf-8")
        _lab.build(image, folder)
    _lab.podman("push", "-q", "--tls-verify=false", image)
    _lab.podman("rmi", image)


def _pause(target: Path, tag: str) -> None:
    subprocess.run(
        ["gcc", "-Os", "-static", f'-DVERSION="{tag}"', "-o", str(target), str(HERE / "pause.c")],
        check=True,
    )
    target.chmod(0o755)
