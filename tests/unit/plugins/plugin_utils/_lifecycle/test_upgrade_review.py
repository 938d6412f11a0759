# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan of an upgrade lists only what a reviewer can act on."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.renderings import before_2_19
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import drift
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.prediction.overwrites import (
    Edit,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.history import History
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.recorded import STATE
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.risks import (
    manual_edits,
    provenance,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.steps.upgrade import Upgrade
from ansible_collections.k8n.cluster.tests.unit.kubespray_defaults import chosen
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import needs_kubespray
from test_manual_edits import without_address_filters  # noqa: F401 - an autouse fixture

KUBELET = "/etc/kubernetes/kubelet-config.yaml"
RECORDED = {"one": {KUBELET: {"droppedByTheRelease": "1", "maxPods": "110"}}}


@pytest.fixture
def upgrade(monkeypatch, tmp_path):
    """Return a function that compares the kubelet's configuration on a cluster that Kubespray 2.0.0 has deployed."""
    record = deployed.of_groups({}, {})._replace(versions={"kubespray": "2.0.0"})
    monkeypatch.setattr(deployed, "STATE", type("Recorded", (), {"read": lambda _folder: record}))
    drift.STATE.write(tmp_path, drift.STATE.dumps({"hosts": RECORDED}))

    def compared(live, edits):
        settings = chosen()
        monkeypatch.setattr(type(settings), "directory", tmp_path)
        text = History(settings, None, b"key").text(settings.digests, True, edits)
        files = {"one": {KUBELET: RECORDED["one"][KUBELET] | live}}
        return manual_edits.find(
            History(settings, STATE.loads(text), b"key"), files, [Upgrade((), "upgrade_cluster")]
        )

    return compared


@needs_kubespray
def test_unchanged_entry_is_a_change_of_the_release_and_drift_is_an_edit(upgrade):
    found = upgrade({"maxPods": "250"}, {})
    assert [each.name for each in found.edits["one"]] == ["maxPods"]
    assert f"   {KUBELET}: droppedByTheRelease" in found.lines
    # The entry may be an edit that is older than the record, so it needs a review too.
    unchanged = upgrade({}, {})
    assert unchanged.losses(()) and not unchanged.losses([manual_edits.NAME])


@needs_kubespray
@pytest.mark.parametrize(("release", "hosts"), [("2.0.0", ["one"]), ("2.1.0", [])])
def test_edit_that_adopt_found_with_the_deployed_release_stays_an_edit(upgrade, release, hosts):
    edit = Edit(KUBELET, "droppedByTheRelease", "1", "")
    (digests,) = provenance.to_record(chosen().root, {"one": [edit]}).values()
    assert upgrade({}, {release: digests}).hosts == hosts


@pytest.mark.parametrize("live", [{}, {"edited": "yes"}])
def test_object_is_edited_only_if_it_has_another_field_manager(live):
    edit = Edit("ConfigMap/kube-system/coredns", "name", "old", "new")
    assert provenance.Provenance({}, {}).is_manual("one", edit, {edit.path: live}) is bool(live)


@pytest.mark.parametrize(
    ("written", "value", "earlier"),
    [
        ("{% if x %}[]{% endif %}", "[]", []),
        ('{"a": {{ x }}}\n', '{"a": true}\n', {"a": True}),
        ("{% if x %}False{% endif %}", "False", False),
        ("{% if x %}a{% endif %}\n", None, "\n"),
        ("{{ x }}\n", 5, "5\n"),
        ({"a": ["[{{ x }}]", "[1]"]}, {"a": ["[1]", "[1]"]}, {"a": [[1], "[1]"]}),
        ("[{{ x }}]:53", "[::1]:53", "[::1]:53"),
    ],
)
def test_rendering_of_ansible_core_2_18(written, value, earlier):
    assert before_2_19(written, value) == earlier


@needs_kubespray
@pytest.mark.parametrize(("text", "is_changed"), [("[]", False), ("['10.0.0.0/8']", True)])
def test_digest_of_a_list_matches_a_template_that_renders_its_text(text, is_changed):
    name = "kube_proxy_nodeport_addresses"
    now = chosen(**{name: f"{{% if true %}}{text}{{% endif %}}"})
    assert (name in now.changed({"one": {name: now.digest([])}})) is is_changed
