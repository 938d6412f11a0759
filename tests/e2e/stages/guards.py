# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Harmful Kubespray runs are refused, and the printed commands resolve the problem."""

from __future__ import annotations

import json
import shlex
from contextlib import contextmanager

from _cluster import KUBESPRAY, UNPROTECTED, well
from _default import SECOND
from _fixes import printed
from _kubernetes import kubectl

from .maintenance import UPGRADE

CERT_MANAGER = ("-e", '{"cert_manager_enabled": true}', *UNPROTECTED)


def guards(cluster):
    _the_binaries_reject_arguments_before_anything_changes(cluster)
    _a_second_container_runtime_is_not_uninstalled(cluster)
    with _secret_of_cert_manager_survives(cluster):
        well(cluster.run(*KUBESPRAY, "--tags", "cert-manager", *CERT_MANAGER))


def _the_binaries_reject_arguments_before_anything_changes(cluster):
    wrong = {
        "kubelet_feature_gates": ["DynamicKubeletConfig=true"],
        "kube_kubeadm_apiserver_extra_args": {"insecure-port": 0, "event-ttl": "1h"},
        "kube_apiserver_enable_admission_plugins": ["NodeRestriction", "PodSecurityPolicy"],
    }
    # Simulate a reboot, which clears Kubespray's download directory.
    for host in cluster.hosts:
        cluster.said(host, "rm -rf /tmp/releases")
    ran = cluster.run(*UPGRADE, "--tags", "kubelet", "-e", json.dumps(wrong), *UNPROTECTED)
    assert ran.code
    assert "ERRORS ON THE HOSTS" not in ran.output
    for text in (
        "gate: DynamicKubeletConfig",
        "args: --insecure-port.",
        "plugins: PodSecurityPolicy.",
    ):
        assert text in ran.output
    assert "DynamicKubelet" not in cluster.said(SECOND, "cat /etc/kubernetes/kubelet-config.yaml")


def _a_second_container_runtime_is_not_uninstalled(cluster):
    """Kubespray must not uninstall a running Docker. A systemd unit named docker stands in for the real one."""
    command = (*UPGRADE[:3], "--tags", "validate-container-engine")
    cluster.said(SECOND, "systemd-run --unit docker sleep infinity")
    refused = cluster.run(*command)
    assert refused.code
    assert "ABOUT THE FAILED TASK" not in refused.output
    assert cluster.said(SECOND, "systemctl is-active docker") == "active"
    (fix,) = printed(refused.output)
    cluster.run_printed(fix.where, fix.line)
    well(cluster.run(*command))


def cert_manager_of_the_previous_release(cluster):
    """Before v2.32, Kubespray would delete the namespace. The run is refused, and the printed command keeps it."""
    with _secret_of_cert_manager_survives(cluster):
        refused = cluster.run(*KUBESPRAY, "--tags", "cert-manager", *CERT_MANAGER)
        assert refused.code
        (fix,) = printed(refused.output.partition("REFUSED: ")[2])
        well(cluster.paste(f"{fix.line} {shlex.join(CERT_MANAGER)}"))


@contextmanager
def _secret_of_cert_manager_survives(cluster):
    """Assert that the block installs the add-on and keeps a Secret in its namespace.

    The lab has no cert-manager images, so only the objects are checked, not the pods.
    """
    kubectl(cluster, "create namespace cert-manager")
    kubectl(cluster, "-n cert-manager create secret generic company-ca")
    yield
    assert "company-ca" in kubectl(cluster, "get secrets -n cert-manager")
    assert "cert-manager" in kubectl(cluster, "get deployments -n cert-manager")
    kubectl(cluster, "delete --ignore-not-found -f /etc/kubernetes/addons/cert_manager")
