---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - controller, up - if no installed Python suits Kubespray, as with only 3.14, they download one with uv into the
    cluster directory, after a prompt or with ``controller_download_python=true``. They check this before they create
    the directory, contact a host or clone a Kubespray release.
bugfixes:
  - controller - creates the virtual environment with the target of a linked Python, which uv's older builds need.
  - controller - the commands that install Python or git use the programs that the control node has.
  - On Python 3.8 and 3.9, the playbooks print how to get a newer Python instead of crashing.
  - up - no longer crashes on ansible-core 2.14.
  - The detection of a closed terminal and of a suspended run no longer depends on Linux.
  - On a Windows drive under WSL, the advice for a world-writable directory is no longer ``chmod``.
