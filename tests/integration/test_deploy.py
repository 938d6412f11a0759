# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test deploy on the hosts of `make demo`: that it reaches Kubespray's plays, and which input it rejects."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from conftest import DEFAULT_CORE_RUNS, LAB, ROOT, Ran, run

DEMO = ROOT / "tests" / "demo" / "demo.py"
WORK = ROOT / ".demo"
HOSTS = [f"node-10-77-{tail}" for tail in ("1-11", "1-12", "1-13", "2-11", "3-11")]


@pytest.fixture(scope="module")
def demo() -> Iterator[None]:
    """Boot the hosts of `make demo` and run the prepare playbook on them, without deploying Kubernetes."""
    ran = run(sys.executable, str(DEMO), "--prepare-only")
    assert ran.code == 0, ran.output[-3000:]
    yield
    # Do not use the demo's --down, which also removes the image that other tests boot from.
    subprocess.run([*LAB, "down", str(DEMO.parent / "lab.yml")], check=True)
    shutil.rmtree(WORK)


def deploy(*arguments: str, env: dict[str, str] | None = None) -> Ran:
    return run("ansible-playbook", "k8n.cluster.deploy", *arguments, cwd=WORK, env=env)


def on_host(host: str, command: str) -> str:
    """Run a command on a host as the lab's SSH user, and return its output."""
    config = ROOT / ".lab" / "demo" / "ssh_config"
    return run("ssh", "-F", str(config), host, command).output.strip()


@pytest.mark.parametrize("host", HOSTS)
def test_prepare_sets_the_hostname_and_makes_sudo_fast(demo: None, host: str) -> None:
    address = host.removeprefix("node-").replace("-", ".")
    assert on_host(host, "hostname") == host
    assert on_host(host, f"getent hosts {host}").split()[0] == address
    # Before prepare, sudo waited 20 s for a DNS timeout. The limit of 10 s detects that, and leaves room for a busy
    # machine.
    assert on_host(host, "timeout 10 sudo -k -n id -u") == "0"


@pytest.mark.slow
@pytest.mark.usefixtures("demo", "kubespray")
def test_demo_without_a_mirror_runs_kubespray_up_to_its_first_download() -> None:
    demo = run(sys.executable, str(DEMO), "--first-download")
    assert demo.code == 0, demo.output[-3000:]
    assert "The three mistakes were named by preflight, fixed by prepare" in demo.output
    assert "Kubespray's own plays ran on the five hosts:" in demo.output
    assert (
        "That is its first download: the lab's hosts deliberately have no internet access."
        in demo.output
    )
    # Kubespray's checks were enabled, and passed.
    assert "validate_inventory : Stop if even number of etcd hosts" in demo.output
    assert "Kubespray runs with all of its checks enabled." in demo.output


CHECK = "Check that Kubespray can run and the waivers are valid"
AUDIT = [
    CHECK,
    "Gather the facts that Kubespray gathers",
    "Read Kubespray's own checks",
    "Run Kubespray's command-based checks",
    "Evaluate Kubespray's own checks",
    "Apply the waivers to the failing checks",
]


@pytest.mark.usefixtures("demo", "kubespray")
@pytest.mark.parametrize(
    ("given", "said"),
    [
        (
            "ignore_assert_errors=no",
            "-e ignore_assert_errors=no is the string 'no', not a boolean.",
        ),
        (
            '{"ignore_assert_errors": true}',
            "-e ignore_assert_errors=True would disable all of Kubespray's checks, not only the failing "
            "ones. Remove this option; nothing fails on this cluster.",
        ),
    ],
)
def test_deploy_refuses_ignore_assert_errors_before_any_host_is_changed(
    given: str, said: str
) -> None:
    ran = deploy("-b", "-e", given)
    assert ran.code == 2
    assert ran.tasks() == AUDIT
    assert said in ran.output
    assert "Traceback" not in ran.output


def even(*arguments: str) -> Ran:
    """Run a playbook on the inventory with two etcd members, limited to tasks tagged `always`."""
    return run(
        "ansible-playbook", "-i", "even.yml", "-b", "--tags", "always", *arguments, cwd=WORK
    )  # fmt: skip


@pytest.fixture(scope="module")
def even_inventory(demo: None) -> None:
    """An inventory of the demo's hosts with two etcd members and no waiver."""
    hosts = "\n".join(
        f"    {host}: {{ip: {address}, ansible_host: {address}}}"
        for host in HOSTS
        for address in [host.removeprefix("node-").replace("-", ".")]
    )
    groups = {"kube_control_plane": HOSTS[:1], "etcd": HOSTS[:2], "kube_node": HOSTS}
    children = "\n".join(
        f"    {group}: {{hosts: {{{', '.join(f'{host}: ' for host in names)}}}}}"
        for group, names in groups.items()
    )
    (WORK / "even.yml").write_text(
        f"all:\n  hosts:\n{hosts}\n  children:\n{children}\n"
        "    k8s_cluster: {children: {kube_control_plane: , kube_node: }}\n"
    )


@pytest.mark.usefixtures("even_inventory", "kubespray")
@pytest.mark.parametrize(
    "playbook",
    [
        ["k8n.cluster.kubespray"],
        # This case and the next are the commands that Kubespray's docs/operations/nodes.md gives for adding and
        # removing an etcd member.
        pytest.param(
            [
                "k8n.cluster.kubespray",
                "-e",
                "k8n_playbook=upgrade_cluster",
                "--limit",
                "etcd,kube_control_plane",
            ],
            marks=pytest.mark.slow,
        ),
        ["k8n.cluster.kubespray", "-e", "k8n_playbook=remove_node", "-e", f"node={HOSTS[1]}"],
    ],
    ids=["cluster", "upgrade_cluster", "remove_node"],
)
def test_even_etcd_member_count_is_rejected_unless_the_check_is_waived(playbook: list[str]) -> None:
    refused = even(*playbook)
    assert refused.code == 2
    assert refused.tasks()[-1] == AUDIT[-1]
    assert "FAILS    even_etcd: Stop if even number of etcd hosts" in refused.output
    argument = '-e \'{"k8n_waivers": ["even_etcd"]}\''
    assert f"To waive these checks for this run only:  {argument}" in refused.output

    waiver = '{"k8n_waivers": [{"check": "even_etcd", "reason": "node 2 is being replaced", "until": "2999-12-31"}]}'
    accepted = even(*playbook, "-e", waiver)
    assert (
        "accepted by the extra variable k8n_waivers until 2999-12-31: node 2 is being replaced"
        in accepted.output
    )
    assert "Kubespray runs with ignore_assert_errors: true" in accepted.output
    # With the waiver, Kubespray reaches its own assertion about the even member count, but does not fail on it.
    name = "kubernetes_sigs.kubespray.validate_inventory : Stop if even number of etcd hosts"
    assert f"TASK [{name}] " in accepted.output
    assert accepted.code == 0, accepted.output[-3000:]


@pytest.mark.usefixtures("even_inventory", "kubespray")
def test_expired_waiver_stops_the_run_before_any_host_is_contacted() -> None:
    ran = even(
        "k8n.cluster.kubespray",
        "-e",
        '{"k8n_waivers": [{"check": "even_etcd", "until": "2020-01-01"}]}',
    )
    assert ran.code == 2
    assert ran.tasks() == [CHECK]
    assert (
        "- k8n_waivers[0]: the waiver of even_etcd expired on 2020-01-01. Set a later until date, or fix the problem "
        "and remove the waiver."
    ) in ran.output


@pytest.mark.usefixtures("even_inventory", "kubespray")
def test_a_waiver_of_an_unknown_check_is_refused() -> None:
    ran = even("k8n.cluster.audit", "-e", "k8n_waivers=even_etdc")
    assert ran.code == 2
    assert (
        "- the extra variable k8n_waivers: Kubespray 2.32.1 has no check 'even_etdc'; did you mean even_etcd?"
    ) in ran.output


@pytest.mark.usefixtures("demo", "kubespray")
def test_missing_become_stops_the_run_before_any_host_is_contacted() -> None:
    ran = deploy()
    assert ran.code == 2
    assert ran.tasks() == [CHECK]
    assert (
        "Kubespray requires root, but become is disabled for node-10-77-1-11, node-10-77-1-12, node-10-77-1-13 "
        "and 2 more hosts. Run the same command with -b, or set ansible_become: true in the inventory."
    ) in ran.output


@pytest.mark.usefixtures("demo")
def test_missing_kubespray_is_reported_before_any_host_is_contacted(tmp_path: Path) -> None:
    place = tmp_path / "ansible_collections" / "k8n"
    place.mkdir(parents=True)
    (place / "cluster").symlink_to(ROOT)
    ran = deploy("-b", env={"ANSIBLE_COLLECTIONS_PATH": str(tmp_path)})
    assert ran.code == 2
    assert ran.tasks() == [CHECK]
    assert (
        "Kubespray is not installed: the collection kubernetes_sigs.kubespray was not found in"
        in ran.output
    )
    assert (
        "ansible-galaxy collection install --force --no-deps git+https://"
        if DEFAULT_CORE_RUNS
        else "on the control node:\n  ansible-playbook k8n.cluster.controller -e k8n_dir=NAME"
    ) in ran.output


@pytest.mark.usefixtures("demo")
def test_wrong_ansible_core_is_reported_before_any_host_is_contacted(
    kubespray: Path, tmp_path: Path
) -> None:
    """Uses a copy of the real Kubespray whose meta/runtime.yml requires another ansible-core."""
    vendor = tmp_path / "ansible_collections" / "kubernetes_sigs"
    vendor.mkdir(parents=True)
    subprocess.run(["cp", "-r", str(kubespray), str(vendor / "kubespray")], check=True)
    runtime = vendor / "kubespray" / "meta" / "runtime.yml"
    runtime.write_text('requires_ansible: ">=2.30.0,<2.31.0"\n')
    (vendor / "kubespray" / "playbooks" / "ansible_version.yml").write_text("[]\n")
    ours = str(ROOT / ".cache" / "collections")
    ran = deploy("-b", env={"ANSIBLE_COLLECTIONS_PATH": f"{tmp_path}{os.pathsep}{ours}"})
    assert ran.code == 2
    assert ran.tasks() == [CHECK]
    assert "requires ansible-core >=2.30.0,<2.31.0; this is ansible-core 2." in ran.output


@pytest.mark.usefixtures("demo", "kubespray")
def test_unreachable_host_is_reported_and_the_others_are_checked(tmp_path: Path) -> None:
    source = (WORK / "cluster.k8n.yml").read_text().replace("10.77.3.11", "10.77.3.11 10.77.3.99")
    (WORK / "bigger.k8n.yml").write_text(source)
    ran = run("ansible-playbook", "-i", "bigger.k8n.yml", "k8n.cluster.preflight", cwd=WORK)
    assert ran.code == 2
    assert "PREFLIGHT: 5 of 6 hosts without findings. Found: 1 blocking." in ran.output
    assert re.search(r"^node-10-77-3-99  block      1  unreachable: ", ran.output, re.M)
    assert (
        "1 problem to fix before Kubespray may start. See the findings and fixes above."
        in ran.output
    )


@pytest.mark.usefixtures("demo", "kubespray")
def test_kubespray_does_not_start_if_prepare_failed_on_a_host() -> None:
    refused = WORK / "host_vars" / "node-10-77-1-13"
    refused.mkdir(parents=True)
    (refused / "refused.yml").write_text("prepare_sshd_max_sessions: 0\n")
    ran = deploy("-b")
    (refused / "refused.yml").unlink()
    assert ran.code == 2
    assert "prepare_sshd_max_sessions is '0'; expected a number of at least 1." in ran.output
    assert (
        "probe_failed: The check did not run: this host failed earlier in this run." in ran.output
    )
    assert ran.tasks()[-1] == "Stop if there are blocking findings"


@pytest.mark.usefixtures("demo")
def test_preflight_fails_if_k8n_hosts_names_no_host_or_group() -> None:
    ran = run("ansible-playbook", "k8n.cluster.preflight", "-e", "k8n_hosts=typo", cwd=WORK)
    assert ran.code == 2
    assert (
        "k8n_hosts is 'typo', which is neither a host nor a group of this inventory." in ran.output
    )


@pytest.mark.usefixtures("demo")
def test_preflight_fails_if_the_inventory_has_an_invalid_address(tmp_path: Path) -> None:
    (tmp_path / "typo.k8n.yml").write_text("plugin: k8n.cluster.ip_list\nnodes: 10.77.1.300\n")
    ran = run("ansible-playbook", "-i", str(tmp_path / "typo.k8n.yml"), "k8n.cluster.preflight")
    assert ran.code != 0
    assert "10.77.1.300" in ran.output
    assert "The inventory has no host in the group kube_control_plane." in ran.output


@pytest.mark.usefixtures("demo", "kubespray")
def test_user_playbook_can_import_the_preflight_and_deploy_playbooks(tmp_path: Path) -> None:
    site = tmp_path / "site.yml"
    site.write_text(
        "- hosts: kube_control_plane\n  gather_facts: false\n  tasks:\n"
        "    - k8n.cluster.ssh_latency:\n      register: latency\n"
        "    - ansible.builtin.assert: {that: latency.rtt_ms.median < 1000}\n"
        "- import_playbook: k8n.cluster.preflight\n"
        "- import_playbook: k8n.cluster.deploy\n  vars: {k8n_waivers: [even_etcd]}\n"
    )
    ran = run("ansible-playbook", "-b", str(site), "--list-tasks", cwd=WORK)
    assert ran.code == 0, ran.output[-2000:]
    # The list includes Kubespray's own tasks.
    assert "Stop if even number of etcd hosts" in ran.output
