# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Run batches on other machines (runners) through ansible-runner. If a runner fails, its batch is requeued."""

from __future__ import annotations

import contextlib
import importlib.util
import os
import shlex
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections import deque
from collections.abc import Callable, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from datetime import datetime, timezone
from functools import partial
from pathlib import Path
from typing import BinaryIO, NamedTuple, cast

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_control_node

from ..._ansible.settings import FILE_CACHES
from ..._files import private_file
from ..._text.lines import duration
from ..._text.words import MistakesError
from .. import answers
from ..batches import MERGED, PLAN, PROGRAM, SCRIPT, needs_facts, plan_in, report_of
from . import payload
from .received import Received, receive

# Forward the user's SSH agent, and give up on an unresponsive runner after a minute.
_SSH = [
    "ssh",
    "-A",
    "-o",
    "BatchMode=yes",
    "-o",
    "ServerAliveInterval=15",
    "-o",
    "ServerAliveCountMax=4",
    "--",
]
_RUNNER = ("ansible-runner", "worker")
# The artifact files with the exit status, which every finished run has, and with Ansible's output.
STATUS, OUTPUT = "rc", "stdout"
# Maps each exit status that means the runner failed, rather than the playbook, to its explanation. ansible-runner still
# reports a status while its machine shuts down.
_LOST = {
    b"127": f"{PROGRAM} was not found",
    b"254": f"ansible-runner was asked to stop {PROGRAM}",
    b"None": f"{PROGRAM} was killed on the runner",
}
_TELL_SECONDS = 30
_MAX_STDERR_BYTES = 2000


class Job(NamedTuple):
    """A batch to run: its number, its playbook and the other ansible-playbook arguments."""

    number: int
    playbook: str
    options: tuple[str, ...]


def command(runner: str) -> list[str]:
    """Return the command that starts `ansible-runner worker` on a runner. Raises ValueError.

    `runner` is an SSH destination if it is a single word, and otherwise the complete command.
    """
    words = shlex.split(runner)
    if not words:
        raise ValueError("it is empty")
    return words if len(words) > 1 else [*_SSH, *words, *_RUNNER]


def mistakes(machines: Sequence[str]) -> list[str]:
    """Return the errors that prevent sending batches to these runners."""
    found = []
    if not machines:
        found.append(
            "k8n_batch_runners is empty. List the runner machines, such as -e "
            "k8n_batch_runners=admin@10.9.0.1,admin@10.9.0.2."
        )
    for machine in machines:
        try:
            command(machine)
        except ValueError as exc:
            found.append(
                f"k8n_batch_runners contains {machine!r}, which is not a valid command: {exc}."
            )
    if importlib.util.find_spec("ansible_runner") is None:
        found.append(
            Fix(
                "ansible-runner is not installed on the control node.",
                [on_control_node([sys.executable, "-m", "pip", "install", "ansible-runner"])],
            )
        )
    return found


def shares_facts(plugin: str, connection: str, here: Path) -> bool:
    """Return whether runners could share this fact cache with the control node.

    They cannot if it is in memory, or in the cluster directory `here`, of which each runner gets its own copy.
    """
    name = plugin.rpartition(".")[2]
    if name in FILE_CACHES:
        path = Path(connection)
        return path.is_absolute() and not path.is_relative_to(here)
    return name != "memory"


def jobs(folder: Path, here: Path, shared_facts: bool = False) -> list[Job]:
    """Return the batches in `folder`, with paths relative to the cluster directory `here`. Raises MistakesError."""
    playbook, batches = plan_in(folder)
    commands = [words[words.index(PROGRAM) + 1 :] for _hosts, words in batches]
    if playbook not in MERGED:
        raise MistakesError(
            f"The batches of {folder} run {playbook}, which may change hosts, and a batch runs twice if its runner "
            f"is lost. Run the batches locally: {folder / SCRIPT}"
        )
    if needs_facts(playbook) and not shared_facts:
        raise MistakesError(
            f"The batches of {folder} run {playbook}, whose merge needs the facts of all hosts, "
            "but the runners share no fact cache. "
            "Set fact_caching and fact_caching_connection to a Redis server or a directory that all runners share "
            f"(docs/large-sites.md), or run the batches locally: {folder / SCRIPT}"
        )
    found = [
        Job(number, playbook, tuple(_relative(word, here) for word in words if word != playbook))
        for number, words in enumerate(commands, 1)
    ]
    paths = (word.lstrip("@") for job in found for word in job.options)
    if outside := {path for path in paths if path.startswith("/")}:
        raise MistakesError(
            *(
                f"{each} is not in {here}, the only directory that is copied to the runners. Move it there, and run "
                "k8n.cluster.batches again."
                for each in sorted(outside)
            )
        )
    return found


def _relative(word: str, here: Path) -> str:
    return "." if word == str(here) else word.replace(f"{here}/", "")


def without_report(folder: Path, batches: Sequence[Job]) -> list[Job]:
    """Return the batches that have not written a report since they were planned.

    If all have, the previous run was complete, so return all of them to run again.
    """
    planned = (folder / PLAN).stat().st_mtime
    missing = [
        job
        for job in batches
        if not ((path := report(folder, job)).exists() and path.stat().st_mtime >= planned)
    ]
    return missing or list(batches)


def report(folder: Path, job: Job) -> Path:
    """Return the path of a batch's result file."""
    return report_of(folder, job.playbook, job.number)


def share(
    batches: Sequence[Job],
    runners: Sequence[str],
    run: Callable[[str, Job], str],
    doing: Callable[[Job], str],
    tell: Callable[[str], None],
    repeat: bool = True,
) -> list[Job]:
    """Run each batch on the next free runner. Return the batches that did not run because all runners failed.

    `run` runs one batch, and returns why its runner failed or disconnected, or "". `doing` returns a batch's current
    task. If `repeat` is false, the batch of a failed runner is not requeued, and the caller must handle it.
    """
    free, left = deque(runners), deque(batches)
    running: dict[Future[str], tuple[str, Job]] = {}
    began, ended = time.monotonic(), 0
    with ThreadPoolExecutor(len(runners)) as pool:
        while running or (free and left):
            while free and left:
                runner, job = free.popleft(), left.popleft()
                running[pool.submit(run, runner, job)] = runner, job
            for future in wait(running, _TELL_SECONDS, FIRST_COMPLETED).done:
                runner, job = running.pop(future)
                why = future.result()
                if why and not repeat:
                    tell(
                        f"LOST: {runner}: {why.rstrip('.')}. Its batch {job.number} is unfinished."
                    )
                elif why:
                    tell(
                        f"LOST: {runner}: {why.rstrip('.')}. Its batch {job.number} is queued again."
                    )
                    # Requeue the batch at the end. If it is what crashed the runner, the other batches then finish
                    # before it can crash the remaining ones.
                    left.append(job)
                else:
                    free.append(runner)
                    ended += 1
            now = [f"{job.number} {doing(job)}".rstrip() for _runner, job in running.values()]
            done = f"{ended} of {len(batches)} batches"
            tell(" | ".join([done, duration(time.monotonic() - began), *now]))
    return list(left)


class Sender:
    """Sends a batch and the payload to a runner, and stores the returned report in the batches directory."""

    def __init__(self, folder: Path, root: Path) -> None:
        self._folder = folder
        self._root = root
        self._tasks: dict[int, str] = {}

    def doing(self, job: Job) -> str:
        """Return the batch's current task."""
        return self._tasks.get(job.number, "")

    def run(self, runner: str, job: Job) -> str:
        """Run a batch on a runner. Return why the runner failed or disconnected, or "" if it did not."""
        path = report(self._folder, job)
        path.unlink(missing_ok=True)
        at = partial(self._tasks.__setitem__, job.number)
        files, why = send(runner, self._root, job, at, (path.name,))
        files.pop(STATUS, None)
        if path.name in files:
            files[path.name] = answers.arrived(files[path.name], datetime.now(timezone.utc))
        try:
            for name, content in files.items():
                private_file.write(path.parent / name, content)
        except OSError as exc:
            return str(exc)
        return why


class Watchdog:
    """A watchdog that kills the connection to a runner after `seconds` without output, or when `stopped` is set."""

    def __init__(self, seconds: float, stopped: threading.Event) -> None:
        self._seconds, self._stopped = seconds, stopped
        self.why = ""
        self.heard()

    def heard(self) -> None:
        self._deadline = time.monotonic() + self._seconds

    def watch(self, process: subprocess.Popen[bytes]) -> None:
        """Watch `process`, which must lead its own process group, until it exits."""
        while process.returncode is None:
            stopped = self._stopped.wait(1)
            if process.returncode is None and (stopped or time.monotonic() > self._deadline):
                self.why = "interrupted" if stopped else f"no output for {self._seconds} s"
                with contextlib.suppress(OSError):
                    os.killpg(process.pid, signal.SIGKILL)
                return


def send(
    runner: str,
    root: Path,
    job: Job,
    at: Callable[[str], None],
    names: Sequence[str] = (),
    watchdog: Watchdog | None = None,
) -> Received:
    """Send a batch and the payload in `root` to a runner, and wait for the result.

    The result has the files STATUS, OUTPUT and those requested by name, and the reason if the runner failed or
    disconnected.
    """
    with tempfile.TemporaryFile() as errors:
        try:
            with subprocess.Popen(
                command(runner),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors,
                start_new_session=bool(watchdog),
            ) as process:
                files: dict[str, bytes] = {}
                if watchdog:
                    threading.Thread(target=watchdog.watch, args=(process,), daemon=True).start()
                try:
                    _transmit(cast("BinaryIO", process.stdin), root, job)
                    heard = watchdog.heard if watchdog else lambda: None
                    files, why = receive(
                        cast("BinaryIO", process.stdout), (STATUS, OUTPUT, *names), at, heard
                    )
                finally:
                    if STATUS not in files:
                        process.kill()
            if status := files.get(STATUS):
                return Received(files, _LOST.get(status.strip(), ""))
        # A broken connection is reported as a failure of the runner, not raised.
        except OSError as exc:
            why = str(exc)
        errors.seek(0)
        said = errors.read()[-_MAX_STDERR_BYTES:].decode("utf-8", "replace").split("\n")
    last = next((line.strip() for line in reversed(said) if line.strip()), why)
    return Received({}, watchdog.why if watchdog and watchdog.why else last)


def _transmit(stream: BinaryIO, root: Path, job: Job) -> None:
    import ansible_runner

    ansible_runner.run(
        streamer="transmit",
        _output=stream,
        private_data_dir=str(root),
        ident=payload.IDENT,
        playbook=job.playbook,
        cmdline=shlex.join(job.options),
        # "jsonfile" makes ansible-runner replace the configured fact cache with a private one. Pass "" if the batches
        # must share their facts.
        fact_cache_type="" if needs_facts(job.playbook) else "jsonfile",
        # Keep ansible-runner from writing this batch's command line into the payload directory, which all batches
        # share.
        suppress_env_files=True,
    )
    stream.close()
