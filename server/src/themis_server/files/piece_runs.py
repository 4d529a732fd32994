"""The worker task that turns a piece of a staged import or of a copy into sorted runs.

It takes only the rows that an ordinary write would create. It leaves all others to such writes, which reject them or
apply the policy for duplicates.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import NamedTuple, TypeAlias

import msgspec

from themis_server._generated.models import LoadRequest
from themis_server._generated.names import InvalidName, key_of
from themis_server._generated.placement import TokenTable
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ThemisServerError
from themis_server.files.messages import PieceRow
from themis_server.gateway.documents.edge_endpoints import with_normalized_ends
from themis_server.gateway.loading.entity_runs import ShardRun, write_runs
from themis_server.security.data_files import open_file
from themis_server.security.data_keys import THROWAWAY, DataKeys
from themis_server.storage.placement import placement_hashes
from themis_server.storage.runs.workspace import Workspace
from themis_server.storage.writes import Write, WriteOp, placements

PieceSource: TypeAlias = Callable[[], list[PieceRow]]
"""Returns the rows of a piece, in a worker: so it must survive pickling."""


def read_file(path: Path, key: bytes | None) -> list[PieceRow]:
    """The `PieceSource` of a child's file. `key` is the throwaway key of an encrypted node."""
    with open_file(path, None if key is None else DataKeys({THROWAWAY: key})) as file:
        return msgspec.msgpack.decode(file.readall(), type=list[PieceRow])


def read_request(body: bytes) -> list[PieceRow]:
    """The `PieceSource` of a valid request of loadEntities."""
    return [(item.key, bytes(item.doc)) for item in msgspec.json.decode(body, type=LoadRequest).items]


class Piece(NamedTuple):
    """Some rows, and what they must satisfy."""

    rows: PieceSource
    collection: int
    schema: bytes | None
    has_edges: bool
    check_document: Callable[[bytes], None]
    bytes_max: int
    now_ms: int


def write_piece(piece: Piece, table: TokenTable, prefix: str, workspace: Workspace) -> list[tuple[ShardRun, list[int]]]:
    """Write a run for each shard, as `write_runs` does; return each with the positions of its rows."""
    writes = _creations(piece)
    positions = defaultdict[str, list[int]](list)
    owners = table.shards_for_hashes(placement_hashes(b"".join(placements(writes.values()))))
    for at, shard_id in zip(writes, owners, strict=True):
        positions[shard_id].append(at)
    entities = [(write.uuid, write.name, write.document) for write in writes.values()]
    runs = write_runs(lambda: [entities], piece.collection, table, prefix, workspace) if entities else []
    return [(run, positions[run.shard_id]) for run in runs]


def _creations(piece: Piece) -> dict[int, Write]:
    conformed = (lambda put: put) if piece.schema is None else _schema_step(piece, piece.schema)
    writes, seen = {}, set[str]()
    for at, (text, document) in enumerate(piece.rows()):
        try:
            key = key_of(text)
        except InvalidName:
            continue
        if key.uuid not in seen and _is_storable(document, piece):
            put = conformed(Write(WriteOp.PUT, piece.collection, uuid_to_bytes(key.uuid), document, name=key.name))
            if put is not None:
                writes[at] = with_normalized_ends(put)
        seen.add(key.uuid)
    return writes


def _is_storable(document: bytes, piece: Piece) -> bool:
    if len(document) > piece.bytes_max:
        return False
    try:
        piece.check_document(document)
    except ThemisServerError:
        return False
    return True


def _schema_step(piece: Piece, encoded: bytes) -> Callable[[Write], Write | None]:
    """Return the function that gives a put its defaults, or returns None if it may not be valid."""
    # These import the query compiler, which takes a worker half a second. Most pieces have no schema.
    from themis_server.metadata.catalog import schema_calls, schemas

    schema = schemas.decode(encoded, 0)
    schema.is_edge_schema = piece.has_edges

    def conformed(put: Write) -> Write | None:
        work = partial(schema_calls.prepare_put, write=put, now_ms=piece.now_ms, bytes_max=piece.bytes_max)
        try:
            return schema_calls.call_inline(schema, put.document, work)
        except (ThemisServerError, schema_calls.InlineCostError):  # bulk workers are shared, and have no time limit
            return None

    return conformed
