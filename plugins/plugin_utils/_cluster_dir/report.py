# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Format init's final report: the files, the variables that Kubespray has removed, and the next commands."""

from __future__ import annotations

import difflib
import json
import re
import shlex
import textwrap
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.k8n.cluster.plugins.module_utils._problems import on_control_node, on_host

from .._inventory import deployed
from .._kubespray.variable_names import Use
from .._text.fixes import command_lines
from .._text.lines import counted, table
from .._text.outside import word
from .._text.words import some
from .ara import FOLDER as ARA_FOLDER
from .directory import export_config
from .host_keys import Found
from .plan import KEEP, MAKE, REMOVE, REPLACE, SAME, UPDATE, Step, is_sample

_NAMED = 5


def files(directory: Path, steps: Sequence[Step], version: str, check: bool) -> str:
    """Format the file counts, and a table of the files that were changed or kept."""
    counts = [
        f"{number} {kind}"
        for kind in (MAKE, UPDATE, REMOVE, REPLACE)
        if (number := sum(step.kind == kind for step in steps))
    ]
    done = ", ".join(counts) or "all unchanged"
    would = " (check mode: nothing is written)" if check else ""
    release = f", for Kubespray {version}" if version else ""
    lines = [f"CLUSTER DIRECTORY {directory}{release}. Files: {done}{would}."]
    rows = [(step.path, _what(step, version)) for step in steps if step.kind not in (SAME, MAKE)]
    if rows:
        lines += ["", *table(("FILE", "WHAT"), rows)]
    news = [step.path for step in steps if step.news and step.after is not None]
    if news:
        lines += [
            "",
            "Your edited files were kept. --check --diff shows the version that init would write;",
            f"-e init_overwrite={','.join(news)}",
            "writes that version and backs up yours as FILE.DATE~.",
        ]
    return "\n".join(lines)


def _what(step: Step, version: str) -> str:
    if step.kind != KEEP:
        return step.kind
    if not step.news:
        return f"{KEEP}: {step.why}"
    if step.after is None:
        return f"{KEEP}: {step.why}; Kubespray {version} has no such file, so delete it if nothing in it is needed"
    whose = f"Kubespray {version}'s" if is_sample(step.path) else "the generated version"
    more, less = step.counts()
    return f"{KEEP}: {step.why}; {whose} differs (+{more} -{less} lines)"


def difference(step: Step) -> str:
    """Return a diff from the user's file to the version that init would write."""

    def lines(content: bytes | None) -> list[str]:
        return (content or b"").decode("utf-8", "replace").splitlines()

    return "\n".join(
        difflib.unified_diff(
            lines(step.before), lines(step.after), f"{step.path} (yours)", f"{step.path} (init's)", lineterm=""
        )
    )  # fmt: skip


def variables(
    removed: Mapping[str, Mapping[str, Any]],
    uses: Sequence[Use],
    encrypted: Sequence[str],
    fresh: Sequence[str],
    width: int,
) -> str:
    """Format the report on variables that Kubespray has removed.

    First come those that the user still sets (`uses`), with file and line, then the rest of the newly removed ones
    (`fresh`).
    """
    if not fresh and not uses:
        return ""
    lines = []
    if uses:
        rows = [
            (use.name, f"{use.file}:{use.line}", _removal_note(removed[use.name])) for use in uses
        ]
        lines += [
            "VARIABLES that are set here and that Kubespray no longer reads:",
            "",
            *table(("VARIABLE", "SET IN", "NOW"), rows),
        ]
    set_here = {use.name for use in uses}
    others = [_named(name, removed[name]["guesses"]) for name in fresh if name not in set_here]
    if others:
        lines += [
            "",
            f"Removed in Kubespray {removed[fresh[0]]['gone_in']}, and not set in your inventory: "
            f"{counted(len(others), 'variable')}.",
        ]
        lines += textwrap.wrap(
            ", ".join(others), width, initial_indent="  ", subsequent_indent="  ", break_on_hyphens=False
        )  # fmt: skip
    if encrypted:
        lines += ["", f"Not checked, because encrypted: {', '.join(encrypted)}."]
    return "\n".join(lines).lstrip("\n")


def _removal_note(removed: Mapping[str, Any]) -> str:
    guesses = removed["guesses"]
    gone = f"removed in {removed['gone_in']}"
    return f"{gone}; possibly renamed to {' or '.join(guesses)}" if guesses else gone


def _named(name: str, guesses: Sequence[str]) -> str:
    return f"{name} (possibly now {' or '.join(guesses)})" if guesses else name


def host_keys(found: Found, check: bool) -> str:
    """Format the newly trusted host keys, and the hosts that returned no key."""
    lines = []
    if found.added:
        rows = [(target.name, key.fingerprint, key.kind) for target, key in found.added]
        lines += [
            f"HOST KEYS, {'to be' if check else 'now'} trusted on first use.",
            *command_lines(
                [
                    on_host(
                        "ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub",
                        "each host's console",
                        user="",
                        purpose="To compare",
                    )
                ]
            ),
            "",
            *table(("HOST", "FINGERPRINT", "KIND"), rows),
        ]
    if found.unanswered:
        lines += [
            "",
            f"No key from {counted(len(found.unanswered))}:",
            "",
            *table(
                ("HOST", "ADDRESS", "PORT", "ANSWER"),
                [(each.name, each.address, str(each.port), why) for each, why in found.unanswered],
            ),
            "",
            "If the SSH port or address differs, set ansible_port or ansible_host for the host in cluster.k8n.yml,",
            "group_vars or host_vars. For hosts behind a jump host, add this option to cluster.k8n.yml:",
            "bastion: user@address. SSH login to the jump host must work without a prompt.",
            "Otherwise, collect the keys manually and pass -e k8n_known_hosts=keys.",
            *command_lines(
                on_control_node(
                    f"ssh JUMPHOST ssh-keyscan -t ed25519 -p {each.port} {word(each.address)} >> keys",
                    purpose="With JUMPHOST replaced by your jump host",
                )
                for each, _why in found.unanswered
            ),
        ]
    return "\n".join(lines).lstrip("\n")


TRUST = "Trust these keys from now on?"


def question(found: Found) -> str:
    """Return the prompt that offers to fetch the unknown host keys."""
    return (
        f"No SSH host key is known for {counted(len(found.unknown))} ({some(_names(found), _NAMED)}). Fetch the "
        "host keys now, and show the fingerprints?"
    )


def no_key(found: Found) -> str:
    """Return the error message for hosts that have no known SSH host key."""
    if unanswered := [f"{word(each.address)} port {each.port}" for each, _why in found.unanswered]:
        return (
            f"No SSH server responds at {some(unanswered, _NAMED)}. Check each address, and that the machine is on. "
            "For another port or a jump host, add -e k8n_port=PORT or -e k8n_jump_host=USER@ADDRESS. Then run the "
            "command again. Nothing was written."
        )
    return (
        f"No SSH host key is known for {counted(len(found.unknown))} ({some(_names(found), _NAMED)}), so Ansible "
        "cannot connect. Set k8n_known_hosts=FILE to supply their keys, or k8n_trust_host_keys=true to trust the "
        "keys that they present now. Nothing was written."
    )


def _names(found: Found) -> list[str]:
    return [target.name for target in found.unknown]


def closing(
    directory: Path,
    hosts: int,
    unknown: Sequence[str],
    again: Mapping[str, str],
    ara: bool,
    config: str | None = None,
) -> str:
    """Format the last lines of the report: a summary and the commands to run next.

    `again` holds the variables to repeat in another init run. `ara` is true if ARA records the runs. `config` is
    ANSIBLE_CONFIG, which may still point to another directory.
    """
    place = shlex.quote(str(directory))
    script = directory / "activate"
    activate = script.read_text(encoding="utf-8", errors="replace") if script.is_file() else ""
    other = config and Path(config).absolute() != directory / "ansible.cfg"
    database = shlex.quote(str(directory / ARA_FOLDER))
    lines = [
        f"{directory} is the cluster directory for {counted(hosts)}: review cluster.k8n.yml and group_vars. Then:"
    ]
    if unknown:
        extra = {"k8n_dir": str(directory), **again, "k8n_trust_host_keys": "true"}
        given = " ".join(_extra_variable(*each) for each in extra.items())
        lines += [
            f"  # SSH needs the keys of {counted(len(unknown))} ({some(unknown, _NAMED)}):",
            f"  ansible-playbook k8n.cluster.init {given}",
            "  # or replace the last option with -e k8n_known_hosts=FILE",
        ]
    lines += [
        f"  cd {place}",
        *(["  . ./activate        # in each new shell"] if activate else []),
        *([f"  {export_config(directory)}"] if other and not activate else []),
        *([f"  export ARA_BASE_DIR={database}"] if ara and "ARA_BASE_DIR" not in activate else []),
    ]
    if (directory / deployed.STATE.path).exists():
        lines += ["  ansible-playbook k8n.cluster.plan -b"]
    else:
        lines += ["  ansible-playbook k8n.cluster.preflight", "  ansible-playbook site.yml -b"]
    lines[-1] += "        # with -K if sudo asks for a password"
    return "\n".join(lines)


def _extra_variable(name: str, value: str) -> str:
    """Format an -e option. Values with special characters use JSON, because Ansible splits NAME=VALUE at spaces."""
    if re.fullmatch(r"[\w./:@+~-]+", value):
        return f"-e {name}={value}"
    return f"-e {shlex.quote(json.dumps({name: value}))}"
