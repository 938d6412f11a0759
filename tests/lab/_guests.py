# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lab's guests: podman containers with systemd as init and a real sshd."""

from __future__ import annotations

import hashlib
import os
import shutil
import socket
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import _network
from _debian import sources
from _run import one_at_a_time, run
from _spec import FAULTS, HERE, SERVICES, STATE_ROOT, Guest, Lab, LabError

BOOT_SECONDS = 300
IMAGE_FILES = HERE / "image"
# Settings that podman 4 with runc needs on a machine with cgroup v1. Other machines need none.
CGROUP_V1_CONF = """\
[containers]
default_ulimits = ["nofile=20000:20000", "nproc=32768:32768"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
"""
# The options of every other guest. Preflight mounts an overlay in containerd's directory, which fails on an overlay.
_FOR_CHECKS = ("--cap-add", "SYS_ADMIN,NET_ADMIN,NET_RAW", "--volume", "/var/lib/containerd")
# Extra podman options for a guest that runs Kubernetes. Pods need their own mounts, devices and cgroups. The volumes
# keep these directories off the container's overlayfs, which cannot be nested.
FOR_KUBERNETES = (
    "--privileged", "--cgroupns=private",
    "--volume", "/var/lib/containerd", "--volume", "/var/lib/kubelet", "--volume", "/var/lib/etcd",
)  # fmt: skip
# A command that makes a guest's mounts shared, which calico-node needs. systemd does this on a real host, but not in a
# container.
SHARED_MOUNTS = "mount --make-rshared /\n"
# An init script that gives each guest its own cgroups on a machine with cgroup v1. Otherwise the guests would share
# systemd's hierarchy and those that the machine has not mounted. One guest's shutdown would then remove the cgroups of
# the others, and each kubelet would keep trying to remove them too.
CGROUP_V1_INIT = """\
cd /sys/fs/cgroup
if [ -e systemd/release_agent ]; then umount --lazy systemd; fi
for controllers in net_cls,net_prio perf_event hugetlb; do
  if [ ! -e "${controllers%,*}" ] && mount -t cgroup -o "$controllers" cgroup /mnt; then
    own=/mnt/k8n-$(uname -n)
    mkdir -p "$own" && echo $$ > "$own/cgroup.procs"
    umount /mnt
  fi
done
cd /
exec unshare --cgroup /sbin/init
"""
# A script that writes a containerd drop-in file for machines without CAP_SYS_RESOURCE. The file takes effect only if
# the Kubespray variable containerd_extra_args imports it.
CONTAINERD_CONF = """\
mkdir -p /etc/containerd/conf.d
cat > /etc/containerd/conf.d/lab.toml <<'CONF'
version = 3
[plugins.'io.containerd.cri.v1.runtime']
  restrict_oom_score_adj = true
CONF
"""

# Kubespray variables that accept cgroup v1. The guests inherit it from the machine, and by default preflight reports it
# and Kubernetes 1.35 rejects it.
CGROUP_V1_VARS = """\
kubelet_fail_cgroup_v1: false
kubeadm_ignore_preflight_errors: [SystemVerification]
"""


def podman(*argv: object, stdin: str | None = None, check: bool = True) -> str:
    """Run podman with the configuration that this machine needs, and return its stdout."""
    env = {**os.environ, **podman_environment()}
    return run("podman", *argv, stdin=stdin, check=check, env=env).stdout.strip()


def podman_environment() -> dict[str, str]:
    return {"CONTAINERS_CONF": str(_cgroup_v1_conf())} if _cgroup_v1() else {}


def build(name: str, folder: Path, *options: str) -> None:
    """Build an image from the Containerfile in `folder`. The base image must exist locally."""
    # --no-cache, because podman's cache lookup fails if another image is removed at the same time.
    podman("build", "-q", "--pull=never", "--no-cache", "-t", name, *options, folder)


def _cgroup_v1() -> bool:
    return not Path("/sys/fs/cgroup/cgroup.controllers").exists()


def _cgroup_v1_conf() -> Path:
    """Return the path of containers.conf. It is written atomically, because several podman processes read it."""
    conf = STATE_ROOT / "containers.conf"
    if not conf.is_file():
        STATE_ROOT.mkdir(exist_ok=True)
        with tempfile.NamedTemporaryFile("w", dir=STATE_ROOT, delete=False) as scratch:
            scratch.write(CGROUP_V1_CONF)
        os.replace(scratch.name, conf)
    return conf


def ensure_image(release: str) -> str:
    """Return the guest image's name, building the image first if its files have changed."""
    with one_at_a_time():
        return _ensure_image(release)


def _ensure_image(release: str) -> str:
    files = sorted(path for path in IMAGE_FILES.iterdir() if path.is_file())
    digest = hashlib.sha256(b"\0".join(path.read_bytes() for path in files)).hexdigest()[:12]
    name = f"localhost/k8n-lab:{release}-{digest}"
    if podman("images", "-q", name):
        return name
    base = _base_image(release)
    build(name, IMAGE_FILES, "--build-arg", f"BASE={base}")
    return name


def _base_image(release: str) -> str:
    packages = ",".join(
        word
        for line in (IMAGE_FILES / "packages.txt").read_text(encoding="utf-8").splitlines()
        if not line.startswith("#")
        for word in line.split()
    )
    return debian(release, f"localhost/k8n-base:{release}", f"--include={packages}")


def debian(release: str, name: str, *options: str) -> str:
    """Return a Debian base image: from Docker Hub if it is reachable, else built by mmdebstrap as `name`."""
    public = f"docker.io/library/debian:{release}"
    if podman("pull", "-q", public, check=False):
        return public
    print(
        f"No container registry reachable: making a Debian {release} image with mmdebstrap",
        flush=True,
    )
    with tempfile.TemporaryDirectory(dir="/var/tmp") as scratch:
        tar = Path(scratch) / "rootfs.tar"
        run(
            "mmdebstrap", "-q", "--variant=minbase", *options, release, tar,
            *sources(release, Path(scratch)),
        )  # fmt: skip
        podman("import", "-q", tar, name)
    return name


def create(lab: Lab, guest: Guest, image: str) -> None:
    """Create a blank guest without starting it."""
    name = lab.container(guest)
    rights = FOR_KUBERNETES if guest.kubernetes else _FOR_CHECKS
    script = SHARED_MOUNTS + (CGROUP_V1_INIT if _cgroup_v1() else "exec /sbin/init")
    init = ("sh", "-c", script) if guest.kubernetes else ("/sbin/init",)
    podman(
        "create", "--name", name, "--hostname", guest.name, "--label", f"k8n.lab={lab.name}",
        "--systemd=always", *rights, "--network", "none", image, *init,
    )  # fmt: skip


def boot(lab: Lab, guest: Guest, image: str, public_key: str) -> str:
    """Start one guest, wait for its sshd and return its known_hosts line."""
    name = lab.container(guest)
    create(lab, guest, image)
    on(lab, guest)
    scripts = [_first_boot(lab, guest, public_key)]
    if guest.kubernetes:
        scripts.append(CONTAINERD_CONF)
    scripts += [SERVICES[service].read_text(encoding="utf-8") for service in guest.services]
    scripts += [FAULTS[fault].read_text(encoding="utf-8") for fault in guest.faults]
    scripts.append("cat /etc/ssh/ssh_host_ed25519_key.pub")
    # Run all scripts in one call, because starting podman takes longer than most of them.
    parts = [
        f"sh -s <<'END OF {number}'\n{script}\nEND OF {number}\n"
        for number, script in enumerate(scripts)
    ]
    said = podman("exec", "-i", name, "sh", "-es", stdin="".join(parts))
    key = said.splitlines()[-1].split()
    return f"{guest.address} {key[0]} {key[1]}"


def off(lab: Lab, guest: Guest) -> None:
    """Simulate a power loss: the guest neither shuts down nor closes its connections."""
    # Unplug the network first; otherwise the shared kernel would reset the guest's connections.
    _network.unplug(guest)
    podman("kill", lab.container(guest))


def on(lab: Lab, guest: Guest) -> None:
    """Power on a guest. Its disk is unchanged, but /tmp and /run are empty."""
    podman("start", lab.container(guest))
    _started(lab, guest)


def reinstall(lab: Lab, guest: Guest) -> None:
    """Replace a powered-off guest with a blank one, and update the lab's known_hosts."""
    podman("rm", "-f", "-v", "-t", "0", lab.container(guest))
    public_key = (lab.state / "id_ed25519.pub").read_text(encoding="utf-8").strip()
    line = boot(lab, guest, ensure_image(guest.release), public_key)
    known = (lab.state / "known_hosts").read_text(encoding="utf-8").splitlines()
    write_logins(lab, [line if each.startswith(f"{guest.address} ") else each for each in known])


def _started(lab: Lab, guest: Guest) -> None:
    """Connect a just-started guest to the network, and wait for its sshd."""
    name = lab.container(guest)
    _network.plug(guest, int(podman("inspect", "-f", "{{.State.Pid}}", name)))
    deadline = time.monotonic() + BOOT_SECONDS
    while not _answers(guest):
        if time.monotonic() > deadline:
            journal = podman(
                "exec", name, "journalctl", "-b", "--no-pager", "-n", "40", check=False
            )
            raise LabError(f"{name} did not start sshd within {BOOT_SECONDS} s:\n{journal}")
        time.sleep(0.3)


def _answers(guest: Guest) -> bool:
    """Return True if the guest's sshd accepts connections."""
    try:
        with socket.create_connection((str(guest.address), 22), timeout=1) as connection:
            return connection.recv(4) == b"SSH-"
    except OSError:
        return False


def _first_boot(lab: Lab, guest: Guest, public_key: str) -> str:
    """Return a script that sets up a fresh guest: SSH keys, hostname, /etc/hosts and name server."""
    resolver = f"nameserver {lab.name_server}\\n" if lab.name_server else ""
    return f"""set -eu
echo LAB_GATEWAY={guest.gateway} > /etc/lab
printf '127.0.0.1 localhost\\n{guest.address} {guest.name}\\n' > /etc/hosts
echo '{guest.name}' > /etc/hostname
printf '{resolver}' > /etc/resolv.conf
for home in /home/server /root; do
  mkdir -p $home/.ssh
  echo '{public_key}' > $home/.ssh/authorized_keys
  chmod 700 $home/.ssh
  chmod 600 $home/.ssh/authorized_keys
done
chown -R server:server /home/server/.ssh
"""


def up(lab: Lab) -> None:
    """Boot every guest of the lab, and write its SSH files into the state directory."""
    down(lab)
    lab.state.mkdir(parents=True)
    lab.state.chmod(0o700)
    public_key = make_key(lab)
    images = {guest.release: ensure_image(guest.release) for guest in lab.guests}
    prepare_machine(lab)
    with ThreadPoolExecutor(max_workers=8) as pool:
        lines = list(
            pool.map(lambda guest: boot(lab, guest, images[guest.release], public_key), lab.guests)
        )
    write_logins(lab, lines)


def prepare_machine(lab: Lab) -> None:
    """Raise the kernel limits and create the network that the guests need."""
    if len(lab.guests) > 20 or any(guest.kubernetes for guest in lab.guests):
        run(
            "sysctl",
            "-qw",
            "fs.inotify.max_user_instances=8192",
            "fs.inotify.max_user_watches=1048576",
        )
    with one_at_a_time():
        _network.up(lab)


def make_key(lab: Lab) -> str:
    """Generate the lab's SSH key in its state directory, and return the public key."""
    key = lab.state / "id_ed25519"
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", f"k8n-lab-{lab.name}", "-f", key)
    return key.with_suffix(".pub").read_text(encoding="utf-8").strip()


def write_logins(lab: Lab, host_keys: list[str]) -> None:
    """Write known_hosts, ssh_config and vars.yml into the state directory. `host_keys` holds known_hosts lines."""
    key, known = lab.state / "id_ed25519", lab.state / "known_hosts"
    known.write_text("\n".join(host_keys) + "\n", encoding="utf-8")
    blocks = [
        f"Host {guest.name} {guest.address}\n  HostName {guest.address}\n  User server\n"
        f"  IdentityFile {key}\n  UserKnownHostsFile {known}\n  StrictHostKeyChecking yes\n"
        for guest in lab.guests
    ]
    (lab.state / "ssh_config").write_text("\n".join(blocks), encoding="utf-8")
    # Write the SSH options as inventory variables. Options from environment variables would be lost during a Kubespray
    # run, because the role kubespray_defaults sets an empty ansible_ssh_common_args.
    (lab.state / "vars.yml").write_text(
        f"---\nansible_user: server\nansible_ssh_private_key_file: {key}\n"
        f"ansible_ssh_common_args: -o UserKnownHostsFile={known} -o StrictHostKeyChecking=yes\n"
        + (CGROUP_V1_VARS if _cgroup_v1() else ""),
        encoding="utf-8",
    )


def down(lab: Lab) -> None:
    """Remove whatever exists of the lab's guests, network and files."""
    # Try twice: if a guest's processes were killed externally, podman notices only when the first removal fails.
    for last in (False, True):
        if names := podman("ps", "-aq", "--filter", f"label=k8n.lab={lab.name}").split():
            podman("rm", "-f", "-v", "-t", "0", *names, check=last)
    with one_at_a_time():
        _network.down(lab)
    shutil.rmtree(lab.state, ignore_errors=True)


def clean() -> None:
    """Remove the images that ensure_image() built, except those that a guest still uses."""
    images = podman("images", "-q", "--filter", "reference=localhost/k8n-*").split()
    if images:
        podman("rmi", *dict.fromkeys(images), check=False)
