# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test which Kubespray releases an upgrade passes through, and the errors if there is no path."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import origin
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.upgrades import route
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import MistakesError

TAGS = (
    "v2.9.0",
    "v2.10.1",
    "v2.10.0",
    "v2.11.0",
    "v2.12.0",
    "v2.12.1",
    "v3.0.0",
    "v3.1.0-rc.1",
    "1.4.0",
)
REFS = {f"refs/tags/{tag}": str(number) * 40 for number, tag in enumerate(TAGS)} | {
    "refs/tags/v2.12.0^{}": "f" * 40,
    "refs/heads/master": "e" * 40,
}  # fmt: skip
SOURCE = "https://example.org/k.git"


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The directory of a cluster that was deployed with v2.9.0."""
    monkeypatch.setattr(origin, "remote_refs", lambda *_: REFS)
    member = deployed.Member("a", "10.1.1.1")
    made = deployed.Deployed(
        (member,),
        (member,),
        "all",
        (member,),
        versions={"kubespray": "2.9.0", "kubernetes": "1.13.5"},
    )
    (tmp_path / ".k8n").mkdir()
    (tmp_path / deployed.FILE).write_text(made.text())
    return tmp_path


def find(
    folder: Path, made_by: str = "", version: str = "", source: str = SOURCE, proxy: str = ""
) -> route.Route:
    return route.find(folder, made_by, version, source, proxy)


def mistakes(folder: Path, **given: str) -> list[str]:
    with pytest.raises(MistakesError) as caught:
        find(folder, **given)
    return list(caught.value.mistakes)


@pytest.mark.parametrize(
    ("made_by", "wanted", "tags"),
    [
        # Versions sort numerically, and the path uses the newest patch of each minor release.
        ("", "v2.12.0", ("v2.9.0", "v2.10.1", "v2.11.0", "v2.12.0")),
        # The default target is the newest release, ignoring release candidates, even in another major version.
        ("2.11.0", "", ("v2.11.0", "v2.12.1", "v3.0.0")),
        ("v2.12.0", "v2.12.1", ("v2.12.0", "v2.12.1")),
        ("v2.12.0", f"v2.12.0@{'f' * 40}", ("v2.12.0",)),
    ],
)
def test_upgrade_path_includes_the_newest_patch_of_every_intermediate_minor_release(
    folder: Path, made_by: str, wanted: str, tags: tuple[str, ...]
) -> None:
    found = find(folder, made_by, wanted)
    assert (found.source, found.tags) == (SOURCE, tags)


@pytest.mark.parametrize(
    ("made_by", "kubernetes"), [("", "1.13.5"), ("v2.9.0", "1.13.5"), ("v2.10.1", "")]
)
def test_recorded_kubernetes_version_is_ignored_after_a_manual_upgrade(
    folder: Path, made_by: str, kubernetes: str
) -> None:
    """With the outdated recorded version, the path would repeat a Kubernetes version that the cluster has passed."""
    assert find(folder, made_by).kubernetes == kubernetes


def installed(folder: Path, kind: str, place: str) -> None:
    """Write release.json as the controller role does."""
    release = folder / ".k8n" / "controller" / "r"
    release.mkdir(parents=True)
    (release.parent / "current").symlink_to("r")
    made_from = {"kind": kind, "version": "?", "place": place, "identity": "0"}
    record = {"path": str(release), "origin": made_from, "kubespray": "2.9.0"}
    (release / "release.json").write_text(json.dumps(record))


def test_git_repository_defaults_to_the_one_that_kubespray_was_installed_from(folder: Path) -> None:
    assert find(folder, source="").source == collection.SOURCE
    installed(folder, "tag", "/srv/k.git")
    assert find(folder, source="").source == "/srv/k.git"


def test_cluster_deployed_from_a_local_checkout_needs_k8n_upgrade_from(folder: Path) -> None:
    installed(folder, "path", "/srv/mine")
    assert mistakes(folder) == [
        "This cluster was deployed from /srv/mine (?), not from a Kubespray release, so an upgrade would drop any "
        "local changes. If there are none, add: -e k8n_upgrade_from=v2.9.0."
    ]
    assert find(folder, made_by="v2.9.0").source == SOURCE


def test_all_errors_are_reported_together(folder: Path) -> None:
    (folder / deployed.FILE).unlink()
    assert mistakes(folder, version="master") == [
        f"{folder}/.k8n/deployed.json does not record which Kubespray release deployed this cluster. Adopt it, or "
        "name the release with -e k8n_upgrade_from=TAG.\n"
        "With that Kubespray release installed, run on the control node:\n"
        "  ansible-playbook k8n.cluster.adopt -b",
        f"kubespray_version is 'master', which is not a release in {SOURCE}; the newest is v3.0.0.",
    ]
    (folder / deployed.FILE).write_text("{}")
    wrong, damaged = mistakes(folder, source="two words")
    assert wrong == "k8n_kubespray_source is neither the URL nor the path of a git repository."
    assert damaged.startswith(f"{folder}/.k8n/deployed.json cannot be read: it has no version")


def test_unknown_release_downgrade_and_moved_tag_are_refused(folder: Path) -> None:
    assert mistakes(folder, made_by="2.10.7") == [
        f"This cluster was deployed with Kubespray v2.10.7, which is not a release in {SOURCE}. Name the closest "
        "release: -e k8n_upgrade_from=TAG."
    ]
    assert mistakes(folder, made_by="v2.12.0", version="v2.11.0") == [
        "kubespray_version is v2.11.0, but this cluster was deployed with v2.12.0: Kubespray cannot downgrade. Name "
        "a later release, or omit the variable for the newest."
    ]
    (moved,) = mistakes(folder, version=f"v2.11.0@{'f' * 40}")
    assert moved.startswith(f"kubespray_version: the tag v2.11.0 of {SOURCE} points to commit 3333")


DEFAULT = collection.DEFAULT_VERSION
# The branch has moved on from the pinned commit.
UPSTREAM = {f"refs/tags/v2.{minor}.0": "a" * 40 for minor in (30, 31, 32)} | {
    f"refs/heads/{collection.pinned(DEFAULT)[0]}": "b" * 40
}


@pytest.mark.parametrize(
    ("more", "made_by", "wanted", "tags"),
    [
        ("", "v2.30.0", "", ("v2.30.0", "v2.31.0", DEFAULT)),
        ("", "v2.31.0", DEFAULT, ("v2.31.0", DEFAULT)),
        ("", "v2.31.0", "v2.32.0", ("v2.31.0", "v2.32.0")),
        ("", "v2.32.0", "", ("v2.32.0", DEFAULT)),
        ("", "2.32.1", "", (DEFAULT,)),
        ("", DEFAULT, "", (DEFAULT,)),
        ("v2.32.1", "v2.31.0", "", ("v2.31.0", DEFAULT)),
        ("v2.33.0", "v2.31.0", "", ("v2.31.0", DEFAULT, "v2.33.0")),
    ],
)
def test_supported_commit_counts_as_a_release(folder, monkeypatch, more, made_by, wanted, tags):
    monkeypatch.setattr(origin, "remote_refs", lambda *_: {**UPSTREAM, f"refs/tags/{more}": "c"})
    assert find(folder, made_by, wanted).tags == tags


def test_only_the_supported_commit_of_a_branch_is_a_release(folder, monkeypatch):
    monkeypatch.setattr(origin, "remote_refs", lambda *_: UPSTREAM)
    installed(folder, "branch", SOURCE)
    record = folder / ".k8n/controller/r/release.json"
    for path in (record, folder / deployed.FILE):
        path.write_text(path.read_text().replace("2.9.0", "2.32.1"))
    (refusal,) = mistakes(folder)
    assert refusal.endswith(f"-e k8n_upgrade_from={DEFAULT}.")
    record.write_text(record.read_text().replace('"0"', f'"{collection.revision(DEFAULT)}"'))
    assert find(folder).tags == (DEFAULT,)


def test_unreachable_repository_or_one_without_releases_is_an_error(
    folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(origin, "remote_refs", lambda *_: {"refs/heads/master": "e" * 40})
    assert mistakes(folder) == [f"k8n_kubespray_source: {SOURCE} has no release tags."]

    def silent(*_: str) -> dict[str, str]:
        raise origin.OriginError("it does not answer")

    monkeypatch.setattr(origin, "remote_refs", silent)
    assert mistakes(folder) == ["it does not answer"]
