# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Output during a run: failures immediately, ignored failures in one line, and nothing for successes."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from .._text.lines import printable
from .._text.mask import Mask
from .._text.outside import is_word
from . import failure, quiet
from .attempts import Attempts
from .failure import Failure

# Keys of a debug task's result that are not part of its message.
_METADATA_KEYS = frozenset(("changed", "invocation", "warnings", "deprecations", "item", "failed"))
Say = Callable[[str, str], None]


def diffs(result: Mapping[str, Any]) -> list[Any]:
    """Return the diffs of a changed result, or of its changed loop items."""
    results = result["results"] if isinstance(result.get("results"), list) else [result]
    return [
        _cleaned(each["diff"])
        for each in results
        if isinstance(each, Mapping) and each.get("diff") and each.get("changed")
    ]


def _cleaned(diff: Any) -> Any:
    """Strip control characters from file content. This must happen before Ansible adds its own color codes."""
    if isinstance(diff, str):
        return printable(diff)
    if isinstance(diff, Mapping):
        return {name: _cleaned(each) for name, each in diff.items()}
    return [_cleaned(each) for each in diff] if isinstance(diff, list) else diff


class Report:
    """Prints each distinct failure in full once, and one line for each further host with the same failure."""

    def __init__(self, say: Say, log: Callable[[str], None], columns: int) -> None:
        """`say(text, color)` prints to the screen, and `log(text)` writes to the log.

        The color is error, unreachable, ignored or plain. Explanations and fixes are wrapped to `columns`.
        """
        self._columns = columns
        self._say = say
        self._log = log
        self._attempts = Attempts()
        self._seen: set[tuple[str, ...]] = set()
        self._ignored: dict[tuple[str, tuple[str, ...]], list[Failure]] = {}
        # The (task, host) pairs of loops whose failed items have already been reported.
        self._items: set[tuple[str, str]] = set()
        # The cause of the first failure that is neither ignored nor rescued.
        self.cause = ""

    def failed(self, result: Any, host: str, ignore: bool) -> None:
        """Report a failed task, unless it is a loop whose items have already been reported."""
        if (result._task._uuid, result._host.get_name()) not in self._items:
            self._one("FAILED", result, host, ignore)

    def item_failed(self, result: Any, host: str, label: object) -> None:
        """Report a failed loop item."""
        self._items.add((result._task._uuid, result._host.get_name()))
        ignore = result._task_fields.get("ignore_errors") is True
        self._one("FAILED", result, host, ignore, printable(str(label)))

    def retried(self, result: Any, host: str) -> None:
        """Note a failed attempt. The first goes to the log, which otherwise has only the last."""
        this = failure_of(result, host)
        if self._attempts.retried(this):
            self._log("\n".join(failure.full("FIRST ATTEMPT", this)))

    def unreachable(self, result: Any, host: str) -> None:
        """Report an unreachable host."""
        ignore = bool(result._task.ignore_unreachable)
        self._one("UNREACHABLE", result, host, ignore)

    def _one(self, kind: str, result: Any, host: str, ignore: bool, item: str = "") -> None:
        task, this = result._task, failure_of(result, host, ignore, item)
        if ignore:
            if not quiet.of_kubespray(this.path):
                self._ignored.setdefault((task._uuid, this.said), []).append(this)
            return
        if kind != "UNREACHABLE":
            this = self._attempts.with_first(this)
        if not self.cause and (kind == "UNREACHABLE" or not this.rescue):
            self.cause = failure.cause(kind, this)
        color = "unreachable" if kind == "UNREACHABLE" else "error"
        if self._first(kind, task._uuid, *this.said):
            self._say("\n".join(failure.full(kind, this)), color)
        else:
            self._say(failure.same(kind, this), color)
        for known in this.known:
            if self._first("means", task._uuid, known.meaning):
                text = "\n".join(failure.means(known, self._columns))
                self._say(text, "plain")
                self._log(text)

    def _first(self, *what: str) -> bool:
        seen = what in self._seen
        self._seen.add(what)
        return not seen

    def task_over(self) -> None:
        """Print the ignored failures of the task that has just ended."""
        for failures in self._ignored.values():
            self._say(failure.ignored(failures), "ignored")
        self._ignored.clear()

    def message(self, result: Any, host: str) -> None:
        """Print a debug task's message. Identical messages from several hosts are printed once."""
        if "results" in result._result or "censored" in result._result:
            return  # a loop's items were already printed, and no_log results must stay hidden
        values = {
            key: value
            for key, value in result._result.items()
            if key not in _METADATA_KEYS and not key.startswith(("_", "ansible_"))
        }
        path = result._task.get_path() or ""
        lines = failure.said(values if "msg" in values else {"msg": values}, path=path)
        if quiet.message(path, lines):
            return
        if lines and self._first("message", result._task._uuid, *lines):
            self._say("\n".join([f"{host}: {lines[0]}", *lines[1:]]), "plain")


def failure_of(result: Any, host: str, ignore: bool = False, item: str = "") -> Failure:
    """Return the failure in a task's result."""
    task, path, values = result._task, result._task.get_path() or "", result._result
    error = getattr(result, "exception", None)
    # The attempts of one task share its ID. A rescue section's task that registers the same variable repeats it too.
    names = (task._uuid, *([f"{path.rpartition(':')[0]} {task.register}"] if task.register else ()))
    return Failure(
        host=f"{host}{once(task)}",
        task=printable(task.get_name()),
        path=path,
        said=failure.said(values, failure.causes(error), path),
        item=Mask()(item),
        rescue=not ignore and has_rescue(task),
        login=_login(result),
        attempt_of=frozenset(f"{each} {values.get('item')}" for each in names),
        has_crashed=quiet.of_collection(path) and failure.is_crash(values, error),
    )


def once(task: Any) -> str:
    """Return the suffix for the host name of a run_once task."""
    return " (once, for all hosts)" if task.run_once else ""


def has_rescue(task: Any) -> bool:
    """Return True if an enclosing block has a rescue section that the task is not part of."""
    inner, outer = task, task._parent
    while outer is not None:
        rescue = getattr(outer, "rescue", None)
        if rescue and not any(each._uuid == inner._uuid for each in rescue):
            return True
        inner, outer = outer, outer._parent
    return False


def _login(result: Any) -> tuple[str, str]:
    """Return the address and the user from the inventory. Without a plain address, ssh may know the host's name."""
    name = str(result._task_fields.get("delegate_to") or result._host.name)
    given = result._host.vars if name == result._host.name else {}
    address, user = (str(given.get(each, "")) for each in ("ansible_host", "ansible_user"))
    return address if is_word(address) else name, user if is_word(user) else ""
