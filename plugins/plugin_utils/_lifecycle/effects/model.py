# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""The expected effects of a setting, as plain data that is passed between the tasks of a playbook."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TypedDict

# The name of the extra variable in which apply tells a step's playbooks which settings the step applies, and which
# follow-up actions (such as restarts) they need.
STEP = "k8n_step_settings"
IGNORED = "k8n_ignore_live_settings"
# The follow-up action that drains a node and deletes a checkpoint of its kubelet. The executor runs it, in each wave.
CHECKPOINT = "checkpoint"


class _Deletion(TypedDict, total=False):
    """The optional keys of a Check for a leftover file or object.

    `deletion` is the [action, target] of the follow-up that deletes the leftover. `own` holds the digests that prove
    that Kubespray created it.
    """

    deletion: list[str]
    own: list[str]


class Check(_Deletion):
    """A test of whether a setting is in effect, for the settings_probe module.

    `added` and `removed` are digests of the entries that must be present and absent. `label` is shown to the user.
    """

    kind: str
    target: str
    label: str
    hosts: list[str]
    added: list[str]
    removed: list[str]
    is_certain: bool
    is_leftover: bool


class FollowUp(TypedDict):
    """An action that a changed setting needs besides the Kubespray run, such as a rollout or a deletion.

    The settings_activate module performs it. An empty `hosts` means all hosts.
    """

    action: str
    target: str
    hosts: list[str]
    before_run: bool


class Expected(TypedDict):
    """The expected effects of one variable.

    `is_changed` is true if the value differs from settings.json. `unused` is the reason why it has no effect, if any.
    `notes` are sentences for the plan. `advice` and `commands` are manual steps for a control plane host, which must
    precede the run if `is_precondition` is true.
    """

    is_changed: bool
    unused: str
    is_dormant: bool
    checks: list[Check]
    follow_ups: list[FollowUp]
    notes: list[str]
    advice: str
    commands: list[str]
    is_precondition: bool


Expectations = Mapping[str, Expected]


def nothing(is_changed: bool) -> Expected:
    return Expected(
        is_changed=is_changed, unused="", is_dormant=False, checks=[], follow_ups=[], notes=[], advice="", commands=[],
        is_precondition=False,
    )  # fmt: skip


def checks_of(expected: Expectations, host: str) -> dict[str, Check]:
    """The checks for one host, by id."""
    return {
        check_id(name, number): check
        for name, each in expected.items()
        for number, check in enumerate(each["checks"])
        if host in check["hosts"]
    }


def check_id(name: str, number: int) -> str:
    return f"{name}/{number}"
