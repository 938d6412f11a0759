# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The upload command of the snapshot playbook."""

import pytest
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots import upload
from ansible_collections.k8n.cluster.plugins.plugin_utils._files.snapshots.options import (
    Options,
    StoreError,
)

ENCRYPTED = b"age-encryption.org/v1\n"


def command(value, recipients=("age1x",)):
    variables = {"k8n_snapshot_upload": value, "k8n_snapshot_recipients": [*recipients]}
    return Options({}, {"localhost": variables}).upload


@pytest.mark.parametrize("value", ["cp {file} 'off site'", ["cp", "{file}", "off site"]])
def test_path_reaches_the_command_as_one_word(tmp_path, value):
    snapshot = tmp_path / "a b; $(c).age"
    snapshot.write_bytes(ENCRYPTED)
    upload.run(command(value), snapshot, tmp_path)
    assert (tmp_path / "off site").read_bytes() == ENCRYPTED


@pytest.mark.parametrize(
    ("value", "content", "error"),
    [
        ("cp {file} copy", b"plain", "is not encrypted"),
        ("cp {file} missing/copy", ENCRYPTED, "cp exited with status 1: cp: .*missing/copy"),
        ("no-such-program {file}", ENCRYPTED, "Cannot run no-such-program"),
    ],
)
def test_upload_that_did_not_happen_is_an_error(tmp_path, value, content, error):
    (tmp_path / "snapshot").write_bytes(content)
    with pytest.raises(StoreError, match=error):
        upload.run(command(value), tmp_path / "snapshot", tmp_path)
    assert [each.name for each in tmp_path.iterdir()] == ["snapshot"]


@pytest.mark.parametrize(
    ("value", "recipients", "error"),
    [
        ("cp {file} hunter2", (), "only encrypted snapshots"),
        ("cp hunter2", ("age1x",), "has no {file}"),
        ("cp {file} 'hunter2", ("age1x",), "Balance its quotes"),
    ],
)
def test_bad_command_is_refused_without_quoting_it(value, recipients, error):
    with pytest.raises(StoreError, match=error) as raised:
        command(value, recipients)
    assert "hunter2" not in str(raised.value)


@pytest.mark.parametrize("value", [None, "", []])
def test_empty_value_switches_the_upload_off(value):
    assert not command(value, ())
