# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Detect user settings that Kubespray does not validate and cannot use."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Problem,
    block,
    on_control_node,
    warn,
)

from ..._kubespray import versions
from ..._kubespray.settings import booleans, images, overridden, unloaded, unread
from ..._text.outside import printable
from ..._text.words import some
from ..isolation import isolated
from ..model import INVENTORY, Check, Finding, Judged, Stage, Unknown
from ..reasons import NO_SETTINGS
from . import end_of_life

OVERRIDDEN = "variable_overridden"
CHECKS: tuple[Check, ...] = (
    Check(
        "registry_invalid",
        "registry and image names are valid",
        "block",
        Stage.INVENTORY,
        INVENTORY,
    ),
    Check(
        "kube_version_unknown",
        "Kubespray supports the requested Kubernetes version",
        "block",
        Stage.INVENTORY,
        INVENTORY,
        kubespray=("download_file_check_if_requested_kubernetes_are_supported",),
    ),
    end_of_life.CHECK,
    Check(
        "download_url_invalid",
        "download URLs are valid",
        "block",
        Stage.INVENTORY,
        INVENTORY,
    ),
    Check(
        "variable_unread",
        "no variable intended for Kubespray is ignored",
        "warn",
        Stage.INVENTORY,
        INVENTORY,
    ),
    Check(
        OVERRIDDEN,
        "the copy of Kubespray's sample overrides none of your settings",
        "warn",
        Stage.INVENTORY,
        INVENTORY,
        escalates=True,
    ),
    Check(
        "boolean_as_text",
        "Kubespray's boolean variables are not strings",
        "warn",
        Stage.INVENTORY,
        INVENTORY,
        escalates=True,
    ),
)
_MOST = 5
_LONGEST = 2000


def judge(
    wrong_images: Sequence[images.InvalidName],
    wrong_urls: Mapping[str, str],
    kubernetes: versions.Kubernetes,
    mirrors: str = "",
    nobody_reads: Sequence[unread.Unread] | Unknown = (),
    as_text: Sequence[booleans.AsText] | Unknown = (),
    not_loaded: Callable[[], Sequence[unloaded.Unloaded]] = tuple,
    outranked: Callable[[], Iterable[overridden.Overridden]] = tuple,
    is_deployed: bool = False,
) -> Judged:
    """Evaluate the checks of this module.

    `wrong_urls` maps each download variable with an invalid URL to its value. `mirrors` describes a structural error in
    containerd_registries_mirrors. `nobody_reads` lists variables that have no effect, and `as_text` lists booleans
    written as strings; either is an Unknown if it could not be determined. `not_loaded` returns the variable files
    that Ansible ignores, and `outranked` the settings that the sample overrides.
    """
    return Judged().add(
        CHECKS,
        [
            *isolated("registry_invalid", _images, wrong_images),
            *isolated("registry_invalid", _mirrors, mirrors),
            *isolated("download_url_invalid", _urls, wrong_urls),
            *isolated("kube_version_unknown", _kubernetes, kubernetes),
            *isolated(end_of_life.CHECK.id, end_of_life.judge, kubernetes),
            *(
                [nobody_reads]
                if isinstance(nobody_reads, Unknown)
                else isolated("variable_unread", _unread, nobody_reads)
            ),
            *isolated("variable_unread", lambda: _files(not_loaded())),
            *isolated(OVERRIDDEN, lambda: _overridden(outranked(), is_deployed)),
            *(
                [as_text]
                if isinstance(as_text, Unknown)
                else isolated("boolean_as_text", lambda: map(_boolean, as_text))
            ),
        ],
    )


def _kubernetes(found: versions.Kubernetes) -> Iterator[Finding]:
    if found.wanted is None or not found.known:
        yield Unknown("kube_version_unknown", NO_SETTINGS)
    elif found.missing:
        yield block("kube_version_unknown", found.sentence, versions.fix_for(found))


def _images(wrong: Sequence[images.InvalidName]) -> Iterator[Problem]:
    for each in wrong:
        better = f", for example {each.variable}: {each.name}" if each.name else ""
        yield block(
            "registry_invalid",
            f"{each.variable} is {each.value!r}, but an image name prefix must have no URL scheme and no trailing "
            "slash.",
            f"Use the form host[:port][/path], without http:// and in lower case{better}. If the registry has no "
            "TLS, add it to containerd_registries_mirrors with an http:// URL as the mirror's host.",
        )


def _mirrors(wrong: str) -> Iterator[Problem]:
    if wrong:
        yield block(
            "registry_invalid",
            f"{wrong}, so Kubespray fails when it writes containerd's configuration.",
            "Write a list of this form: [{prefix: docker.io, mirrors: [{host: 'http://10.0.0.1:5000', capabilities: "
            "[pull, resolve], skip_verify: true}]}].",
        )


def _urls(wrong: Mapping[str, str]) -> Iterator[Problem]:
    for variable, value in list(wrong.items())[:_MOST]:
        yield block(
            "download_url_invalid",
            f"{variable} is {value!r}, which is not a valid download URL.",
            f"Start the URL with http:// or https://. If {variable} is derived from files_repo, correct files_repo.",
        )


def _unread(variables: Sequence[unread.Unread]) -> Iterator[Problem]:
    for each in variables[:_MOST]:
        fix = each.advice or (
            f"If you meant {each.meant}, rename the variable; otherwise remove it."
            if each.meant
            else "Remove the variable, or look for its new name in Kubespray's sample group_vars."
        )
        reason = each.reason or "this Kubespray release does not use it"
        yield warn(
            "variable_unread",
            f"{each.name}{_where(each.places)} is set, but {reason}, so it has no effect.",
            f"{fix} If your own plays use it, add its name to the list k8n_own_variables.",
        )
    if len(variables) > _MOST:
        more = variables[_MOST:]
        yield warn(
            "variable_unread",
            f"{len(more)} more variables are also unused: {', '.join(each.name for each in more)}.",
            "Remove or rename these variables, or list them in k8n_own_variables.",
        )


def _files(files: Sequence[unloaded.Unloaded]) -> Iterator[Problem]:
    own = (
        "If only your own plays use these variables, add their names to the list k8n_own_variables."
    )
    for each in files[:_MOST]:
        fix, commands = "Rename the file after a host of the inventory, or delete it.", []
        if each.target and each.can_move:
            fix = "Move the file to where Ansible loads it. That changes the cluster's settings."
            commands = [
                on_control_node(["mkdir", "-p", str(each.target.parent)]),
                on_control_node(["mv", "-n", str(each.path), str(each.target)]),
            ]
        elif each.target:
            fix = f"Move the variables to {each.target}."
        yield warn(
            "variable_unread",
            printable(
                f"{each.path} sets {some(each.names, _MOST)} without effect: {each.reason}.",
                _LONGEST,
            ),
            printable(f"{fix} {own}", _LONGEST),
            commands,
        )
    if more := files[_MOST:]:
        yield warn(
            "variable_unread",
            printable(
                f"Ansible also does not load {some((str(each.path) for each in more), _MOST)}.",
                _LONGEST,
            ),
            "Fix the other files first, and run this check again.",
        )


def _overridden(found: Iterable[overridden.Overridden], is_deployed: bool) -> Iterator[Problem]:
    for each in found:
        yield (warn if is_deployed else block)(
            OVERRIDDEN,
            printable(
                f"{each.name} ({each.own}) has no effect: Kubespray's sample overrides it ({each.sample}).",
                _LONGEST,
            ),
            "Delete the line that you do not want."
            + (" Deleting the sample's line changes the cluster." if is_deployed else ""),
        )


def _boolean(each: booleans.AsText) -> Problem:
    meant = str(bool(each.meant)).lower()
    found = f"{each.name}{_where(each.places)} is the string {each.text!r}"
    fix = f"Use a boolean: {each.name}: {meant} in group_vars, without quotes, or -e '{{\"{each.name}\": {meant}}}'."
    if each.meant is None:
        return block(
            "boolean_as_text",
            f"{found}, but Kubespray expects true or false, and would read it as either, depending on the task.",
            f"Set {each.name} to true or false, without quotes.",
        )
    if each.fails:
        return block(
            "boolean_as_text",
            f"{found}, so Kubespray fails at {each.fails}: this ansible-core requires boolean conditions.",
            fix,
        )
    return warn(
        "boolean_as_text",
        f"{found}, and Kubespray uses it as a condition: any non-empty string counts as true, or fails the task on "
        "ansible-core 2.19 and later."
        if each.is_condition
        else f"{found}, but Kubespray expects a boolean, and may write the string into a file as it is.",
        fix,
    )


def _where(places: Sequence[str]) -> str:
    return f" ({', '.join(places[:_MOST])})" if places else ""
