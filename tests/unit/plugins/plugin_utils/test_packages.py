# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check the import rules between the packages of plugin_utils.

docs/docsite/site/packages.py defines their order.
"""

from __future__ import annotations

import ast
import re
import runpy
from pathlib import Path
from typing import Any

import ansible_collections.k8n.cluster
import pytest

ROOT = Path(next(iter(ansible_collections.k8n.cluster.__path__)))
SOURCE = "docs/docsite/site/packages.py"
SITE = runpy.run_path(str(ROOT / SOURCE))
PLUGIN_UTILS: Path = SITE["PLUGIN_UTILS"]
MODULE_UTILS: Path = SITE["MODULE_UTILS"]
ORDER = list(SITE["PACKAGES"])
IMPORTS = {package: list(SITE["imports"](package)) for package in (PLUGIN_UTILS, MODULE_UTILS)}
PLUGINS = "ansible_collections.k8n.cluster.plugins"
SUDO = re.compile(r"<!-- sudo_password_required -->\n(.*?)\n\n(?!\d)", re.DOTALL)
MOST_FILES = 20


def cycles(pairs: list[tuple[str, str]]) -> Any:
    return SITE["cycles"](SITE["between"](pairs))


def test_declared_package_order_lists_exactly_the_directories_in_plugin_utils() -> None:
    folders = {path.relative_to(PLUGIN_UTILS).parts[0] for path in PLUGIN_UTILS.rglob("*/*.py")}
    assert folders == set(ORDER)


@pytest.mark.parametrize("name", ORDER)
def test_package_imports_only_from_packages_earlier_in_the_declared_order(name: str) -> None:
    higher = ORDER[ORDER.index(name) + 1 :]
    assert [
        f"{importer} imports {imported}"
        for importer, imported in IMPORTS[PLUGIN_UTILS]
        if SITE["package_of"](importer) == name
        and SITE["package_of"](imported) in [*higher, SITE["BASE"]]
    ] == []


def test_no_import_cycle_between_directories() -> None:
    """Imports between a package and its own subpackages are allowed in both directions."""
    pairs = [(SITE["folder"](a), SITE["folder"](b)) for a, b in IMPORTS[PLUGIN_UTILS]]
    apart = [
        (a, b)
        for a, b in pairs
        if not f"{a}.".startswith(f"{b}.") and not f"{b}.".startswith(f"{a}.")
    ]
    assert len(apart) > 20
    assert cycles(apart) == []


@pytest.mark.parametrize("package", IMPORTS, ids=lambda package: package.name)
def test_no_import_cycle_between_modules(package: Path) -> None:
    assert len(IMPORTS[package]) > 50
    assert cycles(IMPORTS[package]) == []


def test_each_top_level_file_in_plugin_utils_defines_exactly_one_action_base_class() -> None:
    loose = {
        path: ast.parse(path.read_text(encoding="utf-8"))
        for path in PLUGIN_UTILS.glob("*.py")
        if path.stem != "__init__"
    }
    bases = {
        path: [
            node.name
            for node in tree.body
            if isinstance(node, ast.ClassDef)
            and any(ast.unparse(base) == "ActionBase" for base in node.bases)
        ]
        for path, tree in loose.items()
    }
    assert bases
    assert {path.name for path, classes in bases.items() if len(classes) != 1} == set()


@pytest.mark.parametrize("package", IMPORTS, ids=lambda package: package.name)
def test_imports_inside_a_package_are_relative(package: Path) -> None:
    own = f"{PLUGINS}.{package.name}"
    found = []
    for path in package.rglob("*.py"):
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            named = (
                [alias.name for alias in node.names]
                if isinstance(node, ast.Import)
                else [node.module or ""]
                if isinstance(node, ast.ImportFrom) and not node.level
                else []
            )
            found += [f"{path}: {name}" for name in named if f"{name}.".startswith(f"{own}.")]
    assert found == []


@pytest.mark.parametrize("package", IMPORTS, ids=lambda package: package.name)
def test_relative_imports_resolve_to_files_inside_the_package(package: Path) -> None:
    """AnsiballZ bundles the files that module_utils import, so each import must name an existing file."""
    assert [
        f"{importer} imports {imported}"
        for importer, imported in IMPORTS[package]
        if not (package / imported.replace(".", "/")).with_suffix(".py").is_file()
    ] == []


def test_network_test_agent_imports_nothing_from_ansible_or_this_collection() -> None:
    """The file is sent unchanged to hosts whose Python does not have this collection."""
    tree = ast.parse((MODULE_UTILS / "_peer_agent.py").read_text(encoding="utf-8"))
    modules = [
        node.module or "." * node.level
        for node in ast.walk(tree)
        if isinstance(node, ast.ImportFrom)
    ]
    assert modules
    assert [name for name in modules if name.startswith((".", "ansible"))] == []


def test_package_diagram_and_table_match_the_imports() -> None:
    page = (ROOT / "ARCHITECTURE.md").read_text(encoding="utf-8")
    assert SITE["PICTURE"].read_text(encoding="utf-8") == SITE["picture"](), "run make docs"
    assert SITE["TABLE"].findall(page) == [SITE["table"]()], "run make docs"
    assert "docs/images/packages.svg" in page


def test_sudo_walkthrough_in_architecture_md_links_at_most_20_files_that_all_exist() -> None:
    found = SUDO.search((ROOT / "ARCHITECTURE.md").read_text(encoding="utf-8"))
    assert found is not None
    files = re.findall(r"\]\(([\w/.]+)\)", found[1])
    assert 10 < len(files) <= MOST_FILES
    assert len(set(files)) == len(files)
    assert [name for name in files if not (ROOT / name).is_file()] == []
    assert any('"sudo_password_required"' in (ROOT / name).read_text("utf-8") for name in files)


@pytest.mark.parametrize(
    ("line", "imported"),
    [
        ("from . import c", ["_a.c"]),
        ("from .c import name", ["_a.c"]),
        ("from .._d import e", ["_d.e"]),
        ("from .._d.e import name, other", ["_d.e", "_d.e"]),
        ("from ... import x", [""]),
        ("def f():\n    from .._d import e", ["_d.e"]),
        ("if TYPE_CHECKING:\n    from .c import Name", ["_a.c"]),
        ("import os\nfrom pathlib import Path", []),
    ],
)
def test_import_scanner_resolves_relative_imports_to_module_names(
    tmp_path: Path, line: str, imported: list[str]
) -> None:
    for name in ("_a/b", "_a/c", "_d/e"):
        path = tmp_path / f"{name}.py"
        path.parent.mkdir(exist_ok=True)
        path.write_text(line if name == "_a/b" else "", encoding="utf-8")
    assert list(SITE["imports"](tmp_path)) == [("_a.b", each) for each in imported]


@pytest.mark.parametrize(
    ("pairs", "found"),
    [
        (["ab", "bc", "ac"], []),
        (["aa"], []),
        (["ab", "ba"], [["a", "b"]]),
        (["ab", "bc", "ca", "cd"], [["a", "b", "c"]]),
        (["ab", "ba", "cd", "dc", "bc"], [["a", "b"], ["c", "d"]]),
    ],
)
def test_import_scanner_finds_every_group_of_modules_that_form_a_cycle(
    pairs: list[str], found: list[list[str]]
) -> None:
    assert cycles([(pair[0], pair[1]) for pair in pairs]) == found


def test_diagram_shows_each_package_above_its_imports() -> None:
    text = SITE["picture"]()
    tops = {
        name: float(y)
        for y, name in re.findall(r'y="(\d+)" class="head">(\w+)<', text)
        if name in ORDER
    }
    assert set(tops) == set(ORDER)
    for importer, imported in IMPORTS[PLUGIN_UTILS]:
        upper, lower = SITE["package_of"](importer), SITE["package_of"](imported)
        if upper != lower and SITE["BASE"] not in (upper, lower):
            assert tops[upper] < tops[lower], (upper, lower)
