"""The generated certificate: when it is renewed, and that clients keep trusting it."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from themis_server.config import Config, Http, Node, machine
from themis_server.security.certificates import CertificateError, load_ca
from themis_server.security.client_port import client_port_warnings
from themis_server.security.data_keys import DataKeys
from themis_server.security.default_tls import ensure_certificate, read_authority, with_defaults

NOW = datetime.now(UTC)


def configured(data: Path, advertise: str = "") -> Config:
    config = Config(node=Node(data_dir=str(data)), http=Http(host="0.0.0.0", port=0, advertise=advertise))
    return with_defaults(config, "0.0.0.0", 8443)


def test_a_wildcard_advertises_an_address_that_it_listens_on(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(machine, "addresses", lambda: ["2001:db8::1", "192.0.2.1"])
    assert configured(tmp_path).http.endpoint() == "https://192.0.2.1:8443"


@pytest.mark.medium
@pytest.mark.parametrize("keys", [None, DataKeys({1: bytes(32)})], ids=["plaintext", "encrypted"])
def test_a_new_name_or_a_near_expiry_renews_it_under_the_same_ca(tmp_path: Path, keys: DataKeys | None) -> None:
    old, new = (configured(tmp_path, f"https://{name}.example.org") for name in ("old", "new"))
    assert ensure_certificate(old, NOW - timedelta(days=800), keys)
    authority = (tmp_path / "tls" / "ca.pem").read_bytes()
    assert client_port_warnings(old.http, keys)

    assert [ensure_certificate(config, NOW, keys) for config in (old, old, new, new)] == [True, False, True, False]

    assert client_port_warnings(new.http, keys) == []
    assert (tmp_path / "tls" / "ca.pem").read_bytes() == authority
    (tmp_path / "tls" / "ca-key.pem").unlink()
    assert not ensure_certificate(new, NOW + timedelta(days=800), keys)


def test_an_encrypted_node_never_writes_a_key_in_clear(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("shutil.rmtree", lambda *_, **__: None)  # keeps the intermediate files
    ensure_certificate(configured(tmp_path), NOW, DataKeys({1: bytes(32)}))
    files = [path for path in tmp_path.rglob("*") if path.is_file()]
    assert (len(files), {path.name for path in files if b"BEGIN" in path.read_bytes()}) == (6, {"ca.pem"})
    with pytest.raises(CertificateError, match="print-secret"):
        load_ca(tmp_path / "tls")


def test_a_key_in_the_file_of_the_ca_is_not_served(tmp_path: Path) -> None:
    ensure_certificate(configured(tmp_path), NOW)
    certificate, key = ((tmp_path / "tls" / name).read_bytes() for name in ("ca.pem", "ca-key.pem"))
    (tmp_path / "both.pem").write_bytes(key + certificate + key)
    assert read_authority(tmp_path / "both.pem") == certificate
