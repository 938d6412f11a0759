#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# A list of package sources holds a web server's error page.
# finds:
# - id: apt_unusable
#   severity: block
#   message: 'apt cannot read its configuration: "... /etc/apt/sources.list.d/vendor.list...'
#   fix: Correct or remove that entry in /etc/apt...
#   cure: {take: 'root:\n  (.+)', run: '! \1 && rm /etc/apt/sources.list.d/vendor.list && \1'}
set -eu
echo '<html>404 Not Found</html>' > /etc/apt/sources.list.d/vendor.list
