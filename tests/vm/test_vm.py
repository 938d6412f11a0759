# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Preflight, prepare, firewalls and reboots on a real kernel; run by `make vm`.

The tests run in the VM's network namespace, which acts as another node with a pod of its own.
"""

from __future__ import annotations

import json
import os
import re
import socket
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[2]
STATE = ROOT / ".lab" / "vm"
VM, NODE = "10.131.1.11", "10.131.1.1"
SETTINGS = {
    "ansible_host": VM,
    "ansible_python_interpreter": "/usr/bin/python3",
    "ip": VM,
    "ip6": "fd00:131::11",
    "ipv6_stack": True,
    "kube_network_plugin": "flannel",
    "flannel_backend_type": "host-gw",
    "kube_pods_subnet_ipv6": "fd00:64::/56",
    "kube_network_node_prefix_ipv6": 64,
    "kube_service_addresses_ipv6": "fd00:5::/116",
    "prepare_timeout": 900,
    "k8n_probe_timeout": 900,
    "k8n_between": False,
    "k8n_checks": dict.fromkeys(
        ("name_server_missing", "download_unreachable", "registry_unreachable", "etcd_disk_slow"),
        "off",
    ),
}
# The connections to test, as (source address, destination address, port). If the source is None, the simulated pod on
# the VM connects.
PATHS = {
    "pod to remote pod": (None, "10.233.65.2", 8080),
    "pod to remote pod, IPv6": (None, "fd00:64:0:1::2", 8080),
    "DNAT to the API": (None, "10.233.0.1", 443),
    "DNAT to the API, IPv6": (None, "fd00:5::1", 443),
    "DNAT to remote pod": (None, "10.233.0.2", 443),
    "DNAT to remote pod, IPv6": (None, "fd00:5::2", 443),
    "local Service address": (None, "10.233.0.3", 443),
    "local Service address, IPv6": (None, "fd00:5::3", 443),
    "remote pod to pod": ("10.233.65.2", "10.233.64.2", 8080),
    "remote pod to pod, IPv6": ("fd00:64:0:1::2", "fd00:64::2", 8080),
    "node to pod": (NODE, "10.233.64.2", 8080),
    "node to pod, IPv6": ("fd00:131::1", "fd00:64::2", 8080),
    "node to the API": (NODE, VM, 6443),
    "NodePort": (NODE, VM, 30000),
    "unrelated port": (NODE, VM, 9999),
}
CLUSTER = set(PATHS) - {"NodePort", "unrelated port"}
ENABLE = {
    "ufw": "ufw allow 22/tcp; ufw --force enable",
    # Put eth0 in a zone other than the default, to test that the printed fix names the right zone.
    "firewalld": """firewall-offline-cmd --zone=work --add-interface=eth0
        systemctl start firewalld
        firewall-cmd --state""",
    # Without the loopback rules, sudo would wait for DNS queries to 127.0.0.1 to time out.
    "iptables": """for each in iptables ip6tables; do
          $each -A INPUT -i lo -j ACCEPT
          $each -A INPUT -p tcp --dport 22 -j ACCEPT
          $each -A INPUT -p ipv6-icmp -j ACCEPT
          $each -P INPUT DROP
          $each -A FORWARD -j REJECT
        done""",
    "nftables": """nft 'table inet own {
          chain incoming {
            type filter hook input priority 0; policy drop; iif lo accept; tcp dport 22 accept; meta l4proto 58 accept;
          }
          chain routed { type filter hook forward priority 0; policy drop; }
        }'""",
}
# ssh options that share one connection, because each login takes seconds in the emulated VM.
SHARED = (
    "-oBatchMode=yes",
    "-oControlMaster=auto",
    "-oControlPersist=600",
    f"-oControlPath={STATE}/control",
)
RESET = """
if grep -q ENABLED=yes /etc/ufw/ufw.conf; then ufw disable; fi
if systemctl -q is-active firewalld; then systemctl disable --now firewalld; fi
cp /usr/share/ufw/iptables/user*.rules /etc/ufw/
rm -f /etc/firewalld/zones/* /etc/firewalld/policies/*
nft 'destroy table ip filter; destroy table ip6 filter; destroy table inet own'
"""


def ssh(script):
    done = subprocess.run(
        ["ssh", "-F", STATE / "ssh_config", *SHARED, "root@vm1", "bash -es"],
        input=script, capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def connects(source, address, port, seconds):
    try:
        socket.create_connection((address, port), seconds, (source, 0)).close()
    except OSError:
        return False
    return True


def assert_only_open(expected):
    """Assert that of the connections in PATHS, exactly those named in `expected` succeed.

    The expected ones get a longer timeout, to allow for a busy machine.
    """
    script, outside = "", {}
    with ThreadPoolExecutor(len(PATHS)) as pool:
        for name, (source, address, port) in PATHS.items():
            seconds = 120 if name in expected else 15
            if source:
                outside[name] = pool.submit(connects, source, address, port, seconds)
            else:
                target = f"[{address}]" if ":" in address else address
                script += f"socat -u /dev/null TCP:{target}:{port},connect-timeout={seconds} && echo {name} &\n"
        found = set(ssh(f"ip netns exec pod sh -c '{script} wait'").splitlines())
    assert found | {name for name, result in outside.items() if result.result()} == expected


def start_pod():
    ssh(Path(__file__).with_name("pods.sh").read_text(encoding="utf-8"))


@pytest.fixture(scope="module", autouse=True)
def other_node():
    names = {name for _index, name in socket.if_nameindex()}
    assert "tap0" in names, "Run these tests with `make vm` or `tests/lab/vm.py run`."
    routes = f"""addr replace 10.233.65.2/32 dev lo
        addr replace fd00:64:0:1::2/128 dev lo
        route replace 10.233.64.0/24 via {VM}
        route replace fd00:64::/64 via fd00:131::11
    """
    subprocess.run(["ip", "-netns", "k8n-vm", "-batch", "-"], input=routes, text=True, check=True)
    start_pod()
    with socket.create_server(
        ("", 8080), family=socket.AF_INET6, backlog=4096, dualstack_ipv6=True
    ):
        yield


@pytest.fixture
def play(tmp_path):
    """Turns all firewalls off, and returns a function that runs a playbook."""
    ssh(RESET)
    login = yaml.safe_load((STATE / "vars.yml").read_text(encoding="utf-8"))
    variables = {
        **{name: value for name, value in login.items() if name.startswith("ansible_")},
        **yaml.safe_load((ROOT / "tests/lab/busy.yml").read_text(encoding="utf-8")),
        **SETTINGS,
    }
    groups = {
        name: {"hosts": {"vm1": None}} for name in ("kube_control_plane", "kube_node", "etcd")
    }
    environment = {
        "COLUMNS": "80",
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_PIPELINING": "1",
        "ANSIBLE_TIMEOUT": "300",
        "ANSIBLE_SSH_ARGS": "-o ControlMaster=auto -o ControlPersist=600",
        "ANSIBLE_SSH_CONTROL_PATH_DIR": str(STATE / "cp"),
    }

    def run(playbook, *options, **more):
        (tmp_path / "hosts.json").write_text(
            json.dumps({"all": {"vars": variables | more, "children": groups}})
        )
        output = subprocess.run(
            ["ansible-playbook", "-i", "hosts.json", "-b", f"k8n.cluster.{playbook}", *options],
            cwd=tmp_path, env=os.environ | environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, text=True, check=False,
        ).stdout  # fmt: skip
        print(output)
        return output

    return run


@pytest.fixture
def preflight(play, tmp_path):
    """A function that returns preflight's output and the status of each check."""

    def run():
        report = tmp_path / "report" / "preflight.json"
        report.unlink(missing_ok=True)
        output = play("preflight", k8n_report_dir=str(report.parent))
        checks = json.loads(report.read_text())["hosts"][0]["checks"]
        return output, {name: check["status"] for name, check in checks.items()}

    return run


def changed(output):
    recap = re.search(r"^vm1 +: .*changed=(\d+) +unreachable=0 +failed=0", output, re.MULTILINE)
    assert recap, "The playbook failed."
    return int(recap[1])


def test_all_traffic_passes_without_a_firewall(preflight):
    assert_only_open(set(PATHS))
    status = preflight()[1]
    checks = (
        "firewall_active",
        "kernel_module_missing",
        "kernel_forwarding_off",
        "cgroup_v1",
        "cgroup_controller_missing",
    )
    assert {each: status[each] for each in checks} == dict.fromkeys(checks, "passed")


@pytest.mark.parametrize("firewall", ENABLE)
def test_firewall_commands_printed_by_preflight_unblock_the_cluster_traffic(firewall, preflight):
    ssh(ENABLE[firewall])
    # Before the fix, all connections are blocked, except that firewalld accepts any connection that has passed a DNAT
    # rule.
    assert_only_open({name for name in PATHS if "DNAT" in name and firewall == "firewalld"})
    output, status = preflight()
    assert status["firewall_active"] == "block"

    assert f"{firewall} on this host drops" in " ".join(output.split())
    fix = output.partition("Allow this traffic")[2]
    ssh(re.search(r"^( *)Run on .* as root:\n((?:\1  .*\n)+)", fix, re.MULTILINE)[2])

    # The VM has Kubespray's default IPVS mode, in which the fix also opens the NodePort range.
    assert_only_open(CLUSTER | {"NodePort"})
    assert preflight()[1]["firewall_active"] == "passed"


@pytest.mark.parametrize("firewall", ["ufw", "firewalld"])
def test_firewall_configured_by_prepare_still_allows_cluster_traffic_after_a_reboot(
    firewall, play, preflight
):
    wanted = {
        "ansible_port": 2222,
        "prepare_firewall": firewall,
        "prepare_firewall_sources": ["10.131.1.0/24", "fd00:131::/64"],
    }
    state = "nft -s list ruleset; cat /etc/ufw/user*.rules; ls /etc/firewalld/policies"
    before = ssh(state)
    assert f"+{firewall}: active" in play("prepare", "--check", "--diff", **wanted)
    assert ssh(state) == before

    assert changed(play("prepare", **wanted))
    assert "k8n" not in ssh("systemctl list-timers --all")
    assert_only_open(CLUSTER | {"NodePort"})

    # Close the shared SSH connections before the reboot. Afterwards they could hang, because the firewall would drop
    # their packets.
    for path in (STATE / "control", *STATE.glob("cp/*")):
        subprocess.run(["ssh", "-S", path, "-O", "exit", "vm1"], check=False)
    subprocess.run([sys.executable, ROOT / "tests/lab/vm.py", "reboot"], check=True)
    start_pod()
    assert_only_open(CLUSTER | {"NodePort"})
    assert not changed(play("prepare", **wanted))
    status = preflight()[1]
    assert status["firewall_active"] == status["hostname_not_in_hosts"] == "passed"


def test_ufw_is_disabled_again_if_an_existing_rule_blocks_ssh_after_prepare_enables_it(play):
    ssh(f"ufw reject from {NODE}")
    # Set both timeouts, because prepare waits for the longer of the two before it disables the firewall again.
    output = play("prepare", prepare_firewall="ufw", prepare_timeout=90, ansible_ssh_timeout=90)
    assert "A new SSH connection failed after ufw was enabled." in output
    deadline = time.monotonic() + 900
    while not connects(NODE, VM, 22, 30):
        assert time.monotonic() < deadline, "SSH is still blocked."
        time.sleep(5)
    assert "ENABLED=no" in ssh("cat /etc/ufw/ufw.conf")
