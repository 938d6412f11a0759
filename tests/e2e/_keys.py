# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that a recovery loses no etcd keys."""

from __future__ import annotations

import uuid
from collections.abc import Iterator
from contextlib import contextmanager

from _cluster import ETCDCTL, Cluster
from _kubernetes import kubectl

# Prefixes of etcd keys that expire on their own, and so do not count as lost.
_EXPIRING = (
    "/registry/events/",
    "/registry/masterleases/",
    "/registry/certificatesigningrequests/",
)


def _keys(cluster: Cluster, host: str, passing: tuple[str, ...]) -> set[str]:
    said = cluster.said(host, f"{ETCDCTL} get '' --from-key --keys-only")
    return {key for key in said.split() if not key.startswith((*_EXPIRING, *passing))}


@contextmanager
def all_keys_kept(cluster: Cluster, host: str, *passing: str) -> Iterator[None]:
    """Assert that after the block, every etcd member has all keys that the member `host` had before it.

    Keys with one of the prefixes in `passing` are allowed to disappear.
    """
    # Write a key that no existing snapshot contains, so that a recovery from an old snapshot fails the assertion.
    name = f"written-{uuid.uuid4()}"
    kubectl(cluster, f"create configmap {name}", host)
    before = _keys(cluster, host, passing)
    yield
    for member in cluster.groups()["etcd"]:
        assert before - _keys(cluster, member, passing) == set(), member
    kubectl(cluster, f"get configmap {name}")
    print(f"All {len(before)} keys are there.")
