#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# More swap is in use than would fit into the available memory.
set -eu
{ cat /proc/swaps; printf '/dev/vda2                               partition\t999999996\t999999900\t-2\n'; } > /run/swaps
mount --bind /run/swaps /proc/swaps
