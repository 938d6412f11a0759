# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the components on this host that exit instead of running, and their own error messages.

The systemd units, the static pods and the other pods of kube-system count as components. No API server is needed.
"""

from __future__ import annotations

import time
from collections import Counter
from pathlib import Path
from typing import Any, Collection, Iterator, Mapping, NamedTuple

from .._cluster import kubelet, loaded, static_pod
from .._cluster.ask import AskError, ask, read
from .._cluster.observation import Host
from .._evidence import logs
from .._host.files import assignments

UNITS = ("etcd", "etcd-events", "containerd", "crio", "docker", "cri-dockerd", "kubelet")
# In the order of their dependencies: the first that fails explains the later ones.
ORDER = (*UNITS, "kube-apiserver", "nginx-proxy", "haproxy", *loaded.PODS, "kube-proxy")
# The others also exit while the API is down.
_INDEPENDENT = (*UNITS, "kube-apiserver", "nginx-proxy", "haproxy")
# An API server that cannot reach etcd exits after 20 s. An invalid configuration fails much sooner.
_SHORT_SECONDS = 15
_POLL_SECONDS, _TIMEOUT_SECONDS = 2.0, 10.0
_MAX_ERROR = 1000
_PROPERTIES = (
    "Id,ActiveState,SubState,Result,ExecMainStatus,InvocationID,ExecMainStartTimestampMonotonic"
)


class Exit(NamedTuple):
    """The last failed run of a component. `group` names the unit or the pod, and `run` differs for each attempt."""

    name: str
    group: str
    run: str
    status: str
    is_quick: bool = True
    # systemd has given up restarting it.
    is_final: bool = False
    log: str = ""


def units() -> dict[str, dict[str, str]]:
    """Return the systemd properties of each unit. Raises CommandTimeoutError."""
    shown = read(
        ["systemctl", "show", "-p", _PROPERTIES, *(f"{name}.service" for name in UNITS)],
        _TIMEOUT_SECONDS,
    )
    found = map(assignments, shown.split("\n\n"))
    return {each.get("Id", "").partition(".")[0]: each for each in found}


def _containers(host: Host) -> list[dict[str, Any]]:
    """Return the newest attempt of each container in kube-system; none if the runtime does not respond."""
    label = "--label=io.kubernetes.pod.namespace=kube-system"
    try:
        listed = ask([_crictl(host), "ps", "-a", label, "-o", "json"], _TIMEOUT_SECONDS)
    except AskError:
        return []
    by_age = sorted(listed.get("containers", ()), key=lambda each: int(each["createdAt"]))
    return [*{(_pod_of(each), each["metadata"]["name"]): each for each in by_age}.values()]


def running_containers(host: Host) -> set[str]:
    found = _containers(host)
    return {each["metadata"]["name"] for each in found if each["state"] == "CONTAINER_RUNNING"}


def _pod_of(container: Any) -> str:
    return str(container["labels"].get("io.kubernetes.pod.name", ""))


def current(host: Host, since: float) -> list[Exit]:
    """Return the components that have failed and are not running, among containers created after `since`."""
    found = [
        Exit(
            name,
            name,
            each.get("ExecMainStartTimestampMonotonic", ""),
            f"status {each.get('ExecMainStatus')}",
            is_final=each.get("ActiveState") == "failed",
            log=each.get("InvocationID", ""),
        )
        for name, each in units().items()
        if has_failed(each)
    ]
    return sorted([*found, *of_containers(host, since)], key=lambda each: rank(each.name))


def has_failed(unit: Mapping[str, str]) -> bool:
    """Return whether a unit with these systemd properties has exited with an error and is not running now."""
    is_down = unit.get("SubState", "").startswith(("auto-restart", "failed"))
    return is_down and unit.get("Result") != "success"


def of_containers(host: Host, since: float) -> Iterator[Exit]:
    """Yield the containers, created after `since`, whose newest attempt has failed."""
    for each in _containers(host):
        if each["state"] == "CONTAINER_EXITED" and int(each["createdAt"]) / 1e9 >= since:
            yield from _of_container(host, each)


def rank(name: str) -> int:
    return ORDER.index(name) if name in ORDER else len(ORDER)


def watch(
    host: Host, since: float, ignored: Collection[str], seen: Collection[str], seconds: float
) -> tuple[list[Exit], list[str]]:
    """Wait up to `seconds` for a crash loop. Return its components, and the `seen` argument of the next call."""
    deadline, runs = time.monotonic() + seconds, {*seen}
    while True:
        found = [each for each in current(host, since) if each.name not in ignored]
        dependent = [each for each in found if each.name not in _INDEPENDENT]
        if dependent and not _api_responds(host):
            found = [each for each in found if each not in dependent]
            runs = {each for each in runs if each.split()[0] in _INDEPENDENT}
        runs |= {f"{each.name} {each.group} {each.run}" for each in found if each.is_quick}
        counts = Counter(each.rpartition(" ")[0] for each in runs)
        # An add-on may have to wait for another one, so it gets one more attempt.
        looping = [
            each
            for each in found
            if each.is_final
            or counts[f"{each.name} {each.group}"] >= (2 if each.name in ORDER else 3)
        ]
        if looping or time.monotonic() + _POLL_SECONDS > deadline:
            return looping, sorted(runs)
        time.sleep(_POLL_SECONDS)


def described(failed: Exit, since: float) -> dict[str, str]:
    """Return the component with the line of its log that best explains the exit."""
    if failed.group == failed.name:
        lines = _journal(f"_SYSTEMD_INVOCATION_ID={failed.log}") or _journal(
            f"--unit={failed.name}", f"--since=@{since:.0f}"
        )
    else:
        lines = static_pod.tail(failed.log)
    error = static_pod.most_relevant(lines)
    return {
        "component": failed.name,
        "state": f"exited with {failed.status}"[:_MAX_ERROR],
        "error": error[:_MAX_ERROR],
    }


def not_running(host: Host, active: Collection[str]) -> list[str]:
    """Return the units of `active` that are not active now, and the static pods without a running container."""
    stopped = [name for name, each in units().items() if each.get("ActiveState") != "active"]
    manifests = Path(host.options["kube_config_dir"], "manifests")
    expected = [name for name in ("etcd", *loaded.PODS) if any(manifests.glob(f"{name}.y*ml"))]
    running = running_containers(host) if expected else set()
    return [
        *(name for name in stopped if name in active),
        *(name for name in expected if name not in running),
    ]


def evidence(
    host: Host, since: float, active: Collection[str], ignored: Collection[str]
) -> Iterator[dict[str, str]]:
    """Describe the components that are down now. The kubelet explains a static pod that has never started."""
    failed = [each for each in current(host, since) if each.name not in ignored]
    yield from (described(each, since) for each in failed)
    for name in not_running(host, active):
        if name not in (*ignored, *(each.name for each in failed)):
            is_unit = name in active
            lines = _journal(f"--unit={name if is_unit else 'kubelet'}", f"--since=@{since:.0f}")
            error = static_pod.most_relevant([each for each in lines if is_unit or name in each])
            yield {"component": name, "state": "is not running", "error": error[:_MAX_ERROR]}


def _crictl(host: Host) -> str:
    return f"{host.options['bin_dir']}/crictl"


def _of_container(host: Host, container: Any) -> Iterator[Exit]:
    try:
        status = ask([_crictl(host), "inspect", container["id"]], _TIMEOUT_SECONDS)["status"]
    except AskError:
        # The kubelet has removed it meanwhile.
        return
    if status["exitCode"]:
        reason = " ".join(
            each
            for each in (status.get("reason"), status.get("message"))
            if each and each != "Error"
        )
        started = max(logs.seconds(status["startedAt"]), logs.seconds(status["createdAt"]))
        yield Exit(
            container["metadata"]["name"],
            container["labels"]["io.kubernetes.pod.uid"],
            container["id"][:16],
            f"status {status['exitCode']}{f' ({reason})' if reason else ''}",
            is_quick=logs.seconds(status["finishedAt"]) - started < _SHORT_SECONDS,
            log=status.get("logPath", ""),
        )


def _api_responds(host: Host) -> bool:
    found = kubelet.login(f"{host.options['kube_config_dir']}/kubelet.conf", "k8n", 3.0)
    return bool(found and found["status"] and found["status"] < 500)


def _journal(*filters: str) -> list[str]:
    return [each.text for each in logs.journal(*filters)]
