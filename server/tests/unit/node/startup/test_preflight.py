"""Whatever refuses a start or an offline command, the data directory stays as it was."""

from __future__ import annotations

import json
import os
import socket
from pathlib import Path

import pytest

from server.tests.encryption import contents, need_extension
from themis_server.config import Config, load_with_origins
from themis_server.errors import StartRefusedError
from themis_server.metadata.recovery.quorum_loss import RecoveryRefused
from themis_server.node import Node
from themis_server.node.membership import peer_port
from themis_server.node.recovery import quorum_loss as recovery
from themis_server.node.recovery.writeback import WriteBackRefused, write_back
from themis_server.node.storage.encryption import encrypt
from themis_server.security.keyring import public_key_of
from themis_server.storage.directory import DataDirectoryError
from tools import node_keys

pytestmark = pytest.mark.medium


def configured(path: Path, settings: dict[str, str] | None = None) -> Config:
    common = {"node.data_dir": str(path), "http.port": "0", "shards.count": "1"}
    return load_with_origins(None, {}, common | (settings or {})).config


@pytest.fixture
async def path(tmp_path: Path) -> Path:
    node = Node(configured(tmp_path / "node"))
    await node.start()
    await node.stop()
    return tmp_path / "node"


async def refusal(path: Path, settings: dict[str, str] | None = None) -> str:
    before = contents(path)
    with pytest.raises(StartRefusedError) as raised:
        await Node(configured(path, settings)).start()
    assert contents(path) == before
    return str(raised.value)


async def test_a_configuration_or_release_that_does_not_fit(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    assert "belongs to node_id" in await refusal(path, {"node.id": "other"})
    assert "with embedded" in await refusal(path, {"metadata.store": "etcd", "metadata.etcd_endpoints": "127.0.0.1:1"})
    assert "access mode is open" in await refusal(path, {"http.host": "127.1"})
    with socket.create_server(("127.0.0.1", 0)) as taken:
        peer = {"peer.allow_insecure": "true", "peer.port": str(taken.getsockname()[1])}
        assert "the port is in use" in await refusal(path, peer)
    monkeypatch.setattr(peer_port, "__version__", "0.2.0")
    assert "it runs release 0.2.0" in await refusal(path)


async def test_the_identity_of_another_directory(path: Path) -> None:
    file = path / "node.json"
    file.write_text(json.dumps(json.loads(file.read_text()) | {"instance": "0" * 32}))
    assert "node.json has the instance" in await refusal(path)
    file.write_bytes(file.read_bytes().replace(b"node-1", b"\xeeode-1"))
    assert "node.json cannot be read" in await refusal(path)


async def test_an_encrypted_directory_keeps_its_keyring(path: Path) -> None:
    need_extension()
    key, plaintext_identity = node_keys.settings(path.parent, "master"), (path / "node.json").read_bytes()
    settings = configured(path, key).encryption
    encrypt(path, settings, 0, print)

    new_recovery_key = {"encryption.recovery_public_key": public_key_of(os.urandom(32)).hex()}
    assert "belongs to node_id" in await refusal(path, key | new_recovery_key | {"node.id": "other"})

    (path / "node.json").write_bytes(plaintext_identity)
    before = contents(path)
    assert "node.json is corrupt or an older copy" in await refusal(path, key)
    with pytest.raises(DataDirectoryError):
        encrypt(path, settings, 0, print)
    assert contents(path) == before


async def test_offline_commands(path: Path) -> None:
    intact = contents(path)
    assert recovery.survey(path).node_id == "node-1"
    with pytest.raises(WriteBackRefused, match="no external store"):
        await write_back(configured(path), (), confirmed=True, output=print)
    with pytest.raises(DataDirectoryError):
        encrypt(path, configured(path, {"encryption.key_command": "false"}).encryption, 0, print)
    assert contents(path) == intact

    (path / "data" / "CURRENT").unlink()
    damaged = contents(path)
    with pytest.raises(RecoveryRefused, match="CURRENT is missing"):
        recovery.survey(path)
    with pytest.raises(WriteBackRefused, match="CURRENT is missing"):
        await write_back(configured(path), (), confirmed=True, output=print)
    with pytest.raises(DataDirectoryError, match="CURRENT is missing"):
        encrypt(path, configured(path, node_keys.settings(path.parent, "master")).encryption, 0, print)
    assert contents(path) == damaged
