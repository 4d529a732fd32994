"""Which commands may use the disk reserve: those that free space, and the small ones that they depend on."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

import msgspec

from themis_server.statemachine.command import (
    Command,
    Commit,
    DropCollection,
    ExpirePoints,
    ExpireTransactions,
    LeaseEnd,
    LeaseGrant,
    MetadataTransaction,
    Mutate,
    Prepare,
    Push,
    RenewReservation,
    Resolve,
    SetIndexes,
    SetSchema,
    SetWriteFence,
    TrimEvents,
    TrimPoints,
    Write,
    WriteOp,
)
from themis_server.statemachine.history_commands import HistoryCommand
from themis_server.statemachine.ingest_commands import CancelIngest
from themis_server.statemachine.move_commands import PurgeRows

_BACKUPS: Final = "/backups/"
"""The state of the backup schedule, for whose next backup a drop may wait."""
_REMOVALS: Final = (CancelIngest, DropCollection, ExpirePoints, ExpireTransactions, SetIndexes, TrimPoints, TrimEvents)
_PREREQUISITES: Final = (Push, RenewReservation, Resolve, SetSchema, SetWriteFence)

_decode: Final = msgspec.msgpack.Decoder(Command).decode


def may_use_reserve(encoded: bytes, *, is_exhausted: bool) -> bool:
    """Whether a node with a full disk accepts a command. Deleting rows takes space first, so it needs some reserve.

    Leases are accepted too: a metadata leader would otherwise never learn that other nodes have space.
    """
    match command := _decode(encoded):
        case MetadataTransaction(ops=ops):
            return any([op.value is None for op in ops]) or all([op.lease or op.key.startswith(_BACKUPS) for op in ops])
        case Mutate():
            return not (is_exhausted or command.points or _stores_documents(command.writes))
        case Prepare() | Commit():
            return not (is_exhausted or _stores_documents(command.write_set.writes))
        case PurgeRows():
            return not is_exhausted
        case _:
            return isinstance(command, (LeaseGrant, LeaseEnd, HistoryCommand, *_REMOVALS, *_PREREQUISITES))


def _stores_documents(writes: Iterable[Write]) -> bool:
    return any([write.op in (WriteOp.PUT, WriteOp.PATCH) for write in writes])
