# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for kubespray.cfg, and for the release that a cluster directory selects."""

from __future__ import annotations

import json
import shutil

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import (
    make,
    pin,
    record,
    selection,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.pin import Pin
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.state.store import StateError
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import deployed
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import origin

COMMIT, OTHER = "a" * 40, "b" * 40
MIRROR = "https://example.org/mirror.git"
PINNED = Pin(f"v2.31.0@{COMMIT}", MIRROR, "", "2.18.20")
CLEAN = f"[kubespray]\nrelease = {PINNED.release}\nsource = {MIRROR}\nansible_core = 2.18.20\n"


@pytest.fixture
def cluster(tmp_path):
    (tmp_path / "prod/.k8n").mkdir(parents=True)
    return tmp_path / "prod"


def commit(cluster, wanted):
    (cluster / pin.FILE).write_text(pin.text(cluster, wanted))


def recorded(cluster, sample="", running=""):
    """Write the state files of a directory that has no kubespray.cfg."""
    if sample:
        (cluster / record.FILE).write_text(record.Record(sample).text())
    if running:
        host = (deployed.Member("n1", "192.0.2.1"),)
        found = deployed.Deployed(host, host, None, versions={"kubespray": running})
        (cluster / deployed.FILE).write_text(found.text())


def install(cluster, checkout, name, identity=COMMIT):
    """Make a checkout the directory's current installation, as k8n.cluster.controller does."""
    folder = cluster / ".k8n/controller/one"
    shutil.copytree(checkout, folder / "kubespray")
    found = {"kind": "branch", "version": name, "place": MIRROR, "identity": identity}
    number = collection.read(checkout).version
    data = {"path": str(folder), "origin": found, "kubespray": number, "ansible_core": "2.18.20"}
    (folder / "release.json").write_text(json.dumps(data))
    folder.with_name("current").symlink_to("one")
    return folder / "kubespray"


@pytest.mark.parametrize(
    "content",
    [
        CLEAN,
        "\ufeff" + CLEAN.replace("\n", "\r\n"),
        CLEAN.replace(" = ", ": ").replace("2.18.20", '"2.18.20"  # Reviewed.').rstrip(),
        CLEAN.replace("release", "Release"),
    ],
)
def test_file_is_read_as_people_save_it(cluster, content):
    (cluster / pin.FILE).write_bytes(content.encode())
    assert pin.read(cluster) == PINNED
    commit(cluster, Pin("v2.32.0", MIRROR))
    assert pin.read(cluster) == Pin("v2.32.0", MIRROR)


@pytest.mark.parametrize(
    ("content", "cause"),
    [
        (b"", "expected the one section [kubespray]"),
        (b"release = v2.32.0", "line 1 comes before [kubespray]"),
        (CLEAN.encode("utf-16"), "it is not UTF-8"),
        (f"{CLEAN}<<<<<<< HEAD\n".encode(), "line 5 is not KEY = VALUE"),
        (f"{CLEAN}release = v2.32.0\n".encode(), "line 5 repeats an earlier one"),
        (CLEAN.replace("release", "relase").encode(), "did you mean release"),
        (CLEAN.replace(COMMIT, "abcdef0").encode(), "NAME@COMMIT with 40 digits"),
        (CLEAN.replace("v2.31.0", "--upload-pack=x").encode(), "expected a tag"),
        (CLEAN.replace("\nsource", "\n  source").encode(), "the line after release is indented"),
        (CLEAN.replace("//", "//me:s3cret@").encode(), "has credentials"),
        (CLEAN.replace("2.18.20", "2.18 --pre").encode(), "expected a version"),
        (f"{CLEAN}directory = /srv/kubespray\n".encode(), "both source and directory"),
    ],
)
def test_invalid_file_is_refused_with_its_cause_and_never_overwritten(cluster, content, cause):
    (cluster / pin.FILE).write_bytes(content)
    with pytest.raises(StateError) as raised:
        commit(cluster, PINNED)
    assert cause in str(raised.value)
    assert "s3cret" not in str(raised.value)
    assert (cluster / pin.FILE).read_bytes() == content


def test_update_keeps_comments_and_unchanged_lines(cluster):
    mine = f"# Approved.\n{CLEAN.replace('mirror.git', 'mirror.git  # Ours.')}"
    (cluster / pin.FILE).write_text(mine)
    new = Pin(f"v2.32.0@{OTHER}", MIRROR, "", "2.18.20")
    assert pin.text(cluster, new) == mine.replace(PINNED.release, new.release)


def test_directory_beside_the_cluster_moves_with_a_clone(cluster, tmp_path):
    commit(cluster, Pin("v2.32.0", directory=str(tmp_path / "kubespray")))
    clone = shutil.copytree(cluster, tmp_path / "clone/prod")
    assert pin.read(clone).version == str(tmp_path / "clone/kubespray")


@pytest.mark.parametrize(
    ("sample", "running", "release"),
    [
        ("", "", ""),
        ("2.31.0", "2.31.0", "v2.31.0"),
        ("", "2.30.0", "v2.30.0"),
        ("2.30.0", "2.31.0", "v2.31.0"),
        ("2.32.1", "2.31.0", collection.DEFAULT_VERSION),
    ],
)
def test_clone_without_the_file_keeps_its_recorded_release(cluster, sample, running, release):
    recorded(cluster, sample, running)
    assert selection.request(cluster, "", "").release == release


def test_own_installation_keeps_its_commit_and_source_unless_the_cluster_is_newer(
    cluster, kubespray
):
    install(cluster, kubespray("2.31.0"), "v2.31.0")
    recorded(cluster, "2.31.0", "2.31.0")
    assert selection.request(cluster, "", "") == PINNED
    recorded(cluster, running="2.32.0")
    assert selection.request(cluster, "", "") == Pin("v2.32.0", MIRROR)


def test_options_outrank_the_file_and_keep_its_source(cluster):
    commit(cluster, PINNED)
    assert selection.request(cluster, "v2.32.0", "") == Pin("v2.32.0", MIRROR)
    assert selection.request(cluster, "", "git@example.org:fork.git").release == PINNED.release


def test_reverted_file_does_not_downgrade(cluster):
    commit(cluster, PINNED)
    recorded(cluster, running="2.32.1")
    with pytest.raises(origin.OriginError, match="cannot downgrade") as raised:
        selection.request(cluster, "", "")
    advised = str(raised.value).rpartition("kubespray_version=")[2]
    assert selection.request(cluster, advised, "").release == collection.DEFAULT_VERSION


def test_replaced_kubespray_directory_does_not_change_the_release(cluster, kubespray):
    found = origin.of_folder(kubespray("2.32.0"))
    selection.check_directory(cluster, pin.of_origin(found), found)
    with pytest.raises(origin.OriginError, match=r"has 2\.32\.0"):
        selection.check_directory(cluster, Pin("v2.31.0", directory=found.place), found)


@pytest.mark.parametrize(
    ("release", "is_accepted"),
    [
        (f"release-2.32@{COMMIT}", True),
        ("release-2.32", True),
        (f"release-2.32@{OTHER}", False),
        ("v2.32.1", False),
    ],
)
def test_installation_by_controller_is_compared_by_commit(cluster, kubespray, release, is_accepted):
    installed = install(cluster, kubespray("2.32.1"), "release-2.32")
    commit(cluster, Pin(release))
    assert (selection.refusal(cluster, installed) is None) is is_accepted


@pytest.mark.parametrize(
    ("release", "is_accepted"),
    [(collection.DEFAULT_VERSION, True), ("v2.32.0", False), (f"master@{COMMIT}", False)],
)
def test_other_installation_is_compared_by_version(cluster, kubespray, release, is_accepted):
    commit(cluster, Pin(release))
    assert (selection.refusal(cluster, kubespray("2.32.1")) is None) is is_accepted


def test_without_the_file_only_an_older_release_is_refused(cluster, kubespray):
    recorded(cluster, "2.31.0", "2.31.0")
    assert selection.refusal(cluster, kubespray("2.32.0")) is None
    _reason, fix = selection.refusal(cluster, kubespray("2.30.0"))
    assert f"k8n.cluster.controller -e k8n_dir={cluster} && . {cluster}/activate" in fix


def test_init_writes_the_file_only_if_it_is_missing_or_has_another_version(cluster, kubespray):
    def written(number):
        made = make.prepare(cluster, kubespray(number), {}, b"", (), release=Pin(f"v{number}"))
        return pin.FILE in made.more

    assert written("2.31.0")
    commit(cluster, PINNED)
    assert not written("2.31.0")
    assert written("2.32.0")
