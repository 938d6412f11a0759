# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values that a run takes for secrets."""

from ansible_collections.k8n.cluster.plugins.plugin_utils._evidence import masking


class HostVars(dict):
    raw_get = dict.get


def test_a_hosts_working_directories_are_not_secrets_but_its_passwords_are():
    environment = {"PWD": "/home/admin", "OLDPWD": "/srv/prod", "MYSQL_PWD": "correct-horse"}
    mask = masking.of_hosts(None, HostVars(n1={"ansible_env": environment}), ["n1"])
    assert mask("/home/admin/logs /srv/prod correct-horse") == "/home/admin/logs /srv/prod HIDDEN"
