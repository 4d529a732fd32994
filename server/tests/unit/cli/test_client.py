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
from themis_server.cli.admin.address import default_urls
from themis_server.cli.admin.parser import _parser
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


def test_the_address_is_given_as_for_themis(
    node: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    for variable, file in (("CA", "ca.pem"), ("CERT", "operator.pem"), ("KEY", "operator-key.pem")):
        monkeypatch.setenv(f"THEMIS_{variable}", str(tmp_path / file))
    monkeypatch.delenv("THEMIS_ENDPOINT", raising=False)
    monkeypatch.setenv("THEMIS_URL", f"{node.replace('//', '//ann:secret@')}/shop")
    assert main(["nodes"]) == 0
    monkeypatch.setenv("THEMIS_ENDPOINT", node)
    assert main(["nodes"]) == 0

    monkeypatch.setenv("THEMIS_ENDPOINT", "https://other.invalid")
    assert main(["nodes"]) == 1
    refusal = capsys.readouterr().err
    assert "unset one, or pass --url" in refusal
    assert "secret" not in refusal
    assert main(["nodes", "--url", node]) == 0


def test_the_endpoint_of_a_shard_is_not_the_address_of_the_cluster() -> None:
    options = _parser().parse_args(["add-shard", "--shard-id=shard_009", "--endpoint=b:8080", "--url=http://a:8080"])
    assert (options.url, options.node_address) == (["http://a:8080"], "b:8080")


def test_a_list_of_hosts_shares_its_scheme(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("THEMIS_ENDPOINT", raising=False)
    monkeypatch.setenv("THEMIS_URL", "https://ann:se,cret@db1:8080, db2:8080/shop")
    assert default_urls(None) == ["https://db1:8080", "https://db2:8080/shop"]
