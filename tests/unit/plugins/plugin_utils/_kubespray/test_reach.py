# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for finding the cluster.yml tags that apply a variable, in a fake and in the real Kubespray."""

from __future__ import annotations

from functools import cache
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import reach
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.assertions import catalog
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.contract.declared import Role
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.reach import Reach, Roles
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray

FILES = {
    "playbooks/cluster.yml": """
- import_playbook: boilerplate.yml
- hosts: all
  environment: "{{ of_a_play }}"
  roles:
    - role: kubespray_defaults
    - {role: container-engine, tags: container-engine}
    - {role: download, tags: download}
    - {role: kubernetes/node, tags: node}
    - {role: kubernetes/control-plane, tags: control-plane}
    - {role: kubernetes-apps, tags: apps}
""",
    "playbooks/boilerplate.yml": "- {hosts: all, tags: always, roles: [validate_inventory]}",
    "playbooks/remove_node.yml": "- {hosts: all, roles: [{role: remove_node/pre_remove}]}",
    "roles/validate_inventory/tasks/main.yml": "- assert: {that: kubelet_max_pods > 0}",
    "roles/remove_node/pre_remove/tasks/main.yml": "- command: drain {{ drain_timeout }}",
    "roles/included/tasks/main.yml": "- command: '{{ of_who_knows_whom }}'",
    "roles/kubespray_defaults/defaults/main/main.yml": """
# kubelet_max_pods is not set here
kube_feature_gates: []
registry_enabled: false
shared: "{{ base }}"
downloads:
  kubelet:
    url: "{{ files }}"
  registry:
    enabled: "{{ registry_enabled }}"
""",
    "roles/download/tasks/main.yml": "- get_url: {url: '{{ downloads }}', retries: '{{ download_retries }}'}",
    # Kubespray up to v2.30 pulls in the runtime roles as meta dependencies.
    "roles/container-engine/meta/main.yml": """
dependencies: [{role: container-engine/containerd, tags: [container-engine, containerd]}]
""",
    "roles/container-engine/containerd/templates/config.toml.j2": "{{ engine_size }} {{ shared }}",
    "roles/container-engine/containerd/tasks/main.yml": """
- when: engine_driver == 'x'
  block:
    - set_fact: {kubelet_driver: y}
- set_fact: {kubelet_other: z}
""",
    "roles/kubernetes/node/defaults/main.yml": "system_memory: 1\n",
    "roles/kubernetes/node/vars/debian.yml": "---\n# Nothing.\n",
    "roles/kubernetes/node/tasks/main.yml": "- copy: {src: '{{ downloads.kubelet.dest }}'}",
    "roles/kubernetes/node/templates/kubelet.j2": """
{{ kubelet_max_pods }} {{ kube_feature_gates }} {{ kubelet_driver }} {{ kubelet_other }}
{{ lookup('vars', 'system_' ~ part) }}
""",
    "roles/kubernetes/control-plane/templates/kubeadm.j2": "{{ kube_feature_gates }}",
    "roles/kubernetes-apps/meta/main.yml": """
dependencies:
  - {role: kubernetes-apps/ansible}
  - {role: kubernetes-apps/registry, when: registry_enabled, tags: registry}
""",
    "roles/kubernetes-apps/ansible/templates/coredns.j2": "{{ coredns_replicas }}",
    "roles/kubernetes-apps/registry/tasks/main.yml": "- file: {path: '{{ kube_config_dir }}/addons/registry'}",
    "roles/kubernetes-apps/registry/molecule/default/tasks/main.yml": "- command: '{{ engine_size }}'",
}


@pytest.fixture
def roles(tmp_path: Path) -> Roles:
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    # Editor swap files must be ignored.
    (tmp_path / "roles/kubernetes/node/tasks/.main.yml.swp").write_bytes(b"\xff drain_timeout")
    return Roles(tmp_path)


@pytest.mark.parametrize(
    ("variable", "tags"),
    [
        ("engine_size", {"container-engine"}),
        # Read indirectly, through the variable `shared`.
        ("base", {"container-engine"}),
        # engine_driver needs both tags: it is read by the condition of a block that sets a fact for the node role.
        ("engine_driver", {"container-engine", "node"}),
        # kubelet_max_pods is also read by an assertion, which adds no tag because it always runs.
        ("kubelet_max_pods", {"node"}),
        # system_memory is found although a template builds the variable's name dynamically.
        ("system_memory", {"node"}),
        # `files` is used in one entry of `downloads`, so only the role that reads that entry needs to run.
        ("files", {"node"}),
        ("registry_enabled", {"registry"}),
        ("coredns_replicas", {"apps"}),
        ("download_retries", set()),
        ("drain_timeout", set()),
        ("of_a_play", None),
        ("of_who_knows_whom", None),
    ],
)  # fmt: skip
def test_variable_selects_the_tags_of_the_roles_that_read_it(
    roles: Roles, variable: str, tags: set[str] | None
) -> None:
    assert roles.reach(variable)[:2] == (None if tags is None else frozenset(tags), False)


def test_changing_a_static_pod_setting_requires_the_upgrade_playbook(roles: Roles) -> None:
    assert roles.reach("kube_feature_gates") == Reach(frozenset({"control-plane", "node"}), True)


def test_variable_is_an_addon_switch_if_it_is_the_when_condition_of_an_addon_role(
    roles: Roles,
) -> None:
    assert roles.addon("registry_enabled") == ("registry", ["registry"])
    assert roles.addon("kubelet_max_pods") is None


@cache
def real() -> Roles:
    return Roles(ROOT)


@needs_kubespray
@pytest.mark.parametrize(
    ("variable", "tags"),
    [
        ("containerd_registries_mirrors", {"container-engine"}),
        ("containerd_extra_args", {"container-engine"}),
        ("kubelet_max_pods", {"node"}),
        ("kubelet_image_gc_high_threshold", {"node"}),
        ("system_memory_reserved", {"node"}),
        ("eviction_hard", {"node"}),
        ("registry_enabled", {"registry"}),
        ("metrics_server_enabled", {"metrics_server"}),
        # helm_enabled needs both tags, because the kubelet-csr-approver role depends on the helm role.
        ("helm_enabled", {"helm", "kubelet-csr-approver"}),
        ("local_path_provisioner_enabled", {"local-path-provisioner"}),
        ("drain_timeout", set()),
        # None means a full run instead of tags. This add-on needs one, because it creates directories on the hosts.
        ("local_volume_provisioner_enabled", None),
        ("node_labels", {"node-label"}),
        ("ntp_enabled", None),
        ("calico_mtu", None),
        ("http_proxy", None),
    ],
)  # fmt: skip
def test_real_kubespray_variables_map_to_the_tags_of_the_roles_that_read_them(
    variable: str, tags: set[str] | None
) -> None:
    assert real().reach(variable)[:2] == (None if tags is None else frozenset(tags), False)


@needs_kubespray
@pytest.mark.parametrize(
    "variable", ["kube_feature_gates", "kube_kubeadm_apiserver_extra_args", "kube_apiserver_port"]
)
def test_changing_api_server_settings_in_the_real_kubespray_requires_the_upgrade_playbook(
    variable: str,
) -> None:
    assert real().reach(variable).upgrades


@needs_kubespray
def test_roles_that_are_run_by_tag_alone_read_no_facts_set_by_skipped_roles() -> None:
    """If --tags skipped the task that sets such a fact, a template would use a default value or the run would fail."""
    # Facts set in these files are always available, because their tasks have the tag `facts` or `always`.
    in_any_case = ("roles/kubernetes/preinstall/tasks/0020-set_facts.yml", "roles/network_facts/")
    found = set()
    for name, files in catalog.read(ROOT).setters.items():
        others = {file for file in files if not file.startswith(in_any_case)}
        for text in real()._texts:
            alone = reach._is_below(text.role, {*reach._ALONE} - {Role.CONTROL_PLANE})
            own = any(file.startswith(f"roles/{text.role}/") for file in files)
            # Skip names without an underscore: registered results such as "usr" match unrelated words.
            if alone and others and not own and "_" in name and name in text.words:
                found.add((text.role, name))
    assert found == {
        ("kubernetes-apps/policy_controller/calico", "calico_datastore"),
        # Harmless, because even in a full run this fact is set only after the nerdctl role has run.
        ("container-engine/nerdctl", "kubelet_cgroup_driver"),
        # Harmless, because the fact only resolves a symlink to the same file, and changing the variable causes a full
        # run.
        ("kubernetes/node", "sysctl_file_path"),
    }
    assert real().reach("calico_policy_controller_cpu_limit").tags is None


@needs_kubespray
def test_real_kubespray_addon_variables_map_to_their_manifest_directories() -> None:
    assert real().addon("registry_enabled") == ("registry", ["registry"])
    assert real().addon("metrics_server_enabled") == ("metrics_server", ["metrics_server"])
