# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Reissues the certificate NAME for SUBJECT, signed by CA, so that it expires in DAYS days.
case $1 in
  inject)
    cd /etc/kubernetes/ssl
    cp -p "$NAME.crt" "/root/$NAME.crt.good"
    openssl req -new -key "$NAME.key" -subj "$SUBJECT" \
      -addext keyUsage=critical,digitalSignature,keyEncipherment -addext extendedKeyUsage=clientAuth |
      openssl x509 -req -CA "$CA.crt" -CAkey "$CA.key" -copy_extensions copyall \
        -not_before 20260101000000Z \
        -not_after "$(date -u -d "$DAYS days" +%Y%m%d%H%M%SZ)" -out "$NAME.crt"
    ;;
  heal)
    # If the fix has renewed the certificate, keep it.
    cd /etc/kubernetes/ssl
    openssl x509 -in "$NAME.crt" -checkend 3000000 > /dev/null ||
      cp -p "/root/$NAME.crt.good" "$NAME.crt"
    ;;
esac
