#!/bin/sh
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later

# The jobs of a cluster that is changed by pull requests, for any CI. Put this file into the cluster directory.
#
#   cluster.sh setup            install Kubespray in this clone; needs ansible-core and k8n.cluster
#   cluster.sh plan  REVIEW     write plan.md and plan.json into the directory REVIEW
#   cluster.sh apply REVIEW     apply that plan unless it is stale, and push the state files
#   cluster.sh daily            snapshot, renew and verify
#
# Further arguments go to ansible-playbook, such as -e k8n_reset=prod. SSH and sudo must work without a prompt: see
# ANSIBLE_PRIVATE_KEY_FILE, ANSIBLE_BECOME_PASSWORD_FILE and ANSIBLE_VAULT_PASSWORD_FILE.
set -eu

usage() {
    echo "Usage: $0 setup | plan REVIEW | apply REVIEW | daily" >&2
    exit 64
}

job=${1-}
case $job in
    setup | daily) shift ;;
    plan | apply)
        [ -n "${2-}" ] || usage
        mkdir -p -- "$2"
        review=$(cd -- "$2" && pwd)
        shift 2
        ;;
    *) usage ;;
esac
cd -- "$(dirname -- "$0")"
export CI=true

if [ "$job" = setup ]; then
    exec ansible-playbook -i localhost, k8n.cluster.controller -e k8n_dir=. "$@"
fi
# shellcheck source=/dev/null
. ./activate

# A CI job's own directory is deleted, and with it the snapshots.
if [ "$job" != plan ] && ! grep -Rqs -e '^k8n_snapshot_upload:' -e '^k8n_snapshot_dir:' group_vars; then
    echo "Set k8n_snapshot_upload or k8n_snapshot_dir in group_vars/all, so that snapshots outlive this job." >&2
    exit 78
fi

status=0
case $job in
    plan)
        rm -f .k8n/plan.json reports/plan.md "$review/plan.json" "$review/plan.md"
        ansible-playbook k8n.cluster.plan -b "$@" || status=$?
        for file in .k8n/plan.json reports/plan.md; do
            [ ! -f "$file" ] || cp "$file" "$review/"
        done
        ;;
    apply)
        rm -f .k8n/plan.json
        [ ! -f "$review/plan.json" ] || cp "$review/plan.json" .k8n/
        # apply does not upload its own snapshots. A cluster that needs a repair may be unable to take one.
        ansible-playbook k8n.cluster.snapshot -b "$@" || echo "No snapshot was saved before the change." >&2
        ansible-playbook k8n.cluster.apply -b "$@" || status=$?
        [ "$status" != 0 ] || ansible-playbook k8n.cluster.snapshot -b "$@" || status=$?
        # Also after a failure, because earlier steps may have changed the cluster.
        git add .k8n
        if ! git diff --cached --quiet; then
            git commit --quiet --message "Record the cluster's state"
            git pull --quiet --rebase
            git push --quiet
        fi
        ;;
    daily)
        for playbook in snapshot renew verify; do
            ansible-playbook "k8n.cluster.$playbook" -b "$@" || status=$?
        done
        ;;
esac
exit "$status"
