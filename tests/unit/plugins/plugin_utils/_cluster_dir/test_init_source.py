# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for choosing the Kubespray from which the sample inventory is copied."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.mistakes import InitError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.pin import Pin
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.source import (
    CURRENT,
    Source,
    choose,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection

PUBLIC = collection.SOURCE
HOW = (
    "Set kubespray_version=TAG (such as kubespray_version=v2.32.0) or kubespray_version=PATH (a "
    "Kubespray checkout), or run k8n.cluster.controller first."
)
CREDENTIALS = (
    "k8n_kubespray_source contains credentials or a token, which git would expose to every user of this machine. "
    "Remove them from the URL, and use git's credential store."
    "\nRun on the control node:\n  git config --global credential.helper store"
)


@pytest.fixture
def empty(tmp_path):
    return tmp_path / "prod"


@pytest.fixture
def with_kubespray(tmp_path, kubespray):
    """Return a directory in which k8n.cluster.controller has installed Kubespray 2.30.0."""
    directory = tmp_path / "prod"
    (directory / CURRENT).parent.mkdir(parents=True)
    (directory / CURRENT).symlink_to(kubespray("2.30.0"))
    return directory


def fetched(release, source=PUBLIC):
    return Source(Pin(release, source), fetch=True)


def test_kubespray_tag_is_fetched_from_the_public_repository_by_default(empty):
    assert choose("v2.29.0", "", empty, None) == fetched("v2.29.0")


@pytest.mark.parametrize(("number", "release"), collection.SUPPORTED.items())
def test_kubespray_version_defaults_to_that_of_the_installed_collection(
    empty, kubespray, number, release
):
    installed = kubespray(number, {"inventory/sample/group_vars/all/all.yml": None})
    assert choose("", "", empty, installed) == fetched(release)
    assert choose("installed", "", empty, installed) == fetched(release)


def test_kubespray_in_the_cluster_directory_is_preferred_unless_another_version_is_requested(
    with_kubespray, kubespray
):
    checkout = kubespray("2.30.0")
    assert choose("", "", with_kubespray, kubespray("2.31.0")).path == checkout
    assert choose("v2.30.0", "", with_kubespray, None).path == checkout
    assert choose("installed", "", with_kubespray, checkout).path == checkout
    assert choose("v2.31.0", "", with_kubespray, None) == fetched("v2.31.0")


def test_committed_release_outranks_the_installed_ones(with_kubespray, kubespray):
    """Otherwise init in a clone with an older installation would revert the committed sample."""
    mirror = "https://example.org/mirror.git"
    (with_kubespray / "kubespray.cfg").write_text(
        f"[kubespray]\nrelease = v2.32.0\nsource = {mirror}\n"
    )
    assert choose("", "", with_kubespray, kubespray("2.31.0")) == fetched("v2.32.0", mirror)
    assert choose("", "", with_kubespray, None, last="2.32.0") == Source(Pin("v2.32.0", mirror))


def test_sample_inventory_is_not_fetched_again_for_the_same_kubespray_version(empty):
    assert not choose("v2.31.0", "", empty, None, last="2.31.0").fetch
    assert choose("v2.31.0", "", empty, None, last="2.30.0").fetch
    assert choose(f"v2.31.0@{'a' * 40}", "", empty, None, last="2.31.0").fetch


def test_kubespray_version_given_as_a_path_uses_that_checkout_without_fetching(empty, kubespray):
    checkout = kubespray("2.32.0")
    assert choose(str(checkout), "", empty, None) == Source(
        Pin("v2.32.0", directory=str(checkout)), checkout
    )


def test_error_for_an_unreadable_checkout_does_not_suggest_removing_it(empty, kubespray):
    """Removing the checkout could lose data, because users keep their inventories in it."""
    checkout = kubespray("2.32.0")
    (checkout / "galaxy.yml").write_text("{}")
    with pytest.raises(InitError) as raised:
        choose(str(checkout), "", empty, None)
    assert raised.value.mistakes == (
        f"kubespray_version: {checkout}: no version in MANIFEST.json or galaxy.yml. {HOW}",
    )


def test_local_repository_path_is_made_absolute(empty, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path.parent)
    assert choose("v2.29.0", tmp_path.name, empty, None) == fetched("v2.29.0", str(tmp_path))


@pytest.mark.parametrize("url", ["git@github.com:k/k.git", "https://h/k.git", "ssh://git@h:22/k"])
def test_git_urls_are_accepted_unchanged(empty, url):
    assert choose("master", url, empty, None) == fetched("master", url)


@pytest.mark.parametrize(
    ("version", "source", "message"),
    [
        ("", "", f"kubespray_version: Kubespray is not installed. {HOW}"),
        (
            "/nonexistent/k",
            "",
            "kubespray_version: there is no directory /nonexistent/k; an installed collection does "
            "not include the sample inventory. "
            + HOW,
        ),
        (
            "/",
            "",
            "kubespray_version: / has no inventory/sample/group_vars; an installed collection does "
            "not include the sample inventory. "
            + HOW,
        ),
        ("-x", "", f"kubespray_version: '-x' is not the name of a tag or branch. {HOW}"),
        ("v1..v2", "", f"kubespray_version: 'v1..v2' is not the name of a tag or branch. {HOW}"),
        ("v2", "-x", "k8n_kubespray_source is neither the URL nor the path of a git repository."),
        (
            "v2",
            "/nonexistent",
            "k8n_kubespray_source: there is no directory '/nonexistent'; give a git URL or the path of a repository.",
        ),
        (
            "v2",
            "https://me:secret@h/k.git",
            CREDENTIALS,
        ),
        (
            "v2",
            "https://secret@h/k.git",
            CREDENTIALS,
        ),
        (
            "v2",
            "HTTPS://me:a secr@et@h/k.git",
            CREDENTIALS,
        ),
    ],
)  # fmt: skip
def test_invalid_version_or_source_is_rejected(empty, version, source, message):
    with pytest.raises(InitError) as raised:
        choose(version, source, empty, None)
    assert raised.value.mistakes == (message,)


def test_version_and_source_errors_are_reported_together(empty):
    with pytest.raises(InitError) as raised:
        choose("-x", "-x", empty, None)
    assert len(raised.value.mistakes) == 2


def test_error_for_a_damaged_kubespray_installation_names_the_missing_file(empty, tmp_path):
    with pytest.raises(
        InitError, match=re.escape(f"Kubespray file {tmp_path}/none/meta/runtime.yml")
    ):
        choose("", "", empty, Path(tmp_path / "none"))
