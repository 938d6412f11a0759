# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The host side of node_probe, which runs as the SSH user."""

from __future__ import annotations

import base64
import json
import os
import sys
from typing import Any, Mapping

from .._hostname import HostnameCheck
from .._sudo_check import check_sudo, control_from, judge, measured
from . import storage
from .launch import launch


def probe(request: Mapping[str, Any], program: bytes) -> dict[str, Any]:
    """Run the sudo check, the hostname check and the data collectors, and return their results.

    `request` has the module's options sudo, hostname and control, and Ansible's remote_tmp. `program` is the packed
    code of the collectors, which runs in a second process, as root if possible.
    """
    # Start the lookup first and read its result last, so that a slow DNS query overlaps with the sudo check.
    names = HostnameCheck(**request["hostname"])
    control = control_from(request["control"])
    given = request["sudo"]
    runs = check_sudo(control, given["samples"], given["timeout"])
    # This result only decides how to launch the collectors. The control node evaluates the measurements again.
    sudo, _problems = judge(runs, control, given["timeout"], given["slow_seconds"])
    wants = wanted(request["control"]["wants"], sudo["user"], request["remote_tmp"])
    answer = launch(wants, sudo, control.password, program, control.program)
    return {
        "python": {"path": sys.executable, "version": sys.version.split()[0]},
        "measured": {"sudo": measured(runs), "hostname": names.measured()},
        "answer": answer,
    }


def wanted(given: str | None, login: str, remote_tmp: str) -> dict[str, Any]:
    """Return the arguments for the collectors: the base64 JSON in `given`, plus details of the SSH user `login`."""
    return {
        **(json.loads(base64.b64decode(given)) if given else {}),
        "login": login,
        "remote_tmp": storage.remote_tmp(remote_tmp),
    }


def main(request: Mapping[str, Any], program: bytes) -> None:
    """Entry point of the process that the control node starts over SSH. Prints one line of JSON.

    Raises OSError if there is no temporary space for the modules of later tasks.
    """
    storage.check_temp_space()
    sys.stdout.write(json.dumps(probe(request, program)) + "\n")
    sys.stdout.flush()
    # Skip Python's interpreter cleanup, to save time.
    os._exit(0)
