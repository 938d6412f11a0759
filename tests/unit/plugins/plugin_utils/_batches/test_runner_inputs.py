# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test which variables are sent to remote runner machines, and which settings prevent the use of runners."""

from __future__ import annotations

import threading

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.utils.unsafe_proxy import wrap_var
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.templates import trusted
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches.transport import runners
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches.workers import (
    cluster,
    options,
    variables,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.values import Values
from ansible_collections.k8n.cluster.tests.unit import real_kubespray


def values(**given):
    return Values(given, DataLoader())


def test_runner_receives_only_needed_variables_and_credentials_of_hosts_it_connects_to():
    template = trusted("{{ mirror }}/{{ ansible_architecture }}")
    shared = {
        "url": template, "mirror": "m", "unused": "x", "logins": {"a": "A", "b": "B"},
        "ansible_become_password": trusted("{{ logins[inventory_hostname] }}"),
    }  # fmt: skip
    hosts = {
        host: values(**shared, inventory_hostname=host, ansible_private_key_file=f"{host}.pem")
        for host in "ab"
    }
    needed = variables.Variables(hosts, ["mirror", "unused"], {"url"})
    found = needed.inventory({"kube_node": ["b", "a"]}, ["a"], str.upper)
    assert needed.extra == {"mirror": "m"}
    assert found["kube_node"]["vars"] == {"url": template, "mirror": "m"}
    assert [*found["kube_node"]["hosts"]] == ["b", "a"]
    assert found["all"]["hosts"] == {
        "a": {"ansible_become_password": "A", "ansible_private_key_file": "A.PEM"},
        "b": {},
    }


def test_template_with_custom_jinja_delimiters_is_sent_with_its_variables_and_unsafe_flag():
    text = "#jinja2:variable_start_string:'[%',variable_end_string:'%]'\n[% mirror %]"
    given = values(url=trusted(text), note=wrap_var(text), mirror="m")
    needed = variables.Variables({"a": given}, ["url", "note", "mirror"], {"url", "note"})
    assert needed.extra == {"url": text, "note": {"__ansible_unsafe": text}, "mirror": "m"}


@real_kubespray.needs_kubespray
def test_kubesprays_control_plane_secrets_are_not_read_on_workers():
    read = variables.read_on_workers(real_kubespray.ROOT)
    assert {"containerd_registry_auth", "kube_cpu_reserved", "node_labels", "ip"} <= read
    assert not {"kube_encrypt_token", "external_openstack_password", "argocd_admin_password"} & read


@pytest.mark.parametrize(
    "given",
    [
        {"download_run_once": "true"},
        {"upgrade_node_confirm": True},
        {"post_upgrade_hooks": ["a.yml"]},
        {"kube_network_plugin": "macvlan"},
    ],
)
def test_runners_are_refused_for_kubespray_settings_that_need_the_control_node(given):
    with pytest.raises(variables.UnsupportedError):
        cluster.check(values(**given), upgrade=True)


def test_kubeadm_certificate_key_is_needed_only_if_workers_access_etcd():
    given = {"etcd_deployment_type": "kubeadm", "kube_network_plugin": "calico"}
    assert cluster.needs_certificate_key(values(**given, calico_datastore="etcd"))
    assert not cluster.needs_certificate_key(values(**given, calico_datastore="kdd"))


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("k8n_batch_runners", {"a": 1}),
        ("k8n_batch_runners", "a,,b"),
        ("k8n_batch_size", "many"),
        ("k8n_batch_size", 0),
    ],
)
def test_invalid_batch_runner_list_or_batch_size_is_rejected(name, value):
    with pytest.raises(RefusedError, match=name):
        options.read(values(**{"k8n_batch_runners": "a", name: value}))


def test_runner_that_prints_nothing_until_the_timeout_is_treated_as_disconnected(tmp_path):
    job, watchdog = runners.Job(1, "play.yml", ()), runners.Watchdog(0, threading.Event())
    found = runners.send("sh -c 'sleep 600; true'", tmp_path, job, print, watchdog=watchdog)
    assert found == ({}, "no output for 0 s")
