"""`themis-admin` over HTTPS: a TLS failure names the flag that fixes it."""

from __future__ import annotations

import ssl
import threading
from collections.abc import Iterator
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest

from themis_server.cli.admin import main
from themis_server.security.certificates import issue_client, issue_node, make_ca

pytestmark = pytest.mark.medium

NOW = datetime.now(UTC)


class EmptyHandler(BaseHTTPRequestHandler):
    """Responds with an empty list."""

    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"items": []}')

    def log_message(self, *_arguments: object) -> None:
        """Say nothing."""


@pytest.fixture
def node(tmp_path: Path) -> Iterator[str]:
    """Yield the URL of a node that asks for a client certificate; the files are in `tmp_path`."""
    authority = make_ca(tmp_path, "shop", now=NOW)
    issued = issue_node(authority, "node-1", ["127.0.0.1"], tmp_path, now=NOW)
    issue_client(authority, "operator", tmp_path, now=NOW)
    issue_client(make_ca(tmp_path / "other", "other", now=NOW), "stranger", tmp_path / "other", now=NOW)
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=issued.ca)
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_cert_chain(issued.certificate, issued.key)
    with HTTPServer(("127.0.0.1", 0), EmptyHandler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        thread.start()
        yield f"https://127.0.0.1:{server.server_port}"
        server.shutdown()
        thread.join()


def test_an_untrusted_ca_gives_a_hint(node: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["nodes", "--endpoint", node]) == 1

    assert "--ca" in capsys.readouterr().err


def test_a_missing_or_untrusted_client_certificate_gives_a_hint(
    node: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    command = ["nodes", "--endpoint", node, "--ca", str(tmp_path / "ca.pem")]
    other = tmp_path / "other"

    assert main(command) == 1
    assert "--cert and --key" in capsys.readouterr().err

    assert main([*command, "--cert", str(other / "stranger.pem"), "--key", str(other / "stranger-key.pem")]) == 1
    assert "--cert" in capsys.readouterr().err


def test_the_files_may_be_named_by_variables(node: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for variable, file in (("CA", "ca.pem"), ("CERT", "operator.pem"), ("KEY", "operator-key.pem")):
        monkeypatch.setenv(f"THEMIS_{variable}", str(tmp_path / file))

    assert main(["nodes", "--endpoint", node]) == 0


def test_files_that_cannot_be_used_are_named(node: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    ca, certificate, key = (str(tmp_path / name) for name in ("ca.pem", "operator.pem", "node-1-key.pem"))

    assert main(["nodes", "--endpoint", node, "--ca", "absent.pem"]) == 1
    assert capsys.readouterr().err == "themis-admin: --ca: absent.pem cannot be read: No such file or directory\n"
    assert main(["nodes", "--endpoint", node, "--ca", ca, "--cert", certificate, "--key", key]) == 1
    assert f"--key: {key} is not the key of the first certificate in {certificate} (--cert)" in capsys.readouterr().err
