# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that printed playbook commands repeat the inventory and credential options of the run."""

from __future__ import annotations

import shlex
import sys

import pytest
from ansible import context
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import fix_options

FIX = "Run on the control node:\n  ansible-playbook {}k8n.cluster.plan -b"


@pytest.fixture
def typed(monkeypatch):
    monkeypatch.delenv(fix_options.INHERITED, raising=False)
    monkeypatch.setattr(context, "CLIARGS", {"start_at_task": None})
    return lambda line: monkeypatch.setattr(
        sys, "argv", shlex.split(f"ansible-playbook site.yml {line}")
    )


@pytest.mark.parametrize(
    ("given", "repeated"),
    [
        ("-b", ""),
        ("-i inventory.ini --vault-password-file F", "-i inventory.ini --vault-password-file F "),
        ("-bKuadmin --inventory='a b' -e@vars.yml", "-K -u admin --inventory 'a b' -e @vars.yml "),
        ("-i a -C -l n1 -t etcd -e k8n_confirm=x -e pw=secret --ssh-common-args=secret", "-i a "),
        ("-i https://me:secret@example.com/hosts", ""),
        ("-i a -e @/dev/fd/63", ""),
        ("-i a --of-another-program", ""),
    ],
)
def test_suggested_command_repeats_inventory_and_credential_options_but_no_secrets(
    typed, given, repeated
):
    typed(given)
    once = fix_options.added(FIX.format(""))
    assert once == fix_options.added(once) == FIX.format(repeated)


@pytest.mark.parametrize(
    "text",
    [
        "  ansible-playbook k8n.cluster.init -e k8n_dir=.",
        "  cd prod\n  ansible-playbook k8n.cluster.preflight",
        "In the cluster directory, run on the control node:\n  ansible-playbook k8n.cluster.kubespray",
    ],
)
def test_suggested_command_for_a_cluster_directory_gets_no_inventory_option(typed, text):
    typed("-i other.ini")
    assert fix_options.added(text) == text


def test_nested_ansible_run_suggests_commands_with_the_options_of_its_parent_run(
    typed, monkeypatch
):
    typed("-i a -i temporary.yml")
    monkeypatch.setenv(fix_options.INHERITED, "-i a")
    assert fix_options.added(FIX.format("")) == FIX.format("-i a ")
