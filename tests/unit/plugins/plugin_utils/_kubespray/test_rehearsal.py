# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The real Kubespray's templates are rendered and parsed before a run."""

from __future__ import annotations

import io
import os
import subprocess
import tarfile

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import templates
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.prediction import rehearsal
from ansible_collections.k8n.cluster.tests.unit import kubespray_defaults, real_kubespray

pytestmark = real_kubespray.needs_kubespray


def failures(**variables):
    values = kubespray_defaults.chosen(**variables).values("one")
    return [*rehearsal.failures(kubespray_defaults.roles(), values, variables)]


@pytest.mark.parametrize(
    ("variables", "file", "error"),
    [
        ({"containerd_extra_args": "[debug"}, "config.toml", "not valid TOML in line"),
        (
            {"kube_kubeadm_apiserver_extra_args": {"a": 'say "b"'}},
            "kubeadm-config",
            "not valid YAML",
        ),
        (
            {"kube_webhook_token_auth": True},
            "webhook-token-auth",
            "kube_webhook_token_auth_url is not set",
        ),
        (
            {"kube_webhook_authorization": True},
            "webhook-authorization",
            "kube_webhook_authorization_url is not set",
        ),
        ({"containerd_additional_runtimes": [{"name": "a"}]}, "config.toml", "lacks a key"),
        ({"dns_memory_limit": "a: b: c"}, "coredns-deployment", "not valid YAML"),
    ],
)
def test_the_variable_that_breaks_a_file_is_named(variables, file, error):
    found = failures(**variables, kubelet_max_pods=99, containerd_oom_score=5)[0]
    assert (found.variable, file in found.file, error in found.error) == (*variables, True, True), (
        found
    )


def test_preflight_blocks_with_the_missing_variable():
    given = {"kube_webhook_token_auth": True}
    values = kubespray_defaults.chosen(**given).values("one")
    (found,) = templates.evaluate(real_kubespray.ROOT, [values], given)
    assert (found["id"], found["severity"]) == ("template_fails", "block")
    assert found["fix"] == "Set kube_webhook_token_auth_url, or remove kube_webhook_token_auth."
    assert not failures(**given, kube_webhook_token_auth_url="https://auth.example.org")


@pytest.mark.slow
@real_kubespray.needs_tags
def test_kubesprays_sample_and_ci_cases_get_no_false_block():
    """`make test` takes the sample and the hardened case. `make test-all` takes all."""
    commit = collection.revision(collection.DEFAULT_VERSION)
    archive = [
        "git",
        "-C",
        real_kubespray.REPOSITORY,
        "archive",
        commit,
        "tests/files",
        "inventory/sample",
    ]
    with tarfile.open(fileobj=io.BytesIO(subprocess.check_output(archive))) as tar:
        files = [each for each in tar if each.isfile() and each.name.endswith(".yml")]
        loaded = {each.name: yaml.safe_load(tar.extractfile(each)) or {} for each in files}
    cases = {
        name: each
        for name, each in loaded.items()
        if name.count("/") == 2 and name.startswith("tests/")
    }
    cases["sample"] = {
        key: value
        for name in loaded.keys() - cases.keys()
        if "/group_vars/" in name
        for key, value in loaded[name].items()
    }
    assert len(cases) > 30
    chosen = [
        each
        for each in cases
        if os.environ.get("K8N_ALL_WAYS") or each == "sample" or "hardening" in each
    ]
    found = {name: failures(**cases[name]) for name in chosen}
    assert {name: each for name, each in found.items() if each} == {}
