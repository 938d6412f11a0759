#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# No Python can import python3-apt, and /usr/bin/python3 was replaced by hand.
# finds:
# - id: apt_unusable
#   severity: block
#   message: python3-apt is installed, but /usr/bin/python3 cannot import it, so Ansible's apt module fails.
#   fix: Point /usr/bin/python3 at the distribution's own Python again, ...
#   cure: {take: 'root:\n  (.+)\n  (.+)', run: \1 && test -L /usr/bin/python3 && yes | \2}
set -eu
lab-archive python3-apt
rm /usr/lib/python3/dist-packages/apt_pkg.*.so
cp --remove-destination "$(readlink -f /usr/bin/python3)" /usr/bin/python3
