#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A package was forced in without its dependency.
# finds:
# - id: apt_unusable
#   severity: warn
#   message: Installed packages have unmet dependencies, so apt refuses to install any other package.
#   fix: Let apt install the missing packages. ...
#   cure: {take: 'root:\n  (.+)', run: yes | \1}
set -eu
mkdir -p /run/forced/DEBIAN
printf 'Package: forced\nVersion: 1\nArchitecture: all\nMaintainer: Nobody <nobody@localhost>\nDepends: absent\nDescription: forced\n' \
  > /run/forced/DEBIAN/control
dpkg-deb --build /run/forced /run/forced.deb > /dev/null
dpkg --install --force-depends /run/forced.deb > /dev/null 2>&1
