# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the choices of a first installation."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import choices

BLANK = "Linux 6.12.48\nnftables v1.1.3\nnameserver 192.0.2.53\n"


STUB = f"nameserver 127.0.0.53\n{BLANK}k8n-has-resolved-stub\n"
DEBIAN, UBUNTU = f"ID=debian\r\n{STUB}", f"ID=ubuntu\r\n{STUB}"


def make(*outputs, **variables):
    chosen, obstacle = attempt(*outputs, **variables)
    assert not obstacle
    return chosen


def attempt(*outputs, **variables):
    hosts = [choices.Blank("a", output, True, variables.get) for output in outputs or [BLANK]]
    return choices.make(hosts, "1.36.5")


def test_files_hold_the_values_that_this_run_uses():
    chosen = make(kube_network_plugin="flannel")
    assert (
        [yaml.safe_load(each.text) for each in chosen]
        == [
            {"upstream_dns_servers": ["192.0.2.53"]},
            {"kube_proxy_mode": "nftables"},
            {"kube_encrypt_secret_data": True},
        ]
        == [{each.name: each.value} for each in chosen]
    )


def test_retry_changes_no_choice():
    first = {each.name: each.value for each in make(DEBIAN)}
    assert make(DEBIAN, **first, calico_nftable_mode="Enabled") == []


@pytest.mark.parametrize(
    ("outputs", "variables", "is_chosen"),
    [
        ([DEBIAN, DEBIAN], {}, True),
        ([DEBIAN, UBUNTU], {}, True),
        ([DEBIAN], {"upstream_dns_servers": ["192.0.2.1"]}, True),
        ([DEBIAN], {"kube_resolv_conf": "/etc/other.conf"}, False),
        ([DEBIAN, BLANK], {}, False),
        ([UBUNTU, UBUNTU], {}, False),
    ],
)
def test_pods_get_the_servers_behind_the_stub_of_systemd_resolved(outputs, variables, is_chosen):
    texts = [yaml.safe_load(each.text) for each in make(*outputs, **variables)]
    assert ({"kube_resolv_conf": "/run/systemd/resolve/resolv.conf"} in texts) == is_chosen


def test_hosts_with_the_stub_and_no_common_dns_server_are_refused_again():
    outputs = DEBIAN, DEBIAN.replace("192.0.2.53", "192.0.2.54")
    chosen, obstacle = attempt(*outputs)
    assert obstacle
    assert attempt(*outputs, **{each.name: each.value for each in chosen}) == ([], obstacle)


def test_nothing_is_chosen_for_an_existing_cluster():
    assert make(BLANK, f"{BLANK}k8n-has-kubelet\n") == []


def test_hosts_without_a_common_dns_server_are_refused_until_the_user_chooses():
    assert "or to [] if there are none" in attempt(BLANK, "nameserver 192.0.2.54\n")[1]
    chosen = make(
        BLANK, "nameserver 192.0.2.54\n", upstream_dns_servers=[], kube_encrypt_secret_data=False
    )
    assert [each.name for each in chosen] == ["kube_proxy_mode"]


@pytest.mark.parametrize("obstacle", ["all.yml", "all", "link"])
def test_lines_are_printed_if_a_new_file_would_hide_or_share_variables(tmp_path, obstacle):
    if obstacle == "link":
        (tmp_path / "shared").mkdir()
        (tmp_path / "group_vars").symlink_to("shared")
    else:
        (tmp_path / "group_vars").mkdir()
        (tmp_path / "group_vars" / obstacle).touch()
    with pytest.raises(RefusedError) as caught:
        choices.require_writable(tmp_path, make())
    assert make(**yaml.safe_load(str(caught.value).partition("\n")[2])) == []
