"""Moves the claims or copies of an index through the phases of a build; see docs/internals/index-builds.md.

Gateways learn of a phase at different times. If one created entries while another did not know the index yet, the
second could delete a document and leave its entry behind. So writers first only delete entries, and each phase is
fenced before its first step.

The phase is in the catalog, and every transaction of a build compares and swaps its cursor. So any node can continue a
build, and two that run it at once do no harm.

Source: Rae et al., "Online, Asynchronous Schema Change in F1", 2013.
"""

from __future__ import annotations

import asyncio
from bisect import bisect_left, bisect_right
from collections.abc import Awaitable, Callable, Sequence
from functools import partial
from itertools import accumulate
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.unique.claims import conditional_write
from themis_server.indexes.secondary.routes import CURSOR_UUID
from themis_server.maintenance.routed_indexes.changes import UNKNOWN, ChangeFilter, changes_since, take_baseline
from themis_server.maintenance.routed_indexes.cursor import Cursor, Load, Pass
from themis_server.maintenance.routed_indexes.load_tasks import EVERYTHING, Gap
from themis_server.maintenance.routed_indexes.loader import EntryLoader
from themis_server.maintenance.routed_indexes.range_scan import Pace, RangeScan
from themis_server.maintenance.routed_indexes.targets import BuildPhase, ClaimTarget, CopyTarget, Target, handle_of
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.storage import values
from themis_server.storage.pages import Pair
from themis_server.storage.placement import placement_key

STEP_DOCUMENTS: Final = 250
_STEP_BYTES: Final = 4 << 20
"""Of one transaction."""
SCANNED_ROWS: Final = 50_000
"""How many rows a step after a load examines."""
_SELECTED_ROWS: Final = 10_000
_POLL_S: Final = 0.1


class RoutedIndexBuild:
    """One node's work on the claims or the copies of an index. It keeps nothing that another could not recompute."""

    def __init__(
        self, gateway: Gateway, collection_id: int, hidden_id: int, catalog_lock: asyncio.Lock, pace: Pace
    ) -> None:
        """Builds share `catalog_lock`, because the indexes of a collection share one record. Event loop only."""
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._service = gateway.transaction_service
        self._loader = EntryLoader(gateway)
        self._collection_id = collection_id
        self._hidden_id = hidden_id
        self._catalog_lock = catalog_lock
        self._pace = pace
        self._fenced: BuildPhase | None = None
        self._changed: ChangeFilter | None = None
        """The documents that have changed between the start of the load and that fence; None: any may have."""
        self._stored: bytes | None = None
        """The JSON of the cursor, as this step has last read or written it."""

    async def step(self) -> Sequence[int]:
        """Take one step, if any is left. Return the collection ids to remove, if the index has failed.

        Raises:
            ThemisServerError: the step can be repeated.
        """
        target = self._target()
        if target is None or (advanced := await self._advance(target, self._catalog.revision)) is None:
            return ()
        async with self._catalog_lock:
            await indexes.advance(self._catalog, target.collection, target.index, advanced)
        return target.index.hidden_ids if advanced.failure is not None and self._target() is None else ()

    async def finish_phase(self, index: IndexRecord) -> IndexRecord:
        """Take the steps of a phase that the caller has fenced; return the index in the next, for it to store."""
        while (target := self._target()) is not None and target.index == index:
            if (advanced := await self._advance(target, None)) is not None:
                return advanced
            await self._pace()
        raise ThemisServerError(ErrorCode.METADATA_CONFLICT, f"the index {index.name} has changed", retry_after_s=0)

    async def _advance(self, target: Target, fence_revision: int | None) -> IndexRecord | None:
        """Take one step; return the index in its next phase if that has finished this one."""
        if target.phase == BuildPhase.READY:
            return None
        if target.phase == BuildPhase.DELETE_ONLY and not await target.can_begin():
            await asyncio.sleep(_POLL_S)
            return None
        self._stored = await _read_cursor(self._gateway, target)
        if self._fenced != target.phase:
            await self._fence(target, fence_revision)
        if (following := await self._work(target)) is None:
            return None
        return target.advanced(following, self._cursor(target) if following == BuildPhase.READY else Cursor())

    def _target(self) -> Target | None:
        if (collection := self._catalog.by_id.get(self._collection_id)) is not None:
            for index in (*collection.unique, *collection.global_indexes):
                if self._hidden_id in index.hidden_ids:
                    return _target_of(self._gateway, collection, index, self._hidden_id)
        return None

    def _cursor(self, target: Target) -> Cursor:
        return Cursor() if self._stored is None else target.decode(self._stored)

    async def _fence(self, target: Target, revision: int | None) -> None:
        if revision is not None:
            await self._service.fence(target.collection, revision)
        if target.phase > BuildPhase.LOADING and (load := self._cursor(target).load) is not None:
            shards, snapshots = self._service.shards, self._gateway.snapshots
            self._changed = await changes_since(load.baseline, shards, snapshots, target.collection.id, self._pace)
        self._fenced = target.phase

    async def _work(self, target: Target) -> BuildPhase | None:
        """Return the next phase, if this one is finished."""
        if target.phase == BuildPhase.DELETE_ONLY:
            return BuildPhase.LOADING if await self._loader.suits(target) else BuildPhase.BACKFILL
        work = {BuildPhase.LOADING: self._load, BuildPhase.PURGING: self._purge, BuildPhase.BACKFILL: self._backfill}[
            target.phase
        ]
        # A node whose catalog lags may find the cursor of a later phase.
        return BuildPhase(target.phase + 1) if self._cursor(target).is_finished or await work(target) else None

    async def _load(self, target: Target) -> bool:
        if (load := self._cursor(target).load) is None:
            load = Load(await take_baseline(self._service.shards, target.collection.id), [0] * len(target.index.fields))
            await self._commit(target, partial(_store_load, target, load))
        if not load.scan.is_finished:
            await self._loader.load_batch(target, load, self._pace)
            await self._commit(target, partial(_store_load, target, load))
        if load.scan.is_finished:
            await self._loader.seal(target)
        return load.scan.is_finished

    async def _purge(self, target: Target) -> bool:
        """Delete the entries of the documents that have changed while writers ignored the index."""
        if (stored := self._cursor(target).load) is None:  # it was lost with its shard
            self._changed = None
        load = stored or Load(UNKNOWN, [0] * len(target.index.fields), Pass(is_finished=True))
        changed = self._changed
        if load.purge.is_finished:
            return True

        def is_stale(row: Pair) -> bool:
            return row[0] != CURSOR_UUID and (changed is None or target.source_of(row[1]) in changed)

        async def delete(uuids: Sequence[bytes], transaction: Transaction, cursor: Cursor) -> None:
            cursor.load = load
            for uuid in uuids:
                transaction.buffer(Write(WriteOp.DELETE, target.hidden.id, uuid, b"", emit_event=False))

        if changed is None:
            load.gaps = [EVERYTHING]
        sizes, passed = await self._select(target.hidden, load.purge, is_stale if changed is None or changed else None)
        stale = list(sizes)
        for start in range(0, len(stale), STEP_DOCUMENTS):
            await self._commit(target, partial(delete, stale[start : start + STEP_DOCUMENTS]))
            await self._pace()
        load.purge = passed
        await self._commit(target, partial(delete, ()))
        return passed.is_finished

    async def _backfill(self, target: Target) -> bool:
        """Create entries by transactions: those of all documents, or of those that a load may have missed."""
        cursor, changed = self._cursor(target), self._changed
        if (load := cursor.load) is None or changed is None or not target.trusts(load):
            return (await self._commit(target, partial(self._fill_page, target))).is_finished

        def is_missed(row: Pair) -> bool:
            return row[0] in changed or (bool(load.gaps) and _is_in(load.gaps, row[0]))

        sizes, passed = await self._select(target.collection, cursor, is_missed if changed or load.gaps else None)
        fill = partial(_fill_selected, target, list(sizes), sizes, passed)
        while not (cursor := await self._commit(target, fill)).is_finished and cursor.after != passed.after:
            await self._pace()
        return cursor.is_finished

    async def _fill_page(self, target: Target, transaction: Transaction, cursor: Cursor) -> None:
        page = await self._gateway.scanner.page(handle_of(target.collection), cursor.after, STEP_DOCUMENTS)
        rows = page.entities[: _fitting([len(stored) for _, stored in page.entities])]
        if count := await target.fill(transaction, rows, cursor):
            cursor.after, cursor.documents = rows[count - 1][0], cursor.documents + count
        cursor.is_finished |= page.next_after is None and count == len(page.entities)

    async def _select(
        self, collection: Collection, start: Pass, is_wanted: Callable[[Pair], bool] | None
    ) -> tuple[dict[bytes, int], Pass]:
        """Continue a pass; return the sizes of the wanted rows in uuid order, and its new state. None wants no row."""
        if is_wanted is None:
            return {}, Pass(None, start.documents, is_finished=True)
        scan, sizes = RangeScan(self._service.shards, collection.id, start.after, self._pace), dict[bytes, int]()
        while not scan.is_finished and scan.rows_read < SCANNED_ROWS and len(sizes) < _SELECTED_ROWS:
            sizes.update(sorted([(uuid, len(stored)) for uuid, stored in filter(is_wanted, await scan.read())]))
        return sizes, Pass(scan.after, start.documents + scan.rows_read, scan.is_finished)

    async def _commit(self, target: Target, body: Callable[[Transaction, Cursor], Awaitable[None]]) -> Cursor:
        """Commit what `body` buffers together with its changes to the cursor, unless another node has moved that."""
        key = target.hidden.id.to_bytes(4) + CURSOR_UUID

        async def attempt(transaction: Transaction) -> bytes:
            transaction.catalog_revision = self._catalog.revision  # passes the seal of a load
            (stored,) = await transaction.read([key])
            if (stored and values.document_of(stored)) != self._stored:
                detail = f"another node is building the index {target.index.name} too"
                raise ThemisServerError(ErrorCode.METADATA_CONFLICT, detail, retry_after_s=0)
            await body(transaction, cursor := self._cursor(target))
            if cursor.is_finished:
                cursor.load = None
            transaction.buffer(write := conditional_write(WriteOp.PUT, key, stored, target.stored_form(cursor)))
            return write.document

        self._stored = await self._service.run_background(placement_key(target.hidden.id, CURSOR_UUID), attempt)
        return self._cursor(target)


async def progress(gateway: Gateway, collection: Collection, index: IndexRecord) -> float:
    """Return the built fraction of an index's claims and copies: 1 only if they are ready."""
    fractions = [float(index.failure is None)]
    for hidden_id in index.hidden_ids:
        target = _target_of(gateway, collection, index, hidden_id)
        if target.phase == BuildPhase.READY:
            continue
        if target.phase == BuildPhase.DELETE_ONLY or (stored := await _read_cursor(gateway, target)) is None:
            return 0.0
        counts, _ = await gateway.scanner.count(handle_of(collection))
        fractions.append(target.decode(stored).progress(sum(counts.values())))
    return min(fractions)


def _target_of(gateway: Gateway, collection: Collection, index: IndexRecord, hidden_id: int) -> Target:
    parts = gateway.transaction_service.shards, collection, index
    return ClaimTarget(gateway.catalog_sync.catalog, *parts) if hidden_id == index.claims else CopyTarget(*parts)


async def _read_cursor(gateway: Gateway, target: Target) -> bytes | None:
    # The cursor has the last uuid, and a page needs no transaction.
    page = await gateway.scanner.page(handle_of(target.hidden), CURSOR_UUID[:-1] + b"\xfe", 1)
    return values.document_of(page.entities[0][1]) if page.entities else None


async def _store_load(target: Target, load: Load, transaction: Transaction, cursor: Cursor) -> None:
    cursor.load = load
    if load.scan.is_finished:
        await target.complete_load(transaction)


async def _fill_selected(
    target: Target, uuids: list[bytes], sizes: dict[bytes, int], passed: Pass, transaction: Transaction, cursor: Cursor
) -> None:
    """Buffer the entries of the next of some documents. After the last, the cursor is as far as `passed`."""
    start = bisect_right(uuids, cursor.after or b"")
    wanted = uuids[start : start + _fitting([sizes[uuid] for uuid in uuids[start : start + STEP_DOCUMENTS]])]
    found = await transaction.read([target.collection.id.to_bytes(4) + uuid for uuid in wanted])
    rows = [(uuid, stored) for uuid, stored in zip(wanted, found, strict=True) if stored is not None]
    if (count := await target.fill(transaction, rows, cursor)) < len(rows):
        cursor.after = rows[count - 1][0]
    elif start + len(wanted) < len(uuids):
        cursor.after = wanted[-1]
    else:
        cursor.after, cursor.documents = passed.after, passed.documents
        cursor.is_finished |= passed.is_finished


def _fitting(sizes: Sequence[int]) -> int:
    """Return how many of some documents a transaction takes."""
    return min(bisect_left(list(accumulate(sizes)), _STEP_BYTES) + 1, len(sizes))


def _is_in(gaps: Sequence[Gap], uuid: bytes) -> bool:
    at = bisect_right(gaps, (uuid, EVERYTHING[1]))
    return at > 0 and uuid <= gaps[at - 1][1]
