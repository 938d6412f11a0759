#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Prepares a Debian 12 or 13 machine for `make demo` and `make test`: system packages, a venv with pinned requirements,
# and Kubespray. Kubespray's repository comes from $K8N_KUBESPRAY_CHECKOUT, ~/.ansible/kubespray/git or GitHub. The
# default release is installed from that repository as a collection. A second run changes nothing.
set -eu
cd "$(dirname "$0")/.."
venv=.venv
requirements=tests/requirements/controller.txt
version=$(sed -n 's/^DEFAULT_VERSION = "\(.*\)"/\1/p' plugins/plugin_utils/_kubespray/collection.py)
# The commit of NAME@COMMIT, or the tag.
version=${version#*@}
checkout=${K8N_KUBESPRAY_CHECKOUT:-}

say() { printf 'setup: %s\n' "$*"; }
die() { say "$*" >&2; exit 1; }

[ "$(id -u)" = 0 ] || die "run this as root: the lab makes containers and network interfaces."

# gcc and the packages after it are needed to build the cluster's binaries and images for tests/e2e.
packages="age chromium dnsmasq-base podman runc mmdebstrap debian-archive-keyring nftables iptables iproute2 openssh-client \
procps git ca-certificates python3 python3-venv tmux zsh redis-tools gcc libc6-dev libseccomp-dev pkg-config curl \
skopeo openssl rsync"
missing=
for package in $packages; do
  dpkg-query -W -f='${Status}' "$package" 2> /dev/null | grep -q 'ok installed' || missing="$missing $package"
done
if [ -n "$missing" ]; then
  command -v apt-get > /dev/null || die "this machine has no apt-get; install by hand:$missing"
  say "installing$missing"
  # shellcheck disable=SC2086  # a list of names, one word each
  { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $missing; } \
    > /tmp/k8n-setup-apt.log 2>&1 || die "apt-get failed; see /tmp/k8n-setup-apt.log"
fi

tests/venv.sh "$venv" "$requirements"

# ansible-test and Ansible need the checkout at ansible_collections/k8n/cluster.
mkdir -p .cache/collections/ansible_collections/k8n
ln -sfn "$PWD" .cache/collections/ansible_collections/k8n/cluster

# Provide Kubespray's git repository, which the tests of the controller and init roles clone. If K8N_KUBESPRAY_CHECKOUT
# is set, it replaces the repository that an earlier run chose.
repository=.cache/kubespray.git
if [ -n "$checkout" ]; then
  git -C "$checkout" rev-parse -q --verify "$version^{commit}" > /dev/null 2> .cache/kubespray-git.log ||
    die "K8N_KUBESPRAY_CHECKOUT is '$checkout', expected a git checkout of Kubespray that has $version. \
$(tail -n 1 .cache/kubespray-git.log)"
  [ -L $repository ] || rm -rf $repository
  ln -sfn "$(realpath "$checkout")" $repository
elif [ ! -d $repository ] && [ -d "$HOME/.ansible/kubespray/git" ]; then
  ln -sfn "$HOME/.ansible/kubespray/git" $repository
elif [ ! -d $repository ]; then
  url=https://github.com/kubernetes-sigs/kubespray.git
  say "fetching Kubespray's repository ($url)"
  rm -rf $repository $repository.part
  # ls-remote has a short timeout, so that setup does not wait long without internet access.
  if timeout 20 git ls-remote -q "$url" HEAD > /dev/null 2> .cache/kubespray-git.log &&
    timeout 300 git clone -q --bare "$url" $repository.part 2> .cache/kubespray-git.log; then
    mv $repository.part $repository
  else
    say "Kubespray's repository could not be fetched: $(grep -m 1 . .cache/kubespray-git.log || echo timed out)"
    say "Tests that need it will be skipped. To use a local git checkout: K8N_KUBESPRAY_CHECKOUT=/path/to/it make setup"
  fi
fi

# This copy comes first in the tests' collections path, so they never use another release that the user has installed.
installed=.cache/collections/ansible_collections/kubernetes_sigs/kubespray
if [ ! -d $repository ] || { [ -d $installed ] && grep -qsxF "$version" .cache/kubespray.version; }; then
  exit 0
fi
say "installing Kubespray $version from $(realpath $repository)"
# Install into a temporary directory, because a partial copy would count as installed. Hide the user's collections,
# because a broken one makes ansible-galaxy fail.
part=$PWD/.cache/kubespray.part
rm -rf "$part"
ANSIBLE_COLLECTIONS_PATH=$part PYTHONPATH='' "$venv/bin/ansible-galaxy" collection install --no-deps -p "$part" \
  "git+file://$(realpath $repository),$version" > .cache/kubespray-install.log 2>&1 ||
  die "ansible-galaxy could not install it: $(grep -v '^\[WARNING' .cache/kubespray-install.log | tail -n 1)"
mkdir -p .cache/collections/ansible_collections/kubernetes_sigs
rm -rf $installed
mv "$part/ansible_collections/kubernetes_sigs/kubespray" $installed
echo "$version" > .cache/kubespray.version
rm -rf "$part"
