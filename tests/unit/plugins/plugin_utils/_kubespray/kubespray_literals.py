# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find the literals in the collection's source that name something of a Kubespray release."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import yaml
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import variable_names
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.assertions.names import strings
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.index import source, tasks

# The methods of Values that take the name of a variable.
READERS = {"text", "flag", "raw", "number", "get"}
# In these files, a word that equals one of Kubespray's tags is used as a tag.
WITH_TAGS = re.compile(r"_lifecycle/(playbooks|steps/(settings|upgrade\w*)|rollback/trial)\.py")
OF_ANSIBLE = ("ansible_", "inventory_", "group_names")
PLAYBOOKS = ("cluster", "upgrade_cluster", "scale", "remove_node", "reset")


class Literals:
    """Recognizes the names of the Kubespray in `root`."""

    def __init__(self, root: Path) -> None:
        index, known = source.of(root), variable_names.known(root)
        books = [tasks.playbook(index, name) for name in PLAYBOOKS]
        self.files = set(index.contents)
        self.roles = {source.role_and_kind(file)[0] for file in index.contents} - {""}
        self.roles |= {role.partition("/")[0] for role in self.roles} - {"kubernetes"}
        self.tags = {tag for book in books for task in book.tasks for tag in task.tags} - {"always"}
        # The name of a group too, which is how the collection uses it.
        self.tags.discard("calico_rr")
        self.names = {each.get("name") for book in books for each in book.plays}
        self.names |= {task.name for book in books for task in book.tasks}
        # A name without an underscore, such as "user", is too common to be recognized.
        self.words = {each for each in known.words if "_" in each.strip("_")}
        self.words -= {each for each in self.words if each.startswith(OF_ANSIBLE)}
        self.variables = known.names & self.words

    def in_collection(self, checkout: Path) -> Iterator[tuple[str, str, str]]:
        """Yield (kind, name, file) for each literal outside the contract."""
        for top, glob, read in (
            ("plugins/plugin_utils", "*.py", self.in_python),
            ("plugins/action", "*.py", self.in_python),
            ("plugins/lookup", "*.py", self.in_python),
            ("playbooks", "*.yml", self.in_yaml),
            ("roles", "tasks/*.yml", self.in_yaml),
        ):
            for path in sorted((checkout / top).rglob(glob)):
                file = path.relative_to(checkout).as_posix()
                if "/contract/" not in file:
                    yield from ((*each, file) for each in read(path.read_text(), file))

    def in_python(self, code: str, file: str) -> Iterator[tuple[str, str]]:
        nodes = list(ast.walk(ast.parse(code)))
        docstrings = {id(node.value) for node in nodes if isinstance(node, ast.Expr)}
        for node in nodes:
            if (text := _text(node)) and id(node) not in docstrings:
                yield from self._in_text(text, bool(WITH_TAGS.search(file)))
            elif isinstance(node, (ast.List, ast.Tuple)):
                for option, value in zip(map(_text, node.elts), node.elts[1:]):
                    if option in ("--tags", "--skip-tags"):
                        words = re.findall(r"[\w-]+", " ".join(map(_text, ast.walk(value))))
                        yield from (("tag", each) for each in self.tags & {*words})
            elif isinstance(node, ast.Call) and getattr(node.func, "attr", "") in READERS:
                is_values = node.func.attr != "get" or "values" in ast.unparse(node.func)
                if is_values and node.args and _text(node.args[0]) in self.words:
                    yield "variable", _text(node.args[0])

    def _in_text(self, text: str, has_tags: bool) -> Iterator[tuple[str, str]]:
        words = {text, *re.findall(r"\w+", " ".join(re.findall(r"\{\{.*?\}\}", text)))}
        yield from (("variable", each) for each in words & self.variables)
        if text in self.names and " " in text:
            yield "name", text
        if ("," in text or has_tags) and {*text.split(",")} <= self.tags:
            yield from (("tag", each) for each in text.split(","))
        if f"playbooks/{text}.yml" in self.files and "_" in text:
            yield "file", f"playbooks/{text}.yml"
        elif (
            text.strip("/") in self.roles
            and re.search(r"\w[/_-]\w", text)
            and text not in self.tags
        ):
            yield "role", text.strip("/")
        for path in re.findall(r"\b(?:roles|playbooks)/[\w./-]+", text):
            role = path.removeprefix("roles/").strip("/")
            if path in self.files or role in self.roles:
                yield ("file", path) if path in self.files else ("role", role)
            elif role := source.role_and_kind(path)[0]:
                yield from [("role", role)] if role in self.roles else ()

    def in_yaml(self, code: str, _file: str) -> Iterator[tuple[str, str]]:
        plays = yaml.safe_load(code) or []
        for play in plays:
            yield from (("tag", each) for each in tasks.tag_set(play.get("tags")) & self.tags)
        words = set(re.findall(r"\w+", " ".join(strings(plays))))
        words |= set(re.findall(r"^ +(\w+):", code, re.MULTILINE))
        yield from (("variable", each) for each in words & self.variables)
        for name in re.findall(r"kubernetes_sigs\.kubespray\.(\w+)", code):
            yield ("role", name) if name in self.roles else ("file", f"playbooks/{name}.yml")


def _text(node: ast.AST) -> str:
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else ""
