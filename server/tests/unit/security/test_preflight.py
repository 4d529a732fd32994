"""`config check` and startup report unusable TLS files with their name and the cause."""

from __future__ import annotations

import textwrap
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from cryptography.hazmat.primitives import serialization

from themis_server.config import Config, ConfigError, Http, Metadata, Node, Peer
from themis_server.security.certificates import CertificateFiles, issue_node, make_ca
from themis_server.security.preflight import check_tls_files
from themis_server.security.text_files import read_normalized

NOW = datetime.now(UTC)
YEAR = timedelta(days=365)


class Files:
    """An authority, and certificates of it."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.authority = make_ca(folder, "themis", now=NOW - 2 * YEAR)
        self.good = self.issue("node-1")
        self.other = self.issue("node-2")

    def issue(self, name: str, *, now: datetime = NOW, days: int = 100, host: str = "127.0.0.1") -> CertificateFiles:
        return issue_node(self.authority, name, [host], self.folder, now=now, valid_days=days)

    def written(self, name: str, content: bytes) -> Path:
        file = self.folder / name
        file.write_bytes(content)
        return file


@pytest.fixture(scope="module")
def files(tmp_path_factory: pytest.TempPathFactory) -> Files:
    return Files(tmp_path_factory.mktemp("certs"))


def http(certificate: Path, key: Path, ca: Path | None = None, host: str = "127.0.0.1") -> Config:
    return Config(http=Http(host=host, tls_cert=str(certificate), tls_key=str(key), tls_client_ca=str(ca or "")))


def refusal(config: Config) -> str:
    with pytest.raises(ConfigError) as refused:
        check_tls_files(config)
    return str(refused.value)


def test_valid_files_give_no_warnings(files: Files) -> None:
    assert check_tls_files(Config()) == []
    config = http(files.good.certificate, files.good.key, files.good.ca)
    peer = Peer(tls_cert=str(files.good.certificate), tls_key=str(files.good.key), tls_ca=str(files.good.ca))
    assert check_tls_files(Config(http=config.http, peer=peer)) == []


def with_passphrase(files: Files) -> tuple[Path, str]:
    key = serialization.load_pem_private_key(files.good.key.read_bytes(), None)
    locked = serialization.BestAvailableEncryption(b"secret")
    pem = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, locked)
    return files.written("locked.pem", pem), "has a passphrase"


def binary(files: Files) -> tuple[Path, str]:
    key = serialization.load_pem_private_key(files.good.key.read_bytes(), None)
    der = key.private_bytes(serialization.Encoding.DER, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return files.written("key.der", der), "is not PEM but binary"


KEYS: dict[str, Callable[[Files], tuple[Path, str]]] = {
    "of another certificate": lambda files: (files.other.key, "is not the key of the first certificate in"),
    "with a passphrase": with_passphrase,
    "a certificate": lambda files: (files.good.certificate, "has no private key, but: certificate"),
    "binary": binary,
    "empty": lambda files: (files.written("empty.pem", b""), "no line begins with -----BEGIN PRIVATE KEY-----"),
    "quoted": lambda files: (
        files.written("quoted.pem", files.good.key.read_bytes().replace(b"-----BEGIN", b"> -----BEGIN")),
        "no line begins with -----BEGIN PRIVATE KEY-----",
    ),
    "cut off": lambda files: (files.written("cut.pem", files.good.key.read_bytes()[:100]), "cannot be used"),
    "missing": lambda files: (files.folder / "absent.pem", "cannot be read: No such file"),
}


@pytest.mark.parametrize("kind", KEYS)
def test_a_key_that_cannot_be_used_is_named_with_the_cause(files: Files, kind: str) -> None:
    key, why = KEYS[kind](files)

    found = refusal(http(files.good.certificate, key))

    assert found.startswith(f"http.tls_key: {key} ")
    assert why in found


def test_a_certificate_that_cannot_be_used_is_named_with_the_cause(files: Files) -> None:
    cut = files.written("cut-certificate.pem", files.good.certificate.read_bytes()[:200])

    assert refusal(http(cut, files.good.key)).startswith(f"http.tls_cert: {cut} cannot be used")
    assert f"http.tls_cert: {files.good.key} has no certificate" in refusal(http(files.good.key, files.good.key))
    assert f"http.tls_client_ca: {files.good.key} has no certificate" in refusal(
        http(files.good.certificate, files.good.key, files.good.key)
    )


def test_problems_of_all_ports_are_reported_together(files: Files) -> None:
    certificate, key, ca = str(files.good.certificate), str(files.other.key), str(files.good.ca)
    config = Config(
        http=Http(tls_cert=certificate, tls_key=key),
        peer=Peer(tls_cert=certificate, tls_key=key, tls_ca=ca),
        metadata=Metadata(store="etcd", etcd_ca=ca, etcd_cert=certificate, etcd_key=key),
    )

    found = refusal(config)

    assert [line.split(":")[0] for line in found.splitlines()] == ["http.tls_key", "peer.tls_key", "metadata.etcd_key"]


def test_the_peer_port_wants_the_certificate_of_this_node(files: Files) -> None:
    peer = Peer(tls_cert=str(files.good.certificate), tls_key=str(files.good.key), tls_ca=str(files.good.ca))

    found = refusal(Config(node=Node(id="node-9"), peer=peer))

    assert "is the certificate of node 'node-1' of cluster 'themis'; this is node 'node-9'" in found


@pytest.mark.parametrize(
    ("name", "now", "host", "why"),
    [
        ("past", NOW - YEAR, "127.0.0.1", "certificate has expired"),
        ("future", NOW + YEAR, "127.0.0.1", "certificate is not yet valid"),
        ("elsewhere", NOW, "db1.example.org", "certificate is not valid for '127.0.0.1'"),
        ("ending", NOW - timedelta(days=90), "127.0.0.1", "expires in 9 days"),
    ],
)
def test_a_certificate_that_clients_will_reject_gives_a_warning(
    files: Files, name: str, now: datetime, host: str, why: str
) -> None:
    issued = files.issue(name, now=now, host=host)

    (warning,) = check_tls_files(http(issued.certificate, issued.key))

    assert str(issued.certificate) in warning
    assert why in warning


def test_an_expired_client_ca_gives_a_warning(files: Files, tmp_path: Path) -> None:
    past = make_ca(tmp_path, "themis", now=NOW - YEAR, valid_days=10)

    (warning,) = check_tls_files(http(files.good.certificate, files.good.key, past.file))

    assert warning == f"http.tls_client_ca: {past.file} has expired: every client is refused"


SAVED: dict[str, Callable[[str], bytes]] = {
    "with a byte order mark": lambda text: text.encode("utf-8-sig"),
    "on Windows": lambda text: text.replace("\n", "\r\n").encode("utf-8-sig"),
    "by PowerShell": lambda text: text.replace("\n", "\r\n").encode("utf-16"),
    "indented": lambda text: textwrap.indent(text, "  ").encode(),
}


@pytest.mark.parametrize("how", SAVED)
def test_files_work_however_an_editor_has_saved_them(files: Files, how: str) -> None:
    certificate, key, ca = [
        files.written(f"saved-{file.name}", SAVED[how](file.read_text()))
        for file in (files.good.certificate, files.good.key, files.good.ca)
    ]
    peer = Peer(tls_cert=str(certificate), tls_key=str(key), tls_ca=str(ca))
    assert check_tls_files(Config(http=http(certificate, key, ca).http, peer=peer)) == []
    assert read_normalized(files.written("token", SAVED[how]("secret\n"))) == b"secret\n"


def test_every_authority_of_a_bundle_of_marked_files_is_trusted(files: Files, tmp_path: Path) -> None:
    make_ca(tmp_path, "other", now=NOW)
    parts = [f"{file.read_text()}\n".encode("utf-8-sig") for file in (tmp_path / "ca.pem", files.good.ca)]
    bundle = files.written("bundle.pem", b"".join(parts))
    peer = Peer(tls_cert=str(files.good.certificate), tls_key=str(files.good.key), tls_ca=str(bundle))
    assert check_tls_files(Config(peer=peer)) == []
