#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# firewalld is running with its default zone, which allows SSH.
set -eu
systemctl enable --now firewalld
