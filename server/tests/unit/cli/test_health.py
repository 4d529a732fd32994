"""`themis-server health` against a stand-in that answers as a node would; the integration tests ask real ones."""

from __future__ import annotations

import ssl
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest

from themis_server.cli import main
from themis_server.security.certificates import issue_node, make_ca

NOW = datetime.now(UTC)


class StartingNode(BaseHTTPRequestHandler):
    """Responds like a node that is alive but not ready."""

    def do_GET(self) -> None:
        alive = self.path == "/health/live"
        body = b'{"status": "live"}' if alive else b'{"code": "not_ready", "detail": "the node is joining"}'
        self.send_response(200 if alive else 503)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_arguments: object) -> None:
        """Say nothing."""


@contextmanager
def serving(context: ssl.SSLContext | None = None) -> Iterator[str]:
    with HTTPServer(("127.0.0.1", 0), StartingNode) as server:
        if context is not None:
            server.socket = context.wrap_socket(server.socket, server_side=True)
        thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        thread.start()
        try:
            yield str(server.server_port)
        finally:
            server.shutdown()
            thread.join()


def connect_slowly(socket: ssl.SSLSocket, handshake: Callable[..., None] = ssl.SSLSocket.do_handshake) -> None:
    handshake(socket)
    time.sleep(0.1)


def test_a_node_may_be_alive_and_not_ready(capsys: pytest.CaptureFixture[str]) -> None:
    with serving() as port:
        assert main(["health", "--port", port]) == 0
        assert main(["health", "--port", port, "--ready"]) == 1

    assert capsys.readouterr().err == "themis-server: the node is joining\n"


@pytest.mark.parametrize("asked", ["at once", "after the refusal"])
def test_a_node_that_does_not_take_its_own_certificate_is_alive(
    asked: str, tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    node = issue_node(make_ca(tmp_path / "nodes", "themis", now=NOW), "node-1", [], tmp_path / "node", now=NOW)
    clients = make_ca(tmp_path / "clients", "themis", now=NOW).file
    files = {"tls_cert": str(node.certificate), "tls_key": str(node.key), "tls_client_ca": str(clients)}
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=clients)
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_cert_chain(node.certificate, node.key)
    flags = [part for name, file in files.items() for part in ("--set", f"http.{name}={file}")]

    if asked == "after the refusal":  # as on a busy machine: the connection has ended before the request is sent
        monkeypatch.setattr(ssl.SSLSocket, "do_handshake", connect_slowly)

    with serving(context) as port:
        assert main(["health", "--port", port, *flags]) == 0
        assert "does not accept its own certificate" in capsys.readouterr().out
        assert main(["health", "--port", port, "--ready", *flags]) == 1


@pytest.mark.parametrize(("port", "why"), [("0", "http.port: is 0"), ("1", "no response from 127.0.0.1:1")])
def test_an_unreachable_node_is_unhealthy(port: str, why: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["health", "--port", port]) == 1

    assert why in capsys.readouterr().err


def test_the_file_of_a_service_is_used_without_being_named(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("CONFIGURATION_DIRECTORY", str(tmp_path))
    assert main(["config", "print"]) == 0
    assert "port = 8080\n" in capsys.readouterr().out

    (tmp_path / "themis.toml").write_text("[http]\nport = 9000\n")

    assert main(["config", "print"]) == 0
    assert f"port = 9000  # from {tmp_path}/themis.toml:2" in capsys.readouterr().out
