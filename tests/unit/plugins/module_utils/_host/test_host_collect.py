# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import threading
import time

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._host import collect
from ansible_collections.k8n.cluster.plugins.module_utils._host.collect import Part


def hang(wants):
    wants["never"].wait(60)
    return {}


def fail(_wants):
    raise OSError("no such thing" * 50)


def test_failing_or_hanging_collector_does_not_affect_the_others(monkeypatch):
    never = threading.Event()
    parts = {
        "good": Part(lambda wants: {"told": wants["x"]}),
        "bad": Part(fail),
        "hanging": Part(hang, 0.1),
    }
    started = time.monotonic()

    monkeypatch.setattr(collect, "container", lambda: "lxc")
    answer = collect.collect({"x": 1, "never": never}, parts)

    assert time.monotonic() - started < 40
    never.set()
    assert answer == {
        "root": os.geteuid() == 0,
        "container": "lxc",
        "found": {"good": {"told": 1}, "bad": None, "hanging": None},
        "failed": {
            "bad": "Internal error, a bug in k8n.cluster: OSError at _host/test_host_collect.py:"
            f"{fail.__code__.co_firstlineno + 1}",
            "hanging": "Timeout on the host: the hanging collector did not finish in 0.1 s",
        },
    }


def test_collector_marked_last_runs_after_the_others():
    done: list[str] = []

    def quick(_wants):
        done.append("quick")
        return {}

    parts = {
        "disk": Part(lambda _wants: {"before": list(done)}, last=True),
        "quick": Part(quick),
    }

    assert collect.collect({}, parts)["found"]["disk"] == {"before": ["quick"]}


def test_collector_that_the_request_excludes_is_not_run():
    parts = {"good": Part(lambda _wants: {"x": 1}), "bad": Part(fail)}

    answer = collect.collect({"left_out": ["bad"]}, parts)
    assert (answer["found"], answer["failed"]) == ({"good": {"x": 1}}, {})


def test_total_timeout_is_the_longest_parallel_collector_plus_the_one_that_runs_last():
    parts = {"a": Part(fail, 1.0), "b": Part(fail, 2.0), "c": Part(fail, 4.0, last=True)}

    assert collect.longest(parts) == 6.0
    assert collect.longest({}) == 0.0


MAIN = """
import sys, subprocess
from ansible_collections.k8n.cluster.plugins.module_utils._host import collect
def hang(wants):
    subprocess.run(["sleep", wants["sleep"]])
def forget(wants):
    subprocess.Popen(["sh", "-c", "sleep " + wants["sleep"] + " & wait"])
    return {}
collect.PARTS = {"hanging": collect.Part(hang, 0.2), "forgetful": collect.Part(forget)}
collect.main({"sleep": sys.argv[1]}, b"")
"""


# A program that hangs in the probe's main thread, where the timeouts of the individual data collectors do not apply.
STUCK = """
import time
from ansible_collections.k8n.cluster.plugins.module_utils._host import collect
collect.container = lambda: time.sleep(300)
collect.PARTS = {"good": collect.Part(lambda wants: {}, 0.5)}
collect.main({}, b"")
"""


def test_collector_process_is_killed_by_sigalrm_if_its_main_thread_hangs():
    done = subprocess.run(
        [sys.executable, "-c", STUCK], stdout=subprocess.PIPE, timeout=60, check=False
    )

    assert (done.returncode, done.stdout) == (-signal.SIGALRM, b"")


@pytest.mark.parametrize("own_session", [True, False])
def test_child_processes_of_a_hanging_collector_are_killed(own_session):
    # A unique duration that identifies this test's sleep processes.
    seconds = f"7{os.getpid()}.25"
    done = subprocess.run(
        [sys.executable, "-c", MAIN, seconds],
        stdout=subprocess.PIPE,
        timeout=120,
        check=False,
        start_new_session=own_session,
    )

    assert json.loads(done.stdout)["found"] == {"hanging": None, "forgetful": {}}
    running = subprocess.run(["ps", "-eo", "args"], stdout=subprocess.PIPE, text=True, check=True)
    assert f"sleep {seconds}" not in running.stdout
