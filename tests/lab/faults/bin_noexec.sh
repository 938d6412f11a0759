#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# The directory for Kubespray's binaries is mounted noexec.
set -eu
mount -t tmpfs -o noexec tmpfs /usr/local/bin
