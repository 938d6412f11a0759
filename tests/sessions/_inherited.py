# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reset the process state that pytest inherits from its caller, so that the tests do not depend on it."""

from __future__ import annotations

import os
import re
import signal

_SETTINGS = re.compile(r"ANSIBLE_\w+|CI|COLUMNS|LINES|NO_COLOR|KUBECONFIG|SUDO_UID|(?i:\w+_proxy)")


def reset_process() -> None:
    """Give child processes the default signal dispositions, no blocked signals and the usual umask.

    An ignored signal stays ignored after exec: nohup ignores SIGHUP, and a script's `&` ignores SIGINT and SIGQUIT.
    """
    signal.pthread_sigmask(signal.SIG_SETMASK, ())
    handlers = {
        # Ignore SIGHUP with an empty handler instead of SIG_IGN. pytest still survives a hangup, but exec resets a
        # handler, so child processes get the default behaviour.
        signal.SIGHUP: lambda _number, _frame: None,
        signal.SIGINT: signal.default_int_handler,
    }
    # Skip SIGPIPE and SIGXFSZ: Python ignores them itself, and subprocess restores their defaults in child processes.
    for number in set(signal.Signals) - {signal.SIGPIPE, signal.SIGXFSZ}:
        if signal.getsignal(number) == signal.SIG_IGN:
            signal.signal(number, handlers.get(number, signal.SIG_DFL))
    os.umask(0o022)


def clear_user_settings() -> None:
    """Remove the environment variables that configure Ansible, the terminal, kubectl and proxies."""
    for name in filter(_SETTINGS.fullmatch, list(os.environ)):
        del os.environ[name]
