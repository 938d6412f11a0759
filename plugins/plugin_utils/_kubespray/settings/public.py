# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Convert Kubespray's download variables between public addresses and those of an air-gapped environment."""

from __future__ import annotations

import re
from pathlib import Path

from ..._ansible.templates import trusted
from ..collection import role_default_text
from .values import Values

_OFFLINE_VARIABLES = ("files_repo", "registry_host")
_OF_DOWNLOADS = re.compile(r"\w+_(?:url|image_repo)")
# Matches the scheme and any credentials of a URL. What follows them is the file's path in the bundle.
_FILES = re.compile(r"https?://(?:[^/@]*@)?(?=\w)")
_BEGIN = re.compile(r"\{\{\s*(\w+)\s*\}\}")
_REGISTRY = re.compile(r"[\w.-]+(?::[0-9]+)?(?=/|$)")


def public(values: Values, root: Path) -> Values:
    """Return `values` with offline addresses reset to Kubespray's public defaults. Other mirrors are kept."""
    places = tuple(address for name in _OFFLINE_VARIABLES if (address := values.text(name)))
    names = [
        name
        for name in filter(_OF_DOWNLOADS.fullmatch, values.names() if places else ())
        if (values.text(name) or "").startswith(places)
    ]
    defaults = {name: role_default_text(root, name) for name in names}
    # Unset the image repositories, so that addons.py falls back to the default of the add-on's role.
    unset = {name: None for name in names if name.endswith("_image_repo")}
    # Also clear k8n_images: the bundle's digests refer to images in the offline registry.
    return values.beside(
        {
            "k8n_images": {},
            **unset,
            **{name: trusted(text) for name, text in defaults.items() if text},
        }
    )


def offline_overrides(values: Values, root: Path) -> dict[str, str]:
    """Return overrides that point public addresses at files_repo and registry_host, as Kubespray's sample does.

    Only the base variables from which all other addresses derive are overridden: github_url, kube_image_repo and so on.
    """
    found = {}
    for name in sorted(filter(_OF_DOWNLOADS.fullmatch, values.names())):
        if role_default_text(root, name) is None:
            continue
        text = str(values.raw(name))
        begin = _BEGIN.match(text)
        if begin and role_default_text(root, begin[1]) is None:
            # The value starts with one of the user's own variables, which is not overridden. Substitute that variable,
            # so that the public address in it can be replaced here.
            text = (values.text(begin[1]) or "") + text[begin.end() :]
        pattern, place = (
            (_FILES, "{{ files_repo }}/")
            if name.endswith("_url")
            else (_REGISTRY, "{{ registry_host }}")
        )
        if pattern.match(text):
            found[name] = pattern.sub(place, text, count=1)
    return found
