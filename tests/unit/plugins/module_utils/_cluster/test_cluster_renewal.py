# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Certificates that end soon are renewed; the programs are small ones that write down how they were called."""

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
# Each writes down its arguments. What kubeadm prints for an authority that is elsewhere is from its source.
KUBEADM = "for each in {ssl}/apiserver.crt {config}/admin.conf; do cp {new} $each; done"
KUBELET = "cp {new} {pki}/kubelet.crt"
EXTERNAL = (
    'echo "Detected external ca, certificate for serving the Kubernetes API can\'t be renewed"'
)


@pytest.fixture(scope="module")
def pems(tmp_path_factory):
    """A certificate of ten days, and one of a hundred."""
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
    """A function that makes a control plane host whose certificates end in ten days; returns its places."""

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


def test_all_are_renewed_and_what_reads_them_starts_again(host, tmp_path, pems):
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
    # The kubelet makes none where a key is left.
    assert not (tmp_path / "pki" / "kubelet.key").exists()
    assert (tmp_path / "login").read_text() == pems[100].read_text()

    # Again there is nothing to do, except to see that the API server is back.
    (tmp_path / "ran").unlink()
    assert renewal.renew(places, 30, 5) == []
    assert [line.split()[0] for line in ran(tmp_path)] == ["kubectl"]


def test_a_kubeconfig_of_roots_own_is_left_alone(host, tmp_path):
    places = host()
    (tmp_path / "login").write_text("several clusters")
    renewal.renew(places, 30, 5)
    assert (tmp_path / "login").read_text() == "several clusters"


def test_nothing_restarts_where_the_authority_is_elsewhere(host, tmp_path):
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
def test_what_does_not_come_back_is_said(host, given, why):
    places = host(**given)
    with pytest.raises(renewal.RenewalError, match=why):
        renewal.renew(places, 30, 0)


def test_ended_members_of_kubeadms_etcd_are_renewed_before_any_api_server_can_answer(
    host, tmp_path, pems, monkeypatch
):
    """Each needs the others, and the playbook goes on to them only where this one does not fail."""
    places = host(kubectl="exit 1")
    (tmp_path / "config" / "manifests" / "etcd.yaml").touch()
    with pytest.raises(renewal.RenewalError, match="does not respond"):
        renewal.renew(places, 5, 0)
    later = time.time() + 20 * 86400
    monkeypatch.setattr(time, "time", lambda: later)
    assert len(renewal.renew(places, 30, 0)) == 3

    # That of the kubelet alone keeps no member from another.
    (tmp_path / "pki" / "kubelet.crt").write_text(pems[10].read_text())
    with pytest.raises(renewal.RenewalError, match="does not respond"):
        renewal.renew(places, 30, 0)


def test_nothing_is_renewed_where_what_reads_it_cannot_be_restarted(host, tmp_path):
    places = host(crictl="exit 1")
    with pytest.raises(renewal.RenewalError, match=r"crictl pods .* exited with status 1"):
        renewal.renew(places, 30, 5)
    assert [line.split()[0] for line in ran(tmp_path)] == ["systemctl", "crictl"]


def test_a_worker_has_no_api_server_to_wait_for(host, tmp_path):
    places = host(kubectl="exit 1")
    (tmp_path / "config" / "manifests" / "kube-apiserver.yaml").unlink()
    assert renewal.renew(places, 5, 0) == []
    assert not (tmp_path / "ran").exists()


def test_what_was_renewed_is_put_to_use_beside_what_could_not_be(host, tmp_path, pems):
    """The next run would find only the others near their end, and fail at them again."""
    places = host(kubeadm=f"cp {{new}} {{config}}/admin.conf; {EXTERNAL}")
    with pytest.raises(
        renewal.RenewalError,
        match=r"^kubeadm did not renew \S+/apiserver.crt: Detected",
    ):
        renewal.renew(places, 30, 5)
    assert ran(tmp_path)[-1] == "crictl rmp -f a b"
    assert (tmp_path / "login").read_text() == pems[100].read_text()


def test_roots_copy_of_an_earlier_login_is_known(host, tmp_path, pems):
    """Of a run that kubeadm has ended halfway, say."""
    places = host()
    for path, data in (("login", "b2xk"), ("config/admin.conf", "bmV3")):
        (tmp_path / path).write_text(
            f"server: a\n  client-certificate-data: {data}\n  client-key-data: {data}\n"
        )
    renewal.renew(places, 30, 5)
    assert (tmp_path / "login").read_text() == pems[100].read_text()


def test_no_api_server_is_stopped_that_no_kubelet_would_start_again(host, tmp_path):
    places = host(systemctl="echo activating; exit 3")
    with pytest.raises(renewal.RenewalError, match=r"^the kubelet is not running, so the API"):
        renewal.renew(places, 30, 5)
    assert ran(tmp_path) == ["systemctl is-active kubelet"]


# The first time none is stopped that is called b.
SLOW = """\
if [ $1 = rmp ]; then mkdir {ssl}/tried 2>/dev/null && echo deadline >&2 && exit 1; exit 0; fi
if [ -d {ssl}/tried ]; then echo b new; else echo a b; fi"""


def test_a_pod_that_did_not_stop_is_stopped_again(host, tmp_path):
    """No later run would do it: for that one nothing ends soon."""
    renewal.renew(host(crictl=SLOW), 30, 5)
    assert [line for line in ran(tmp_path) if "rmp" in line] == [
        "crictl rmp -f a b", "crictl rmp -f b"
    ]  # fmt: skip


def test_what_still_has_the_old_certificates_is_said_with_what_to_do(host, tmp_path):
    places = host(crictl="if [ $1 = rmp ]; then echo deadline >&2; exit 1; fi; echo a b")
    with pytest.raises(renewal.RenewalError) as caught:
        renewal.renew(places, 30, 0)
    stop = f"'{tmp_path}/bin/crictl rmp -f a b'"
    assert str(caught.value) == (
        f"timed out after 0 s: {stop} exited with status 1: deadline. "
        "The running containers still use the old certificates, and a "
        f"later run will not restart them: on this host run {stop}"
    )


def test_a_kubelet_with_a_signed_certificate_makes_none(host, tmp_path):
    """Where kubelet_rotate_server_certificates was set later, the old kubelet.crt is still there."""
    places = host(systemctl="true")
    (tmp_path / "pki" / "kubelet-server-current.pem").touch()
    assert str(tmp_path / "pki" / "kubelet.crt") in renewal.renew(places, 30, 0)
    assert renewal.ending(places, 30) == {}


def test_a_kubelet_gets_a_new_login_behind_its_link(host, tmp_path, pems, monkeypatch):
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
        renewal.let_in(places, "")

    data = base64.b64encode(pems[100].read_bytes()).decode()
    renewal.let_in(places, f"client-certificate-data: {data}\nclient-key-data: a2V5\n")

    assert current.is_symlink()
    assert (file.read_text(), file.stat().st_mode & 0o777) == (f"{pems[100].read_text()}key", 0o600)
    assert ran(tmp_path) == ["systemctl restart kubelet"]
