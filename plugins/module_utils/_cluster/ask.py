# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run cluster tools such as kubectl and etcdctl with a timeout and a clean environment."""

from __future__ import annotations

import json
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable, Mapping, Sequence
from urllib.parse import quote

from .._commands import CommandTimeoutError, run, run_read_only, timed_out

# A command prefix that clears the environment. Proxy variables and variables such as KUBECONFIG could redirect
# requests, and etcdctl fails if an option is set by both a variable and a flag.
BARE = ["/usr/bin/env", "-i", "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "ETCDCTL_API=3"]
# A short query spends a third of its CPU time in Go's garbage collector, which saves it only 1 MiB.
_QUERY = [*BARE, "GOGC=400"]
_MAX_OUTPUT = 32 * 1024 * 1024
_MAX_ERROR = 300
# Limit on parallel commands: each takes about 50 MiB, and the host may have little memory.
_AT_ONCE = 4
# Items per list request, so that the size of a response does not grow with the cluster.
_PAGE = 500
# The time limit for fetching all pages of one list. It must be less than k8n_probe_timeout, the limit of the whole
# task.
_LIST_SECONDS = 60.0
_COMMAND_SECONDS = 120.0


class AskError(Exception):
    """A command returned no usable result. The message gives the reason in one line."""


def ask_all(questions: Mapping[str, Callable[[], Any]]) -> dict[str, Any]:
    """Call the functions in `questions` concurrently, and return their results under the same keys.

    If a function raises AskError or gets a response in an unexpected format, its result is None and the reason is
    stored under the key "errors".
    """
    errors: dict[str, str] = {}

    def answer(name: str) -> Any:
        try:
            return questions[name]()
        except AskError as exc:
            errors[name] = str(exc)
        except (AttributeError, IndexError, KeyError, TypeError, ValueError):
            errors[name] = "the response has an unexpected format"
        return None

    with ThreadPoolExecutor(_AT_ONCE) as pool:
        return {**dict(zip(questions, pool.map(answer, questions))), "errors": errors}


def ask(argv: list[str], timeout: float) -> Any:
    """Run a command and return its parsed JSON output, regardless of the exit status.

    `timeout` is in seconds. Raises AskError if the output is not JSON or is an empty value.
    """
    done = run_read_only({"kind": "command", "argv": [*_QUERY, *argv]}, timeout, _MAX_OUTPUT)
    try:
        answer = json.loads(done["stdout"])
    except ValueError:
        answer = None
    # Treat an empty value as a failure, because etcdctl prints an empty list if no endpoint responded.
    if not answer:
        raise AskError(_reason(done, argv[0]))
    return answer


def read(argv: Sequence[str], timeout: float) -> str:
    """The standard output of a read-only command. Raises CommandTimeoutError if its retry times out too."""
    done = run_read_only({"kind": "command", "argv": list(argv)}, timeout, _MAX_OUTPUT)
    if timed_out(done):
        raise CommandTimeoutError(" ".join(each for each in argv if each not in BARE), timeout)
    return str(done["stdout"])


def failure(argv: Sequence[str], timeout: float) -> str | None:
    """The standard error of a read-only command that fails, None if it succeeds."""
    done = run_read_only({"kind": "command", "argv": [*BARE, *argv]}, timeout)
    return str(done["stderr"] or f"exit status {done['rc']}") if done["rc"] else None


def output(argv: Sequence[str], timeout: float, name: str, error: type[Exception]) -> str:
    """Run a command and return its standard output. `timeout` is in seconds.

    If the command fails, raise `error` with a message that refers to the command as `name`.
    """
    done = run({"kind": "command", "argv": [*BARE, *argv]}, timeout)
    if done["rc"]:
        said = [line for line in done["stderr"].splitlines() if line.strip()] or ["no output"]
        raise error(f"{name} exited with status {done['rc']}: {said[-1][:_MAX_ERROR]}")
    return str(done["stdout"])


def do(argv: Sequence[str], error: type[Exception]) -> str:
    """Like output(), with a two-minute timeout. Errors quote `argv`, so it must not contain secrets."""
    return output(argv, _COMMAND_SECONDS, f"'{' '.join(argv)}'", error)


def ask_pages(
    argv: list[str], path: str, keep: Callable[[Any], Any], timeout: float
) -> dict[str, Any]:
    """Fetch all pages of an API list, and return {"items": [...]} with `keep` applied to each item.

    `argv` is the command without the path. `timeout` is in seconds per page. Raises AskError.
    """
    items: list[Any] = []
    more = ""
    deadline = time.monotonic() + _LIST_SECONDS
    while time.monotonic() < deadline:
        joint = "&" if "?" in path else "?"
        answer = ask([*argv, f"{path}{joint}limit={_PAGE}{more}"], timeout)
        items += map(keep, answer["items"])
        token = (answer.get("metadata") or {}).get("continue")
        if not token:
            return {"items": items}
        more = f"&continue={quote(token, safe='')}"
    raise AskError(f"the list request did not finish within {_LIST_SECONDS:g} s")


def _reason(done: dict[str, Any], program: str) -> str:
    """Return the last line of a failed command's stderr, which is where kubectl and etcdctl print the cause."""
    lines = [" ".join(line.split()) for line in done["stderr"].splitlines() if line.strip()]
    said = lines[-1] if lines else f"{program} exited with status {done['rc']} and no output"
    return said[:_MAX_ERROR]
