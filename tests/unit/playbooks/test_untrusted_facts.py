# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that no host fact can influence a decision of our playbooks.

A fact of any name takes precedence over the inventory, and "default()" does not help, because the fact defines the
variable. Play variables, task variables and registered results take precedence over facts.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence, Set
from pathlib import Path
from typing import Any, NamedTuple

import jinja2
import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.tests.unit import plugin_files
from jinja2 import meta, nodes

PLAYBOOKS = Path(collection.__file__).resolve().parents[3] / "playbooks"
# Matches Ansible's built-in variables. They are safe, because Ansible sets them after all facts, or removes them from
# the facts.
BUILTIN = re.compile(
    r"ansible_\w+|inventory_hostname|groups|group_names|hostvars|omit|lookup|query|now|playbook_dir"
)
# Variables through which a host could control the control node, even in a task that affects only that host.
DECIDES = re.compile(r"_*k8n_\w+|inventory_(dir|file)")
# Matches inventory_dir and inventory_file, which are unsafe even in a play on localhost: localhost does not have them,
# so plays read them from another host's hostvars.
PLACE = re.compile(r"inventory_(dir|file)")
CONDITIONS = {"when", "until", "changed_when", "failed_when", "that"}
# Matches the actions that cannot set facts from a host: this collection's, which drop them (_ssh/module_result.py), and
# built-in ones that contact no host.
OURS = re.compile(r"k8n\.cluster\.|ansible\.builtin\.(assert|debug|fail|set_fact)$")
NO_TEMPLATES = {"name", "register", "vars", "tags"}


class Anything(dict[str, Any]):
    """A mapping that claims to contain every Jinja filter and test.

    Dummy entries are enough, because the templates are only parsed, not rendered.
    """

    def __contains__(self, name: object) -> bool:
        return True

    def __getitem__(self, name: str) -> object:
        return len

    def get(self, name: str, default: object = None) -> object:
        return len


JINJA = jinja2.Environment(autoescape=False)
JINJA.filters, JINJA.tests = Anything(), Anything()


class Task(NamedTuple):
    """A task with its inherited variables. `of_all` is true if it uses run_once or delegate_to."""

    task: Mapping[str, Any]
    variables: Mapping[str, Any]
    of_all: bool


def flat(
    tasks: Sequence[Mapping[str, Any]], variables: Mapping[str, Any], of_all: bool = False
) -> Iterator[Task]:
    for task in tasks:
        own = {**variables, **task.get("vars", {})}
        more = of_all or "run_once" in task or "delegate_to" in task
        if name := task.get("ansible.builtin.import_tasks"):
            # If the imported file's name is a template, scan every file that it could select. Their names appear as
            # quoted strings in it.
            for one in re.findall(r"'(\w+)'", name) or [Path(name).stem]:
                path = PLAYBOOKS / "__internal/tasks" / f"{one}.yml"
                yield from flat(yaml.safe_load(path.read_text()), own, more)
            continue
        within = [part for part in ("block", "rescue", "always") if part in task]
        for part in within:
            yield from flat(task[part], own, more)
        yield Task({key: task[key] for key in task if key not in within}, own, more)


def names(value: object, condition: bool = False) -> set[str]:
    """Return the variables that the templates in `value` read."""
    if isinstance(value, Mapping):
        parts = [names(each, condition or key in CONDITIONS) for key, each in value.items()]
        return set().union(*parts)
    if isinstance(value, list):
        return set().union(*(names(each, condition) for each in value))
    if not isinstance(value, str):
        return set()
    parsed = JINJA.parse(f"{{{{ {value} }}}}" if condition else value)
    of_others = {each.attr for each in parsed.find_all(nodes.Getattr) if PLACE.fullmatch(each.attr)}
    return meta.find_undeclared_variables(parsed) | of_others


def free(given: object, variables: Mapping[str, Any], known: Set[str]) -> set[str]:
    """Return the variables that the templates in `given` read and that a host fact could set.

    That excludes the names in `known` and the play's `variables`, but includes the variables that those refer to.
    """
    found: set[str] = set()
    left = names(given)
    seen = set(known)
    while left:
        name = left.pop()
        if name in seen or BUILTIN.fullmatch(name):
            continue
        seen.add(name)
        if name in variables:
            left |= names(variables[name])
        else:
            found.add(name)
    return found


def wrong(entry: Mapping[str, Any]) -> Iterator[str]:
    """Yield each variable through which a fact could influence a play or a playbook import."""
    variables = entry.get("vars", {})
    if "tasks" not in entry:
        read = free({"when": entry.get("when", [])}, variables, set())
        read |= free(list(variables.values()), variables, set())
        yield from (f"{entry['name']}: {name}" for name in sorted(read))
        return
    # The facts of localhost come from the control node, so they are trusted.
    here = entry.get("connection") == "local" or plugin_files.is_local(entry)
    known: set[str] = set()
    for task, own, of_all in flat(entry["tasks"], variables):
        # For a role import, scan its `vars` too, because the role reads them.
        role = {"ansible.builtin.import_role", "ansible.builtin.include_role"} & task.keys()
        asked = {key: task[key] for key in task if key not in NO_TEMPLATES or (role and key == "vars")}  # fmt: skip
        # A task's `until` condition may read the task's own registered result, so treat that variable as known.
        result = {task["register"]} if "until" in task else set()
        for name in sorted(free(asked, own, known | result | {"item"})):
            if PLACE.fullmatch(name) or (not here and (of_all or DECIDES.fullmatch(name))):
                yield f"{task['name']}: {name}"
        known |= {task.get("register", ""), *task.get("ansible.builtin.set_fact", ())}


@pytest.mark.parametrize("playbook", plugin_files.playbook_names())
def test_no_playbook_reads_a_control_variable_that_a_host_fact_could_override(
    playbook: str,
) -> None:
    """To fix a failure, put the default in the play's vars, or use an action plugin, which ignores such facts."""
    plays = yaml.safe_load((PLAYBOOKS / f"{playbook}.yml").read_text())
    assert [found for play in plays for found in wrong(play)] == []


def fact_leaks(play: Mapping[str, Any]) -> Iterator[str]:
    """Yield the tasks in which one host's result would set facts on all hosts of the play."""
    for task, _variables, of_all in flat(play.get("tasks", ()), {}):
        module = next((key for key in task if "." in key), "")
        there = task.get("delegate_to") != "localhost" and not task.get("delegate_facts")
        if of_all and there and module and not OURS.match(module):
            yield str(task["name"])


@pytest.mark.parametrize("playbook", plugin_files.playbook_names())
def test_no_host_can_set_the_facts_of_another_host(playbook: str) -> None:
    """This matters because some plays include localhost, whose facts could steer what the control node writes."""
    plays = yaml.safe_load((PLAYBOOKS / f"{playbook}.yml").read_text())
    assert [found for play in plays for found in fact_leaks(play)] == []


def test_playbook_scanner_detects_a_host_fact_that_is_read_through_a_play_variable() -> None:
    tasks = [
        {"name": "own", "debug": {"msg": "{{ bin_dir }} {{ _there }}"}},
        {"name": "all", "debug": {"msg": "{{ bin_dir }}"}, "run_once": True},
        {"name": "asks", "command": "true", "register": "__k8n_said", "when": "k8n_go | default(false)"},
        {"name": "after", "debug": {"msg": "{{ __k8n_said }} {{ k8n_safe }}"}, "run_once": True},
    ]  # fmt: skip
    variables = {"_there": "{{ hostvars.a.inventory_dir }}/x", "k8n_safe": False}
    found = list(wrong({"hosts": "all", "tasks": tasks, "vars": variables}))
    assert found == ["own: inventory_dir", "all: bin_dir", "asks: k8n_go"]
    found = list(wrong({"hosts": "localhost", "tasks": tasks, "vars": variables}))
    assert found == ["own: inventory_dir"]
