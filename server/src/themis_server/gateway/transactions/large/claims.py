"""Unique indexes in a large transaction, where a later piece may release a value that an earlier one takes."""

from __future__ import annotations

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.transactions.items import RowChange
from themis_server.gateway.transactions.large.key_list import KeyList, Origins, Pieces
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.unique.constraint import UniqueConstraint
from themis_server.storage import values


class DeferredClaims:
    """A piece that meets a taken value only releases the values of its documents, and claims theirs at the end."""

    def __init__(self, pieces: Pieces, unique: UniqueConstraint) -> None:
        self._pieces = pieces
        self._unique = unique
        self._deferred = KeyList()

    async def enforce(self, piece: Transaction) -> None:
        """Like `UniqueConstraint.enforce`, but reject no duplicate."""
        await self._unique.enforce(piece)
        if not piece.failures or not all(map(_is_duplicate, piece.failures.values())):
            return
        changes, piece.failures = piece.changes, {}
        piece.changes = {key: replace(change, after=None) for key, change in changes.items()}
        await self._unique.enforce(piece)
        piece.changes = changes
        for key, change in changes.items():
            if change.after is not None and change.collection.unique:
                self._deferred.append(key, change.origin)

    async def finish(self) -> None:
        """Claim the deferred values, once all documents are staged."""
        for batch in self._deferred.batches():
            await self._pieces.stage(batch, self._claim)

    async def _claim(self, piece: Transaction, entities: Origins) -> None:
        for (key, origin), stored in zip(entities.items(), await piece.read(list(entities)), strict=True):
            if stored is not None:
                name, document = values.name_of(stored), values.document_of(stored)
                piece.changes[key] = RowChange(self._pieces.collection(key), key[4:], name, None, document, origin)
        await self._unique.enforce(piece)


def _is_duplicate(failure: object) -> bool:
    return isinstance(failure, ThemisServerError) and failure.code == ErrorCode.UNIQUE_VIOLATION
