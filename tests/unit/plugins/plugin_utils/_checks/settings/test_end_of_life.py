# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The check kube_version_end_of_life."""

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import fix_of
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.settings import end_of_life, wrong
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import versions
from ansible_collections.k8n.cluster.tests.unit.kubespray_defaults import chosen
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import needs_kubespray


@pytest.fixture
def judge(monkeypatch):
    def judged(today, version, newest="1.36.5"):
        monkeypatch.setenv(end_of_life.DATE, today)
        return wrong.judge([], {}, versions.Kubernetes("2.32.1", version, (version, newest)))

    return judged


@pytest.mark.parametrize(
    ("today", "version", "when"),
    [
        ("2027-02-28", "1.35.4", None),
        ("2027-03-01", "1.35.4", "on 2027-02-28"),
        ("2026-01-01", "1.9.1", "before 2025-11-11"),
        ("2099-01-01", "1.99.0", None),
    ],
)
def test_version_is_reported_after_its_last_day(judge, today, version, when):
    message = (
        f"Kubernetes {version} reached its end of life {when}, and gets no more security fixes."
    )
    assert [each["message"] for each in judge(today, version).problems] == [message] * bool(when)


def test_suggested_version_passes(judge):
    (problem,) = judge("2027-03-01", "1.35.4").problems
    assert (problem["id"], problem["severity"]) == ("kube_version_end_of_life", "warn")
    assert "set kube_version: 1.36.5." in str(fix_of(problem))
    assert end_of_life.CHECK.id in judge("2027-03-01", "1.36.5").passed


def test_newer_kubespray_is_suggested_if_all_of_its_versions_have_ended(judge):
    (problem,) = judge("2027-07-01", "1.35.4").problems
    assert "Kubespray 2.32.1 installs no maintained version" in str(fix_of(problem))


def test_invalid_date_does_not_pass(judge):
    assert [each.id for each in judge("soon", "1.35.4").unknown] == [end_of_life.CHECK.id]


@needs_kubespray
def test_every_version_of_the_installed_kubespray_has_a_date():
    known = versions.read("", None, chosen().values("one").raw).known
    assert known and {*map(versions.minor, known)} <= {*end_of_life.DATES}
