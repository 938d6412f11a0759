# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Save the disks and volumes of a lab's container hosts ("guests") as a checkpoint, and boot them from one."""

from __future__ import annotations

import json
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import _guests
import _network
from _guests import podman
from _run import one_at_a_time, run
from _spec import LabError

# The rsync command for copying disks. It preserves overlayfs whiteouts and extended attributes, and compares times to
# the nanosecond.
_RSYNC = ("rsync", "-aHXS", "--numeric-ids", "--delete", "--mkpath", "--modify-window=-1")
_VANISHED = 24


def save(lab, target):
    """Save the disks of all guests in the directory `target`.

    All guests are paused at once, so the checkpoint equals the state after a power loss. They keep running afterwards.
    Unchanged files are hard links into the other checkpoints next to `target`.
    """
    if target.exists() and not (target / "images").is_file():
        raise LabError(f"{target} exists and is not a checkpoint. Name a new directory.")
    partial = target.with_name(f".{target.name}")
    shutil.rmtree(partial, ignore_errors=True)
    others = [path.parent for path in target.parent.glob("[!.]*/images")][:20]
    disks = {**_disks(lab), "state": lab.state}

    def copy(name):
        links = (f"--link-dest={other / name}" for other in others)
        return run(*_RSYNC, *links, f"{disks[name]}/", partial / name, check=False)

    names = [lab.container(guest) for guest in lab.guests]
    for name in disks:
        (partial / name).mkdir(parents=True)
    # Copy most data while the guests still run. That keeps the pause short, so that no lease in the cluster expires
    # during it.
    _each(copy, disks)
    try:
        podman("pause", *names)
        errors = [
            done.stderr for done in _each(copy, disks) if done.returncode not in (0, _VANISHED)
        ]
    finally:
        podman("unpause", *names)
    if errors:
        raise LabError(f"Cannot save {target}: {errors[0]}")
    (partial / "images").write_text(_images(lab))
    shutil.rmtree(target, ignore_errors=True)
    partial.rename(target)


def is_usable(lab, source):
    """Return True if the checkpoint `source` was saved with the lab's current guests and images.

    A checkpoint holds only the differences from those images, so it is useless with others.
    """
    return (source / "images").is_file() and (source / "images").read_text() == _images(lab)


def restore(lab, source):
    """Boot the guests from a checkpoint. For existing guests, only the differences are copied."""
    if not is_usable(lab, source):
        raise LabError(
            f"{source} is not a checkpoint of these hosts and this guest image. Save a new one."
        )
    with one_at_a_time():
        _network.down(lab)
    existing = podman("ps", "-a", "--format={{.Names}}").split()
    for guest in lab.guests:
        if (name := lab.container(guest)) in existing:
            podman("unpause", name, check=False)
            podman("stop", "-t", "0", name)
            podman("container", "cleanup", name)
        else:
            _guests.create(lab, guest, _guests.ensure_image(guest.release))
            # Start and stop the new guest before restoring its files, because podman resets a volume's owner and mode
            # on first use.
            podman("start", name)
            podman("stop", "-t", "0", name)
    disks = {**_disks(lab), "state": lab.state}
    _each(lambda name: run(*_RSYNC, f"{source / name}/", disks[name]), disks)
    _guests.write_logins(lab, (lab.state / "known_hosts").read_text().splitlines())
    _guests.prepare_machine(lab)
    _each(lambda guest: _guests.on(lab, guest), lab.guests)


def _images(lab):
    ids = {
        each: podman("images", "-q", _guests.ensure_image(each))
        for each in {guest.release for guest in lab.guests}
    }
    return json.dumps({guest.name: ids[guest.release] for guest in lab.guests})


def _disks(lab):
    found = {}
    for guest, details in zip(
        lab.guests, json.loads(podman("inspect", *map(lab.container, lab.guests)))
    ):
        if details["Driver"] != "overlay":
            raise LabError(
                f"Checkpoints need podman's overlay storage driver; it uses {details['Driver']}."
            )
        found[f"{guest.name}/root"] = Path(details["GraphDriver"]["Data"]["UpperDir"])
        for volume in (each for each in details["Mounts"] if each["Type"] == "volume"):
            found[f"{guest.name}/{Path(volume['Destination']).name}"] = Path(volume["Source"])
    return found


def _each(function, items):
    with ThreadPoolExecutor(4) as pool:
        return list(pool.map(function, items))
