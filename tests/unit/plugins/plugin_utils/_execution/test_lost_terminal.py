# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""operation.log after the terminal is closed."""

import os

from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import hangup, streams


def test_redraws_and_colors_of_a_child_run_stay_out_of_the_log(tmp_path, monkeypatch):
    terminal, lost = os.openpty()
    os.close(terminal)
    monkeypatch.setattr(streams, "STANDARD", (lost,))
    monkeypatch.setattr(hangup.processes, "run_directory", lambda: tmp_path)
    with hangup.survived(tmp_path / "operation.log", ()):
        streams.write(
            lost, b"\r1/9 | task\x1b[K\r2/9 | task\x1b[K\r\x1b[K\x1b[0;31mFAILED\x1b[0m\n"
        )
    os.close(lost)
    assert (tmp_path / "operation.log").read_bytes() == b"FAILED\n"
