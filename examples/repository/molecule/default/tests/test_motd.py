# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Inspect the container after the roles prepare and motd have run."""

testinfra_hosts = ["podman://example-node"]


def test_prepare_maps_the_hostname_to_the_inventory_address(host):
    assert host.check_output("getent hosts example-node").split() == ["192.0.2.10", "example-node"]


def test_motd_names_the_host(host):
    assert host.file("/etc/motd").content_string == "example-node is managed by Ansible.\n"
