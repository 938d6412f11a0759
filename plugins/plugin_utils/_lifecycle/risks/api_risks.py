# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Find the settings that Kubespray's templates would remove from a running API server.

This follows kubeadm-config.v1beta4.yaml.j2 and secrets_encryption.yaml.j2 of the role kubernetes/control-plane. A value
that cannot be evaluated before the run is not compared.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.k8n.cluster.plugins.module_utils._cluster.api_access import FLAGS

from ..._kubespray.settings.values import Values
from ..._text.secrets import without_url_secrets
from ..._text.words import some

# The structure of `api_server` in the result of kubeadm_state.
SHAPE = {
    "flags": {name: [str] for name in FLAGS},
    "encrypted": [str],
    "providers": [str],
    "key_names": [str],
}
UNREADABLE = "The API servers could no longer read the encrypted data in etcd."
LOCKED_OUT = "Clients that depend on this setting would lose access."
_EXTRA = "kube_kubeadm_apiserver_extra_args"
_ENCRYPTION = "encryption-provider-config"
# API server flags that Kubespray sets only if the corresponding variable is true.
SWITCHES = {
    _ENCRYPTION: "kube_encrypt_secret_data",
    "oidc-issuer-url": "kube_oidc_auth",
    "authentication-config": "kube_apiserver_use_authentication_config_file",
    "authentication-token-webhook-config-file": "kube_webhook_token_auth",
    "authorization-config": "kube_apiserver_use_authorization_config_file",
    "token-auth-file": "kube_token_auth",
}
_OIDC = {
    "oidc-issuer-url": "kube_oidc_url",
    "oidc-client-id": "kube_oidc_client_id",
    "oidc-username-claim": "kube_oidc_username_claim",
    "oidc-username-prefix": "kube_oidc_username_prefix",
    "oidc-groups-claim": "kube_oidc_groups_claim",
    "oidc-groups-prefix": "kube_oidc_groups_prefix",
}


class Risk(NamedTuple):
    """A risky change, its consequence, and the variable name with which the user confirms it."""

    variable: str
    change: str
    consequence: str

    # False if the old value is known only from settings.json.
    is_observed: bool = True


def find(live: Mapping[str, Any], values: Values) -> Iterator[Risk]:
    """Yield the risks for one API server. `live` matches SHAPE, and `values` are the variables of its host."""
    raw = values.raw(_EXTRA)
    # Evaluate each flag separately, because an unrelated flag may need facts.
    extra = (
        {name: values.evaluate(each) for name, each in raw.items()}
        if isinstance(raw, Mapping)
        else values.get(_EXTRA)
    )
    if not isinstance(extra, Mapping):
        # If the extra arguments cannot be evaluated without facts, assume that they keep every flag. Do not assume that
        # for encryption, where a wrong guess would make Secrets unreadable.
        extra = {name: None for name in FLAGS if raw and name != _ENCRYPTION}
    patches = str(values.get("kubeadm_patches") or values.raw("kubeadm_patches"))
    flags = {name: live["flags"][name] for name in FLAGS if f"--{name}=" not in patches}
    for flag, variable in SWITCHES.items():
        if flags.get(flag) and flag not in extra and is_off(values, variable):
            yield Risk(
                variable,
                f"it is disabled or unset, but the live API server has --{flag}",
                UNREADABLE if flag == _ENCRYPTION else LOCKED_OUT,
            )
    if flags.get(_ENCRYPTION) and _ENCRYPTION not in extra and values.get(SWITCHES[_ENCRYPTION]):
        yield from _encryption(live, values)
    for old, new in (
        ("oidc-issuer-url", "authentication-config"),
        ("authorization-mode", "authorization-config"),
    ):
        if flags.get(old) and not live["flags"][new] and values.get(SWITCHES[new]):
            yield Risk(
                SWITCHES[new],
                f"--{new} would replace --{old}",
                "Only the configuration file would then control access.",
            )
    for flag, variable, wanted in _wanted(flags, values):
        if flag in extra:
            variable, wanted = _EXTRA, extra[flag]
        if flag in flags and wanted is not None and _loses(flag, flags[flag], str(wanted)):
            change = f"--{flag} would change from {','.join(flags[flag]) or 'unset'} to {wanted or 'unset'}"
            empty = "The API servers would find none of the stored objects."
            yield Risk(
                variable,
                without_url_secrets(change),
                empty if flag == "etcd-prefix" else LOCKED_OUT,
            )


def is_off(values: Values, name: str) -> bool:
    """Return whether a variable is unset or false, tested as Kubespray's templates do: without the bool filter."""
    value = values.get(name)
    return values.raw(name) is None or (value is not None and not value)


def _wanted(
    flags: Mapping[str, Sequence[str]], values: Values
) -> Iterator[tuple[str, str, object]]:
    """Yield (flag, variable, value) as Kubespray would set them, ignoring the extra arguments.

    The value is "" if the flag would be absent, and None if it is unknown.
    """
    yield "etcd-prefix", _EXTRA, "/registry"
    yield "api-audiences", _EXTRA, ""
    yield "secure-port", "kube_apiserver_port", values.text("kube_apiserver_port")
    domain = values.text("dns_domain")
    yield (
        "service-account-issuer",
        "dns_domain",
        domain and f"https://kubernetes.default.svc.{domain}",
    )
    modes = values.get("authorization_modes")
    if isinstance(modes, list) and modes and is_off(values, SWITCHES["authorization-config"]):
        yield "authorization-mode", "authorization_modes", ",".join(map(str, modes))
    if flags.get("oidc-issuer-url"):
        enabled = values.get("kube_oidc_auth")
        for flag, name in _OIDC.items():
            value = "" if values.raw(name) is None else values.get(name)
            yield flag, name, value if enabled else None


def _loses(flag: str, live: Sequence[str], wanted: str) -> bool:
    def items(text: str) -> set[str]:
        return {each.strip("'\" ") for each in text.split(",")} - {""}

    # If a flag is repeated, the last value wins, except for service-account-issuer, where all values apply.
    was = items(",".join(live if flag == "service-account-issuer" else live[-1:]))
    default = {"etcd-prefix": {"/registry"}, "oidc-username-claim": {"sub"}}.get(flag, set())
    was, now = was or default, items(wanted) or default
    # For a *-prefix flag, any change counts: even adding a prefix renames users and groups. For other flags, only a
    # removed value does.
    return was != now if flag.endswith("-prefix") else not was <= now


def _encryption(live: Mapping[str, Any], values: Values) -> Iterator[Risk]:
    resources = values.get("kube_encryption_resources")
    if isinstance(resources, list):
        dropped = [
            name
            for name in live["encrypted"]
            if not any(each in resources for each in (name, "*.*", f"*.{name.partition('.')[2]}"))
        ]
        if dropped:
            yield Risk(
                "kube_encryption_resources",
                f"the new value omits {some(dropped)}, which the live API server encrypts",
                UNREADABLE,
            )
    algorithm = values.text("kube_encryption_algorithm")
    if algorithm and {*live["providers"]} - {algorithm}:
        yield Risk(
            "kube_encryption_algorithm",
            f"the new value is {algorithm}, but the live API server uses {some(live['providers'])}",
            UNREADABLE,
        )
    # Each encrypted value stores the name of its key. Kubespray keeps only the first key and names it "key", so values
    # under any other name, as after a manual rotation, become unreadable.
    if {*live["key_names"]} - {"key"}:
        yield Risk(
            "kube_encrypt_token",
            f"Kubespray writes one key named 'key', and the live API server has {some(live['key_names'])}",
            UNREADABLE,
        )
