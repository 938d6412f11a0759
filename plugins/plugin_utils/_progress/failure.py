# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Format a failure for the user: the host, the task and its location, the module's output and an explanation."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._cluster import static_pod
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
)

from .._text.fixes import command_lines
from .._text.lines import clip, printable, wrapped
from .._text.mask import Mask
from .._text.words import some
from .causes.model import OWN_FAULT, Known
from .known import OUTSIDE, explain
from .quiet import of_collection, of_kubespray

INDENT = " " * 8
# The result keys to show, in this order. The rest of the result is in the log.
_LABELLED = (
    "assertion",
    "response",
    "failures",
    "rc",
    "stderr",
    "stdout",
    "module_stderr",
    "module_stdout",
    "cmd",
)
# The placeholder that ansible-core 2.19 and later use if tracebacks are disabled.
_NO_TRACEBACK = "(traceback unavailable)"
# Generic messages that add no information.
_HEADINGS = frozenset(("Task failed.", "Module failed."))
# How ansible-core begins the message of a task that raised an error instead of returning a result.
_RAISED = (
    "Task failed:", "The conditional check", "The task includes an option", "Unexpected failure", "MODULE FAILURE",
)  # fmt: skip
_ORIGIN = re.compile(r"Origin: (/.*)")
# The last screen has room for about this much of an error.
_QUOTED_LINES, _QUOTED_CHARACTERS = 3, 240
_SHORT = frozenset(("cmd", "rc"))
_HIDDEN = frozenset(
    (
        *_LABELLED, "msg", "reason", "changed", "failed", "unreachable", "skipped", "invocation", "results", "item",
        "attempts", "retries", "warnings", "deprecations", "diff", "start", "end", "delta", "stdout_lines",
        "stderr_lines", "exception", "failed_when_result", "evaluated_to",
    )
)  # fmt: skip


@dataclass(frozen=True)
class Failure:
    """One host's failure of a task or a loop item. `said` holds the lines that the module reported."""

    host: str
    task: str
    path: str
    said: tuple[str, ...]
    item: str = ""
    rescue: bool = False
    # The address and the user of the SSH connection.
    login: tuple[str, str] = ("HOST", "")
    # Two failures with a common name here are attempts at the same work.
    attempt_of: frozenset[str] = frozenset()
    # The output of the last attempt, if `said` is that of the first.
    last_attempt: tuple[str, ...] = ()
    # Whether a task of this collection could not be evaluated or run, as opposed to reporting a failure.
    has_crashed: bool = False

    @property
    def known(self) -> tuple[Known, ...]:
        """The known causes that match this failure."""
        found = explain("\n".join(self.said), self.task, self.path, *self.login)
        # The host or the connection can make any task crash.
        is_outside = any(not each.message or each in OUTSIDE for each in found)
        return (OWN_FAULT,) if self.has_crashed and not is_outside else found

    @property
    def is_own_fault(self) -> bool:
        return OWN_FAULT in self.known


def is_crash(result: Mapping[str, Any], error: Any) -> bool:
    """Return whether Ansible itself has failed the task, for an error that is not in the user's variables."""
    if result.get("timedout") or not str(result.get("msg")).startswith(_RAISED):
        return False
    files = [_ORIGIN.match(str(each.formatted_source_context)) for each in _events(error)]
    return all(of_collection(each[1]) for each in files if each)


def _events(error: Any) -> Iterator[Any]:
    event = getattr(error, "event", None)
    while event is not None:
        yield event
        event = event.chain.event if event.chain else None


def causes(error: Any) -> list[str]:
    """Return the chain of messages in the error that ansible-core 2.19 and later attach to a result."""
    messages = (str(event.msg) for event in _events(error))
    return [message for message in messages if message not in _HEADINGS]


def said(result: Mapping[str, Any], why: Sequence[str] = (), path: str = "") -> tuple[str, ...]:
    """Return the module's full output as lines, plus the messages in `why` that it does not already contain.

    For a result censored by no_log, return only the notice. `path` is the file of the task.
    """
    if "censored" in result:
        return (printable(str(result["censored"])),)
    texts: list[str] = []
    for key in ("msg", "reason"):
        if result.get(key) not in (None, ""):
            texts.append(_text(result[key]))
    texts += [cause for cause in why if not any(cause.rstrip(".") in text for text in texts)]
    for key in _LABELLED:
        value = result.get(key)
        if value in (None, "", []) or (key == "rc" and value == 0):
            continue
        text = _text(value).strip()
        # Skip output that an earlier text already contains: a module often repeats its stderr as its msg.
        if text and (key in _SHORT or not any(text in earlier for earlier in texts)):
            texts.append(f"{key}: {text}")
    if not texts:
        rest = {
            key: value
            for key, value in result.items()
            if key not in _HIDDEN and not key.startswith("_")
        }
        texts.append(_text(rest) if rest else "The module gave no reason.")
    exception = result.get("exception")
    if isinstance(exception, str) and exception.strip():
        last = exception.strip().splitlines()[-1]
        if last != _NO_TRACEBACK and not any(last in text for text in texts):
            texts.append(f"exception: {last}")
    # Other results may be our own messages, whose advice must stay whole.
    if result.keys() & {*_LABELLED} or of_kubespray(path):
        texts = [*map(Mask(), texts)]
    return tuple(line.rstrip() for text in texts for line in printable(text).strip().splitlines())


def _text(value: Any) -> str:
    return value if isinstance(value, str) else json.dumps(value, default=str, ensure_ascii=False)


def full(kind: str, failure: Failure) -> list[str]:
    """Return the complete report of a failure, as lines."""
    lines = [f"{kind}  {failure.host}  {failure.task}"]
    if failure.item:
        lines.append(f"{INDENT}item: {failure.item}")
    if failure.path:
        lines.append(f"{INDENT}at {failure.path}")
    lines += [f"{INDENT}{line}" if line else "" for line in failure.said]
    if failure.last_attempt:
        lines.append(f"{INDENT}That was the first attempt. The last one failed differently:")
        lines += [f"{INDENT}{line}" if line else "" for line in failure.last_attempt]
    if failure.rescue:
        lines.append(f"{INDENT}(The block's rescue section runs next.)")
    return lines


def means(known: Known, columns: int) -> list[str]:
    """Return the explanation and fix of a known cause, wrapped to `columns`."""
    fix = Fix(known.fix)
    return [
        *wrapped(f"means: {known.meaning}", columns, INDENT),
        *wrapped(f"fix: {fix.text}", columns, INDENT),
        *command_lines(fix.commands, INDENT, columns),
    ]


def cause(kind: str, failure: Failure) -> str:
    """Describe a failure for the run's summary: its host and task, then the known cause or else the task's output."""
    known = [each for each in failure.known if not each.normal][:1]
    explained = [line for each in known for line in (each.meaning, str(each.fix))]
    # Prefix each output line with "> ", so that text from a host cannot be mistaken for a command that we suggest.
    is_advice = of_collection(failure.path) and not (failure.has_crashed or _sections(failure.said))
    quoted = [
        f"> {line}" for line in (failure.said if is_advice else error_lines(failure.said)) if line
    ]
    if failure.last_attempt:
        quoted.append(f"> (last attempt) {error_lines(failure.last_attempt)[-1]}")
    shown = [*quoted, *explained] if failure.is_own_fault else explained or quoted
    return "\n".join([full(kind, failure)[0], *shown])


def error_lines(lines: Sequence[str]) -> list[str]:
    """Return the part of a result of said() that has the error: all of a short one, or else the end of its error."""
    if len(lines) <= _QUOTED_LINES + 1 and sum(map(len, lines)) <= _QUOTED_CHARACTERS:
        return [*lines]
    sections = _sections(lines)
    start = next((sections[key] for key in ("stderr", "module_stderr") if key in sections), 0)
    end = min((at for at in sections.values() if at > start), default=len(lines))
    # A command that has only written to stdout has its error there.
    if "stdout" in sections and sections.keys().isdisjoint(("stderr", "module_stderr")):
        start, end = sections["stdout"], sections.get("cmd", len(lines))
    section = (re.sub(r"^(module_)?std(err|out): ", "", each) for each in lines[start:end])
    telling = [each for each in section if any(map(str.isalpha, each))] or [*lines[:1]]
    error = static_pod.most_relevant(telling) or telling[-1]
    last = len(telling) - telling[::-1].index(error)
    kept, room = list[str](), _QUOTED_CHARACTERS
    for line in reversed(telling[max(0, last - _QUOTED_LINES) : last]):
        if len(line) > room and kept:
            break
        kept.insert(
            0, line if len(line) <= room else f"{line[: room // 4]} ... {line[-room * 3 // 4 :]}"
        )
        room -= len(line)
    return kept


def _sections(lines: Sequence[str]) -> dict[str, int]:
    """Map each label that said() has written to the number of its line."""
    labels = ((line.partition(": ")[0], at) for at, line in reversed([*enumerate(lines)]))
    return {label: at for label, at in labels if label in _LABELLED}


def with_evidence(text: str, evidence: str) -> str:
    """Add the hosts' errors to a result of cause(), below the line that names the failed task."""
    lines = text.splitlines()
    return "\n".join([*lines[:1], *evidence.splitlines(), *lines[1:]])


def same(kind: str, failure: Failure) -> str:
    """Return the one-line report for another host that failed in the same way."""
    item = f" (item: {failure.item})" if failure.item else ""
    return f"{kind}  {failure.host}  same error{item}"


def ignored(failures: list[Failure]) -> str:
    """Return one line for all hosts on which a task failed with the error ignored."""
    first = failures[0]
    hosts = some(sorted({failure.host for failure in failures}))
    known = first.known
    normal = "".join(f" - normal: {each.meaning}" for each in known if each.normal)
    return f"ignored  {hosts}  {first.task}: {clip(' '.join(first.said), 160)}{normal}"
