"""What a build fills: the claims of a unique index, or the copies of a global one. An index may have both."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from enum import IntEnum
from functools import partial
from typing import Final, Protocol

import msgspec

from themis_server.errors import ThemisServerError
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.gateway.routing.rerouting import PageRequest
from themis_server.gateway.shards.index_progress import build_progress
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.global_indexes.constraint import put_copy
from themis_server.gateway.transactions.items import DerivedWrite
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.unique.aliases import AliasFinder, is_within, read_claims
from themis_server.gateway.transactions.unique.claims import IndexClaims, Value, conditional_write, parse
from themis_server.indexes.secondary.routes import CURSOR_UUID, Holder, holder_of
from themis_server.maintenance.routed_indexes.cursor import Cursor, Load
from themis_server.maintenance.routed_indexes.load_tasks import Extracted, extract_claims, extract_copies
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.records import BuildFailure, CopyState, Duplicate, IndexRecord, Uniqueness
from themis_server.metadata.ddl import indexes
from themis_server.query.indexing.copies import CopyExtractor, source_of
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.storage import values
from themis_server.storage.pages import Pair
from themis_server.storage.runs.workspace import Workspace

DUPLICATES_MAX: Final = 10
"""A failed build reports this many values, with as many keys each."""
_STEP_VALUES: Final = 2000


class BuildPhase(IntEnum):
    """The states of `Uniqueness` and `CopyState`, in the order of a build."""

    DELETE_ONLY = 0
    LOADING = 1
    PURGING = 2
    BACKFILL = 3
    READY = 4


_UNIQUENESS: Final = (
    Uniqueness.RELEASING,
    Uniqueness.LOADING,
    Uniqueness.PURGING,
    Uniqueness.CLAIMING,
    Uniqueness.HOLDS,
)


class Target(Protocol):
    """The entries of an index, in one state of the catalog."""

    collection: Collection
    index: IndexRecord
    hidden: Collection
    """The collection of the entries."""
    phase: BuildPhase

    async def can_begin(self) -> bool:
        """Whether the shards can take entries."""
        ...

    def advanced(self, phase: BuildPhase, cursor: Cursor) -> IndexRecord:
        """Return the index in a phase. In place of the last, it fails for what the cursor has found."""
        ...

    def decode(self, document: bytes) -> Cursor:
        """Return a stored cursor."""
        ...

    def stored_form(self, cursor: Cursor) -> object:
        """Return what is stored as JSON for a cursor."""
        ...

    def extraction(self, pages: Sequence[bytes]) -> Callable[[Workspace], Extracted]:
        """Return the task that derives the entries of some documents."""
        ...

    async def complete_load(self, transaction: Transaction) -> None:
        """Buffer what runs cannot carry."""
        ...

    def trusts(self, load: Load) -> bool:
        """Whether the backfill may skip the documents that were loaded."""
        ...

    def source_of(self, entry: bytes) -> bytes:
        """Return the uuid of a stored entry's document."""
        ...

    async def fill(self, transaction: Transaction, rows: Sequence[Pair], cursor: Cursor) -> int:
        """Buffer the missing entries of the first of some documents; return how many documents that were."""
        ...


class ClaimTarget:
    """The `Target` of a unique index."""

    def __init__(self, catalog: Catalog, shards: Shards, collection: Collection, index: IndexRecord) -> None:
        self._catalog = catalog
        self._aliases = AliasFinder(catalog, shards)
        self._claims = IndexClaims(collection, index)
        self.collection = collection
        self.index = index
        self.hidden = collection._replace(id=index.claims)
        self.phase = BuildPhase(_UNIQUENESS.index(index.uniqueness))

    async def can_begin(self) -> bool:
        """Claims need no preparation."""
        return True

    def advanced(self, phase: BuildPhase, cursor: Cursor) -> IndexRecord:
        """A rebuilt index stays in force despite duplicates."""
        error = self._failure(cursor)
        failure = None if error is None else BuildFailure(error.code, error.detail, error.fields, cursor.duplicates)
        state = _UNIQUENESS[phase] if failure is None or self.index.recovery else Uniqueness.FAILED
        return indexes.in_state(self.index, state, failure)

    def decode(self, document: bytes) -> Cursor:
        """Return a stored cursor."""
        return msgspec.json.decode(document, type=Cursor)

    def stored_form(self, cursor: Cursor) -> object:
        """Return the cursor itself."""
        return cursor

    def extraction(self, pages: Sequence[bytes]) -> Callable[[Workspace], Extracted]:
        """Return the task that derives claims."""
        return partial(extract_claims, self.index.index, self.collection.namespace, pages, backfill=self.index.backfill)

    async def complete_load(self, transaction: Transaction) -> None:
        """New claims need no version vector, because a lookup reads their holders."""

    def trusts(self, load: Load) -> bool:
        """A load does not look for aliases, so each field of a foreign key must have one spelling."""
        fields, keys = self.index.fields, self._catalog.foreign_keys.by_child.get(self.collection.id, ())
        referring = [field for key in keys if is_within(key, fields) for field in key.fields]
        return all([load.spellings[fields.index(field)].bit_count() <= 1 for field in referring])

    def source_of(self, entry: bytes) -> bytes:
        """Return the holder of a claim."""
        holder = holder_of(entry)
        assert holder is not None
        return holder.uuid

    async def fill(self, transaction: Transaction, rows: Sequence[Pair], cursor: Cursor) -> int:
        """Documents and claims are checked at the commit, so a duplicate is one that existed at that instant."""
        parsed: list[tuple[Holder, bytes, dict[bytes, Value] | None]] = []
        keys: list[bytes] = []
        for uuid, stored in rows:
            if len(keys) >= _STEP_VALUES:
                break
            found = self._claims.values_of(parse(values.document_of(stored)))
            parsed.append((Holder(uuid, values.name_of(stored)), stored, found))
            keys += found or ()

        claimed = {key: value for *_, found in parsed for key, value in (found or {}).items()}
        aliases = await self._aliases.lock(transaction, claimed)
        committed = await read_claims(transaction, keys, aliases)
        holders = {key: holder_of(claim) for key, claim in committed.items()}
        for row, stored, found in parsed:
            check = conditional_write(WriteOp.CHECK, self.collection.id.to_bytes(4) + row.uuid, stored)
            if found is None:
                cursor.oversized_key = row.key
                transaction.buffer(check)
                continue
            for own, value in found.items():
                taken = (one for one in aliases.get(own, ()) if (holders.get(one) or row).uuid != row.uuid)
                key = next(taken, own)
                holder = holders[key]
                if holder is None:
                    holders[key] = row
                    transaction.buffer(conditional_write(WriteOp.PUT, key, None, row))
                elif holder.uuid == row.uuid:
                    continue
                else:
                    _add_duplicate(cursor, self._aliases.canonical(own, value), value, holder, row)
                    transaction.buffer(conditional_write(WriteOp.CHECK, key, committed[key]))
                transaction.buffer(check)
        if not self.index.recovery:  # a rebuilt index stays in force, so it needs all claims
            cursor.is_finished = bool(cursor.oversized_key) or len(cursor.duplicates) == DUPLICATES_MAX
        return len(parsed)

    def _failure(self, cursor: Cursor) -> ThemisServerError | None:
        claims = self._claims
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


def _add_duplicate(cursor: Cursor, claim: bytes, value: Value, first: Holder, second: Holder) -> None:
    at = cursor.positions.get(claim.hex())
    if at is None and len(cursor.duplicates) < DUPLICATES_MAX:
        cursor.positions[claim.hex()] = len(cursor.duplicates)
        cursor.duplicates.append(Duplicate(value.shown, [first.key, second.key]))
    elif at is not None and len(keys := cursor.duplicates[at].keys) < DUPLICATES_MAX and second.key not in keys:
        keys.append(second.key)


class _CopyCursor(msgspec.Struct, rename={"after": "_key", "documents": "_id", "state": "_rev"}):
    """A cursor among copies, under names that no index can have as fields."""

    after: bytes | None
    documents: int
    state: bool | Load
    """Whether it is finished, or the load of an unfinished one."""


class CopyTarget:
    """The `Target` of a global index."""

    def __init__(self, shards: Shards, collection: Collection, index: IndexRecord) -> None:
        assert index.copy_state is not None
        self._shards = shards
        self.collection = collection
        self.index = index
        self.hidden = collection.copies_of(index)
        self.phase = BuildPhase[index.copy_state.name]

    async def can_begin(self) -> bool:
        """The shards get the local index of the copies while there are none, so it needs no backfill."""
        return (await build_progress(self._shards, self.hidden))[self.index.number] == 1

    def advanced(self, phase: BuildPhase, cursor: Cursor) -> IndexRecord:
        """Return the index in a phase."""
        return msgspec.structs.replace(self.index, copy_state=CopyState[phase.name])

    def decode(self, document: bytes) -> Cursor:
        """Return a stored cursor."""
        stored = msgspec.json.decode(document, type=_CopyCursor)
        load = stored.state if isinstance(stored.state, Load) else None
        return Cursor(stored.after, stored.documents, stored.state is True, load=load)

    def stored_form(self, cursor: Cursor) -> object:
        """Return a cursor without indexable attributes."""
        return _CopyCursor(cursor.after, cursor.documents, cursor.is_finished or cursor.load or False)

    def extraction(self, pages: Sequence[bytes]) -> Callable[[Workspace], Extracted]:
        """Return the task that derives copies."""
        return partial(extract_copies, self.index.index, self.collection.namespace, pages)

    async def complete_load(self, transaction: Transaction) -> None:
        """Give the copies their version vectors, by checking a document and rewriting a copy in each shard."""
        for uuid, _ in await self._first_rows(self.collection.id):
            transaction.buffer(Write(WriteOp.CHECK, self.collection.id, uuid, b""))
        for uuid, name, document in values.unpack_all(await self._first_rows(self.hidden.id)):
            if uuid != CURSOR_UUID:
                write = Write(WriteOp.PUT, self.hidden.id, uuid, document, emit_event=False, name=name)
                transaction.derived.append(DerivedWrite(write))

    async def _first_rows(self, collection: int) -> list[Pair]:
        wanted = [PageRequest(place, collection, None, 1, 1) for place in self._shards.routing.placements()]
        return [row for page, _ in await self._shards.pages(wanted, STRONG) for row in page.pairs]

    def trusts(self, load: Load) -> bool:
        """A copy depends on nothing but its document."""
        return True

    def source_of(self, entry: bytes) -> bytes:
        """Return the document of a copy."""
        return source_of(entry)

    async def fill(self, transaction: Transaction, rows: Sequence[Pair], cursor: Cursor) -> int:
        """A copy that exists is maintained by writers. Skipping it avoids conflicts over busy documents."""
        copy_of = CopyExtractor(self.index.index, self.collection.namespace).copy_of
        copies = [(copy, stored) for uuid, stored in rows if (copy := copy_of(uuid, values.document_of(stored)))]
        existing = await transaction.read([self.hidden.id.to_bytes(4) + copy.uuid for copy, _ in copies])
        for (copy, stored), found in zip(copies, existing, strict=True):
            if found is None:
                transaction.buffer(
                    conditional_write(WriteOp.CHECK, self.collection.id.to_bytes(4) + copy.source, stored)
                )
                write = put_copy(self.index, copy, values.name_of(stored), values.version_of(stored))
                transaction.derived.append(DerivedWrite(write))
        return len(rows)


def handle_of(collection: Collection) -> CollectionHandle:
    """Return a handle for a collection that its name may not resolve to."""
    return CollectionHandle(BACKGROUND, collection.prefix.text, Action.READ, collection)
