"""Builds unique indexes while writes go on: moves each through its states, and claims the existing values.

Gateways learn of a state at different times. If one claimed values while another did not know the index yet, the second
could delete a document and leave its claim behind. So writers first only release claims, and each state is fenced
before the next step.

The state is in the catalog, and the cursor is an entity that is committed with the claims. So any node can continue a
build, and two that run it at once do no harm.

Source: Rae et al., "Online, Asynchronous Schema Change in F1", 2013.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from functools import partial
from typing import Final

import msgspec

from themis_server.errors import ThemisServerError
from themis_server.gateway.context import BACKGROUND
from themis_server.gateway.resolve import Action, CollectionHandle
from themis_server.gateway.scan import Scanner
from themis_server.gateway.transactions import build_cursor
from themis_server.gateway.transactions.build_cursor import CURSOR_UUID
from themis_server.gateway.transactions.service import TransactionService
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.unique.aliases import AliasFinder, read_claims
from themis_server.gateway.transactions.unique.claims import IndexClaims, Value, conditional_write, parse
from themis_server.indexes.secondary.routes import Holder, holder_of
from themis_server.metadata import indexes
from themis_server.metadata.catalog import Catalog, Collection
from themis_server.metadata.catalog_records import BuildFailure, Duplicate, IndexRecord, Uniqueness
from themis_server.statemachine.command import WriteOp
from themis_server.storage import values
from themis_server.storage.placement import placement_key

DUPLICATES_MAX: Final = 10
"""A failed build reports this many values, with as many keys each."""
STEP_DOCUMENTS: Final = 250
_STEP_VALUES: Final = 2000


class _Cursor(msgspec.Struct):
    """How far a build is. Stored."""

    after: bytes | None = None
    documents: int = 0
    is_finished: bool = False
    duplicates: list[Duplicate] = []
    oversized_key: str = ""
    """A document that has too many values."""
    positions: dict[str, int] = {}
    """Where each claim is in `duplicates`. Equal values may be spelled differently, and different ones shown alike."""

    def add_duplicate(self, claim: bytes, value: Value, first: Holder, second: Holder) -> None:
        at = self.positions.get(claim.hex())
        if at is None and len(self.duplicates) < DUPLICATES_MAX:
            self.positions[claim.hex()] = len(self.duplicates)
            self.duplicates.append(Duplicate(value.shown, [first.key, second.key]))
        elif at is not None and len(self.duplicates[at].keys) < DUPLICATES_MAX:
            self.duplicates[at].keys.append(second.key)


_decode_cursor: Final = msgspec.json.Decoder(_Cursor).decode


class UniqueIndexBuilder:
    """Builds the unique indexes of all collections. Event loop only."""

    def __init__(
        self,
        catalog: Catalog,
        service: TransactionService,
        scanner: Scanner,
        remove_dropped: Callable[[Sequence[int]], Awaitable[None]],
    ) -> None:
        """`remove_dropped` removes the data of collection ids that the catalog has dropped."""
        self._remove_dropped = remove_dropped
        self._catalog = catalog
        self._service = service
        self._aliases = AliasFinder(catalog, service.shards)
        self._scanner = scanner
        self._fenced: set[int] = set()
        """The claim ids of the builds whose state `CLAIMING` this node has fenced."""

    async def progress(self, handle: CollectionHandle, index: IndexRecord) -> float:
        """Return the fraction of a collection whose values are claimed: 1 only if uniqueness holds."""
        if index.uniqueness != Uniqueness.CLAIMING:
            return float(index.uniqueness == Uniqueness.HOLDS)
        return await build_cursor.progress(self._scanner, handle, index.claims, lambda one: _cursor_of(one).documents)

    async def step(self, collection_id: int, number: int) -> None:
        """Advance the build of an index by one step, if it is unfinished."""
        collection, revision = self._catalog.by_id.get(collection_id), self._catalog.revision
        index = None if collection is None else next((one for one in collection.unique if one.number == number), None)
        if collection is None or index is None or index.uniqueness == Uniqueness.HOLDS:
            return
        if index.uniqueness == Uniqueness.RELEASING:
            await self._service.fence(collection, revision)
            await indexes.advance(self._catalog, collection, index, Uniqueness.CLAIMING)
            return
        if index.claims not in self._fenced:
            await self._service.fence(collection, revision)
            self._fenced.add(index.claims)
        claims = IndexClaims(collection, index)
        anchor = placement_key(index.claims, CURSOR_UUID)
        cursor = await self._service.run_background(anchor, partial(self._claim_page, claims))
        if cursor.is_finished:
            await self._finish(collection, claims, cursor)

    async def _claim_page(self, claims: IndexClaims, transaction: Transaction) -> _Cursor:
        """Stage the claims of the next documents and the new cursor.

        Documents and claims are checked at the commit, so a duplicate is one that existed at that instant.
        """
        collection, cursor_key = claims.collection, claims.index.claims.to_bytes(4) + CURSOR_UUID
        (stored_cursor,) = await transaction.read([cursor_key])
        cursor = _cursor_of(stored_cursor)
        if cursor.is_finished:
            return cursor
        handle = CollectionHandle(BACKGROUND, collection.prefix.text, Action.READ, collection)
        page = await self._scanner.page(handle, cursor.after, STEP_DOCUMENTS)
        cursor.is_finished = page.next_after is None
        rows: list[tuple[Holder, bytes, dict[bytes, Value] | None]] = []
        keys: list[bytes] = []
        for uuid, stored in page.entities:
            if len(keys) >= _STEP_VALUES:
                cursor.is_finished = False
                break
            found = claims.values_of(parse(values.document_of(stored)))
            rows.append((Holder(uuid, values.name_of(stored)), stored, found))
            keys += found or ()
            cursor.after, cursor.documents = uuid, cursor.documents + 1

        claimed = {key: value for *_, found in rows for key, value in (found or {}).items()}
        aliases = await self._aliases.lock(transaction, claimed)
        committed = await read_claims(transaction, keys, aliases)
        holders = {key: holder_of(claim) for key, claim in committed.items()}
        for row, stored, found in rows:
            check = conditional_write(WriteOp.CHECK, collection.id.to_bytes(4) + row.uuid, stored)
            if found is None:
                cursor.oversized_key = row.key
                transaction.stage(check)
                continue
            for own, value in found.items():
                taken = (one for one in aliases.get(own, ()) if (holders.get(one) or row).uuid != row.uuid)
                key = next(taken, own)
                holder = holders[key]
                if holder is None:
                    holders[key] = row
                    transaction.stage(conditional_write(WriteOp.PUT, key, None, row))
                elif holder.uuid == row.uuid:
                    continue
                else:
                    cursor.add_duplicate(key, value, holder, row)
                    transaction.stage(conditional_write(WriteOp.CHECK, key, committed[key]))
                transaction.stage(check)
        if not claims.index.recovery:  # a rebuilt index stays in force, so it needs all claims
            cursor.is_finished |= bool(cursor.oversized_key) or len(cursor.duplicates) == DUPLICATES_MAX
        transaction.stage(conditional_write(WriteOp.PUT, cursor_key, stored_cursor, cursor))
        return cursor

    async def _finish(self, collection: Collection, claims: IndexClaims, cursor: _Cursor) -> None:
        index = claims.index
        self._fenced.discard(index.claims)
        error = _failure(claims, cursor)
        failure = None if error is None else BuildFailure(error.code, error.detail, error.fields, cursor.duplicates)
        if failure is None or index.recovery:
            await indexes.advance(self._catalog, collection, index, Uniqueness.HOLDS, failure)
            return
        await indexes.advance(self._catalog, collection, index, Uniqueness.FAILED, failure)
        current = self._catalog.by_id.get(collection.id)
        if current is None or index.claims not in current.hidden_ids:  # else the build of its copies has changed it
            await self._remove_dropped(index.hidden_ids)


def _cursor_of(stored: bytes | None) -> _Cursor:
    return _Cursor() if stored is None else _decode_cursor(values.document_of(stored))


def _failure(claims: IndexClaims, cursor: _Cursor) -> ThemisServerError | None:
    if not cursor.duplicates:
        return claims.too_many_values(cursor.oversized_key) if cursor.oversized_key else None
    first, *others = cursor.duplicates
    more = "; the index's description lists more duplicates" if others else ""
    problem = "is violated after a recovery" if claims.index.recovery else "cannot be built"
    detail = (
        f"the unique index {claims.index.name} {problem}: the documents {', '.join(first.keys)} of "
        f"{claims.collection.name} have the same {claims.describe(first.values)}{more}; "
        "change or delete them, then create the index again"
    )
    return claims.error(detail, first.values, first.keys[0])
