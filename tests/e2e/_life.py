# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run the stages of a life cycle test in order on one cluster, or run one stage from a saved checkpoint."""

from __future__ import annotations

import hashlib
import os
import shutil
import time
from collections.abc import Callable
from contextlib import ExitStack, contextmanager
from typing import NamedTuple

import _application
import _invariants
import _lab
import _place
from _kubernetes import wait_for_restart


class Stage(NamedTuple):
    """One stage of a life cycle test. `run` is a function that takes the cluster.

    If `checkpoint` is true, the hosts' disks are saved after the stage; a stage may depend only on earlier stages of
    that kind. If `branch` is true, the stage's changes are discarded, and the next stage starts from the last
    checkpoint.
    """

    run: Callable
    checkpoint: bool = False
    branch: bool = False

    @property
    def name(self):
        return self.run.__name__


class Life:
    """Runs stages on a cluster, with checkpoints. The first stage deploys the cluster."""

    def __init__(self, cluster, stages, say):
        self.cluster, self._stages, self._say = cluster, stages, say
        self.servers = ExitStack()
        self._root = _place.cache() / "checkpoints" / cluster.name
        # Include the ID of the host image in the checkpoint key, because a rebuilt image keeps its name but invalidates
        # older checkpoints.
        image = _lab.podman("images", "-q", _lab.ensure_image("trixie"))
        inputs = [cluster.place.group_vars(cluster.gateway), image]
        self._key = hashlib.sha256(repr(inputs).encode()).hexdigest()[:12]
        # The last stage that the running cluster has completed, or None if its state is unknown.
        self._position = None

    def run(self, stage):
        if stage == self._stages[0]:
            self._install()
        else:
            self.go_to(self._stages[self._stages.index(stage) - 1])
            self.checked(stage.run)
        if stage.checkpoint:
            self.cluster.lab("save", str(self._checkpoint(stage)))
        self._position = None if stage.branch else stage

    def leave(self):
        """Return the cluster for a change outside any stage, so that the next stage starts from a checkpoint."""
        self._position = None
        return self.cluster

    def checked(self, action):
        """Run `action` on the cluster, and assert that it violates no invariant."""
        with _invariants.violations(self.leave()) as found:
            action(self.cluster)
        assert not found, "\n".join(f"{name}: {why}" for name, why in found.items())

    def go_to(self, last):
        """Prepare the cluster for the stage that follows `last`.

        Keep the running cluster if it is already at that point. Otherwise restore the latest checkpoint at or before
        `last`.
        """
        for stage in reversed(self._stages[: self._stages.index(last) + 1]):
            if stage == self._position:
                return
            if self._checkpoint(stage).is_dir():
                self._restore(stage)
                return
            if stage.checkpoint:
                self.run(stage)
                return

    def _checkpoint(self, stage):
        return self._root / f"{stage.name}-{self._key}"

    def _boot(self, how):
        self._position = None
        self.servers.close()
        how()
        self.servers.enter_context(self.cluster.place.serve(self.cluster.gateway))

    def _install(self):
        shutil.rmtree(self._root, ignore_errors=True)
        self._boot(self.cluster.create)
        self._stages[0].run(self.cluster)
        _application.install(self.cluster)
        _invariants.remember(self.cluster)
        self.checked(lambda _cluster: None)

    def _restore(self, stage):
        began = time.time()
        self._boot(lambda: self.cluster.lab("restore", str(self._checkpoint(stage))))
        self.cluster.resume()
        wait_for_restart(self.cluster, self.cluster.hosts, began)
        self._say(f"restored the checkpoint after {stage.name} in {time.time() - began:.0f} s")
        self._position = stage


@contextmanager
def living(cluster, stages, say):
    """Yield a Life that runs `stages` on the cluster. Then shut down the hosts, unless K8N_E2E_KEEP is set."""
    life = Life(cluster, stages, say)
    try:
        with life.servers:
            yield life
    finally:
        if not os.environ.get("K8N_E2E_KEEP"):
            cluster.lab("down")
