# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Batches on other machines, carried by ansible-runner; a machine that is lost gives its batch back."""

from __future__ import annotations

import shlex
import subprocess
import tempfile
import time
from collections import deque
from collections.abc import Callable, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from datetime import datetime, timezone
from pathlib import Path
from typing import BinaryIO, NamedTuple, cast

from .._ansible.settings import FILE_CACHES
from .._files import private_file
from .._text.lines import duration
from .._text.words import MistakesError
from . import answers, payload
from .batches import MERGED, PLAN, PROGRAM, SCRIPT, needs_facts, plan_in, report_of
from .received import Received, receive

# With the agent of whoever starts this. A machine that has lost its power is given up after a minute.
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
# What ansible-runner leaves of a run that has ended, whatever came of it; and what Ansible has said in it.
_STATUS, _SAID = "rc", "stdout"
# The statuses of a run that would have another end elsewhere. Where a machine shuts down, ansible-runner still tells.
_LOST = {
    b"127": f"{PROGRAM} was not found",
    b"254": f"ansible-runner was asked to stop {PROGRAM}",
    b"None": f"{PROGRAM} was killed on the runner",
}
_TELL_SECONDS = 30
_MOST_SAID = 2000


class Job(NamedTuple):
    """A batch: its number, and the words of its command that follow the playbook's name."""

    number: int
    playbook: str
    options: tuple[str, ...]


def command(runner: str) -> list[str]:
    """What starts ansible-runner on a machine: that command, or ssh to a name alone. Raises ValueError."""
    words = shlex.split(runner)
    if not words:
        raise ValueError("it is empty")
    return words if len(words) > 1 else [*_SSH, *words, *_RUNNER]


def shares_facts(plugin: str, connection: str, here: Path) -> bool:
    """Whether other machines may reach this fact cache: it is neither in memory nor in the directory here."""
    name = plugin.rpartition(".")[2]
    if name in FILE_CACHES:
        path = Path(connection)
        return path.is_absolute() and not path.is_relative_to(here)
    return name != "memory"


def jobs(folder: Path, here: Path, shared_facts: bool = False) -> list[Job]:
    """The batches of a folder, with paths that are right wherever the directory here is. Raises MistakesError."""
    playbook, batches = plan_in(folder)
    commands = [words[words.index(PROGRAM) + 1 :] for _hosts, words in batches]
    if playbook not in MERGED:
        raise MistakesError(
            f"The batches of {folder} run {playbook}, which may change hosts, and a batch runs twice if its runner "
            f"is lost. Run the batches locally: {folder / SCRIPT}"
        )
    if needs_facts(playbook) and not shared_facts:
        raise MistakesError(
            f"The batches of {folder} run {playbook}, and the facts that it gathers would stay on the runners. "
            "Set fact_caching and fact_caching_connection to a Redis server or a directory that all runners share "
            f"(docs/automation.md), or run the batches locally: {folder / SCRIPT}"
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
    """Those that have no report since they were planned; all, for a new round, where each has one."""
    planned = (folder / PLAN).stat().st_mtime
    missing = [
        job
        for job in batches
        if not ((path := report(folder, job)).exists() and path.stat().st_mtime >= planned)
    ]
    return missing or list(batches)


def report(folder: Path, job: Job) -> Path:
    """The file in which a batch leaves what it has of its hosts."""
    return report_of(folder, job.playbook, job.number)


def share(
    batches: Sequence[Job],
    runners: Sequence[str],
    run: Callable[[str, Job], str],
    doing: Callable[[Job], str],
    tell: Callable[[str], None],
) -> list[Job]:
    """Have each batch run by whichever machine is free; returns those that are left when no machine is.

    run returns why the machine is lost, "" if it is not; doing says what a batch is at.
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
                if why := future.result():
                    tell(
                        f"LOST: {runner}: {why.rstrip('.')}. Its batch {job.number} is queued again."
                    )
                    # To the end: if it is what ends the machines, the others have run.
                    left.append(job)
                else:
                    free.append(runner)
                    ended += 1
            now = [f"{job.number} {doing(job)}".rstrip() for _runner, job in running.values()]
            done = f"{ended} of {len(batches)} batches"
            tell(" | ".join([done, duration(time.monotonic() - began), *now]))
    return list(left)


class Sender:
    """Sends a batch with the payload to a machine, and puts its report into the folder of the batches."""

    def __init__(self, folder: Path, root: Path) -> None:
        self._folder = folder
        self._root = root
        self._tasks: dict[int, str] = {}

    def doing(self, job: Job) -> str:
        """The task that a batch is at."""
        return self._tasks.get(job.number, "")

    def run(self, runner: str, job: Job) -> str:
        """Run a batch there. Returns why the machine is lost, "" if it is not."""
        path = report(self._folder, job)
        path.unlink(missing_ok=True)
        with tempfile.TemporaryFile() as errors:
            try:
                files, why = self._send(command(runner), job, path.name, errors)
                if status := files.pop(_STATUS, b""):
                    if path.name in files:
                        files[path.name] = answers.arrived(
                            files[path.name], datetime.now(timezone.utc)
                        )
                    for name, content in files.items():
                        private_file.write(path.parent / name, content)
                    return _LOST.get(status.strip(), "")
            # Its connection ends at any moment.
            except OSError as exc:
                why = str(exc)
            errors.seek(0)
            said = errors.read()[-_MOST_SAID:].decode("utf-8", "replace").split("\n")
        return next((line.strip() for line in reversed(said) if line.strip()), why)

    def _send(self, argv: Sequence[str], job: Job, name: str, errors: BinaryIO) -> Received:
        import ansible_runner

        def at(task: str) -> None:
            self._tasks[job.number] = task

        found = Received({}, "")
        with subprocess.Popen(
            argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors
        ) as process:
            to_it, from_it = cast("BinaryIO", process.stdin), cast("BinaryIO", process.stdout)
            try:
                ansible_runner.run(
                    streamer="transmit",
                    _output=to_it,
                    private_data_dir=str(self._root),
                    ident=payload.IDENT,
                    playbook=job.playbook,
                    cmdline=shlex.join(job.options),
                    # With jsonfile ansible-runner keeps the facts in the run's own folder, whatever else is set.
                    fact_cache_type="" if needs_facts(job.playbook) else "jsonfile",
                    # All batches share that folder, into which it would write the command line.
                    suppress_env_files=True,
                )
                to_it.close()
                found = receive(from_it, (_STATUS, _SAID, name), at)
            finally:
                if _STATUS not in found.files:
                    process.kill()
        return found
