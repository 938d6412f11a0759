# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the download checks, from Kubespray variables to findings, with mock servers on loopback."""

from __future__ import annotations

import http.server
import json
import os
import socket
import ssl
import subprocess
import threading
import time

import pytest
import yaml
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import prefetch
from ansible_collections.k8n.cluster.plugins.module_utils._host import (
    downloads as collector,
)
from ansible_collections.k8n.cluster.plugins.module_utils._host import (
    mirror,
    no_proxy,
    reference,
    registry,
    repositories,
    web,
)
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks import levels
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.host import downloads as evaluator
from ansible_collections.k8n.cluster.plugins.plugin_utils._checks.model import Host
from ansible_collections.k8n.cluster.plugins.plugin_utils._kubespray.settings import (
    downloads,
    endpoints,
)
from ansible_collections.k8n.cluster.tests.unit.plugins.plugin_utils._kubespray.settings.host_variables import (
    host_values,
)

DIGEST = "sha256:" + "a" * 64
IMAGE = {"config": {"digest": DIGEST}}
DEAD = "http://dead.test:3128"


@pytest.fixture(autouse=True)
def _sandbox(monkeypatch, tmp_path):
    """Resolve only good.test and other.test, and use tmp_path as /etc."""
    resolve, find = socket.getaddrinfo, repositories.find

    def getaddrinfo(host, *rest):
        if host not in ("good.test", "other.test", "127.0.0.1"):
            raise socket.gaierror(socket.EAI_NONAME, "no such name")
        return resolve("127.0.0.1", *rest)

    monkeypatch.setattr(socket, "getaddrinfo", getaddrinfo)
    monkeypatch.setattr(registry, "_ETC", str(tmp_path))
    monkeypatch.setattr(repositories, "find", lambda proxies: find(proxies, tmp_path))
    monkeypatch.setattr(repositories, "output", lambda *_arguments: "")
    monkeypatch.setattr(web, "_WAIT_SECONDS", 0)
    monkeypatch.setattr(web, "lookup_seconds", [0.0])
    web._addresses.cache_clear()
    monkeypatch.setattr(collector, "_SECONDS_EACH", 60)
    monkeypatch.setattr(collector, "_SECONDS_ALL", 60)


@pytest.fixture(scope="module")
def ca(tmp_path_factory):
    path = tmp_path_factory.mktemp("tls") / "ca.crt"
    command = (
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=other.test"
    )
    more = ["-addext", "subjectAltName=DNS:good.test", "-out", str(path), "-keyout", f"{path}.key"]
    subprocess.run([*command.split(), *more], check=True, capture_output=True)
    return str(path)


@pytest.fixture
def serve():
    """Yield a function that starts a mock server. `respond(request)` returns the status, headers and body."""
    servers = []

    def start(respond=lambda _request: (200, {}, IMAGE), certificate=None):
        class Handler(http.server.BaseHTTPRequestHandler):
            def handle(self):
                if not certificate and self.request.recv(1, socket.MSG_PEEK) == b"\x16":
                    self.wfile.write(b"HTTP/1.0 400 Bad Request\r\n\r\n")
                else:
                    super().handle()

            def do_GET(self):
                status, headers, body = respond(self)
                self.send_response(status)
                for header in headers.items():
                    self.send_header(*header)
                self.end_headers()
                self.wfile.write(json.dumps(body).encode())

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate, f"{certificate}.key")
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        servers.append(server)
        return f"good.test:{server.server_port}"

    yield start
    for server in servers:
        server.shutdown()
        server.server_close()


@pytest.fixture
def check(tmp_path):
    """Return a function that checks one file or registry and returns the problems, one per line."""

    def run(url=None, images=None, proxies=None, joined=False, **variables):
        entry = {"enabled": True, "file": bool(url), "url": url, "container": bool(images)}
        listed = {"app": {**entry, "repo": f"{images}/app", "tag": "1", "groups": ["kube_node"]}}
        values = host_values(
            tmp_path, {"downloads": listed, **variables}, groups={"kube_control_plane": ["node"]}
        )
        settings = {
            "downloads": downloads.read(values, [os.uname().machine], tmp_path),
            "passed": ["proxy_invalid"],
        }
        host = Host("node", frozenset({"kube_node"}), settings=settings)
        found = collector.collect({**evaluator.wants(host), "proxies": proxies})
        found.update(root=True, kubeadm={"joined": joined})
        problems = [each for each in evaluator.judge(found, host) if isinstance(each, dict)]
        return "\n".join("{severity} {id}: {message} {fix}".format(**each) for each in problems)

    return run


def mirrors(prefix, host, **options):
    return {
        "containerd_registries_mirrors": [
            {"prefix": prefix, "mirrors": [{"host": host, **options}]}
        ]
    }


def test_file_server_with_a_private_ca_passes_only_if_the_ca_is_trusted_or_validation_is_off(
    check, serve, ca
):
    url = f"https://{serve(certificate=ca)}/file"
    assert "set https_proxy_cert_file to its path" in check(url)
    assert "this host lacks that file" in check(url, proxies={"ssl_cert_file": f"{ca}.gone"})
    assert check(url, proxies={"ssl_cert_file": ca}) == ""
    assert check(url, download_validate_certs=False) == ""


def test_registry_with_a_private_ca_passes_only_if_the_runtime_trusts_it_or_skips_verify(
    check, serve, ca, tmp_path
):
    host = serve(certificate=ca)
    assert "set ca in containerd_registries_mirrors" in check(images=host)
    assert check(images=host, **mirrors(host, host, ca=ca)) == ""
    assert check(images=host, **mirrors(host, host, skip_verify=True)) == ""
    other = host.replace("good", "other")
    assert "subjectAltName" in check(images=other, **mirrors(other, other, ca=ca))
    for tool, severity in (("nerdctl", "warn"), ("crictl", "block")):
        found = check(images=host, proxies={"ssl_cert_file": ca}, image_command_tool=tool)
        assert found.startswith(severity) and "only through https_proxy_cert_file" in found
    (tmp_path / "docker/certs.d" / host).mkdir(parents=True)
    (tmp_path / "docker/certs.d" / host / "ca.crt").symlink_to(ca)
    assert check(images=host, container_manager="docker") == ""


@pytest.mark.parametrize("runtime", ["containerd", "crio"])
def test_plain_http_registry_blocks_until_the_suggested_setting_is_applied(check, serve, runtime):
    host = serve()
    found = check(images=host, container_manager=runtime)
    assert found.partition(":")[0].split() == ["block", "registry_plain_http"]
    fix = {name: [entry] for name, entry in yaml.safe_load(found.partition("add to ")[2]).items()}
    assert check(images=host, container_manager=runtime, **fix) == ""


def test_plain_http_registry_passes_with_docker_only_if_listed_as_an_insecure_registry(
    check, serve, tmp_path
):
    host = serve()
    given = {"images": host, "container_manager": "docker"}
    assert f"add {host} to docker_insecure_registries" in check(**given)
    assert check(**given, docker_insecure_registries=[host]) == ""
    (tmp_path / "docker").mkdir()
    (tmp_path / "docker/daemon.json").write_text(json.dumps({"insecure-registries": [host]}))
    assert check(**given) == ""


def test_turning_off_registry_unreachable_also_turns_off_registry_plain_http():
    assert levels.read({"registry_unreachable": "off"}, None).levels["registry_plain_http"] == "off"


def test_rate_limited_request_is_retried_and_then_warns(check, serve):
    statuses = [429, 503, 200]
    host = serve(lambda _request: (statuses.pop(0) if statuses else 429, {"Retry-After": "0"}, {}))
    assert check(f"http://{host}/file") == ""
    found = check(f"http://{host}/file", host, **mirrors(host, f"http://{host}")).splitlines()
    assert [line.startswith("warn") and "rate limiting" in line for line in found] == [True, True]


def test_missing_server_or_proxy_credentials_are_reported(check, serve, monkeypatch, tmp_path):
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(os.path, "expanduser", lambda path: path.replace("~root", str(tmp_path)))
    host = serve(lambda request: (407 if "://" in request.path else 401, {}, {}))
    assert "The server requires credentials" in check(f"http://{host}/file")
    assert check(f"http://me:secret@{host}/file") == ""
    assert "The proxy requires" in check(
        "http://far.test/file", proxies={"http_proxy": f"http://{host}"}
    )


def test_no_proxy_is_evaluated_per_redirect_and_separately_for_file_and_image_downloads(
    check, serve
):
    proxy = serve()
    host = serve(lambda _request: (302, {"Location": "http://far.test/file"}, {}))
    assert (
        check(
            f"http://{host}/f", proxies={"http_proxy": f"http://{proxy}", "no_proxy": "good.test"}
        )
        == ""
    )
    wildcard = {"http_proxy": DEAD, "no_proxy": "*.test"}
    (line,) = check(
        f"http://{proxy}/f", proxy, wildcard, **mirrors(proxy, f"http://{proxy}")
    ).splitlines()
    assert line.startswith("block download_unreachable")
    assert "has no scheme" in check("http://far.test/f", proxies={"http_proxy": proxy})


def test_unreachable_token_service_is_reported(check, serve):
    host = serve(
        lambda _request: (401, {"WWW-Authenticate": 'Bearer realm="http://auth.test/t"'}, {})
    )
    assert "its token service auth.test failed" in check(
        images=host, **mirrors(host, f"http://{host}")
    )


def test_image_check_uses_anonymous_tokens_and_the_mirror_path(serve):
    def respond(request):
        path = request.path
        if path.startswith("/token?scope=repository%3Acache%2F"):
            return 200, {}, {"token": "t"}
        if path == "/storage":
            return 400 if "Authorization" in request.headers else 200, {}, {"architecture": "amd64"}
        if request.headers["Authorization"] != "Bearer t":
            return 401, {"WWW-Authenticate": f'Bearer realm="http://{host}/token"'}, {}
        if path == "/v2/cache/app/manifests/1?ns=far.test":
            return 200, {}, {"config": {"digest": DIGEST}, "layers": []}
        if "/blobs/" in path:
            return 307, {"Location": "/storage"}, {}
        return 403 if "private" in path else 404, {}, {}

    host = serve(respond)
    entry = {
        "host": "far.test",
        "runtime": "containerd",
        "endpoints": [{"url": f"http://{host}/v2/cache"}],
    }
    images = [
        {
            "name": f"far.test/{name}:1",
            "registry": entry,
            "digest": None,
            "architectures": ["amd64"],
        }
        for name in ("app", "gone", "private")
    ]
    found = mirror.collect(
        {"files": [], "images": images, "proxies": {}, "verify_certificates": True}
    )
    assert {each["name"]: each["status"] for each in found["images"]} == {
        "far.test/gone:1": 404,
        "far.test/private:1": 401,
    }


@pytest.mark.parametrize(
    ("file", "content"),
    [
        ("apt/sources.list", "# deb http://far.test x main\ndeb [arch=amd64] URL stable main"),
        (
            "apt/sources.list.d/a.sources",
            "URIs: URL\nSuites: a b\n\nEnabled: no\nURIs: http://far.test\nSuites: a",
        ),
        (
            "yum.repos.d/a.repo",
            "[a]\nbaseurl=URL/$basearch\n[b]\nenabled=0\nbaseurl=http://far.test",
        ),
    ],
)
def test_package_repositories_are_checked_through_the_proxy_even_if_listed_in_no_proxy(
    check, serve, tmp_path, file, content
):
    (tmp_path / file).parent.mkdir(parents=True)
    (tmp_path / file).write_text(content.replace("URL", f"http://{serve()}/secret"))
    proxies = {"http_proxy": "http://me:secret@dead.test:3128", "no_proxy": "good.test"}
    found = check(proxies=proxies)
    assert found.startswith("warn") and f"{file} is not available through {DEAD}" in found
    assert "secret" not in found
    assert check(proxies=proxies, skip_http_proxy_on_os_packages=True) == ""


def test_missing_chart_repository_blocks(check, serve):
    host = serve(lambda request: (200 if request.path == "/index.yaml" else 404, {}, {}))
    given = {"kube_network_plugin": "custom_cni", "custom_cni_chart_release_name": "x"}
    assert check(**given, custom_cni_chart_repository_url=f"http://{host}") == ""
    found = check(**given, custom_cni_chart_repository_url=f"http://{host}/other")
    assert found.startswith("block") and found.endswith("set custom_cni_chart_repository_url.")


@pytest.mark.parametrize(
    ("given", "severity"),
    [
        ({}, "block"),
        ({"joined": True}, "warn"),
        ({"cilium_version": "1.18.2"}, "warn"),
        (
            {
                "cilium_version": "1.18.2",
                "cilium_install_extra_flags": "--repository http://far.test",
            },
            "block",
        ),
        ({"cilium_version": "1.19.1"}, ""),
        ({"cilium_install_extra_flags": "--chart-directory /opt/cilium"}, ""),
    ],
)
def test_unreachable_cilium_chart_blocks_unless_the_cli_may_have_it(
    check, tmp_path, monkeypatch, given, severity
):
    (tmp_path / ".cache/cilium-cli").mkdir(parents=True)
    (tmp_path / ".cache/cilium-cli/cilium-1.19.1.tgz").touch()
    monkeypatch.setattr(
        os.path, "expanduser", lambda path: str(path).replace("~root", str(tmp_path))
    )
    cilium = {
        "kube_network_plugin": "cilium",
        "cilium_version": "1.19.3",
        "cilium_cli_version": "0.18.9",
    }
    found = [line for line in check(**{**cilium, **given}).splitlines() if "Helm chart" in line]
    assert [line.split()[0] for line in found] == severity.split()


def test_download_run_once_limits_the_download_check_to_the_download_delegate_host(check):
    assert check("http://far.test/f", download_run_once=True, download_delegate="node").startswith(
        "block"
    )
    assert check("http://far.test/f", download_run_once=True, download_delegate="other") == ""


HUB = "https://registry-1.docker.io/v2"


def crio(*entries):
    return {"container_manager": "crio", "crio_registries": list(entries)}


@pytest.mark.parametrize(
    ("variables", "urls"),
    [
        ({}, [HUB]),
        (mirrors("_default", "me:secret@m"), ["https://m/v2"]),
        (mirrors("docker.io", "m/a/"), ["https://m/a/v2", HUB]),
        (mirrors("docker.io", "m/v2/a", override_path=True), ["https://m/v2/a", HUB]),
        (mirrors("docker.io", "m", capabilities=["push"]), [HUB]),
        (
            {"containerd_registries_mirrors": [{"prefix": "docker.io", "server": "http://s"}]},
            ["http://s/v2"],
        ),
        (
            {"container_manager": "docker", "docker_registry_mirrors": ["http://m"]},
            ["http://m/v2", HUB],
        ),
        (crio({"location": "docker.io", "blocked": True}), []),
        (crio({"prefix": "*.io", "mirrors": [{"location": "m"}]}), ["https://m/v2", HUB]),
        (
            crio({"location": "docker.io"}, {"prefix": "docker.io/library", "location": "m/a"}),
            ["https://m/v2/a"],
        ),
        (crio({"prefix": "docker.io/lib", "location": "m"}), [HUB]),
    ],
)
def test_registry_endpoints_follow_the_runtime_configuration(tmp_path, variables, urls):
    runtime = endpoints.Runtime(host_values(tmp_path, variables))
    image = reference.Reference("docker.io", "library/nginx", "1", "")
    assert [each["url"] for each in runtime.endpoints(image)] == urls


@pytest.mark.parametrize(
    ("entry", "direct", "proxied"),
    [
        ("10.0.0.0/8", "10.1.2.3:5000", "11.0.0.1"),
        ("fd00::/8", "[fd00::1]:5000", "10.0.0.1"),
        ("x, A.test", "b.a.test", "ba.test"),
        (".a.test", "b.a.test", "a.test"),
        ("a.test:443", "a.test", "a.test:5000"),
        ("", "localhost:5000", "a.test"),
    ],
)
def test_no_proxy_matching_follows_go_rules(entry, direct, proxied):
    assert no_proxy.bypassed(f"https://{direct}/", entry)
    assert not no_proxy.bypassed(f"https://{proxied}/", entry)


@pytest.mark.parametrize(
    ("text", "normalized"),
    [
        ("busybox", "docker.io/library/busybox:latest"),
        ("my_org/a__b:V1", "docker.io/my_org/a__b:V1"),
        ("index.docker.io/nginx:1", "docker.io/library/nginx:1"),
        *(
            (each, each)
            for each in ("Host/a:1", f"[fd00::1]:5000/a:1@{DIGEST}", f"localhost/a@{DIGEST}")
        ),
        *(
            (each, "None")
            for each in ("a/B", "a:1+b", "a:", "a:1:2", "a@sha256:12", "a.io/../b", "http://a/b")
        ),
    ],
)
def test_valid_image_reference_is_expanded_to_its_full_form_and_an_invalid_one_is_rejected(
    text, normalized
):
    assert str(reference.parse(text)) == normalized


def without_storage(request):
    return (
        (307, {"Location": "http://storage.test/blob"}, {})
        if "/blobs/" in request.path
        else (200, {}, IMAGE)
    )


def test_registry_that_redirects_blobs_to_an_unreachable_server_blocks(check, serve):
    host = serve(without_storage)
    found = check(images=host, **mirrors(host, f"http://{host}"))
    assert found.startswith("block") and "storage.test" in found


def test_background_image_pull_is_not_started_if_the_registry_blob_storage_is_unreachable(
    serve, monkeypatch
):
    def fetch(host):
        sources = {
            "pull": "/absent",
            "registries": {"a.test/b:1": {"host": "a.test", "mirrors": [f"http://{host}"]}},
        }
        prefetch.fetch({"files": [], "images": ["a.test/b:1"], "crictl": "/absent"}, sources, None)

    started = []
    monkeypatch.setattr(prefetch, "_pull_later", lambda *given: started.append(given))
    fetch(serve())
    with pytest.raises(prefetch.FetchError):
        fetch(serve(without_storage))
    assert len(started) == 1


def test_slow_dns_lookups_extend_the_time_limit_of_the_download_check(check, serve, monkeypatch):
    monkeypatch.setattr(collector, "_SECONDS_ALL", 0.01)
    web.lookup_seconds.append(6)
    assert check(f"http://{serve(lambda _request: time.sleep(0.1) or (200, {}, {}))}/file") == ""
