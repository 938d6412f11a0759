# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for adding host keys to the cluster's known_hosts, and for rejecting changed ones."""

from __future__ import annotations

import base64
import subprocess

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import host_keys, report
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.host_keys import Key, find
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.mistakes import InitError
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir.nodes import Target

N1, N2, N3 = Target("n1", "10.1.1.1"), Target("n2", "10.1.1.2", 2222), Target("n3", "10.1.1.3")


def key(kind, seed):
    name = kind.encode()
    blob = len(name).to_bytes(4, "big") + name + bytes(3) + b"\x20" + bytes([seed]) * 32
    return Key(kind, base64.b64encode(blob).decode())


ED1, ED2, RSA1, ECDSA1 = (
    key("ssh-ed25519", 1),
    key("ssh-ed25519", 2),
    key("ssh-rsa", 1),
    key("ecdsa-sha2-nistp256", 1),
)


def line(name, *keys, marker=""):
    return "".join(f"{marker}{name} {each.kind} {each.blob}\n" for each in keys)


class Network:
    """A command runner that fakes ssh-keyscan and runs the real ssh-keygen."""

    def __init__(self, **shown):
        self.shown = shown
        self.asked = []

    def __call__(self, argv, seconds):
        if argv[0] == "ssh-keygen":
            return host_keys.run(argv, seconds)
        self.asked.append(list(argv))
        keys = self.shown.get(argv[-1].replace(".", "_").replace("10_1_1_", "n"))
        if keys is None:
            return "", f"# {argv[-1]}:22 SSH-2.0\nread ({argv[-1]}): No route to host\n"
        return "# comment\n" + line(argv[-1], *keys), ""


@pytest.fixture
def path(tmp_path):
    return tmp_path / "known_hosts"


def test_ssh_keyscan_error_is_truncated_and_has_control_characters_replaced(path):
    evil = "read (10.1.1.3): \x1b]0;OWNED\x07\x1b[2J\u202e" + "x" * 500

    found = find(path, [N3], True, None, lambda _argv, _seconds: ("", f"# banner\n{evil}\n"))

    [(_target, said)] = found.unanswered
    assert said == "read (10.1.1.3): ?]0;OWNED??[2J?" + "x" * 68


def test_host_keys_are_not_scanned_unless_trust_on_first_use_is_enabled(path):
    network = Network(n1=[ED1])
    found = find(path, [N1, N2], False, None, network)
    assert found.content == (
        "# SSH host keys of the cluster. With this directory's ansible.cfg, ssh trusts no others. k8n.cluster.init "
        "only adds\n"
        "# to this file.\n"
    )
    assert (found.added, found.unanswered, found.unknown) == ((), (), (N1, N2))
    assert network.asked == []


def test_trust_on_first_use_adds_one_key_per_host(path):
    network = Network(n1=[RSA1, ED1, ECDSA1], n2=[RSA1, ECDSA1])
    found = find(path, [N1, N2, N3], True, None, network)
    assert found.content.endswith(
        "to this file.\n" + line("10.1.1.1", ED1) + line("[10.1.1.2]:2222", ECDSA1)
    )
    assert found.added == ((N1, ED1), (N2, ECDSA1))
    assert found.unanswered == ((N3, "read (10.1.1.3): No route to host"),)
    assert found.unknown == (N3,)
    assert sorted(network.asked)[0] == [
        "ssh-keyscan", "-T", "10", "-p", "22", "-t", "ed25519,ecdsa,rsa", "--", "10.1.1.1",
    ]  # fmt: skip
    assert report.host_keys(found, check=False) == (
        "HOST KEYS, now trusted on first use.\n"
        "To compare, run on each host's console:\n  ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub\n"
        "\n"
        "HOST  FINGERPRINT                                         KIND\n"
        f"n1    {ED1.fingerprint}  ssh-ed25519\n"
        f"n2    {ECDSA1.fingerprint}  ecdsa-sha2-nistp256\n"
        "\n"
        "No key from 1 host:\n"
        "\n"
        "HOST  ADDRESS   PORT  ANSWER\n"
        "n3    10.1.1.3  22    read (10.1.1.3): No route to host\n"
        "\n"
        "If the SSH port or address differs, set ansible_port or ansible_host for the host in cluster.k8n.yml,\n"
        "group_vars or host_vars. For hosts behind a jump host, add this option to cluster.k8n.yml:\n"
        "bastion: user@address. SSH login to the jump host must work without a prompt.\n"
        "Otherwise, collect the keys manually and pass -e k8n_known_hosts=keys.\n"
        "With JUMPHOST replaced by your jump host, run on the control node:\n"
        "  ssh JUMPHOST ssh-keyscan -t ed25519 -p 22 10.1.1.3 >> keys"
    )


def test_ssh_keyscan_runs_on_the_jump_host_for_hosts_behind_it(path):
    behind = Target("n1", "10.1.1.1", 2222, jump="ssh://admin@198.51.100.7:22")
    asked = []

    def network(argv, seconds):
        asked.append(list(argv))
        return line("[10.1.1.1]:2222", ED1), ""

    found = find(path, [behind], True, None, network)
    assert found.content.endswith(line("[10.1.1.1]:2222", ED1))
    (argv,) = asked
    assert argv.pop(8).startswith("UserKnownHostsFile=")
    assert argv == [
        "ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-o", "StrictHostKeyChecking=yes", "-o", "--",
        "ssh://admin@198.51.100.7:22", "ssh-keyscan -T 10 -p 2222 -t ed25519,ecdsa,rsa -- 10.1.1.1",
    ]  # fmt: skip


def test_jump_host_login_failure_is_attributed_to_the_jump_host(path):
    behind = Target("n1", "10.1.1.1", jump="ssh://admin@198.51.100.7:22")
    found = find(
        path, [behind], True, None, lambda _argv, _seconds: ("", "Permission denied (publickey).\n")
    )
    assert found.unanswered == (
        (behind, "ssh://admin@198.51.100.7:22 says: Permission denied (publickey)."),
    )


def test_known_hosts_is_unchanged_if_it_already_has_a_key_of_the_host(path):
    path.write_text(line("10.1.1.1", RSA1) + "# mine")
    found = find(path, [N1], True, None, Network(n1=[ED1, RSA1]))
    assert found == host_keys.Found(path.read_text(), (), (), ())
    assert report.host_keys(found, check=False) == ""


def test_key_is_appended_on_a_new_line_if_known_hosts_lacks_a_final_newline(path):
    path.write_text("# mine")
    assert find(path, [N1], True, None, Network(n1=[ED1])).content == "# mine\n" + line(
        "10.1.1.1", ED1
    )


@pytest.mark.parametrize("shown", [[ED2], [ED2, RSA1], [RSA1]])
def test_changed_host_key_is_an_error_that_names_the_host(path, shown):
    path.write_text(line("10.1.1.1", ED1))
    with pytest.raises(InitError) as raised:
        find(path, [N1, N3], True, None, Network(n1=shown, n3=[ED1]))
    assert raised.value.mistakes == (
        f"n1 (10.1.1.1) presents a changed SSH host key: {shown[0].kind} {shown[0].fingerprint}, and {path} has "
        f"ssh-ed25519 {ED1.fingerprint}. If you are sure that the host was reinstalled, remove the old key and run "
        "the playbook again.\n"
        "Run on the control node:\n"
        f"  ssh-keygen -R 10.1.1.1 -f {path}",
    )


def test_hashed_host_names_are_recognised(path):
    path.write_text(line("10.1.1.1", ED1))
    subprocess.run(["ssh-keygen", "-H", "-f", path], check=True, capture_output=True)
    assert "10.1.1.1" not in path.read_text()
    assert find(path, [N1], False, None, Network()).unknown == ()
    with pytest.raises(InitError, match=r"n1 \(10.1.1.1\) presents a changed SSH host key"):
        find(path, [N1], True, None, Network(n1=[ED2]))


def test_no_key_is_added_for_a_host_that_matches_a_cert_authority_entry(path):
    path.write_text(line("10.1.1.*", ED2, marker="@cert-authority "))
    found = find(path, [N1], True, None, Network(n1=[ED1]))
    assert (found.added, found.unknown) == ((), ())


def test_revoked_key_is_rejected(path):
    path.write_text(line("*", ED1, marker="@revoked "))
    with pytest.raises(InitError) as raised:
        find(path, [N1], True, None, Network(n1=[ED1]))
    assert raised.value.mistakes == (
        f"n1 (10.1.1.1) presents a host key that is revoked in {path}: {ED1.fingerprint}.",
    )


def test_keys_from_a_user_supplied_file_are_merged_into_known_hosts(path, tmp_path):
    path.write_text("# mine\n" + line("10.1.1.1", ED1))
    offered = tmp_path / "offered"
    offered.write_text(line("10.1.1.1", ED1) + line("[10.1.1.2]:2222", ED2))
    found = find(path, [N1, N2, N3], False, offered, Network())
    assert found.content == path.read_text() + line("[10.1.1.2]:2222", ED2)
    assert found.unknown == (N3,)


def test_user_supplied_host_key_that_conflicts_with_known_hosts_is_rejected(path, tmp_path):
    path.write_text(line("10.1.1.1", ED1))
    offered = tmp_path / "offered"
    offered.write_text(line("10.1.1.1", ED2))
    with pytest.raises(InitError, match=r"n1 \(10.1.1.1\) presents a changed SSH host key"):
        find(path, [N1], False, offered, Network())


def test_invalid_lines_in_a_user_supplied_known_hosts_file_are_reported_by_number(tmp_path):
    offered = tmp_path / "offered"
    offered.write_text(
        "# fine\n\n" + line("a", ED1) + "root:x:0:0\na ssh-ed25519 AAAA\na ssh-rsa !\nb ssh-rsa " + ED1.blob
        + "\na ssh-ed25519 AAAA\u00e9\n",
        encoding="utf-8",
    )  # fmt: skip
    with pytest.raises(InitError) as raised:
        host_keys.given(offered)
    assert raised.value.mistakes == (
        f"k8n_known_hosts: {offered} has no host key in line 4, 5, 6, 7, 8; expected NAME TYPE KEY, as ssh-keyscan "
        "prints it.",
    )
    offered.write_text("x\n" * 8)
    with pytest.raises(InitError, match="in line 1, 2, 3, 4, 5 and 3 more; expected"):
        host_keys.given(offered)


@pytest.mark.parametrize(
    ("content", "message"),
    [(None, "No such file or directory"), (b"\xff\xfe", "it is not a text file")],
)
def test_missing_or_binary_user_supplied_known_hosts_file_is_rejected(tmp_path, content, message):
    offered = tmp_path / "offered"
    if content is not None:
        offered.write_bytes(content)
    with pytest.raises(InitError) as raised:
        host_keys.given(offered)
    assert raised.value.mistakes == (f"{offered}: {message}; expected a known_hosts file.",)


def test_fingerprint_matches_ssh_keygen(tmp_path):
    subprocess.run(
        ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", tmp_path / "k"], check=True
    )
    shown = subprocess.run(
        ["ssh-keygen", "-lf", tmp_path / "k.pub"], check=True, capture_output=True, text=True
    ).stdout
    kind, blob, _comment = (tmp_path / "k.pub").read_text().split()
    assert Key(kind, blob).fingerprint == shown.split()[1]


def test_hanging_command_times_out():
    assert host_keys.run(["sleep", "60"], 0.1) == ("", "no answer within 0 s")
    assert host_keys.run(["echo", "x"], 5) == ("x\n", "")
