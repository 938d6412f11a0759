# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the diagnosis of a damaged cluster for every combination of host states on common layouts.

The recovery actions are simulated here; the end-to-end tests run them.
"""

from __future__ import annotations

from dataclasses import replace
from itertools import product
from pathlib import Path

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host.installed import ENCRYPTION, KEYS
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.deployed import situation
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.recovery import identity
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.recovery.restore import model
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.diagnosis import (
    Action,
    Backup,
    Known,
    State,
    diagnose,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._live.installed import Hosts, Installed

LAYOUTS = {
    "one host": Hosts({}, ["a"], ["a"], ["a"]),
    "default": Hosts({}, ["a"], [*"abc"], [*"abcw"]),
    "stacked": Hosts({}, [*"abc"], [*"abc"], [*"abc"]),
    "dedicated": Hosts({}, ["a"], [*"def"], ["a"]),
    "one dedicated member": Hosts({}, [*"ab"], ["d"], [*"abw"]),
    "kubeadm": Hosts({}, [*"abc"], [*"abc"], [*"abcw"], by_kubeadm=True),
}
DEFAULT = LAYOUTS["default"]


def host(layout, name, state):
    serves, stores, node = (
        name in group for group in (layout.control_plane, layout.members, layout.kubelets)
    )
    healthy = Installed(
        control_plane=serves, etcd=stores, etcd_data=stores, initialized=stores, etcd_leader=stores,
        kubeadm_ran=node, joined=node, network=node,
        fingerprints={"etcd": "e", **({"kubernetes": "k"} if node else {})},
        key_files=[*(KEYS if serves else ()), *(["ca-key.pem"] if stores else ())],
    )  # fmt: skip
    return {
        State.HEALTHY: healthy,
        State.DOWN: None,
        State.BLANK: Installed(),
        State.PARTIAL: Installed(recovering=True),
        State.DATA_LOST: healthy._replace(etcd_data=False, initialized=False, etcd_leader=False),
        State.DAMAGED: healthy._replace(etcd_damaged=stores, etcd_leader=False),
        State.FOREIGN: healthy._replace(fingerprints={"kubernetes": name}),
    }[state]


def names(layout):
    return sorted({*layout.core, *layout.kubelets})


def cluster(layout, **states):
    """Return the layout with these host states. Each value is a State or a complete probe result."""
    given = {name: states.get(name, State.HEALTHY) for name in names(layout)}
    return replace(
        layout,
        found={
            name: host(layout, name, each) if isinstance(each, State) else each
            for name, each in given.items()
        },
    )


def known(layout, backup=Backup.COMPLETE):
    return Known(layout.control_plane, layout.members, names(layout), backup)


def after(layout, states, backup, found):
    """Simulate the recommended action, and return the new host states and backup state."""
    if found.action is Action.SAVE_DATA:
        return states, Backup.WITHOUT_KEYS
    if found.action is Action.FIND_BACKUP:
        return states, Backup.COMPLETE
    if found.action is Action.REBUILD_KUBEADM:
        return {**states, **dict.fromkeys(layout.control_plane, State.BLANK)}, Backup.COMPLETE
    if found.action is Action.SEPARATE_CLUSTERS:
        return {
            name: State.BLANK if each is State.FOREIGN else each for name, each in states.items()
        }, backup
    fixed = found.hosts(State.DATA_LOST, State.DAMAGED)
    if found.action is Action.START_HOSTS:
        fixed = found.hosts(State.DOWN)
    elif found.action is not Action.RECOVER_MEMBERS:
        fixed += found.lost
        # The recovery also repairs the hosts that had a different CA: they now use the only remaining one.
        fixed += (name for name in states if states[name] is State.FOREIGN)
    return {**states, **dict.fromkeys(fixed, State.HEALTHY)}, backup


def restore_mode(hosts):
    probes = {name: each and each._asdict() for name, each in hosts.found.items()}
    probes = {
        name: each and {**each, "key_files": [], "missing_files": []}
        for name, each in probes.items()
    }
    settings = {"etcd_deployment_type": "kubeadm" if hosts.by_kubeadm else "host"}
    request = model.Request(
        {"sha256": "1"}, probes, hosts.control_plane, hosts.members, settings, None
    )
    return model.mode(request, model.rebuild_progress(request, None))


@pytest.mark.parametrize("first_backup", Backup)
@pytest.mark.parametrize("layout", LAYOUTS.values(), ids=LAYOUTS)
def test_recommended_actions_recover_every_mix_of_host_states_without_losing_surviving_data(
    layout, first_backup
):
    for combination in product(State, repeat=len(names(layout))):
        states, backup, taken = dict(zip(names(layout), combination)), first_backup, []
        while (
            found := diagnose(hosts := cluster(layout, **states), known(layout, backup))
        ).action is not Action.NONE:
            assert found.action not in taken, (combination, taken)
            taken.append(found.action)
            if found.action in (Action.RESTORE_DATA, Action.FIND_BACKUP):
                assert not {states[name] for name in layout.members} & {
                    State.HEALTHY,
                    State.DOWN,
                }, combination
            if found.action is Action.RESTORE_DATA and {*found.lost} & {*layout.core}:
                assert restore_mode(hosts) in (model.Mode.REBUILD, model.Mode.NEW_ETCD), combination
            if found.action in (Action.RESTORE_KEYS, Action.REPLACE_KEYS):
                assert restore_mode(hosts) is model.Mode.KEEP_DATA, combination
            states, backup = after(layout, states, backup, found)
        # Either all hosts are installed, or there is no sign of an existing cluster.
        assert not {*states.values()} & {State.BLANK, State.PARTIAL} or not hosts.established, (
            combination
        )


@pytest.mark.parametrize("layout", LAYOUTS.values(), ids=LAYOUTS)
def test_empty_first_control_plane_or_etcd_host_is_refused_if_other_hosts_run_the_cluster(layout):
    for combination in product((State.HEALTHY, State.BLANK), repeat=len(names(layout))):
        states = dict(zip(names(layout), combination))
        firsts = {states[layout.control_plane[0]], states[layout.members[0]]}
        refused = identity.refusal(cluster(layout, **states), states)
        assert bool(refused) == (State.BLANK in firsts and State.HEALTHY in combination), states


@pytest.mark.parametrize(
    ("layout", "blank", "backup", "command"),
    [
        ("default", "w", Backup.NONE, "plan -b"),
        ("default", "b", Backup.NONE, "plan -b"),
        ("stacked", "a", Backup.NONE, "plan -b"),
        ("dedicated", "d", Backup.NONE, "plan -b"),
        ("default", "a", Backup.COMPLETE, "restore -b -e k8n_snapshot=s -e k8n_restore_data=false"),
        ("default", "a", Backup.NONE, "snapshot -b"),
        ("one dedicated member", "d", Backup.COMPLETE, "restore -b -e k8n_snapshot=s"),
    ],
)
def test_wiped_cluster_host_yields_one_blocking_finding_with_one_recovery_command(
    layout, blank, backup, command
):
    hosts = cluster(LAYOUTS[layout], **{blank: State.BLANK})
    found = diagnose(hosts, known(hosts, backup))
    (problem,) = situation.Situation(hosts, found, situation.advice(found, Path("s"))).problems
    assert (problem["id"], problem["severity"]) == ("cluster_needs_recovery", "block")
    assert problem["message"].startswith(f"{blank} is blank.")
    assert [each["line"] for each in problem["commands"]] == [
        f"ansible-playbook k8n.cluster.{command}"
    ]


def test_wiped_control_plane_host_is_detected_even_without_state_files():
    assert diagnose(cluster(DEFAULT, a=State.BLANK), Known()).action is Action.SAVE_DATA


def test_empty_host_that_was_never_in_the_cluster_needs_no_recovery():
    found = diagnose(cluster(DEFAULT, w=State.BLANK), known(DEFAULT)._replace(nodes=[*"abc"]))
    assert found.action is Action.NONE


MEMBER = Installed(
    etcd=True, etcd_leader=True, fingerprints={"etcd": "e"}, key_files=["ca-key.pem"]
)
FIRST = host(DEFAULT, "a", State.HEALTHY)


@pytest.mark.parametrize("record", [Known(), known(DEFAULT)], ids=["new", "old record"])
@pytest.mark.parametrize(
    ("first", "member"),
    [
        pytest.param(Installed(), Installed(), id="blank"),
        pytest.param(MEMBER, Installed(), id="etcd certificates"),
        pytest.param(MEMBER._replace(joined=True), MEMBER, id="during kubeadm init"),
        pytest.param(
            MEMBER._replace(etcd_data=True),
            MEMBER._replace(etcd_data=True),
            id="after kubeadm reset",
        ),
        pytest.param(
            FIRST._replace(network=False),
            MEMBER._replace(etcd_data=True, initialized=True),
            id="before join",
        ),
    ],
)
def test_interrupted_first_deployment_is_not_mistaken_for_a_cluster_that_needs_recovery(
    first, member, record
):
    hosts = cluster(DEFAULT, a=first, b=member, c=member, w=State.BLANK)
    assert identity.refusal(hosts, hosts.found) is None
    assert not diagnose(hosts, record).blocks


@pytest.mark.parametrize(
    ("states", "text"),
    [
        ({"a": FIRST._replace(key_files=KEYS)}, "would create a new etcd CA"),
        (
            {"a": FIRST._replace(fingerprints={"etcd": "new"})},
            "would overwrite the etcd CA on b, c",
        ),
        (
            {"a": FIRST._replace(kubeadm_ran=False, key_files=[*KEYS[:4], "ca-key.pem"])},
            "keys on a: sa.key, sa.pub",
        ),
        ({"a": FIRST._replace(encryption_keys=[])}, f"{ENCRYPTION} is missing on a"),
        (dict.fromkeys("abc", State.DATA_LOST), "would start an empty etcd cluster"),
        ({**dict.fromkeys("abw", State.BLANK), "c": State.DOWN}, "Cannot inspect c"),
    ],
)
def test_refusal_to_run_kubespray_names_the_ca_keys_or_etcd_data_that_would_be_replaced(
    states, text
):
    assert text in identity.refusal(cluster(DEFAULT, **states), ["a"])[0]


@pytest.mark.parametrize(
    ("results", "others", "allowed", "is_refused"),
    [
        ({"a": {"failed": True}}, State.HEALTHY, (), True),
        ({"a": {"failed": True}}, State.BLANK, (), False),
        ({"a": {"failed": True}}, State.HEALTHY, (identity.ETCD_CA, identity.KUBERNETES_CA), False),
        ({"a": {"failed": True, "unreachable": True}}, State.HEALTHY, (), False),
        ({"w": {"failed": True}}, State.HEALTHY, (), False),
    ],
)
def test_failed_probe_of_the_host_with_the_cas_is_refused_if_a_cluster_exists(
    results, others, allowed, is_refused
):
    hosts = cluster(DEFAULT, a=State.DOWN, **dict.fromkeys("bcw", others))
    assert bool(identity.uninspected(hosts, results, allowed)) is is_refused
