# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: preflight_report
short_description: Report findings as a table, HTML, JSON and JUnit (building block)
version_added: 0.1.0
author:
  - The k8n maintainers (@k8n)
description:
  - Prints a table of all problems, worst first, followed by the fixes in the order to apply them. Identical findings
    on several hosts share a row. Passed checks are counted, and anything unknown, disabled or excluded is listed.
  - Writes C(preflight.html), C(preflight.json) and C(preflight.junit.xml) to O(dest). O(report) changes the base
    name. See C(docs/reference.md) for the formats.
  - Runs on the control node and contacts no host. It fails only if O(checks) or O(thresholds) is invalid. Use
    RV(blocking) to decide whether the play should continue.
extends_documentation_fragment:
  - k8n.cluster.attributes
  - k8n.cluster.building_block
attributes:
  check_mode:
    details: It prints the table and writes no file.
options:
  evidence:
    description: The errors that were read from each host, or the name of the registered variable. They are added to
      the blocking findings that they explain.
    type: raw
    default: {}
    version_added: 0.5.0
  diagnosis:
    description: The result of C(k8n.cluster.cluster_check) or C(k8n.cluster.deployed_check), or the name of the
      registered variable. Its diagnosis is printed first, and replaces the findings that it explains.
    type: raw
    version_added: 0.3.0
  report:
    description: The name of the reporting playbook, used in the headline and the file names.
    type: str
    choices: [preflight, verify]
    default: preflight
  probes:
    description:
      - Per-host results of M(k8n.cluster.node_probe).
      - Pass a dictionary keyed by host, or the name of the variable registered on the play's hosts. If you pass the
        name, the report also lists hosts that failed earlier in the run.
      - If the probe task failed and returned no RV(k8n.cluster.node_probe#module:problems), a blocking problem is
        reported.
    type: raw
    required: true
  fixed_by_prepare:
    description:
      - The parts of the role P(k8n.cluster.prepare#role) that will run on each host, as named in the role's
        C(tasks/fixes.yml).
      - Problems that the role will fix are shown as V(prepare) and are not blocking.
      - Pass a dictionary keyed by host, or the name of a list variable set on each host with
        M(ansible.builtin.set_fact).
    type: raw
    default: {}
  mended:
    description:
      - Deprecated, and will be removed in version 1.0.0. Use O(fixed_by_prepare).
      - The ids of the checks that the prepare role will fix on each host.
    type: raw
    default: {}
  controller:
    description:
      - The result of C(k8n.cluster.controller_check).
      - If that task failed and returned no C(problems), a warning is reported.
      - Pass the dictionary or the name of the registered variable. O(quorum), O(settings) and the items of O(between)
        accept the same forms.
    type: raw
  quorum:
    description:
      - The result of M(k8n.cluster.quorum).
      - If that task failed and returned no RV(k8n.cluster.quorum#module:problems), a blocking problem is reported.
    type: raw
  between:
    description:
      - Results of cross-host checks, each with per-host and cluster-wide findings.
      - A failed task is reported as a warning. Results of skipped tasks are ignored.
    type: list
    elements: raw
    default: []
  before:
    description:
      - The RV(problems) of an earlier report in the same run. Resolved problems are listed, and remaining
        non-blocking problems are not repeated.
    type: list
    elements: dict
  settings:
    description: The result of C(k8n.cluster.kubespray_settings).
    type: raw
    default: {}
  checks:
    description:
      - A mapping of check ids to V(off), V(warn) or V(block). It applies to the whole report, except for the hosts in
        O(host_checks).
    type: dict
    default: {}
  host_checks:
    description:
      - Per-host severity overrides in the format of O(checks), as returned by C(k8n.cluster.preflight_settings).
    type: dict
    default: {}
  thresholds:
    description: A mapping of threshold names to positive numbers. This module only includes the thresholds in the
      report.
    type: dict
    default: {}
  started:
    description: The start time of the run, as an ISO 8601 UTC timestamp.
    type: str
    default: ""
  dest:
    description:
      - The report directory, which is created if missing. The directory and files are readable only by their owner.
        Earlier reports are overwritten.
      - Defaults to C(reports) if the working directory is a cluster directory. Otherwise no files are written by
        default.
    type: path
"""

EXAMPLES = r"""
- name: Report the findings
  k8n.cluster.preflight_report:
    probes: probe
  run_once: true
"""

RETURN = r"""
ready:
  description: Hosts without findings, in the order of the inventory.
  type: list
  elements: str
  returned: always
  sample: [node-10-10-1-3]
blocking:
  description: Number of blocking problems.
  type: int
  returned: always
  sample: 0
problems:
  description: All problems, worst first.
  type: list
  elements: dict
  returned: always
  contains:
    host:
      description: The host name, or V((inventory\)), V((controller\)) or V((cluster\)) for a problem with the
        inventory, the control node or the whole cluster.
      type: str
    severity:
      description: Whether the problem is blocking, will be fixed by the prepare role, or is a warning.
      type: str
      choices: [block, prepare, warn]
    id:
      description: The stable check id.
      type: str
    message:
      description: What was found and what was expected.
      type: str
    fix:
      description: How to fix the problem.
      type: str
    commands:
      description: The commands at the end of the fix, each with C(line), C(where), C(user) and C(purpose).
      returned: when the fix has commands
      type: list
      elements: dict
      version_added: 0.2.0
files:
  description: The paths of the report files. Empty if no files were written.
  type: dict
  returned: always
  contains:
    html:
      description: The HTML report.
      type: str
    json:
      description: The JSON report.
      type: str
    junit:
      description: The JUnit report for CI systems.
      type: str
  sample:
    html: reports/preflight.html
    json: reports/preflight.json
    junit: reports/preflight.junit.xml
"""
