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
from themis_server.gateway.edge_endpoints import with_normalized_ends
from themis_server.gateway.entity_runs import ShardRun, write_runs
from themis_server.metadata import schema_calls, schemas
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
    schema = None if piece.schema is None else schemas.decode(piece.schema, 0)
    if schema is not None:
        schema.is_edge_schema = piece.has_edges
    writes, seen = {}, set[str]()
    for at, (text, document) in enumerate(piece.rows()):
        try:
            key = key_of(text)
        except InvalidName:
            continue
        put = Write(WriteOp.PUT, piece.collection, uuid_to_bytes(key.uuid), document, name=key.name)
        if key.uuid not in seen and (valid := _validated(put, piece, schema)) is not None:
            writes[at] = with_normalized_ends(valid)
        seen.add(key.uuid)
    return writes


def _validated(put: Write, piece: Piece, schema: schemas.Schema | None) -> Write | None:
    if len(put.document) > piece.bytes_max:
        return None
    work = partial(schema_calls.prepare_put, write=put, now_ms=piece.now_ms, bytes_max=piece.bytes_max)
    try:
        piece.check_document(put.document)
        return put if schema is None else schema_calls.call_inline(schema, put.document, work)
    except (ThemisServerError, schema_calls.InlineCostError):  # bulk workers are shared, and have no time limit
        return None
