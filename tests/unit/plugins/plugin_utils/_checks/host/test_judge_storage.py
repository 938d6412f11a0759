# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Fix, block, on_host, warn
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import storage
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host, Judged

DIRECTORIES = {
    "etcd": "/var/lib/etcd",
    "etcd_ssl": "/etc/ssl/etcd/ssl",
    "containerd": "/var/lib/containerd",
    "kubelet": "/var/lib/kubelet",
    "releases": "/tmp/releases",
    "bin": "/usr/local/bin",
    "config": "/etc/kubernetes",
}
ALL = frozenset({"kube_control_plane", "kube_node", "etcd"})
# The mounts of a sample host, which has a separate disk for etcd and /tmp on tmpfs.
ROOT = {
    "type": "ext4",
    "read_only": False,
    "noexec": False,
    "free_mb": 20000,
    "size_mb": 40000,
    "inodes": 1000,
    "inodes_free": 900,
}
MOUNTS = {
    "/": ROOT,
    "/tmp": {**ROOT, "type": "tmpfs", "noexec": True, "free_mb": 900},
    "/var/lib/etcd": {**ROOT, "free_mb": 8000},
}


def host(groups=ALL, settings=None, thresholds=None):
    return Host(
        "n1",
        frozenset(groups),
        settings={"directories": DIRECTORIES} if settings is None else settings,
        thresholds={**storage.THRESHOLDS, **(thresholds or {})},
    )


HOME = "/home/server"
REMOTE_TMP = {
    **{"path": f"{HOME}/.ansible/tmp", "above": HOME},
    **{"writable": True, "login": "server"},
}


def judged(changes=None, on=None, immutable=False, home="/", **remote_tmp):
    """Return the findings after applying `changes` to the mounts. `home` is the mount of Ansible's remote_tmp."""
    on = on or host()
    mounts = {point: {**mount, **(changes or {}).get(point, {})} for point, mount in MOUNTS.items()}
    places = {}
    for name, path in storage.wants(on)["directories"].items():
        point = max((each for each in mounts if path.startswith(each)), key=len)
        places[name] = {"path": path, "mount": point}
    places["remote_tmp"] = {"path": REMOTE_TMP["path"], "mount": home}
    mounts.setdefault(home, {**ROOT, **(changes or {}).get(home, {})})
    found = {"immutable": immutable, "places": places, "mounts": mounts, "root": True}
    found["remote_tmp"] = {**REMOTE_TMP, **remote_tmp}
    result = Judged()
    result.add(storage.CHECKS, storage.judge(found, on))
    return result


def test_checked_directories_depend_on_groups_and_settings():
    always = {"root": "/", "etc": "/etc", "var": "/var", "tmp": "/tmp"}

    assert storage.wants(host())["directories"] == {**always, **DIRECTORIES, "cni": "/opt/cni/bin"}
    assert storage.wants(host({"kube_node"}))["directories"] == {
        **always,
        **{name: path for name, path in DIRECTORIES.items() if not name.startswith("etcd")},
        "cni": "/opt/cni/bin",
    }
    assert storage.wants(host({"etcd"}))["directories"] == {
        **always,
        **{
            name: path
            for name, path in DIRECTORIES.items()
            if name not in ("kubelet", "containerd")
        },
    }
    assert storage.wants(host(settings={}))["directories"] == always
    assert storage.wants(host(settings={"directories": {"etcd": None}}))["directories"] == {
        **always,
        "cni": "/opt/cni/bin",
    }


@pytest.mark.parametrize("on", [host(), host(settings={}), host({"kube_node"})])
def test_healthy_host_passes(on):
    """A noexec /tmp is fine, because Kubespray executes nothing there."""
    result = judged(on=on)

    assert result.passed == [check.id for check in storage.CHECKS]


def test_low_disk_space_warns():
    result = judged({"/": {"free_mb": 5120}})

    assert result.problems == [
        warn(
            "disk_space_low",
            "Only 5.0 GiB is free on / for /var/lib/containerd (expected: at least 10 GiB).",
            "Free disk space in / or add a larger disk, or lower the threshold in k8n_thresholds if this cluster "
            "needs less.",
        )
    ]
    # An etcd-only host runs no containers, so 5 GiB is enough.
    assert judged({"/": {"free_mb": 5120}}, host({"etcd"})).problems == []


def test_very_low_disk_space_on_two_mounts_is_one_blocking_finding():
    result = judged({"/tmp": {"free_mb": 512}, "/var/lib/etcd": {"free_mb": 100}})

    assert result.problems == [
        block(
            "disk_space_low",
            "Only 0.1 GiB is free on /var/lib/etcd for /var/lib/etcd (expected: at least 4 GiB); 0.5 GiB is free on "
            "/tmp for /tmp/releases (expected: at least 0.75 GiB).",
            "Free disk space in /var/lib/etcd, /tmp or add a larger disk, or lower the threshold in k8n_thresholds "
            "if this cluster needs less.",
        )
    ]


def test_custom_disk_space_and_inode_thresholds_replace_the_defaults():
    on = host(thresholds={"containerd_free_gib": 4.0, "inodes_free_percent": 95.0})

    assert [problem["id"] for problem in judged({"/": {"free_mb": 5120}}, on).problems] == [
        "inodes_low"
    ]


def test_few_free_inodes_warn():
    result = judged({"/": {"inodes_free": 50}, "/tmp": {"inodes": None, "inodes_free": None}})

    assert result.problems == [
        warn(
            "inodes_low",
            "Only 5.0 % of the inodes of / are free (expected: at least 6 %). Without free inodes no file can be "
            "created.",
            Fix(
                "Find the directories with the most files, and delete what is not needed.",
                [on_host("du --inodes -x -d 2 /", purpose="To find the cause")],
            ),
        )
    ]


def test_read_only_mount_blocks():
    result = judged({"/": {"read_only": True}}, host(settings={}))

    assert result.problems == [
        block(
            "mount_read_only",
            "/ (with /etc, /var, /home/server/.ansible/tmp) is mounted read-only, but Kubespray needs write access.",
            Fix(
                "Check the kernel log for disk errors, then remount read-write.",
                [
                    on_host("dmesg", purpose="To find the cause"),
                    on_host("mount -o remount,rw /", purpose="Then"),
                ],
            ),
        )
    ]


def test_full_or_read_only_filesystem_under_ansible_remote_tmp_is_reported():
    assert judged({"/home": {"free_mb": 0}}, home="/home").problems == [
        block(
            "disk_space_low",
            "Only 0.0 GiB is free on /home for /home/server/.ansible/tmp (expected: at least 0.1 GiB).",
            "Free disk space in /home or add a larger disk, or lower the threshold in k8n_thresholds if this cluster "
            "needs less.",
        )
    ]
    assert [
        problem["id"] for problem in judged({"/home": {"inodes_free": 0}}, home="/home").problems
    ] == ["inodes_low"]
    assert [
        problem["id"]
        for problem in judged({"/home": {"read_only": True}}, home="/home", writable=False).problems
    ] == ["mount_read_only"]


def test_unwritable_remote_tmp_blocks():
    assert judged(writable=False, above=f"{HOME}/.an sible").problems == [
        block(
            "login_tmp_not_writable",
            "The SSH user server cannot write to /home/server/.an sible, where Ansible stores temporary files "
            "(/home/server/.ansible/tmp): each task that copies a file fails.",
            Fix(
                "Make the user the owner of that directory, or set ansible_remote_tmp to a writable directory.",
                [on_host("chown server '/home/server/.an sible'")],
            ),
        )
    ]


def test_raising_free_block_percent_makes_low_disk_space_block():
    on = host(thresholds={"free_block_percent": 60.0})

    assert [problem["severity"] for problem in judged({"/": {"free_mb": 5120}}, on).problems] == [
        "block"
    ]


def test_read_only_root_of_an_immutable_os_passes():
    on = host(settings={"directories": {"bin": "/usr/local/bin"}})
    found = {
        "immutable": True,
        "places": {
            "root": {"path": "/", "mount": "/"},
            "bin": {"path": "/usr/local/bin", "mount": "/"},
            "etc": {"path": "/etc", "mount": "/tmp"},
            "remote_tmp": {"path": REMOTE_TMP["path"], "mount": "/tmp"},
        },
        # A read-only root with no free space is how Fedora CoreOS reports its composefs root.
        "mounts": {
            **MOUNTS,
            "/": {**ROOT, "type": "overlay", "read_only": True, "free_mb": 0, "size_mb": 6},
        },
        "remote_tmp": REMOTE_TMP,
    }

    assert list(storage.judge(found, on)) == []


def test_fix_commands_include_every_mount_that_is_read_only_noexec_or_low_on_inodes():
    result = judged({
        "/": {"read_only": True, "noexec": True, "inodes_free": 1},
        "/tmp": {"read_only": True, "inodes_free": 1},
    })  # fmt: skip

    assert {problem["id"]: problem["fix"] for problem in result.problems} == {
        "inodes_low": (
            "Find the directories with the most files, and delete what is not needed.\n"
            "To find the cause, run on this host as root:\n"
            "  du --inodes -x -d 2 / /tmp"
        ),
        "mount_read_only": (
            "Check the kernel log for disk errors, then remount read-write.\n"
            "To find the cause, run on this host as root:\n"
            "  dmesg\n"
            "Then run on this host as root:\n"
            "  mount -o remount,rw / && mount -o remount,rw /tmp"
        ),
        "mount_noexec": Fix(
            "Remove noexec from the entry in /etc/fstab.",
            [on_host("mount -o remount,exec /", purpose="Then")],
        ),
    }


def test_noexec_mount_blocks():
    result = judged({"/": {"noexec": True}})

    assert result.problems == [
        block(
            "mount_noexec",
            "/ (with /var/lib/containerd, /var/lib/kubelet, /usr/local/bin, /opt/cni/bin) is mounted noexec, so the "
            "cluster's binaries cannot run.",
            Fix(
                "Remove noexec from the entry in /etc/fstab.",
                [on_host("mount -o remount,exec /", purpose="Then")],
            ),
        )
    ]


def test_checks_are_unknown_without_mount_data():
    nothing = dict.fromkeys(ROOT)
    found = {
        "immutable": False,
        "places": {"root": {"path": "/", "mount": "?"}},
        "mounts": {"?": nothing},
        "remote_tmp": None,
    }
    result = Judged()

    result.add(storage.CHECKS, storage.judge(found, host()))

    assert result.unknown == [
        (check.id, "The host did not report this information.") for check in storage.CHECKS
    ]
