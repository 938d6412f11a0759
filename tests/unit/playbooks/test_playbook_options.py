# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options are checked before the first connection. ssh is a stub that only records its calls."""

from __future__ import annotations

import json

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import (
    playbook_options,
    run_settings,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots.options import Options
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import validation
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.maintenance import options
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

DEFAULTS = {
    name: spec["default"] for name, spec in playbook_options.declared().items() if "default" in spec
}


def run(directory, playbook, *arguments):
    (directory / "ssh").write_text(f"#!/bin/sh\ntouch {directory}/contacted; exit 255")
    (directory / "ssh").chmod(0o700)
    (directory / "hosts").write_text("[kube_control_plane]\na\n[etcd]\na\n[kube_node]\na\nb\n")
    return isolated_ansible.ansible(
        directory, "playbook", "-i", "hosts", f"k8n.cluster.{playbook}", *arguments,
        ANSIBLE_SSH_EXECUTABLE=str(directory / "ssh"), ANSIBLE_STDOUT_CALLBACK="k8n.cluster.progress",
    )  # fmt: skip


@pytest.mark.parametrize(
    ("playbook", "option", "error"),
    [
        ("maintain", "k8n_maintain_reboot=yes", "expected one of always, if_required, never"),
        ("maintain", "k8n_maintain_tasks=missing.yml", "k8n_maintain_tasks: cannot read"),
        ("maintain", '{"k8n_checks": {"swp_on": "warn"}}', "swap_on"),
        ("apply", "k8n_snapshot=old.tar", "apply does not read k8n_snapshot"),
        ("restore", "k8n_restore_data=flase", "expected true or false"),
        ("snapshot", "k8n_snapshots_kept=-1", "Give a whole number"),
        ("deploy", "k8n_etcd=3", "deploy does not read k8n_etcd"),
    ],
)
def test_invalid_option_fails_before_any_host_is_contacted(tmp_path, playbook, option, error):
    done = run(tmp_path, playbook, "-b", "-e", option)
    assert done.returncode == 2
    assert error in done.stdout
    assert not (tmp_path / "contacted").exists()


def test_verify_still_reports_unreachable_hosts_if_given_options_of_other_playbooks(tmp_path):
    (tmp_path / "shared.yml").write_text("{k8n_etcd: 3, k8n_maintain_tasks: elsewhere.yml}")
    output = run(tmp_path, "verify", "-b", "-e", "@shared.yml", "-e", "k8n_repair=true").stdout
    assert (tmp_path / "contacted").exists()
    assert output.count("does not read") == 1
    assert "verify does not read k8n_repair" in output
    assert "Unknown on" not in output
    screen = "\n".join(output.splitlines()[-23:])
    assert all(part in screen for part in ("FAILED after", "CAUSE\n", "To retry")), screen


def test_retry_command_includes_dash_b_if_plan_was_run_without_become(tmp_path):
    assert run(tmp_path, "plan", "-u", "admin").stdout.endswith("k8n.cluster.plan -u admin -b\n")


def test_ansible_doc_for_a_playbook_lists_only_that_playbooks_options(tmp_path):
    output = isolated_ansible.ansible(
        tmp_path, "doc", *playbook_options.HELP.split()[1:], "maintain"
    ).stdout
    assert "k8n_maintain_reboot" in output
    assert "k8n_nodes" not in output


def test_declared_defaults_match_the_defaults_in_the_code():
    def read(given):
        store = Options({}, {"localhost": given})
        roll = options.read({"a": given.get}, given, [])
        return run_settings.read(given.get), roll, store.kept, store.max_age_hours, store.directory

    assert validation.values("", DEFAULTS.get, DEFAULTS) == []
    assert read(DEFAULTS) == read({})


def test_private_key_in_an_invalid_option_is_not_printed():
    (error,) = validation.values("restore", {"k8n_snapshot_identity": ["AGE-SECRET-KEY-1"]}.get, {})
    assert "SECRET" not in error


def test_vault_encrypted_option_that_the_playbook_does_not_read_needs_no_vault_password(tmp_path):
    encrypted = VaultLib().encrypt("/key", VaultSecret(b"secret")).decode()
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/all.yml").write_text(f"k8n_user: !vault {json.dumps(encrypted)}")
    output = run(tmp_path, "snapshot", "-b").stdout
    assert (tmp_path / "contacted").exists(), output
