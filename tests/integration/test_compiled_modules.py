# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The callback k8n.cluster.compiled_modules with the real ansible-playbook."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import pytest
from conftest import play

ENABLED = {"ANSIBLE_CALLBACKS_ENABLED": "k8n.cluster.compiled_modules"}
SITE = "[{hosts: all, gather_facts: false, tasks: [witness: {path: '{{ playbook_dir }}/seen'}]}]"
WITNESS = """\
#!/usr/bin/python
import gc, json, sys
from ansible.module_utils.basic import AnsibleModule

compiled = []
sys.addaudithook(lambda event, given: event == "compile" and compiled.append(str(given[1])))
import ansible.module_utils.splitter

module = AnsibleModule({"path": {}})
seen = open(module.params["path"], "w")
seen.write(json.dumps({
    "compiled": sum(name.endswith("/splitter.py") for name in compiled),
    "collects": gc.isenabled(),
    "searches_basic": any(each is AnsibleModule for each in gc.get_objects()),
}))
seen.close()
module.exit_json()
"""
PLAIN = {"compiled": 2, "collects": True, "searches_basic": True}
QUICK = {"compiled": 1, "collects": True, "searches_basic": False}


def seen(folder: Path, settings: dict[str, str], options: str = "") -> Any:
    """Run a test module that inspects its own Python interpreter, and return what the module found.

    `folder`/run is the module's /run, so that the state of this machine's does not matter.
    """
    for name in ("library", "run"):
        (folder / name).mkdir(exist_ok=True)
    (folder / "library" / "witness.py").write_text(WITNESS)
    python = folder / "python"
    python.write_text(
        f'#!/usr/bin/env -S unshare -m sh\nmount --bind {folder}/run /run\nexec /usr/bin/python3 {options} "$@"\n'
    )
    python.chmod(0o755)
    hosts = f"node1 ansible_connection=local ansible_python_interpreter={python}\n"
    assert "WARNING" not in play(folder, SITE, hosts, settings)
    return json.loads((folder / "seen").read_text())


@pytest.mark.parametrize(
    ("settings", "wanted"),
    [
        ({}, PLAIN),
        ({**ENABLED, "K8N_COMPILED_MODULES": "false"}, PLAIN),
        ({**ENABLED, "ANSIBLE_PIPELINING": "false"}, QUICK),
        ({**ENABLED, "ANSIBLE_PIPELINING": "true"}, QUICK),
    ],
    ids=["without", "switched off", "as a file", "pipelining"],
)
def test_module_utils_are_compiled_only_once_on_the_host_if_the_callback_is_enabled(
    settings: dict[str, str], wanted: Any, tmp_path: Path
) -> None:
    assert seen(tmp_path, settings) == wanted


def test_a_later_run_compiles_nothing_if_the_host_has_the_directory_that_kubespray_yml_creates(
    tmp_path: Path,
) -> None:
    playbook = Path(__file__).resolve().parents[2] / "playbooks" / "kubespray.yml"
    (name,) = re.findall(r"path: /run/(\S+)", playbook.read_text())
    (tmp_path / "run" / name).mkdir(parents=True)
    assert seen(tmp_path, ENABLED) == QUICK
    assert seen(tmp_path, ENABLED) == {**QUICK, "compiled": 0}
    stored = b"".join(each.read_bytes() for each in (tmp_path / "run" / name).iterdir())
    assert f"{tmp_path}/seen".encode() not in stored, "a module's argument"


def test_module_does_not_import_python_files_from_its_working_directory(tmp_path: Path) -> None:
    """With pipelining, the module's working directory is on sys.path, so a functools.py there could be imported.

    For the local connection, the working directory is the playbook's directory.
    """
    (tmp_path / "functools.py").write_text("raise SystemExit('planted')")
    assert seen(tmp_path, {**ENABLED, "ANSIBLE_PIPELINING": "true"}) == QUICK


def test_module_runs_on_a_python_without_gc_freeze(tmp_path: Path) -> None:
    """Simulates PyPy, which has no gc.freeze."""
    options = "-c 'import gc, sys; del gc.freeze; exec(sys.stdin.read())'"
    came = seen(tmp_path, {**ENABLED, "ANSIBLE_PIPELINING": "true"}, options)
    assert came == {**QUICK, "searches_basic": True}
