# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test reading host lists that other tools export.

The headings and layout follow public samples of each tool's export. The rows are made up.
"""

from __future__ import annotations

import re

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import nodes
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.mistakes import InitError

NAMED = ["a,10.0.0.4", "b,10.0.0.5"]
CLEAR = {
    "netbox": """
IP Address,VRF,Status,Role,Tenant,Assigned,DNS name,Description,ID,NAT (Inside)
10.0.0.4/24,Global,Active,,,,a,,1,
10.0.0.5/24,Global,Active,,,,b,,2,""",
    "netbox-import": """
address,vrf,tenant,status,role,dns_name,description,tags
10.0.0.4/16,core,,active,,a,,
10.0.0.5/16,core,,active,,b,,""",
    "phpipam": """
ip_addr,hostname,description,mac,owner,state,switch,port,note
10.0.0.4,a,,52:54:00:00:00:01,,Used,sw1,1,
10.0.0.5,b,,52:54:00:00:00:02,,Used,sw1,2,""",
    "virsh": """
 Expiry Time           MAC address         Protocol   IP address    Hostname   Client ID or DUID
------------------------------------------------------------------------------------------------
 2026-01-01 10:00:00   52:54:00:00:00:01   ipv4       10.0.0.4/24   a          -
 2026-01-01 10:00:00   52:54:00:00:00:02   ipv4       10.0.0.5/24   b          01:52:54:00:00:00:02""",
    "multipass": """
Name    State     IPv4        Image
a       Running   10.0.0.4    Ubuntu 24.04 LTS
b       Running   10.0.0.5    Ubuntu 24.04 LTS""",
    "gcloud-internal": """
NAME  ZONE        MACHINE_TYPE  PREEMPTIBLE  INTERNAL_IP  EXTERNAL_IP  STATUS
a     us-east1-c  e2-medium                  10.0.0.4                  RUNNING
b     us-east1-c  e2-medium     true         10.0.0.5                  RUNNING""",
}
AMBIGUOUS = {
    "gcloud": """
NAME  ZONE        MACHINE_TYPE  PREEMPTIBLE  INTERNAL_IP  EXTERNAL_IP  STATUS
a     us-east1-c  e2-medium                  10.0.0.4     192.0.2.4    RUNNING
b     us-east1-c  e2-medium                  10.0.0.5     192.0.2.5    RUNNING""",
    "az": """
VirtualMachine    PublicIPAddresses    PrivateIPAddresses
----------------  -------------------  --------------------
a                 192.0.2.4            10.0.0.4
b                                      10.0.0.5""",
    "doctl": """
ID    Name    Public IPv4    Private IPv4    Public IPv6    Memory    Image               Status    Tags
11    a       192.0.2.4      10.0.0.4                       4096      Ubuntu 24.04 x64    active
12    b       192.0.2.5      10.0.0.5                       4096      Ubuntu 24.04 x64    active""",
    "rvtools": """
VM,Powerstate,DNS Name,Primary IP Address,Network #1,Cluster,Host
a,poweredOn,a.example.com,10.0.0.4,VM Network,prod,esx1.example.com
b,poweredOn,b.example.com,10.0.0.5,VM Network,prod,esx2.example.com""",
}


def read(directory, text, choice=""):
    (directory / "export").write_text(text)
    return nodes.entries(f"{directory}/export{choice}")


@pytest.mark.parametrize("tool", CLEAR)
def test_hosts_are_read_from_netbox_phpipam_virsh_multipass_and_gcloud_exports(tmp_path, tool):
    assert read(tmp_path, CLEAR[tool]) == NAMED


@pytest.mark.parametrize("tool", AMBIGUOUS)
def test_ambiguous_export_is_read_with_the_column_selector_that_the_error_suggests(tmp_path, tool):
    with pytest.raises(InitError) as refused:
        read(tmp_path, AMBIGUOUS[tool])
    choice = re.search(r"FILE(#[\w,]+)", str(refused.value))[1]
    assert read(tmp_path, AMBIGUOUS[tool], choice) == NAMED


def test_multipass_row_with_only_a_second_address_is_rejected_instead_of_read_as_a_host(tmp_path):
    with pytest.raises(InitError, match="line 5"):
        read(tmp_path, f"{CLEAR['multipass']}\n                  172.17.0.1")
