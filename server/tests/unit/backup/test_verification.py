"""Backups whose checksums are right, and that still cannot be restored."""

from __future__ import annotations

from pathlib import Path

import pytest

from server.tests.unit.backup.transfer import back_up, frames_of, restore, store
from server.tests.unit.inprocess import InProcess
from server.tests.unit.inprocess_cluster import put
from themis_server.backup.chunks import decode_chunk, encode_chunk
from themis_server.backup.errors import BackupError
from themis_server.backup.manifest import File
from themis_server.backup.repository import open_repository
from themis_server.backup.stream import Content
from themis_server.backup.verification import verify_backups
from themis_server.errors import ThemisServerError


@pytest.mark.parametrize("flaw", ["release", "count", "identity", "chunk", "document", "block", "row", "definitions"])
async def test_verify_fails_where_the_restore_fails(flaw: str, tmp_path: Path) -> None:
    repository = open_repository(str(tmp_path))
    async with InProcess() as node:
        await put(node, 1)
        full = await back_up(node, repository)
        await put(node, 2)
        begin, *frames, end = await frames_of(node, full)
    files = {frame.file.number: frame for frame in frames if isinstance(frame, Content)}
    manifest, (users,) = end.manifest, end.manifest.collections
    match flaw:
        case "release":
            manifest.release = "99.0.0"
        case "count":
            users.entities = 1
        case "identity":
            users.identity = "unknown"
        case "chunk":
            users.chunks = [File.of(1, b"other")]
            files[1] = Content(users.chunks[0], b"other")
        case "document" | "block" | "row":
            chunk = decode_chunk(files[1].data)
            uuid = chunk.entities[0][0]
            if flaw == "document":
                chunk.entities[0] = uuid, "", b"[]"
            else:
                chunk.points = [(0, uuid if flaw == "block" else bytes(16), b"other")]
            users.chunks = [File.of(1, data := encode_chunk(chunk))]
            files[1] = Content(users.chunks[0], data)
        case "definitions":
            manifest.definitions = File.of(0, b"other")
            files[0] = Content(manifest.definitions, b"other")
    store(repository, [begin, *files.values(), end])
    assert [bool(faults) for faults in verify_backups(repository, [manifest.backup_id]).values()] == [False, True]
    async with InProcess() as target:
        with pytest.raises((BackupError, ThemisServerError)):
            await restore(target, repository, manifest)
