# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Kubespray's public addresses, and the variables by which it finds the same files and images in a closed place."""

from __future__ import annotations

import re
from pathlib import Path

from ..._ansible.templates import trusted
from ..collection import role_default_text
from .values import Values

_OF_CLOSED = ("files_repo", "registry_host")
_OF_DOWNLOADS = re.compile(r"\w+_(?:url|image_repo)")
# The path below files has no login in it either.
_FILES = re.compile(r"https?://(?:[^/@]*@)?(?=\w)")
_BEGIN = re.compile(r"\{\{\s*(\w+)\s*\}\}")
_REGISTRY = re.compile(r"[\w.-]+(?::[0-9]+)?(?=/|$)")


def public(values: Values, root: Path) -> Values:
    """The variables with Kubespray's own addresses in place of those in a closed place; a mirror elsewhere stays."""
    places = tuple(address for name in _OF_CLOSED if (address := values.text(name)))
    names = [
        name
        for name in filter(_OF_DOWNLOADS.fullmatch, values.names() if places else ())
        if (values.text(name) or "").startswith(places)
    ]
    defaults = {name: role_default_text(root, name) for name in names}
    # addons.py then takes the default of the add-on's own role.
    unset = {name: None for name in names if name.endswith("_image_repo")}
    # Without the digests of a bundle, too, which name images of the closed place.
    return values.beside(
        {
            "k8n_images": {},
            **unset,
            **{name: trusted(text) for name, text in defaults.items() if text},
        }
    )


def closed(values: Values, root: Path) -> dict[str, str]:
    """For public variables those that name the same below files_repo and registry_host, as Kubespray's sample does.

    They are the ones that all other addresses are made of: github_url, kube_image_repo and so on.
    """
    found = {}
    for name in sorted(filter(_OF_DOWNLOADS.fullmatch, values.names())):
        if role_default_text(root, name) is None:
            continue
        text = str(values.raw(name))
        begin = _BEGIN.match(text)
        if begin and role_default_text(root, begin[1]) is None:
            # A variable of the user's own, which Kubespray's addresses there are not made of.
            text = (values.text(begin[1]) or "") + text[begin.end() :]
        pattern, place = (
            (_FILES, "{{ files_repo }}/")
            if name.endswith("_url")
            else (_REGISTRY, "{{ registry_host }}")
        )
        if pattern.match(text):
            found[name] = pattern.sub(place, text, count=1)
    return found
