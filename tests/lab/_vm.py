# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A Debian VM with its own kernel, in qemu's software emulation.

Its tap device is in a network namespace that has no other link, so this machine's routes and firewall are not involved.
"""

from __future__ import annotations

import hashlib
import ipaddress
import os
import shutil
import signal
import time
from pathlib import Path

from _debian import sources
from _guests import make_key, write_logins
from _run import run
from _spec import HERE, STATE_ROOT, Guest, Lab, LabError

GUEST = Guest("vm1", ipaddress.IPv4Address("10.131.1.11"), (), "trixie")
LAB = Lab("vm", (GUEST,))
ADDRESS6, GATEWAY6 = "fd00:131::11", "fd00:131::1"
NAMESPACE = "k8n-vm"
INSIDE = ("ip", "netns", "exec", NAMESPACE)
BOOT_SECONDS = 2400
QEMU = "qemu-system-x86_64"
PACKAGES = (
    "linux-image-cloud-amd64,systemd-sysv,udev,dbus,systemd-timesyncd,openssh-server,sudo,python3,python3-apt,"
    "iproute2,iputils-ping,procps,kmod,ca-certificates,socat,nftables,iptables,ufw,firewalld"
)


def ensure_root() -> Path:
    """Return the directory with the VM's root filesystem, building it first if the package list has changed."""
    digest = hashlib.sha256(f"{GUEST.release} {PACKAGES}".encode()).hexdigest()[:12]
    directory = STATE_ROOT / f"vm-image-{digest}"
    root = directory / "root"
    if not root.is_dir():
        partial = directory / "partial"
        # Use --one-file-system, because an interrupted mmdebstrap can leave /dev and /proc mounted in this directory.
        run("rm", "-rf", "--one-file-system", partial)
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        run(
            "mmdebstrap", "-q", "--variant=minbase", "--architectures=amd64", f"--include={PACKAGES}",
            GUEST.release, partial, *sources(GUEST.release, directory),
        )  # fmt: skip
        partial.rename(root)
    return root


def up() -> None:
    """Boot the VM from a new disk and write its SSH files to the state directory."""
    if not shutil.which(QEMU):
        raise LabError(f"{QEMU} is not installed. Install the package qemu-system-x86.")
    down()
    root = ensure_root()
    LAB.state.mkdir(mode=0o700)
    host_key = run(
        "chroot", root, "sh", "-s", GUEST.name, GUEST.address, GUEST.gateway, ADDRESS6, GATEWAY6, make_key(LAB),
        stdin=(HERE / "vm-setup.sh").read_text(encoding="utf-8"),
    ).stdout.strip()  # fmt: skip
    write_logins(LAB, [f"{GUEST.address} {host_key}"])
    disk = LAB.state / "disk.img"
    run("mke2fs", "-q", "-t", "ext4", "-d", root, disk, "40G")
    run("ip", "netns", "add", NAMESPACE)
    links = f"""link set lo up
        tuntap add tap0 mode tap
        addr add {GUEST.gateway}/24 dev tap0
        addr add {GATEWAY6}/64 dev tap0 nodad
        link set tap0 up
    """
    run(*INSIDE, "ip", "-batch", "-", stdin=links)
    run(
        *INSIDE, QEMU, "-accel", "tcg", "-machine", "q35", "-cpu", "Nehalem", "-smp", "1", "-m", "3072",
        # The guest's clock counts instructions, so load on this machine does not trigger the guest's timeouts.
        "-icount", "shift=0,sleep=on",
        "-nodefaults", "-display", "none", "-serial", f"file:{LAB.state / 'console.log'}",
        "-kernel", root / "vmlinuz", "-initrd", root / "initrd.img",
        "-append", "root=/dev/vda rw console=ttyS0 net.ifnames=0 mitigations=off quiet cryptomgr.notests",
        "-drive", f"file={disk},format=raw,if=virtio,cache=unsafe", "-device", "virtio-rng-pci",
        "-netdev", "tap,id=n,ifname=tap0,script=no,downscript=no", "-device", "virtio-net-pci,netdev=n,romfile=",
        "-daemonize", "-pidfile", LAB.state / "qemu.pid",
    )  # fmt: skip
    _wait_for_boot("")


def ssh(script: str, *, check: bool = True) -> str:
    """Run a shell script as root, over a new connection."""
    return run(
        *INSIDE, "ssh", "-F", LAB.state / "ssh_config", "-o", "BatchMode=yes", "-o", "ConnectTimeout=120",
        "-o", "ServerAliveInterval=40", f"root@{GUEST.name}", "sh -es", stdin=script, check=check,
    ).stdout.strip()  # fmt: skip


def reboot() -> None:
    """Reboot the VM and wait until systemd has started all units."""
    before = _boot_id()
    ssh("systemctl reboot", check=False)
    _wait_for_boot(before)


def _boot_id() -> str:
    return ssh("cat /proc/sys/kernel/random/boot_id", check=False)


def _wait_for_boot(previous: str) -> None:
    deadline = time.monotonic() + BOOT_SECONDS
    while _boot_id() in ("", previous):
        if time.monotonic() > deadline or _pid() is None:
            raise LabError(f"The VM did not start sshd; see {LAB.state / 'console.log'}.")
        time.sleep(5)
    ssh("systemctl is-system-running --wait", check=False)


def _pid() -> int | None:
    """The process ID of this lab's qemu, if it is running."""
    pidfile = LAB.state / "qemu.pid"
    try:
        pid = int(pidfile.read_text(encoding="utf-8"))
        return pid if bytes(pidfile) in Path(f"/proc/{pid}/cmdline").read_bytes() else None
    except (OSError, ValueError):
        return None


def down() -> None:
    """Remove the VM, its disk and its network. The root filesystem stays cached."""
    if pid := _pid():
        os.kill(pid, signal.SIGKILL)
    run("ip", "netns", "del", NAMESPACE, check=False)
    shutil.rmtree(LAB.state, ignore_errors=True)
