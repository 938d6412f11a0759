# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import base64
import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.module_utils.basic import _PY_MIN
from ansible.utils.display import Display
from ansible_collections.k8n.cluster.plugins.module_utils._arguments import PROBE, THRESHOLDS
from ansible_collections.k8n.cluster.plugins.module_utils._problems import Problem
from ansible_collections.k8n.cluster.plugins.module_utils._sudo_check import hide
from ansible_collections.k8n.cluster.plugins.plugin_utils._ansible import registered, without_facts
from ansible_collections.k8n.cluster.plugins.plugin_utils._check_action import (
    CheckAction,
    ModuleError,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import levels
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import (
    access,
    judge,
    measured,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host.answer import Answer, take
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host
from ansible_collections.k8n.cluster.plugins.plugin_utils._inventory import roles
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import prerequisites
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh import program
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.become import (
    Secret,
    become_plugin,
    is_sudo,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.channel import channel_command
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.connection import (
    ShellError,
    through_channel,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.interpreter import (
    interpreter,
    search,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.latency import ChannelError
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.module_failure import (
    module_failure,
    no_tmpdir,
    one_line,
    probe_failed,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.module_result import cleaned, kept
from ansible_collections.k8n.cluster.plugins.plugin_utils._ssh.unreachable import unreachable
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.versions import version

display = Display()

_VALUES = ("python", "latency", "sudo", "hostname")
_ADDRESSES = ("ansible_host", "ip", "access_ip", "ip6", "access_ip6")


# The data to collect: that of the host checks, plus what the cross-host checks and the forks check need.
_SUBJECTS = ("identity", "installed", "sshd", *judge.JUDGES)
# Time allowed for the probe, in addition to the configurable timeouts.
_REST_SECONDS = 60.0


def _is_old(found: Mapping[str, Any]) -> bool:
    """Return whether the host's Python is too old for the modules of this ansible-core."""
    python = measured.python(found.get("python")) or {}
    return bool(version(python.get("version", "")) < _PY_MIN)


def _summary(answer: Answer | None) -> dict[str, Any]:
    """Return the "root", "host" and "sshd" keys of the task's result."""
    if answer is None:
        return {"root": None, "host": {}, "sshd": None}
    host = dict(answer.found)
    return {
        "root": answer.root,
        "host": host,
        "sshd": (host.pop("sshd", None) or {}).get("limits"),
    }


class ActionModule(CheckAction):
    """Run all checks of one host in a single task, which does not fail on an unreachable or broken host."""

    options = PROBE

    def check(
        self, options: dict[str, Any], variables: dict[str, Any]
    ) -> tuple[dict[str, Any], list[Problem]]:
        try:
            overrides = levels.read(options["checks"], options["thresholds"])
            settings = registered.result(options["settings"], variables)
        except levels.LevelsError as exc:
            raise self._refused("; ".join(exc.mistakes)) from exc
        except registered.RegisteredError as exc:
            raise self._refused(f"settings {exc}.") from exc
        for name, (check, option) in THRESHOLDS.items():
            if options[check][option] is None:
                options[check][option] = overrides.thresholds[name]
        # Use only inventory variables, so that the host's facts cannot override them.
        own = self.host_variables(without_facts.of_task(variables))
        hostname = options["hostname"]
        hostname["expected"] = hostname["expected"] or self.host_name(variables)
        if hostname["renamed"] is None:
            hostname["renamed"] = access.renames(self.value(variables, access.RENAMES, True))
        host = Host(
            self.host_name(variables),
            roles.of_host(own.get("group_names", ()), self.value(variables, roles.DEPLOYMENT)),
            {**self._addresses(variables), **self._own_settings(variables, own)},
            settings,
            overrides.thresholds,
        )
        values: dict[str, Any] = dict.fromkeys(_VALUES)
        off = {name for name, level in overrides.levels.items() if level == levels.OFF}
        method = str(self.value(variables, "ansible_become_method") or self._task.become_method)
        if is_sudo(method):
            found, problems = self._look(options, variables, judge.wants(host, off))
        else:
            found, problems = self._look_with(method, options, variables, judge.wants(host, off))
        if user := self.value(variables, "ansible_become_user"):
            problems = [*problems, *access.check_become_user(user, "ansible_become_user")]
        else:
            origin = "--become-user, ANSIBLE_BECOME_USER or become_user in ansible.cfg"
            problems = [*problems, *access.check_become_user(self._task.become_user, origin)]
        answer = take(found.pop("answer", None), _SUBJECTS)
        values.update(found)
        values.update(_summary(answer))
        judged = access.judge(values, problems, hostname["renamed"], is_sudo(method))
        judged.join(judge.judge(answer, host))
        said = levels.apply(judged, overrides.levels).as_result()
        problems = said.pop("problems")
        return {**values, **said}, problems

    def _refused(self, text: str) -> ModuleError:
        return ModuleError({"failed": True, "msg": f"{self._task.action}: {text}"})

    def _look(
        self, options: dict[str, Any], variables: dict[str, Any], wants: dict[str, Any]
    ) -> tuple[dict[str, Any], list[Problem]]:
        """Measure the connection latency and run the probe. Errors are returned as problems."""
        piped: list[dict[str, Any]] = []

        def through(connection: Any, samples: int) -> list[float]:
            try:
                done = self._pipe(options, variables, wants, samples)
            except (ChannelError, AnsibleError) as exc:
                # Fall back to Ansible's normal module execution, which gives the best error message.
                display.vvv(f"node_probe runs as a module: {exc}", host=self.host_name(variables))
                return through_channel(connection, samples)
            piped.append(done.found)
            return done.round_trips

        try:
            latency, problems = self.latency(options["latency"], through)
        except ShellError as exc:
            return {}, [self.shell_problem(exc)]
        except AnsibleError as exc:
            return {}, [self._unreachable(exc, variables)]
        if piped:
            found, more = self._judged(piped[0], options)
        else:
            found, more = self._probe(options, variables, wants)
        return {"latency": latency, **found}, problems + more

    def _look_with(
        self, method: str, options: dict[str, Any], variables: dict[str, Any], wants: dict[str, Any]
    ) -> tuple[dict[str, Any], list[Problem]]:
        """Measure the latency and probe the host, with a become method other than sudo, such as su or doas.

        The probe can only call sudo itself, so Ansible's become plugin runs it as root instead.
        """
        try:
            latency, problems = self.latency(options["latency"])
        except ShellError as exc:
            return {}, [self.shell_problem(exc)]
        except AnsibleError as exc:
            return {}, [self._unreachable(exc, variables)]
        if error := self._escalate(method, self.host_variables(variables)):
            self._connection.set_become_plugin(None)
            problems = [*problems, access.become_failed(method, one_line(error))]
        found, more = self._probe(options, variables, wants)
        return {"latency": latency, **found}, problems + more

    def _escalate(self, method: str, variables: dict[str, Any]) -> str:
        """Enable become for the rest of this check. Return an error message if it does not give root."""
        template = self._templar.copy_with_new_env(available_variables=variables).template
        password = None
        try:
            plugin = become_plugin(method, self._play_context.become_pass, variables, template)
            password = plugin.get_option("become_pass")
            self._connection.set_become_plugin(plugin)
            result = self._low_level_execute_command("id -u")
            if result["stdout"].split()[-1:] == ["0"]:
                return ""
            error = f"id -u returned '{(result['stdout'] + result['stderr']).strip()}'"
        except AnsibleError as exc:
            error = str(exc)
        return error.replace(str(password), "********") if password else error

    def _judged(
        self, found: Mapping[str, Any], options: dict[str, Any]
    ) -> tuple[dict[str, Any], list[Problem]]:
        """Evaluate the sudo and hostname measurements. Return the values and the problems."""
        said = found["measured"] if isinstance(found["measured"], Mapping) else {}
        try:
            sudo, problems = self.judged_sudo(said.get("sudo"), options["sudo"])
            hostname, more = self.judged_hostname(said.get("hostname"), options["hostname"])
        except measured.MeasuredError:
            return kept(found), [
                probe_failed(
                    "This host returned invalid sudo and hostname data, so all its results are ignored."
                )
            ]
        values = {
            "python": measured.python(found.get("python")),
            "sudo": sudo,
            "hostname": hostname,
            "answer": found.get("answer"),
        }
        return {**values, **kept(found)}, problems + more

    def _addresses(self, variables: dict[str, Any]) -> dict[str, Any]:
        """Return the address variables that are set for this host."""
        values = {name: self.value(variables, name) for name in _ADDRESSES}
        return {name: value for name, value in values.items() if value is not None}

    def _own_settings(self, variables: dict[str, Any], own: dict[str, Any]) -> dict[str, Any]:
        """Return this host's values of the Kubespray variables in PER_HOST as strings, or None if one needs facts."""
        values = {
            name: "" if own[name] is None else self.value(variables, name)
            for name in prerequisites.PER_HOST
            if name in own
        }
        return {
            name: None if value is None else str(value).strip() for name, value in values.items()
        }

    def _request(
        self, options: dict[str, Any], variables: dict[str, Any], wants: dict[str, Any]
    ) -> dict[str, Any]:
        """Build the request that is sent to the host."""
        told = json.dumps({**wants, "proxies": options["proxies"]})
        control = {**self.control(variables), "wants": Secret(hide(told))}
        return {"sudo": options["sudo"], "hostname": options["hostname"], "control": control}

    def _pipe(
        self,
        options: dict[str, Any],
        variables: dict[str, Any],
        wants: dict[str, Any],
        samples: int,
    ) -> program.Piped:
        """Measure latency and run the probe over a single SSH channel. Raises ChannelError and AnsibleError."""
        if not self._is_pipelining_enabled("new"):
            raise ChannelError("a module upload was requested")
        own = self.host_variables(variables)
        template = self._templar.copy_with_new_env(available_variables=own).template
        python = interpreter(own, template)
        remote = program.remote_command(python, search(own), self._compute_environment_string())
        command = channel_command(self._connection, remote)
        if command is None:
            raise ChannelError("a password prompt is not possible")
        request = {
            **self._request(options, variables, wants),
            "remote_tmp": self.get_shell_option("remote_tmp", default="~/.ansible/tmp"),
        }
        sudo, hostname = options["sudo"], options["hostname"]
        seconds = sudo["timeout"] * (sudo["samples"] + 1) + hostname["timeout"] + _REST_SECONDS
        piped = program.pipe(command, request, samples, seconds)
        if _is_old(piped.found):
            raise ChannelError("this Python cannot run Ansible modules")
        found_python = piped.python if python is None and not self._task.delegate_to else None
        return piped._replace(found=cleaned(piped.found, self.host_name(variables), found_python))

    def _probe(
        self, options: dict[str, Any], variables: dict[str, Any], wants: dict[str, Any]
    ) -> tuple[dict[str, Any], list[Problem]]:
        """Run the node_probe module, and turn any failure into a problem."""
        try:
            arguments = self._request(options, variables, wants)
            arguments["control"]["program"] = base64.b64encode(program.PROGRAM).decode()
            found = self.run_module("node_probe", arguments, variables)
            return self._judged(found, options)
        except ModuleError as exc:
            return kept(exc.result), [module_failure(exc.result, self.host_name(variables))]
        except AnsibleConnectionFailure as exc:
            # Skip the cleanup of the remote temporary directory: it cannot succeed, and would fail the task.
            self._connection._shell.tmpdir = None
            return {}, [no_tmpdir(str(exc)) or self._unreachable(exc, variables)]
        except AnsibleError as exc:
            return {}, [
                probe_failed(
                    f"Ansible's modules do not run on this host: {one_line(str(exc))}.",
                    self.host_name(variables),
                )
            ]

    def _unreachable(self, exc: AnsibleError, variables: dict[str, Any]) -> Problem:
        key_file = self.get_connection_option("private_key_file")
        return unreachable(
            str(exc),
            address=str(self._get_remote_addr(variables)),
            user=self._get_remote_user(),
            missing_key=key_file if key_file and not Path(key_file).expanduser().exists() else None,
            key_file=str(Path(key_file).expanduser()) if key_file else None,
        )
