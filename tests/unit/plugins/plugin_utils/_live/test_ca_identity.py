# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that a CA is recognized by its key, regardless of the format of its file."""

from __future__ import annotations

import datetime

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import archive
from ansible_collections.k8n.cluster.plugins.module_utils._host.x509 import ca_keys
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.diagnosis import State, diagnose
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._live.test_diagnosis import (
    DEFAULT,
    cluster,
    host,
    known,
)
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec


def certificate(number, year=2030):
    key, name = (
        ec.derive_private_key(number, ec.SECP256R1()),
        x509.Name.from_rfc4514_string("CN=kubernetes"),
    )
    dates = (datetime.datetime(each, 1, 1) for each in (2020, year))
    signed = x509.CertificateBuilder(name, name, key.public_key(), 1, *dates).sign(
        key, hashes.SHA256()
    )
    return signed.public_bytes(serialization.Encoding.PEM).decode()


CA, OTHER, ISSUER = map(certificate, (1, 2, 3))
SAME = {
    "chain": CA + ISSUER,
    "blank line": f"{CA}\n",
    "CRLF": CA.replace("\n", "\r\n"),
    "renewed": certificate(1, 2040),
    "rotation": OTHER + CA,
}


def foreign(*files):
    hosts = {
        name: host(DEFAULT, name, State.HEALTHY)._replace(
            fingerprints={"kubernetes": text}, ca_keys={"kubernetes": ca_keys(text)}
        )
        for name, text in zip("abcw", files)
    }
    return diagnose(cluster(DEFAULT, **hosts), known(DEFAULT)).hosts(State.FOREIGN)


@pytest.mark.parametrize("text", SAME.values(), ids=SAME)
def test_ca_with_the_same_key_is_recognized_after_renewal_bundling_or_reformatting(tmp_path, text):
    assert foreign(text, CA, CA, CA) == []
    (tmp_path / "ca").write_text(text)
    archive.check_cluster({"etcd": ca_keys(CA)}, {"etcd": tmp_path / "ca"})


def test_hosts_with_old_and_new_ca_belong_to_one_cluster_if_a_host_has_a_bundle_of_both():
    assert foreign(CA, OTHER, OTHER, OTHER + CA) == []


def test_host_with_a_different_ca_belongs_to_another_cluster_even_if_the_issuer_is_the_same():
    assert foreign(OTHER + ISSUER, CA + ISSUER, CA, CA) == ["a"]
