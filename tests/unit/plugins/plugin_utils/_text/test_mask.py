# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the mask for text from hosts and logs."""

from __future__ import annotations

import base64
import io

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.rollback import answers
from ansible_collections.k8n.cluster.plugins.plugin_utils._progress import failure, log
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.mask import Mask

TOKEN, KEY = "q7xk2m.4fj8s0d1l5w9c3zb", "0123456789abcdef" * 4
KUBEADM = (
    f"[upload-certs] Using certificate key:\n{KEY}\njoin --token {TOKEN} --certificate-key {KEY}"
)


@pytest.mark.parametrize("secret", ["correct horse battery", "it's-battery", 'a"b\\battery'])
def test_known_value_is_hidden_whole(secret):
    assert (
        Mask([secret])(f"login failed: password={secret} (1)")
        == "login failed: password=HIDDEN (1)"
    )


@pytest.mark.parametrize("user", ["a", "ab", "abc"])
def test_known_value_is_found_in_base64_at_any_offset(user):
    encoded = base64.b64encode(f"{user}:battery-staple".encode()).decode()
    assert len(Mask(["battery-staple"])(encoded).replace("HIDDEN", "")) <= 12


@pytest.mark.parametrize(
    "text",
    [
        'Authorization = ["Basic SECRETSECRETSECRET"]',
        "https://store.example/kubelet?sp=r&sig=SECRET",
        "https://store.example/kubelet?X-Amz-Signature=SECRET",
    ],
)
def test_unknown_credential_is_hidden(text):
    assert "SECRET" not in Mask()(text)


def logged(text):
    stream = io.StringIO()
    log.LogDisplay(None, log.Log(stream, print), print, None).display(text)
    return stream.getvalue()


@pytest.mark.parametrize(
    "output",
    [
        logged,
        lambda text: failure.said({"rc": 1, "stdout": text}),
        lambda text: answers.masked([{"error": text}], None),
    ],
    ids=["log", "failed task", "rollback"],
)
def test_join_secrets_leave_through_no_output(output):
    shown = str(output(KUBEADM))
    assert "upload-certs" in shown
    assert TOKEN not in shown and KEY not in shown


def test_our_own_advice_is_not_masked():
    advice = "Set ansible_become_password: '{{ vault_password }}'"
    assert failure.said({"msg": advice}) == (advice,)
