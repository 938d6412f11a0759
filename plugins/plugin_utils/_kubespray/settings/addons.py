# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The images, charts and archives that CNIs and add-ons fetch outside Kubespray's enabled `downloads`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ..._ansible.templates import trusted
from ..._text.versions import version
from ..collection import unreadable
from ..contract.declared import ADDONS_WITH_IMAGES, Role
from . import files
from .values import Values

IMAGE_LINE = re.compile(r"^[ -]*image: *(\S.*?) *$", re.MULTILINE)
_CILIUM_CHARTS = "https://helm.cilium.io"
_BY_TAG = {"image": {"useDigest": False}}
# Helm values that make Cilium pull its images by tag. The chart's default digests do not fit: they refer to
# multi-architecture indexes, and to the chart's image versions instead of Kubespray's.
CILIUM_BY_TAG = {
    **_BY_TAG,
    **dict.fromkeys(("operator", "envoy", "certgen"), _BY_TAG),
    "hubble": {"relay": _BY_TAG, "ui": {"backend": _BY_TAG, "frontend": _BY_TAG}},
}


class Image(NamedTuple):
    """An add-on image. `optional` is true if Kubespray succeeds without it and only the add-on fails."""

    what: str
    name: str
    optional: bool


class Chart(NamedTuple):
    """A Helm chart. `variable` is the setting for its repository URL, and `client` is "helm" or "cilium".

    `cached` is the file in which the client keeps the chart. `built_in` is true if the client's binary may include it.
    """

    what: str
    url: str
    variable: str
    client: str
    cached: str = ""
    built_in: bool = False


def has_cilium(values: Values) -> bool:
    plugin = values.text("kube_network_plugin")
    return plugin == "cilium" or bool(values.flag("cilium_deploy_additionally"))


def cilium_value(values: Values, key: str) -> Any:
    """Return the Cilium Helm value that the user has set for a dotted key, or None."""
    flags = values.text("cilium_install_extra_flags") or ""
    if given := re.findall(rf"""[\s,="']{re.escape(key)}=["']?([^\s,"']+)""", flags):
        return given[-1]
    found = values.get("cilium_extra_values")
    for part in key.split("."):
        found = found.get(part) if isinstance(found, Mapping) else None
    return found


def cilium_uses_digests(values: Values) -> bool:
    return has_cilium(values) and values.truth(cilium_value(values, "image.useDigest")) is not False


def archives(values: Values) -> dict[str, dict[str, Any]]:
    """Return the `downloads` entries that a role fetches as archives even if they are not enabled as files.

    Each name maps to the keys to override in its entry, such as {"file": True}.
    """
    found: dict[str, dict[str, Any]] = {}
    on = {"file": True, "container": False, "groups": ["kube_control_plane"]}
    if (
        values.text("etcd_deployment_type") == "kubeadm"
        and values.text("container_manager") != "docker"
    ):
        found["etcd"] = {**on, "checksum": values.raw("etcd_binary_checksum")}
    if _has_approver(values) or _has_cni_chart(values):
        found["helm"] = on
    return found


def charts(values: Values, root: Path) -> Iterator[Chart]:
    if has_cilium(values):
        variable = "cilium_install_extra_flags"
        flags = values.text(variable) or ""
        if "--chart-directory" not in flags:
            own = re.search(r"""--repository[= ]+["']?([^\s"']+)""", flags)
            url, wanted = own[1] if own else _CILIUM_CHARTS, values.text("cilium_version")
            # For its default repository, the CLI includes the charts that existed at its release. The last 0.18 release
            # predates Cilium 1.19.
            is_newer = version(wanted) >= (1, 19) and () < version(
                values.text("cilium_cli_version")
            ) < (0, 19)
            cached = f"~root/.cache/cilium-cli/cilium-{wanted}.tgz"
            yield Chart(
                "Cilium", url, variable, "cilium", cached, url == _CILIUM_CHARTS and not is_newer
            )
    if _has_approver(values):
        variable = "kubelet_csr_approver_repository_url"
        url = _in_role(values, root / "roles" / Role.CSR_APPROVER).text(variable)
        yield Chart("kubelet-csr-approver", url or "", variable, "helm")
    if _has_cni_chart(values):
        variable = "custom_cni_chart_repository_url"
        yield Chart("the custom CNI", values.text(variable) or "", variable, "helm")


def images(values: Values, root: Path) -> Iterator[Image]:
    """Yield the images of Cilium and the enabled add-ons. Some may also be listed in `downloads`."""
    if has_cilium(values):
        yield from _cilium(values)
    for role in _roles(values):
        directory = root / "roles" / role
        own = _in_role(values, directory)
        for template in templates(directory):
            name = own.evaluate(trusted(template))
            if isinstance(name, str) and ":" in name:
                yield Image(directory.name, name, optional=True)


def templates(role: Path) -> list[str]:
    """The values of the image fields in a role's manifests, not yet evaluated."""
    found = []
    for path in sorted(role.glob("templates/**/*.j2")):
        try:
            found += IMAGE_LINE.findall(path.read_text(encoding="utf-8"))
        except (OSError, ValueError) as exc:
            raise unreadable(path, exc) from exc
    return list(dict.fromkeys(each.strip("\"'") for each in found))


def _roles(values: Values) -> Iterator[str]:
    yield from (role for variable, role in ADDONS_WITH_IMAGES.items() if values.flag(variable))
    if values.flag("cinder_csi_enabled"):
        yield Role.SNAPSHOT_CONTROLLER
    if values.text("kube_network_plugin") == "kube-ovn":
        yield Role.KUBE_OVN
    if values.text("cloud_provider") == "external":
        yield f"{Role.CLOUD_CONTROLLERS}/{values.text('external_cloud_provider')}"


def _cilium(values: Values) -> Iterator[Image]:
    def flag(key: str) -> bool | None:
        return values.truth(cilium_value(values, key))

    clouds = {"eni": "aws", "azure": "azure", "alibabacloud": "alibabacloud"}
    cloud = next((name for key, name in clouds.items() if flag(f"{key}.enabled")), "generic")
    parts = [("operator", "cilium_operator", f"-{cloud}")]
    # Envoy has its own DaemonSet from Cilium 1.16 on.
    old = re.match(r"v?1\.1[0-5]\.", values.text("cilium_version") or "")
    envoy = flag("envoy.enabled")
    if flag("l7Proxy") is not False and (not old if envoy is None else envoy):
        # Kubespray v2.32 renamed these variables.
        is_renamed = values.raw("cilium_envoy_image_repo") is not None
        parts.append(("envoy", "cilium_envoy" if is_renamed else "cilium_hubble_envoy", ""))
    for key, prefix, suffix in parts:
        repository = cilium_value(values, f"{key}.image.repository") or values.text(
            f"{prefix}_image_repo"
        )
        tag = cilium_value(values, f"{key}.image.tag") or values.text(f"{prefix}_image_tag")
        name = cilium_value(values, f"{key}.image.override") or f"{repository}{suffix}:{tag}"
        yield Image(f"cilium-{key}{suffix}", str(name), optional=False)


def _has_approver(values: Values) -> bool:
    own = values.flag("kubelet_csr_approver_enabled")
    return bool(values.flag("kubelet_rotate_server_certificates") if own is None else own)


def approver_resolves_nodes(values: Values) -> bool:
    """Return whether kubelet-csr-approver would deny the request of a node whose name is not in DNS."""
    given = values.get("kubelet_csr_approver_values")
    bypass = given.get("bypassDnsResolution") if isinstance(given, Mapping) else None
    return _has_approver(values) and not values.truth(bypass)


def _has_cni_chart(values: Values) -> bool:
    custom = values.text("kube_network_plugin") == "custom_cni"
    return custom and bool(values.text("custom_cni_chart_release_name"))


def _in_role(values: Values, role: Path) -> Values:
    """Return `values` plus the role's defaults. Loading every add-on's defaults up front would slow each run."""
    defaults = files.variables(role / "defaults/main.yml")
    return values.beside({key: each for key, each in defaults.items() if values.get(key) is None})
