"""Loads entities as sorted runs into a collection that no client uses yet: no validation, quota, constraint or event.

A shard gets commands instead if its share is small, or if it rejects the run: it is part of a move, or has a key of it.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from functools import partial
from typing import Final, TypeVar

from themis_server._generated.placement import TokenTable
from themis_server.errors import ThemisServerError
from themis_server.gateway.documents.validation import revision_of
from themis_server.gateway.facade import Gateway
from themis_server.gateway.loading.bulk_loader import BulkLoader
from themis_server.gateway.loading.entity_runs import Entity, ShardRun, Source, write_runs
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.indexes.secondary.entries import Index
from themis_server.metadata.topology.shard_map import ShardMap
from themis_server.observability.log import get_logger
from themis_server.shard.ingestion.stager import file_errors
from themis_server.statemachine.commands.command import SetIndexes
from themis_server.statemachine.commands.ingestion import NewEntities, OpenIngest
from themis_server.statemachine.contents.indexes import PROVISIONAL
from themis_server.storage import values
from themis_server.storage.runs.files import temporary_name
from themis_server.storage.runs.pages import decode_page
from themis_server.storage.runs.workspace import Workspace

BATCH_BYTES: Final = 64 << 20
"""What a caller should collect for one load. A worker needs about twice as much memory."""
ENTITY_BYTES: Final = 200
"""What an entity takes in that memory, beside its document."""
COLLECTION_ENTITIES_MIN: Final = 2000
RUN_BYTES_MIN: Final = 64 << 10
"""For less than these, files cost more than commands."""
_ROW_BYTES_MAX: Final = 2 << 20
"""A larger row might not fit into a message between nodes, which `BulkLoader` reports."""
_SHARDS_AT_ONCE: Final = 8
_log: Final = get_logger(__name__).limited()

T = TypeVar("T")


class RunLoader:
    """Loads entities into the shards of a new collection as sorted runs. Event loop only."""

    def __init__(self, gateway: Gateway, *, ingests_small_runs: bool = False) -> None:
        self._ingests_small_runs = ingests_small_runs
        self._gateway = gateway
        self._ingestion = gateway.ingestion
        self._commands = BulkLoader(gateway)
        self._slots = asyncio.Semaphore(_SHARDS_AT_ONCE)

    def suits(self, entities: int) -> bool:
        """Whether a collection of this size should be loaded as runs."""
        return entities >= COLLECTION_ENTITIES_MIN

    async def load(
        self, handle: CollectionHandle, key: str, source: Source, size_bytes: int, indexes: Sequence[Index] = ()
    ) -> None:
        """Put the entities of a source, which has about `size_bytes`.

        Args:
            handle: the collection. Only a write fence above its catalog revision stops the late effects of a failure.
            key: as for `BulkLoader.load`.
            source: the entities.
            size_bytes: their approximate size.
            indexes: those that the collection will be given after the load, whose entries are then already there.

        Raises:
            ThemisServerError: some entities may be missing; repeat the call.
            Exception: what the source raises; nothing was written.
        """
        self._ingestion.require_room()
        shard_map, prefix = self._gateway.routing.topology.shard_map, f"{temporary_name()}-"
        collection = handle.collection
        provisional = SetIndexes(collection.id, PROVISIONAL, collection.namespace, tuple(indexes)) if indexes else None

        async def load_shard(run: ShardRun) -> None:
            async with self._slots:
                if not await self._ingest(handle, shard_map, prefix + run.shard_id, run, provisional):
                    await self._write(handle, f"{key} {run.info.digest.hex()}", prefix + run.shard_id)

        with file_errors():
            try:
                task = partial(write_runs, source, collection.id, shard_map.table, prefix)
                runs = await self._ingestion.tasks.run(task, size_bytes=size_bytes)
                for error in await asyncio.gather(*map(load_shard, runs), return_exceptions=True):
                    if error is not None:
                        raise error
            finally:
                await asyncio.to_thread(self._remove, [prefix + shard_id for shard_id in shard_map.groups])

    async def try_runs(
        self,
        handle: CollectionHandle,
        produce: Callable[[TokenTable, str, Workspace], list[tuple[ShardRun, T]]],
        size_bytes: int,
    ) -> list[T]:
        """Like `load`, for a caller that writes the rest itself, which also stops the late effects of a failure.

        `produce` writes runs as `write_runs` does, each with a label. Returns those of the runs that were ingested.
        """
        self._ingestion.require_room()
        shard_map, prefix = self._gateway.routing.topology.shard_map, f"{temporary_name()}-"

        async def ingest(run: ShardRun) -> bool:
            async with self._slots:
                try:
                    return await self._ingest(handle, shard_map, prefix + run.shard_id, run, self._indexes_of(handle))
                except ThemisServerError as error:
                    _log.warning("ingestion.abandoned", shard=run.shard_id, code=error.code)
                    return False

        with file_errors():
            try:
                runs = await self._ingestion.tasks.run(partial(produce, shard_map.table, prefix), size_bytes=size_bytes)
                outcomes = await asyncio.gather(*[ingest(run) for run, _ in runs])
            finally:
                await asyncio.to_thread(self._remove, [prefix + shard_id for shard_id in shard_map.groups])
        return [label for (_, label), is_ingested in zip(runs, outcomes, strict=True) if is_ingested]

    def _indexes_of(self, handle: CollectionHandle) -> SetIndexes | None:
        """Return what the shard's own builder would set. If that came after a first run, it would reject the next."""
        catalog, number = self._gateway.catalog_sync.catalog, handle.collection.id
        if (stored := catalog.indexes.get(number)) is None or (collection := catalog.by_id.get(number)) is None:
            return None
        return SetIndexes(number, stored.revision, collection.namespace, collection.indexes)

    async def _ingest(
        self, handle: CollectionHandle, shard_map: ShardMap, name: str, run: ShardRun, indexes: SetIndexes | None
    ) -> bool:
        if (run.size_bytes < RUN_BYTES_MIN and not self._ingests_small_runs) or run.largest_bytes > _ROW_BYTES_MAX:
            return False
        collection, group = handle.collection, shard_map.groups[run.shard_id]
        purpose = NewEntities(
            run.size_bytes, shard_map.ranges_since[group], handle.catalog_revision, revision_of(collection)
        )
        return await self._ingestion.ingest(group, name, OpenIngest(collection.id, run.info, purpose), indexes)

    async def _write(self, handle: CollectionHandle, key: str, name: str) -> None:
        position: int | None = 0
        while position is not None:
            entities, position = await asyncio.to_thread(self._read, name, position)
            await self._commands.load(handle, f"{key} {position}", (), entities, ())

    def _read(self, name: str, position: int) -> tuple[list[Entity], int | None]:
        pages, following = self._ingestion.runs.read_pages(name, position)
        rows = [(key[-16:], stored) for page in pages for key, stored in decode_page(page) if stored is not None]
        return values.unpack_all(rows), following

    def _remove(self, names: Sequence[str]) -> None:
        for name in names:
            self._ingestion.runs.remove(name)
