# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the runtimes and packages that Kubespray's container-engine role would remove from a host.

This follows the roles validate-container-engine and runc; test_runtimes.py compares it with the installed Kubespray's
conditions. The probe is a shell script, because the host may lack Python.
"""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, on_host

from ..._text.outside import is_word
from ..._text.words import some
from ..messages import Refusal
from ..options import CONFIRM
from ..step import Step

MANAGER, RUNC = "container_manager", "runc_package_name"
_LOSES = {
    "docker": "its containers, images and volumes in /var/lib/docker",
    "crio": "its containers and /etc/containers",
    "containerd": "its containers and images",
}
# Packages that Kubespray replaces with its own. Their data is kept.
_REPLACED = ("runc", "containerd", "docker", "moby", "cri-o")
# Prints the host's container runtimes and their state. A runtime that does not respond is reported as in use.
_SCRIPT = """
test -e "$only_if" || { echo inspected; exit; }
test -e "$kubeconfig" && echo joined
test -e "$root/etc/systemd/system/kubelet.service" && echo has-kubelet
if ! test -e "$root/run/ostree-booted" && ! grep -qsx ID=flatcar "$root/etc/os-release"; then
  for unit in docker crio containerd; do
    systemctl show -p SubState $unit.service | grep -q =running && echo "running $unit"
    for file in "$root"/lib/systemd/*/$unit.service "$root"/etc/systemd/*/$unit.service \\
      "$root"/run/systemd/*/$unit.service; do
      test -f "$file" && ! test -L "$file" && echo "has-$unit" && break
    done
  done
fi
systemctl show -p ActiveState docker.socket | grep -q =active && echo has-socket
ask() { timeout 60 "$@" 2>/dev/null || echo failed; }
if systemctl show -p SubState docker.service | grep -q =running; then
  used=$(for kind in "ps -a" "volume ls" images; do ask docker -H unix:///run/docker.sock $kind -q; done)
  test -z "$used$(ls -d /var/lib/docker/volumes/*/ 2>/dev/null)" && echo "empty docker"
fi
test "$manager" != containerd && test -z "$(ask ctr namespaces list -q)" && echo "empty containerd"
if dpkg -s "$runc" >/dev/null 2>&1; then
  apt-get --simulate remove "$runc" | awk '$1 == "Remv" {print "needs-runc", $2}'
elif rpm -q "$runc" >/dev/null 2>&1; then
  LC_ALL=C rpm -e --test "$runc" 2>&1 | awk '/is needed by/ {print "needs-runc", $NF}'
fi
echo inspected
"""


def script(manager: str, runc: str, kubeconfig: str, only_if: str, root: str = "") -> str:
    """Return the probe. `root` is the file system root in which it looks for unit files."""
    given = {
        "manager": manager,
        "runc": runc,
        "kubeconfig": kubeconfig,
        "only_if": only_if,
        "root": root,
    }
    return " ".join(f"{name}={shlex.quote(value)}" for name, value in given.items()) + _SCRIPT


class Runtimes(NamedTuple):
    """The container runtimes on one host. `lines` is the output of script()."""

    host: str
    manager: str
    lines: Sequence[str]

    @property
    def others(self) -> list[str]:
        """The runtimes that Kubespray would uninstall. A containerd that belongs to Docker is not listed separately."""
        return [
            name
            for name in _LOSES
            if name != self.manager
            and {f"running {name}", f"has-{name}"} <= {*self.lines}
            and not (name == "containerd" and "has-docker" in self.lines)
        ]

    @property
    def drains(self) -> bool:
        """Whether Kubespray would try to drain the host. It decides by the kubelet's unit file alone."""
        return bool(self.others) and "has-kubelet" in self.lines

    def refusals(self, confirmed: Collection[str]) -> Iterator[Refusal]:
        def confirmation(name: str) -> str:
            return f"add: -e {CONFIRM}={','.join([*confirmed, name])}"

        # On a joined node, even an empty runtime counts: Kubespray also drains the node and stops its kubelet.
        used = [
            name
            for name in self.others
            if "joined" in self.lines or f"empty {name}" not in self.lines
        ]
        if used and MANAGER not in confirmed:
            socket = ["docker.socket"] if "docker" in used and "has-socket" in self.lines else []
            yield (
                " ".join(
                    f"Kubespray would uninstall {name} from {self.host}, and delete {_LOSES[name]}."
                    for name in used
                ),
                Fix(
                    "To keep the data on disk, stop the runtime first; you may have to reinstall it to use it again. "
                    f"To delete the data, {confirmation(MANAGER)}",
                    [
                        on_host(
                            ["systemctl", "stop", *socket, *used], self.host, purpose="To stop it"
                        )
                    ],
                ),
            )
        packages = [
            line.removeprefix("needs-runc ")
            for line in self.lines
            if line.startswith("needs-runc ")
        ]
        lost = sorted(
            {name for name in packages if is_word(name) and not name.startswith(_REPLACED)}
        )
        if lost and self.manager == "containerd" and RUNC not in confirmed:
            yield (
                f"Kubespray would remove the runc package from {self.host}, and with it {some(lost)}.",
                f"If they can use crun instead, install that package first. To remove them, {confirmation(RUNC)}",
            )


def inspected(results: Mapping[str, Any]) -> list[Runtimes]:
    """Parse the results of runtime_guard with inspect_only, given by host."""
    return [
        Runtimes(host, **each["inspection"])
        for host, each in results.items()
        if "inspection" in (each or ())
    ]


def foreseen(
    steps: Sequence[Step], found: Sequence[Runtimes], confirmed: Collection[str]
) -> Iterator[Refusal]:
    """Yield the refusals that runtime_guard would raise during these steps."""
    limits = [
        {*step.limited_to}
        for step in steps
        if (step.configures_cluster or step.playbook == "scale")
        and (not step.tags or "container-engine" in step.tags.split(","))
    ]
    for each in found:
        if any(not limit or each.host in limit for limit in limits):
            yield from each.refusals(confirmed)
