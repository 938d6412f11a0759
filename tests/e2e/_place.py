# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The offline mirror (class Place), which builds and serves every file and image that Kubespray downloads.

A mirror serves everything that was built for any Kubespray release, so a cluster can be upgraded from it. Only the
mirror's Kubespray variables are specific to one release.
"""

from __future__ import annotations

import fcntl
import hashlib
import os
from collections.abc import Collection, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import _files
import _images
import _internet
import _lab
import _machine
import _programs
import _servers
import _supplied
import _wanted
import yaml
from _programs import Built, Say

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
FILES_PORT = 8088
REGISTRY_PORT = 5000
# The repository and tag of the image for pods that the tests themselves start. Kubespray does not use it.
TOOLS = ("registry/e2e-tools", "1")
MOCK_AUTOSCALER = ("registry/mock-autoscaler", "1")
# A Kubespray setting that makes the mirror also hold the image of the registry add-on, which one test enables.
ADDON = "registry_enabled: true"
# Images that kubeadm needs but that Kubespray's `downloads` does not list.
KUBEADM_IMAGES = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy")


@dataclass(frozen=True)
class Place:
    """A built mirror: binaries by module, the file directory, the registry storage and the Kubespray variables."""

    built: Mapping[str, Built]
    files: Path
    storage: Path
    variables: Mapping[str, Any]
    settings: Mapping[str, str]
    kubernetes: str
    # True if the mirror impersonates the public servers, so that the cluster needs no mirror variables.
    is_public: bool = False

    def group_vars(self, gateway: str) -> dict[str, str]:
        """Return the group_vars/k8s_cluster files, by name, for a cluster that reaches the mirror at `gateway`."""
        if self.is_public:
            return {
                "z-hosts.yml": self.settings["z-hosts.yml"],
                "z-place.yml": yaml.safe_dump(dict(self.variables)),
            }
        here = {
            "files_repo": f"http://{gateway}:{FILES_PORT}/{self.files.name}",
            "registry_host": f"{gateway}:{REGISTRY_PORT}",
        }
        return {**self.settings, "z-place.yml": yaml.safe_dump({**here, **self.variables})}

    def versions(self) -> dict[str, str]:
        """Return the version of each component in the mirror."""
        built = {name: each.version for name, each in self.built.items()}
        return {"kubernetes": self.kubernetes, **built}

    def tools(self, gateway: str, image: tuple[str, str] = TOOLS) -> str:
        """Return the full name of an image that only tests use, for a cluster that reaches the mirror at `gateway`."""
        name, tag = image
        registry = "quay.io" if self.is_public else f"{gateway}:{REGISTRY_PORT}"
        return f"{registry}/{name.split('/', 1)[1]}:{tag}"

    @contextmanager
    def serve(self, gateway: str) -> Iterator[None]:
        """Run the file server, registry and DNS server for the duration of the block, at `gateway`."""
        program = self.built["registry"].programs["registry"]
        with ExitStack() as stack:
            stack.enter_context(_servers.files(self.files.parent, gateway, FILES_PORT))
            stack.enter_context(_servers.registry(program, self.storage, gateway, REGISTRY_PORT))
            address = name_server(gateway)
            stack.enter_context(_servers.dns(address, _internet.NAMES if self.is_public else ()))
            if self.is_public:
                stack.enter_context(
                    _internet.serve(address, self.files, self.storage, cache() / "tls")
                )
            yield


def name_server(gateway):
    """Return the address of the lab's working DNS server, in the subnet of `gateway`.

    The gateway address cannot be used: it drops DNS queries, to simulate an unresponsive name server.
    """
    return f"{gateway.rpartition('.')[0]}.{_lab.DNS_HOST}"


def cache() -> Path:
    """Return the cache directory for build results, shared by all of this user's checkouts."""
    home = os.environ.get("XDG_CACHE_HOME") or str(Path.home() / ".cache")
    return Path(home) / "k8n-cluster" / "e2e"


def make(
    say: Say,
    environment: Mapping[str, str] | None = None,
    settings: str = "",
    defaults: Collection[str] = (),
    kubernetes: str = "",
) -> Place:
    """Return the offline mirror, after building the binaries and images that are not cached yet.

    `environment` makes ansible-playbook use another Kubespray than the installed one. `settings` is the text of extra
    group_vars whose images are also needed. `defaults` lists variables of group_vars.yml that keep Kubespray's default
    instead. `kubernetes` overrides Kubespray's default version. Raises BuildError or EvaluationError.
    """
    if missing := _programs.missing_toolchain():
        raise _programs.BuildError(missing)
    folder = cache()
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        common = _settings(defaults)
        if kubernetes:
            common["z-hosts.yml"] += f"kube_version: {kubernetes}\n"
        return _make(folder, say, environment, settings, common)


def _make(folder, say, environment, settings, common):
    names = [recipe.version for recipe in _programs.recipes() if recipe.version]
    names += [packing.version for packing in _files.PACKINGS.values()]
    wanted = _wanted.wanted([*common.values(), ADDON], names, environment)
    further = (
        _wanted.wanted([*common.values(), settings], [], environment).images if settings else ()
    )
    kubernetes = wanted.versions["kube_version"]
    control_plane = [(f"registry/{name}", f"v{kubernetes}") for name in KUBEADM_IMAGES]
    images = [*wanted.images, *further, *control_plane, TOOLS, MOCK_AUTOSCALER]
    base, supplied = str(_default("files_repo")), _supplied.read()
    given = [file for file in wanted.files if file.url.removeprefix(f"{base}/") in supplied.files]
    rest = replace(wanted, files=tuple(file for file in wanted.files if file not in given))
    recipes = {
        _files.PACKINGS[file.name].built for file in rest.files if file.name in _files.PACKINGS
    }
    recipes |= {"registry", *_images.recipes(images, supplied.images)}
    built = _programs.build(wanted.versions, folder, say, recipes)
    sources = sorted(str(path) for each in built.values() for path in each.programs.values())
    sources += (file.url for file in given)
    files = folder / "files" / hashlib.sha256("\0".join(sources).encode()).hexdigest()[:12]
    variables = _files.pack(rest, built, base, files) | _files.link(given, supplied, base, files)
    storage = folder / "registry"
    port = REGISTRY_PORT
    with _servers.registry(built["registry"].programs["registry"], storage, "127.0.0.1", port):
        _images.push(
            images, built, f"127.0.0.1:{port}", folder / "images.json", say, supplied.images
        )
    return Place(built, files, storage, variables | _machine.variables(), common, kubernetes)


def _settings(without: Collection[str] = ()) -> dict[str, str]:
    """Return the group_vars files that all mirrors share, omitting the variables in `without`."""
    lab = yaml.safe_load((HERE / "group_vars.yml").read_text(encoding="utf-8"))
    return {
        "offline.yml": (ROOT / "docs/offline/group_vars.yml").read_text(encoding="utf-8"),
        "z-hosts.yml": yaml.safe_dump({name: lab[name] for name in lab if name not in without}),
    }


def _default(name: str) -> Any:
    return yaml.safe_load(_settings()["offline.yml"])[name]


if __name__ == "__main__":
    make(print)
