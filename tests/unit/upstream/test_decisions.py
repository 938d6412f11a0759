# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that each upstream requirement and sample variable lists its checks, or a reason for having none."""

from __future__ import annotations

import re
import subprocess
from fnmatch import fnmatchcase
from pathlib import Path

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.registry import REGISTRY
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.requirements.formats import (
    FORMATS,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.collection import (
    DEFAULT_VERSION,
)
from ansible_collections.k8n.cluster.tests.unit.real_kubespray import REPOSITORY, needs_tags

VARIABLES, REQUIREMENTS = (
    yaml.safe_load(Path(__file__).with_name(name).read_text(encoding="utf-8"))
    for name in ("variables.yml", "prerequisites.yml")
)
PATTERNS = [name for row in VARIABLES for name in row["variables"].split()]
TAG = DEFAULT_VERSION.rpartition("@")[2]
ASSIGNMENT = re.compile(r"^(?:#+ ?)?([a-z]\w*_\w+|searchdomains):(?: +(.*))?$", re.MULTILINE)
BY_NAME = re.compile(
    r"(?:addr|address|_ip|cidr|subnet|gateway|host|server|_proxy|name|namespace|domain|zone|interface|iface|sourceif"
    r"|_port|path|dir|file|root|manifest|url|repo|registrie|mirror|version|_tag|pool)(?:e?s)?(?:_ipv6)?$"
)
BY_VALUE = re.compile(r"""^["']?/|://|\d+\.\d+\.\d+|\w::|\beth\b|\}\}/""")


def git(*arguments):
    return subprocess.check_output(["git", "-C", REPOSITORY, *arguments], encoding="utf-8")


@pytest.fixture(scope="module")
def sample():
    return git("grep", "-h", "", TAG, "--", "inventory/sample/group_vars")


def undecided(text):
    return sorted(
        {
            name
            for name, value in ASSIGNMENT.findall(text)
            if not re.match(r"\W?(true|false)\b", value)
            and (BY_NAME.search(name) or BY_VALUE.search(value))
            and not any(fnmatchcase(name, pattern) for pattern in PATTERNS)
        }
    )


def test_unreviewed_port_or_path_variable_is_detected_by_its_name_or_value():
    text = "# new_port: 1\nnew_thing: /srv\nuse_ip: false\nnew_count: 3\nbin_dir: /bin\n"
    assert undecided(text) == ["new_port", "new_thing"]


@needs_tags
def test_every_address_or_path_variable_in_kubesprays_sample_is_listed_in_variables_yml(sample):
    assert undecided(sample) == []


@needs_tags
def test_every_pattern_in_variables_yml_matches_a_variable_in_kubesprays_sample(sample):
    names = dict(ASSIGNMENT.findall(sample))
    assert [each for each in PATTERNS if not any(fnmatchcase(name, each) for name in names)] == []


@needs_tags
def test_every_cni_cri_and_os_page_of_kubesprays_docs_is_listed_in_prerequisites_yml():
    pages = set(git("ls-tree", "-r", "--name-only", TAG, "docs", "README.md").splitlines())
    wanted = {each for each in pages if re.match(r"docs/(CNI|CRI|operating_systems)/.*\.md$", each)}
    assert wanted <= {each for each in REQUIREMENTS if each.endswith(".md")} <= pages


def test_every_upstream_requirement_lists_registered_checks_or_a_reason_for_having_none():
    decisions = [row.get("checks") or row["why"] for row in VARIABLES]
    decisions += [each for page in REQUIREMENTS.values() for each in page.values()]
    assert all(decisions)
    assert {
        name for each in decisions if isinstance(each, list) for name in each
    } - REGISTRY.keys() == set()
    assert {each for each in decisions if isinstance(each, str) and not each.endswith(".")} == {
        "audit"
    }


def test_every_variable_covered_by_the_setting_invalid_check_has_a_format_rule():
    known = {name for _used, table in FORMATS for names in table.values() for name in names.split()}
    rows = [row for row in VARIABLES if "setting_invalid" in row.get("checks", ())]
    assert {name for row in rows for name in row["variables"].split()} - known == set()
