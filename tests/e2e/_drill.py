# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Helpers that recover a cluster by running only the commands that the playbooks print."""

from __future__ import annotations

import re

from _cluster import APPLY, PLAN, VERIFY, well
from _fixes import printed

_ROUNDS = 6


def carry_out(cluster, line):
    """Run a printed command as a user would, and return the last playbook run that this leads to.

    If the command asks for a confirmation option, run it again with that option. If it prints a plan, apply the plan.
    """
    ran = cluster.paste(line)
    asked = re.search(r"add: (-e k8n_(?:confirm|reset|restore_cluster)=[\w.,]+)", ran.output)
    if ran.code and asked and asked[1] not in line:
        return carry_out(cluster, f"{line} {asked[1]}")
    applies = [each for each in printed(well(ran)) if each.purpose == "To apply it"]
    return carry_out(cluster, applies[0].line) if applies else ran


def steps(cluster, *options):
    """Run the plan playbook, and return each planned step as a tuple such as ("join", "node2")."""
    well(cluster.run(*PLAN, *options))
    return [(step["what"], *step["hosts"]) for step in cluster.state_file("plan.json")["steps"]]


def refusals(cluster, *options):
    """Run the plan playbook, assert that it refuses to make a plan, and return its reasons."""
    (cluster.directory / ".k8n/plan-result.json").unlink(missing_ok=True)
    ran = cluster.run(*PLAN, *options)
    assert ran.code == 2, ran.output[-5000:]
    return cluster.state_file("plan-result.json")["refused"]


def change(cluster, **variables):
    """Set Kubespray variables, then run plan and apply. Return the plan's last step and the result of apply."""
    cluster.set_variables(**variables)
    assert steps(cluster)
    step = cluster.state_file("plan.json")["steps"][-1]
    well(ran := cluster.run(*APPLY))
    return step, ran


def resume_command(output):
    """Return the resume command from the last screen of the output, or None."""
    last = printed("\n".join(output.splitlines()[-23:]))
    return next((each.line for each in last if each.purpose == "To resume it"), None)


def accept_host_keys(cluster, ran):
    """If the output of `ran` has commands that accept changed SSH host keys, run them and return True."""
    lines = [each.line for each in printed(ran.output) if each.purpose == "In a cluster directory"]
    if lines:
        well(cluster.paste("; ".join(lines)))
    return bool(lines)


def wait_for_pods(cluster, ran):
    """If the output of `ran` has a command that waits for starting pods, run it and return its result, else None."""
    line = next((each.line for each in printed(ran.output) if each.purpose == "To wait for it"), "")
    return cluster.paste(line) if line else None


def follow_advice(cluster, *options):
    """Run verify and the recovery commands that it prints, until verify passes.

    Return a (playbook name, last run) pair for each recovery command.
    """
    done = []
    for _round in range(_ROUNDS):
        ran = cluster.run(*VERIFY, *options)
        if ran.code == 0:
            return done
        if accept_host_keys(cluster, ran):
            continue
        if "NEXT: " not in ran.output and wait_for_pods(cluster, ran):
            continue
        assert "NEXT: " in ran.output, ran.output[-5000:]
        line = printed(ran.output.partition("NEXT: ")[2])[0].line
        done.append((re.search(r"k8n\.cluster\.(\w+)", line)[1], carry_out(cluster, line)))
    raise AssertionError(f"The advice leads in a circle:\n{ran.output[-5000:]}")
