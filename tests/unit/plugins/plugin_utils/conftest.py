# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fixtures that the tests of several packages share."""

from __future__ import annotations

import pytest
from ansible.release import __version__ as CORE
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import (
    compiled_templates,
    template_engine,
)
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import needs_kubespray


@pytest.fixture
def tested_core(monkeypatch: pytest.MonkeyPatch) -> None:
    """Treat the running ansible-core as the version that the tested Kubespray requires."""
    monkeypatch.setattr(collection, "DEFAULT_CORE", ".".join(CORE.split(".")[:2]))


@pytest.fixture
def undone_patches(monkeypatch):
    """Undo after the test what compiled_templates does to the template engine of ansible-core 2.19 and later."""
    from ansible._internal._templating import _engine, _jinja_bits
    from ansible.module_utils._internal import _stack
    from ansible.module_utils._internal._datatag import _AnsibleTaggedStr

    monkeypatch.setattr(template_engine, "_enabled", False)
    for owner, name in (
        (_jinja_bits.AnsibleEnvironment, "compile"),
        (_jinja_bits.AnsibleEnvironment, "compile_expression"),
        (_jinja_bits, "_flatten_and_lazify_vars"),
        (_stack, "caller_frame"),
    ):
        monkeypatch.setattr(owner, name, getattr(owner, name))
    yield
    if template_engine._enabled:
        del _engine.TemplateEngine.__deepcopy__
        del _AnsibleTaggedStr.__deepcopy__


@pytest.fixture(autouse=True)
def _render_kubespray_as_a_cluster_directory_does(request):
    """Enable compiled_templates for the tests that read Kubespray, whose templates otherwise take most of the time."""
    if compiled_templates.HAS_ENGINE and needs_kubespray.mark in request.node.iter_markers():
        request.getfixturevalue("undone_patches")
        compiled_templates.enable()
