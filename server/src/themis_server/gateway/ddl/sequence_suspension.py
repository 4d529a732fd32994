"""Suspends the sequences of a namespace after a recovery from quorum loss, which may have rewound or lost some.

Nothing bounds the numbers that a lost write has handed out, so only the application can tell where to continue. The
suspension is a document among the sequences, which its owner deletes.
"""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server._generated.names import Key, key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.metadata.catalog.collection import SEQUENCES
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values

KEY: Final = key_of("_quorum_loss")


class Suspension(msgspec.Struct, frozen=True):
    """A sequence counts as set if it has a later `version` under the id `collection`; a copy has other versions."""

    plan: str = ""
    collection: int = 0
    version: int = 0


async def load(gateway: Gateway, sequences: CollectionHandle) -> Suspension | None:
    """Return the suspension of a collection of sequences, if it has one."""
    if (stored := await _read(gateway, sequences, KEY)) is None:
        return None
    try:
        return msgspec.json.decode(values.document_of(stored), type=Suspension)
    except msgspec.ValidationError:  # it was edited, so no sequence counts as set
        return Suspension()


async def store(gateway: Gateway, sequences: CollectionHandle, suspension: Suspension) -> None:
    """Write a suspension. No quota, schema or constraint may prevent that."""
    item = Item.of(sequences, WriteOp.PUT, uuid_to_bytes(KEY.uuid), msgspec.json.encode(suspension), None, KEY.name)

    async def write(transaction: Transaction) -> None:
        await transaction.write([item], [0], is_evaluated=True)

    await gateway.transaction_service.run_background(item.placement, write)


async def require_set(gateway: Gateway, sequences: CollectionHandle, suspension: Suspension, sequence: Key) -> None:
    """Raise query_failed unless a sequence was written after its suspension."""
    if suspension.collection == sequences.collection.id:
        stored = await _read(gateway, sequences, sequence)
        if stored is not None and values.version_of(stored) > suspension.version:
            return
    raise ThemisServerError(
        ErrorCode.QUERY_FAILED,
        'a recovery from quorum loss may have set this sequence back: put {"value": the highest number in use} as '
        f"{SEQUENCES}/{sequence.name or sequence.uuid}, and delete {SEQUENCES}/{KEY.name} once all sequences are set",
    )


async def _read(gateway: Gateway, sequences: CollectionHandle, key: Key) -> bytes | None:
    return (await gateway.entities.read(sequences.context, sequences.collection.prefix.text, key.uuid)).stored
