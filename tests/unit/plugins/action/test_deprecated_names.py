# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Deprecated options and return values still work, and warn."""

from __future__ import annotations

from importlib.util import find_spec

from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

KUBESPRAY = {
    "galaxy.yml": "{namespace: kubernetes_sigs, name: kubespray, version: 2.31.0}",
    "meta/runtime.yml": "requires_ansible: '>=2.17.3'",
    "playbooks/ansible_version.yml": "[]",
    "requirements.txt": "",
}
SITE = """\
- hosts: all
  gather_facts: false
  vars:
    probe: {problems: [{id: memory_low, severity: block, message: Too small., fix: Add memory.}]}
    gate:
      {id: stop_if_even_number_of_etcd_hosts, alias: even_etcd, task: Even, file: a.yml, line: 1, fixed: false,
       waivable: true, once: true, state: fails, unknown: [], meaning: Even., fix: Add one.,
       failures: [{hosts: [a], expression: odd, variables: {}, message: Even.}]}
  run_once: true
  tasks:
    - k8n.cluster.preflight_report: {probes: {a: "{{ probe }}", b: "{{ probe }}"}, mended: {a: [memory_low]}}
      register: report
    - k8n.cluster.kubespray_decision:
        audit: {gates: ["{{ gate }}"], kubespray_version: 2.31.0}
        even_etcd_allowed: "{{ item }}"
      loop: [true, false]
      # The second item is meant to be refused.
      failed_when: false
      register: decisions
    - k8n.cluster.controller_plan: {directory: new/prod, version: ./kubespray}
      register: plan
    - assert:
        that:
          - "report.problems | items2dict('host', 'severity') == {'a': 'prepare', 'b': 'block'}"
          - decisions.results | map(attribute='blocking') == [[], ['even_etcd']]
          - plan.first_missing == playbook_dir ~ '/new'
"""


def test_deprecated_options_and_return_values_still_work_and_print_a_warning(tmp_path):
    for name, text in KUBESPRAY.items():
        path = tmp_path / "kubespray" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    (tmp_path / "site.yml").write_text(SITE)
    done = isolated_ansible.ansible(tmp_path, "playbook", "-i", "a,b", "-c", "local", "site.yml")
    assert done.returncode == 0, done.stdout
    output = " ".join(done.stdout.split())
    for option in ("mended", "even_etcd_allowed"):
        assert f"[DEPRECATION WARNING]: The option {option} " in output
    assert ("first_missing is deprecated" in output) == bool(
        find_spec("ansible.module_utils.datatag")
    )
