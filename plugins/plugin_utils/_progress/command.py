# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Reconstruct the command line of this run for display, with its secrets hidden."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import sys
from collections.abc import MutableMapping, Sequence

import yaml

from .._text.outside import OutsideError, bounded
from .._text.secrets import HIDDEN, in_name, without_url_secrets

# Paths that exist only for one run: process substitutions and standard input.
_ONCE = re.compile(r"(?:^|[=@])(?:/dev/(?:fd/\d+|stdin)|/proc/(?:self|\d+)/fd/\d+)$")
# One word of an -e argument. Quotes anywhere in the word protect spaces.
_WORD = re.compile(r"""(?:"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[^\s"'])+""")
_NAME = re.compile(r"[\w.-]+")
# A separator that may stand between a name and its value inside a string.
_NESTED = re.compile(r"=|:(?!//)")


# The name of an environment variable that the playbook up sets for the ansible-playbook processes that it starts. It
# holds the command line that the user typed, as a JSON list.
TYPED = "K8N_TYPED_COMMAND"
# The name of an environment variable that marks an ansible-playbook process as one step of a playbook such as apply. A
# step prints no resume command, because its parent does.
STEP = "K8N_APPLY_STEP"
# The name of an environment variable with the parent run's inventory and credential options. A child run puts these
# into the commands that it suggests, because its own inventory and password files are temporary.
INHERITED = "K8N_FIX_OPTIONS"
# The prefix of the temporary directory that holds the generated playbook of a child run.
GENERATED = "k8n-child-"


def typed(argv: Sequence[str], environment: MutableMapping[str, str]) -> tuple[list[str], bool]:
    """Return the command that repeats this run, and whether it is a parent run's command instead of `argv`.

    A parent passes its command in the environment variable TYPED. That is removed from `environment`, so that processes
    started by this run do not inherit it.
    """
    try:
        words = json.loads(environment.pop(TYPED, ""))
    except ValueError:
        words = None
    if isinstance(words, list) and words and all(isinstance(word, str) for word in words):
        return words, True
    return list(argv), False


def masked(argv: Sequence[str]) -> tuple[str, bool]:
    """Return the command as a string, and whether a value that looks like a secret was hidden."""
    program, *arguments = argv
    words = _program(program)
    hidden = False
    before = ""
    for word in arguments:
        shown = without_url_secrets(_argument(before, word))
        hidden = hidden or shown != word
        words.append(shown)
        before = word
    return shlex.join(words), hidden


def only_once(argv: Sequence[str]) -> list[str]:
    """Return the arguments that cannot be reused after the run, such as <(...) or standard input."""
    return [word for word in argv[1:] if _ONCE.search(word)]


def _program(program: str) -> list[str]:
    """Return the command words that start `program`, shortened to its bare name if PATH finds the same file."""
    name = os.path.basename(program)
    if name == "__main__.py":
        # Ansible was started with `python -m`, as in `python -m ansible playbook`.
        return [sys.executable, "-m", os.path.basename(os.path.dirname(program))]
    found = shutil.which(name)
    if found and os.path.realpath(found) == os.path.realpath(program):
        return [name]
    # A file that is not executable must have been started as `python FILE`.
    runs = os.access(program, os.X_OK) or not os.path.exists(program)
    return [program] if runs else [sys.executable, program]


def _argument(before: str, word: str) -> str:
    if _takes_variables(before):
        return _variables(word)
    name, equals, value = word.partition("=")
    if equals and name.startswith("--") and _takes_variables(name):
        return f"{name}={_variables(value)}"
    short = re.match(r"(-[A-Za-z]*?e)(.+)", word)
    if short and not word.startswith("--"):
        return f"{short[1]}{_variables(short[2])}"
    return HIDDEN if "sshpass" in word else word


def _takes_variables(option: str) -> bool:
    """Return True if `option` is -e, combined short options that end in e (-be), or a prefix of --extra-vars."""
    if option.startswith("--"):
        return len(option) > 3 and "--extra-vars".startswith(option)
    return re.fullmatch(r"-[A-Za-z]*e", option) is not None


def _variables(value: str) -> str:
    """Hide the secrets in an -e argument, which Ansible parses as a file, as YAML or as key=value pairs."""
    if value.startswith("@"):
        return value
    if value.lstrip().startswith(("{", "[")):
        return _yaml(value)
    try:
        # Pairs are split like shell words, so quotes may appear anywhere.
        words = _WORD.findall(value)
        pairs = [_pair(word) for word in words]
    except ValueError:
        pairs = []
    if not pairs or _WORD.sub("", value).strip():
        # The argument cannot be parsed, so hide all of it if it mentions a secret.
        return HIDDEN if in_name(value) else value
    shown = iter(pairs)
    return _WORD.sub(lambda _word: next(shown), value)


def _pair(word: str) -> str:
    """Return a key=value pair with its value hidden if it may be a secret.

    Raises ValueError if `word` is not such a pair, because it could then be a fragment of a secret.
    """
    name, equals, value = word.partition("=")
    if not equals or not _NAME.fullmatch(name):
        raise ValueError
    if in_name(name):
        return f"{name}={HIDDEN}"
    bare = value[1:-1] if value[:1] in ("'", '"') and value[-1:] == value[:1] else value
    shown = _yaml(bare) if bare.lstrip().startswith(("{", "[")) else bare
    # A value that is not YAML may still contain a secret, such as a quoted "password=x".
    if shown == bare and _NESTED.search(bare) and in_name(bare):
        shown = HIDDEN
    return word if shown == bare else f"{name}={shlex.quote(shown)}"


def _yaml(value: str) -> str:
    """Hide the secrets in a YAML or JSON dictionary or list. Return HIDDEN if it cannot be parsed."""
    try:
        data = yaml.safe_load(value)
        bounded(data)
        without = _without_secrets(data)
        return value if without == data else json.dumps(without, ensure_ascii=False, default=str)
    except (yaml.YAMLError, ValueError, RecursionError, OutsideError, TypeError):
        return HIDDEN


def _without_secrets(data: object) -> object:
    if isinstance(data, dict):
        return {
            key: HIDDEN if in_name(str(key)) else _without_secrets(value)
            for key, value in data.items()
        }
    if isinstance(data, list):
        return [_without_secrets(value) for value in data]
    # A string may itself contain pairs or YAML. Hide all of it if it mentions a secret.
    if isinstance(data, str) and _NESTED.search(data) and in_name(data):
        return HIDDEN
    return data
