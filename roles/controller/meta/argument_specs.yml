# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Install Kubespray and its requirements into a cluster directory
    version_added: 0.1.0
    description:
      - Installs Kubespray as a collection, a virtual environment with the packages from its C(requirements.txt), and
        a copy of the running version of this collection.
      - Requirements are read from Kubespray's files. The virtual environment uses a local Python that supports the
        required ansible-core, preferably the system Python.
      - Each installation has its own directory in C(.k8n/controller). The C(current) link is switched last, so a
        failure changes nothing. The previous installation is kept, so switching back takes seconds.
      - Records the release, its commit, its source and the version of ansible-core in C(kubespray.cfg).
      - Runs on C(localhost) and needs no other collection. Check mode and diff mode are supported.
      - Prints the command that activates the installation, C(. NAME/activate).
    author:
      - k8n contributors
    options:
      controller_dir:
        description:
          - Cluster directory. It is created if missing.
        type: str
        required: true
        version_added: 0.1.0
      controller_kubespray_version:
        description:
          - A Kubespray tag or branch, the path of a checkout (starting with C(/), C(./), C(../) or C(~)), or
            V(installed) for the collection that Ansible currently finds.
          - If empty, the release in C(kubespray.cfg) is installed, or the default release for a new cluster.
        type: str
        default: ""
        version_added: 0.1.0
      controller_kubespray_source:
        description:
          - URL or path of Kubespray's git repository. If empty, that of C(kubespray.cfg), or GitHub.
        type: str
        default: ""
        version_added: 0.1.0
      controller_python:
        description:
          - Python for the virtual environment, as a path or a name in E(PATH). If empty, a compatible one is
            selected.
        type: str
        default: ""
        version_added: 0.1.0
      controller_download_python:
        description:
          - If no installed Python is compatible, download one with uv into C(.k8n/python) without a prompt.
          - If V(false), the role asks at a terminal, and fails without one.
        type: bool
        default: false
        version_added: 0.5.0
      controller_lock_file:
        description:
          - Requirements file with hashes, for C(pip --require-hashes). It must cover Kubespray's C(requirements.txt)
            and C(distlib).
        type: str
        default: ""
        version_added: 0.1.0
      controller_wheelhouse:
        description:
          - Directory with wheels of all packages. pip installs from it and contacts no index.
        type: str
        default: ""
        version_added: 0.1.0
      controller_proxy:
        description:
          - Proxy for git, pip and uv, as C(http://[USER:PASSWORD@]HOST:PORT). It never appears in command lines or
            output.
          - If empty, E(https_proxy) and E(no_proxy) from the environment apply.
        type: str
        no_log: true
        default: ""
        version_added: 0.1.0
      controller_ara:
        description:
          - Also install ARA, which records Ansible runs and shows them in a web interface.
        type: bool
        default: false
        version_added: 0.1.0
