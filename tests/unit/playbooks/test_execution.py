# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""apply and the cluster lock, with the real ansible-playbook on local hosts. The plan and its steps are stubs."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import re
import select
import shutil
import signal
import subprocess
import sys
import termios
import time
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution.processes import is_alive
from ansible_collections.k8n.cluster.tests.unit import isolated_ansible

pytestmark = pytest.mark.slow

SECONDS = 300
COMMAND = (sys.executable, "-m", "ansible", "playbook", "-i", "hosts")
STEP = {
    "what": "renew", "hosts": ["a"], "playbook": "renew", "variables": {}, "addresses": {}, "effects": [],
    "control_plane": False, "loses": [], "through": "", "members": [], "heads": [], "settings": [], "tags": "",
    "verifies": False,
}  # fmt: skip
# ssh is a stub that connects nowhere: it fails for the host "dead", and runs the commands of "a" locally.
HOSTS = """\
[kube_control_plane]
a zone=east ansible_become_password=only-for-a ansible_connection=ssh ansible_password=""
b zone=west
[etcd]
dead ansible_connection=ssh
[all:vars]
ansible_ssh_executable={root}/ssh
ansible_connection=local
ansible_become=false
k8n_lock_dir={root}/locks/{{{{ inventory_hostname }}}}
log={root}/log
"""
# The fact cache and the callbacks that a cluster directory's ansible.cfg enables.
CONFIG = """\
[defaults]
fact_caching = jsonfile
fact_caching_connection = .k8n/facts
callbacks_enabled = k8n.cluster.compiled_templates, k8n.cluster.cleaned_facts, k8n.cluster.grouped_forks
"""
PLAN = """\
- hosts: all:localhost
  gather_facts: false
  tasks:
    - set_fact: {__k8n_plan: {go: true, path: "{{ hostvars.a.inventory_dir }}/.k8n/plan.json"}}
      run_once: true
"""
RENEW = """\
- import_playbook: k8n.cluster.__internal.reach_and_lock
- {hosts: b, gather_facts: false, tasks: TASKS}
- import_playbook: k8n.cluster.__internal.unlock
"""
WRAPPER = """\
- hosts: b
  gather_facts: false
  tags: [cluster]
  tasks:
    - raw: echo on >> {{ log }}; printf '(( 6*7 ))' | tr '()' '{}'
      register: ticket
- import_playbook: k8n.cluster.apply
  tags: [cluster]
  vars:
    note: "{{ zone }} {{ ticket.stdout }}"
- hosts: b
  gather_facts: false
  tags: [cluster]
  tasks:
    - raw: echo off {{ k8n_apply_result.changed }} {{ k8n_apply_result.steps | length }}
        $(ls {{ k8n_lock_dir }}) >> {{ log }}
    - fail: {msg: smoke test}
"""
LOGS = {"raw": "echo 'step {{ note | default() }}' $(ls {{ k8n_lock_dir }} | wc -l) >> {{ log }}"}
NAMED = {"name": "Of a step", "raw": "true"}
WAITS = {
    "name": "Long task",
    "raw": "echo $$ >> {{ log }}.pid; until [ -e {{ log }}.go ]; do sleep 0.2; done",
}


def until(condition):
    deadline = time.monotonic() + SECONDS
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.1)


class Site:
    def __init__(self, root):
        self.root, self.directory, self.started = root, root / "prod", []
        collection = root / "collections/ansible_collections/k8n/cluster"
        self.playbooks = shutil.copytree(
            isolated_ansible.CHECKOUT / "playbooks", collection / "playbooks"
        )
        for name in ("plugins", "meta"):
            (collection / name).symlink_to(isolated_ansible.CHECKOUT / name)
        for name in ("prod/.k8n", "locks/a", "locks/b", "home"):
            (root / name).mkdir(parents=True)
        self.script("ssh", 'shift $(($# - 2)); [ "$1" = a ] || exit 255; exec sh -c "$2"')
        (self.playbooks / "__internal/check_kubespray.yml").write_text(
            "- {hosts: all, gather_facts: false}"
        )
        (self.playbooks / "plan.yml").write_text(PLAN)
        (self.directory / "hosts").write_text(HOSTS.format(root=root))
        (self.directory / "ansible.cfg").write_text(CONFIG)
        (self.directory / "wrapper.yml").write_text(WRAPPER)

    def script(self, name, text):
        (self.root / name).write_text(f"#!/bin/sh\n{text}\n")
        (self.root / name).chmod(0o700)
        return str(self.root / name)

    def plan(self, *tasks, steps=1):
        (self.playbooks / "renew.yml").write_text(RENEW.replace("TASKS", json.dumps(tasks)))
        plan = {"version": 1, "steps": [STEP] * steps, "refused": [], "etcd": "", "digest": ""}
        (self.directory / ".k8n/plan.json").write_text(json.dumps(plan))

    def start(self, *arguments, cwd=None, terminal=None, pipe=None, **environment):
        def prepare():
            if terminal:
                fcntl.ioctl(0, termios.TIOCSCTTY, 0)

        output = self.root / f"output-{len(self.started)}"
        with output.open("w") as file:
            process = subprocess.Popen(  # pylint: disable=subprocess-popen-preexec-fn
                [*COMMAND, *arguments], cwd=cwd or self.directory,
                env=isolated_ansible.environment(self.root, **environment),
                stdin=terminal or subprocess.DEVNULL, stdout=terminal or pipe or file, stderr=subprocess.STDOUT,
                start_new_session=True, preexec_fn=prepare,
            )  # fmt: skip
        process.output = output.read_text
        self.started.append(process)
        return process

    def run(self, *arguments, code, **options):
        process = self.start(*arguments, **options)
        assert process.wait(SECONDS) == code, process.output()
        return process.output()

    def log(self, suffix=""):
        path = self.root / f"log{suffix}"
        return path.read_text().splitlines() if path.exists() else []

    def locks(self):
        return sorted(self.root.glob("locks/*/k8n-lock.*"))

    def proceed(self):
        (self.root / "log.go").touch()


@pytest.fixture
def site(tmp_path):
    made = Site(tmp_path)
    yield made
    made.proceed()
    for process in made.started:
        process.kill()
        process.wait()


def test_imported_apply_runs_under_the_cluster_lock_with_the_vars_of_import_playbook(site):
    site.plan(LOGS)
    assert "smoke test" in site.run("wrapper.yml", "--tags", "cluster", code=2)
    assert site.log() == ["on", "step west {{ 6*7 }} 1", "off True 1"]


def test_steps_of_apply_share_their_packed_modules_and_leave_nothing_behind(site):
    packed = f"{site.root}/home/.ansible/tmp/*/ansiballz_cache"
    site.plan(
        {"ping": None, "vars": {"ansible_python_interpreter": sys.executable}},
        {"raw": f"stat -c '%i %y' {packed}/*.ping-* | head -n 1 >> {{{{ log }}}}"},
        steps=2,
    )
    site.run("k8n.cluster.apply", code=0, ANSIBLE_CALLBACKS_ENABLED="k8n.cluster.compiled_modules")
    first, second = site.log()
    assert first == second
    until(lambda: not [*(site.root / "home").rglob("ansiballz_cache")])


def assert_one_log_and_summary(site, output, summary):
    (log,) = site.directory.glob("logs/*.log")
    assert re.findall(r"^STEP|Of a step", log.read_text(), re.M)[:2] == ["STEP", "Of a step"]
    assert re.findall("Full log: (.+)", output) == [str(log)]
    assert re.findall("^(DONE|STOPPED|SLOWEST)", output, re.M) == [summary]
    done = [*map(int, re.findall(r"^PLAY .* (\d+)/\d+  ", output, re.M))]
    assert len(done) > 3
    assert done == sorted(done)


def test_default_callback_ends_with_the_cause_of_a_failed_step_and_prints_the_stop_once(site):
    refusal = {
        "k8n.cluster.__internal.guards.fail_with_fix": {"msg": "disk full", "commands": ["df"]}
    }
    site.plan(refusal)
    output = site.run("wrapper.yml", code=2)
    assert output.count("STOPPED") == 1
    assert "disk full" in output.rpartition("PLAY RECAP")[2].partition("\nCAUSE\n")[2]


def test_failed_apply_step_stops_the_playbook_and_releases_the_cluster_lock(site):
    site.plan(NAMED, {"fail": {"msg": "disk full"}}, steps=2)
    output = site.run("wrapper.yml", code=2, ANSIBLE_STDOUT_CALLBACK="k8n.cluster.progress")
    assert_one_log_and_summary(site, output, "STOPPED")
    assert "disk full" in output.partition("\nCAUSE\n")[2]
    assert "STOPPED in step 1 of 2" in output
    assert "STEP 2" not in output
    assert "To retry" not in output
    assert "nothing changed" not in output.partition("STOPPED in step")[2]
    assert site.log() == ["on"]
    until(lambda: not site.locks())


@pytest.mark.parametrize(
    ("send", "name"),
    [(os.killpg, "SIGINT"), (os.kill, "SIGTERM"), (os.kill, "SIGKILL"), (os.killpg, "SIGKILL")],
)
def test_signal_to_apply_stops_the_current_step_and_no_later_step_starts(site, send, name):
    site.plan(WAITS, LOGS, steps=2)
    process = site.start("k8n.cluster.apply")
    until(lambda: site.log(".pid") or process.poll() is not None)
    assert "TASK [Long task]" in process.output()

    send(process.pid, getattr(signal, name))

    assert process.wait(SECONDS) != 0
    until(lambda: not site.locks() and not is_alive(int(site.log(".pid")[0])))
    until(lambda: not processes_in(site.directory))
    assert "STEP 2" not in process.output()
    assert site.log() == []


def last_screen(site):
    """Run an unrelated playbook and return its output, which ends with a notice about the unfinished apply run."""
    (site.directory / "other.yml").write_text(
        "- {hosts: b, gather_facts: false, tasks: [raw: 'true']}"
    )
    return site.run("other.yml", code=0, ANSIBLE_STDOUT_CALLBACK="k8n.cluster.progress")


@pytest.mark.parametrize(
    ("kind", "callback"),
    [("terminal", "k8n.cluster.progress"), ("terminal", "default"), ("pipe", "default")],
)
def test_apply_and_the_playbook_that_imports_it_continue_after_the_terminal_is_closed(
    site, kind, callback
):
    site.plan(WAITS, LOGS, steps=2)
    ours, theirs = os.openpty() if kind == "terminal" else os.pipe()
    process = site.start(
        "wrapper.yml", ANSIBLE_STDOUT_CALLBACK=callback, TERM="xterm", CI="", **{kind: theirs}
    )
    os.close(theirs)
    read_until(ours, lambda _screen: site.log(".pid"))
    os.close(ours)
    if kind == "terminal":
        # Send SIGHUP to the process group, as a login shell does to its jobs when the terminal closes.
        os.killpg(process.pid, signal.SIGHUP)
    assert f"process {process.pid} in step 1 of 2" in last_screen(site)
    assert site.locks()
    site.proceed()
    assert process.wait(SECONDS) == 2
    assert site.log() == ["on", *["step west {{ 6*7 }} 1"] * 2, "off True 2"]
    output = Path(re.search(r"FINISHED: apply .*\nIts log: (.+)", last_screen(site))[1])
    assert re.findall("STEP 2|DONE|smoke test", output.read_text())[:3] == [
        "STEP 2",
        "DONE",
        "smoke test",
    ]
    assert output.stat().st_mode & 0o777 == 0o600


def read_until(descriptor, condition):
    screen = bytearray()

    def holds():
        while select.select([descriptor], [], [], 0)[0] and (data := os.read(descriptor, 65536)):
            screen.extend(data)
        return condition(screen)

    until(holds)


def test_sighup_at_the_approval_prompt_ends_apply_without_running_a_step(site):
    site.plan(LOGS)
    (site.playbooks / "plan.yml").write_text(f"{PLAN}    - pause: {{prompt: Approve}}")
    ours, theirs = os.openpty()
    process = site.start("k8n.cluster.apply", terminal=theirs)
    os.close(theirs)
    read_until(ours, lambda screen: b"Approve:" in screen)
    os.killpg(process.pid, signal.SIGHUP)
    assert process.wait(SECONDS) == -signal.SIGHUP
    os.close(ours)
    until(lambda: not site.locks())
    assert site.log() == []


def test_resumed_apply_waits_for_a_kubeadm_that_the_killed_run_left_on_a_host(site):
    site.plan(WAITS, LOGS)
    process = site.start("k8n.cluster.apply", "-e", "note=again")
    until(lambda: site.log(".pid"))
    os.killpg(process.pid, signal.SIGKILL)
    until(lambda: not site.locks())
    site.proceed()
    # Mock `ps` so that the host appears to be still running a kubeadm from the killed run.
    orphan = site.root / "orphan"
    orphan.write_text("7 1 0 kubeadm kubeadm upgrade apply\n")
    site.script("ps", f"cat {orphan}")
    *_rest, heading, command = last_screen(site).splitlines()
    assert heading.startswith("To resume it")
    resumed = site.start(
        *command.partition("-i hosts")[2].split(), PATH=f"{site.root}:{os.environ['PATH']}"
    )
    until(lambda: "a still runs kubeadm (pid 7)" in resumed.output() or resumed.poll() is not None)
    assert site.log() == []
    orphan.write_text("")
    assert resumed.wait(SECONDS) == 0, resumed.output()
    assert site.log() == ["step again 1"]
    assert not (site.directory / ".k8n/operation.json").exists()


def processes_in(directory):
    found = []
    for path in Path("/proc").glob("[0-9]*/cwd"):
        with contextlib.suppress(OSError):
            if path.readlink() == directory:
                found.append(
                    (path.parent / "cmdline").read_bytes() + (path.parent / "environ").read_bytes()
                )
    return found


def test_only_one_of_two_concurrent_applies_gets_the_cluster_lock(site):
    site.plan(WAITS)
    copy = shutil.copytree(site.directory, site.root / "copy")
    both = [site.start("k8n.cluster.apply", cwd=each) for each in (site.directory, copy)]
    until(lambda: any(each.poll() is not None for each in both))
    loser, winner = sorted(both, key=lambda each: each.poll() is None)

    assert loser.returncode == 2
    holder = rf"locked by \S+@\S+ since [\d: -]+ UTC \(k8n.cluster.apply, pid {winner.pid}\)"
    assert re.search(holder, loser.output())
    assert "STEP 1" not in loser.output()
    assert "found on a." in site.run(
        "k8n.cluster.__internal.reach_and_lock", "--limit", "b", code=2
    )
    site.run("k8n.cluster.__internal.reach_and_lock", "--check", code=0)
    site.run(
        "k8n.cluster.__internal.reach_and_lock",
        "-e",
        re.findall(r"k8n_break_lock=\w+", loser.output())[0],
        code=0,
    )

    site.proceed()
    assert winner.wait(SECONDS) == 0, winner.output()
    until(lambda: not site.locks())


@pytest.mark.parametrize(("host", "code"), [("a", 2), ("dead", 4)])
def test_playbook_still_exits_non_zero_for_a_failed_host_after_releasing_the_lock(site, host, code):
    # The task also deletes the fact cache, as the reset playbook does. Releasing the lock must still work.
    tasks = [{"raw": f"rm -rf {site.directory}/.k8n/facts; test {{{{ inventory_hostname }}}} = b"}]
    playbook = RENEW.replace("hosts: b", f"hosts: [b, {host}]").replace("TASKS", json.dumps(tasks))
    (site.directory / "partly.yml").write_text(playbook)
    assert re.search(r"Release the lock.*\nok:", site.run("partly.yml", code=code))
    assert not site.locks()


def test_apply_runs_no_step_if_the_cluster_lock_cannot_be_created_on_any_host(site):
    site.plan(LOGS)
    shutil.rmtree(site.root / "locks")
    assert "Cannot lock the cluster" in site.run("k8n.cluster.apply", code=2)
    assert site.log() == []


def test_apply_asks_for_passwords_only_once_and_its_steps_can_still_prompt(site):
    # A stub of sudo that logs the password.
    sudo = site.script(
        "sudo",
        'while [ "$1" != -p ]; do shift; done; printf %s "$2" >&2; IFS= read -r password; '
        f'echo "[$password]" >> {site.root}/log; shift 4; exec "$@"',
    )
    become = {"ansible_become": True, "ansible_become_exe": sudo, "ansible_become_user": "nobody"}
    site.plan(
        WAITS,
        {"pause": {"prompt": "Ready"}, "register": "ready"},
        {
            "raw": "echo {{ ready.user_input }} {{ token }} {{ ansible_password }} >> {{ log }}",
            "vars": become,
        },
    )
    token = VaultLib().encrypt("decrypted", VaultSecret(b"hush-vault")).decode()
    (site.directory / "wrapper.yml").write_text(
        f"- import_playbook: k8n.cluster.apply\n  vars:\n    token: !vault {json.dumps(token)}\n"
    )
    master, terminal = os.openpty()
    process = site.start(
        "-bkKJ", "wrapper.yml", terminal=terminal, ANSIBLE_STDOUT_CALLBACK="k8n.cluster.progress", TERM="xterm", CI=""
    )  # fmt: skip
    screen = bytearray()

    def shows(text):
        ended = process.poll() is not None
        while select.select([master], [], [], 0)[0]:
            screen.extend(os.read(master, 65536))
        assert text in screen or not ended, screen.decode()
        return text in screen

    for prompt, answer in (
        (b"SSH", b"hush-ssh"),
        (b"BECOME", b"hush-sudo "),
        (b"Vault", b"hush-vault"),
    ):
        until(lambda prompt=prompt: shows(prompt + b" password"))
        os.write(master, answer + b"\r")
    # Only the live line names a task while it runs.
    until(lambda: shows(b"Long task") and b"\x1b[K" in screen.partition(b"STEP 1")[2])
    (site.root / "log.go").touch()
    until(lambda: shows(b"Ready:") and not termios.tcgetattr(master)[3] & termios.ICANON)
    files = [each.read_bytes() for each in (site.root / "home").rglob("*") if each.is_file()]
    assert not any(b"hush-" in each for each in (*processes_in(site.directory), *files))
    # Keep typing the answer, because Ansible's pause module discards input that arrives before it starts reading.
    until(lambda: os.write(master, b"yes\r") and (shows(b"yes") or site.log()))
    until(lambda: shows(b"DONE: 1 of 1") and process.poll() is not None)

    assert process.returncode == 0
    assert site.log() == ["[hush-sudo ]", "yes decrypted hush-ssh"]
    assert b"hush-" not in screen
    assert termios.tcgetattr(master)[3] & termios.ECHO
    os.close(master)
    os.close(terminal)


def test_apply_under_ansible_runner_streams_step_output_and_emits_one_recap_event(site):
    runner = pytest.importorskip("ansible_runner")
    site.plan(WAITS)
    events = []

    def receive(event):
        events.append(event["event"])
        if "TASK [Long task]" in event.get("stdout", ""):
            site.proceed()
        return True

    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    done = runner.run(
        private_data_dir=str(site.directory), playbook="k8n.cluster.apply", inventory=str(site.directory / "hosts"),
        envvars=isolated_ansible.environment(site.root, PATH=path), event_handler=receive, timeout=SECONDS,
        suppress_env_files=True, cancel_callback=lambda: False,
    )  # fmt: skip
    assert done.rc == 0
    assert site.log(".pid")
    assert events.count("playbook_on_stats") == 1


def test_apply_with_several_steps_writes_one_log_and_prints_one_summary(site):
    site.plan(NAMED, steps=2)
    output = site.run("k8n.cluster.apply", code=0, ANSIBLE_STDOUT_CALLBACK="k8n.cluster.progress")
    assert_one_log_and_summary(site, output, "DONE")
    assert "\nCAUSE\n" not in output
