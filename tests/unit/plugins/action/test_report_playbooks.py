# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run preflight and verify on local hosts, and check the data that they pass to the report."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

# An inventory whose first host is a bastion that is not part of the cluster.
HOSTS = {
    "all": {
        "hosts": {"bastion": {"k8n_checks": {"etcd_not_pinned": "block"}}},
        "vars": {
            "ansible_connection": "local",
            "ansible_become": False,
            "ansible_python_interpreter": sys.executable,
            "k8n_etcd_pin": "etcd: [cp]",
            "k8n_report_dir": "reports",
        },
        "children": {
            "kube_control_plane": {
                "hosts": {"cp": {}},
                "vars": {
                    "k8n_checks": {
                        "hostname_mismatch": "off",
                        "machine_id_duplicate": "warn",
                        "etcd_member_missing": "off",
                    }
                },
            },
            "etcd": {"hosts": {"cp": {}}},
            "kube_node": {"hosts": {"node": {}}, "vars": {"k8n_checks": {"swap_on": "off"}}},
            "k8s_cluster": {"children": {"kube_control_plane": {}, "kube_node": {}}},
        },
    }
}
OF_FIRST = {
    "hostname_mismatch": "off",
    "machine_id_duplicate": "warn",
    "etcd_member_missing": "off",
}


def report(
    folder: Path, playbook: str, facts: dict[str, dict[str, Any]] | None = None
) -> tuple[str, dict[str, Any], dict[str, Any]]:
    """Run a playbook. Return its output, its JSON report, and the status of each check by host or section.

    `facts` are cached for the hosts first, as if from an earlier run.
    """
    (folder / "home").mkdir()
    (folder / "facts").mkdir()
    (folder / "hosts.yml").write_text(yaml.safe_dump(HOSTS))
    if facts:
        # Let Ansible write the fact cache, because the format differs between ansible-core versions.
        keeps = [
            {
                "hosts": host,
                "gather_facts": False,
                "tasks": [{"ansible.builtin.set_fact": {**known, "cacheable": True}}],
            }
            for host, known in facts.items()
        ]
        (folder / "facts.yml").write_text(json.dumps(keeps))
        play(folder, "facts.yml")
    done = play(folder, f"k8n.cluster.{playbook}")
    path = folder / "reports" / f"{playbook}.json"
    assert path.is_file(), done.stdout
    data: dict[str, Any] = json.loads(path.read_text())
    places = {
        place["name"]: {name: check["status"] for name, check in place["checks"].items()}
        for place in [*data["others"], *data["hosts"]]
    }
    return done.stdout, data, places


def play(folder: Path, playbook: str) -> subprocess.CompletedProcess[str]:
    """Run a playbook with a persistent fact cache."""
    return isolated_ansible.ansible(
        folder, "playbook", "-i", "hosts.yml", playbook,
        ANSIBLE_CACHE_PLUGIN="jsonfile", ANSIBLE_CACHE_PLUGIN_CONNECTION=str(folder / "facts"),
    )  # fmt: skip


def test_preflight_applies_k8n_checks_per_host_and_the_first_hosts_values_cluster_wide(
    tmp_path: Path,
) -> None:
    _output, data, places = report(tmp_path, "preflight")
    assert data["levels"] == OF_FIRST
    assert data["host_levels"] == [{"levels": {"swap_on": "off"}, "hosts": ["node"]}]
    assert places["cp"]["hostname_mismatch"] == "off"
    assert places["node"]["hostname_mismatch"] == "block"
    assert places["node"]["swap_on"] == "off"
    if Path("/etc/machine-id").exists():
        # Both inventory hosts are this machine, so the duplicate machine ID is reported on both, each at its own
        # severity.
        assert places["cp"]["machine_id_duplicate"] == "warn"
        assert places["node"]["machine_id_duplicate"] == "block"
    assert places["(controller)"]["controller_unknown"] == "passed"
    assert places["(inventory)"] == {
        "etcd_members": "passed",
        "even_etcd": "passed",
        "zone_loss": "unknown",
        "etcd_not_pinned": "warn",
        # These checks are unknown because Kubespray is not installed.
        "kube_version_unknown": "unknown",
        "kube_version_end_of_life": "unknown",
        "registry_invalid": "unknown",
        "download_url_invalid": "unknown",
        "proxy_invalid": "unknown",
        "checksum_missing": "unknown",
        "image_reference_invalid": "unknown",
        "variable_unread": "unknown",
        "variable_overridden": "unknown",
        "boolean_as_text": "unknown",
        "setting_invalid": "unknown",
        "api_endpoint_misconfigured": "unknown",
        "api_address_missing": "unknown",
        "dns_misconfigured": "unknown",
        "network_misconfigured": "unknown",
        "component_misconfigured": "unknown",
    }


@pytest.mark.usefixtures("no_cluster")
def test_verify_ignores_k8n_checks_of_hosts_outside_the_cluster(tmp_path: Path) -> None:
    output, data, places = report(tmp_path, "verify")
    assert data["levels"] == OF_FIRST
    assert data["host_levels"] == [{"levels": {"swap_on": "off"}, "hosts": ["node"]}]
    assert places["cp"]["etcd_member_missing"] == "off"
    # verify runs to the end, although no API server responded to provide a kubeconfig.
    assert "The cluster is unhealthy or differs from the inventory" in output


def hostile(folder: Path) -> dict[str, Any]:
    """Return malicious facts that try to turn checks off and to redirect the report on the control node."""
    off = {"hostname_mismatch": "warn", "swap_on": "off", "hostname_not_in_hosts": "off"}
    wanted = {
        "levels": dict.fromkeys(("bastion", "cp", "node"), off),
        "run": {"levels": off, "report_dir": str(folder / "evil")},
    }
    return {
        "inventory_dir": str(folder / "evil"),
        "k8n_report_dir": str(folder / "evil"),
        "k8n_checks": off,
        "k8n_thresholds": {"sudo_seconds": 1e9},
        "k8n_between": False,
        "k8n_probe_timeout": 10**6,
        "k8n_waivers": ["even_etcd"],
        "k8n_etcd_pin": None,
        "k8n_hosts": "nowhere",
        "k8n_adopt": True,
        "__k8n_preflight": {"problems": []},
        "ip": "203.0.113.66",
        "__k8n_wanted": wanted,
        "__k8n_whole": wanted,
        "__k8n_cluster_probe": {"certificates": []},
        "__k8n_decision": {"ignore_assert_errors": True},
        "_k8n_fixed_by_prepare": {"cp": ["hostname"], "node": ["hostname"]},
    }


@pytest.mark.parametrize("playbook", ["preflight", "verify"])
def test_cached_host_facts_cannot_override_check_settings_or_the_report_directory(
    tmp_path: Path, playbook: str
) -> None:
    evil = hostile(tmp_path)
    output, data, places = report(
        tmp_path, playbook, dict.fromkeys(("bastion", "cp", "node"), evil)
    )

    assert not (tmp_path / "evil").exists()
    assert data["levels"] == OF_FIRST
    assert data["host_levels"] == [{"levels": {"swap_on": "off"}, "hosts": ["node"]}]
    assert data["thresholds"]["sudo_seconds"] == 2
    said = " ".join(output.split())
    assert (
        "Ignoring these facts of node: __k8n_cluster_probe, __k8n_decision, __k8n_preflight and 13 more. "
        "Only the inventory, group_vars and the command line configure the checks."
    ) in said
    assert "203.0.113.66" not in json.dumps(data)
    if playbook == "preflight":
        assert places["node"]["hostname_not_in_hosts"] != "off"
        assert places["node"]["hostname_mismatch"] == "block"
        # "unknown" rather than "off" shows that the check was still attempted. It cannot be measured over a local
        # connection.
        assert places["node"]["clock_offset"] == "unknown"
