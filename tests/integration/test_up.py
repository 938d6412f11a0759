# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The `up` playbook on a terminal, with lab hosts that cannot download anything."""

from __future__ import annotations

import stat
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml
from _terminal import at_terminal
from conftest import run

LAB = """\
name: up
hosts:
  - {name: n1, address: 10.94.1.2}
  - {name: n2, address: 10.94.1.3}
"""


@pytest.mark.usefixtures("kubespray")
def test_up_prompts_for_settings_only_on_the_first_run_and_stops_if_preflight_fails(
    boot: Callable[[str], Path], repository: Path, tmp_path: Path
) -> None:
    state = boot(LAB)
    command = ["ansible-playbook", "k8n.cluster.up", "--private-key", str(state / "id_ed25519")]
    source = ["-e", f"k8n_kubespray_source={repository}"]
    ran = at_terminal(
        [*command, *source],
        tmp_path,
        [
            ("The addresses of the machines", "10.94.1.2-3\r"),
            ("Use the defaults for", "n\r"),
            ("SSH user", "server\r"),
            ("SSH port", "22\r"),
            ("SSH jump host", "\r"),
            ("Control plane hosts: a count", "1\r"),
            ("etcd members: an odd count", "1\r"),
            ("Hostname pattern", "\r"),
            ("Zones, as", "\r"),
            ("Fetch the host keys now", "\r"),
            ("Trust these keys from now on?", "y\r"),
        ],
        columns=120,
    )
    screen = "\n".join(ran.screen)
    directory = tmp_path / "cluster"
    written = yaml.safe_load((directory / "cluster.k8n.yml").read_text())
    assert written["etcd"] == 1
    assert written["vars"] == {"all": {"ansible_user": "server", "ansible_port": 22}}
    assert "10.94.1.3 ssh-ed25519 " in (directory / "known_hosts").read_text()
    assert stat.S_IMODE(directory.stat().st_mode) == 0o700
    # `up` hands over to a second ansible-playbook process. Its output must appear on the screen, and `up` must exit
    # with its status.
    assert "Continuing with: ansible-playbook" in screen
    assert "FAILED after " in screen
    assert "download_unreachable" in screen
    assert ran.code == 2
    assert (directory / "reports" / "preflight.html").is_file()

    # Later runs do not prompt.
    again = run(*command, *source, cwd=directory, env={"CI": "1"})
    assert again.code == 2
    assert f"Full log: {directory}/logs/" in again.output
