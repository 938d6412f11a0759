# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Recover this host's etcd member: start a new cluster from its data or a snapshot, or rejoin without data.

Nothing is deleted: the old data stays in the data directory as member.before-TIME. Source:
https://etcd.io/docs/v3.6/op-guide/recovery/ and runtime-configuration/.
"""

from __future__ import annotations

import shutil
import time
from functools import partial
from pathlib import Path
from typing import Any, Callable, Mapping, Sequence

from .._host.files import assignments, text
from . import archive, etcd
from .ask import AskError, ask, failure, output
from .etcd_process import RecoveryError, Service, StaticPod
from .waiting import wait_until_ok

_ASK_SECONDS = 10.0
# Revision bump that forces clients that saw a later revision to list again. The value is from etcd's recovery guide.
_BUMP = 1_000_000_000
# The restored cluster's revision is the Unix time multiplied by this rate, which is faster than any cluster writes.
# With a fixed bump, restoring a snapshot twice would repeat revisions, and watches would miss changes. _BUMP is used
# only if the data's revision is already higher.
_REVISIONS_PER_SECOND = 10_000
# The disk space that etcd preallocates for its write-ahead log: two segments of 64 MiB.
WAL_BYTES = 128 * 2**20
_NEEDED = (
    "ETCD_NAME", "ETCD_INITIAL_ADVERTISE_PEER_URLS", "ETCD_INITIAL_CLUSTER", "ETCDCTL_CACERT", "ETCDCTL_CERT",
)  # fmt: skip


def free_bytes(directory: Path) -> int:
    """Return the free disk space for a directory, which need not exist yet."""
    existing = next(each for each in (directory, *directory.parents) if each.exists())
    return shutil.disk_usage(str(existing)).free


def check_space(directory: Path, size: int) -> None:
    """Raise RecoveryError unless `directory` has space for `size` bytes plus etcd's write-ahead log."""
    free, required = free_bytes(directory), size + WAL_BYTES
    if free < required:
        raise RecoveryError(
            f"{directory} has {free >> 20} MiB free, but the restore needs {required >> 20} MiB. Free disk space there"
        )


class Member:
    """The etcd member that Kubespray or kubeadm installed on this host. Methods raise RecoveryError and OSError.

    `timeout` is in seconds per wait. `peers` are the peer URLs of other members, which kubeadm's manifest does not
    list.
    """

    def __init__(self, places: etcd.Places, timeout: float, peers: Sequence[str] = ()) -> None:
        bin_dir = Path(places.etcdctl).parent
        self._bin, self._timeout, self._peers = bin_dir, timeout, peers
        service = assignments(text(places.env) or "")
        self._env = service or etcd.pod_settings(places)
        self._process = Service(timeout) if service else StaticPod(places, timeout)
        where = f"{places.env} or {places.manifest}"
        missing = [f"{name} in {where}" for name in _NEEDED if not self._env.get(name)]
        programs = (Path(bin_dir, name) for name in ("etcdctl", "etcdutl"))
        missing += (str(program) for program in programs if not program.exists())
        if missing:
            raise RecoveryError(
                f"Kubespray has not installed etcd on this host: cannot find {missing[0]}"
            )
        self._name = self._env["ETCD_NAME"]
        self._url = self._env["ETCD_INITIAL_ADVERTISE_PEER_URLS"]
        self._data = etcd.data_dir(self._env)
        self._cas = {
            archive.ETCD: Path(self._env["ETCDCTL_CACERT"]),
            archive.KUBERNETES: places.kubernetes_ca,
        }

    def check(self, fingerprints: Mapping[str, object] | None, size: int | None) -> str:
        """Check that a restore can proceed, and return this member's peer URL.

        Raises RecoveryError if the snapshot's CA `fingerprints` belong to another cluster, or if the disk has no space
        for `size` bytes.
        """
        try:
            if fingerprints is not None:
                archive.check_cluster(fingerprints, self._cas)
        except archive.ArchiveError as exc:
            raise RecoveryError(f"the snapshot {exc}. Use a snapshot of this cluster") from exc
        database = etcd.database(self._env)
        if size is None:
            size = database.stat().st_size if database.exists() else 0
        check_space(self._data, size)
        return self._url

    def stop(self) -> bool:
        """Stop the member. Return True if it was running or starting."""
        return self._process.stop()

    def revision(self) -> int:
        """Return the latest revision in the stopped member's data, or 0 if it has no data."""
        database = etcd.database(self._env)
        if etcd.is_empty(database):
            return 0
        return self._revision(
            str(database), f"To continue without it, move {self._data}/member elsewhere"
        )

    def _revision(self, database: str, fix: str) -> int:
        argv = [f"{self._bin}/etcdutl", "--write-out=json", "snapshot", "status", database]
        try:
            return int(ask(argv, self._timeout)["revision"])
        except (AskError, KeyError, TypeError, ValueError) as exc:
            raise RecoveryError(f"{database} cannot be read ({exc}). {fix}") from exc

    def empty(self) -> bool:
        """Stop the member and move its data aside, so that it cannot resume the old cluster.

        Return whether it had data.
        """
        self.stop()
        self._check_alone()
        return self._put_aside()

    def restore(self, snapshot: str | None) -> None:
        """Start a single-member cluster from this member's data, or from an archive of k8n.cluster.snapshot."""
        self.stop()
        self._check_alone()
        # Work on the same file system, so that the result can be renamed into place.
        work = self._data / "k8n-restore"
        shutil.rmtree(str(work), ignore_errors=True)
        self._data.mkdir(mode=0o700, parents=True, exist_ok=True)
        work.mkdir(mode=0o700)
        try:
            source = (
                [self._unpacked(snapshot, work)]
                if snapshot
                # Unlike a snapshot, a database file has no trailing hash.
                else [str(etcd.database(self._env)), "--skip-hash-check"]
            )
            floor = int(time.time()) * _REVISIONS_PER_SECOND
            bump = floor - self._revision(source[0], "Restore from another snapshot")
            argv = [
                f"{self._bin}/etcdutl", "snapshot", "restore", *source, f"--data-dir={work}/new",
                f"--name={self._name}", f"--initial-cluster={self._name}={self._url}",
                f"--initial-advertise-peer-urls={self._url}",
                f"--bump-revision={bump if bump > 0 else _BUMP}", "--mark-compacted",
                # A new token gives a new cluster ID, so old members that come back are rejected.
                f"--initial-cluster-token=k8n-{_now()}",
            ]  # fmt: skip
            output(argv, self._timeout, "etcdutl", RecoveryError)
            self._put_aside()
            (work / "new" / "member").rename(self._data / "member")
        finally:
            shutil.rmtree(str(work), ignore_errors=True)
        self._process.start()
        self._clear_alarms()

    def _clear_alarms(self) -> None:
        """Clear etcd's alarms, which are stored in the database and would keep the new cluster read-only."""
        if not self._locally("alarm", "list").get("alarms"):
            return
        # The NOSPACE alarm comes back at once unless the file shrinks. A failure of compact is ignored: the restore may
        # already have compacted.
        revision = self._locally("endpoint", "status")[0]["Status"]["header"]["revision"]
        failure([*self._local_etcdctl(), "compact", "--physical", str(revision)], self._timeout)
        for words in (["defrag"], ["alarm", "disarm"]):
            output([*self._local_etcdctl(), *words], self._timeout, "etcdctl", RecoveryError)

    def _local_etcdctl(self) -> list[str]:
        return [
            f"{self._bin}/etcdctl",
            *(etcd.login(self._env, "") or ()),
            f"--command-timeout={self._timeout:.0f}s",
        ]

    def _locally(self, *words: str) -> Any:
        try:
            return ask([*self._local_etcdctl(), "--write-out=json", *words], self._timeout)
        except AskError as exc:
            raise RecoveryError(f"'etcdctl {' '.join(words)}' failed: {exc}") from exc

    def prune(self, readmit: bool) -> None:
        """Remove from the cluster the members that do not respond, except this one and those in `peers`.

        If `readmit` is true, also re-add the one other member that ETCD_INITIAL_CLUSTER lists, so that it can join when
        it first starts.
        """
        kept = {self._url, *self._peers}
        self._until(lambda: self._remove_dead(kept))
        initial = (each.partition("=") for each in self._env["ETCD_INITIAL_CLUSTER"].split(","))
        missing = [(name, url) for name, _equals, url in initial if url not in kept]
        if readmit and len(missing) != 1:
            raise RecoveryError(
                f"ETCD_INITIAL_CLUSTER has {len(missing)} members without data; expected one"
            )
        for name, url in missing if readmit else ():
            self._until(partial(self._locally, "member", "add", name, f"--peer-urls={url}"))

        # Make etcd write an entry every 10 s for 15 minutes, by granting leases that expire one after another. A new
        # etcd 3.6 member that receives the leader's snapshot fails to start with "too many requests" until it applies
        # one more entry, and no API server is running yet to write one.
        for seconds in range(10, 900, 10):
            self._locally("lease", "grant", str(seconds))

    def _remove_dead(self, kept: set[str]) -> None:
        health = etcd.health(
            self._locally("endpoint", "health", "--cluster", "--command-timeout=4s")
        )
        alive = {each["url"] for each in health if each["error"] is None}
        for member in etcd.members(self._locally("member", "list")):
            if {*kept, *alive}.isdisjoint(member["urls"]):
                self._locally("member", "remove", member["id"])

    def leave(self) -> bool:
        """Stop the member and remove it from the cluster.

        A member that has lost its Raft state must not vote again under its old ID.
        """
        changed = self.stop()
        if own := self._own():
            self._until(lambda: self._own() and self._tell("member", "remove", own["id"]))
        return self._put_aside() or changed or bool(own)

    def join(self) -> bool:
        """Join the cluster as a learner, so that quorum is unaffected until the member has caught up."""
        own = self._own()
        if own and not own["learner"]:
            return False
        add = ["member", "add", self._name, "--learner", f"--peer-urls={self._url}"]
        # Retry, because etcd rejects a membership change until all members have been connected for five seconds.
        self._until(lambda: self._own() or self._tell(*add))
        # Build the --initial-cluster list. etcd requires exactly the peer URLs of the current members but ignores their
        # names, so the other members are named by their IDs.
        peers = [
            f"{self._name if self._url in each['urls'] else each['id']}={each['urls'][0]}"
            for each in self._members()
        ]
        self._process.join_cluster(peers)
        self._until(self._promote)
        return True

    def _promote(self) -> None:
        own = self._own()
        if own is None:
            raise RecoveryError("the member was removed from etcd while it was joining")
        if own["learner"]:
            self._tell("member", "promote", own["id"])

    def _check_alone(self) -> None:
        """Fail if another member of the old etcd cluster still runs.

        The old and the restored cluster would each receive part of the API servers' writes.
        """
        if not self._others():
            return
        try:
            said = ask([*self._etcdctl(), "endpoint", "status"], self._timeout)
        except AskError:
            return
        raise RecoveryError(
            f"an old etcd member is still running at {said[0]['Endpoint']}. Add its host back to the inventory, or "
            "shut the host down"
        )

    def _unpacked(self, snapshot: str, folder: Path) -> str:
        """Extract the snapshot's database and return its path.

        The CA is checked because snapshots survive a reset, and may belong to an earlier cluster.
        """
        path = folder / archive.DATABASE
        try:
            with path.open("wb") as file:
                archive.check_cluster(archive.read(Path(snapshot), file).ca_keys, self._cas)
        except archive.ArchiveError as exc:
            raise RecoveryError(f"the snapshot {exc}") from exc
        return str(path)

    def _put_aside(self) -> bool:
        folder = self._data / "member"
        if not folder.exists():
            return False
        folder.rename(self._data / f"member.before-{_now()}")
        return True

    def _others(self) -> list[str]:
        """Return the client URLs of the other members. The port is always 2379: Kubespray has no variable for it."""
        listed = (each.partition("=")[2] for each in self._env["ETCD_INITIAL_CLUSTER"].split(","))
        urls = dict.fromkeys([*listed, *self._peers])
        return [f"{url.rpartition(':')[0]}:2379" for url in urls if url != self._url]

    def _etcdctl(self) -> list[str]:
        tls = etcd.login({**self._env, "ETCDCTL_ENDPOINTS": ",".join(self._others())}, "")
        return [f"{self._bin}/etcdctl", *(tls or ()), "--write-out=json"]

    def _tell(self, *words: str) -> str:
        name = f"'etcdctl {' '.join(words)}'"
        return output([*self._etcdctl(), *words], _ASK_SECONDS, name, RecoveryError)

    def _members(self) -> list[dict[str, Any]]:
        """List the members with retries, because the request fails during a leader election or a disk stall."""
        members: list[dict[str, Any]] = []
        self._until(lambda: members.extend(self._list_members()))
        return members

    def _list_members(self) -> list[dict[str, Any]]:
        try:
            return etcd.members(ask([*self._etcdctl(), "member", "list"], _ASK_SECONDS))
        except (AskError, AttributeError, KeyError, TypeError, ValueError) as exc:
            raise RecoveryError(f"the other etcd members do not respond: {exc}") from exc

    def _own(self) -> dict[str, Any] | None:
        return next((each for each in self._members() if self._url in each["urls"]), None)

    def _until(self, attempt: Callable[[], object]) -> None:
        def wrong() -> str | None:
            try:
                attempt()
            except RecoveryError as exc:
                return str(exc)
            return None

        wait_until_ok(wrong, self._timeout, RecoveryError)


def _now() -> str:
    return time.strftime("%Y-%m-%dT%H-%M-%SZ", time.gmtime())
