# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: ip_list
short_description: Build a Kubespray inventory from a list of IP addresses
version_added: 0.1.0
author:
  - k8n contributors (@k8n)
description:
  - Builds a complete Kubespray inventory from a list of IP addresses, with host variables and the groups
    C(kube_control_plane), C(kube_node), C(etcd), C(k8s_cluster) and C(calico_rr).
  - The source is a YAML file whose name ends in C(k8n.yml) or C(k8n.yaml).
  - All input errors are reported together, with their locations. If there are any, no hosts are added.
  - Replaces C(inventory_builder), which Kubespray removed after version 2.26.
options:
  plugin:
    description: Marks the file as a source of this plugin.
    type: str
    required: true
    choices:
      - k8n.cluster.ip_list
  nodes:
    description:
      - The cluster's hosts, as a list of entries or a space-separated string.
      - An entry is an address (V(10.10.1.2)); a range (V(10.10.1.2-10.10.1.9) or V(10.10.1.2-9)); a network
        (V(10.10.1.0/28), its usable addresses); V(ip,access_ip); V(name,ip); V(name,ip,access_ip); or a mapping.
      - A comma joins the fields of one entry, unless a space follows it. V(10.10.1.2,10.10.1.3) is one host with its
        access address, and V(10.10.1.2 10.10.1.3) is two hosts.
      - A mapping has the keys C(ip), C(name), C(access_ip), C(ip6), C(access_ip6), C(ansible_host) (an address or DNS
        name, by default the access address) and C(vars) (host variables).
      - C(vars) may contain templates and vaulted values, as in a YAML inventory. Otherwise only O(vars), O(compose),
        O(groups) and O(keyed_groups) are templated.
      - Ansible and the other hosts reach a host at its access address, which defaults to its own address.
      - One entry expands to at most 65,536 addresses, and the list to at most 1,048,576.
      - IPv6 addresses become Kubespray's C(ip6) and C(access_ip6). If all hosts are IPv6-only, the group C(all) gets
        C(ipv4_stack=false) and C(ipv6_stack=true). If all are dual-stack, it gets C(ipv6_stack=true). C(group_vars)
        override these.
      - All hosts must share an address family.
      - Mutually exclusive with O(nodes_file). If neither is set, the environment variable is used.
    type: raw
    env:
      - name: K8N_NODES
  nodes_file:
    description:
      - Text file with entries as in O(nodes), one or more per line. V(#) starts a comment.
      - It can also be a table with a header row (CSV), C(/etc/hosts) lines, JSON, a Terraform list or a shell array.
        The format is detected from the content. A multi-line string in O(nodes) is read in the same way.
      - C(FILE#A,B) reads only the columns or Terraform outputs A and B.
      - A relative path is resolved from the directory of the source file.
    type: str
  exclude:
    description:
      - Hosts to omit, as names or entries in the format of O(nodes).
      - An address matches the host that has it, and a range or network matches all hosts in it. A comma joins the
        name and addresses of one host.
      - Excluding a host does not renumber the others; see C({index}) in O(naming).
    type: raw
    default: []
  control_plane:
    description:
      - Number of control plane hosts, taken from the start of O(nodes), or a list in the format of O(exclude).
        Kubespray initialises the cluster on the first one.
    type: raw
    default: 1
  etcd:
    description:
      - Number of etcd members, or a list of their addresses or names.
      - Defaults to 3, or to 1 with fewer than three hosts.
      - Ignored with C(etcd_deployment_type=kubeadm), which runs a member on each control plane host. O(control_plane)
        must then be odd.
      - An even number is rejected unless O(allow_even_etcd=true), because it adds no fault tolerance. Quorum is a
        majority, so both 3 and 4 members tolerate one failure, and both 1 and 2 tolerate none.
    type: raw
  allow_even_etcd:
    description:
      - Accept an even number of etcd members. Sets C(k8n_allow_even_etcd) on the group C(all), so that
        C(k8n.cluster.deploy) also waives Kubespray's assertion.
      - Waiving C(even_etcd) in C(k8n_waivers) has the same effect, if set as an extra variable or in
        C(group_vars/all) beside the source file.
    type: bool
    default: false
  etcd_placement:
    description:
      - How to select etcd members from the O(zones) if O(etcd) is a number.
      - V(near_control_plane) selects the first control plane host, then other hosts in its zone, then the remaining
        hosts, in list order.
      - V(spread) selects one host from each zone in turn, in the order in which the zones appear in the host list.
      - V(first) selects the first hosts in the list.
      - Appending hosts can change the selection, except with V(first). With V(near_control_plane), a new host in the
        control plane's zone replaces a member if that zone has fewer hosts than etcd has members. With V(spread), a
        host in a new or smaller zone does so if there are fewer zones than members. With O(layout=auto), reaching
        O(dedicated_etcd_from) moves the members if O(control_plane) is a list, or the control plane if it is a
        number.
      - In these cases the group C(all) gets C(k8n_etcd_pin). It contains the settings that pin the current layout,
        either O(etcd) alone or O(control_plane), O(etcd) and O(workers). After deployment, copy them into the source
        file, replacing the existing settings.
      - C(k8n_etcd_pin) is computed from the current list. If hosts were added or removed since deployment, list the
        cluster's actual members instead.
      - In a directory created by C(k8n.cluster.init), C(k8n.cluster.verify) records the deployed layout, and
        the selection no longer changes.
      - If O(etcd) is unset, adding a third host raises the number of members from 1 to 3.
    type: str
    choices:
      - near_control_plane
      - spread
      - first
    default: near_control_plane
  zones:
    description:
      - >-
        Zone names and their networks, for example V({rack1: [10.10.1.0/24, 10.10.2.0/24]}). The longest matching
        prefix wins.
      - By default, each /24 (IPv6 /64) is a zone named after the network. If zones are set, every host must be in
        one.
      - Each host gets its zone name as C(k8n_zone).
      - A host cannot have the first or last address of its zone's network (for IPv6, the first). If V(10.10.1.0) or
        V(10.10.1.255) is a host, specify the actual, larger network. If no zones are set, a range can include
        these addresses.
    type: dict
    default: {}
  workers:
    description:
      - Members of C(kube_node). One of V(all), V(exclude_control_plane), V(exclude_etcd) and V(exclude_both), or a
        list of addresses or names.
      - With O(layout=auto) the default depends on the number of hosts.
    type: raw
    default: all
  layout:
    description:
      - V(stacked) runs the control plane and etcd on hosts that can also be O(workers).
      - V(auto) follows inventory_builder's layout for large clusters. With at least O(dedicated_etcd_from) hosts,
        etcd members are in C(calico_rr) and are not workers, and a numeric O(control_plane) selects the hosts after
        them. With at least O(dedicated_control_plane_from) hosts, control plane hosts are not workers either.
      - Host lists in O(control_plane) and O(etcd), and any explicit value of O(workers), take precedence over
        V(auto).
      - Growing to O(dedicated_etcd_from) hosts moves a numeric control plane, removes etcd members from the workers,
        and changes names that use C({role}). Kubespray cannot apply this to a deployed cluster. Below that size,
        V(auto) therefore sets C(k8n_etcd_pin) (see O(etcd_placement)) if O(control_plane) or O(etcd) is a number and
        growth would change the layout.
      - If C(calico_rr) has hosts and the network plugin is Calico, Kubespray requires C(cluster_id) (an IPv4
        address), for example in C(group_vars/all). C(calico_rr_id) and C(calico_group_id) assign groups of hosts to
        specific route reflectors.
    type: str
    choices:
      - stacked
      - auto
    default: stacked
  dedicated_etcd_from:
    description: Minimum number of hosts for which O(layout=auto) uses dedicated etcd hosts.
    type: int
    default: 50
  dedicated_control_plane_from:
    description: Minimum number of hosts for which O(layout=auto) uses dedicated control plane hosts.
    type: int
    default: 200
  naming:
    description:
      - Name pattern for hosts without an explicit name.
      - C({role}) is the string from O(role_names); C({index}) the position in the list, starting at 1 and counting
        excluded hosts; C({ip}) the host's address with dashes (IPv6 fully expanded); C({octet1}) to C({octet4}) its
        IPv4 octets; C({zone}) the zone name in letters, digits and dashes.
      - Names are stable when other hosts are added or removed, unless the pattern uses C({index}) or C({role}).
      - Names must be unique, lower-case RFC 1123 names of at most 63 characters.
    type: str
    default: node-{ip}
  role_names:
    description:
      - Values of C({role}) in O(naming). C(control_plane) applies to control plane hosts, C(etcd) to the dedicated
        etcd hosts of O(layout=auto), and C(worker) to all others.
    type: dict
    default:
      control_plane: cp
      etcd: etcd
      worker: node
  local_connection:
    description:
      - V(auto) sets C(ansible_connection=local) for the host that has an address of the control node.
      - V(never) connects to every host in the same way.
    type: str
    choices:
      - never
      - auto
    default: never
  vars:
    description:
      - Variables for sets of hosts. Each key is V(all), a zone name, or space-separated entries in the format of
        O(exclude). Each value is a mapping of variables.
      - Variables under V(all) are set on the group C(all), so C(group_vars) override them. The others are host
        variables and override C(group_vars). Later keys override earlier ones, and C(vars) in an entry of O(nodes)
        has the highest precedence.
      - V(all) includes the hosts of other inventory sources, so it causes a warning if there are any. To select only
        this cluster's hosts, use the key V(0.0.0.0/0), or V(::/0) for IPv6.
      - Values may contain templates and vaulted values.
    type: dict
    default: {}
  bastion:
    description:
      - SSH jump host, as V(user@address) or V(user@address:port). It becomes the host C(bastion) that Kubespray
        expects, and is not part of the cluster.
    type: str
notes:
  - O(groups) cannot define C(kube_control_plane), C(kube_node), C(etcd), C(k8s_cluster) or C(calico_rr), because this
    plugin selects and validates their members.
  - If an inventory source has an error, Ansible by default warns, continues without hosts and exits with status 0. To
    make it fail, set C(any_unparsed_is_failed = true) in the C([inventory]) section of C(ansible.cfg).
extends_documentation_fragment:
  - constructed
"""

EXAMPLES = r"""
# The shortest source, for example prod.k8n.yml: one control plane host (the first), three etcd
# members, all of them workers.
---
plugin: k8n.cluster.ip_list
nodes: 10.10.1.2-10.10.1.9

# Eight machines in four subnets. The control plane is a machine in the middle of the list, the etcd
# members are in its subnet.
---
plugin: k8n.cluster.ip_list
nodes:
  - 10.10.1.2
  - 10.10.1.3
  - 10.20.1.2
  - 10.20.1.3
  - 10.20.1.4
  - 10.11.1.2
  - 10.11.1.3
  - 10.40.1.2
control_plane: [10.20.1.3]
naming: "{role}{octet2}-{octet4}"
role_names: {control_plane: master, worker: node}

# All forms of an entry.
---
plugin: k8n.cluster.ip_list
nodes:
  - 10.10.1.2
  - 10.10.1.3-10.10.1.5
  - 10.10.1.6-9
  - 10.10.2.0/29
  - 10.10.3.2,192.168.3.2 # ip,access_ip
  - db1,10.10.3.3
  - db2,10.10.3.4,192.168.3.4
  - ip: 10.10.3.5
    name: gpu1.example.com
    ip6: "2001:db8:3::5"
    ansible_host: gpu1.example.com
    vars:
      ansible_port: 2222
      node_labels: {gpu: "true"}
exclude:
  - 10.10.1.4
  - 10.10.2.4-6

# Variables for all hosts, for a zone and for a range, and a jump host.
---
plugin: k8n.cluster.ip_list
nodes: 10.10.1.2-10.10.1.9 10.10.2.2-9
zones: {rack1: [10.10.1.0/24], rack2: [10.10.2.0/24]}
bastion: admin@198.51.100.7
vars:
  all: {ansible_user: admin, ansible_port: 2222}
  rack2: {node_labels: {disk: ssd}}
  10.10.1.8-9 10.10.2.9: {ansible_port: 22}

# The list comes from a file, or (without nodes and nodes_file) from the environment:
#   K8N_NODES="10.10.1.2 10.10.1.3" ansible-inventory -i prod.k8n.yml --graph
---
plugin: k8n.cluster.ip_list
nodes_file: nodes.txt
control_plane: 3
etcd: 5
etcd_placement: spread
zones:
  rack1: [10.10.1.0/24]
  rack2: [10.10.2.0/24, 10.10.3.0/24]
workers: exclude_control_plane

# The layout of inventory_builder, with custom groups.
---
plugin: k8n.cluster.ip_list
nodes: 10.10.0.0/22
control_plane: 2
layout: auto
keyed_groups:
  - key: k8n_zone
    prefix: zone
groups:
  odd: ip.split('.')[3] | int is odd
compose:
  rack: k8n_zone.split('.')[2]
"""

import datetime
import inspect
from collections.abc import Mapping
from functools import lru_cache
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ansible import constants as C
from ansible import context
from ansible.errors import AnsibleError, AnsibleParserError
from ansible.inventory.data import InventoryData
from ansible.plugins.inventory import BaseInventoryPlugin, Constructable
from ansible.utils.vars import load_extra_vars
from ansible.vars.plugins import get_vars_from_path
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit import waivers as _waivers
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import leaving, other_sources
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.cluster import build_cluster
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.given import BASTION
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.mistakes import IpListError
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.options import (
    SUFFIXES,
    check_text,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh import known_hosts
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.outside import (
    OutsideError,
    check_file,
    show,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import describe

try:
    from ansible.template import trust_as_template

    _SHOWS_LINES = True
except ImportError:  # ansible-core before 2.19
    # Before 2.19, every string is a template unless marked unsafe, so trust_as_template has nothing to do. Those
    # versions also reflow a multi-line warning into one paragraph.
    _SHOWS_LINES = False

    def trust_as_template(value: str) -> str:
        return value


if TYPE_CHECKING:
    from ansible.parsing.dataloader import DataLoader
    from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory.model import Cluster

_HEAD_SIZE = 4096


class InventoryModule(BaseInventoryPlugin, Constructable):
    NAME = "k8n.cluster.ip_list"

    inventory: InventoryData
    loader: DataLoader

    def verify_file(self, path: str) -> bool:
        if not super().verify_file(path):
            return False
        if path.endswith(SUFFIXES):
            return True
        if path.endswith((".yml", ".yaml")) and self._is_named_in(path):
            # Explain the wrong file name, because Ansible itself would only report that the file could not be verified.
            self.display.warning(
                f"{path} is for {self.NAME}, which reads only files whose names end in"
                f" {' or '.join(SUFFIXES)}; rename it"
            )
        return False

    def _is_named_in(self, path: str) -> bool:
        if not Path(path).is_file():
            return False
        with Path(path).open(encoding="utf-8", errors="replace") as file:
            head = file.read(_HEAD_SIZE)
        return any(line.startswith("plugin:") and self.NAME in line for line in head.splitlines())

    def parse(
        self, inventory: InventoryData, loader: DataLoader, path: str, cache: bool = True
    ) -> None:
        super().parse(inventory, loader, path, cache)
        try:
            written = self._load(path)
            # Load only the defaults and the environment for now. The file's options are set after validation, because
            # Ansible's own check would stop at the first wrong type.
            self.set_options(direct={"plugin": self.NAME}, var_options=self._vars)
            folder = Path(path).parent
            cluster = build_cluster(
                written, self.get_options(), folder, even_waived=lambda: self._even_waived(folder)
            )
            self.set_options(direct=written, var_options=self._vars)
            self._fill(cluster)
            if arguments := known_hosts.anchored():
                inventory.groups["all"].vars.setdefault(known_hosts.VARIABLE, arguments)
            for warning in filter(None, (*cluster.warnings, self._reach_of_all(cluster, path))):
                self.display.warning(warning)
            self._add_departing(written, folder)
        except (IpListError, AnsibleError) as e:
            message = f"Cannot build the inventory from {Path(path).name}: {e}"
            if "\n" in message and not _SHOWS_LINES:
                self.display.error(message, wrap_text=False)
            # The message is complete. With a chained cause, ansible-core 2.21 would print that text twice.
            raise AnsibleParserError(message) from None

    def _reach_of_all(self, cluster: Cluster, path: str) -> str:
        """Return a warning if the variables for `all` also apply to hosts of other sources, or else ""."""
        if not cluster.given:
            return ""
        own = {BASTION, *C.LOCALHOST, *(host.name for host in cluster.hosts)}
        sources = [each for each in _sources() if not leaving.is_file(each, Path(path).parent)]
        return other_sources.warning(
            Path(path).name,
            list(cluster.given),
            [name for name in self.inventory.hosts if name not in own],
            other_sources.read_later(
                path,
                sources,
                C.INVENTORY_IGNORE_EXTS,
                C.INVENTORY_IGNORE_PATTERNS,
            ),
            all("ip" in host.variables for host in cluster.hosts),
        )

    def _add_departing(self, written: Mapping[str, Any], folder: Path) -> None:
        """While apply removes a host, keep the SSH settings that it had in `vars`."""
        for name, variables in leaving.connection_variables(written, folder, _sources()).items():
            self.inventory.add_host(name, group="all")
            for key, value in variables.items():
                self.inventory.set_variable(name, key, value)

    def _even_waived(self, folder: Path) -> bool:
        """Whether a waiver that is valid today accepts an even number of etcd members."""
        variables = get_vars_from_path(
            self.loader, str(folder), [self.inventory.groups["all"]], "task"
        )
        variables |= load_extra_vars(self.loader)
        waivers, _mistakes = _waivers.parse(
            variables.get(_waivers.VARIABLE), _waivers.VARIABLE, datetime.date.today()
        )
        return _waivers.of_even_etcd(waivers) is not None

    def _load(self, path: str) -> Mapping[str, Any]:
        try:
            check_file(Path(path))
        except OSError as e:
            raise IpListError([f"the file cannot be read: {e.strerror}"]) from e
        except OutsideError as e:
            raise IpListError([f"{e}; expected a file with a mapping of options"]) from e
        check_text(self.loader._get_file_contents(path)[0])
        load = self.loader.load_from_file
        # Since core 2.19 only text that is marked as trusted may hold templates (compose, vars).
        trust = (
            {"trusted_as_template": True}
            if "trusted_as_template" in inspect.signature(load).parameters
            else {}
        )
        # Here, unsafe only means that the loader returns its own data instead of a deep copy.
        written = load(path, cache="none", unsafe=True, **trust)
        if not isinstance(written, Mapping):
            raise IpListError(
                [f"the file contains {describe(written)}; expected a mapping of options"]
            )
        if written.get("plugin") != self.NAME:
            raise IpListError([f"plugin: {show(written.get('plugin'))}; expected {self.NAME}"])
        return written

    def _fill(self, cluster: Cluster) -> None:
        constructed = [self.get_option(key) for key in ("compose", "groups", "keyed_groups")]
        if any(constructed):
            # With `strict`, an expression in compose, groups or keyed_groups may fail for any host. Evaluate them on a
            # scratch inventory first, so that a failure does not leave Ansible's inventory half filled.
            real = self.inventory
            self.inventory = self._rehearsal(cluster)
            try:
                self._populate(cluster)
                self._construct(cluster)
            finally:
                self.inventory = real
        self._populate(cluster)
        if any(constructed):
            self._construct(cluster)

    def _rehearsal(self, cluster: Cluster) -> InventoryData:
        """Return a scratch inventory with the groups and variables that other sources set for these hosts."""
        scratch = InventoryData()
        for host in cluster.hosts:
            known = self.inventory.hosts.get(host.name)
            if known is None:
                continue
            scratch.add_host(host.name)
            for group in known.get_groups():
                scratch.add_group(group.name)
                scratch.add_child(group.name, host.name)
            for key, value in known.vars.items():
                scratch.set_variable(host.name, key, value)
        return scratch

    def _populate(self, cluster: Cluster) -> None:
        inventory = self.inventory
        for host in cluster.hosts:
            inventory.add_host(host.name, group="all")
            # Set variables on the host directly: going through the inventory costs several lookups for each.
            set_variable = inventory.hosts[host.name].set_variable
            for key, value in host.variables.items():
                set_variable(key, _trusted(value))
            for key, value in host.given.items():
                set_variable(key, value)
        for group in cluster.groups:
            inventory.add_group(group)
        for group, members in cluster.groups.items():
            for member in members:
                inventory.add_child(group, member)
        # Attach the groups last, because adding a host to a group walks all of the group's ancestors.
        for group in cluster.groups:
            inventory.add_child("all", group)
        for key, value in cluster.variables.items():
            inventory.set_variable("all", key, _trusted(value))
        for key, value in cluster.given.items():
            inventory.set_variable("all", key, value)
        if cluster.bastion:
            # Add no group named bastion, since Ansible warns if a group and a host share a name. Kubespray finds the
            # host by its name.
            inventory.add_host(BASTION, group="all")
            for key, value in cluster.bastion.items():
                inventory.set_variable(BASTION, key, _trusted(value))

    def _construct(self, cluster: Cluster) -> None:
        strict = self.get_option("strict")
        for host in cluster.hosts:
            variables = self.inventory.get_host(host.name).get_vars()
            self._set_composite_vars(self.get_option("compose"), variables, host.name, strict)
            self._add_host_to_composed_groups(self.get_option("groups"), {}, host.name, strict)
            self._add_host_to_keyed_groups(self.get_option("keyed_groups"), {}, host.name, strict)


def _sources() -> list[str]:
    sources = context.CLIARGS.get("inventory") or ()
    return [sources] if isinstance(sources, str) else [*sources]


@lru_cache(maxsize=1024)  # each host's address is passed three times, and a zone name once per host
def _trusted(value: object) -> object:
    """Mark a string as trusted for templating. This plugin has validated or built it, so it holds no template.

    Without the mark, ansible-inventory would print the string as {"__ansible_unsafe": ...}.
    """
    return trust_as_template(value) if isinstance(value, str) else value
