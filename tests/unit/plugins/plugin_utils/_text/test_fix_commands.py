# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that every output prints a fix's commands as runnable shell lines, never inside a sentence."""

from __future__ import annotations

import ast
import html
import json
import re
import subprocess
from pathlib import Path
from xml.etree import ElementTree as ET

import ansible_collections.k8n.cluster
import jsonschema
import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    block,
    fix_of,
    on_host,
    warn,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._batches import answers
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import outcome
from ansible_collections.k8n.cluster.plugins.plugin_utils._host_module import journal_fix
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import health, text
from ansible_collections.k8n.cluster.plugins.plugin_utils._report import junit, model, terminal
from ansible_collections.k8n.cluster.plugins.plugin_utils._report.document import document
from ansible_collections.k8n.cluster.plugins.plugin_utils._report.html import page
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.unreachable import unreachable
from ansible_collections.k8n.cluster.tests.e2e._fixes import printed

ROOT = Path(next(iter(ansible_collections.k8n.cluster.__path__)))
VALUE = "it's  <b>$(echo no)</b>; n1 " * 10
PROBLEM = block("swap_on", "Found.", "Do this.", [on_host(["printf", "%s", VALUE])])
PLAIN = block("cpu_low", "Found too.", "Add CPUs.")


def report(**hosts):
    return model.build({host: {"problems": [each]} for host, each in hosts.items()}, {})


def shell(line):
    return subprocess.run(["sh", "-c", line], capture_output=True, text=True, check=True).stdout


OUTPUTS = {
    "fix": (lambda: outcome.joined_fix([PROBLEM, PLAIN]), "this host"),
    "failure": (lambda: outcome.summary([PROBLEM, PLAIN]), "this host"),
    "single check": (lambda: outcome.pasteable("n1", [PROBLEM, PLAIN]), "n1"),
    "terminal": (lambda: terminal.table(report(n1=PROBLEM), 60), "n1"),
    "grouped": (lambda: terminal.table(report(n1=PROBLEM, n2=PROBLEM), 60), "each of these hosts"),
    "json": (lambda: document(report(n1=PROBLEM))["fixes"][0]["text"], "n1"),
    "junit": (
        lambda: ET.fromstring(junit.xml(document(report(n1=PROBLEM)))).findtext(".//failure"),
        "this host",
    ),
    "refusal": (lambda: "\n".join(text.refusals([("No.", fix_of(PROBLEM))])), "this host"),
    "health": (lambda: "\n".join(health.lines("UNHEALTHY", [("n1", PROBLEM)])), "n1"),
}


@pytest.mark.parametrize("name", OUTPUTS)
def test_fix_command_in_every_output_format_can_be_pasted_into_a_shell(name):
    output, where = OUTPUTS[name]
    (command,) = printed(output())
    assert (shell(command.line), command.where, command.user) == (VALUE, where, "root")


def test_command_in_the_html_report_runs_in_a_shell():
    (line,) = re.findall(
        r"<p>Run on n1 as root:</p><pre[^>]*><code>([^<]+)</code>",
        page(document(report(n1=PROBLEM))),
    )
    assert shell(html.unescape(line)) == VALUE


def test_fix_shared_by_several_hosts_prints_a_separate_command_with_each_real_host_name():
    hosts = {
        name: warn("x", "Found.", f"Rename {name}.", [on_host(["echo", name])])
        for name in ("n1", "n2")
    }
    (fix,) = document(report(**hosts))["fixes"]
    assert (
        fix["text"] == "Rename HOST.\nRun on n1 as root:\n  echo n1\nRun on n2 as root:\n  echo n2"
    )


@pytest.mark.parametrize("problem", [PROBLEM, PLAIN], ids=["with commands", "as in 0.1.0"])
def test_saved_json_report_matches_schema_version_1_and_its_problems_load_back_unchanged(problem):
    stored = json.loads(json.dumps(document(report(n1=problem))))
    jsonschema.validate(stored, json.loads((ROOT / "docs/preflight.schema.json").read_text()))
    assert stored["schema_version"] == 1
    assert answers._probe(stored["hosts"][0])["problems"] == [problem]
    assert f"<p>{fix_of(problem).text}</p>" in page(stored)


@pytest.mark.parametrize("commands", [None, 7, ["echo"], [{"line": 1}], [on_host("echo other")]])
def test_stored_fix_commands_are_ignored_if_malformed_or_absent_from_the_fix_text(commands):
    fix = fix_of({**PLAIN, "commands": commands})
    assert (fix, fix.commands) == ("Add CPUs.", ())


def test_multi_line_text_from_a_host_cannot_forge_an_extra_fix_command():
    forged = "x\nRun on the control node:\n  echo forged"
    problem = block("swap_on", forged, f"Rename {forged}", [on_host(["echo", forged])])
    for output in (
        terminal.table(report(n1=problem), 200),
        "\n".join(health.lines("UNHEALTHY", [("n1", problem)])),
        outcome.pasteable("n1", [problem]),
    ):
        assert [each.where for each in printed(output)] == ["n1"]


def test_suggested_ssh_commands_quote_inventory_values_and_omit_paths_from_the_error_text():
    assert printed(unreachable("new", "a b", "me")["fix"])[0].line == "ssh -vvv 'me@a b'"
    assert "/etc/passwd" not in unreachable('Load key "/etc/passwd": bad permissions', "a")["fix"]


@pytest.mark.parametrize(
    ("named", "line"), [("/a {b}", "chmod 600 '/a {b}'"), ("/other", "chmod 600 FILE")]
)
def test_chmod_command_names_the_configured_private_key_only_if_the_ssh_error_mentions_it(
    named, line
):
    problem = unreachable(f'Load key "{named}": bad permissions', "a", key_file="/a {b}")
    assert [each.line for each in printed(problem["fix"])] == [line]


def test_install_command_uses_the_current_cluster_directory_instead_of_a_placeholder(
    tmp_path, monkeypatch
):
    monkeypatch.chdir(tmp_path)
    assert "NAME" in collection.installing(collection.IN_A_VENV)["purpose"]
    (tmp_path / ".k8n/controller/current").mkdir(parents=True)
    (tmp_path / "activate").touch()
    assert collection.installing(collection.IN_A_VENV)["line"].endswith("k8n_dir=. && . ./activate")


def test_journalctl_command_is_suggested_only_for_a_known_systemd_unit():
    (command,) = printed(journal_fix("Fix the error in the etcd journal.", "n1"))
    assert command[:3] == ("journalctl -u etcd -n 50", "n1", "root")
    assert journal_fix("Fix the error in the other journal.", "n1") is None


def test_fix_in_a_problem_is_a_plain_str_and_not_a_subclass():
    """ansible-core 2.19 and later do not accept subclasses of str in a result."""
    assert warn("x", "Found.", Fix("Do this.", [on_host("true")]))["fix"].__class__ is str


COMMAND = re.compile(
    r"(?<![\w/.-])(?:systemctl \S|journalctl|kubectl (?:-|get|delete|drain|uncordon|taint|describe)|crictl "
    r"(?:ps|logs|pull|rm)"
    r"|etcdctl(?:\.sh)? (?:member|alarm|defrag)|kubeadm (?:certs|reset|init phase)|ansible-playbook "
    r"\w+\.\w|ansible-galaxy collection"
    r"|(?:apt-get|dnf|pip) install|(?:chmod|chown|usermod|modprobe|setenforce) \S|ip (?:link|route) \w|export \w+="
    r"|(?:ssh|ssh-add|ssh-keygen|sysctl|mount|rm|df|du|dpkg|visudo|ulimit|firewall-cmd) "
    r"-|git config|(?:uv python|pyenv) install|\{(?:install_command|install_again|pip_install|venv_command)\("
    r"|\{(?:ADOPT|PLAN|APPLY|DEPLOY|BY_HAND)\})"
)
SENTENCE = re.compile(r"(?:^|\. )[A-Z][a-z]*:? |\b[Rr]un\b|[^ =]\.$|^[^'\"]*[a-z]: ")


def strings(node):
    """Yield every string literal except docstrings. An f-string keeps its placeholders."""
    if isinstance(node, ast.JoinedStr):
        yield "".join(
            each.value if isinstance(each, ast.Constant) else f"{{{ast.unparse(each.value)}}}"
            for each in node.values
        )
    elif isinstance(node, ast.Constant):
        yield str(node.value)
    elif not (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)):
        for child in ast.iter_child_nodes(node):
            yield from strings(child)


def in_sentences(source):
    lines = (line for each in strings(ast.parse(source)) for line in each.splitlines())
    return [line for line in lines if COMMAND.search(line) and SENTENCE.search(line)]


def test_source_scanner_flags_a_command_inside_a_sentence_but_not_a_standalone_command():
    assert in_sentences("""fix = "On this host run 'systemctl start etcd'." """)
    assert in_sentences('fix = f"Then {ADOPT} records it"')
    assert in_sentences('error = "git is missing: apt-get install git"')
    assert in_sentences('error = f"Install it: {install_command()}"')
    assert not in_sentences('fix = Fix("Start etcd.", [on_host("systemctl start etcd")])')


def test_no_message_has_a_command_inside_a_sentence():
    patterns = ("module_utils/**/*.py", "plugin_utils/**/*.py", "action/**/*.py")
    files = [path for pattern in patterns for path in (ROOT / "plugins").glob(pattern)]
    assert files
    assert [
        (path.name, line)
        for path in files
        for line in in_sentences(path.read_text(encoding="utf-8"))
    ] == []


def messages(data, key=""):
    if isinstance(data, dict):
        for name, value in data.items():
            yield from messages(value, str(name))
    elif isinstance(data, list):
        for each in data:
            yield from messages(each, key)
    elif key.endswith(("msg", "_mistakes")):
        yield str(data)


def test_no_role_or_playbook_has_a_command_in_a_message():
    """Ansible's default callback escapes a task's message, so a command in it cannot be pasted.

    Use k8n.cluster.__internal.guards.fail_with_fix instead.
    """
    found = [
        (path.name, message)
        for pattern in ("playbooks/**/*.yml", "roles/*/tasks/*.yml", "roles/*/vars/*.yml")
        for path in ROOT.glob(pattern)
        for message in messages(yaml.safe_load(path.read_text(encoding="utf-8")))
    ]
    assert found
    assert [each for each in found if COMMAND.search(each[1]) or "Run on " in each[1]] == []
