# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for reporting variables that Kubespray never reads, while sparing the user's own variables."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import wrong
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import versions
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import unread
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.unread import Unread
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.variable_names import Known

NAMES = frozenset(
    {
        "kube_network_plugin", "download_run_once", "etcd_deployment_type", "upstream_dns_servers",
        "containerd_version", "docker_fedora_repo_base_url", "calico_mtu",
    }
)  # fmt: skip
SHOWN = {"deploy_netchecker", "registry_host"}
KUBESPRAY = Known(NAMES | SHOWN, NAMES | {"kube_owner", "http_proxy"})


def find(given: dict[str, Any], directory: Path | None = None) -> list[Unread]:
    return unread.find(given, KUBESPRAY, directory)


@pytest.mark.parametrize(
    ("name", "meant"),
    [
        ("kube_netwrok_plugin", "kube_network_plugin"),
        ("kube_networkplugin", "kube_network_plugin"),
        ("dowload_run_once", "download_run_once"),
        ("upstream_dns_server", "upstream_dns_servers"),
        # A variable of an earlier Kubespray release.
        ("etcd_kubeadm_enabled", ""),
        # docker_fedora_repo_base_url is similar, but is not suggested, because it belongs to another component.
        ("containerd_fedora_repo_base_url", ""),
        # Add-ons removed in Kubespray 2.31. The sample inventory still lists deploy_netchecker.
        ("dashboard_enabled", ""),
        ("ingress_nginx_enabled", ""),
        ("netchecker_port", ""),
        ("deploy_netchecker", ""),
    ],
)
def test_misspelt_or_obsolete_variable_is_reported(name: str, meant: str) -> None:
    assert find({name: 1}) == [Unread(name, meant, ())]


@pytest.mark.parametrize(
    "name",
    [
        "kube_network_plugin",  # a role default
        "kube_owner",  # mentioned in a task
        "registry_host",  # in the sample inventory, for use in the user's own values
        "my_thing", "download", "rack", "http_proxies",  # the user's own variables
        "ansible_usr", "k8n_nods", "prepare_pakages", "inventory_dirs",  # reported by other checks, or Ansible's
    ],
)  # fmt: skip
def test_known_or_user_defined_variable_is_not_reported(name: str) -> None:
    assert find({name: 1}) == []


@pytest.mark.parametrize("value", [None, False, "", [], {}])
def test_unused_variable_with_an_empty_value_is_reported_only_if_misspelt(value: Any) -> None:
    # An empty unused variable is not reported, because the sample inventory of Kubespray 2.31 itself sets this one.
    assert find({"docker_container_storage_setup": value}) == []
    assert find({"kube_netwrok_plugin": value}) != []


def test_variable_referenced_by_a_user_template_is_not_reported() -> None:
    assert find({"kube_domain": "x", "a": {"b": ["{{ kube_domain }}"]}}) == []
    assert find({"kube_domain": "x", "a": "kube_domain"}) == [Unread("kube_domain", "", ())]
    # A reference inside hostvars does not count as a use: hostvars only repeats all variables.
    assert find({"kube_domain": "x", "hostvars": {"n1": {"y": "{{ kube_domain }}"}}}) != []


def test_unused_variable_is_reported_with_its_file_and_line(tmp_path: Path) -> None:
    folder = tmp_path / "group_vars" / "all"
    folder.mkdir(parents=True)
    (folder / "mine.yml").write_text("a: 1\nkube_netwrok_plugin: calico\n")
    assert find({"kube_netwrok_plugin": 1}, tmp_path) == [
        Unread("kube_netwrok_plugin", "kube_network_plugin", ("group_vars/all/mine.yml:2",))
    ]
    assert find({"kube_netwrok_plugin": 1}, tmp_path / "none")[0].places == ()


def test_search_for_variable_references_stops_at_a_maximum_nesting_depth() -> None:
    endless: list[Any] = ["{{ kube_domain }}"]
    for _level in range(40):
        endless = [endless, endless]
    assert find({"kube_domain": 1, "x": endless}) == [Unread("kube_domain", "", ())]


def judged(*found: Unread) -> list[Any]:
    kubernetes = versions.read("2.31.0", "", lambda _name: None)
    return [
        problem
        for problem in wrong.judge([], {}, kubernetes, "", found).problems
        if problem["id"] == "variable_unread"
    ]


@pytest.mark.parametrize("own", [["etcd_backup_*", "kube_team"], "etcd_backup_bucket, kube_team"])
def test_variables_listed_in_k8n_own_variables_are_not_reported_as_unused(own):
    given = dict.fromkeys(["etcd_backup_bucket", "kube_team", "kube_teams"], "x")
    assert len(find(given)) == 3
    assert [each.name for each in find({**given, "k8n_own_variables": own})] == ["kube_teams"]


def test_warning_for_an_unused_variable_suggests_renaming_or_removing_it() -> None:
    own = " If your own plays use it, add its name to the list k8n_own_variables."
    assert judged(
        Unread("dowload_run_once", "download_run_once", ("group_vars/all/x.yml:3",)),
        Unread("etcd_kubeadm_enabled", "", ()),
    ) == [
        warn(
            "variable_unread",
            "dowload_run_once (group_vars/all/x.yml:3) is set, but this Kubespray release does not use it, so it has "
            "no effect.",
            f"If you meant download_run_once, rename the variable; otherwise remove it.{own}",
        ),
        warn(
            "variable_unread",
            "etcd_kubeadm_enabled is set, but this Kubespray release does not use it, so it has no effect.",
            f"Remove the variable, or look for its new name in Kubespray's sample group_vars.{own}",
        ),
    ]
    many = judged(*(Unread(f"kube_{number}", "", ()) for number in range(7)))
    assert len(many) == 6
    assert many[-1]["message"] == "2 more variables are also unused: kube_5, kube_6."
