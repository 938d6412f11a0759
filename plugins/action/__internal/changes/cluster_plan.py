# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan the changes that bring a live cluster in line with its inventory, and decide whether to apply them."""

from __future__ import annotations

from typing import Any, ClassVar

from ansible.utils.display import Display
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.audit.waiver_variable import (
    readers,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._cluster_dir import selection
from ansible_collections.k8n.cluster.plugins.plugin_utils._controller_action import (
    ControllerAction,
    say,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._execution import selection as selected
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.contract import check
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle import model
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.options import (
    AUTO_APPROVE,
    flag,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.planning.proposal import (
    Proposal,
    propose,
    propose_first,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.planning.review import Review
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.run_view import RunView
from ansible_collections.k8n.cluster.plugins.plugin_utils._lifecycle.view import View
from ansible_collections.k8n.cluster.plugins.plugin_utils._text.words import some

display = Display()


class ActionModule(ControllerAction):
    """Action plugin whose logic is in plugin_utils/_lifecycle."""

    spec: ClassVar = {
        "probes": {"type": "dict", "required": True},
        "settings": {"type": "raw", "required": True},
        "differences": {"type": "raw", "required": True},
        "states": {"type": "raw", "default": {}},
        "expected": {"type": "raw", "default": {}},
        "observed": {"type": "raw", "default": {}},
        "apis": {"type": "raw", "default": {}},
        "runtimes": {"type": "raw", "default": {}},
        "forecast": {"type": "dict", "default": {}},
        "left_out": {"type": "list", "elements": "str", "default": []},
        "checks": {"type": "dict", "default": {}},
        "host_checks": {"type": "dict", "default": {}},
        "started": {"type": "str", "default": ""},
        "thresholds": {"type": "dict", "default": {}},
        "apply": {"type": "bool", "default": False},
        "converge": {"type": "bool", "default": False},
    }
    results = ("settings", "differences", "expected")
    results_of_hosts = ("states", "observed", "apis", "runtimes")

    def act(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        converges = arguments["converge"]
        # A --limit in the user's playbook is usually meant for its other plays, which a refusal would stop.
        may_skip = converges and selected.is_users_playbook()
        if may_skip and (left_out := RunView(self, task_vars).excluded(arguments["left_out"])):
            display.warning(
                f"The cluster was not compared or changed, because --limit excludes {some(left_out)}. "
                "A plan covers the whole cluster."
            )
            return {"go": False}
        view = View(self, task_vars, arguments)
        given = readers(self, task_vars)(view.hosts[0])(AUTO_APPROVE) if converges else None
        auto_approve = given is not None and flag({AUTO_APPROVE: given}, AUTO_APPROVE)
        refused = selection.refusal(view.folder, view.root) if view.root else None
        if refused := refused or check.refusal(view.root, "plan"):
            made = model.Plan((), (refused,), "", view.digest)
            proposal = Proposal(made, view, view.findings, None, (), ())
        else:
            proposal = propose_first(view) if converges and view.record is None else propose(view)
        review = Review(arguments, self._task.check_mode, display, say, auto_approve)
        return review.decide(proposal)
