# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Collect the errors on this host that may explain a failure. Only the events and objects need an API server."""

from __future__ import annotations

import os
import re
import threading
import time
from functools import partial
from typing import Any, Callable, Dict, Iterable, Iterator

from .._cluster import pods, system_objects
from .._cluster.ask import BARE, AskError, ask, read
from .._cluster.observation import Host
from .._host import failures
from .._rollback import exits
from . import logs

Record = Dict[str, Any]
# The kinds of records, from the most to the least conclusive. OLD is an error that began before the failed run, and
# UNREAD names a source that could not be read.
DISK, EXIT, EVENT, EDIT, FIREWALL, ERROR, KERNEL, OLD, UNREAD = KINDS = (
    "disk", "exit", "event", "edit", "firewall", "error", "kernel", "old", "unread",
)  # fmt: skip
_DEADLINE_SECONDS, _TIMEOUT_SECONDS, _WINDOW_SECONDS = 8.0, 5.0, 600
_MAX_PER_SOURCE = 20
_DIRECTORIES = (
    "/", "/etc", "/opt/cni/bin", "/run", "/tmp", "/tmp/releases", "/var", "/var/lib/containerd", "/var/lib/containers",
    "/var/lib/docker", "/var/lib/etcd", "/var/lib/kubelet", "/var/log", "/var/log/pods",
)  # fmt: skip
_FULL_BYTES, _FULL_SHARE = 2**29, 0.05
# The reasons of events that only repeat a pod's state.
_DERIVED = ("BackOff", "NodeNotReady", "DNSConfigForming")
# A container was stopped by SIGKILL or SIGTERM, and not for lack of memory. Its own log does not have the cause.
_STOPPED = ("status 137", "status 143")
_DROPPED = re.compile(
    r"\[([1-9]\d*):\d+\] (-A (?!KUBE-|cali|CILIUM|FLANNEL|CNI-).* -j (?:DROP|REJECT).*)"
    r"|(.*)counter packets ([1-9]\d*) bytes \d+ ((?:drop|reject).*)"
)
# kubeadm writes this file. Until then, the kubelet of a new host exits again and again, which is normal.
_JOINED = "/var/lib/kubelet/config.yaml"


def collect(host: Host, seconds: float = 0) -> list[Record]:
    """Read all sources concurrently, and return what they have found by the deadline.

    `seconds` is the age of the run that has failed, or 0 if there is none.
    """
    now = time.time()
    began = now - seconds if seconds else 0
    sources: dict[str, Callable[[], Iterable[Record]]] = {
        "the disks": partial(_disks, host),
        "the systemd units": partial(_units, now, began),
        "the containers": partial(_exited_containers, host),
        "the pod logs": partial(_pod_logs, now, began),
        "the events": partial(_events, host, now),
        "the API objects": partial(_edits, host),
        "the firewall": _firewall,
        "the kernel log": partial(_kernel, now, began),
    }
    found = {name: [_record(UNREAD, "", name, "no response in time")] for name in sources}

    def read_source(name: str) -> None:
        try:
            found[name] = [*sources[name]()][:_MAX_PER_SOURCE]
        except AskError:
            found[name] = [_record(UNREAD, "", name, "the request failed")]
        except Exception as exc:  # pylint: disable=broad-except  # The other sources are still useful.
            found[name] = [_record(UNREAD, "", name, failures.describe(exc))]

    # Daemon threads, because a call on a dead disk or mount may never return.
    threads = [threading.Thread(target=read_source, args=(name,), daemon=True) for name in sources]
    deadline = time.monotonic() + _DEADLINE_SECONDS
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
    return [each for name in sources for each in found[name]]


def _record(
    kind: str, component: str, source: str, line: str, persists: bool = True, node: str = ""
) -> Record:
    return {
        "kind": kind, "component": component, "source": source[: logs.MAX_LINE], "line": line[: logs.MAX_LINE],
        "persists": persists, "node": node,
    }  # fmt: skip


def _disks(host: Host) -> Iterator[Record]:
    seen = set()
    for path in (*_DIRECTORIES, host.options["bin_dir"], host.options["kube_config_dir"]):
        if not os.path.isdir(path) or (device := os.stat(path).st_dev) in seen:
            continue
        seen.add(device)
        usage = os.statvfs(path)
        free, size = usage.f_bavail * usage.f_frsize, usage.f_blocks * usage.f_frsize
        if usage.f_flag & os.ST_RDONLY:
            # A read-only root file system is normal on an image-based operating system.
            kind = ERROR if path == "/" else DISK
            yield _record(kind, "disk", path, "the file system is read-only")
        elif free < min(_FULL_BYTES, size * _FULL_SHARE):
            text = f"the file system is full: {free >> 20} of {size >> 20} MiB are free"
            yield _record(DISK, "disk", path, text)
        elif usage.f_favail < usage.f_files * 0.01:
            text = f"the file system is out of inodes: {usage.f_favail} of {usage.f_files} are free"
            yield _record(DISK, "disk", path, text)


def _errors(
    component: str, source: str, entries: Iterable[logs.Entry], now: float, began: float
) -> Iterator[Record]:
    for each in logs.current_errors(entries, now, began):
        kind = OLD if each.first < began else ERROR
        yield _record(kind, component, source, each.line, each.persists)


def _units(now: float, began: float) -> Iterator[Record]:
    since = f"--since=@{(began or now) - _WINDOW_SECONDS:.0f}"
    for name, state in exits.units().items():
        if name == "kubelet" and not os.path.exists(_JOINED):
            continue
        unit = f"--unit={name}.service"
        if exits.has_failed(state):
            own = logs.journal(f"_SYSTEMD_INVOCATION_ID={state.get('InvocationID')}")
            error = logs.last_error(own) or logs.of_last_run(logs.journal(unit, "--boot"))
            source = f"{name}.service exited with status {state.get('ExecMainStatus')}"
            yield _record(EXIT, name, source, error or "its journal has no error")
        elif state.get("ActiveState") != "inactive":
            yield from _errors(name, f"{name}.service", logs.journal(unit, since), now, began)
    listed = read(["systemctl", "--failed", "--plain", "--no-legend"], _TIMEOUT_SECONDS)
    for unit in [line.split()[0] for line in listed.splitlines() if line.strip()][:5]:
        name = unit.rpartition(".")[0]
        entries = [] if name in exits.UNITS else logs.journal("--unit", unit, since)
        if error := logs.of_last_run(entries):
            is_old = max(each.at for each in entries) < began
            yield _record(OLD if is_old else ERROR, name, f"{unit} failed", error)


def _exited_containers(host: Host) -> Iterator[Record]:
    for each in exits.of_containers(host, 0):
        # The directory is NAMESPACE_POD_UID.
        pod = "".join(each.log.split("/")[-3:-2]).partition("_")[2].rpartition("_")[0]
        source = f"container {each.name} of pod {pod or each.group} exited with {each.status}"
        error = logs.last_error(logs.container(each.log))
        kind = ERROR if each.status in _STOPPED else EXIT
        yield _record(kind, each.name, source, error or "its log is empty")


def _pod_logs(now: float, began: float) -> Iterator[Record]:
    for pod, name, entries in logs.of_system_pods(now):
        yield from _errors(name, f"log of pod {pod}", entries, now, began)


def _events(host: Host, now: float) -> Iterator[Record]:
    """Yield the warnings about the unhealthy pods of kube-system, and the current ones about its other objects."""
    if not os.path.exists(host.api.kubeconfig):
        return
    get, base = host.api.get(_TIMEOUT_SECONDS), "/api/v1/namespaces/kube-system"
    events = ask([*get, f"{base}/events?fieldSelector=type%3DWarning"], _TIMEOUT_SECONDS)["items"]
    listed = ask([*get, f"{base}/pods"], _TIMEOUT_SECONDS) if events else {"items": []}
    unhealthy = {each["name"]: each["node"] for each in pods.pods(listed, now)["not_well"]}
    seen = set()
    for each in sorted(events, key=_last_seen, reverse=True):
        kind, name = each["involvedObject"].get("kind", ""), each["involvedObject"].get("name", "")
        is_current = (
            name in unhealthy
            if kind == "Pod"
            else _last_seen(each) > now - 2 * logs.CURRENT_SECONDS
        )
        if (
            is_current
            and each.get("reason") not in _DERIVED
            and (name, each.get("reason")) not in seen
        ):
            seen.add((name, each.get("reason")))
            # A failed probe is a symptom, and the pod's own log is more likely to have the cause.
            is_probe = each.get("reason") == "Unhealthy"
            yield _record(
                ERROR if is_probe else EVENT,
                name,
                f"event {each.get('reason')} of {kind} {name}",
                " ".join(each.get("message", "").split()),
                persists=not is_probe,
                node=unhealthy.get(name, ""),
            )


def _last_seen(event: Any) -> float:
    times = (
        (event.get("series") or {}).get("lastObservedTime"),
        event.get("lastTimestamp"),
        event.get("eventTime"),
    )
    return max(logs.seconds(str(each)) for each in times)


def _edits(host: Host) -> Iterator[Record]:
    found = (
        system_objects.collect(host.api, _TIMEOUT_SECONDS)
        if os.path.exists(host.api.kubeconfig)
        else None
    )
    for each in found or ():
        if each.get("edit"):
            kind, name = system_objects.kind_and_name(each["name"])
            yield _record(EDIT, name.rpartition(":")[2], f"{kind} {name}", each["edit"])


def _firewall() -> Iterator[Record]:
    """Yield the rules that have dropped packets, except those of Kubernetes and the network plugins."""
    commands = (
        ["iptables-save", "-c"],
        ["ip6tables-save", "-c"],
        ["nft", "list", "ruleset", "inet"],
    )
    for line in (
        each.strip()
        for argv in commands
        for each in read([*BARE, *argv], _TIMEOUT_SECONDS).splitlines()
    ):
        if found := _DROPPED.fullmatch(line):
            text = (
                f"has dropped {found[1] or found[4]} packets: {found[2] or f'{found[3]}{found[5]}'}"
            )
            yield _record(FIREWALL, "firewall", "a firewall rule", text)


def _kernel(now: float, began: float) -> Iterator[Record]:
    entries = logs.journal("--dmesg", "--priority=err", f"--since=@{now - _WINDOW_SECONDS:.0f}")
    distinct = {logs.pattern(each.text): each.text for each in entries if each.at >= began}
    return (_record(KERNEL, "kernel", "kernel log", line) for line in [*distinct.values()][-3:])
