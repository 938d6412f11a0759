# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check Ansible's forks and timeouts against the host count, the hosts' sshd limits and the control node."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import replace

from ansible_collections.k8n.cluster.plugins.module_utils._hostname import prepare
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    on_control_node,
    warn,
)

from ..._ansible import settings
from ..._text.fixes import extended
from ..._text.words import some
from ..isolation import isolated
from ..model import Finding, Skipped, Unknown
from ..probed import found
from .values import NOT_SSH, Machine, Value

# The checks forks_low and forks_high warn only if the forks differ from the recommended number by at least this factor.
_FACTOR = 2

# The ids of the checks that check() evaluates.
IDS = (
    "forks_low",
    "forks_high",
    "controller_memory_low",
    "open_files_low",
    "sshd_max_sessions",
    "sshd_max_startups",
    "timeout_short",
)


def check(
    probes: Mapping[str, object],
    forks: Value,
    machine: Machine,
    persistent: bool | None,
    delegates: Collection[str],
    timeout: Value,
) -> list[Finding]:
    """Return the findings about forks, memory, open files, sshd limits and the connection timeout.

    `probes` maps each host to its node_probe result. `persistent` is true if SSH connections are reused, and None for
    other connection plugins. `delegates` are the hosts to which Kubespray delegates tasks. `timeout` is the connection
    timeout of one representative host.
    """
    if not probes:
        return []
    # Ansible uses at most one worker per host.
    workers = min(int(forks.value), len(probes))
    serves = _recommended_forks(len(probes), machine)
    return [
        *isolated(
            ("forks_low", "forks_high"), _forks, len(probes), workers, forks, machine, serves
        ),
        *isolated("controller_memory_low", _memory, workers, machine),
        *isolated("open_files_low", _open_files, workers, machine),
        *isolated(
            ("sshd_max_sessions", "sshd_max_startups"),
            _sshd,
            {host: probes.get(host) for host in sorted(delegates)},
            workers,
            persistent,
            lambda number: _is_low(number, serves),
            forks,
        ),
        *isolated("timeout_short", _timeout, probes, timeout),
    ]


def _recommended_forks(hosts: int, machine: Machine) -> int:
    """Return the recommended number of forks, capped by the available memory and the open file limit."""
    wanted = settings.forks(hosts, machine.cores, machine.memory_mb)
    bounds = (_by_memory(machine), _by_files(machine.open_files))
    return max(min([wanted, *(bound for bound in bounds if bound is not None)]), 1)


def _by_memory(machine: Machine) -> int | None:
    """Return how many workers fit in the available memory, or None if that is unknown."""
    free = machine.available_mb
    return None if free is None else free // settings.MEMORY_PER_FORK_MB


def _by_files(limit: int | None) -> int | None:
    """Return how many workers fit within the open file limit, or None if there is no limit."""
    return (
        None if limit is None else max(limit - settings.FILES_BESIDE, 0) // settings.FILES_PER_FORK
    )


def _is_low(workers: int, serves: int) -> bool:
    return workers * _FACTOR <= serves


def check_task_timeout(limit: Value) -> Iterator[Finding]:
    """Warn if `limit`, Ansible's task_timeout in seconds, is too short. 0 means no timeout."""
    seconds = int(limit.value or 0)
    if 0 < seconds < settings.LEAST_TASK_TIMEOUT_SECONDS:
        yield warn(
            "task_timeout_short",
            f"Ansible aborts every task after {seconds} s (task_timeout, {limit.said}); Kubespray's downloads and "
            "kubeadm can take longer, so the timeout must be disabled or at least "
            f"{settings.LEAST_TASK_TIMEOUT_SECONDS} s.",
            extended(limit.change(0), "."),
        )


def _memory(workers: int, machine: Machine) -> Iterator[Finding]:
    available, fits = machine.available_mb, _by_memory(machine)
    if available is None:
        yield Unknown("controller_memory_low", "The free memory of the control node is unknown.")
        return
    if workers * settings.MEMORY_PER_FORK_MB <= available:
        return
    yield warn(
        "controller_memory_low",
        f"This machine has {available} MiB of memory free, and {workers} workers need about "
        f"{workers * settings.MEMORY_PER_FORK_MB} MiB.",
        "Free memory on this machine" + (f", or run with --forks={fits}." if fits else "."),
    )


def _open_files(workers: int, machine: Machine) -> Iterator[Finding]:
    limit = machine.open_files
    wanted = workers * settings.FILES_PER_FORK + settings.FILES_BESIDE
    if limit is None or wanted <= limit:
        return
    fits = _by_files(limit)
    if machine.most_files is not None and machine.most_files < wanted:
        # The hard limit is too low, so suggesting `ulimit -n` would not work.
        fix = f"Give this user a hard limit of {wanted} open files (nofile in /etc/security/limits.conf)"
    else:
        fix = Fix(
            "Raise the limit in the shell that starts Ansible",
            [on_control_node(f"ulimit -n {wanted}")],
        )
    yield block(
        "open_files_low",
        f"The open file limit on the control node is {limit}, but Ansible with {workers} workers needs {wanted}: it "
        "would fail with 'Too many open files'.",
        extended(fix, f", or run with --forks={fits}." if fits else "."),
    )


def _forks(hosts: int, used: int, forks: Value, machine: Machine, serves: int) -> Iterator[Finding]:
    this = f"{machine.cores} cores and {machine.memory_mb} MiB of memory"
    fix = extended(forks.change_or_run_with("--forks", serves), ".")
    if _is_low(used, serves):
        yield warn(
            "forks_low",
            f"forks is {forks.value} ({forks.said}): Ansible processes only {used} of {hosts} hosts at a time; "
            f"this machine ({this}) can handle {serves} forks.",
            fix,
        )
    elif used >= settings.forks(hosts, machine.cores, machine.memory_mb) * _FACTOR:
        yield warn(
            "forks_high",
            f"forks is {forks.value} ({forks.said}): {used} workers for {hosts} hosts, each using about "
            f"{settings.MEMORY_PER_FORK_MB} MB, overload this machine ({this}), which can handle {serves}.",
            fix,
        )


def _sshd(
    probes: Mapping[str, object],
    workers: int,
    persistent: bool | None,
    is_low: Callable[[int], bool],
    forks: Value,
) -> Iterator[Finding]:
    """Check that sshd accepts all Ansible workers at once on the hosts to which Kubespray delegates tasks.

    `probes` holds the node_probe results of those hosts. `is_low(n)` returns whether n forks are so few that the check
    forks_low would warn.
    """

    def fewer(number: int) -> str:
        """Return the advice to lower forks to `number` instead, or "" if the check forks_low would then warn."""
        if is_low(number):
            return ""
        change = Fix(forks.change_or_run_with("--forks", number)).text
        return f", or {change[0].lower()}{change[1:]}"

    if persistent is None:
        yield Skipped("sshd_max_sessions", NOT_SSH)
        yield Skipped("sshd_max_startups", NOT_SSH)
        return
    if persistent:
        yield from _sessions(probes, workers, fewer)
    else:
        yield Skipped("sshd_max_sessions", "Each SSH session uses a separate connection.")
    yield from _startups(probes, workers, persistent, fewer)


def _sessions(
    probes: Mapping[str, object], workers: int, fewer: Callable[[int], str]
) -> Iterator[Finding]:
    short, unknown = _below(probes, workers, "max_sessions")
    if short:
        least = min(short.values())
        yield warn(
            "sshd_max_sessions",
            f"sshd allows {least} sessions per connection (MaxSessions) on {some(short)}. Kubespray delegates tasks "
            f"there from up to {workers} Ansible workers at once. sshd refuses sessions above the limit, which "
            "forces new connections.",
            f"Raise MaxSessions{fewer(least)}.",
            [prepare(f"prepare_sshd_max_sessions={workers}")],
        )
    elif unknown:
        yield Unknown("sshd_max_sessions", _unknown_limits(unknown))


def _startups(
    probes: Mapping[str, object], workers: int, persistent: bool, fewer: Callable[[int], str]
) -> Iterator[Finding]:
    short, unknown = _below(probes, workers, "max_startups", "start")
    if short:
        least = min(short.values())
        if persistent:
            # MaxStartups matters even with connection reuse: ssh processes that start before the master connection
            # exists each open their own.
            how = " may connect at once if no connection is open, as in a run with --limit"
            other = fewer(least)
        else:
            how = " may connect at once because SSH connections are not reused"
            other = ", or set ssh_args with ControlPersist as described for control_persist_off"
        yield warn(
            "sshd_max_startups",
            f"sshd drops new connections at random once {least} are unauthenticated (MaxStartups) on {some(short)}. "
            f"Kubespray delegates tasks there, and {workers} Ansible workers{how}.",
            f"Raise MaxStartups{other}.",
            [prepare(f"prepare_sshd_max_startups={workers * 2}:30:{workers * 4}")],
        )
    elif unknown:
        yield Unknown("sshd_max_startups", _unknown_limits(unknown))


def _below(
    probes: Mapping[str, object], workers: int, *key: str
) -> tuple[dict[str, int], list[str]]:
    """Return the hosts whose sshd limit is below `workers` (with that limit), and the hosts whose limit is unknown."""
    limits = {host: found(probe, "sshd", *key) for host, probe in probes.items()}
    known = {host: limit for host, limit in limits.items() if isinstance(limit, int)}
    return (
        {host: limit for host, limit in known.items() if limit < workers},
        [host for host in limits if host not in known],
    )


def _unknown_limits(hosts: Collection[str]) -> str:
    return f"The sshd limits on {some(hosts)} are unknown, because only root can read them."


def _timeout(probes: Mapping[str, object], timeout: Value) -> Iterator[Finding]:
    short: dict[str, tuple[float, str]] = {}
    unknown = [host for host, probe in probes.items() if not found(probe, "latency", "timeouts")]
    for host, probe in probes.items():
        seconds = found(probe, "latency", "timeouts", "connection")
        # A timeout of 0 means no limit, so it is not too short.
        if isinstance(seconds, (int, float)) and 0 < seconds < settings.LEAST_TIMEOUT_SECONDS:
            origin = found(probe, "latency", "timeouts", "origin")
            short[host] = (seconds, str(origin))
    if not short:
        if unknown:
            yield Unknown("timeout_short", f"No measurements are available for {some(unknown)}.")
        return
    least, origin = min(short.values())
    timeout = replace(timeout, origin=origin)
    where = "" if len(short) == len(probes) else f" for {some(short)}"
    yield warn(
        "timeout_short",
        f"The connection timeout is {least:g} s ({timeout.said}){where}, and {least + 2:g} s for sudo. The slowest "
        f"of these hosts needs {_slowest(probes, short)} now; a sudo that waits for an unresponsive DNS server takes "
        "20 s, and the host then fails with 'Timeout waiting for privilege escalation prompt'.",
        extended(timeout.change_or_run_with("--timeout", _advised(probes)), "."),
    )


def _slowest(probes: Mapping[str, object], hosts: Mapping[str, object]) -> str:
    logins = [found(probes[host], "latency", "connect_seconds") for host in hosts]
    sudos = [found(probes[host], "sudo", "seconds", "median") for host in hosts]
    texts = [
        f"{_rounded(max(seconds))} {what}"
        for what, measured in (("to log in", logins), ("for sudo", sudos))
        if (seconds := [value for value in measured if isinstance(value, (int, float))])
    ]
    return " and ".join(texts) or "an unknown time"


def _rounded(seconds: float) -> str:
    return "under 0.1 s" if seconds < 0.1 else f"{seconds:.1f} s"


def _advised(probes: Mapping[str, object]) -> int:
    measured = [found(probe, "latency", "recommended_timeout") for probe in probes.values()]
    return max([settings.TIMEOUT_SECONDS, *(value for value in measured if isinstance(value, int))])
