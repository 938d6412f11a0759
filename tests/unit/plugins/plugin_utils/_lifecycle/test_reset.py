# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test that a reset must be confirmed with the cluster name."""

from __future__ import annotations

import pytest
from ansible.errors import AnsiblePromptInterrupt, AnsiblePromptNoninteractive
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible.refused import RefusedError
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import reset


class Display:
    """A fake terminal that returns these answers."""

    def __init__(self, *answers: bytes | Exception) -> None:
        self.answers = list(answers)

    def prompt_until(self, _question: str) -> bytes:
        answer = self.answers.pop(0)
        if isinstance(answer, Exception):
            raise answer
        return answer

    def display(self, text: str) -> None:
        """Discard the output."""


@pytest.fixture(autouse=True)
def no_ci(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("CI", raising=False)


@pytest.mark.parametrize(("answer", "snapshot"), [(b"", True), (b"y", True), (b"n", False)])
def test_etcd_snapshot_is_offered_after_the_user_types_the_cluster_name(
    answer: bytes, snapshot: bool
) -> None:
    assert reset.confirmed("prod", None, Display(b"prod", answer), True) is snapshot


def test_k8n_reset_set_to_the_cluster_name_confirms_the_reset_without_a_prompt() -> None:
    assert reset.confirmed("prod", "prod", Display(), True) is True
    assert reset.confirmed("prod", "prod", Display(), False) is False


@pytest.mark.parametrize(
    ("given", "answer", "why"),
    [
        (
            "Prod",
            b"",
            "This cluster is called prod, after its directory, not 'Prod'. Nothing was changed.",
        ),
        (
            True,
            b"",
            "This cluster is called prod, after its directory, not True. Nothing was changed.",
        ),
        (
            None,
            b"yes",
            "This cluster is called prod, after its directory, not 'yes'. Nothing was changed.",
        ),
        (
            None,
            b"",
            "This cluster is called prod, after its directory, not ''. Nothing was changed.",
        ),
        (None, AnsiblePromptInterrupt("x"), "Stopped. Nothing was changed."),
        (
            None,
            AnsiblePromptNoninteractive("x"),
            "No terminal to confirm the reset. Nothing was changed. To reset it: -e k8n_reset=prod",
        ),
    ],
)
def test_reset_is_refused_unless_confirmed_with_the_exact_cluster_name(
    given: object, answer: bytes | Exception, why: str
) -> None:
    with pytest.raises(RefusedError) as caught:
        reset.confirmed("prod", given, Display(answer), True)
    assert caught.value.msg == why


def test_ctrl_c_at_the_snapshot_prompt_cancels_the_reset() -> None:
    with pytest.raises(RefusedError, match=r"^$") as caught:
        reset.confirmed("prod", None, Display(b"prod", AnsiblePromptInterrupt("x")), True)
    assert caught.value.msg == "Stopped. Nothing was changed."


def test_next_cluster_gets_neither_the_state_nor_the_keys(tmp_path):
    for name in (
        ".k8n/deployed.json",
        ".k8n/facts/a",
        ".k8n/init.json",
        "credentials/a.creds",
        "credentials/own",
    ):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(name)
    assert reset.clear(tmp_path, tmp_path / "credentials")
    (moved,) = tmp_path.glob(".k8n/credentials.before-*/*")
    assert moved.read_text() == "credentials/a.creds"
    assert {path.name for path in tmp_path.glob(".k8n/[!c.]*")} == {"init.json"}
    assert [path.name for path in tmp_path.glob("credentials/[!.]*")] == ["own"]
    assert not reset.clear(tmp_path, tmp_path / "credentials")
