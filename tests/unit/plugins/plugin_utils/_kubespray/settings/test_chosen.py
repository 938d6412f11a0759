# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for recording Kubespray settings and detecting changes per host, without storing secrets."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml
from ansible.inventory.manager import InventoryManager
from ansible.parsing import vault as ansible_vault
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible.vars.manager import VariableManager
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import recorded
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.chosen import Chosen
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings.history import History
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import guard

DEFAULTS = """
# addon_enabled has no default
kubelet_max_pods: 110
kubelet_extra: {}
kube_proxy_mode: ipvs
kube_feature_gates: []
registries: []
kube_admin_password: x
kubelet_token_webhook: true
any_errors_fatal: true
download_run_once: false
etcd_retries: 4
container_manager: containerd
containerd_snapshotter: overlayfs
crio_root: /crio
kube_encrypt_secret_data: false
supplementary_addresses_in_ssl_keys: []
"""
HOSTS = "[kube_control_plane]\nn1\n[kube_node]\nn2\nn3\n[k8s_cluster:children]\nkube_control_plane\nkube_node\n"
PASSWORD = b"of the vault"

Given = Callable[..., Chosen]


@pytest.fixture
def given(tmp_path: Path) -> Given:
    """Return a factory for Chosen, the user's Kubespray settings.

    Keyword arguments become group variables of k8s_cluster, and `files` holds more inventory files.
    """
    defaults = tmp_path / "kubespray/roles/kubespray_defaults/defaults/main/main.yml"
    defaults.parent.mkdir(parents=True)
    defaults.write_text(DEFAULTS)

    def make(
        files: dict[str, Any] | None = None, /, place: str = "inventory", **variables: Any
    ) -> Chosen:
        inventory = tmp_path / place
        # Create every file on the first call, because Ansible caches which files exist.
        empty: dict[str, Any] = {"group_vars/all.yml": {}, "host_vars/n3.yml": {}}
        of_group = {"hosts.ini": HOSTS, "group_vars/k8s_cluster.yml": variables}
        for name, content in {**empty, **of_group, **(files or {})}.items():
            (inventory / name).parent.mkdir(parents=True, exist_ok=True)
            text = content if isinstance(content, str) else yaml.safe_dump(content)
            (inventory / name).write_text(text)
        loader = DataLoader()
        loader.set_vault_secrets([("default", VaultSecret(PASSWORD))])
        manager = VariableManager(loader, InventoryManager(loader, [str(inventory / "hosts.ini")]))
        # Simulate the facts that a Kubespray run leaves behind.
        manager.set_host_facts("n1", {"ansible_memtotal_mb": 1, "kubelet_max_pods": 1})
        manager.set_nonpersistent_facts("n1", {"kubelet_max_pods": 2})
        manager.set_host_variable("n1", "kubelet_max_pods", 3)
        return Chosen(
            tmp_path / "kubespray", manager, loader, {}, ["n1", "n2", "n3"], {"kube_proxy_mode"}
        )

    return make


def test_changed_setting_is_reported_with_its_hosts(given: Given) -> None:
    before = given(kubelet_max_pods=200, own="a", kube_proxy_mode="iptables").digests
    assert [*before["n1"]] == ["kubelet_max_pods"]
    assert before["n1"] == before["n2"]
    assert given(kubelet_max_pods=200, own="b").changed(before) == {}
    everywhere = ["n1", "n2", "n3"]
    assert given(kubelet_max_pods=250).changed(before) == {"kubelet_max_pods": everywhere}
    of_one = {"host_vars/n3.yml": {"kubelet_max_pods": 250}}
    assert given(of_one, kubelet_max_pods=200).changed(before) == {"kubelet_max_pods": ["n3"]}


def test_setting_a_variable_to_its_kubespray_default_is_not_a_change(given: Given) -> None:
    nothing = given().digests
    assert nothing == {"n1": {}, "n2": {}, "n3": {}}
    assert given(kubelet_max_pods=110).changed(nothing) == {}
    assert [*given(kubelet_max_pods=111).changed(nothing)] == ["kubelet_max_pods"]
    assert given().changed(given(kubelet_max_pods=110).digests) == {}
    assert given(addon_enabled=False).changed(nothing) == {}
    assert [*given(addon_enabled=False).changed(given(addon_enabled=True).digests)] == [
        "addon_enabled"
    ]
    assert [*given().changed(given(kubelet_max_pods=111).digests)] == ["kubelet_max_pods"]


def test_templated_setting_is_compared_by_its_rendered_value_on_each_host(given: Given) -> None:
    text = "{{ most + 10 if 'kube_node' in group_names else most }}"
    before = given(kubelet_max_pods=text, most=200).digests
    assert before["n1"] != before["n2"] == before["n3"]
    assert given(kubelet_max_pods=text, most=200).changed(before) == {}
    assert [*given(kubelet_max_pods=text, most=190).changed(before)] == ["kubelet_max_pods"]
    named = given(kubelet_extra="{{ inventory_hostname }}").digests
    assert len({digest for each in named.values() for digest in each.values()}) == 3


def test_host_independent_template_is_evaluated_once(given: Given) -> None:
    """Evaluating it per host would be quadratic: each host would load the variables of all the others."""
    others = (
        "{{ groups['all'] | map('extract', hostvars, 'ip') | list }} {{ hostvars.n1.ansible_host }}"
    )
    alike = given(kubelet_extra=others)
    assert alike.values("n2") is alike.values("n3")
    own = given(kubelet_extra="{{ hostvars[inventory_hostname]['ip'] }}")
    assert own.values("n2") is not own.values("n3")


def test_moving_the_inventory_is_not_a_change(given: Given) -> None:
    here = given(kubelet_extra="{{ inventory_dir }}/a").digests
    assert given(place="somebody/else", kubelet_extra="{{ inventory_dir }}/a").changed(here) == {}
    assert given(kubelet_extra="{{ inventory_dir }}/b").changed(here) != {}


def test_setting_digests_are_stable_across_ansible_versions_and_runs(given: Given) -> None:
    """The digest must not depend on whether a template yields 120 or '120', nor on the order that `union` returns."""
    number = given(kubelet_max_pods="{{ 100 + 20 }}").digests
    assert given(kubelet_max_pods=120).digests == given(kubelet_max_pods="120").digests == number
    names = [f"x{number}" for number in range(20)]
    united = "{{ names | union(['a']) }}"
    one = given(registries="{{ mine }}", mine=united, names=names)
    assert given(registries="{{ mine }}", mine=united, names=names[::-1]).digests == one.digests
    assert given(registries=names).digests != given(registries=names[::-1]).digests


@pytest.mark.parametrize("name", ["any_errors_fatal", "download_run_once", "etcd_retries"])
def test_retry_and_download_variables_that_do_not_affect_the_cluster_are_not_tracked(
    given: Given, name: str
) -> None:
    assert given(**{name: 1}).digests["n1"] == {}
    # The variable is also ignored if an existing state file contains it.
    assert given().changed({"n1": {name: "1"}}) == {}


def test_new_host_is_not_reported_as_changed(given: Given) -> None:
    before = {"n1": given(kubelet_max_pods=200).digests["n1"]}
    assert given(kubelet_max_pods=250).changed(before) == {"kubelet_max_pods": ["n1"]}


@pytest.mark.parametrize(
    "variables",
    [
        {"kube_admin_password": "1234"},
        {"registries": [{"host": "a", "password": "1234"}]},
        {"registries": [{"host": "a", "header": {"Authorization": ["Basic MTIzNA=="]}}]},
        {"registries": "http://me:1234@registry"},
        {"kubelet_extra": "plugins:\n  token = '1234'"},
        {"kubelet_extra": "{{ vault_of_mine }}", "vault_of_mine": "1234"},
        {"kubelet_extra": "{{ mine }}", "mine": {"password": "1234"}},
    ],
)  # fmt: skip
def test_setting_that_may_contain_a_secret_is_not_stored_as_an_unkeyed_hash(
    given: Given, variables: dict[str, Any]
) -> None:
    assert given(**variables).digests["n1"] == {}


def test_vault_encrypted_setting_is_not_stored_as_an_unkeyed_hash(given: Given) -> None:
    vault = VaultLib([("default", VaultSecret(PASSWORD))])
    lines = vault.encrypt("1234").decode().splitlines()
    text = "kubelet_extra: !vault |\n" + "".join(f"  {line}\n" for line in lines)
    assert given({"group_vars/all.yml": text}).digests["n1"] == {}


def test_boolean_setting_is_not_treated_as_a_secret_even_if_its_name_contains_token(
    given: Given,
) -> None:
    before = given(kubelet_token_webhook=True).digests
    assert [*before["n1"]] == ["kubelet_token_webhook"]
    assert "True" not in json.dumps(before)


KEY = b"k" * 32
GROUP = "group_vars/k8s_cluster.yml"


def stored(chosen):
    history = History(chosen, None, KEY)
    return history.text(history.digests, True)


def since(text, chosen, key=KEY):
    return History(chosen, recorded.STATE.loads(text), key)


def review(text, chosen, key=KEY):
    history = since(text, chosen, key)
    changed = history.changed(history.recorded.hosts)
    return [line for name, hosts in changed.items() for line in history.describe(name, hosts)]


def encrypted(text):
    return VaultLib([("default", VaultSecret(PASSWORD))]).encrypt(text).decode()


def test_changed_setting_is_shown_with_old_and_new_value_and_the_file_that_sets_it(given):
    before = stored(given(kubelet_max_pods=200))
    files = {
        "host_vars/n3.yml": {"kubelet_max_pods": 50},
        "group_vars/all.yml": {"kubelet_max_pods": 7},
    }
    assert review(before, given(files, kubelet_max_pods=250)) == [
        f"kubelet_max_pods on n1, n2: 200 -> 250 (set in {GROUP})",
        "kubelet_max_pods on n3: 200 -> 50 (set in host_vars/n3.yml)",
    ]
    assert review(before, given()) == [
        f"kubelet_max_pods: 200 -> default 110 (no longer set, was in {GROUP})"
    ]
    inline = {"hosts.ini": f"{HOSTS}[all:vars]\nkubelet_max_pods=9\n"}
    assert review(stored(given()), given(inline)) == [
        "kubelet_max_pods: default 110 -> 9 (set in hosts.ini)"
    ]


@pytest.mark.parametrize(
    "content",
    [
        lambda secret: f"kube_admin_password: {secret}",
        lambda secret: f"kube_admin_password: '{{{{ own }}}}'\nown: {secret}",
        lambda secret: f"registries: [{{host: a, auth: {secret}}}]",
        lambda secret: f"registries: http://me:{secret}@proxy",
        lambda secret: f"registries: me:{secret}@proxy",
        lambda secret: f"registries: [{{name: DB_PASSWORD, value: {secret}}}]",
        lambda secret: f"registries: \"{{{{ lookup('env', 'UNSET', default='{secret}') }}}}\"",
        lambda secret: encrypted(f"registries: {secret}"),
        lambda secret: encrypted(f"mine: {secret}"),
        lambda secret: "registries: !vault |\n  " + encrypted(secret).replace("\n", "\n  "),
    ],
)
def test_changed_secret_is_reported_without_its_value_being_shown_or_stored(
    given, content, monkeypatch
):
    # Set up the global vault context that ansible-core 2.19 and later need, which the command line normally does.
    if context := getattr(ansible_vault, "VaultSecretsContext", None):
        monkeypatch.setattr(context, "_current", context([("default", VaultSecret(PASSWORD))]))

    def chosen(secret):
        return given(
            {"group_vars/all.yml": content(secret)},
            kubelet_extra="{{ via }}",
            via="{{ mine | default('') }}",
        )

    before = stored(chosen("hunter1"))
    assert review(before, chosen("hunter1")) == []
    lines = review(before, chosen("hunter2"))
    assert len(lines) == 1 and ": changed (value hidden; set in group_vars/" in lines[0]
    assert "hunter" not in before + lines[0]


@pytest.mark.parametrize("key", [None, b"another"])
def test_secret_is_reported_as_not_compared_if_the_hash_key_is_missing_or_different(given, key):
    before = stored(given(kube_admin_password="a"))
    assert review(before, given(kube_admin_password="a"), key) == []
    assert since(before, given(kube_admin_password="a"), key).uncompared() == [
        "kube_admin_password"
    ]
    assert "no longer set" in review(before, given(), key)[0]
    assert "changed" in review(stored(given()), given(kube_admin_password="a"), key)[0]


def test_an_unchanged_line_of_kubesprays_sample_needs_no_key(given, tmp_path):
    lookup = "{{ lookup('password', 'admin.creds') }}"
    (sample := tmp_path / "kubespray/inventory/sample" / GROUP).parent.mkdir(parents=True)
    sample.write_text(yaml.safe_dump({"kube_admin_password": lookup}))
    for value, uncompared in ((lookup, []), ("mine", ["kube_admin_password"])):
        before = stored(given(kube_admin_password=value))
        assert since(before, given(kube_admin_password=value), None).uncompared() == uncompared


def test_settings_file_in_format_1_is_migrated_without_inventing_or_losing_a_change(given):
    same = {"kube_admin_password": "a", "registries": ["r"]}
    old = json.dumps({"version": 1, "hosts": given(kubelet_max_pods=200, **same).digests})
    assert review(old, given(kubelet_max_pods=200, **same)) == []
    now = given(kubelet_max_pods=250, **same)
    migrated = since(old, now).text(json.loads(old)["hosts"], False)
    assert review(old, now) == [f"kubelet_max_pods: (not recorded) -> 250 (set in {GROUP})"]
    assert review(migrated, now) == [f"kubelet_max_pods: changed (value hidden; set in {GROUP})"]
    assert review(migrated, given(kubelet_max_pods=200, **same)) == []
    for text in (old, migrated):
        assert since(text, now).uncompared() == ["kube_admin_password"]
    assert since(migrated, now).old_value("registries", "n1") == '["r"]'


@pytest.mark.parametrize(
    ("name", "old", "new", "refused"),
    [
        ("containerd_snapshotter", "overlayfs", "zfs", True),
        ("crio_root", "/a", "/b", False),
        ("supplementary_addresses_in_ssl_keys", ["a"], ["b"], True),
        ("supplementary_addresses_in_ssl_keys", ["a"], ["a", "b"], False),
        ("kube_encrypt_secret_data", True, False, True),
        ("kube_encrypt_secret_data", False, True, False),
        ("kubelet_max_pods", 1, 2, False),
    ],
)
def test_risky_setting_change_such_as_disabling_secret_encryption_needs_confirmation(
    given, name, old, new, refused
):
    history = since(stored(given(**{name: old})), given(**{name: new}))
    view = SimpleNamespace(control_plane=["n1"])
    risks = guard.risks_of(view, {"n1": {"unreachable": True}}, history)
    assert [risk.variable for risk in risks] == ([name] if refused else [])
    assert guard.risks_of(view, {"n1": {"ran": False}}, history) == []


def vaulted(value):
    text = VaultLib([("default", VaultSecret(PASSWORD))]).encrypt(f"crio_root: {value}")
    return {"group_vars/all.yml": text.decode()}


def test_value_from_a_vault_file_has_a_keyed_digest_and_an_unkeyed_one_is_converted(given):
    now = given(vaulted("/a"))
    plain = now.digests["n1"]["crio_root"]
    old = recorded.Recorded(now.digests, {}, {}, ())
    assert old.is_due
    converted = since(old.text(), given(vaulted("/b"))).text(old.hosts, False)
    for text in (stored(given(vaulted("/a"))), converted):
        assert plain not in text
        assert not recorded.STATE.loads(text).is_due
        assert review(text, given(vaulted("/a"))) == review(text, given(crio_root="/a")) == []
        assert len(review(text, given(vaulted("/b")))) == 1
        assert since(text, given(vaulted("/a")), b"other").uncompared() == ["crio_root"]


@pytest.mark.parametrize(
    ("source", "is_unseen"),
    [
        ("-e", True),
        ("-e @hardening.yml", True),
        ("group_vars/all/vault.yml", True),
        ("group_vars/all/ignored.yml", True),
        ("group_vars/all/deleted.yml", False),
        (GROUP, False),
    ],
)
def test_setting_whose_source_this_run_lacks_is_not_removed_unasked(
    given, tmp_path, source, is_unseen
):
    before = stored(given(kubelet_max_pods=200)).replace(GROUP, source)
    subprocess.run(["git", "init", "-q", tmp_path], check=True)
    (tmp_path / ".gitignore").write_text("ignored.yml\n")
    risks = guard.out_of_sight(since(before, given()), ["kubelet_max_pods"])
    assert [source in what for what, _fix in guard.refusals(risks, ())] == [True] * is_unseen
    assert guard.refusals(risks, ["kubelet_max_pods"]) == []
    assert since(before, given(kubelet_max_pods=200)).out_of_sight() == {}
