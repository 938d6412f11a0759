# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Inject faults into a deployed cluster. Each script in faults/ defines a fault and the expected finding.

A script runs as root on a host, with two arguments: an action and the name of the affected worker. `inject` causes the
fault, and `on_worker` continues the injection on the worker. `cure` applies a fix that is not a command. `heal` removes
whatever is left of the fault, from any state.
"""

from __future__ import annotations

import json
import os
import re
import shlex
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import cached_property
from itertools import groupby
from pathlib import Path
from typing import Any, NamedTuple

from _cluster import Cluster, well
from _fixes import commands, written

HERE = Path(__file__).resolve().parent / "faults"
CLUSTER = "(cluster)"
VERIFY = (
    "ansible-playbook", "k8n.cluster.verify", "-b", "-v", "-e", "k8n_report_dir=reports",
    # Turn off verify's drift and snapshot checks. Some faults change a setting on a host, and verify must report the
    # effect of the change, not just that a setting has changed.
    "-e", '{"k8n_checks": {"host_changed": "off", "snapshot_missing": "off", "snapshot_cannot_rebuild": "off"}}',
)  # fmt: skip
# An optional directory in which to save the data that verify collects from each host. test_verify_recorded.py replays
# that data.
KEEP = os.environ.get("K8N_KEEP_PROBES")
_PROBED = re.compile(r"^ok: \[(.+?)\] => (\{.*\})$", re.MULTILINE)
# Seconds for the cluster to become healthy after a fix. Kubelets and controllers sync every few seconds, and killed
# containers restart with a growing back-off.
HEALTHY_WITHIN = 240
FOUND_WITHIN = 60
# Seconds to keep trying to undo a fault. The undo may need a component, such as the API server, that is still
# recovering.
UNDONE_WITHIN = 90
# Seconds that verify itself waits for recovering components, which is faster than running verify again.
SETTLES_WITHIN = 30
# The maximum number of times to apply verify's fixes and run verify again. One fix may uncover the next problem, such
# as a node whose pods are outside its CIDR.
CURES = 3
# Matches a `# then: FILE` line in a fault script, which includes the shared script FILE.
_THEN = re.compile(r"^# then: (\S+)\n", re.MULTILINE)
_HEADER = re.compile(r"^# (\w+): (.+)$", re.MULTILINE)


class Problem(NamedTuple):
    """A finding of verify. `place` is a host or "(cluster)"."""

    place: str
    check: str
    severity: str
    message: str
    fix: str


@dataclass(frozen=True)
class Fault:
    """A fault script, whose header comments define `on`, `finds` and `at`.

    `finds` is the check that must report the fault. `at` is where: control_plane, worker, cluster, or anywhere (on one
    or more hosts). `worker` is the index of the affected worker.
    """

    name: str
    worker: int = 0

    @cached_property
    def text(self) -> str:
        return _read(f"{self.name}.sh")

    @cached_property
    def _said(self) -> dict[str, str]:
        return dict(_HEADER.findall(self.text))

    @property
    def on(self) -> str:
        return self._said["on"]

    @property
    def finds(self) -> str:
        return self._said["finds"]

    @property
    def at(self) -> str:
        return self._said["at"]

    def has(self, part: str) -> bool:
        return f"\n  {part})\n" in self.text


def _read(name: str) -> str:
    return _THEN.sub(lambda found: _read(found[1]), (HERE / name).read_text(encoding="utf-8"))


def names() -> list[str]:
    return sorted(path.stem for path in HERE.glob("*.sh"))


class Broken:
    """A cluster in which faults are injected, found and fixed."""

    def __init__(self, cluster: Cluster, control_plane: str, *workers: str) -> None:
        self.cluster, self.control_plane, self.workers = cluster, control_plane, workers
        # `_healthy` is true if verify has passed since the last fault was injected. `_within` is the number of seconds
        # to wait for verify to pass.
        self._healthy, self._within = False, HEALTHY_WITHIN

    def _host(self, fault: Fault, role: str) -> str:
        hosts = {"control_plane": self.control_plane, "worker": self.workers[fault.worker]}
        return hosts.get(role, CLUSTER)

    def make(self, fault: Fault, part: str) -> None:
        if fault.has(part):
            on = "worker" if part == "on_worker" else fault.on
            self._root(self._host(fault, on), fault.text, part, self._host(fault, "worker"))

    def _at_once(self, faults: Sequence[Fault], *parts: str) -> None:
        def make(fault: Fault) -> None:
            for part in parts:
                self.make(fault, part)

        with ThreadPoolExecutor() as pool:
            list(pool.map(make, faults))

    def inject(self, faults: Sequence[Fault]) -> None:
        self._healthy = False
        self._at_once(faults, "inject", "on_worker")

    def _root(self, host: str, script: str, *arguments: str) -> str:
        """Run a shell script as root on a host and return its output."""
        words = " ".join(f"'{each}'" for each in arguments)
        return self.cluster.said(
            host, f"sudo bash -s {words} << 'END_OF_SCRIPT'\n{script}\nEND_OF_SCRIPT"
        )

    def verify(self, name: str = "", wait: int = 0) -> list[Problem]:
        """Run verify and return its findings.

        If K8N_KEEP_PROBES is set, also save the data collected from the hosts under `name` in that directory.
        """
        report = self.cluster.directory / "reports" / "verify.json"
        report.unlink(missing_ok=True)
        ran = self.cluster.run(*VERIFY, "-e", f"k8n_verify_wait_seconds={wait}")
        assert report.exists(), ran.output[-5000:]
        found = problems(json.loads(report.read_text(encoding="utf-8")))
        blocks = any(each.severity == "block" for each in found)
        assert ran.code == (2 if blocks else 0), ran.output[-5000:]
        if KEEP and name:
            text = json.dumps(probes(ran.output), indent=1)
            Path(KEEP, f"{name}.json").write_text(text, encoding="utf-8")
            roles = {"control_plane": self.control_plane, "worker": self.workers[0]}
            about = {"roles": roles, "groups": self.cluster.groups()}
            Path(KEEP, "about.json").write_text(json.dumps(about), encoding="utf-8")
        return found

    def is_whole(self, name: str = "") -> None:
        """Wait until verify passes, so that the remains of one fault do not affect the next test.

        Return at once if verify has already passed since the last fault was injected.
        """
        deadline = time.monotonic() + self._within
        while not self._healthy:
            found = self.verify(name, SETTLES_WITHIN)
            self._healthy = not found
            if found and time.monotonic() > deadline:
                # Let the following tests fail at once instead of waiting for the same problem.
                self._within = 0
                raise AssertionError(found)

    def are_found(self, faults: Sequence[Fault]) -> list[Problem]:
        """Run verify until it reports each fault under the expected check id and host, and reports nothing else."""
        name = "+".join(fault.name for fault in faults)
        deadline = time.monotonic() + FOUND_WITHIN
        while not self._are_all(faults, found := self.verify(name)):
            assert time.monotonic() < deadline, found
        return found

    def _are_all(self, faults: Sequence[Fault], found: Sequence[Problem]) -> bool:
        left = [*found]
        for fault in faults:
            its = [each for each in left if self._is_of(each, fault)]
            if not its:
                return False
            for each in its if fault.at == "anywhere" else its[:1]:
                left.remove(each)
        return not left

    def _is_of(self, problem: Problem, fault: Fault) -> bool:
        is_there = (
            problem.place != CLUSTER
            if fault.at == "anywhere"
            else problem.place == self._host(fault, fault.at)
        )
        return is_there and problem.check == fault.finds

    def cure(self, faults: Sequence[Fault], found: Sequence[Problem]) -> None:
        """Run the fix commands that verify printed, exactly as printed, until the cluster is healthy."""
        own = [fault for fault in faults if fault.has("cure")]
        self._at_once(own, "cure")
        told = [each for each in found if not any(self._is_of(each, fault) for fault in own)]
        cured: set[tuple[str, str]] = set()
        for _time in range(CURES):
            # Run a fix only once, even if several findings share it.
            for place, fix in dict.fromkeys((each.place, each.fix) for each in told):
                self._follow(place, fix)
            cured |= {(each.place, each.check) for each in found}
            found = self._settled(cured)
            if not found:
                self._healthy = True
                return
            told = [each for each in found if _is_next(each, cured)]
        raise AssertionError(f"the cures do not help: {found}")

    def heal(self, faults: Sequence[Fault]) -> None:
        """Undo the faults that the test has not fixed, and remove what the fixes left behind."""
        with ThreadPoolExecutor() as pool:
            undone = [pool.submit(self._undo, fault) for fault in faults]
        # Collect the results only after the pool has finished, so that one failed undo does not stop the others.
        for each in undone:
            each.result()
        if not self._healthy and not all(fault.has("heal") for fault in faults):
            self.cure([], self.verify())

    def _undo(self, fault: Fault) -> None:
        deadline = time.monotonic() + UNDONE_WITHIN
        while True:
            try:
                self.make(fault, "heal")
            except AssertionError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(2)
            else:
                return

    def _follow(self, place: str, fix: str) -> None:
        if into_a_file := written(fix):
            admin, command, save, then = into_a_file
            text = self._root(admin, command)
            self._root(place, f"{save} << 'END_OF_FILE'\n{text}\nEND_OF_FILE\n{then}")
            return
        told = commands(fix)
        assert told, f"no command in: {fix}"
        hosts = {"this host": place, "a control plane node": self.control_plane}
        for host, group in groupby(told, key=lambda each: each[0]):
            lines = [line for _host, line in group]
            if host == "the control node":
                for line in lines:
                    well(self.cluster.run(*shlex.split(line)))
            else:
                # Run all lines of the fix in one shell, as if the user had pasted them together.
                self._root(hosts.get(host, host), "\n".join(lines))

    def _settled(self, cured: Collection[tuple[str, str]]) -> list[Problem]:
        """Run verify until it passes, reports a new problem with a fix, or times out. Return its findings."""
        deadline = time.monotonic() + HEALTHY_WITHIN
        while True:
            found = self.verify(wait=SETTLES_WITHIN)
            is_next = any(_is_next(each, cured) for each in found)
            if not found or is_next or time.monotonic() > deadline:
                return found


def _is_next(problem: Problem, cured: Collection[tuple[str, str]]) -> bool:
    """Return True if the problem is not among those already fixed, and its fix contains commands to run."""
    return (problem.place, problem.check) not in cured and bool(commands(problem.fix))


def probes(output: str) -> dict[str, Any]:
    """Extract each host's cluster_probe result from the output of `ansible-playbook -v`."""
    asked = output.partition("TASK [Collect the cluster state from the host]")[2].partition(
        "\nTASK ["
    )[0]
    return {host: json.loads(text) for host, text in _PROBED.findall(asked)}


def problems(report: Mapping[str, Any]) -> list[Problem]:
    """Return the findings in a verify.json report."""
    return [
        Problem(place["name"], check, each["severity"], each["message"], each["fix"])
        for place in _places(report)
        for check, said in place["checks"].items()
        for each in said.get("problems", ())
    ]


def _places(report: Mapping[str, Any]) -> Iterator[Mapping[str, Any]]:
    yield from report["others"]
    yield from report["hosts"]
