# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later

# A GitHub Actions workflow for .github/workflows. The cluster directory is prod, and has cluster.sh.
# The runner needs ansible-core with k8n.cluster, gh, age, your upload tool, and SSH access to the hosts.
---
name: cluster

"on":
  pull_request:
    types: [opened, synchronize, reopened, closed]
    paths: ["prod/**"]
  schedule:
    - cron: "0 2 * * *"

permissions: {}

jobs:
  plan:
    # A plan runs the pull request's code with root on the hosts. Give this environment required reviewers.
    if: >-
      github.event_name == 'pull_request' && github.event.action != 'closed'
      && github.event.pull_request.head.repo.full_name == github.repository
    environment: cluster
    runs-on: self-hosted
    permissions:
      contents: read
      pull-requests: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: prod/cluster.sh setup
      - run: prod/cluster.sh plan review
      - if: "!cancelled() && hashFiles('review/plan.md') != ''"
        run: gh pr comment "$NUMBER" --body-file review/plan.md
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}
      - uses: actions/upload-artifact@v4
        with:
          name: plan
          path: review

  apply:
    if: github.event.pull_request.merged
    concurrency: apply
    runs-on: self-hosted
    timeout-minutes: 720
    permissions:
      actions: read
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          ref: ${{ github.event.pull_request.base.ref }}
      - name: Download the plan of the pull request's last commit
        run: |
          run=$(gh run list --workflow "$GITHUB_WORKFLOW" --event pull_request --commit "$COMMIT" \
            --status success --limit 1 --json databaseId --jq '.[0].databaseId // error("No plan was reviewed.")')
          gh run download "$run" --name plan --dir review
        env:
          GH_TOKEN: ${{ github.token }}
          COMMIT: ${{ github.event.pull_request.head.sha }}
      - run: git config user.name "$GITHUB_ACTOR" && git config user.email "$GITHUB_ACTOR@users.noreply.github.com"
      - run: prod/cluster.sh setup
      - run: prod/cluster.sh apply review

  daily:
    if: github.event_name == 'schedule'
    runs-on: self-hosted
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: prod/cluster.sh setup
      - run: prod/cluster.sh daily
