# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Load this collection's code into a host's Python through standard input, without writing to disk.

A "program" is a compressed set of module sources. One module has a function main(request, program), which may start the
same program again as root.
"""

from __future__ import annotations

import json
import signal
import sys
import zlib
from importlib import import_module
from importlib.machinery import ModuleSpec
from typing import TYPE_CHECKING, Any, BinaryIO, Mapping

if TYPE_CHECKING:
    from types import ModuleType
    from typing import Sequence

# The fixed bootstrap code for `python -c`. It reads a length, executes that many bytes of standard input, and leaves
# the rest of the input to that code.
START = 'import sys;i=sys.stdin.buffer;exec(compile(i.read(int(i.readline())),"k8n","exec"))'
# Isolated mode without site: the user's files and site packages cannot be imported, and startup is twice as fast.
OPTIONS = ("-I", "-S", "-c", START)
# The package of a program's modules, and this module's name. Spelled out, since __name__ is "__main__" on the host.
PACKAGE = "ansible_collections.k8n.cluster.plugins.module_utils._host"
NAME = f"{PACKAGE}.boot"


def pack(sources: Mapping[str, str]) -> bytes:
    """Pack module sources, keyed by module name, into a program. This module must be among them."""
    return zlib.compress(json.dumps(sources).encode(), 9)


def opening(program: bytes, echo: int = 0) -> bytes:
    """Return the first message to send to the host: this module's source, and the size of `program`.

    The host then echoes the next `echo` bytes that it receives, so that the sender can measure latency.
    """
    boot = _unpack(program)[NAME].encode()
    return b"%d\n%s%d %d\n" % (len(boot), boot, echo, len(program))


def rest(program: bytes, module: str, request: Mapping[str, Any]) -> bytes:
    """Return the last message to send, which makes the host call main() of `module` and print the response."""
    return program + json.dumps([module, request]).encode() + b"\n"


def _unpack(program: bytes) -> dict[str, str]:
    sources: dict[str, str] = json.loads(zlib.decompress(program))
    return sources


class _Modules:
    """Finder and loader for in-memory modules. Not an importlib.abc.Loader, because importing that is slow."""

    def __init__(self, sources: Mapping[str, str]) -> None:
        self._sources = sources
        words = [name.split(".") for name in sources]
        self._packages = {".".join(each[:end]) for each in words for end in range(1, len(each))}

    def find_spec(
        self, name: str, _path: Sequence[str] | None = None, _target: ModuleType | None = None
    ) -> ModuleSpec | None:
        if name not in self._sources and name not in self._packages:
            return None
        return ModuleSpec(name, self, is_package=name in self._packages)  # type: ignore[arg-type] # no Loader: the class says why

    def create_module(self, _spec: ModuleSpec) -> None:
        """Use the default module creation."""

    def exec_module(self, module: ModuleType) -> None:
        name = module.__name__
        code = compile(self._sources.get(name, ""), name, "exec", dont_inherit=True)
        exec(code, module.__dict__)


def run(stream: BinaryIO) -> None:
    """On the host, read the messages built by opening() and rest(), and call the requested module's main().

    The process is killed if the input takes more than a minute to arrive.
    """
    signal.alarm(60)
    echo, length = map(int, stream.readline().split())
    while echo > 0:
        heard = stream.read1(echo)  # type: ignore[attr-defined] # a BufferedReader
        if not heard:
            return
        echo -= len(heard)
        sys.stdout.buffer.write(heard)
        sys.stdout.buffer.flush()
    program = stream.read(length)
    sys.meta_path.insert(0, _Modules(_unpack(program)))
    module, request = json.loads(stream.readline())
    signal.alarm(0)
    import_module(module).main(request, program)


if __name__ == "__main__":
    run(sys.stdin.buffer)
