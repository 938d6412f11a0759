# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The variables that a worker batch needs, as a static inventory. Vault passwords stay on the control node."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible import constants as C

from ..._ansible.templates import ERRORS
from ..._checks import targets
from ..._execution.variables import TEMPLATE, is_trusted
from ..._kubespray import variable_names
from ..._kubespray.contract.declared import Role
from ..._kubespray.settings.chosen import is_secret
from ..._kubespray.settings.values import Values
from ..._ssh import known_hosts
from ..._text import secrets
from ..._text.outside import is_vaulted

KEY_FILES = ("ansible_private_key_file", "ansible_ssh_private_key_file")
CERTIFICATE_KEY = "kubeadm_certificate_key"
# The variable to omit from the first control plane host in a batch's inventory. If it were set, playbooks/kubespray.yml
# would upload the certificates in every batch, but the control node does that once per wave. Kubespray is not affected,
# because it reads only the worker's value.
_STARTS_UPLOAD = "etcd_deployment_type"
# Matches the paths of Kubespray's roles that never run on workers. Every other role is assumed to run there.
_NOT_ON_WORKERS = re.compile(
    rf"roles/({Role.CONTROL_PLANE}/|{Role.CLIENT}/|(?!{Role.POLICY_CONTROLLER}/){Role.ADDONS}/|recover_|remove|reset/)"
    r"|.*/molecule/"
)
_DEFINITION = re.compile(r"^(\w+):", re.MULTILINE)
_COMMENT = re.compile(r"^\s*#[^{\n]*$", re.MULTILINE)
_LOOKUP = re.compile(r"\b(lookup|query|q)\s*\(")
_NEVER = {
    *C.INTERNAL_STATIC_VARS, "vars", "ansible_check_mode", "k8n_batch_runners", "k8n_snapshot_identity",
    CERTIFICATE_KEY,
}  # fmt: skip


class UnsupportedError(Exception):
    """The step cannot run on runners. The message gives the reason."""


def read_on_workers(kubespray: Path) -> set[str]:
    """Return every word in the roles that run on workers, as a superset of the variables they read. Raises OSError."""
    found = set()
    for path, text in variable_names.code(kubespray).items():
        relative = path.relative_to(kubespray)
        if _NOT_ON_WORKERS.match(relative.as_posix()):
            continue
        code = _COMMENT.sub("", text)
        if "defaults" in relative.parts:
            # Count the name of every default as read, since Kubespray reads some by a computed name. The exception is a
            # secret's name, so that a secret is sent to runners only if other code refers to it.
            code = _DEFINITION.sub(lambda name: "" if secrets.in_name(name[1]) else name[0], code)
        found.update(re.findall(r"\w+", code))
    return found


class Variables:
    """The subset of the user's variables that is sent to a remote runner. Raises UnsupportedError.

    `hosts` holds each host's variables, and `extra` the names of the extra variables. `read` has the names that
    Kubespray may read on workers, from read_on_workers().
    """

    def __init__(
        self, hosts: Mapping[str, Values], extra: Collection[str], read: Collection[str]
    ) -> None:
        self._hosts: dict[str, dict[str, Any]] = {host: {} for host in hosts}
        self._secret: dict[str, set[str]] = {host: set() for host in hosts}
        defined = {host: set(values.names()) - _NEVER for host, values in hosts.items()}
        unseen = set().union(*defined.values())
        names = {name for name in unseen if name in read or name.startswith(("ansible_", "k8n_"))}
        while names:
            unseen -= names
            referenced: set[str] = set()
            for host, values in hosts.items():
                for name in names & defined[host]:
                    self._hosts[host][name] = _portable(name, values.raw(name), values, referenced)
                    # Secrets are withheld for hosts outside the batch. k8n_ variables never are, because the audit
                    # compares the waivers of all hosts.
                    if not name.startswith("k8n_") and _is_credential(name, values.raw(name)):
                        self._secret[host].add(name)
            names = referenced & unseen
        self.extra = {
            name: value
            for name, value in _common([*self._hosts.values()]).items()
            if name in extra and name not in (*KEY_FILES, _STARTS_UPLOAD, *targets.VARIABLES)
        }

    def inventory(
        self,
        groups: Mapping[str, Sequence[str]],
        reached: Collection[str],
        send_key: Callable[[str], str],
    ) -> dict[str, Any]:
        """Return an inventory of all hosts, with credentials only for those in `reached`.

        `send_key` copies a key file into the payload and returns its path on the runner.
        """
        hosts = {
            host: {
                name: send_key(value) if name in KEY_FILES and value else value
                for name, value in variables.items()
                if host in reached or name not in self._secret[host]
            }
            for host, variables in self._hosts.items()
        }
        for host in groups.get("kube_control_plane", ())[:1]:
            hosts[host].pop(_STARTS_UPLOAD, None)
        found: dict[str, Any] = {"all": {"hosts": hosts}}
        for group, members in groups.items():
            if group != "ungrouped":
                found.setdefault(group, {"hosts": dict.fromkeys(members)})
        # Move common values into group vars. Each stays defined once per host, so group precedence does not matter.
        for group in ("k8s_cluster", "kube_node"):
            if members := groups.get(group, ()):
                found[group]["vars"] = _common([hosts[host] for host in members])
                for host in members:
                    for name in found[group]["vars"]:
                        del hosts[host][name]
        return found


def _is_credential(name: str, value: object) -> bool:
    """Return whether a variable is a credential, which a runner gets only for the hosts that it connects to.

    A vault-encrypted address is not one, because Kubespray needs the addresses of all hosts.
    """
    return is_secret(name, value) and (secrets.in_name(name) or isinstance(value, (Mapping, list)))


def _common(hosts: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    return {
        name: value
        for name, value in hosts[0].items()
        if all(name in other and other[name] == value for other in hosts)
    }


def _portable(name: str, value: Any, values: Values | None, referenced: set[str]) -> Any:
    """Convert a variable to JSON data for a runner, and add the words in its templates to `referenced`.

    Templates stay unrendered, since they may use facts, unless they contain a lookup or define a login credential.
    `values` is None inside an already rendered result, which must not be treated as a template again.
    """
    if isinstance(value, Mapping):
        return {str(key): _portable(name, each, values, referenced) for key, each in value.items()}
    if isinstance(value, (list, tuple)):
        return [_portable(name, each, values, referenced) for each in value]
    if is_vaulted(value):
        try:
            value, values = str(value), None
        except ERRORS as exc:
            raise UnsupportedError(f"{name} cannot be decrypted") from exc
    if name == known_hosts.VARIABLE and isinstance(value, str) and not TEMPLATE.search(value):
        return known_hosts.relative(value)
    if not isinstance(value, str) or not TEMPLATE.search(value):
        return value
    if values is None or not is_trusted(value):
        return {"__ansible_unsafe": value}
    if _LOOKUP.search(value) or (name.startswith("ansible_") and secrets.in_name(name)):
        if (result := values.evaluate(value)) is None:
            raise UnsupportedError(f"{name} cannot be evaluated from the inventory alone")
        return _portable(name, result, None, referenced)
    referenced.update(re.findall(r"\w+", value))
    return value
