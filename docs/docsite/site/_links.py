# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rewrite a page's repository-relative links so that they work on the documentation site."""

from __future__ import annotations

import posixpath
import re
from pathlib import Path

REPOSITORY = "https://github.com/k8n/cluster/blob/main/"
MARKDOWN = re.compile(r"(?<=\]\()(?!\w+:|#)([^)#\s]+)((?:#[^)\s]*)?\))")


def for_the_site(page: str, text: str, site: Path, repository: Path) -> str:
    """Return the page with links to site pages made absolute, and links to other files pointing to the repository.

    A broken link stays broken, so that it fails the Sphinx build.
    """
    folder = posixpath.dirname(page)

    def target(link: str) -> str:
        path = posixpath.normpath(posixpath.join(folder, link))
        if (site / path).is_file() or not (repository / path).exists():
            return "/" + path
        return REPOSITORY + path

    def markdown(found: re.Match[str]) -> str:
        return target(found[1]) + found[2]

    # Only Markdown pages have repository links; the generated pages do not.
    return MARKDOWN.sub(markdown, text) if (site / f"{page}.md").is_file() else text
