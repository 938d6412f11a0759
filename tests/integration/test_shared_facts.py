# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run k8n.cluster.audit in batches of hosts on ansible-runner workers that share a fact cache.

The cache is Redis or a shared directory. The workers are local processes with only the files that they are sent; one is
reached over Receptor. Another test runs Kubespray itself in batches that share facts.
"""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from conftest import run

pytestmark = pytest.mark.usefixtures("kubespray")
LAB = """\
name: shared-facts
hosts:
  - {name: n1, address: 10.97.3.11}
  - {name: n2, address: 10.97.3.12}
"""
# An inventory in which the `ip` variable of n2 is wrong. The audit can detect that only if it has the facts of n2.
INVENTORY = """\
[kube_control_plane]
n1 ansible_host=10.97.3.11
[etcd]
n1
[kube_node]
n2 ansible_host=10.97.3.12 ip=10.97.3.99
"""
SECRET = "correct-horse"
BIN = Path(sys.executable).parent


@pytest.fixture(scope="module")
def prod(boot: Callable[[str], Path], tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A minimal cluster directory for the two lab hosts."""
    state, here = boot(LAB), tmp_path_factory.mktemp("prod")
    for name in (".k8n", "group_vars"):
        (here / name).mkdir()
    (here / ".k8n/init.json").write_text("{}")
    shutil.copy(state / "vars.yml", here / "group_vars/all.yml")
    (here / "hosts").write_text(INVENTORY)
    (here / "ansible.cfg").write_text("[defaults]\ninventory = hosts\n")
    return here


@pytest.fixture(scope="module")
def whole(prod: Path) -> str:
    """The audit's verdict from a single run without batches."""
    said = decided(run("ansible-playbook", "k8n.cluster.audit", "-b", cwd=prod).output)
    assert "Stop if ip var does not match local ips" in said, said
    return said


def decided(output: str) -> str:
    _before, task, rest = output.partition("TASK [Apply the waivers to the failing checks]")
    assert task, output
    return rest.partition("PLAY RECAP")[0]


def worker(prod: Path) -> list[str]:
    # Use a short path: SSH control sockets under the test's own directory would exceed the length limit.
    home = prod.parent / "home"
    home.mkdir(exist_ok=True)
    return ["env", "-i", f"HOME={home}", f"PATH={BIN}:{os.defpath}", "ansible-runner", "worker"]


def in_batches(prod: Path, runner: list[str], plugin: str, connection: str) -> str:
    """Run the audit in batches with the fact cache `plugin`. Return the output of the batches and of their merge."""
    cache = {"ANSIBLE_CACHE_PLUGIN": plugin, "ANSIBLE_CACHE_PLUGIN_CONNECTION": connection}
    given = {
        "k8n_batch_playbook": "k8n.cluster.audit",
        "k8n_batches_dir": "batches",
        "k8n_batch_runners": [shlex.join(runner)] * 2,
    }
    for playbook in ("k8n.cluster.batches", "k8n.cluster.run_batches"):
        ran = run("ansible-playbook", playbook, "-b", "-e", json.dumps(given), cwd=prod, env=cache)
    assert "2 of 2 batches | " in ran.output, ran.output
    return ran.output


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


@contextmanager
def started(*argv: str, ready: list[str]) -> Iterator[None]:
    """Run a server for the duration of the block, which starts once the command `ready` succeeds."""
    with subprocess.Popen(argv, stdout=subprocess.DEVNULL) as process:
        try:
            until = time.monotonic() + 120
            while (said := run(*ready)).code:
                assert time.monotonic() < until, said.output
                time.sleep(0.2)
            yield
        finally:
            process.kill()


@pytest.mark.slow
def test_batched_audit_with_a_redis_fact_cache_gives_the_same_result_as_a_single_run(
    prod: Path, whole: str, tmp_path: Path
) -> None:
    port = str(free_port())
    client = ["redis-cli", "-p", port, "--no-auth-warning", "-a", SECRET]
    server = ["--bind", "127.0.0.1", "--port", port, "--requirepass", SECRET, "--save", ""]
    # Run Redis through a link to redis-check-rdb, which is the same binary. That avoids the redis-server package, which
    # would start a service on this machine.
    program = tmp_path / "redis-server"
    program.symlink_to("/usr/bin/redis-check-rdb")
    with started(str(program), *server, ready=[*client, "ping"]):
        said = in_batches(
            prod, worker(prod), "community.general.redis", f"127.0.0.1:{port}:0:{SECRET}"
        )
        assert "10.97.3.12" in run(*client, "get", "ansible_factsn2").output
    assert decided(said) == whole
    left = [path.read_text() for path in (prod / "batches").rglob("*") if path.is_file()]
    assert SECRET not in "".join([said, *left])


@pytest.mark.slow
def test_batched_audit_with_a_jsonfile_fact_cache_gives_the_same_result_as_a_single_run(
    prod: Path, whole: str, tmp_path: Path
) -> None:
    assert decided(in_batches(prod, worker(prod), "jsonfile", str(tmp_path / "share"))) == whole


@pytest.mark.slow
def test_kubespray_batch_can_use_the_facts_gathered_by_other_batches(prod: Path) -> None:
    # Add the group k8s_cluster, as the ip_list plugin does, because Kubespray looks there for the hosts outside
    # --limit.
    group = "[k8s_cluster:children]\nkube_control_plane\nkube_node\n"
    (prod / "right").write_text(INVENTORY.replace(" ip=10.97.3.99", "") + group)
    given = ("-e", "k8n_batch_playbook=k8n.cluster.kubespray k8n_batches_dir=limited")
    assert run("ansible-playbook", "-i", "right", "k8n.cluster.batches", *given, cwd=prod).code == 0
    # Run only Kubespray's assertions, since these hosts cannot download. Disable the one about resolv.conf, which needs
    # tasks with other tags.
    checks = ("-b", "--tags", "asserts", "-e", '{"disable_host_nameservers": true}')
    first = json.loads((prod / "limited/batches.json").read_text())["batches"][0]["command"]
    alone = run(*first, *checks, cwd=prod)
    assert alone.code == 2
    assert "FAILS    limit_without_fact_cache: " in alone.output, alone.output
    ran = run("limited/run.sh", *checks, cwd=prod)
    assert ran.code == 0, ran.output[-5000:]
    passed = re.findall(r"does not have a fact cache\] \*+\nok: \[(\w+)\]", ran.output)
    assert set(passed) == {"n1", "n2"}


@pytest.mark.slow
def test_merging_batches_fails_if_a_runner_did_not_write_to_the_shared_fact_cache(
    prod: Path, tmp_path: Path
) -> None:
    share = tmp_path / "share"
    share.mkdir()
    cache = {"ANSIBLE_CACHE_PLUGIN": "jsonfile", "ANSIBLE_CACHE_PLUGIN_CONNECTION": str(share)}
    assert run("ansible", "all", "-m", "setup", cwd=prod, env=cache).code == 0
    without = [
        "unshare",
        "--mount",
        "sh",
        "-c",
        'mount -t tmpfs none "$0" && exec "$@"',
        str(share),
    ]
    said = in_batches(prod, [*without, *worker(prod)], "jsonfile", str(share))
    assert (
        "- The facts that batch 2 gathered for n2 are not in the fact cache of this run. Use the same cache for "
        "both (fact_caching_connection), and run that batch again."
    ) in said, said
    assert "There is nothing to merge" in said


@pytest.mark.skipif(
    not (shutil.which("receptor") and shutil.which("receptorctl")),
    reason="receptor and receptorctl are not in the PATH: github.com/ansible/receptor",
)
def test_batched_audit_over_receptor_gives_the_same_result_as_a_single_run(
    prod: Path, whole: str, tmp_path: Path
) -> None:
    port, control = free_port(), ["receptorctl", "--socket", f"{tmp_path}/sock"]
    program, *words = worker(prod)
    here = started(
        "receptor", "--node", "id=here", f"datadir={tmp_path}", "--tcp-listener", "bindaddr=127.0.0.1",
        f"port={port}", "--control-service", f"filename={tmp_path}/sock", ready=[*control, "status"],
    )  # fmt: skip
    there = started(
        "receptor", "--node", "id=r1", f"datadir={tmp_path}", "--tcp-peer", f"address=127.0.0.1:{port}",
        "--control-service", "--work-command", "worktype=ansible-runner", f"command={program}",
        f"params={shlex.join(words)}", ready=[*control, "ping", "--count", "1", "r1"],
    )  # fmt: skip
    submit = [*control, *shlex.split("work submit -f --rm --node r1 -p - ansible-runner")]
    with here, there:
        said = in_batches(prod, submit, "jsonfile", str(tmp_path / "share"))
    assert decided(said) == whole
