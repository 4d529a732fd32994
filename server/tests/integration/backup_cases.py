"""Backups and restores, each way their operations can end: part of the table of `cases`."""

from __future__ import annotations

from server.tests.integration.cases import Call, Case, Stage, call, name
from themis_server import __version__
from themis_server.backup.chunks import Chunk, encode_chunk, encode_json
from themis_server.backup.definitions import CollectionDefinition, Definitions
from themis_server.backup.plan import Expectation, Plan
from themis_server.metadata.catalog.records import (
    CollectionOptions,
    CollectionRecord,
    IndexesRecord,
    NamespaceOptions,
    NamespaceRecord,
)

BYTES = {"Content-Type": "application/octet-stream"}
CHUNK = encode_chunk(Chunk(entities=[(bytes(16), "", b"{}")]))


def plan(collection: str, model: str = "document") -> bytes:
    """Return the plan of a collection in the namespace spec that is to get one chunk."""
    record = CollectionRecord(1, model, CollectionOptions(), 0)
    definition = CollectionDefinition("spec", collection, record, IndexesRecord(), None)
    definitions = Definitions({"spec": NamespaceRecord(NamespaceOptions(), 0)}, [definition])
    return encode_json(Plan("backup", __version__, definitions, [Expectation(1, 1)], is_partial=True))


def begun(stage: Stage) -> str:
    """Return the id of a restore of its own."""
    return str(stage.client.call("adminRestore", plan(name()), headers=BYTES, expect=200).json()["restore_id"])


def _on_staged(stage: Stage, body: object = None) -> Call:
    def names() -> set[str]:
        listed = stage.client.call("listCollections", namespace="spec", query="limit=1000", expect=200)
        return {one["name"] for one in listed.json()["items"]}

    before = names()
    begun(stage)
    (staged,) = names() - before
    return call(body, namespace="spec", collection=staged)


def _wrong(operation: str, **at: str) -> list[Case]:
    def case(code: str, made: Call) -> Case:
        return Case(operation, code, lambda _: made)

    return [
        case("invalid_body", call(b"nonsense", headers=BYTES, **at)),
        case("body_too_large", call(bytes((8 << 20) + 1), headers=BYTES, **at)),
        case("unsupported_media_type", call({}, **at)),
        case("content_encoding_unsupported", call(b"x", headers=BYTES | {"Content-Encoding": "gzip"}, **at)),
    ]


BACKUP_CASES = [
    Case("truncateCollection", "restore_conflict", _on_staged),
    Case("renameCollection", "restore_conflict", lambda stage: _on_staged(stage, {"name": name()})),
    Case("adminBackupSchedule", 200, lambda _: call()),
    Case("adminRequestBackup", "backup_not_configured", lambda _: call()),
    Case("adminBackUp", 200, lambda _: call(b"", query="encrypted=true", headers=BYTES)),
    Case("adminRestore", 200, lambda _: call(plan(name()), headers=BYTES)),
    Case("adminRestore", "invalid_body", lambda _: call(plan(name(), "no model"), headers=BYTES)),
    Case("adminRestore", "invalid_body", lambda _: call(plan("a/b"), headers=BYTES)),
    Case("adminRestore", "restore_conflict", lambda _: call(plan("docs"), headers=BYTES)),
    Case("adminRestoreChunk", 204, lambda stage: call(CHUNK, headers=BYTES, restore_id=begun(stage))),
    Case("adminRestoreChunk", "restore_conflict", lambda _: call(CHUNK, headers=BYTES, restore_id="nothing")),
    Case(
        "adminRestoreChunk",
        "restore_conflict",
        lambda stage: call(CHUNK, query="number=1", headers=BYTES, restore_id=begun(stage)),
    ),
    *_wrong("adminBackUp"),
    *_wrong("adminRestore"),
    *_wrong("adminRestoreChunk", restore_id="nothing"),
]
