# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rolling maintenance of three control plane hosts under load, in which one host does not return."""

from __future__ import annotations

import base64
import http.client
import itertools
import json
import re
import ssl
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import yaml
from _application import PORT
from _background import QUICK_SHUTDOWN, Firmware, failure, repeated
from _cluster import ETCDCTL, LabCluster, assert_etcd_healthy, well
from _kubernetes import assert_ready, items, settles

MAINTAIN = ("ansible-playbook", "k8n.cluster.maintain", "-b", "-e", "k8n_maintain_reboot=always")
TASKS = """\
- name: Take the host out of the load balancer
  ansible.builtin.shell: echo {{ inventory_hostname }} >> {{ maintenance_log }}
  delegate_to: localhost
  vars:
    ansible_become: false
"""


def boots(cluster: LabCluster) -> dict[str, str]:
    return {host: cluster.said(host, "cut -d ' ' -f 22 /proc/1/stat") for host in cluster.hosts}


def cordoned(cluster: LabCluster, server: str = "") -> list[str]:
    nodes = items(cluster, "nodes", server)
    return [each["metadata"]["name"] for each in nodes if each["spec"].get("unschedulable")]


def is_leader(cluster: LabCluster, host: str) -> bool:
    status = json.loads(cluster.said(host, f"{ETCDCTL} endpoint status -w json"))[0]["Status"]
    return bool(status["leader"] == status["header"]["member_id"])


def admin_context(cluster: LabCluster, server: str) -> ssl.SSLContext:
    config = yaml.safe_load(cluster.said(server, "sudo cat /etc/kubernetes/admin.conf"))
    user, pem = config["users"][0]["user"], cluster.folder / "admin.pem"
    pem.touch(0o600)
    pem.write_bytes(
        b"".join(base64.b64decode(user[f"client-{each}-data"]) for each in ("certificate", "key"))
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(
        cadata=cluster.said(server, "sudo cat /etc/kubernetes/ssl/ca.crt")
    )
    context.load_cert_chain(pem)
    pem.unlink()
    return context


def api_failures(addresses: list[str], context: ssl.SSLContext) -> list[str]:
    """Try each API server once, with a read that needs etcd. Return the errors, or [] if any server responds."""
    errors = []
    for address in addresses:
        connection = http.client.HTTPSConnection(address, 6443, timeout=5, context=context)
        errors.append(failure(connection, "/api/v1/namespaces/default"))
        if not errors[-1]:
            return []
    return errors


def service_failure(cluster: LabCluster, port: int, log: Path, turns: Iterator[int]) -> str:
    """Send one request to the Service's NodePort, and return the error or "".

    Successive calls rotate through the nodes, skipping the one that `log` shows to be under maintenance.
    """
    out = log.read_text().split()[-1:]
    addresses = [address for host, address in cluster.hosts.items() if host not in out]
    address = addresses[next(turns, 0) % len(addresses)]
    return failure(http.client.HTTPConnection(address, port, timeout=5), "/")


def _check_mode(cluster: LabCluster) -> None:
    before = boots(cluster)
    output = well(cluster.run(*MAINTAIN, "--check"))
    order = re.findall(r"^\d\. (node-\S+) \(", output, re.M)
    assert sorted(order) == sorted(cluster.hosts), output
    assert is_leader(cluster, order[2])
    assert "API downtime: none" in output
    assert (boots(cluster), cordoned(cluster)) == (before, [])
    assert not (cluster.directory / ".k8n/maintain.json").exists()


def maintain(cluster):
    """Rolling maintenance stops at a host that does not come back from its reboot, and can be resumed later.

    No request to the API or to a Service may fail meanwhile.
    """
    _check_mode(cluster)
    servers = [host for host in cluster.hosts if host in cluster.groups()["kube_control_plane"]]
    first, lost, _leader = sorted(servers, key=partial(is_leader, cluster))
    log, tasks = cluster.folder / "maintained.log", cluster.folder / "maintenance.yml"
    log.write_text("")
    tasks.write_text(TASKS)
    variables = {
        "k8n_maintain_tasks": str(tasks),
        "maintenance_log": str(log),
        "k8n_maintain_reboot_timeout": f"{{{{ 30 if inventory_hostname == '{lost}' else 300 }}}}",
    }
    command = (*MAINTAIN, "-e", json.dumps(variables))
    for host in cluster.hosts:
        cluster.said(host, QUICK_SHUTDOWN)
    ask_service = partial(service_failure, cluster, PORT, log, itertools.count())
    ask_api = partial(
        api_failures, [cluster.hosts[host] for host in servers], admin_context(cluster, first)
    )
    before, firmware = boots(cluster), Firmware(cluster, broken=lost)
    assert not ask_api() and not any(ask_service() for _host in cluster.hosts)

    with repeated(ask_service) as to_service, repeated(ask_api) as to_api:
        try:
            with repeated(firmware.poll):
                stopped = cluster.run(*command)
            assert stopped.code, stopped.output[-5000:]
            assert settles(lambda: not firmware.inits[lost].exists())
            finished = [*firmware.started]
            assert finished and log.read_text().split() == [*finished, lost]
            assert cordoned(cluster, first) == [lost]
            assert cluster.said(first, f"{ETCDCTL} put k8n-e2e quorum") == "OK"
            cluster.said(first, f"{ETCDCTL} del k8n-e2e")
        finally:
            firmware.broken = ""
            firmware.poll()
        with repeated(firmware.poll):
            well(cluster.run(*command))

    assert log.read_text().split() == firmware.started
    assert sorted(firmware.started) == sorted(cluster.hosts)
    assert not before.items() & boots(cluster).items()
    assert cordoned(cluster) == []
    assert not (cluster.directory / ".k8n/maintain.json").exists()
    assert min(len(to_service), len(to_api)) > 50
    assert ([*filter(None, to_service)], [*filter(None, to_api)]) == ([], [])
    assert_ready(cluster)
    assert_etcd_healthy(cluster, servers)
