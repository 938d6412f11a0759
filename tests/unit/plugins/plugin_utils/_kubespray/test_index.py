# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the index of Kubespray's source, and that each of its destructive tasks is on the reviewed list."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.assertions import catalog
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.index import source
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.index.tasks import playbook
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.prediction import (
    destructive,
    usage,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.prediction.conditions import (
    Conditions,
    prepared,
)
from ansible_collections.k8n.cluster.tests.unit.kubespray_defaults import chosen, roles
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import ROOT, needs_kubespray

FILE = "roles/one/tasks/main.yml"


@pytest.fixture
def tree(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    for name, text in {
        FILE: "- {name: Wipe, command: rm -r /data}",
        "playbooks/cluster.yml": "- roles: [one]",
    }.items():
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(text)
    return tmp_path


def name_in(tree):
    return source.Index(tree, source.of(tree).contents).entries(FILE)[0]["name"]


def test_task_index_cache_is_rebuilt_if_kubespray_changes_or_the_cache_is_corrupt(tree):
    assert name_in(tree) == "Wipe"
    (cached,) = tree.glob("cache/**/*.json")
    cached.write_text(cached.read_text().replace("Wipe", "Cached"))
    assert name_in(tree) == "Cached"
    cached.write_text("{")
    assert name_in(tree) == "Wipe"
    (tree / FILE).write_text("- name: Edited")
    assert name_in(tree) == "Edited"


def test_unreviewed_kubespray_task_that_deletes_files_produces_a_warning(tree):
    index = source.of(tree)
    assert [*destructive.announcements(playbook(index), set(), set(), Conditions(index, None))] == [
        "Not reviewed, and may delete or restart something: one/tasks/main.yml: Wipe."
    ]


@needs_kubespray
def test_every_include_in_the_real_kubespray_resolves_to_an_indexed_file():
    index = source.of(ROOT)
    unresolved = {
        each.target for each in catalog.read(ROOT).includes if not index.matching(each.target)
    }
    # Only the include of kubespray_defaults may be unresolved, because that role has variables but no tasks.
    assert unresolved <= {"roles/kubespray_defaults/tasks/main.y*ml"}


@needs_kubespray
@pytest.mark.parametrize("name", ["cluster", "scale", "upgrade_cluster"])
def test_every_kubespray_task_that_deletes_or_restarts_something_has_been_reviewed(name):
    found = [task for _cause, task in destructive.listed(playbook(source.of(ROOT), name))]
    assert len(found) > 50
    assert {destructive.title(task) for task in found if not destructive.decision(task)} == set()


@needs_kubespray
@pytest.mark.parametrize(
    ("variable", "restarts"), [("searchdomains", True), ("etcd_heartbeat_interval", False)]
)
def test_restart_warning_is_shown_only_for_settings_that_notify_the_restart_handler(
    variable, restarts
):
    index, changed = roles().index, {task.source for task in usage.readers(roles(), {variable})}
    conditions = Conditions(index, prepared(index, chosen().values("one")))
    text = " ".join(destructive.announcements(roles().playbook, set(), changed, conditions))
    assert ("expect API downtime" in text, "etcd members restart" in text) == (
        restarts,
        not restarts,
    )
    assert "CRI-O" not in text
