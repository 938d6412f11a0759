# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Access the hosts that parallel batches of workers share, and detect settings that rule out remote runners.

Even with --limit, Kubespray's scale.yml and upgrade_cluster.yml run tasks on two other hosts. The first etcd member
signs client certificates, in a temporary directory and only for the hosts of the limit. The first control plane host
creates a join token per node, runs kubectl for each node, and reapplies unchanged manifests.

Two of those tasks would conflict between parallel batches. Each `kubeadm init phase upload-certs` can change the
certificate key, so the control node runs it, while no batch is running. And the kube-proxy ConfigMap needs a correction
after an upgrade, so the upgrade step makes it before the batches start.
"""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from typing import Any
from urllib.parse import quote

from ansible_collections.k8n.cluster.plugins.module_utils._cluster import drain
from ansible_collections.k8n.cluster.plugins.module_utils._cluster.ask import ask_all

from ..._execution.lock.lease import HostError
from ..._kubespray.settings.values import Values
from ..._lifecycle.draining.waves import Loads, loads
from . import waves
from .shell import Shell
from .variables import CERTIFICATE_KEY, UnsupportedError

_PAGE, _MAX_PAGES = 500, 1000
_CACHE, _PROMPT = "uses the control node's download cache", "prompts in a terminal"
_LOCAL_FLAGS = {
    "download_run_once": _CACHE,
    "download_localhost": _CACHE,
    "download_force_cache": _CACHE,
}
_LOCAL_IN_UPGRADES = {"upgrade_node_confirm": _PROMPT, "upgrade_node_post_upgrade_confirm": _PROMPT}
_LOCAL_PLUGINS = {
    "custom_cni": "reads manifests on the control node",
    "macvlan": "needs all nodes in one run",
}


def check(values: Values, upgrade: bool) -> None:
    """Raise UnsupportedError if a worker has a setting that only works if Kubespray runs on the control node."""
    for name, reason in {**_LOCAL_FLAGS, **(_LOCAL_IN_UPGRADES if upgrade else {})}.items():
        if values.flag(name):
            raise UnsupportedError(f"{name} {reason}")
    for name in filter(values.raw, ("post_upgrade_hooks", "k8n_workload_gate") if upgrade else ()):
        raise UnsupportedError(f"{name} names files on the control node")
    if (plugin := values.text("kube_network_plugin") or "") in _LOCAL_PLUGINS:
        raise UnsupportedError(f"the network plugin {plugin} {_LOCAL_PLUGINS[plugin]}")


def needs_certificate_key(values: Values) -> bool:
    """Return whether a worker needs kubeadm's certificate key to download the etcd client certificates.

    This mirrors the condition under which Kubespray includes kubeadm_etcd_node.yml.
    """
    if values.text("etcd_deployment_type") != "kubeadm":
        return False
    plugin = values.text("kube_network_plugin")
    if plugin == "calico":
        return values.text("calico_datastore") == "etcd"
    if plugin == "cilium":
        return values.text("cilium_identity_allocation_mode") != "crd"
    return plugin == "flannel" or bool(values.flag("cilium_deploy_additionally"))


class Cluster:
    """Runs commands from the control node on workers, the first control plane host and the first etcd member.

    The constructor raises UnsupportedError if their settings rule out remote runners.
    """

    def __init__(
        self,
        shell: Shell,
        groups: Mapping[str, Sequence[str]],
        values_of: Callable[[str], Values],
        workers: Collection[str],
        upgrade: bool,
    ) -> None:
        self.execute = shell.run
        self.first = groups["kube_control_plane"][0]
        self.shared = [*dict.fromkeys([self.first, *groups.get("etcd", ())[:1]])]
        self._names, self._needs_key = {}, False
        for host in self.shared:
            shell.add(host, values_of(host))
        for host in dict.fromkeys([*groups["kube_control_plane"], *groups["kube_node"]]):
            values = values_of(host)
            self._names[host] = (values.text("kube_override_hostname") or host).lower()
            if host in workers:
                check(values, upgrade)
                shell.add(host, values)
                self._needs_key |= needs_certificate_key(values)
        first = values_of(self.first)
        self._bin, self._config = first.text("bin_dir"), first.text("kube_config_dir")

    def states(self) -> dict[str, str]:
        """Return the state of each node, by host. Raises HostError."""
        return waves.states(self._get("nodes", "-o", f"jsonpath={waves.JSONPATH}"), self._names)

    def loads(self) -> Loads:
        """Return, by host, the workloads that a drain would disrupt, or {} for a malformed API response.

        Raises HostError.
        """
        lists = ask_all({name: partial(self._list, *each) for name, each in drain.LISTS.items()})
        if lists["errors"]:
            return {}
        found = drain.loads(lists, {*self._names.values()}, {})
        return loads({host: found[name] for host, name in self._names.items()})

    def _list(self, path: str, keep: Callable[[Any], Any]) -> list[Any]:
        items: list[Any] = []
        more = ""
        for _page in range(_MAX_PAGES):
            output = self._get("--raw", f"{path}?limit={_PAGE}{more}")
            # Parse only the JSON object: the output may start with a login banner and end with SSH's closing message.
            page = json.JSONDecoder().raw_decode(output, output.index("\n{") + 1)[0]
            items += map(keep, page["items"])
            if not (token := page["metadata"].get("continue")):
                return items
            more = f"&continue={quote(token, safe='')}"
        raise HostError(f"{path} has more than {_MAX_PAGES} pages")

    def _get(self, *arguments: str) -> str:
        login = f"--kubeconfig={self._config}/admin.conf"
        return self._run("kubectl", login, "--request-timeout=60s", "get", *arguments)

    def join_variables(self) -> dict[str, object]:
        """Upload the certificates if the workers need them, and return their key as an extra variable.

        Call this only while no batch is running, because an upload can change the key. Raises HostError.
        """
        found: dict[str, object] = {}
        if self._needs_key:
            output = self._run(
                "kubeadm", "init", "phase", "upload-certs", "--upload-certs",
                f"--config={self._config}/kubeadm-config.yaml",
            )  # fmt: skip
            if not (keys := re.findall(r"^([0-9a-fA-F]{64})\r?$", output, re.MULTILINE)):
                raise HostError("kubeadm printed no certificate key")
            found[CERTIFICATE_KEY] = keys[-1]
        return found

    def _run(self, binary: str, *arguments: str) -> str:
        command = shlex.join([f"{self._bin}/{binary}", *arguments])
        script = f"echo; https_proxy= HTTPS_PROXY= {command}"
        return self.execute(self.first, script, as_root=True)
