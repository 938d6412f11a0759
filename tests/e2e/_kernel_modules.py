# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""MOCKS for the kernel modules that Kubespray loads, because a lab host has no modules."""

from __future__ import annotations

import shlex

# A systemd unit that keeps a bridge named nodelocaldns in place of the dummy link. nodelocaldns accepts any link of
# that name, but deletes it when it stops, so the unit keeps recreating it.
UNIT = """[Unit]
Description=Keep a bridge in place of the dummy link of nodelocaldns
PartOf=kubelet.service
[Service]
ExecStart=sh -c '(echo; ip monitor link) | while read event; do ip link add nodelocaldns type bridge; done'
StandardError=null
[Install]
WantedBy=kubelet.service
"""
# Python startup code that redirects reads of /proc/modules to /dev/null. Ansible's modprobe module fails if that file
# is missing, and no file can be mounted at that path.
EMPTY_PROC_MODULES = (
    "import builtins; builtins.open = lambda file, *args, _open=open, **options: "
    "_open('/dev/null' if file == '/proc/modules' else file, *args, **options)"
)
_BUILT_IN = f"""mkdir -p /lib/modules/$(uname -r) /usr/lib/python3/dist-packages
echo kernel/$module.ko >> /lib/modules/$(uname -r)/modules.builtin
test -e /proc/modules || echo {shlex.quote(EMPTY_PROC_MODULES)} > /usr/lib/python3/dist-packages/lab_modules.pth"""
# For kube-proxy's nftables mode. The kernel has nf_tables, so only its entry in the list of built-in modules is a mock.
NF_TABLES = f"""set -e
nft list tables
module=net/netfilter/nf_tables
{_BUILT_IN}
"""
# For nodelocaldns, if the kernel has no dummy driver.
DUMMY = f"""set -e
ip link add probe type dummy && ip link del probe && exit
module=drivers/net/dummy
{_BUILT_IN}
echo {shlex.quote(UNIT)} > /etc/systemd/system/lab-dummy.service
systemctl enable lab-dummy
"""
