# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A page's links, which are right in the repository, made right on the site."""

from __future__ import annotations

import posixpath
import re
from pathlib import Path

REPOSITORY = "https://github.com/k8n/cluster/blob/main/"
MARKDOWN = re.compile(r"(?<=\]\()(?!\w+:|#)([^)#\s]+)((?:#[^)\s]*)?\))")


def for_the_site(page: str, text: str, site: Path, repository: Path) -> str:
    """Return the page with links to other pages, and to the repository for what is no page.

    A link to nothing is left as it is, or made one that Sphinx does not find: either way it ends the build.
    """
    folder = posixpath.dirname(page)

    def target(link: str) -> str:
        path = posixpath.normpath(posixpath.join(folder, link))
        if (site / path).is_file() or not (repository / path).exists():
            return "/" + path
        return REPOSITORY + path

    def markdown(found: re.Match[str]) -> str:
        return target(found[1]) + found[2]

    # What antsibull-docs and the site itself wrote has no links of the repository.
    return MARKDOWN.sub(markdown, text) if (site / f"{page}.md").is_file() else text
