# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the comparison of static pods and whole files with the real Kubespray's templates.

static_pods.json has the manifests of kubeadm 1.35, without their flags.
"""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import observation, settings
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.prediction import static_pods
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import manual_edits
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.settings import Settings
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import needs_kubespray
from test_effects import history

# An autouse fixture: importing it applies it to these tests.
from test_manual_edits import without_address_filters  # noqa: F401  # pylint: disable=unused-import

pytestmark = needs_kubespray
PODS = Path(__file__).with_name("static_pods.json").read_text()
API, MIRROR = (
    "/etc/kubernetes/manifests/kube-apiserver.yaml",
    "/etc/containerd/certs.d/docker.io/hosts.toml",
)
UNIT = "/etc/systemd/system/containerd.service"
KUBEADM = [Settings((), "cluster", {"upgrade_cluster_setup": True}, tags="control-plane")]
CONTAINERD = [Settings((), "cluster", tags="containerd")]
AUDIT = "--audit-policy-file=/etc/audit/policy.yaml"


def find(texts, steps, **variables):
    # The drift check reads the manifests too.
    files = {path: settings.settings(text) for path, text in texts.items() if "manifests" in path}
    return manual_edits.find(
        history(variables, variables),
        {"one": {"programs": {}, **files}},
        steps,
        observed={"one": {"files": texts}},
    )


def manifest(component="kube-apiserver", flag=None, mount=None, volume=None, **fields):
    pod = json.loads(PODS)[component]
    container = pod["spec"]["containers"][0]
    container.update(fields)
    container["command"] += [flag] if flag else []
    if mount:
        container["volumeMounts"].append({"name": "own", "mountPath": mount, "readOnly": True})
        pod["spec"]["volumes"].append({"name": "own", **(volume or {"hostPath": {"path": "/srv"}})})
    return {f"/etc/kubernetes/manifests/{component}.yaml": yaml.safe_dump(pod)}


def advice(found):
    return yaml.safe_load("\n".join(found.lines).partition("those hosts:\n")[2]) or {}


def test_manifests_of_kubeadm_have_no_edits():
    texts = {path: text for name in json.loads(PODS) for path, text in manifest(name).items()}
    found = find(texts, KUBEADM, etcd_deployment_type="kubeadm")
    assert len(texts) == 4 and not found.lines


@pytest.mark.parametrize(
    ("texts", "variables"),
    [
        (
            manifest(flag=AUDIT, mount="/etc/audit/"),
            ["apiserver_extra_volumes", "kube_kubeadm_apiserver_extra_args"],
        ),
        (
            manifest(flag="--tls-sni-cert-key=/etc/kubernetes/ssl/a.crt,/etc/kubernetes/ssl/a.key"),
            ["kube_kubeadm_apiserver_extra_args"],
        ),
        (manifest("kube-controller-manager", mount="/data"), ["controller_manager_extra_volumes"]),
        (
            manifest(
                resources={"requests": {"cpu": "1"}, "limits": {"memory": "4Gi"}},
                livenessProbe={"failureThreshold": 30},
            ),
            ["kubeadm_patches"],
        ),
        (manifest(image="mirror.example.org/kube-apiserver:v1.35.4"), ["kubeadm_image_repo"]),
    ],
)
def test_the_printed_variables_keep_an_edited_static_pod(texts, variables):
    found = find(texts, KUBEADM)
    assert found.hosts == ["one"]
    assert [*advice(found)] == variables
    assert not find(texts, KUBEADM, **advice(found)).lines


@pytest.mark.parametrize(
    "texts",
    [
        manifest(flag=AUDIT),
        manifest(flag=AUDIT, mount="/etc/aud"),
        manifest(flag=AUDIT, mount="/etc/audit", volume={"emptyDir": {}}),
        {API: f"- {AUDIT}"},
    ],
)
def test_flag_is_not_advised_if_its_path_would_not_be_mounted(texts):
    found = find(texts, KUBEADM)
    assert "(removed; its path needs a volume)" in found.lines[1]
    assert "kube_kubeadm_apiserver_extra_args" not in advice(found)


def test_kept_flag_does_not_hide_the_loss_of_its_volume():
    given = {"kube_kubeadm_apiserver_extra_args": {"audit-policy-file": "/etc/audit/policy.yaml"}}
    found = find(manifest(flag=AUDIT, mount="/etc/audit"), KUBEADM, **given)
    assert found.hosts and [*advice(found)] == ["apiserver_extra_volumes"]


def test_environment_is_compared_exactly_and_never_shown():
    def patch(value):
        container = {"name": "kube-apiserver", "env": [{"name": "A", "value": value}]}
        return [{"target": "kube-apiserver", "patch": {"spec": {"containers": [container]}}}]

    texts = manifest(env=[{"name": "A", "value": "hunter2"}, {"name": "NO_PROXY", "value": "a"}])
    _heading, line = find(texts, KUBEADM, kubeadm_patches=patch("other")).lines
    assert line.endswith("env.A is (not shown) (replaced; kubeadm_patches can keep it)")
    assert not find(texts, KUBEADM, kubeadm_patches=patch("hunter2")).lines


def test_manifest_with_a_json_patch_is_not_checked():
    patches = [
        {"target": "kube-apiserver", "type": "json", "patch": [{"op": "remove", "path": "/a"}]}
    ]
    found = find(manifest(mount="/data"), KUBEADM, kubeadm_patches=patches)
    assert found.lines == [f"\nNot checked for manual edits: {API}."]
    removed = history({"kubeadm_patches": patches}, {})
    observed = {"one": {"files": manifest(mount="/data")}}
    assert manual_edits.find(removed, {"one": {API: {}}}, KUBEADM, "", observed)[:2] == found[:2]


@pytest.mark.parametrize("text", ["", "[" * 5000, "a: &a [*a]", "spec: {containers: [7]}"])
def test_invalid_manifest_is_not_a_pod(text):
    assert static_pods.read(text, "etcd") is None


def test_the_printed_variable_keeps_the_mirrors_in_order():
    text = """server = "https://registry-1.docker.io"
[host."https://z.example.org/v2/hub"]
  capabilities = ["pull", "resolve"]
  override_path = true
[host."https://a.example.org"]
"""
    found = find({MIRROR: text}, CONTAINERD)
    (item,) = advice(found)["containerd_registries_mirrors"]
    assert found.hosts and "no variable" not in str(found.lines)
    assert [each["host"][8] for each in item["mirrors"]] == ["z", "a"]
    assert not find({MIRROR: text}, CONTAINERD, **advice(found)).hosts
    assert not find({MIRROR: text}, KUBEADM).lines


def test_configured_mirror_without_keys_needs_no_confirmation():
    assert not find({MIRROR: '[host."https://registry-1.docker.io"]'}, CONTAINERD).hosts


@pytest.mark.parametrize(
    "texts",
    [
        {MIRROR: 'server = "https://a"\n[host."https://me:hunter2@a.example.org"]\n'},
        {MIRROR: '[host."https://a.example.org".header]\nX-Own = ["hunter2"]\n'},
        {UNIT: "[Service]\nExecStartPre=/bin/login --password hunter2\nlogin hunter2\n"},
    ],
)
def test_secret_in_an_edited_file_is_not_shown(texts):
    found = find(texts, CONTAINERD)
    assert found.hosts and "hunter2" not in str(found)


@pytest.mark.parametrize(
    ("command", "hosts"), [("/opt/bin/containerd", []), ("/opt/bin/containerd -l debug", ["one"])]
)
def test_only_the_part_of_a_line_that_the_run_decides_may_differ(command, hosts):
    assert find({UNIT: f"[Service]\nExecStart={command}\n"}, CONTAINERD).hosts == hosts


def test_file_that_depends_on_facts_or_generated_secrets_is_not_read():
    given = {"kube_encrypt_secret_data": True, "container_manager": "docker"}
    (group,) = manual_edits.files_to_read(history(given, given))
    assert {API, "/etc/kubernetes/kubescheduler-config.yaml"} <= {*group["paths"]}
    assert not [path for path in group["paths"] if "encryption" in path or "docker-options" in path]


def test_probe_tells_a_missing_file_from_one_that_it_cannot_read(tmp_path):
    (tmp_path / "small").write_text("a")
    (tmp_path / "large").write_text("a" * 2**16)
    paths = [str(tmp_path / name) for name in ("small", "missing", "large", ".")]
    assert observation.texts(paths) == {paths[0]: "a", paths[1]: None}
