#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Usage: tests/venv.sh DIRECTORY REQUIREMENTS_FILE...
# Creates a virtual environment in the checkout with the locked versions, or updates it if the requirements or the lock
# changed. Does not need root.
set -eu
cd "$(dirname "$0")/.."
venv=$1
shift

die() { printf 'setup: %s\n' "$*" >&2; exit 1; }

lock=${K8N_LOCKS:-tests/requirements/locks}/default.txt
stamp="$venv/.installed-$(cat "$@" "$lock" | sha256sum | cut -c1-12)"
[ ! -e "$stamp" ] || exit 0

python=
# Prefer the distribution's Python: unlike a pyenv build it is optimized, and Ansible is CPU-bound.
for candidate in /usr/bin/python3 python3 python3.13 python3.12 python3.11; do
  if command -v "$candidate" > /dev/null && "$candidate" -c \
    'import ensurepip, sys; sys.exit(not (3, 11) <= sys.version_info[:2] <= (3, 13))' 2> /dev/null; then
    python=$candidate
    break
  fi
done
[ -n "$python" ] || die "The tests need Python 3.11 to 3.13 with the venv module, and none was found. \
On Debian, run: apt-get install python3-venv"
echo "setup: installing $* in $venv with $($python --version)"
rm -f "$venv"/.installed-*
$python -m venv "$venv"
printf -- '--requirement=%s\n' "$@" |
  xargs "$venv/bin/pip" install -q --no-user --no-compile --disable-pip-version-check -c "$lock" 2> "$venv/pip.log" ||
  die "pip failed: $(tail -n 3 "$venv/pip.log")"
# Compile the byte code here instead of in pip, and leave out the collections. Ansible never reads their byte code, and
# compiling it would take most of the installation time.
"$venv/bin/python" -m compileall -q -j 0 -x 'site-packages/(ansible_collections|ansible_test|mypyc?)/' "$venv/lib"
touch "$stamp"
