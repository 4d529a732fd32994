"""Validates the commands that peers send. One that cannot be applied would be committed and stop every replica."""

from __future__ import annotations

import struct
from collections.abc import Callable, Iterable, Sequence
from typing import Final, TypeVar

import msgspec
import orjson

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.indexes.secondary import layouts
from themis_server.shard.reads import points
from themis_server.statemachine.commands.command import (
    APPEND,
    AdvanceVersion,
    Commit,
    ExpireTransactions,
    LeaseEnd,
    LeaseGrant,
    MetadataTransaction,
    Mutate,
    Prepare,
    PreparePiece,
    Receipt,
    SetWriteFence,
    TransactionCommand,
    Write,
    WriteOp,
)
from themis_server.statemachine.commands.history import HistoryCommand
from themis_server.statemachine.commands.moves import (
    AdoptRanges,
    BeginMove,
    ChecksumKeys,
    ExtendManifest,
    ImportRows,
    MoveCommand,
    PurgeRows,
    ReleaseRanges,
)
from themis_server.statemachine.commands.pools import POOL_ID_BYTES, Pool
from themis_server.statemachine.idempotency import idempotency
from themis_server.statemachine.moves import move_rows
from themis_server.statemachine.state.index_dependencies import decode_vector
from themis_server.statemachine.transactions import change_log
from themis_server.statemachine.version import CLOCK_MAX, VERSION_MAX
from themis_server.storage import values
from themis_server.storage.attributes import is_ordinary_document
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.values import NAME_BYTES_MAX
from themis_server.timeseries import rows as point_rows

T = TypeVar("T")

_ID_BYTES: Final = 16
"""Of a uuid, a digest and a transaction id."""
_COLLECTION_MAX: Final = 0xFFFF_FFFF
_REVISION_BYTES: Final = 8
_GROUP_MAX: Final = 0xFFFF
_SIGNED_64_MAX: Final = (1 << 63) - 1
_RETENTION_MAX_MS: Final = 1 << 48
_SAFE_DEPTH: Final = 200
"""orjson may be unable to encode documents that nest deeper."""
_OPS: Final = {int(op) for op in WriteOp}
_WITH_DOCUMENT: Final = (WriteOp.PUT, WriteOp.PATCH, APPEND)
_GENERATION_KEY_BYTES: Final = 1 + POOL_ID_BYTES + 4 + 16
_KEY_BYTES: Final = {
    move_rows.ENTITY: 21,
    move_rows.POINTS: 33,
    move_rows.RECORD: 17,
    move_rows.FENCE: 6,
    move_rows.DEPENDENCIES: 6,
}
"""The lengths of the keys of imported rows; the other kinds have five bytes."""

_decode_mutate = msgspec.msgpack.Decoder(Mutate).decode
_decode_step: Callable[[bytes], TransactionCommand] = msgspec.msgpack.Decoder(TransactionCommand).decode
_decode_move: Callable[[bytes], MoveCommand] = msgspec.msgpack.Decoder(MoveCommand).decode
_decode_change = msgspec.msgpack.Decoder(MetadataTransaction | LeaseGrant | LeaseEnd).decode


def checked_mutate(command: bytes, bytes_max: int) -> Mutate:
    """Decode and validate a `Mutate`."""
    mutate = _decoded(command, bytes_max, _decode_mutate)
    if len(mutate.digest) not in (0, _ID_BYTES) or not 0 <= mutate.expires_ms <= _SIGNED_64_MAX:
        raise _invalid_request("an invalid digest or expiry")
    if not _is_valid_pool(mutate.pool):
        raise _invalid_request("an invalid pool")
    if mutate.is_single and (len(mutate.writes) != 1 or mutate.points or mutate.part):
        raise _invalid_request("a single write with several changes")
    if mutate.swap is not None and not mutate.digest:
        raise _invalid_request("a swap without a digest")
    if (part := mutate.part) is not None and (
        mutate.points
        or not (len(part.digest) == len(part.fingerprint) == len(mutate.digest) == _ID_BYTES)
        or not (len(set(part.positions)) == len(part.positions) == len(mutate.writes))
    ):
        raise _invalid_request("an invalid part of a batch")
    points.check_rows(mutate.points)
    _check_writes(mutate.writes)
    return mutate


def checked_step(command: bytes, bytes_max: int) -> TransactionCommand:
    """Decode and validate a transaction command."""
    step = _decoded(command, bytes_max, _decode_step)
    if isinstance(step, ExpireTransactions):
        is_valid = step.delete_until_us >= 0
    elif isinstance(step, AdvanceVersion):
        is_valid = 0 <= step.version <= CLOCK_MAX
    elif isinstance(step, HistoryCommand):
        is_valid = True
    elif isinstance(step, SetWriteFence):
        is_valid = 0 <= step.collection <= _COLLECTION_MAX
    else:
        is_valid = len(step.transaction) == _ID_BYTES or (isinstance(step, Commit) and not step.transaction)
    if isinstance(step, Prepare | Commit):
        writes = step.write_set.writes
        _check_writes(writes, may_append=True)
        is_valid &= len({write.entity_key for write in writes}) == len(writes)
        if isinstance(step, Prepare):
            is_valid &= 1 <= step.home <= _GROUP_MAX
            named = (*step.collections, *step.locked) if isinstance(step, PreparePiece) else ()
            is_valid &= all([0 <= collection <= _COLLECTION_MAX for collection in named])
            is_valid &= step.needs_locks or (step.write_set.reads is not None and not writes)
        elif step.receipt is not None:
            is_valid &= _is_valid_receipt(step.receipt, len(writes))
    if not is_valid:
        raise _invalid_request(f"an invalid {type(step).__name__} command")
    return step


def check_move(command: bytes, bytes_max: int) -> None:
    """Validate a command of a range move."""
    step = _decoded(command, bytes_max, _decode_move)
    try:
        match step:
            case BeginMove():
                is_valid = bool(HashRanges(step.ranges))
            case ImportRows():
                is_valid = all([_are_valid_rows(prefix[:1], rows) for prefix, rows in move_rows.grouped(step.rows)])
                is_valid &= 0 <= step.source_version <= VERSION_MAX
            case PurgeRows():
                is_valid = step.limit > 0
            case ChecksumKeys() | ExtendManifest():
                is_valid = all([key[:1] in move_rows.DATA and len(key) == _KEY_BYTES[key[:1]] for key in step.keys])
            case ReleaseRanges():
                is_valid = 1 <= step.target <= _GROUP_MAX and step.epoch > 0
            case AdoptRanges():
                is_valid = 1 <= step.source <= _GROUP_MAX and step.epoch > 0 and 0 <= step.source_version <= VERSION_MAX
            case _:
                is_valid = True
    except (
        ValueError,
        IndexError,
        struct.error,
        msgspec.MsgspecError,
        values.UnreadableValue,
        point_rows.CorruptPoints,
    ) as error:
        raise _invalid_request(f"an invalid {type(step).__name__} command: {error}") from error
    if not is_valid:
        raise _invalid_request(f"an invalid {type(step).__name__} command")


def _are_valid_rows(kind: bytes, rows: Sequence[tuple[bytes, bytes | None]]) -> bool:
    """Whether imported rows of one kind can be applied; raises the errors of decoding them."""
    if kind not in (move_rows.ENTITY, move_rows.RECORD):
        return all([_is_valid_row(*row) for row in rows])
    lengths = {_KEY_BYTES[kind], *([_GENERATION_KEY_BYTES] if kind == move_rows.RECORD else [])}
    if not {len(key) for key, _ in rows} <= lengths:
        return False
    present = [(key, value) for key, value in rows if value is not None]
    if kind == move_rows.RECORD:
        return idempotency.are_valid([value for _, value in present])
    for _, _, document in values.unpack_all(present):
        if not is_ordinary_document(document, _SAFE_DEPTH):
            _check_document(document)
    return True


def _is_valid_row(key: bytes, value: bytes | None) -> bool:
    kind = key[:1] if key[:1] in move_rows.ALL else key[:2]
    if kind not in move_rows.ALL or len(key) != _KEY_BYTES.get(kind, 5):
        return False
    if value is None:
        return True
    if kind == move_rows.POINTS and key[move_rows.SERIES] == point_rows.MULTI_SERIES:
        point_rows.check(value)
    elif kind == move_rows.INDEXES:
        layouts.decode(value)
    elif kind == move_rows.DEPENDENCIES:
        decode_vector(value)
    return kind not in (move_rows.SCHEMA, move_rows.FENCE) or len(value) == _REVISION_BYTES


def check_change(command: bytes, bytes_max: int) -> None:
    """Validate a command of the metadata."""
    _decoded(command, bytes_max, _decode_change)


def _decoded(command: bytes, bytes_max: int, decode: Callable[[bytes], T]) -> T:
    if len(command) > bytes_max:
        raise _invalid_request(f"a command of {len(command)} bytes (limit {bytes_max})")
    try:
        return decode(command)
    except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
        raise _invalid_request(str(error)) from error


def _is_valid_pool(pool: Pool | None) -> bool:
    return pool is None or len(pool.id) == POOL_ID_BYTES


def _is_valid_receipt(receipt: Receipt, writes: int) -> bool:
    return (
        len(receipt.digest) == len(receipt.anchor) == _ID_BYTES
        and _is_valid_pool(receipt.pool)
        and 0 <= receipt.retention_ms <= _RETENTION_MAX_MS
        and all(0 <= entry < writes for entry in receipt.outcomes if isinstance(entry, int))
    )


def _check_writes(writes: Iterable[Write], *, may_append: bool = False) -> None:
    for write in writes:
        is_known = write.op in _OPS or (may_append and write.op == APPEND and change_log.is_valid_append(write))
        if not is_known or len(write.uuid) != _ID_BYTES or not 0 <= write.collection <= _COLLECTION_MAX:
            raise _invalid_request("an invalid write")
        if len(write.name.encode()) > NAME_BYTES_MAX:
            raise _invalid_request("a name that is too long")
        if write.op in _WITH_DOCUMENT:
            _check_document(write.document)


def _check_document(document: bytes) -> None:
    """Reject a document that cannot be merged: the state machine parses both a patch and its target."""
    if is_ordinary_document(document, _SAFE_DEPTH):
        return
    try:
        parsed = orjson.loads(document)
        if document.count(b"{") + document.count(b"[") > _SAFE_DEPTH:
            orjson.dumps(parsed)
    except (ValueError, TypeError) as error:
        raise _invalid_request("a document that is not JSON, or nests too deeply") from error


def _invalid_request(what: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INTERNAL, f"another node sent {what}")
