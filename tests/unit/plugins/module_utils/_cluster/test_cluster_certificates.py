# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test certificate parsing. openssl creates the certificates; the code under test does not use it."""

from __future__ import annotations

import base64
import ssl
import subprocess
import time

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import certificates

DAY = 86400
KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"]


@pytest.fixture(scope="module")
def pem(tmp_path_factory):
    """Return a function that creates a certificate that is valid for `days`, and returns it as PEM."""
    folder = tmp_path_factory.mktemp("openssl")

    def make(days, *more):
        argv = [
            "openssl",
            "req",
            "-x509",
            "-nodes",
            *KEY,
            "-keyout",
            "/dev/null",
            "-days",
            str(days),
            "-subj",
            "/CN=x",
            *more,
        ]
        return subprocess.run(argv, cwd=folder, check=True, capture_output=True, text=True).stdout

    return make


# 36500 days tests the second date format: X.509 encodes dates up to 2049 as UTCTime, and later ones as GeneralizedTime.
@pytest.mark.parametrize("days", [1, 365, 36500])
def test_expiry_date_is_parsed(pem, days):
    assert abs(certificates.not_after(pem(days)) - time.time() - days * DAY) < 60


def test_subject_alternative_names_are_parsed(pem):
    named = pem(1, "-addext", "subjectAltName=DNS:n1,email:a@b.c,IP:10.0.0.1,IP:fd00::1")

    assert certificates.names(named) == ["n1", "10.0.0.1", "fd00::1"]
    assert certificates.names(pem(1)) == []


@pytest.mark.parametrize(
    "text",
    [
        "",
        "-----BEGIN CERTIFICATE-----\n-----END CERTIFICATE-----",
        "-----BEGIN CERTIFICATE-----\n!!!!\n-----END CERTIFICATE-----",
        "-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----",
        "-----BEGIN CERTIFICATE-----\nMIIBszCCAVmgAwIBAgIU\n-----END CERTIFICATE-----",
    ],
)
def test_invalid_certificate_is_rejected(text):
    with pytest.raises(certificates.CertificateError):
        certificates.not_after(text)
    with pytest.raises(certificates.CertificateError):
        certificates.names(text)


def test_certificate_truncated_at_any_length_is_rejected(pem):
    der = ssl.PEM_cert_to_DER_cert(pem(1))
    for length in range(len(der)):
        with pytest.raises(certificates.CertificateError):
            certificates.not_after(ssl.DER_cert_to_PEM_cert(der[:length]))


def test_certificates_of_a_host_are_listed_by_expiry(pem, tmp_path):
    soon, later, ca = pem(1), pem(10), pem(100)
    (tmp_path / "ca.pem").write_text(ca, encoding="utf-8")
    # The kubelet keeps its key and certificate in one file.
    (tmp_path / "kubelet.pem").write_text(
        f"{later}-----BEGIN EC PRIVATE KEY-----\nMA==\n-----END EC PRIVATE KEY-----\n",
        encoding="utf-8",
    )
    data = base64.b64encode(soon.encode()).decode()
    (tmp_path / "admin.conf").write_text(
        f"users:\n- user:\n    client-certificate-data: {data}\n", encoding="utf-8"
    )
    # This kubeconfig refers to a certificate file instead of embedding it.
    (tmp_path / "kubelet.conf").write_text("users:\n- user:\n    client-certificate: /x.pem\n")
    (tmp_path / "broken.pem").write_bytes(b"\xff\x00garbage")
    (tmp_path / "folder.pem").mkdir()

    found = certificates.collect([f"{tmp_path}/*.pem", f"{tmp_path}/*.conf", f"{tmp_path}/none*"])

    assert found["count"] == 3
    assert [each["path"] for each in found["first"]] == [
        f"{tmp_path}/admin.conf",
        f"{tmp_path}/kubelet.pem",
        f"{tmp_path}/ca.pem",
    ]
    assert abs(found["first"][0]["not_after"] - time.time() - DAY) < 60
    assert found["unreadable"] == [f"{tmp_path}/broken.pem", f"{tmp_path}/folder.pem"]
    # The result must not include file contents.
    assert data not in str(found)


def test_certificate_list_is_empty_if_no_file_patterns_are_given():
    assert certificates.collect([]) == {"count": 0, "first": [], "unreadable": []}


def test_kubeconfig_with_invalid_certificate_data_is_ignored(tmp_path):
    (tmp_path / "admin.conf").write_text("    client-certificate-data: %%%\n", encoding="utf-8")

    assert certificates.collect([f"{tmp_path}/*"]) == {"count": 0, "first": [], "unreadable": []}
