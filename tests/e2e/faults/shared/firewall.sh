# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later

# Adds RULE to the netfilter hook HOOK, in a table of its own named TABLE, before any address translation.
case $1 in
  inject)
    nft "add table inet $TABLE; add chain inet $TABLE rules { type filter hook $HOOK priority -150; }"
    nft "add rule inet $TABLE rules $RULE"
    ;;
  cure)
    nft delete table inet "$TABLE"
    ;;
  heal)
    nft "add table inet $TABLE; delete table inet $TABLE"
    ;;
esac
