# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Build the variables that a host has in Kubespray's plays, using Ansible's variable manager.

Ansible is given a play that has Kubespray's roles without their tasks. So the running Ansible decides variable
precedence, from role defaults to -e.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.playbook.play import Play
from ansible.playbook.role import Role
from ansible.playbook.role.include import RoleInclude

from ..._ansible import without_facts
from ..._inventory.groups import CLUSTER_GROUPS
from ..collection import damaged
from ..contract import declared
from .values import Values

# The roles whose variables are loaded. Later ones override earlier ones, so a role's own defaults win over the shared
# defaults, which come first.
_ROLES = (
    declared.Role.FORMER_DEFAULTS,
    declared.Role.DEFAULTS,
    declared.Role.ETCD,
    declared.Role.ETCD_DEFAULTS,
    f"{declared.Role.ENGINES}/*",
    declared.Role.CLUSTER_DNS,
    declared.Role.METALLB,
    declared.Role.PREINSTALL,
    declared.Role.KUBEADM_COMMON,
    declared.Role.NODE,
    declared.Role.CONTROL_PLANE,
    declared.Role.NETWORK_FACTS,
    declared.Role.PACKAGES,
    f"{declared.Role.PLUGINS}/*",
)
# Some variables depend on facts, which may not be gathered yet. These facts of a typical host are used instead.
_STAND_IN = {
    "ansible_architecture": "x86_64",
    "ansible_distribution": "Debian",
    "ansible_distribution_major_version": "12",
    "ansible_distribution_release": "bookworm",
    "ansible_distribution_version": "12",
    "ansible_memtotal_mb": 4096,
    "ansible_os_family": "Debian",
    "ansible_pkg_mgr": "apt",
    "ansible_service_mgr": "systemd",
    "ansible_system": "Linux",
}
_OF_ROLES = ("defaults", "vars")
# Cache of role variables, keyed by file contents, because one task builds KubesprayVariables several times.
_loaded: dict[tuple[tuple[Path, bytes], ...], Any] = {}


def given(manager: Any, groups: Mapping[str, Sequence[str]]) -> dict[str, Any]:
    """Return the merged variables of the first host of each cluster group, plus the extra variables."""
    own = without_facts.of_manager(manager)
    first = {hosts[0]: None for group in CLUSTER_GROUPS if (hosts := list(groups.get(group) or ()))}
    found: dict[str, Any] = {}
    for name in first:
        found.update(own.get_vars(host=own._inventory.get_host(name)))
    found.update(own.extra_vars)
    return found


class _VariablesOnly(Role):
    """A role that loads only its variables, because its tasks may use modules that are not installed."""

    def _load_role_yaml(self, subdir: str, *arguments: Any, **options: Any) -> Any:
        if subdir not in _OF_ROLES:
            return None
        files = sorted(Path(self._role_path, subdir).rglob("*"))
        key = tuple((file, file.read_bytes()) for file in files if file.is_file())
        if key not in _loaded:
            _loaded[key] = super()._load_role_yaml(subdir, *arguments, **options)
        return _loaded[key]


class KubesprayVariables:
    """Provides each host's variables as the Kubespray in `root` would see them."""

    def __init__(self, root: Path, manager: Any, loader: Any, play_vars: Mapping[str, Any]) -> None:
        """`manager` and `loader` are Ansible's. `play_vars` are the vars of the import that runs Kubespray.

        Raises KubesprayError that names the role whose variables cannot be read.
        """
        self._loader = loader
        self._manager = without_facts.of_manager(manager, _STAND_IN)
        self._play = Play.load(
            {"hosts": "all", "gather_facts": False, "vars": dict(play_vars)},
            variable_manager=self._manager,
            loader=loader,
        )
        self._play.roles = [
            self._role(path) for role in _ROLES for path in sorted(root.glob(f"roles/{role}"))
        ]

    def of_host(self, name: str) -> Values:
        """The variables of a host of the inventory."""
        host = self._manager._inventory.get_host(name)
        found = self._manager.get_vars(play=self._play, host=host)
        # From ansible-core 2.20 on, reading a fact as a top-level variable triggers a warning that shows the template,
        # which may contain a password. Use the values from ansible_facts, which do not warn.
        for fact, value in found["ansible_facts"].items():
            if found.get(f"ansible_{fact}") == value:
                found[f"ansible_{fact}"] = value
        return Values(found, self._loader)

    def default(self, name: str) -> Any:
        """Return a variable's unrendered default from Kubespray's roles, or None if it has none."""
        found = [role._default_vars.get(name) for role in self._play.roles]
        return next((value for value in reversed(found) if value is not None), None)

    def _role(self, path: Path) -> Role:
        include = RoleInclude.load(
            {"role": str(path)},
            play=self._play,
            variable_manager=self._manager,
            loader=self._loader,
        )
        # Make the role public regardless of private_role_vars: Kubespray's tasks always see their own role's variables.
        role = _VariablesOnly(play=self._play, validate=False, public=True)
        try:
            role._load_role_data(include)
        except (AnsibleError, OSError, ValueError) as exc:
            why = " ".join(str(exc).split())
            raise damaged(
                f"{path}: cannot read the variables of this Kubespray role: {why}"
            ) from exc
        return role
