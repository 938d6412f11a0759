# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test which Kubernetes API requests of verify's workload test are retried, with mock responses."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._workload.api import Api, ApiError

RESET = ApiError(
    "rpc error: code = Unavailable desc = error reading from server: connection reset by peer", 500
)
EXISTS = ApiError("already exists", 409)
BODY = {"metadata": {"name": "a"}}


@pytest.fixture
def api(monkeypatch):
    monkeypatch.setattr("time.sleep", Mock())
    monkeypatch.setattr(Api, "_send", Mock())
    return Api.__new__(Api)


@pytest.mark.parametrize(
    ("errors", "last"),
    [
        ([RESET] * 3, ("POST", "/pods")),
        ([ApiError("etcdserver: leader changed", 500), EXISTS], ("GET", "/pods/a")),
    ],
)
def test_api_write_is_retried_after_a_transient_etcd_error(api, errors, last):
    api._send.side_effect = [*errors, BODY]
    assert api.request("POST", "/pods", BODY) == BODY
    assert api._send.call_args.args[:2] == last


@pytest.mark.parametrize(
    ("error", "requests"),
    [(RESET, 4), (EXISTS, 1), (ApiError("etcdserver: mvcc: database space exceeded", 500), 1)],
)
def test_api_error_is_raised_after_retries_if_transient_and_immediately_otherwise(
    api, error, requests
):
    api._send.side_effect = error
    with pytest.raises(ApiError):
        api.request("POST", "/pods", BODY)
    assert api._send.call_count == requests
