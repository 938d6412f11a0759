# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the renewal of certificates that expire soon. The binaries are mocks that log their arguments."""

from __future__ import annotations

import base64
import subprocess
import time
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import ask, renewal

MANIFEST = """\
    - kube-apiserver
    - --advertise-address=10.0.1.11
    - --secure-port=6443
"""
# Bodies of the fake binaries. The message about an external CA is taken from kubeadm's source.
KUBEADM = "for each in {ssl}/apiserver.crt {config}/admin.conf; do cp {new} $each; done"
KUBELET = "cp {new} {pki}/kubelet.crt"
EXTERNAL = (
    'echo "Detected external ca, certificate for serving the Kubernetes API can\'t be renewed"'
)


@pytest.fixture(scope="module")
def pems(tmp_path_factory):
    """Two certificates, valid for 10 and 100 days."""
    folder = tmp_path_factory.mktemp("openssl")
    made = {}
    for days in (10, 100):
        made[days] = folder / f"{days}.pem"
        argv = [
            "openssl", "req", "-x509", "-nodes", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-keyout",
            "/dev/null", "-days", str(days), "-subj", "/CN=x", "-out", str(made[days]),
        ]  # fmt: skip
        subprocess.run(argv, check=True, capture_output=True)
    return made


@pytest.fixture
def host(tmp_path, pems, monkeypatch):
    """Return a factory for a control plane host whose certificates expire in ten days."""

    def make(kubeadm=KUBEADM, kubectl="true", crictl="echo a b", systemctl=KUBELET):
        folders = {name: tmp_path / name for name in ("bin", "config", "ssl", "pki")}
        for folder in folders.values():
            folder.mkdir()
        (folders["config"] / "manifests").mkdir()
        (folders["config"] / "manifests" / "kube-apiserver.yaml").write_text(MANIFEST)
        files = (
            folders["ssl"] / "apiserver.crt", folders["config"] / "admin.conf", folders["pki"] / "kubelet.crt",
            folders["pki"] / "kubelet.key", tmp_path / "login",
        )  # fmt: skip
        for path in files:
            path.write_text(pems[10].read_text())
        known = {**folders, "new": pems[100], "pki": folders["pki"]}
        texts = {
            "kubeadm": kubeadm.format(**known),
            "kubectl": kubectl,
            "crictl": crictl.format(**known),
            "systemctl": systemctl.format(**known),
        }
        for name, text in texts.items():
            program = folders["bin"] / name
            program.write_text(f'#!/bin/sh\necho {name} "$@" >> {tmp_path}/ran\n{text}\n')
            program.chmod(0o700)
        path = f"PATH={folders['bin']}:/usr/bin:/bin"
        monkeypatch.setattr(ask, "BARE", ["/usr/bin/env", "-i", path])
        return renewal.Places(*map(str, [*folders.values(), tmp_path / "login"]))

    return make


def ran(folder: Path) -> list[str]:
    return (folder / "ran").read_text().splitlines()


def test_certificates_are_renewed_and_their_components_restart(host, tmp_path, pems):
    places = host()

    found = renewal.renew(places, 30, 5)

    paths = ["config/admin.conf", "pki/kubelet.crt", "ssl/apiserver.crt"]
    assert sorted(found) == [str(tmp_path / path) for path in paths]
    listed = (
        "crictl pods --namespace=kube-system "
        "--name=^(kube-apiserver|kube-controller-manager|kube-scheduler|kube-vip|etcd)- -q"
    )
    assert ran(tmp_path) == [
        "systemctl is-active kubelet",
        listed,
        f"kubeadm certs renew all --cert-dir={tmp_path}/ssl",
        listed,
        listed,
        "crictl rmp -f a b",
        "systemctl restart kubelet",
        f"kubectl --kubeconfig={tmp_path}/config/admin.conf --server=https://10.0.1.11:6443 --request-timeout=5s get "
        "--raw /readyz",
    ]
    # The old kubelet.key must be deleted, because the kubelet generates no new certificate while it exists.
    assert not (tmp_path / "pki" / "kubelet.key").exists()
    assert (tmp_path / "login").read_text() == pems[100].read_text()

    # A second run only checks that the API server is ready.
    (tmp_path / "ran").unlink()
    assert renewal.renew(places, 30, 5) == []
    assert [line.split()[0] for line in ran(tmp_path)] == ["kubectl"]


def test_custom_kubeconfig_of_root_is_not_replaced(host, tmp_path):
    places = host()
    (tmp_path / "login").write_text("several clusters")
    renewal.renew(places, 30, 5)
    assert (tmp_path / "login").read_text() == "several clusters"


def test_renewal_fails_without_restarting_anything_if_the_ca_is_external(host, tmp_path):
    places = host(kubeadm=EXTERNAL)
    with pytest.raises(renewal.RenewalError) as caught:
        renewal.renew(places, 30, 5)
    assert str(caught.value) == (
        f"kubeadm did not renew {tmp_path}/config/admin.conf, {tmp_path}/ssl/apiserver.crt: Detected "
        "external ca, certificate for serving the Kubernetes API can't be renewed"
    )
    assert [line.split()[0] for line in ran(tmp_path)] == ["systemctl", "crictl", "kubeadm"]


@pytest.mark.parametrize(
    ("given", "why"),
    [
        (
            {"kubectl": "echo 'connection refused' >&2; exit 1"},
            r"after 0 s: the API server does not respond at https://10\.0\.1\.11:6443 \(.*connection refused\)",
        ),
        ({"kubeadm": "echo 'no config' >&2; exit 3"},
         r"'.*kubeadm certs renew all .*' exited with status 3: no config"),
    ],
)  # fmt: skip
def test_failed_renewal_or_restart_is_reported(host, given, why):
    places = host(**given)
    with pytest.raises(renewal.RenewalError, match=why):
        renewal.renew(places, 30, 0)


def test_renewal_does_not_wait_for_the_api_server_if_kubeadm_etcd_certificates_have_expired(
    host, tmp_path, pems, monkeypatch
):
    """Waiting would deadlock: the API server needs etcd quorum, but the other members are renewed later."""
    places = host(kubectl="exit 1")
    (tmp_path / "config" / "manifests" / "etcd.yaml").touch()
    with pytest.raises(renewal.RenewalError, match="does not respond"):
        renewal.renew(places, 5, 0)
    later = time.time() + 20 * 86400
    monkeypatch.setattr(time, "time", lambda: later)
    assert len(renewal.renew(places, 30, 0)) == 3

    # An expired kubelet certificate alone does not break etcd, so the API server must respond.
    (tmp_path / "pki" / "kubelet.crt").write_text(pems[10].read_text())
    with pytest.raises(renewal.RenewalError, match="does not respond"):
        renewal.renew(places, 30, 0)


def test_nothing_is_renewed_if_the_components_cannot_be_restarted(host, tmp_path):
    places = host(crictl="exit 1")
    with pytest.raises(renewal.RenewalError, match=r"crictl pods .* exited with status 1"):
        renewal.renew(places, 30, 5)
    assert [line.split()[0] for line in ran(tmp_path)] == ["systemctl", "crictl"]


def test_renewal_on_a_worker_does_not_wait_for_an_api_server(host, tmp_path):
    places = host(kubectl="exit 1")
    (tmp_path / "config" / "manifests" / "kube-apiserver.yaml").unlink()
    assert renewal.renew(places, 5, 0) == []
    assert not (tmp_path / "ran").exists()


def test_control_plane_pods_restart_even_if_only_some_certificates_were_renewed(
    host, tmp_path, pems
):
    """A later run would not restart them: it would see only the unrenewed certificates, and fail again."""
    places = host(kubeadm=f"cp {{new}} {{config}}/admin.conf; {EXTERNAL}")
    with pytest.raises(
        renewal.RenewalError,
        match=r"^kubeadm did not renew \S+/apiserver.crt: Detected",
    ):
        renewal.renew(places, 30, 5)
    assert ran(tmp_path)[-1] == "crictl rmp -f a b"
    assert (tmp_path / "login").read_text() == pems[100].read_text()


def test_renewal_replaces_roots_kubeconfig_if_it_is_an_outdated_copy_of_admin_conf(
    host, tmp_path, pems
):
    """An outdated copy can remain if kubeadm failed halfway through an earlier renewal."""
    places = host()
    for path, data in (("login", "b2xk"), ("config/admin.conf", "bmV3")):
        (tmp_path / path).write_text(
            f"server: a\n  client-certificate-data: {data}\n  client-key-data: {data}\n"
        )
    renewal.renew(places, 30, 5)
    assert (tmp_path / "login").read_text() == pems[100].read_text()


def test_api_server_is_not_stopped_if_the_kubelet_is_not_running(host, tmp_path):
    places = host(systemctl="echo activating; exit 3")
    with pytest.raises(renewal.RenewalError, match=r"^the kubelet is not running, so the API"):
        renewal.renew(places, 30, 5)
    assert ran(tmp_path) == ["systemctl is-active kubelet"]


# A fake crictl whose first `rmp` call fails to stop the pod b.
SLOW = """\
if [ $1 = rmp ]; then mkdir {ssl}/tried 2>/dev/null && echo deadline >&2 && exit 1; exit 0; fi
if [ -d {ssl}/tried ]; then echo b new; else echo a b; fi"""


def test_stopping_a_control_plane_pod_is_retried_if_crictl_fails(host, tmp_path):
    """The retry is needed because a later run would not restart the pod: by then no certificate expires soon."""
    renewal.renew(host(crictl=SLOW), 30, 5)
    assert [line for line in ran(tmp_path) if "rmp" in line] == [
        "crictl rmp -f a b", "crictl rmp -f b"
    ]  # fmt: skip


def test_pods_that_cannot_be_restarted_after_renewal_are_reported_with_a_crictl_command(
    host, tmp_path
):
    places = host(crictl="if [ $1 = rmp ]; then echo deadline >&2; exit 1; fi; echo a b")
    with pytest.raises(renewal.RenewalError) as caught:
        renewal.renew(places, 30, 0)
    stop = f"'{tmp_path}/bin/crictl rmp -f a b'"
    assert str(caught.value) == (
        f"timed out after 0 s: {stop} exited with status 1: deadline. "
        "The running containers still use the old certificates, and a "
        f"later run will not restart them: on this host run {stop}"
    )


def test_renewal_does_not_wait_for_a_new_kubelet_crt_if_serving_certificates_rotate(host, tmp_path):
    """If kubelet_rotate_server_certificates was enabled later, the old kubelet.crt exists but is never renewed."""
    places = host(systemctl="true")
    (tmp_path / "pki" / "kubelet-server-current.pem").touch()
    assert str(tmp_path / "pki" / "kubelet.crt") in renewal.renew(places, 30, 0)
    assert renewal.ending(places, 30) == {}


def test_expired_kubelet_client_certificate_is_replaced_behind_its_symlink(
    host, tmp_path, pems, monkeypatch
):
    places = host()
    current, file = tmp_path / "pki" / "kubelet-client-current.pem", tmp_path / "pki" / "old.pem"
    file.touch(0o600)
    file.write_text(pems[10].read_text())
    current.symlink_to(file)
    assert not renewal.is_locked_out(places)
    later = time.time() + 20 * 86400
    monkeypatch.setattr(time, "time", lambda: later)
    assert renewal.is_locked_out(places)
    with pytest.raises(
        renewal.RenewalError, match="the kubeconfig lacks a client certificate or key"
    ):
        renewal.install_kubelet_certificate(places, "")

    data = base64.b64encode(pems[100].read_bytes()).decode()
    renewal.install_kubelet_certificate(
        places, f"client-certificate-data: {data}\nclient-key-data: a2V5\n"
    )

    assert current.is_symlink()
    assert (file.read_text(), file.stat().st_mode & 0o777) == (f"{pems[100].read_text()}key", 0o600)
    assert ran(tmp_path) == ["systemctl restart kubelet"]
