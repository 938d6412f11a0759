# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Fetch Kubespray's files and images in parallel, so that its download role can be skipped."""

from __future__ import annotations

import os
import shlex
import shutil
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPException
from pathlib import Path
from typing import IO, Any, Callable, Mapping, Sequence

from .._commands import run
from .._host import pulls
from . import downloaded
from .ask import do

_AT_ONCE = 4
_PULL_SECONDS, _REQUEST_SECONDS = 900.0, 10.0
# Images are pulled in the background only if the files were downloaded within this time. On a slower link, the images
# might arrive after Kubespray's timeouts.
_FAST_SECONDS = 60.0
_WHEN_READY = """
for attempt in $(seq 300); do {crictl} info && break; sleep 3; done
for attempt in 1 2 3; do printf '%s\\n' "$@" | xargs -n 1 -P 2 {pull} && break; sleep 10; done
"""
Opener = Callable[[str], IO[bytes]]


class FetchError(Exception):
    """Prefetching failed, so Kubespray's download role must run, and will report the cause.

    The message contains no URL, because a URL may include a password.
    """


def fetch(expected: Mapping[str, Any], sources: Mapping[str, Any], open_url: Opener) -> None:
    """Download the missing files and images. Raises FetchError.

    `sources` has the URLs by checksum, the registries by image, and the pull command.
    """
    began = time.monotonic()
    files = [
        each
        for each in expected["files"]
        if downloaded.first_missing({"files": [each], "images": []})
    ]
    with ThreadPoolExecutor(_AT_ONCE) as pool:
        list(pool.map(lambda file: _file(file, sources["urls"][file["checksum"]], open_url), files))
        images, pull = downloaded.missing_images(expected), shlex.split(sources["pull"])
        if os.path.exists(pull[0]) and os.path.exists(expected["crictl"]):
            list(pool.map(lambda image: _pull(pull, image), images))
        elif images and time.monotonic() - began > _FAST_SECONDS:
            raise FetchError("the link is too slow to pull the images in the background")
        elif images:
            # Test each pull first, because a background pull cannot report a failure.
            list(pool.map(lambda image: _check(image, sources["registries"].get(image)), images))
            _pull_later(expected["crictl"], pull, images)


def _file(file: Mapping[str, Any], url: str, open_url: Opener) -> None:
    path = Path(file["path"])
    try:
        for directory in reversed(path.parents):
            directory.mkdir(mode=0o755, exist_ok=True)
            # Refuse a directory that another user owns: under /tmp, anyone could have created it first.
            if directory.lstat().st_uid not in (0, os.geteuid()):
                raise FetchError(f"{directory} belongs to another user")
        with tempfile.TemporaryDirectory(dir=str(path.parent)) as staging:
            new = Path(staging, path.name)
            with open_url(url) as response, new.open("wb") as target:
                shutil.copyfileobj(response, target, 2**20)
            if not downloaded.matches(new, *file["checksum"].split(":")):
                raise FetchError(f"the download of {path} has the wrong checksum")
            new.chmod(0o755)
            new.replace(path)
    except (HTTPException, OSError, ValueError) as exc:
        raise FetchError(f"{path} could not be downloaded") from exc
    if file["extracted"]:
        do(
            [
                "tar",
                "-x",
                "--no-same-owner",
                "--no-overwrite-dir",
                "-f",
                str(path),
                "-C",
                str(path.parent),
            ],
            FetchError,
        )


def _pull(pull: Sequence[str], image: str) -> None:
    if run({"kind": "command", "argv": [*pull, image]}, _PULL_SECONDS)["rc"]:
        raise FetchError(f"{image} could not be pulled")


def _check(image: str, registry: Mapping[str, Any] | None) -> None:
    if registry is None or pulls.probe({**registry, "image": image}, {}, _REQUEST_SECONDS):
        raise FetchError(f"a test pull of {image} failed")


def _pull_later(crictl: str, pull: Sequence[str], images: Sequence[str]) -> None:
    """Pull the images in the background once Kubespray has installed the container runtime.

    The kubelet pulls any image that is still missing.
    """
    script, null = (
        _WHEN_READY.format(crictl=shlex.quote(crictl), pull=shlex.join(pull)),
        subprocess.DEVNULL,
    )
    subprocess.Popen(  # pylint: disable=ansible-bad-function
        ["sh", "-c", script, "k8n-pull", *images],
        stdin=null,
        stdout=null,
        stderr=null,
        cwd="/",
        start_new_session=True,
    )
