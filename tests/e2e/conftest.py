# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fixtures for air-gapped lab clusters. Run these tests with `make e2e`."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path

import _closed
import _default
import _passed
import _place
import _programs
import pytest
from _cluster import ROOT, LabCluster
from _release import missing
from _shared import IN_TURN

pytest.register_assert_rewrite("stages")


def pytest_addoption(parser):
    parser.addoption("--resume", action="store_true", help="skip what has passed on this source")


def pytest_configure(config):
    record = _passed.Record(
        _place.cache() / "passed.json", _passed.source_digest(ROOT), config.getoption("resume")
    )
    config.pluginmanager.register(record)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Sort the test files in IN_TURN first, so that they run consecutively and can share one cluster."""
    turns = {name: number for number, name in enumerate(IN_TURN)}
    items.sort(key=lambda item: turns.get(item.path.name, len(turns)))


@pytest.fixture(scope="session")
def kubespray() -> Path:
    """The path of the installed Kubespray. Fails instead of skipping if it is missing, since every test needs it."""
    found = _closed.installed_kubespray(os.environ["ANSIBLE_COLLECTIONS_PATH"])
    if found is None:
        pytest.fail("Kubespray is not installed; `make setup` says how it gets there.")
    return found


@pytest.fixture(scope="session")
def say(pytestconfig: pytest.Config) -> _programs.Say:
    """A function that prints a message immediately, bypassing pytest's capture."""
    capture = pytestconfig.pluginmanager.getplugin("capturemanager")

    def at_once(text: str) -> None:
        with capture.global_and_fixture_disabled():
            print(f"\ne2e: {text}", end="", flush=True)

    return at_once


@pytest.fixture(scope="session")
def place(kubespray: Path, say: _programs.Say) -> _place.Place:
    """The mirror with everything that Kubespray downloads. The first build takes 10 to 20 minutes."""
    return _place.make(say)


@pytest.fixture(scope="session")
def stack() -> Iterator[ExitStack]:
    """The ExitStack that holds the cluster shared between test files. Closing it removes that cluster."""
    with ExitStack() as opened:
        yield opened


@pytest.fixture(scope="module")
def no_cluster(stack: ExitStack) -> None:
    """Remove the cluster that earlier test files shared, because the machine can run only one cluster at a time.

    A test file that boots its own hosts must use this fixture.
    """
    stack.close()


@pytest.fixture(scope="module")
def default_cluster(no_cluster, kubespray, say):
    """A cluster deployed with the README's first command and Kubespray's default settings."""
    with _default.running(say) as cluster:
        yield cluster


@pytest.fixture(scope="session")
def closed(
    stack: ExitStack,
    kubespray: Path,
    say: _programs.Say,
    tmp_path_factory: pytest.TempPathFactory,
    request: pytest.FixtureRequest,
) -> Callable[..., LabCluster]:
    """A function that boots air-gapped hosts with a mirror, and creates their cluster directory.

    Only one cluster exists at a time. A second call with the same name returns it unchanged, unless a test has failed
    since its creation; then new hosts are booted. `release` is a Kubespray tag to use instead of the installed one.
    """
    there: LabCluster | None = None
    failed = 0

    def forget() -> None:
        nonlocal there
        there = None

    def make(name: str, addresses: list[str], release: str = "", **inventory: object) -> LabCluster:
        nonlocal there, failed
        if there and there.name == name and request.session.testsfailed == failed:
            return there
        failed = request.session.testsfailed
        stack.close()
        stack.callback(forget)
        made = LabCluster(tmp_path_factory.mktemp("e"), name, addresses)
        if not release:
            place = request.getfixturevalue("place")
            there = _closed.cluster(stack, place, kubespray, made, inventory)
        elif why := missing(release):
            # Skip, because the requested release can only be installed from Kubespray's git repository, which lacks it.
            pytest.skip(why)
        else:
            there = _closed.cluster_of(release, stack, say, kubespray, made, inventory)
        return there

    return make
