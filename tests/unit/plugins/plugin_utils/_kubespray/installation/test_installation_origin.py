# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import re
import subprocess
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import origin

SOURCE = "https://example.org/kubespray.git"
REFS = {
    "refs/tags/v9.1.0": "a" * 40,
    "refs/tags/v9.2.0": "b" * 40,
    "refs/tags/v9.2.0^{}": "c" * 40,
    "refs/heads/master": "d" * 40,
    "refs/heads/release-9.2": "e" * 40,
    "refs/heads/fix/this": "f" * 40,
}


@pytest.mark.parametrize(
    ("version", "kind", "commit"),
    [
        ("v9.1.0", "tag", "a"),
        # An annotated tag resolves to the commit that it points to.
        ("v9.2.0", "tag", "c"),
        ("master", "branch", "d"),
        ("fix/this", "branch", "f"),
    ],
)
def test_tag_or_branch_resolves_to_its_commit(version: str, kind: str, commit: str) -> None:
    found = origin.of_refs(REFS, version, SOURCE)
    assert found == origin.Origin(kind, version, SOURCE, commit * 40)


@pytest.mark.parametrize(
    ("version", "hint"),
    [("9.2.0", " Did you mean v9.2.0?"), ("maser", " Did you mean master?"), ("zzz", "")],
)
def test_unknown_ref_is_rejected_with_a_suggestion(version: str, hint: str) -> None:
    with pytest.raises(origin.OriginError) as caught:
        origin.of_refs(REFS, version, SOURCE)
    assert str(caught.value) == (
        f"kubespray_version is '{version}', which is neither a tag nor a branch of {SOURCE}.{hint}"
    )


@pytest.mark.parametrize("version", ["a" * 40, "0a1b2c3"])
def test_bare_commit_hash_is_rejected(version: str) -> None:
    with pytest.raises(origin.OriginError) as caught:
        origin.of_refs(REFS, version, SOURCE)
    assert str(caught.value) == (
        f"kubespray_version is '{version}', which is neither a tag nor a branch of {SOURCE}. To use a commit, name "
        "its tag or branch (master@COMMIT, all 40 digits), or a directory in which it is checked "
        "out (/path/to/kubespray)."
    )


def test_unknown_ref_that_matches_a_local_directory_gets_a_hint_to_add_dot_slash(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "kubespray").mkdir()
    monkeypatch.chdir(tmp_path)
    with pytest.raises(
        origin.OriginError, match=r" For a directory of that name, write \./kubespray\.$"
    ):
        origin.of_refs(REFS, "kubespray", SOURCE)


@pytest.mark.parametrize("version", ["/srv/kubespray", "./k", "../k", ".", "..", "~/k", "~me/k"])
def test_kubespray_version_that_looks_like_a_path_is_treated_as_a_directory(version: str) -> None:
    assert origin.is_folder(version)


@pytest.mark.parametrize("version", ["v2.31.0", "master", "fix/this", ".hidden", "installed"])
def test_ref_names_are_not_treated_as_directories(version: str) -> None:
    assert not origin.is_folder(version)


@pytest.mark.parametrize("version", ["--upload-pack=x", "a b", "a;b", "-", "a\nb", "a:b", "v1^{}"])
def test_ref_name_that_git_would_misinterpret_is_rejected(version: str) -> None:
    assert origin.name_mistakes(version) == [
        f"kubespray_version is '{version}', which is not a tag ({collection.EXAMPLE}), a branch (master), a "
        "directory (/path/to/kubespray) or 'installed'."
    ]


@pytest.mark.parametrize(
    "source",
    [
        "https://me:secret@example.org/kubespray.git",
        "https://secret@example.org/kubespray.git",
        "HTTPS://secret:@example.org/kubespray.git",
        "https://secret:x-oauth-basic@example.org/kubespray.git",
        "https://example.org/kubespray.git?access_token=secret",
        "ssh://git:secret@example.org/kubespray.git",
        "https://a secr@et@example.org/kubespray.git",
    ],
)
def test_url_with_credentials_is_rejected_without_echoing_them(source: str) -> None:
    assert origin.source_mistakes(source) == [
        "k8n_kubespray_source contains credentials or a token, which git would expose to every user of this machine. "
        "Remove them from the URL, and use git's credential store.\n"
        "Run on the control node:\n"
        "  git config --global credential.helper store"
    ]


@pytest.mark.parametrize("source", ["--upload-pack=x", "two words", "https://["])
def test_invalid_repository_source_is_rejected(source: str) -> None:
    assert origin.source_mistakes(source) == [
        "k8n_kubespray_source is neither the URL nor the path of a git repository."
    ]


@pytest.mark.parametrize(
    "source",
    [SOURCE, "git@example.org:kubespray.git", "ssh://git@example.org/k.git", "/srv/git", "~/git"],
)
def test_repository_urls_and_paths_are_accepted(source: str) -> None:
    assert origin.source_mistakes(source) == []


def test_path_becomes_a_file_url_to_allow_a_shallow_fetch(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    # The URL must be absolute, because git fetch runs in another directory.
    (tmp_path / "mirror.git").mkdir()
    monkeypatch.chdir(tmp_path)
    assert origin.repository("mirror.git") == f"file://{tmp_path}/mirror.git"
    assert origin.repository("/srv/kube spray") == "file:///srv/kube%20spray"
    assert origin.repository(SOURCE) == SOURCE


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    """Return a git repository with the minimum files of a Kubespray checkout."""
    root = tmp_path / "kube spray"
    for name, text in {
        "galaxy.yml": "{namespace: kubernetes_sigs, name: kubespray, version: 9.9.9}",
        "meta/runtime.yml": "requires_ansible: '>=2.18,<2.19'",
        "playbooks/ansible_version.yml": "[]",
    }.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    git = ["git", "-C", str(root), "-c", "user.name=t", "-c", "user.email=t@t"]
    subprocess.run([*git, "init", "-q", "-b", "master"], check=True)
    subprocess.run([*git, "add", "."], check=True)
    subprocess.run([*git, "commit", "-q", "-m", "one"], check=True)
    subprocess.run([*git, "tag", "-a", "-m", "t", "v9.9.9"], check=True)
    return root


def test_refs_are_read_from_a_real_repository(checkout: Path) -> None:
    refs = origin.remote_refs(str(checkout), "")
    assert set(refs) == {"refs/heads/master", "refs/tags/v9.9.9", "refs/tags/v9.9.9^{}"}
    tag = origin.of_refs(refs, "v9.9.9", str(checkout))
    assert tag.identity == refs["refs/heads/master"]


def test_missing_repository_is_reported_without_the_proxy_password(tmp_path: Path) -> None:
    with pytest.raises(origin.OriginError) as caught:
        origin.remote_refs(str(tmp_path / "none"), "http://me:secret@p:1")
    said = str(caught.value)
    assert said.startswith(
        f"k8n_kubespray_source: git cannot read {tmp_path}/none: '{tmp_path}/none'"
    )
    assert "controller_proxy=http://[USER:PASSWORD@]HOST:PORT" in said
    assert "secret" not in said


def test_git_dubious_ownership_error_is_recognised_in_any_locale(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The fake git prints the message of git 2.39, with a German prefix unless LC_ALL is C."""
    (tmp_path / "git").write_text(
        "#!/bin/sh\n"
        '[ "$LC_ALL" = C ] && word=fatal || word=Schwerwiegend\n'
        "echo \"$word: detected dubious ownership in repository at '/srv/k.git'\" >&2\n"
        "printf 'To add an exception for this directory, call:\\n\\n' >&2\n"
        "printf '\\tgit config --global --add safe.directory /srv/k.git\\n' >&2\n"
        "exit 128\n"
    )
    (tmp_path / "git").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:/usr/bin:/bin")
    monkeypatch.setenv("LC_ALL", "de_DE.UTF-8")
    with pytest.raises(origin.OriginError) as caught:
        origin.remote_refs("/srv/k.git", "")
    assert str(caught.value) == (
        "k8n_kubespray_source: git cannot read /srv/k.git: detected dubious ownership in repository at '/srv/k.git'\n"
        "  The repository belongs to another user.\nIf you trust its owner, run on the control node:\n"
        "  git config --global --add safe.directory /srv/k.git"
    )


def test_missing_git_is_reported_with_the_install_command(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", "/nowhere")
    with pytest.raises(origin.OriginError) as caught:
        origin.remote_refs(SOURCE, "")
    assert str(caught.value) == (
        "git is not installed, but is required to download Kubespray.\n"
        "For Debian or Ubuntu, run on the control node as root:\n  apt-get install git"
    )


def test_identity_hash_of_a_local_checkout_changes_with_its_content(checkout: Path) -> None:
    one = origin.of_folder(checkout)
    assert (one.kind, one.version, one.place) == ("path", "9.9.9", str(checkout))
    (checkout / "meta" / "runtime.yml").write_text("requires_ansible: '>=2.18.0,<2.19'")
    assert origin.of_folder(checkout).identity != one.identity


def test_missing_or_non_kubespray_directory_is_rejected(tmp_path: Path) -> None:
    with pytest.raises(origin.OriginError) as caught:
        origin.of_folder(tmp_path / "none")
    assert str(caught.value) == f"kubespray_version: {tmp_path}/none is not a directory."
    with pytest.raises(origin.OriginError) as caught:
        origin.of_folder(tmp_path)
    # The directory may hold unrelated files, so the message must not suggest removing it.
    assert str(caught.value) == (
        f"kubespray_version: {tmp_path} is not a valid Kubespray checkout: Cannot read the Kubespray file "
        f"{tmp_path}/meta/runtime.yml: [Errno 2] No such file or directory: "
        f"'{tmp_path}/meta/runtime.yml'. Specify the "
        "directory that contains galaxy.yml, or a release, such as v2.32.0."
    )


def test_kubespray_version_set_to_installed_fails_if_the_collection_is_missing(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(collection, "find", lambda: None)
    with pytest.raises(origin.OriginError) as caught:
        origin.installed()
    assert str(caught.value) == (
        "kubespray_version is 'installed', but the collection kubernetes_sigs.kubespray was not found in Ansible's "
        f"collection paths. Specify a release instead, such as {collection.EXAMPLE}."
    )


def test_installed_collection_is_distinguished_from_a_checkout_by_its_manifest_json(
    checkout: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(collection, "find", lambda: checkout)
    assert origin.installed().kind == "path"
    (checkout / "MANIFEST.json").write_text('{"collection_info": {"version": "9.9.8"}}')
    assert (origin.installed().kind, origin.installed().version) == ("installed", "9.9.8")


def test_fetch_checks_out_a_tag_without_its_history(checkout: Path, tmp_path: Path) -> None:
    git = ["git", "-C", str(checkout), "-c", "user.name=t", "-c", "user.email=t@t"]
    subprocess.run([*git, "commit", "-q", "--allow-empty", "-m", "two"], check=True)
    subprocess.run([*git, "tag", "v9.9.10"], check=True)
    (checkout / "galaxy.yml").write_text("changed, and in no tag")
    origin.fetch(str(checkout), "v9.9.10", tmp_path / "new", "")
    assert collection.read(tmp_path / "new").version == "9.9.9"
    log = ["git", "-C", str(tmp_path / "new"), "log", "--format=%s"]
    assert subprocess.run(log, capture_output=True, check=True, text=True).stdout == "two\n"
    with pytest.raises(origin.OriginError, match=f"git cannot read {re.escape(str(checkout))}: "):
        origin.fetch(str(checkout), "v9.9.11", tmp_path / "none", "")


def test_pinned_commit_is_fetched_after_its_branch_has_moved_on(checkout, tmp_path):
    commit = origin.resolve("master", str(checkout), "").identity
    git = ["git", "-C", str(checkout), "-c", "user.name=t", "-c", "user.email=t@t"]
    subprocess.run([*git, "tag", "--delete", "v9.9.9"], check=True)
    (checkout / "galaxy.yml").write_text("version: 9.9.10")
    subprocess.run([*git, "commit", "-q", "-a", "-m", "two"], check=True)
    assert origin.resolve(f"master@{commit}", str(checkout), "").identity == commit
    origin.fetch(str(checkout), f"master@{commit}", tmp_path / "new", "")
    assert collection.read(tmp_path / "new").version == "9.9.9"
