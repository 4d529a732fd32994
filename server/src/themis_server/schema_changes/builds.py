"""Builds the staged indexes of a schema change.

The usual builder fills their claims and copies, but all go through its phases together. A phase then costs one round
of write fences and one catalog transaction, however many indexes there are.
"""

from __future__ import annotations

import asyncio

from msgspec.structs import replace

from themis_server.gateway.facade import Gateway
from themis_server.maintenance.routed_indexes.builder import RoutedIndexBuild
from themis_server.maintenance.routed_indexes.range_scan import Pace
from themis_server.metadata.catalog.catalog import begin_removal
from themis_server.metadata.catalog.records import IndexRecord, Uniqueness
from themis_server.metadata.catalog.schema_changes import ConstraintViolation, SchemaChange, StagedCollection
from themis_server.metadata.ddl import indexes
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.schema_changes.concurrency import map_concurrently
from themis_server.schema_changes.records import ChangeRecords, put_indexes
from themis_server.schema_changes.validation import KEYS_MAX
from themis_server.shard.consistency.read_guard import STRONG


class IndexBuilds:
    """The builds of one change, whose sealed collections are fenced. Event loop only.

    The methods raise `ThemisServerError`, and can be repeated.
    """

    def __init__(self, gateway: Gateway, records: ChangeRecords, change: SchemaChange, pace: Pace) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._records = records
        self._change = change
        self._pace = pace

    def _wanted(self, collection: StagedCollection) -> list[IndexRecord]:
        stored = indexes.record_of(self._catalog, collection.id).indexes
        return [index for index in stored if index.number not in collection.dropped_indexes]

    def _staged(self) -> list[tuple[StagedCollection, IndexRecord]]:
        collections = self._change.record.collections
        return [(one, index) for one in collections for index in self._wanted(one) if index.is_staged]

    def violations(self) -> list[ConstraintViolation]:
        """Return the unique indexes that have failed."""
        found = []
        for collection, index in self._staged():
            if (failure := index.failure) is not None:
                keys = list(dict.fromkeys([key for duplicate in failure.duplicates for key in duplicate.keys]))
                detail = failure.detail.partition("; ")[0].partition("cannot be built: ")[2] or failure.detail
                count, shown = len(keys) or 1, tuple(keys[:KEYS_MAX])
                found.append(ConstraintViolation(collection.name, "index", index.name, detail, count, shown))
        return found

    async def advance(self) -> bool:
        """Take all unfinished claims and copies to their next phase; return whether there were any."""
        unbuilt = [(one.id, index) for one, index in self._staged() if index.failure is None and not index.is_built]
        if not unbuilt:
            return False
        ids = sorted({number for number, _ in unbuilt})
        writable = [number for number in ids if number not in self._catalog.schema_changes.sealed]
        await self._gateway.transaction_service.fence_all(writable, self._catalog.changed_at)
        results = await map_concurrently(self._finish_stage, unbuilt)
        advanced = {(number, index.number): index for (number, _), index in zip(unbuilt, results, strict=True)}
        compares, operations = dict[str, int](), list[Put | Delete]()
        for number in ids:
            stored = indexes.record_of(self._catalog, number)
            following = [advanced.get((number, index.number), index) for index in stored.indexes]
            compares |= self._records.unchanged_indexes(number)
            operations.append(put_indexes(number, replace(stored, indexes=tuple(following))))
        for number, index in unbuilt:
            if advanced[number, index.number].failure is not None:
                operations += map(begin_removal, index.hidden_ids)
        if not all([index in indexes.record_of(self._catalog, number).indexes for number, index in unbuilt]):
            return True  # another node has advanced them
        await self._records.commit(self._change, None, compares, operations)
        return True

    async def _finish_stage(self, unbuilt: tuple[int, IndexRecord]) -> IndexRecord:
        number, index = unbuilt
        hidden_id = index.copies if index.uniqueness in (None, Uniqueness.HOLDS) else index.claims
        return await RoutedIndexBuild(self._gateway, number, hidden_id, asyncio.Lock(), self._pace).finish_phase(index)

    async def local_progress(self) -> tuple[int, int, bool]:
        """Return how many local entries the shards have built, how many there are to be, and whether that is all."""
        wanted = {
            one.id: [index.number for index in self._wanted(one) if index.failure is None and not index.is_search]
            for one in self._change.record.collections
        }
        if not (ids := [number for number, numbers in wanted.items() if numbers]):
            return 0, 0, True
        shards, parts = self._gateway.transaction_service.shards, list[tuple[int, float]]()
        for _, counted in shards.responses(await shards.count(ids, STRONG, with_indexes=True)):
            for number, documents, built in zip(ids, counted.counts, counted.built or [{}] * len(ids), strict=True):
                parts += [(documents, built.get(index, 0.0)) for index in wanted[number]]
        done = int(sum([documents * part for documents, part in parts]))
        return done, sum([documents for documents, _ in parts]), all([part == 1 for _, part in parts])
