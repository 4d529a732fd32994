"""A long-running node warns before its certificate expires, and reloads a new one without a restart."""

from __future__ import annotations

from datetime import UTC, datetime
from pathlib import Path

import pytest
from msgspec.structs import replace

from themis_server.config import Config
from themis_server.errors import StartRefusedError
from themis_server.node.membership.peer_port import PeerAuthorizer, PeerPort
from themis_server.security.certificates import issue_node, make_ca
from themis_server.storage.directory import FORMAT, Identity

HOUR_MS = 3_600_000
NOW = datetime.now(UTC)


def configured(certificate: Path, key: Path, ca: Path) -> Config:
    """Return what node-1 is started with."""
    defaults = Config()
    peer = replace(defaults.peer, tls_cert=str(certificate), tls_key=str(key), tls_ca=str(ca))
    return replace(defaults, peer=peer, node=replace(defaults.node, id="node-1"))


def opened(config: Config) -> PeerPort:
    """Return its port, which does not listen."""
    return PeerPort(config, PeerAuthorizer(config, Identity(FORMAT, "node-1", "themis", 2, 1, "1" * 32), None))


def test_an_expiring_certificate_is_logged_daily(tmp_path: Path, caplog: pytest.LogCaptureFixture) -> None:
    authority = make_ca(tmp_path, "themis", now=NOW)
    port = opened(configured(*issue_node(authority, "node-1", [], tmp_path, now=NOW, valid_days=40)))

    told_after_days = []
    for hour in range(13 * 24):
        caplog.clear()
        port.check_certificate(round(NOW.timestamp() * 1000) + hour * HOUR_MS)
        if "peer.certificate.expires" in caplog.text:
            told_after_days.append(hour // 24)

    assert told_after_days == [10, 11, 12], "from 30 days before its end, once a day"


async def test_a_renewed_certificate_is_used_from_then_on_and_another_nodes_is_not(tmp_path: Path) -> None:
    authority = make_ca(tmp_path, "themis", now=NOW)
    files = issue_node(authority, "node-1", [], tmp_path, now=NOW, valid_days=40)
    config = configured(*files)
    port = opened(config)
    assert port.tls is not None
    context, ends_ms = port.tls.server, port.certificate_expires_ms
    assert ends_ms is not None

    def replace_by(node: str, days: int) -> None:
        other = issue_node(authority, node, [], tmp_path / f"{node}-{days}", now=NOW, valid_days=days)
        for old, new in zip(files, other, strict=True):
            old.write_bytes(new.read_bytes())

    replace_by("node-2", 90)
    with pytest.raises(StartRefusedError, match="node-2"):
        port.renew_tls(config)
    assert (port.tls.server, port.certificate_expires_ms) == (context, ends_ms)

    replace_by("node-1", 90)
    assert port.renew_tls(config)
    assert port.tls.server is not context
    assert port.certificate_expires_ms == ends_ms + 50 * 24 * HOUR_MS
