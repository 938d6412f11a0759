# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Set-up for all unit tests."""

from __future__ import annotations

import os

import pytest
from ansible_collections.k8n.cluster.tests.sessions import _inherited
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import needs_kubespray

# Reset the environment at import time, not in a fixture, because Ansible reads its configuration as soon as the first
# test module imports it.
_inherited.clear_user_settings()
_inherited.reset_process()
# A date on which every Kubernetes version of the supported Kubespray releases was maintained.
os.environ["K8N_END_OF_LIFE_DATE"] = "2026-01-01"


@pytest.fixture(autouse=True)
def _allow_ansible_in_quick_tests(
    request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> None:
    if request.node.get_closest_marker("quick"):
        monkeypatch.setattr(isolated_ansible, "QUICK", False)


@pytest.fixture
def undone_patches(monkeypatch):
    """Undo after the test what compiled_templates does to the template engine of ansible-core 2.19 and later."""
    from ansible._internal._templating import _engine, _jinja_bits
    from ansible.module_utils._internal import _stack
    from ansible.module_utils._internal._datatag import _AnsibleTaggedStr
    from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import template_engine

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
    if needs_kubespray.mark in request.node.iter_markers():
        # Imported here, because the tests of module_utils also run on a Python that plugin_utils refuses.
        from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import compiled_templates

        if compiled_templates.HAS_ENGINE:
            request.getfixturevalue("undone_patches")
            compiled_templates.enable()
