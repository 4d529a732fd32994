"""`themis-server certs dev` makes files, and says how they are used; that they work, the integration tests show."""

from __future__ import annotations

import tomllib
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.serialization import pkcs12

from themis_server.cli import main
from themis_server.config import load, machine
from themis_server.security.certificates import hosts_of
from themis_server.security.preflight import check_tls_files

pytestmark = pytest.mark.medium

ADDRESSES = ["10.0.0.7", "fd00::7"]


@pytest.fixture(autouse=True)
def _on_a_known_machine(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(machine, "addresses", lambda: ADDRESSES)
    monkeypatch.setattr(machine, "names", lambda: ["db1"])
    monkeypatch.chdir(tmp_path)


def test_a_node_starts_with_the_generated_files_and_advertises_its_url(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["certs", "dev", "--port", "9000"]) == 0

    config = load(Path("certs/server/themis.toml"), {}, {})
    assert check_tls_files(config) == []
    assert config.http.endpoint() == "https://10.0.0.7:9000"
    assert hosts_of(Path(config.http.tls_cert)) == {*ADDRESSES, "db1", "localhost", "127.0.0.1", "::1"}
    printed = capsys.readouterr().out
    assert "themis-server start --config certs/server/themis.toml" in printed
    assert Path("certs/client/connect.txt").read_text().partition("\n\n")[2] in printed


@pytest.mark.parametrize(
    ("given", "url"),
    [("db1.example.org", "https://db1.example.org:8080"), ("FD00::1", "https://[fd00::1]:8080"), ("bücher", None)],
)
def test_the_first_host_is_advertised(given: str, url: str | None) -> None:
    assert main(["certs", "dev", "--host", given]) == 0

    http = tomllib.loads(Path("certs/server/themis.toml").read_text())["http"]
    assert http["advertise"] == (url or "https://xn--bcher-kva:8080")


def test_a_browser_gets_certificate_key_and_authority_in_one_file() -> None:
    main(["certs", "dev"])

    file = Path("certs/client/client.p12")
    key, certificate, others = pkcs12.load_key_and_certificates(file.read_bytes(), b"themis")
    assert key is not None
    assert certificate is not None
    assert key.public_key() == certificate.public_key()
    assert len(others) == 1
    assert file.stat().st_mode & 0o077 == 0


def test_a_second_time_it_shows_the_lines_again_and_changes_nothing(capsys: pytest.CaptureFixture[str]) -> None:
    main(["certs", "dev"])
    before = {file: file.read_bytes() for file in Path("certs").rglob("*") if file.is_file()}
    first = capsys.readouterr().out

    assert main(["certs", "dev"]) == 0

    assert capsys.readouterr().out == first
    assert {file: file.read_bytes() for file in Path("certs").rglob("*") if file.is_file()} == before


def test_on_another_address_it_says_what_to_do(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    main(["certs", "dev"])
    monkeypatch.setattr(machine, "addresses", lambda: ["10.0.0.8"])

    assert main(["certs", "dev"]) == 1

    assert "missing: 10.0.0.8); delete this directory" in capsys.readouterr().err


def test_an_invalid_host_is_rejected(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["certs", "dev", "--host", "db1:8080"]) == 1

    assert "'db1:8080' is neither an address nor a host name" in capsys.readouterr().err
