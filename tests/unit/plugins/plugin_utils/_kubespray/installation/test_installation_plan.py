# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os
import shutil
import sys
from dataclasses import asdict
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray import collection
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation import (
    folders,
    origin,
    plan,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.installation.plan import (
    Plan,
    Wanted,
)
from release_tree import install, kubespray_files, write

ELSEWHERE = Path("/nowhere")


@pytest.fixture(autouse=True)
def own(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Point the installer at a small fake copy of this collection, and stub its lookup of remote git refs."""
    path = tmp_path / "own"
    write(path / "galaxy.yml", "build_ignore: [.cache]")
    write(path / "plugins" / "a.py", "1")
    assert (
        plan.OWN / "plugins" / "plugin_utils" / "_kubespray" / "installation" / "plan.py"
    ).is_file()
    monkeypatch.setattr(plan, "OWN", path)

    def refs(source: str, proxy: str) -> dict[str, str]:
        return {f"refs/tags/v{n}": str(n) * 40 for n in (1, 2, 3)} | {"refs/heads/dev": "d" * 40}

    monkeypatch.setattr(origin, "remote_refs", refs)
    return path


def complete(made: Plan) -> Plan:
    """Simulate applying a plan: install the release, write its release.json and link it as current."""
    install(made.release)
    text = json.dumps(
        {"path": str(made.release), "digest": made.digest, "origin": asdict(made.origin)}
    )
    (made.release / "release.json").write_text(text)
    use(made)
    return made


def use(made: Plan) -> None:
    link = made.directory / ".k8n" / "controller" / "current"
    link.unlink(missing_ok=True)
    link.symlink_to(made.release.name)


def make(directory: Path, version: str = "v1", running: Path = ELSEWHERE, **more: Any) -> Plan:
    return plan.make(Wanted(str(directory), version, **more), running)


def mistakes(wanted: Wanted) -> list[str]:
    with pytest.raises(plan.PlanError) as caught:
        plan.make(wanted, ELSEWHERE)
    return list(caught.value.mistakes)


def test_planning_an_installation_in_a_new_directory_writes_nothing(tmp_path: Path) -> None:
    made = make(tmp_path / "a" / "prod")
    assert (made.ready, made.current, made.changes) == (False, None, True)
    assert made.release.parent == tmp_path / "a" / "prod" / ".k8n" / "controller"
    assert made.release.name == f"v1-{made.digest[:8]}"
    assert made.requirements == ["distlib"]
    assert not (tmp_path / "a").exists()


def test_kubespray_defaults_to_the_pinned_commit_from_github(
    tmp_path: Path, monkeypatch: Any
) -> None:
    asked: list[str] = []

    def refs(source: str, proxy: str) -> dict[str, str]:
        asked.append(source)
        return {f"refs/heads/{collection.pinned(collection.DEFAULT_VERSION)[0]}": "a" * 40}

    monkeypatch.setattr(origin, "remote_refs", refs)
    found = make(tmp_path, "").origin
    assert f"{found.version}@{found.identity}" == collection.DEFAULT_VERSION
    assert asked == [collection.SOURCE]


def test_second_run_reuses_the_existing_installation_without_network_access(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    first = complete(make(tmp_path))
    monkeypatch.delattr(origin, "remote_refs")
    second = make(tmp_path)
    assert second.release == first.release
    assert (second.ready, second.changes) == (True, False)
    assert second.text() == f"Kubespray v1 (tag, 111111111111) is installed in {first.release}"


def test_installed_tag_reuses_its_git_repository_unless_another_is_given(tmp_path: Path) -> None:
    first = complete(make(tmp_path, source="https://example.org/mirror.git"))
    assert make(tmp_path).origin == first.origin
    other = make(tmp_path, source="https://example.org/fork.git")
    assert other.origin.place == "https://example.org/fork.git"


def test_branch_with_a_new_commit_requires_a_new_installation(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    first = complete(make(tmp_path, "dev"))
    assert make(tmp_path, "dev").ready
    monkeypatch.setattr(origin, "remote_refs", lambda *_: {"refs/heads/dev": "e" * 40})
    second = make(tmp_path, "dev")
    assert not second.ready
    assert second.release != first.release


@pytest.mark.parametrize(
    "more", [{"ara": True}, {"python": sys.executable}, {"lock_file": __file__}], ids=str
)
def test_changing_the_ara_python_or_lock_file_option_requires_a_new_installation(
    tmp_path: Path, more: dict[str, Any]
) -> None:
    complete(make(tmp_path))
    assert not make(tmp_path, **more).ready


def test_changing_the_wheelhouse_or_proxy_option_reuses_the_installation(tmp_path: Path) -> None:
    """No reinstall is needed, because these options only change where the same packages are downloaded from."""
    complete(make(tmp_path))
    assert make(tmp_path, wheelhouse=str(tmp_path), proxy="http://p:1").ready


def test_code_change_in_this_collection_requires_a_new_installation(
    tmp_path: Path, own: Path
) -> None:
    complete(make(tmp_path))
    write(own / "tests" / "a.py", "what does not run does not count")
    assert make(tmp_path).ready
    write(own / "plugins" / "a.py", "2")
    assert not make(tmp_path).ready


def test_tag_can_be_pinned_to_its_commit(tmp_path: Path) -> None:
    made = make(tmp_path, f"v3@{'3' * 40}")
    assert (made.origin.version, made.origin.identity) == ("v3", "3" * 40)
    assert "This commit is not pinned" not in made.text()
    # Once installed, the release is reused whether or not the request pins the commit with @.
    complete(made)
    assert make(tmp_path, "v3").ready
    assert make(tmp_path, f"v3@{'3' * 40}").ready


@pytest.mark.parametrize("is_here", [False, True])
def test_tag_that_differs_from_the_pinned_commit_is_rejected(tmp_path: Path, is_here: bool) -> None:
    if is_here:
        complete(make(tmp_path, "v3"))
    with pytest.raises(plan.PlanError) as caught:
        make(tmp_path, f"v3@{'4' * 40}")
    assert list(caught.value.mistakes) == [
        f"kubespray_version: the tag v3 of {collection.SOURCE} points to commit {'3' * 40}, not {'4' * 40}. The tag "
        "was moved, or this is the wrong repository. Review the difference before you accept it: "
        f"kubespray_version=v3@{'3' * 40}."
    ]


def test_moved_tag_is_installed_again_if_its_new_commit_is_pinned(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    complete(make(tmp_path, "v3"))
    monkeypatch.setattr(origin, "remote_refs", lambda *_: {"refs/tags/v3": "4" * 40})
    made = make(tmp_path, f"v3@{'4' * 40}")
    assert (made.ready, made.origin.identity) == (False, "4" * 40)
    # With both commits of the tag installed, the commit after the @ selects which one is used.
    complete(made)
    monkeypatch.delattr(origin, "remote_refs")
    for commit in ("3" * 40, "4" * 40):
        assert make(tmp_path, f"v3@{commit}").origin.identity == commit


def test_upgrade_retains_the_previous_installation_and_removes_older_ones(tmp_path: Path) -> None:
    one = complete(make(tmp_path, "v1"))
    two = complete(make(tmp_path, "v2"))
    three = make(tmp_path, "v3")
    assert (three.current, three.obsolete) == (two.release, [one.release])
    assert three.text().splitlines() == [
        f"Kubespray v3 (tag, 333333333333) from {collection.SOURCE} will be installed in {three.release}",
        f"v3 is at commit {'3' * 40}, which is pinned from now on. Compare it with a trusted source",
        "Python packages are pinned by version only; set controller_lock_file to verify their hashes",
        f"It replaces {two.release}, which is kept for rollback",
        f"Older installation to remove: {one.release}",
    ]
    assert three.diff()["before"] == (
        f"{one.release.name}\n{two.release.name}\ncurrent -> {two.release.name}\n"
    )
    assert three.diff()["after"] == (
        f"{two.release.name}\n{three.release.name}\ncurrent -> {three.release.name}\n"
    )


def test_switching_back_to_the_previous_kubespray_version_reuses_its_installation(
    tmp_path: Path,
) -> None:
    one = complete(make(tmp_path, "v1"))
    two = complete(make(tmp_path, "v2"))
    back = make(tmp_path, "v1")
    assert (back.ready, back.changes, back.obsolete) == (True, True, [])
    assert back.current == two.release
    use(back)
    assert not make(tmp_path, "v1").changes
    assert make(tmp_path, "v1").release == one.release


def test_installation_that_ansible_is_running_from_is_not_removed(tmp_path: Path) -> None:
    one = complete(make(tmp_path, "v1"))
    complete(make(tmp_path, "v2"))
    assert make(tmp_path, "v3", running=one.release / "venv").obsolete == []


def test_incomplete_installation_is_reported_and_replaced(tmp_path: Path) -> None:
    one = complete(make(tmp_path, "v1"))
    interrupted = make(tmp_path, "v2")
    interrupted.release.mkdir()
    again = make(tmp_path, "v2")
    assert (again.half_made, again.release) == ([interrupted.release], interrupted.release)
    assert again.obsolete == []
    assert again.current == one.release
    assert f"Incomplete installation to remove: {interrupted.release}" in again.text()


def test_installation_in_a_copied_cluster_directory_is_treated_as_incomplete(
    tmp_path: Path,
) -> None:
    """A copied installation cannot be reused, because a venv works only at the path where it was created."""
    one = complete(make(tmp_path / "prod"))
    shutil.copytree(tmp_path / "prod", tmp_path / "staging", symlinks=True)
    made = make(tmp_path / "staging")
    copied = made.release.parent / one.release.name
    assert (made.ready, made.current, made.half_made) == (False, None, [copied])
    assert "which is kept for rollback" not in made.text()


def test_damaged_installation_is_reinstalled_under_a_new_name(tmp_path: Path) -> None:
    damaged = complete(make(tmp_path, "v1"))
    (damaged.release / "venv" / "bin" / "python").unlink()
    again = make(tmp_path, "v1")
    assert not again.ready
    assert again.release.name == f"{damaged.release.name}.2"
    assert again.current == damaged.release


def test_existing_installation_is_found_through_a_symlinked_cluster_directory(
    tmp_path: Path,
) -> None:
    complete(make(tmp_path / "prod"))
    (tmp_path / "link").symlink_to(tmp_path / "prod")
    through = make(tmp_path / "link")
    assert (through.ready, through.changes) == (True, False)


def test_all_errors_are_reported_together_without_passwords(tmp_path: Path, own: Path) -> None:
    said = mistakes(
        Wanted(
            directory=str(own / "prod"),
            version="a b",
            source="https://me:secret@example.org/k.git",
            python="/no/python",
            lock_file=str(tmp_path / "lock.txt"),
            wheelhouse=str(tmp_path / "wheels"),
            proxy="http://me:secret@proxy",
        )
    )
    assert [text.split(" ")[0].rstrip(":") for text in said] == [
        "controller_proxy",
        "controller_lock_file",
        "controller_wheelhouse",
        "controller_python",
        "k8n_dir",
        "kubespray_version",
        "k8n_kubespray_source",
    ]
    assert f"controller_lock_file: {tmp_path}/lock.txt is not a file." in said
    assert f"controller_wheelhouse: {tmp_path}/wheels is not a directory." in said
    assert "controller_python: /no/python is not a working Python 3." in said
    assert (
        f"k8n_dir is {own}/prod, inside the collection {own} that would be copied into it. "
        "Choose a directory outside that path."
    ) in said
    assert "secret" not in "".join(said)


def test_empty_k8n_dir_is_rejected() -> None:
    assert mistakes(Wanted("", "v1")) == [
        "No cluster directory was specified. Add: -e k8n_dir=NAME"
    ]


def test_invalid_proxy_is_rejected_before_querying_the_repository(tmp_path: Path) -> None:
    assert mistakes(Wanted(str(tmp_path), "v9", proxy="p")) == [
        "controller_proxy is not of the form http://[USER:PASSWORD@]HOST:PORT."
    ]


def test_k8n_dir_below_a_regular_file_or_containing_a_colon_is_rejected(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("")
    assert mistakes(Wanted(str(tmp_path / "file" / "prod"), "v1")) == [
        f"k8n_dir is {tmp_path}/file/prod, but {tmp_path}/file is not a directory."
    ]
    # Avoid tmp_path, which may be long enough to be truncated in the message.
    assert mistakes(Wanted("/srv/a:b", "v1")) == [
        "k8n_dir is '/srv/a:b'; the path must not contain colons or non-printable characters."
    ]


def test_unwritable_directory_is_rejected(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """os.access is mocked because the tests run as root, which can write everywhere."""
    monkeypatch.setattr(os, "access", lambda path, mode: False)
    assert mistakes(Wanted(str(tmp_path / "prod"), "v1")) == [
        f"k8n_dir is {tmp_path}/prod, and you cannot write to {tmp_path}."
    ]


def test_os_error_is_reported_as_a_plain_message(tmp_path: Path) -> None:
    path = tmp_path / ("a" * 300)
    assert mistakes(Wanted(str(path), "v1")) == [f"{path}: File name too long."]


def test_k8n_dir_inside_the_collection_is_allowed_under_a_build_ignore_path(own: Path) -> None:
    assert make(own / ".cache" / "prod").release.is_relative_to(own)


def test_directory_inside_the_kubespray_checkout_is_rejected(tmp_path: Path) -> None:
    checkout = tmp_path / "kubespray"
    kubespray_files(checkout)
    write(checkout / "galaxy.yml", "version: 9.9.9")
    assert make(tmp_path / "prod", str(checkout)).origin.version == "9.9.9"
    (tmp_path / "link").symlink_to(checkout)
    assert len(mistakes(Wanted(str(tmp_path / "link" / "prod"), str(checkout)))) == 1
    assert mistakes(Wanted(str(checkout / "prod"), str(checkout))) == [
        f"k8n_dir is {checkout}/prod, inside the checkout {checkout} that would be copied into it. "
        "Choose a directory outside that path."
    ]


def test_installation_plan_is_json_serialisable_for_use_as_ansible_facts(tmp_path: Path) -> None:
    facts = make(tmp_path).facts()
    assert json.loads(json.dumps(facts)) == facts


def test_installation_in_progress_in_another_run_is_not_removed_or_reused(tmp_path: Path) -> None:
    made = make(tmp_path)
    made.release.mkdir(parents=True)
    (made.release / folders.MARK).write_text(folders.run(os.getpid()))

    other = make(tmp_path)

    assert other.half_made == []
    assert other.release.name == f"{made.release.name}.2"
    (made.release / folders.MARK).write_text("1 1")
    assert make(tmp_path).half_made == [made.release]


@pytest.mark.parametrize("given", ["/", "//", "/./", "/tmp/.."])
def test_root_directory_is_rejected_before_any_network_access(
    given: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def asked(*_arguments: object) -> dict[str, str]:
        raise AssertionError("the network was asked")

    monkeypatch.setattr(origin, "remote_refs", asked)

    assert mistakes(Wanted(given, "v1")) == [
        f"k8n_dir is {given!r}, which is the root directory; a shell variable in the path was probably empty. "
        "Specify a subdirectory, such as /srv/prod."
    ]


def test_world_writable_parent_directory_is_rejected(tmp_path: Path) -> None:
    (tmp_path / "open").mkdir()
    (tmp_path / "open").chmod(0o777)

    assert mistakes(Wanted(str(tmp_path / "open" / "prod"), "v1")) == [
        f"k8n_dir: all users may write to {tmp_path}/open: its mode is 0777, so the files in it can be replaced."
        f"\nRun on the control node:\n  chmod o-w {tmp_path}/open"
    ]


def test_pinned_commit_of_a_branch_is_reused_without_network_access(tmp_path, monkeypatch):
    first = complete(make(tmp_path, "dev"))
    monkeypatch.delattr(origin, "remote_refs")
    assert make(tmp_path, f"dev@{'d' * 40}").release == first.release


@pytest.mark.parametrize(
    ("core", "more", "is_ready"),
    [
        ("2.18.19", {}, True),
        ("2.18.20", {}, False),
        ("2.17.14", {}, True),
        ("2.18.20", {"wheelhouse": "/"}, True),
    ],
)
def test_pinned_ansible_core_counts_if_the_release_supports_it(tmp_path, core, more, is_ready):
    complete(make(tmp_path))
    assert make(tmp_path, ansible_core=core, **more).ready is is_ready
