"""Erases a document's past from a shard: the contents of its records, and the recorded results that may quote it.

A record keeps its header, so readers still know which write has created, changed or deleted the document. The shard
stores a mark, from which even a node that applies the entry late learns that its derived files may predate the erasure.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Final

import msgspec

from themis_server.query.writes import journal
from themis_server.statemachine.commands.history import EraseHistory, Path
from themis_server.statemachine.history import history_format as stored
from themis_server.statemachine.history.history_format import Kind, Remains
from themis_server.statemachine.idempotency import idempotency, recorded_update
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay, Reader

_STEP_ROWS: Final = 1000
_STEP_BYTES: Final = 4 << 20

_decode_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_decode_recorded: Final = msgspec.msgpack.Decoder(tuple[msgspec.Raw, msgspec.Raw, bytes]).decode
"""A `gateway.transactions.service.Recorded`."""

_Rewrite = Callable[[bytes], bytes | None]


def marks(reader: Reader, shards: Iterable[int], collection: int) -> bytes:
    """Return a value that changes with each erasure in a collection."""
    return b"".join([reader.get(stored.erasure_key(shard, collection)) or b"" for shard in sorted(shards)])


def last_mark(reader: Reader, shard: int) -> bytes | None:
    """Return the id of a shard's last erasure."""
    return reader.get(stored.erasure_key(shard))


def marks_by_collection(reader: Reader, shard: int) -> dict[int, bytes]:
    """Return the id of the last erasure in each collection that has had one."""
    prefix = stored.erasure_key(shard)
    return {int.from_bytes(key[-4:]): mark for key, mark in reader.scan(prefix + b"\0", keys.after_prefix(prefix))}


def apply(shard: int, command: EraseHistory, overlay: Overlay) -> bytes:
    """Take one step, and return the value of its result (see `EraseHistory`)."""
    if not command.start:
        overlay.put(stored.erasure_key(shard), command.id)
        if overlay.get(keys.dropped(shard, command.collection)) is None:
            overlay.put(stored.erasure_key(shard, command.collection), command.id)
    rewrites: dict[bytes, _Rewrite] = {
        stored.records_prefix(shard, extent, command.uuid): partial(_erased_record, command.kept)
        for segment in stored.load_segments(overlay, shard)
        for extent in stored.record_extents(overlay, shard, segment, command.collection)
    }
    rewrites[results := keys.idempotency(shard, b"")] = partial(_erased_result, command)
    is_found, rows, size = False, 0, 0
    for prefix, rewrite in sorted(rewrites.items()):
        start, end = max(prefix, command.start), keys.after_prefix(prefix)
        changed: dict[bytes, bytes] = {}
        for key, row in overlay.scan(start, end, _STEP_ROWS + 1) if start < end else ():
            if rows == _STEP_ROWS or size >= _STEP_BYTES:
                overlay.pending.update(changed)
                return bytes([is_found]) + key
            rows, size, is_found = rows + 1, size + len(row), is_found or prefix != results
            if (erased := rewrite(row)) is not None:
                changed[key] = erased
        overlay.pending.update(changed)
    return bytes([is_found])


def _erased_record(kept: tuple[Path, ...] | None, row: bytes) -> bytes | None:
    if row[0] & stored.ERASED_FLAG:
        return None
    header, before = bytes([row[0] | stored.ERASED_FLAG]) + row[1 : stored.HEADER.size], row[stored.HEADER.size :]
    if kept is None or row[0] == Kind.CREATED:
        return header
    version, name, start = values.parse_header(before)
    return header + stored.encode(Remains(kept, values.pack(version, _projection(before[start:], kept), name)))


def _projection(document: bytes, paths: Sequence[Path]) -> bytes:
    """Return what a JSON value has at some paths."""
    if () in paths:
        return document
    try:
        members = _decode_members(document)
    except msgspec.DecodeError:  # it is no object, so it has nothing there
        return b"null"
    below = {name: [path[1:] for path in paths if path[0] == name] for name in members}
    return msgspec.json.encode(
        {name: msgspec.Raw(_projection(bytes(members[name]), rest)) for name, rest in below.items() if rest}
    )


def _erased_result(command: EraseHistory, row: bytes) -> bytes | None:
    try:
        session, errors, value = _decode_recorded(idempotency.value_of(row))
    except msgspec.DecodeError:
        return None
    collections = command.collection, *command.former
    erased = journal.without_document(value, command.namespace_created_ms, collections, command.uuid)
    erased = erased or recorded_update.without_document(value, collections, command.uuid)
    return erased and idempotency.with_value(row, stored.encode((session, errors, erased)))
