# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The READMEs agree, the reference is complete, and links are converted correctly for the site."""

from __future__ import annotations

import re
import runpy
from pathlib import Path

import ansible_collections.k8n.cluster
import pytest

ROOT = Path(next(iter(ansible_collections.k8n.cluster.__path__)))
SITE = runpy.run_path(str(ROOT / "docs/docsite/site/_links.py"))
BLOCK = re.compile(r"^```.*?^```$", re.DOTALL | re.MULTILINE)
LINK = re.compile(r"\]\(([^)]+)\)")


def read(page: str) -> str:
    return (ROOT / page).read_text(encoding="utf-8")


def test_the_korean_readme_has_the_commands_and_links_of_the_english_one() -> None:
    english, korean = read("README.md"), read("README.ko.md")
    assert BLOCK.findall(korean) == BLOCK.findall(english)
    links = [link for link in LINK.findall(english) if link != "README.ko.md"]
    assert [link for link in LINK.findall(korean) if link != "README.md"] == links


@pytest.mark.parametrize(
    "folder", ["playbooks", *(f"plugins/{kind}" for kind in ("callback", "inventory", "modules"))]
)  # fmt: skip
def test_reference_page_lists_every_public_playbook_and_plugin(folder: str) -> None:
    text = read("docs/reference.md")
    files = (ROOT / folder).glob("*.yml" if folder == "playbooks" else "*.py")
    names = {file.stem for file in files} - {"__init__"}
    assert names
    assert {name for name in names if f"`{name}`" not in text} == set()


def test_readme_links_to_every_page_in_docs() -> None:
    listed = re.findall(r"^\| \[.+?\]\(docs/(.+?)\)", read("README.md"), re.MULTILINE)
    assert sorted(listed) == sorted(path.name for path in (ROOT / "docs").glob("*.md"))


def test_every_docs_page_mentioned_in_playbooks_plugins_or_roles_exists() -> None:
    named = {
        page: path.name
        for folder in ("playbooks", "plugins", "roles", "extensions")
        for path in (ROOT / folder).rglob("*")
        if path.suffix in (".py", ".yml", ".j2", ".md")
        for page in re.findall(r"\bdocs/[\w-]+\.md", path.read_text(encoding="utf-8"))
    }
    assert named
    assert {page: source for page, source in named.items() if not (ROOT / page).is_file()} == {}


@pytest.fixture
def site(tmp_path: Path) -> Path:
    """A Sphinx source directory with two pages and an image."""
    (tmp_path / "docs" / "images").mkdir(parents=True)
    for name in ("README.md", "docs/checks.md", "docs/images/flow.svg"):
        (tmp_path / name).touch()
    return tmp_path


@pytest.mark.parametrize(
    ("page", "source", "converted"),
    [
        ("README", "[v](docs/checks.md)", "[v](/docs/checks.md)"),
        ("docs/checks", "[r](../README.md#limits)", "[r](/README.md#limits)"),
        ("docs/checks", "![f](images/flow.svg)", "![f](/docs/images/flow.svg)"),
        (
            "docs/checks", "[p](../playbooks/verify.yml)",
            "[p](https://github.com/k8n/cluster/blob/main/playbooks/verify.yml)",
        ),
        # A link to a missing file stays a link to a page, so that Sphinx reports it.
        ("docs/checks", "[n](../plugins/nothing.py)", "[n](/plugins/nothing.py)"),
        ("docs/checks", "[a](#variables) [w](https://kubespray.io)", "[a](#variables) [w](https://kubespray.io)"),
        ("collections/k8n/cluster/index", "[v](docs/checks.md)", "[v](docs/checks.md)"),
    ],
)  # fmt: skip
def test_relative_markdown_links_are_rewritten_for_the_sphinx_site(
    site: Path, page: str, source: str, converted: str
) -> None:
    assert SITE["for_the_site"](page, source, site, ROOT) == converted
