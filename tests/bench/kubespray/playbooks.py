# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Time each playbook on the unchanged default cluster, run directly and imported into another playbook.

Run as root; see tests/bench/README.md.
"""

from __future__ import annotations

import sys
from functools import partial

from runs import set_up

# Import `runs` first: it adds tests/e2e to sys.path, which the imports below need.
# isort: split
import _default
import _measured
from _cluster import well

# The options of each playbook. {way} differs between its two runs.
PLAYBOOKS = {
    "dynamic_groups": "",
    "controller": f"-e k8n_dir=. {_default.OFFLINE}",
    "init": "-e k8n_dir=.",
    "upgrade_path": "",
    "batches": "-e k8n_batches_dir=batches",
    "preflight": "",
    "audit": "",
    "prepare": "",
    "verify": "",
    "adopt": "",
    "support": "",
    "plan": "",
    "apply": "",
    "converge": "",
    "deploy": "",
    "up": "-e k8n_dir=.",
    "kubespray": "-e k8n_playbook=facts",
    "renew": "",
    "kubeconfig": "-e k8n_kubeconfig_user={way} -e k8n_kubeconfig_role=view",
    "maintain": f"--limit {_default.THIRD} -e k8n_maintain_reboot=never -e k8n_maintain_tasks=work.yml",
    "snapshot": "",
    "unpack": "-e k8n_dir=../{way} -e k8n_snapshot=$(ls $PWD/.k8n/snapshots/*.tar.gz | tail -1)",
}
say = partial(print, flush=True)


def row(cluster, name):
    (cluster.directory / "work.yml").write_text("- ansible.builtin.ping:\n")
    (cluster.directory / "imports.yml").write_text(f"- import_playbook: k8n.cluster.{name}\n")
    runs = []
    for way, playbook in (("direct", f"k8n.cluster.{name}"), ("imported", "imports.yml")):
        options = PLAYBOOKS[name].format(way=way)
        runs.append(cluster.paste(f"ansible-playbook {playbook} -b -K {options}"))
        well(runs[-1])
    split = ", ".join(map(str, _measured.split(runs[0]).values()))
    return f"| {name} | {runs[0].seconds:.1f} | {runs[1].seconds:.1f} | {split} |"


def main():
    if unknown := {*sys.argv[1:]} - PLAYBOOKS.keys():
        sys.exit(f"No such playbook: {unknown.pop()}. Choose from: {', '.join(PLAYBOOKS)}")
    set_up()
    with _default.running(say) as cluster:
        say(
            "| playbook | direct | imported | changing, unchanged, skipped, ours |\n|---|---|---|---|"
        )
        for name in sys.argv[1:] or PLAYBOOKS:
            say(row(cluster, name))


if __name__ == "__main__":
    main()
