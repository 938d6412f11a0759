# Copyright (c) 2026 k8n contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Test the probes of webhooks, API servers and registries against real local sockets."""

from __future__ import annotations

import base64
import json
import socket
import ssl
import stat
import subprocess
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.k8n.cluster.plugins.module_utils._cluster import (
    kubelet,
    registries,
    service,
    static_pod,
    webhooks,
)
from ansible_collections.k8n.cluster.plugins.module_utils._host import clients, web


class Server:
    """An HTTP server that answers every GET with one status and body, and records the requests."""

    def __init__(self, certificate=None):
        self.status, self.text, self.delay = 200, "{}", 0
        self.asked: list[tuple[str, str | None]] = []
        outer = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self):
                outer.asked.append((self.path, self.headers.get("Authorization")))
                time.sleep(outer.delay)
                self.send_response(outer.status)
                self.end_headers()
                self.wfile.write(outer.text.encode())

            def log_message(self, *_arguments):
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*certificate)
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.port = self.server.server_port
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def stop(self):
        self.server.shutdown()
        self.server.server_close()


@pytest.fixture(scope="module")
def certificate(tmp_path_factory):
    """A self-signed certificate for localhost and a Service name."""
    folder = tmp_path_factory.mktemp("tls")
    pem, key = folder / "tls.crt", folder / "tls.key"
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=x",
         "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1,DNS:hook.guard.svc", "-out", pem, "-keyout", key],
        check=True, capture_output=True,
    )  # fmt: skip
    return str(pem), str(key)


@pytest.fixture
def secure(certificate):
    server = Server(certificate)
    yield server
    server.stop()


@pytest.fixture
def plain():
    server = Server()
    yield server
    server.stop()


def closed_port():
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        return int(free.getsockname()[1])


def bundle(certificate):
    return base64.b64encode(Path(certificate[0]).read_bytes()).decode()


def configuration(client, policy="Fail"):
    rule = {"operations": ["CREATE"], "apiGroups": ["", "apps"], "resources": ["pods"]}
    hook = {"name": "a.b.c", "failurePolicy": policy, "clientConfig": client, "rules": [rule]}
    return webhooks.keep(
        {"metadata": {"name": "guard"}, "webhooks": [{**hook, "sideEffects": "None"}]}
    )


def silent(client, service=lambda _namespace, _name: None, policy="Fail"):
    return webhooks.silent({"kinds": {"items": [configuration(client, policy)]}}, service, 2.0)


BY_SERVICE = {"service": {"namespace": "guard", "name": "hook"}}


def test_webhook_without_its_service_is_reported():
    assert silent(BY_SERVICE) == {
        "count": 1,
        "found": [
            {
                "kind": "kinds",
                "configuration": "guard",
                "target": "the Service guard/hook",
                "error": "the Service does not exist",
                "rules": ["CREATE of pods, pods.apps"],
            }
        ],
        "more": 0,
    }


def test_webhook_with_failure_policy_ignore_is_not_probed():
    assert silent(BY_SERVICE, policy="Ignore") == {"count": 0, "found": [], "more": 0}


def test_responding_webhook_is_not_reported(secure, certificate):
    client = {
        "service": {**BY_SERVICE["service"], "port": secure.port},
        "caBundle": bundle(certificate),
    }
    there = {"spec": {"clusterIP": "127.0.0.1"}}
    assert silent(client, lambda _namespace, _name: there)["found"] == []
    # A headless Service has no cluster IP to probe.
    assert silent(client, lambda _namespace, _name: {"spec": {"clusterIP": "None"}})["found"] == []
    client = {"url": f"https://localhost:{secure.port}/secret", "caBundle": bundle(certificate)}
    assert silent(client)["found"] == []


def test_unreachable_or_untrusted_webhook_is_reported(secure, certificate):
    client = {"url": f"https://localhost:{closed_port()}/secret", "caBundle": bundle(certificate)}
    (found,) = silent(client)["found"]
    assert found["error"] == "Connection refused"
    assert found["target"] == client["url"][: -len("/secret")]

    other = subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=y", "-keyout", "/dev/null"],
        check=True, capture_output=True,
    ).stdout  # fmt: skip
    client = {
        "url": f"https://localhost:{secure.port}/",
        "caBundle": base64.b64encode(other).decode(),
    }
    (found,) = silent(client)["found"]
    assert found["error"].startswith("its certificate could not be verified (")
    (found,) = silent({**client, "caBundle": "?"})["found"]
    assert found["error"]


@pytest.fixture
def issued(tmp_path):
    """A server whose certificate is signed by an intermediate CA, and the certificate of that CA."""
    alternative = "subjectAltName=DNS:localhost"
    signed: tuple[tuple[str, str, list[str]], ...] = (
        ("root", "CA:TRUE", []), ("issuer", "CA:TRUE", ["-CA", "root.crt", "-CAkey", "root.key"]),
        ("server", "CA:FALSE", ["-CA", "issuer.crt", "-CAkey", "issuer.key"]),
    )  # fmt: skip
    for name, constraint, by in signed:
        subprocess.run(
            ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", f"/CN={name}",
             "-addext", alternative, "-addext", f"basicConstraints=critical,{constraint}", *by,
             "-out", f"{name}.crt", "-keyout", f"{name}.key"],
            check=True, capture_output=True, cwd=tmp_path,
        )  # fmt: skip
    server = Server((str(tmp_path / "server.crt"), str(tmp_path / "server.key")))
    yield server, (str(tmp_path / "issuer.crt"),)
    server.stop()


def test_intermediate_ca_is_trusted_without_its_root_as_in_kubernetes(tmp_path, issued):
    server, authority = issued
    url = f"https://localhost:{server.port}"

    assert silent({"url": url, "caBundle": bundle(authority)})["found"] == []
    found = kubelet.login(kubeconfig(tmp_path, url, authority), "n1", 5.0)
    assert found is not None
    assert (found["status"], found["error"]) == (200, None)


def kubeconfig(tmp_path, server, certificate, **user):
    users = "".join(f"    {key}: {value}\n" for key, value in user.items())
    path = tmp_path / "kubelet.conf"
    path.write_text(
        "apiVersion: v1\nclusters:\n- cluster:\n"
        f"    certificate-authority-data: {bundle(certificate)}\n    server: {server}\n  name: default-cluster\n"
        f"users:\n- name: default-auth\n  user:\n{users}",
        encoding="utf-8",
    )
    return str(path)


@pytest.mark.parametrize(
    ("status", "text", "known"),
    [
        (200, "{}", True),
        (404, "{}", True),
        # The credentials count as valid here, because the API server authenticated the client, although as another
        # node.
        (403, 'nodes "n1" is forbidden: User "system:node:n9" cannot get', True),
        (403, 'nodes "n1" is forbidden: User "system:anonymous" cannot get', False),
        (401, "Unauthorized", False),
    ],
)
def test_kubelet_credentials_are_reported_as_invalid_only_if_unauthorized_or_anonymous(
    tmp_path, secure, certificate, status, text, known
):
    secure.status, secure.text = status, text
    server = f"https://localhost:{secure.port}"
    path = kubeconfig(
        tmp_path,
        server,
        certificate,
        **{"client-certificate": certificate[0], "client-key": certificate[1]},
    )

    assert kubelet.login(path, "N1", 5.0) == {
        "server": server, "status": status, "known": known, "error": None,
    }  # fmt: skip
    assert secure.asked == [("/api/v1/nodes/n1", None)]


def test_kubeconfig_keys_and_tokens_are_used_for_the_request_but_omitted_from_the_result(
    tmp_path, secure, certificate
):
    data = {
        f"client-{part}-data": base64.b64encode(Path(path).read_bytes()).decode()
        for part, path in zip(("certificate", "key"), certificate)
    }
    path = kubeconfig(
        tmp_path, f"https://localhost:{secure.port}", certificate, **data, token="SECRET"
    )

    found = kubelet.login(path, "n1", 5.0)

    assert found is not None
    assert found["known"] is True
    assert secure.asked == [("/api/v1/nodes/n1", "Bearer SECRET")]
    assert "SECRET" not in str(found)


@pytest.mark.parametrize(
    ("user", "server", "error"),
    [
        (
            {"client-certificate": "/none.pem"},
            "https://localhost:{port}",
            "No such file or directory",
        ),
        ({}, "https://localhost:{closed}", "Connection refused"),
        ({"client-certificate-data": "?"}, "https://localhost:{port}", None),
        ({}, "https://127.0.0.2:{port}", None),
    ],
)
def test_unusable_kubeconfig_is_reported(tmp_path, secure, certificate, user, server, error):
    path = kubeconfig(
        tmp_path, server.format(port=secure.port, closed=closed_port()), certificate, **user
    )

    found = kubelet.login(path, "n1", 2.0)

    assert found is not None
    assert (found["status"], found["known"]) == (None, False)
    assert found["error"]
    if error:
        assert found["error"] == error


def test_kubelet_credentials_probe_returns_none_without_a_kubeconfig(tmp_path):
    assert kubelet.login(str(tmp_path / "none"), "n1", 1.0) is None


def program(folder, name, text):
    path = folder / name
    path.write_text(f"#!/bin/sh\n{text}\n", encoding="utf-8")
    path.chmod(path.stat().st_mode | stat.S_IXUSR)
    return str(path)


LINKS = [
    {"ifname": "cni0", "addr_info": [
        {"family": "inet", "local": "10.233.65.1", "prefixlen": 24, "scope": "global"},
        {"family": "inet6", "local": "fe80::1", "prefixlen": 64, "scope": "link"}]},
    {"ifname": "docker0", "addr_info": [{"local": "172.17.0.1", "prefixlen": 16, "scope": "global"}]},
    {},
]  # fmt: skip


def test_flannel_subnets_are_read_from_subnet_env(tmp_path):
    path = tmp_path / "subnet.env"
    path.write_text(
        "FLANNEL_NETWORK=10.233.64.0/18\nFLANNEL_SUBNET=10.233.66.1/24\nFLANNEL_IPV6_SUBNET=fd00::1/64\n",
        encoding="utf-8",
    )
    assert kubelet.flannel(str(path)) == [
        {"name": str(path), "address": "10.233.66.1/24"},
        {"name": str(path), "address": "fd00::1/64"},
    ]
    assert kubelet.flannel(str(tmp_path / "none")) == []


def test_kubelet_state_health_and_bridges_are_collected(tmp_path, monkeypatch, plain):
    monkeypatch.setenv("PATH", f"{tmp_path}:/usr/bin:/bin")
    program(tmp_path, "ip", f"echo '{json.dumps(LINKS)}'")
    program(
        tmp_path,
        "systemctl",
        "echo LoadState=loaded; echo ActiveState=$(cat " + str(tmp_path / "state") + ")",
    )
    program(
        tmp_path,
        "journalctl",
        "echo 'E1130 09:00:00 it fails'; echo 'kubelet.service: Scheduled restart job'",
    )
    config = tmp_path / "kubelet-config.yaml"
    config.write_text(f"healthzPort: {plain.port}\n", encoding="utf-8")
    places = kubelet.Places(str(tmp_path / "none"), str(config), "docker")

    (tmp_path / "state").write_text("active", encoding="utf-8")
    assert kubelet.collect(places, "n1", 5.0) == {
        "service": "active",
        "health": None,
        "said": None,
        "engine": [
            {"unit": "docker.service", "state": "active"},
            {"unit": "cri-dockerd.service", "state": "active"},
        ],
        "login": None,
        "ranges": [{"name": "cni0", "address": "10.233.65.1/24"}],
    }
    plain.status, plain.text = 500, "[-]syncloop failed"
    assert kubelet.collect(places, "n1", 5.0)["health"] == "HTTP 500: [-]syncloop failed"
    (tmp_path / "state").write_text("activating", encoding="utf-8")
    found = kubelet.collect(places, "n1", 5.0)
    assert (found["service"], found["health"], found["said"]) == (
        "activating",
        None,
        "E1130 09:00:00 it fails",
    )
    # The probe must use healthzBindAddress (Kubespray's kubelet_healthz_bind_address). Nothing listens on 127.0.0.2, so
    # it is refused.
    config.write_text(
        f'healthzPort: {plain.port}\nhealthzBindAddress: "127.0.0.2"\n', encoding="utf-8"
    )
    (tmp_path / "state").write_text("active", encoding="utf-8")
    assert kubelet.collect(places, "n1", 5.0)["health"] == "Connection refused"
    config.write_text("healthzPort: 0\n", encoding="utf-8")
    (tmp_path / "state").write_text("active", encoding="utf-8")
    assert kubelet.collect(places, "n1", 5.0)["health"] is None
    config.write_text(f"healthzPort: {closed_port()}\n", encoding="utf-8")
    assert kubelet.collect(places, "n1", 5.0)["health"] == "Connection refused"


def test_masked_systemd_unit_is_reported_as_masked_and_a_missing_unit_as_none(
    tmp_path, monkeypatch
):
    monkeypatch.setenv("PATH", f"{tmp_path}:/usr/bin:/bin")
    program(tmp_path, "systemctl", "echo LoadState=masked; echo ActiveState=inactive")
    assert service.state("kubelet.service", 5.0) == "masked"
    program(tmp_path, "systemctl", "echo LoadState=not-found; echo ActiveState=inactive")
    assert service.state("kubelet.service", 5.0) is None
    program(tmp_path, "systemctl", "exit 1")
    assert service.state("kubelet.service", 5.0) is None
    program(tmp_path, "ip", "echo no")
    assert kubelet.bridges(5.0) == []


HOSTS_TOML = """\
server = "https://example.org"
[host."{mirror}"]
  capabilities = ["pull","resolve"]
  skip_verify = true
  override_path = false
[host."https://push.example.org"]
  capabilities = ["push"]
"""


def test_registry_mirrors_with_pull_capability_are_read_from_containerd_hosts_toml():
    assert registries.read(HOSTS_TOML.format(mirror="http://10.0.0.9:5000")) == [
        ("http://10.0.0.9:5000/v2/", False),
        ("https://example.org/v2/", True),
    ]
    assert registries.read(
        '[host."https://a/v2/x"]\n override_path = true\n ca = ["/ca.pem"]\n'
    ) == [("https://a/v2/", False)]
    assert registries.read('[host."https://a/docker/v2"]\n override_path = true\n') == [
        ("https://a/docker/v2/", True)
    ]
    assert registries.read('server = "https://a/"\n[host."https://a"]\n') == [
        ("https://a/v2/", True)
    ]
    assert registries.read("") == []


def test_only_registries_that_are_configured_and_used_are_probed(tmp_path, plain, monkeypatch):
    monkeypatch.setenv("PATH", f"{tmp_path}:/usr/bin:/bin")
    program(tmp_path, "systemctl", "exit 1")
    name = f"127.0.0.1:{plain.port}"
    for folder in (name, f"127.0.0.1_{plain.port}_", "unused.example.org"):
        (tmp_path / "certs.d" / folder).mkdir(parents=True)
        (tmp_path / "certs.d" / folder / "hosts.toml").write_text(
            f'[host."http://{name}"]\n  capabilities = ["pull"]\n', encoding="utf-8"
        )
    images = {
        "images": [
            {"repoTags": [f"{name}/pause:3.10"]},
            {"repoTags": None},
            {"repoTags": ["plain"]},
        ]
    }
    crictl = program(tmp_path, "crictl", f"echo '{json.dumps(images)}'")

    def collect():
        return registries.collect(str(tmp_path / "certs.d"), crictl, 5.0)

    well = {"registry": name, "servers": [{"url": f"http://{name}/v2/", "error": None}]}
    assert collect() == [well, well]
    plain.status = 401
    assert collect() == [well, well]
    plain.status = 503
    found = collect()
    assert found is not None
    assert found[0]["servers"][0]["error"] == "HTTP 503"
    plain.stop()
    found = collect()
    assert found is not None
    assert found[0]["servers"][0]["error"] == "Connection refused"
    program(tmp_path, "crictl", "exit 1")
    assert collect() is None
    assert registries.collect(str(tmp_path / "none"), crictl, 5.0) is None


def test_registry_and_repository_probes_wait_longer_than_the_get_url_timeout(plain, monkeypatch):
    monkeypatch.setattr(registries, "_SECONDS", 0.2)
    monkeypatch.setattr(web, "GET_URL_SECONDS", 0.2)
    monkeypatch.setattr(web, "response_deadlines", [0.0])
    plain.delay, url = 0.5, f"http://127.0.0.1:{plain.port}"
    repository = SimpleNamespace(origin=url, paths=["/InRelease"], proxy="", verify=True)
    assert registries._ask([(url, True)], {}) == [{"url": url, "error": None}]
    assert clients.packages(repository, 0.2) == {}
    assert clients.chart({"client": "helm", "url": url}, {}, 0.2) == {}


def test_containerd_proxy_is_read_from_its_unit(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", f"{tmp_path}:/usr/bin:/bin")
    program(
        tmp_path, "systemctl", "echo 'Environment=HTTP_PROXY=http://p:3128 \"NO_PROXY=a,b\" X=1'"
    )
    assert registries._proxies(5.0) == {"http_proxy": "http://p:3128", "no_proxy": "a,b"}


@pytest.mark.parametrize(
    ("lines", "words"),
    [
        (["Usage:", "Error: unknown flag: --x"], "Error: unknown flag: --x"),
        (["I1130 09:00:00 fine", "F1130 09:00:01 1 run.go] no etcd", "I1130 09:00:02 bye"],
         "F1130 09:00:01 1 run.go] no etcd"),
        (["E1130 09:00:01 one", "I1130 bye"], "E1130 09:00:01 one"),
        (["Expected nothing"], "Expected nothing"),
        (["I1130 09:00:02 Shutting down"], None),
    ],
)  # fmt: skip
def test_last_error_is_extracted_from_the_pod_log(tmp_path, lines, words):
    folder = tmp_path / "kube-system_kube-apiserver-n1_uid" / "kube-apiserver"
    folder.mkdir(parents=True)
    text = "".join(f"2026-11-30T09:00:00.1Z stderr F {line}\n" for line in lines)
    (folder / "3.log").write_text(text, encoding="utf-8")

    assert static_pod.exit_message("kube-apiserver", str(tmp_path)) == words
    assert static_pod.exit_message("kube-scheduler", str(tmp_path)) is None


def test_last_error_is_extracted_from_a_docker_json_log(tmp_path):
    """With cri-dockerd, the file in /var/log/pods links to Docker's own JSON log."""
    folder = tmp_path / "kube-system_kube-apiserver-n1_uid" / "kube-apiserver"
    folder.mkdir(parents=True)
    lines = ["I1130 09:00:00 fine\n", "Error: unknown flag: --x\n", "Usage:\n"]
    logged = [json.dumps({"log": line, "stream": "stderr", "time": "2026"}) for line in lines]
    (folder / "0.log").write_text("\n".join(['{"log":"cut', *logged]), encoding="utf-8")

    assert static_pod.exit_message("kube-apiserver", str(tmp_path)) == "Error: unknown flag: --x"
