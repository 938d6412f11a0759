# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Check the options that Ansible passes to ssh."""

from __future__ import annotations

import getpass
import os
import socket
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from ansible_collections.k8n.cluster.plugins.module_utils._problems import block, warn

from ..._ansible import settings
from ..._kubespray.collection import KubesprayError
from ..isolation import isolated
from ..listed import OF_SSH
from ..model import Finding, Skipped, Unknown
from .values import NOT_SSH, Value, ssh_options

_CHECKING, _KNOWN_HOSTS = "stricthostkeychecking", "userknownhostsfile"
_HASH_LENGTH = 40
# A template with the same length as Ansible's default control path, whose file name is a 10-character hash of the host,
# port, user and more.
_OWN_NAME = "%(directory)s/" + "x" * 10


@dataclass(frozen=True)
class Ssh:
    """The options of Ansible's ssh connection plugin, resolved for one host."""

    ssh_args: Value
    ssh_common_args: Value
    ssh_extra_args: Value
    control_path: Value
    control_path_dir: Value
    host_key_checking: Value

    @property
    def arguments(self) -> tuple[Value, Value, Value]:
        """The three settings that hold ssh arguments, in command-line order."""
        return self.ssh_args, self.ssh_common_args, self.ssh_extra_args

    @property
    def options(self) -> dict[str, str]:
        """The options set with -o. For a repeated option the first value wins, as in ssh."""
        return ssh_options(" ".join(str(given.value or "") for given in self.arguments))

    def having(self, option: str) -> list[Value]:
        """Return the settings that set `option` with -o."""
        return [given for given in self.arguments if option in ssh_options(str(given.value or ""))]

    @property
    def persistent(self) -> bool:
        """Whether a connection is kept open for the next task."""
        master = self.options.get("controlmaster", "no").lower()
        persist = self.options.get("controlpersist", "no").lower()
        return master not in ("no", "false") and persist not in ("no", "false")


@dataclass(frozen=True)
class Target:
    """A host's SSH address, user and port."""

    name: str
    address: str
    user: str
    port: str


def check(
    ssh: Ssh | None, targets: Callable[[], list[Target]], role_default: Callable[[str], bool]
) -> list[Finding]:
    """Return the findings about the SSH settings. `ssh` is None if the host uses another connection plugin.

    `targets` is called only if the control path depends on the host. `role_default(name)` returns whether the installed
    Kubespray defines that variable in its role defaults.
    """
    if ssh is None:
        return [Skipped(check.id, NOT_SSH) for check in OF_SSH]
    return [
        *isolated("control_persist_off", _persist, ssh),
        *isolated("control_path_long", _control_path, ssh, targets),
        *isolated("control_path_shared", _shared, ssh),
        *isolated("ssh_common_args_lost", _common_args, ssh, role_default),
        *isolated(("host_key_checking_off", "known_hosts_discarded"), _keys, ssh),
    ]


def _persist(ssh: Ssh) -> Iterator[Finding]:
    if not ssh.persistent:
        yield warn(
            "control_persist_off",
            f"ssh_args ({ssh.ssh_args.said}) does not enable connection reuse (ControlMaster and ControlPersist): "
            "every task logs in to every host again.",
            f"Put -o ControlMaster=auto -o ControlPersist={settings.CONTROL_PERSIST} at the start of "
            f"{ssh.ssh_args.place}.",
        )


def _control_path(ssh: Ssh, targets: Callable[[], list[Target]]) -> Iterator[Finding]:
    if not ssh.persistent:
        yield Skipped("control_path_long", "SSH connection reuse is disabled.")
        return
    template = ssh.options.get("controlpath")
    if template is not None:
        origin = ssh.having("controlpath")[0]
    else:
        origin = ssh.control_path if ssh.control_path.value else ssh.control_path_dir
        try:
            template = str(ssh.control_path.value or _OWN_NAME) % {
                "directory": ssh.control_path_dir.value
            }
        except (KeyError, TypeError, ValueError):
            # The control path is not a valid format string. Ansible reports that itself before the first connection, so
            # no problem is raised here.
            yield Unknown("control_path_long", f"The control path ({origin.said}) is invalid.")
            return
    template = os.path.expanduser(template)
    hosts = targets() if any(f"%{token}" in template for token in "hnrp") else []
    path = max((_expanded(template, host) for host in hosts or [Target("", "", "", "")]), key=len)
    if len(path) > settings.LONGEST_CONTROL_PATH:
        yield block(
            "control_path_long",
            f"The control path ({origin.said}) is {path} at its longest ({len(path)} characters); ssh refuses to "
            f"connect unless it has {settings.LONGEST_CONTROL_PATH} characters or fewer.",
            _shorter(ssh),
        )


def _shared(ssh: Ssh) -> Iterator[Finding]:
    words = " ".join(str(given.value or "") for given in ssh.arguments).split()
    jumps = {"proxyjump", "proxycommand"} & ssh.options.keys() or "-J" in words
    is_own = ssh.control_path.value or "controlpath" in ssh.options
    if (
        ssh.persistent
        and jumps
        and not is_own
        and ssh.control_path_dir.origin.startswith("default")
    ):
        yield warn(
            "control_path_shared",
            f"The hosts are behind a jump host, but their SSH sockets are in the shared {ssh.control_path_dir.value}. "
            "An open connection to another network's host with the same address would be used instead.",
            f"Set {ssh.control_path_dir.place} to a directory for this cluster only, such as ~/.ansible/cp/prod.",
        )


def _shorter(ssh: Ssh) -> str:
    """Return the fix for a long control path: remove any custom path and, if needed, use a shorter directory."""
    longest = settings.LONGEST_CONTROL_PATH - len(_OWN_NAME % {"directory": ""})
    folder = ssh.control_path_dir
    out = [f"ControlPath in {each.place}" for each in ssh.having("controlpath")]
    if ssh.control_path.value:
        out.append(ssh.control_path.place)
    take = (
        f"remove {' and '.join(out)}, so that Ansible uses a short hash as the socket name"
        if out
        else ""
    )
    if out and len(os.path.expanduser(str(folder.value))) <= longest:
        return f"{take[0].upper()}{take[1:]}."
    example = "~/.cp"
    such = f", such as {example}" if len(os.path.expanduser(example)) <= longest else ""
    wanted = f"Set {folder.place} to a directory that you own with a path of at most {longest} characters{such}"
    return f"{wanted}, and {take}." if take else f"{wanted}."


def _expanded(template: str, host: Target) -> str:
    """Expand the % tokens in a control path as ssh does (see TOKENS in man ssh_config)."""
    local = socket.gethostname()
    tokens = {
        "%%": "%",
        "%C": "x" * _HASH_LENGTH,
        "%h": host.address,
        "%n": host.address,
        "%r": host.user,
        "%p": host.port,
        "%l": local,
        "%L": local.partition(".")[0],
        "%u": getpass.getuser(),
        "%i": str(os.getuid()),
    }
    text, place = "", 0
    while place < len(template):
        token = template[place : place + 2]
        text += tokens.get(token, template[place])
        place += 2 if token in tokens else 1
    return text


def _common_args(ssh: Ssh, role_default: Callable[[str], bool]) -> Iterator[Finding]:
    given = ssh.ssh_common_args
    elsewhere = given.value and not given.origin.startswith(("var", "default"))
    try:
        lost = elsewhere and role_default("ansible_ssh_common_args")
    except KubesprayError as exc:
        yield Unknown("ssh_common_args_lost", exc.why)
        return
    if lost:
        yield warn(
            "ssh_common_args_lost",
            f"ssh_common_args is set by {given.said} only. Kubespray's roles set the variable "
            "ansible_ssh_common_args, which has higher precedence: hosts that need these arguments become "
            "unreachable.",
            "Set ansible_ssh_common_args as a variable of all hosts in the inventory.",
        )


def _keys(ssh: Ssh) -> Iterator[Finding]:
    # List every setting that disables host key checking: if the user removed only the first, the next would take
    # effect.
    off = [
        f"StrictHostKeyChecking={checking} in {given.place}"
        for given in ssh.having(_CHECKING)
        if (checking := ssh_options(str(given.value))[_CHECKING].lower()) in ("no", "off")
    ]
    if ssh.options.get(_CHECKING, "").lower() not in ("no", "off"):
        off = []
    if not ssh.host_key_checking.value:
        off.append(f"host_key_checking is off ({ssh.host_key_checking.said})")
    if off:
        yield warn(
            "host_key_checking_off",
            f"SSH host keys are not verified: {' and '.join(off)}. A machine that impersonates a host would receive "
            "the become password.",
            "Create a known_hosts file and verify the fingerprints, as the playbook k8n.cluster.init does, then "
            f"remove the {'setting' if len(off) == 1 else 'settings'}.",
        )
    files = ssh.options.get(_KNOWN_HOSTS, "").split()
    if files == ["/dev/null"]:
        where = ssh.having(_KNOWN_HOSTS)[0].place
        yield warn(
            "known_hosts_discarded",
            f"UserKnownHostsFile=/dev/null in {where} prevents SSH from saving host keys.",
            "Set UserKnownHostsFile to a known_hosts file for this cluster, as the playbook k8n.cluster.init does.",
        )
