"""TLS and client certificates on loopback, and the binds that are refused."""

from __future__ import annotations

import socket
import ssl
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from server.tests.integration.certificates import Authority
from server.tests.process import Fleet, Node, StartFailed
from server.tests.rawhttp import Closed, RawConnection, exchange, request
from themis_server.cli.admin import main as admin
from themis_server.security.certificates import issue_client, issue_node, make_ca
from tools.waiting import wait_for


def _client(authority: Authority, pair: tuple[Path, Path] | None = None) -> ssl.SSLContext:
    context = ssl.create_default_context(cafile=str(authority.certificate))
    if pair is not None:
        context.load_cert_chain(*pair)
    return context


def _version(node: Node, context: ssl.SSLContext) -> int:
    with RawConnection(node.port, 5, context) as connection:
        connection.send(request("GET", "/version"))
        return connection.reply().status


@pytest.fixture
def authority(tmp_path: Path) -> Authority:
    return Authority(tmp_path, "authority")


def test_tls(fleet: Fleet, authority: Authority) -> None:
    certificate, key = authority.issue("server")
    node = fleet.start(settings={"http.tls_cert": certificate, "http.tls_key": key, "limits.header_timeout_s": 1})
    assert [event["endpoint"] for event in node.events() if event["event"] == "node.ready"] == [
        f"https://127.0.0.1:{node.port}"
    ]
    assert _version(node, _client(authority)) == 200
    with pytest.raises((Closed, OSError)):  # plain HTTP is not answered
        exchange(node.port, request("GET", "/version"))
    with pytest.raises(ssl.SSLError):
        _version(node, ssl.create_default_context())
    old = _client(authority)
    old.minimum_version = ssl.TLSVersion.TLSv1_2
    old.maximum_version = ssl.TLSVersion.TLSv1_2
    assert _version(node, old) == 200
    assert node.stop() == 0


def test_a_tls_handshake_that_does_not_come_is_cut_off(fleet: Fleet, authority: Authority) -> None:
    certificate, key = authority.issue("server")
    node = fleet.start(settings={"http.tls_cert": certificate, "http.tls_key": key, "limits.header_timeout_s": 1})
    with socket.create_connection(("127.0.0.1", node.port), 10) as connection:
        connection.sendall(b"\x16\x03\x01")
        connection.settimeout(8)
        with suppress(ConnectionResetError):
            assert connection.recv(100) == b""
    assert _version(node, _client(authority)) == 200


def test_client_certificates(fleet: Fleet, authority: Authority, tmp_path: Path) -> None:
    certificate, key = authority.issue("server")
    clients = Authority(tmp_path, "clients")
    settings = {"http.tls_cert": certificate, "http.tls_key": key, "http.tls_client_ca": clients.certificate}
    node = fleet.start(settings=settings)
    assert _version(node, _client(authority, clients.issue("good"))) == 200
    for refused in (None, authority.issue("wrong-authority")):
        with pytest.raises((ssl.SSLError, Closed, OSError)):
            _version(node, _client(authority, refused))
    assert _version(node, _client(authority, clients.issue("good-again"))) == 200


@pytest.mark.parametrize(
    ("version", "alert"),
    [(ssl.TLSVersion.TLSv1_3, "certificate required"), (ssl.TLSVersion.TLSv1_2, "handshake failure")],
)
def test_a_client_without_a_certificate_is_told_so_and_the_log_too(
    fleet: Fleet, authority: Authority, version: ssl.TLSVersion, alert: str
) -> None:
    certificate, key = authority.issue("server")
    node = fleet.start(
        settings={"http.tls_cert": certificate, "http.tls_key": key, "http.tls_client_ca": authority.certificate}
    )
    client = _client(authority)
    client.minimum_version = client.maximum_version = version

    with pytest.raises(ssl.SSLError) as refused:
        _version(node, client)

    assert alert in str(refused.value)
    logged = wait_for(lambda: [event for event in node.events() if event["event"] == "http.tls_failed"], "a word of it")
    assert [event["reason"] for event in logged] == [
        "the client presented no certificate, but http.tls_client_ca requires one"
    ]


def test_themis_admin_says_which_certificate_is_missing_or_has_expired(
    fleet: Fleet, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    now = datetime.now(UTC)
    ca = make_ca(tmp_path, "themis", now=now)
    server = issue_node(ca, "node-1", ["127.0.0.1"], tmp_path, now=now)
    past = issue_client(ca, "past", tmp_path, now=now - timedelta(days=9), valid_days=1)
    node = fleet.start(
        settings={"http.tls_cert": server.certificate, "http.tls_key": server.key, "http.tls_client_ca": ca.file}
    )
    command = ["nodes", "--endpoint", f"https://127.0.0.1:{node.port}", "--ca", str(ca.file)]

    assert admin(command) == 1
    assert "certificate required" in (said := capsys.readouterr().err)
    assert "pass --cert and --key" in said
    assert admin([*command, "--cert", str(past.certificate), "--key", str(past.key)]) == 1
    assert "the certificate in --cert (or THEMIS_CERT) has expired" in capsys.readouterr().err


def test_a_refused_client_that_does_not_go_is_cut_off(fleet: Fleet, authority: Authority) -> None:
    certificate, key = authority.issue("server")
    settings = {"http.tls_cert": certificate, "http.tls_key": key, "limits.header_timeout_s": 0.5}
    node = fleet.start(settings=settings)
    client = _client(Authority(authority.certificate.parent, "stranger"))
    received, to_send = ssl.MemoryBIO(), ssl.MemoryBIO()
    conversation = client.wrap_bio(received, to_send, server_hostname="localhost")

    with socket.create_connection(("127.0.0.1", node.port), 10) as connection:
        with pytest.raises(ssl.SSLWantReadError):
            conversation.do_handshake()
        connection.sendall(to_send.read())
        received.write(connection.recv(1 << 16))
        with pytest.raises(ssl.SSLCertVerificationError):
            conversation.do_handshake()
        connection.sendall(to_send.read())  # the client's alert, and then it stays
        with suppress(ConnectionResetError):
            assert connection.recv(100) == b""


def test_tls_files_that_do_not_fit_are_refused(fleet: Fleet, authority: Authority, tmp_path: Path) -> None:
    certificate, key = authority.issue("server")
    _, other_key = authority.issue("other")
    nonsense = tmp_path / "nonsense"
    nonsense.write_text("nonsense")
    for settings in (
        {"http.tls_cert": certificate, "http.tls_key": other_key},
        {"http.tls_cert": nonsense, "http.tls_key": key},
        {"http.tls_cert": certificate, "http.tls_key": nonsense},
        {"http.tls_cert": certificate, "http.tls_key": key, "http.tls_client_ca": nonsense},
        {"http.tls_cert": certificate},
        {"http.tls_cert": certificate, "http.tls_key": tmp_path / "absent"},
    ):
        with pytest.raises(StartFailed) as refused:
            fleet.start(settings=settings)
        assert refused.value.code == 1, refused.value
        assert "Traceback" not in refused.value.output
        assert "tls" in refused.value.output.lower()


@pytest.mark.parametrize("host", ["localhost", "::1", "127.0.0.2"])
def test_loopback_by_other_names(fleet: Fleet, host: str) -> None:
    node = fleet.node(settings={"http.host": host})
    refused = node.start_or_refusal()
    if refused is not None:
        assert "cannot listen" in refused.output  # a machine without IPv6
        return
    address = {"localhost": "localhost"}.get(host, host)

    def answered() -> bool:
        with socket.create_connection((address, node.port), 5) as connection:
            connection.sendall(request("GET", "/version"))
            return connection.recv(12) == b"HTTP/1.1 200"

    wait_for(answered, "an answer")
