"""Which commands may use the disk reserve: those that free space, and the small ones that they depend on."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.statemachine.commands.command import (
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
    WriteOp,
)
from themis_server.statemachine.commands.history import HistoryCommand
from themis_server.statemachine.commands.ingestion import CancelIngest
from themis_server.statemachine.commands.moves import PurgeRows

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
        case Mutate() | Prepare() | Commit():
            return not (is_exhausted or stores_documents(command))
        case PurgeRows():
            return not is_exhausted
        case _:
            return isinstance(command, (LeaseGrant, LeaseEnd, HistoryCommand, *_REMOVALS, *_PREREQUISITES))


def stores_documents(command: Mutate | Prepare | Commit) -> bool:
    """Whether a command does more than delete."""
    if isinstance(command, Mutate) and command.points:
        return True
    writes = command.writes if isinstance(command, Mutate) else command.write_set.writes
    return any([write.op in (WriteOp.PUT, WriteOp.PATCH) for write in writes])
