# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run real etcd members on loopback addresses, with kubeadm's file layout.

The kubelet, crictl and kubectl are mocks.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

_CRICTL = (
    'case "$*" in pods*=etcd*--state=ready*) test ! -e "${0%/*}/../running" || echo pod;; esac'
)


class Host:
    """A control plane host whose files are in the directory `root`."""

    def __init__(self, root: Path, address: str) -> None:
        self.root, self.address = root, address
        self.manifest, self.data = root / "manifests/etcd.yaml", root / "data"
        self.certificate, self.key = root / "ssl/etcd/ca.crt", root / "ssl/etcd/ca.key"

    def install(self, binaries: Path, ssl: Path, members: str) -> None:
        # Fail early if the port is already in use.
        socket.create_server((self.address, 2379)).close()
        shutil.copytree(ssl, self.root / "ssl")
        for name in ("bin", "manifests"):
            (self.root / name).mkdir()
        for name in ("etcdctl", "etcdutl"):
            (self.root / "bin" / name).symlink_to(binaries / name)
        for name, script in (("crictl", _CRICTL), ("kubectl", "")):
            (self.root / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.root / "bin" / name).chmod(0o700)
        client, peer = (f"https://{self.address}:{port}" for port in (2379, 2380))
        tls = {
            "cert-file": self.certificate,
            "key-file": self.key,
            "trusted-ca-file": self.certificate,
        }
        flags = {
            "name": self.root.name, "data-dir": self.data, "initial-cluster": members,
            "advertise-client-urls": client, "listen-client-urls": client,
            "initial-advertise-peer-urls": peer, "listen-peer-urls": peer,
            **tls, **{f"peer-{name}": value for name, value in tls.items()},
        }  # fmt: skip
        self.manifest.write_text("".join(f"    - --{name}={flags[name]}\n" for name in flags))

    def etcdctl(self, *arguments: str, stdin: bytes = b"") -> str:
        argv = [
            f"{self.root}/bin/etcdctl", f"--endpoints=https://{self.address}:2379", f"--cacert={self.certificate}",
            f"--cert={self.certificate}", f"--key={self.key}", "--dial-timeout=60s", "--command-timeout=60s",
        ]  # fmt: skip
        return subprocess.check_output([*argv, *arguments], input=stdin).decode()

    def stop(self) -> None:
        self.manifest.rename(self.root / "etcd.yaml.stopped")
        while (self.root / "running").exists():
            time.sleep(0.1)

    def kubelet(self, etcd: Path, done: threading.Event) -> None:
        """Run etcd while its manifest exists."""
        while not done.wait(0.2):
            try:
                flags = re.findall(r"- (--\S+)", self.manifest.read_text())
            except FileNotFoundError:
                continue
            (self.root / "running").touch()
            with (self.root / "log").open("a") as log, subprocess.Popen(
                [etcd, *flags], stderr=log
            ) as process:
                while self.manifest.exists() and process.poll() is None and not done.wait(0.2):
                    pass
                process.kill()
            (self.root / "running").unlink()


@contextmanager
def cluster(root: Path, binaries: Path, count: int) -> Iterator[list[Host]]:
    """Start the members n1, n2 and so on, and write their inventory to root/hosts.json."""
    # Derive the addresses from the PID: the ports are fixed, and pytest workers run in parallel.
    network = f"127.{os.getpid() // 256 % 250 + 1}.{os.getpid() % 256}"
    hosts = [Host(root / f"n{number}", f"{network}.{number}") for number in range(1, count + 1)]
    _certificates(root / "ssl", ["127.0.0.1", *(host.address for host in hosts)])
    urls = [f"{host.root.name}=https://{host.address}:2380" for host in hosts]
    for host in hosts:
        host.install(binaries, root / "ssl", ",".join(urls))
    _inventory(root, hosts)
    done = threading.Event()
    threads = [
        threading.Thread(target=each.kubelet, args=(binaries / "etcd", done)) for each in hosts
    ]
    for thread in threads:
        thread.start()
    try:
        for host, url in zip(hosts, urls, strict=True):
            host.etcdctl("get", "ready")
            # Make each manifest list only its own member in --initial-cluster, as it does after an upgrade by
            # Kubespray.
            host.manifest.write_text(host.manifest.read_text().replace(",".join(urls), url))
        yield hosts
    finally:
        done.set()
        for thread in threads:
            thread.join()


def _certificates(ssl: Path, addresses: list[str]) -> None:
    (ssl / "etcd").mkdir(parents=True)
    argv = [
        "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
        "/CN=etcd", "-addext", f"subjectAltName=IP:{',IP:'.join(addresses)}", "-out", "ca.crt", "-keyout", "ca.key",
    ]  # fmt: skip
    subprocess.run(argv, cwd=ssl / "etcd", check=True, capture_output=True)
    for name in (
        "ca.crt",
        "ca.key",
        "front-proxy-ca.crt",
        "front-proxy-ca.key",
        "sa.key",
        "sa.pub",
    ):
        (ssl / name).write_text(name)


def _inventory(root: Path, hosts: list[Host]) -> None:
    variables = {
        "ansible_connection": "local",
        "ansible_become": False,
        "ansible_python_interpreter": sys.executable,
        "etcd_deployment_type": "kubeadm",
        "kube_config_dir": f"{root}/{{{{ inventory_hostname }}}}",
        "bin_dir": "{{ kube_config_dir }}/bin",
        "etcd_data_dir": "{{ kube_config_dir }}/data",
        "k8n_lock_dir": "{{ kube_config_dir }}",
    }
    group = {"hosts": {host.root.name: {"ip": host.address} for host in hosts}}
    inventory = {"all": {"vars": variables}, "kube_control_plane": group, "kube_node": group}
    (root / "hosts.json").write_text(json.dumps(inventory))
