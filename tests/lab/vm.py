# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A Debian VM for tests that need a real kernel. Run as root; see tests/lab/README.md."""

from __future__ import annotations

import argparse
import os
import sys

import _vm
from _spec import LabError


def main() -> int:
    """Run a subcommand; exits with 2 on an error."""
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("up", help="boot the VM from a new disk")
    commands.add_parser("reboot", help="reboot it and wait for it")
    commands.add_parser("down", help="remove it")
    inside = commands.add_parser(
        "run", help="run a command in the network namespace that reaches it"
    )
    inside.add_argument("argv", nargs=argparse.REMAINDER)
    args = parser.parse_args()
    try:
        if os.geteuid():
            raise LabError("The VM needs a network namespace and a tap device: run this as root.")
        if args.command == "run":
            os.execvp(_vm.INSIDE[0], [*_vm.INSIDE, *args.argv])
        {"up": _vm.up, "reboot": _vm.reboot, "down": _vm.down}[args.command]()
    except LabError as exc:
        print(f"vm: {exc}", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
