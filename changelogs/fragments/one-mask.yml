---
# SPDX-FileCopyrightText: 2026 k8n contributors
# SPDX-License-Identifier: GPL-3.0-or-later
security_fixes:
  - progress - the log and the output of a failed command no longer show kubeadm's bootstrap token and certificate key,
    and skipped loop items are not logged. Delete the logs of first deployments, or do not share them.
  - support, and the evidence of a failure - mask a known secret completely, also inside a Basic credential, and the
    signature of a download URL. The last screen of a rollback gets the same mask.
