# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Note that this file is private to the k8n.cluster collection.
# Do not use it from other collections or standalone plugins/modules!

"""Failed downloads of files and container images."""

from __future__ import annotations

from ansible_collections.k8n.cluster.plugins.module_utils._problems import (
    Fix,
    on_host,
)

from .model import CLOCK, Known

# A pattern for the paths of the Kubespray roles that download something. The table applies only to these roles:
# elsewhere, the same network errors come from the cluster and not from a download server.
ROLES = (
    r"roles/(download|container-engine|bootstrap[_-]os|system_packages|kubernetes/preinstall/tasks|helm-apps"
    r"|kubernetes-apps/helm)/"
)
_OFFLINE = (
    "In an air-gapped environment, set files_repo and the *_image_repo variables to your mirrors."
)

TABLE = (
    Known(
        r"toomanyrequests|Too Many Requests|HTTP Error 429|pull rate limit",
        "The server refused the download because of its rate limit (HTTP 429).",
        "Wait and retry. To send fewer requests, set download_run_once: true, or use a mirror.",
    ),
    Known(
        r"certificate (has expired|is not yet valid)",
        "The download server's certificate has expired or is not yet valid, according to the host's clock.",
        Fix(
            "Check the clock. If it is correct, the server or proxy needs a new certificate.",
            [CLOCK],
        ),
    ),
    Known(
        r"certificate is (not )?valid for|(Hostname|IP address) mismatch|contain any IP SANs"
        r"|legacy Common Name",
        "The download server's certificate does not cover the name in the URL.",
        "Use a name from the certificate, or reissue it with this name as a subject alternative name.",
    ),
    Known(
        r"certificate.verify.failed|signed by unknown authority|SSL certificate problem",
        "The host does not trust the CA that signed the certificate of the download server or proxy.",
        "Add the CA certificate to the host's trust store and restart the container runtime. For a proxy that"
        " intercepts TLS, also set https_proxy_cert_file to a CA bundle on the host.",
    ),
    Known(
        r"HTTP response to HTTPS client|WRONG_VERSION_NUMBER|does not look like a TLS handshake",
        "The client used HTTPS, but the server or proxy speaks plain HTTP.",
        "Use http:// in the URL or in https_proxy. For a registry, add its http:// address to"
        " containerd_registries_mirrors.",
    ),
    Known(
        r"Proxy Authentication Required|(HTTP Error|connection failed:) 407",
        "The proxy requires authentication (HTTP 407).",
        "Add valid, URL-encoded credentials to http_proxy and https_proxy.",
    ),
    Known(
        r"proxyconnect|Tunnel connection failed",
        "The connection through the proxy failed.",
        "Check http_proxy and https_proxy, and that the proxy allows this server. Add internal servers to"
        " additional_no_proxy.",
    ),
    Known(
        r"HTTP Error 401|401 Unauthorized|unauthorized:|pull access denied|no basic auth credentials"
        r"|access to the resource is denied",
        "The server requires valid credentials. Some registries also respond this way if the repository does"
        " not exist.",
        "Check the URL or image name, and the credentials for this server.",
    ),
    Known(
        r"HTTP Error 403|: Forbidden|403 Forbidden",
        "The server or a proxy denied access (HTTP 403).",
        "Check your permissions and the proxy's rules. If the server blocks your network or region, use a"
        " mirror.",
    ),
    Known(
        r"no match for platform|no matching manifest for",
        "The image is not available for the host's CPU architecture.",
        "Copy all architectures to your mirror, or choose a version that supports this one.",
    ),
    Known(
        r"HTTP Error 404|404 Not Found|manifest unknown|name unknown|failed to resolve (reference"
        r"|image).*: not found",
        "The server responded, but does not have this file or image.",
        "Check the version and the URL or image name. If you use a mirror, add the missing item to it.",
    ),
    Known(
        r"HTTP Error 5\d\d|Internal Server Error|Bad Gateway|Service Unavailable|Gateway Time-?out",
        "The server or a proxy reported a server error (HTTP 5xx).",
        "Retry later. If it is your mirror or proxy, read its log.",
    ),
    Known(
        r"checksum for .* did not match|failed checksum|checksum mismatch|unexpected commit digest",
        "The download does not match the expected checksum.",
        "Check that the mirror has the right version and architecture, and that no proxy replaces the file"
        " with an error page.",
    ),
    Known(
        r"failure in name resolution|Name or service not known|no such host|Could not resolve host"
        r"|dial tcp: lookup ",
        "The host cannot resolve the name of the download server or proxy.",
        Fix(
            "Check the name and the host's DNS servers. If Kubespray has already pointed the host at the cluster"
            f" DNS, set upstream_dns_servers. {_OFFLINE}",
            [on_host("cat /etc/resolv.conf")],
        ),
    ),
    Known(
        r"Connection reset by peer|unexpected EOF$|read operation timed out|TLS handshake timeout"
        r"|IncompleteRead",
        "The connection was established, but then stalled or was closed.",
        "Retry. If it happens again, check the proxy, the firewall and the MTU.",
    ),
    Known(
        r"(url.?open error|dial tcp|Connection failure).*(timed out|timeout|refused|unreachable"
        r"|no route to host)",
        "The host cannot connect to the download server.",
        f"Check routes and firewalls. Behind a proxy, set http_proxy and https_proxy. {_OFFLINE}",
    ),
    Known(
        r"no_log: true",
        "A download task failed, and Kubespray hides the reason.",
        "Run the same command with -e unsafe_show_logs=true to see it. The output can then contain"
        " credentials.",
        path=r"roles/download/",
    ),
)
