# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test how compiled_modules patches Ansible's module wrapper. tests/integration runs the result."""

from __future__ import annotations

import subprocess
import sys

import pytest
from ansible.executor import module_common
from ansible.utils.display import Display
from ansible_collections.k8n.cluster.plugins.plugin_utils._patches import (
    compiled_modules,
    compiled_templates,
    known_hooks,
)

WRAPPER = next(name for name in compiled_modules._WRAPPERS if hasattr(module_common, name))


def test_enabling_the_patch_twice_modifies_the_ansiballz_wrapper_once(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(module_common, WRAPPER, getattr(module_common, WRAPPER))
    compiled_modules.enable()
    compiled_modules.enable()
    assert getattr(module_common, WRAPPER).count("k8n.cluster.compiled_modules") == 1


@pytest.mark.parametrize(
    "wrapper", [None, b"bytes", "another program", compiled_modules._UNPACKED * 2]
)
def test_unrecognised_ansiballz_wrapper_is_left_unpatched_with_a_warning(
    wrapper: object, monkeypatch: pytest.MonkeyPatch
) -> None:
    warnings: list[str] = []
    monkeypatch.setattr(Display, "warning", lambda _self, text: warnings.append(text))
    monkeypatch.setattr(known_hooks, "__version__", "2.99.0")
    monkeypatch.setattr(module_common, WRAPPER, wrapper)
    compiled_modules.enable()
    assert getattr(module_common, WRAPPER) == wrapper
    assert warnings == [
        "The callback k8n.cluster.compiled_modules does not support ansible-core 2.99.0 and is disabled:"
        " the wrapper of modules changed. The run is slower; its results are the same."
    ]


@pytest.mark.skipif(
    not compiled_templates.HAS_ENGINE, reason="before ansible-core 2.19 JSON has no profiles"
)
def test_json_codecs_for_modules_are_preloaded_so_forked_workers_import_nothing() -> None:
    """The check runs in a new process, because other tests have already imported those modules into this one."""
    program = f"""
import sys
from ansible.module_utils.common.json import Direction, get_module_decoder, get_module_encoder
from {compiled_modules.__name__} import enable
enable()
loaded = set(sys.modules)
get_module_encoder("legacy", Direction.CONTROLLER_TO_MODULE)
get_module_decoder("legacy", Direction.MODULE_TO_CONTROLLER)
print(sorted(set(sys.modules) - loaded))
"""
    assert subprocess.check_output([sys.executable, "-c", program], text=True) == "[]\n"
