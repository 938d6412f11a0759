#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# ufw is enabled and allows only SSH.
set -eu
ufw allow 22/tcp
ufw --force enable
