"""Loads the chunks of restores into their staging collections.

The chunks of a large collection are collected in memory, and loaded together as sorted runs. The stored progress counts
only what is loaded. So after a restart, chunks are ignored until their sender has asked for the progress again.

Each batch first rewrites the progress, and fences the collection at that revision: an earlier attempt, on whichever
node, can then neither write nor record anything.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Final
from weakref import WeakValueDictionary

import msgspec
from msgspec.structs import replace

from themis_server.backup.chunk_source import NeedsCommands, entities_of
from themis_server.backup.chunks import content_bytes, decode_chunk
from themis_server.backup.definitions import CollectionDefinition
from themis_server.backup.edge_ends import chunk_with_own_ends
from themis_server.backup.errors import BackupError
from themis_server.backup.plan import Expectation
from themis_server.backup.publication import conflict
from themis_server.backup.restore_state import changed_meanwhile
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.loading import run_loader
from themis_server.gateway.loading.bulk_loader import BulkLoader
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.indexes.secondary.entries import Index
from themis_server.metadata.catalog.collection import SEQUENCES
from themis_server.metadata.stores.protocol import MetadataStore, Put
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger
from themis_server.timeseries.rows import SERIES_MODEL

IDLE_S: Final = 20.0
"""A batch that gets no chunk for this long is loaded as it is: before the job of the restore takes over."""
_log: Final = get_logger(__name__)


class Batching(msgspec.Struct, frozen=True):
    """What is needed to load a collection in batches. Stored."""

    chunks: int
    entities: int
    """Of the whole collection."""
    indexes: tuple[Index, ...]
    is_scattered: bool = False
    """Whether its chunks reach several nodes in turn, as behind a load balancer. Each is then a batch."""


class Progress(msgspec.Struct, frozen=True, omit_defaults=True):
    """The progress of one collection. Stored."""

    collection: int
    chunks: int
    batching: Batching | None = None
    former_namespace: str = ""
    """Set for edges whose namespace gets another name."""


decode_progress: Final = msgspec.json.Decoder(Progress).decode


@dataclass
class _Batch:
    after: Progress
    chunks: list[bytes] = field(default_factory=list)
    size_bytes: int = 0
    timer: asyncio.TimerHandle | None = None

    @property
    def end(self) -> int:
        return self.after.chunks + len(self.chunks)

    def is_due(self, batching: Batching) -> bool:
        entities = len(self.chunks) * batching.entities // batching.chunks
        size_bytes = self.size_bytes + entities * run_loader.ENTITY_BYTES
        return batching.is_scattered or self.end >= batching.chunks or size_bytes >= run_loader.BATCH_BYTES


class ChunkLoader:
    """Event loop only. A collection is identified by the key of its progress."""

    def __init__(
        self, gateway: Gateway, store: MetadataStore, handle: Callable[[int], Awaitable[CollectionHandle]]
    ) -> None:
        """`handle` resolves the id of a staging collection."""
        self._gateway = gateway
        self._store = store
        self._handle = handle
        self._commands = BulkLoader(gateway)
        self._runs = run_loader.RunLoader(gateway)
        self._batches: dict[str, _Batch] = {}
        self._turns: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()

    def batching(self, definition: CollectionDefinition, expected: Expectation) -> Batching | None:
        """Return how a collection is loaded in batches; None if each of its chunks goes into commands."""
        is_plain = definition.record.model != SERIES_MODEL and definition.name != SEQUENCES
        if not (is_plain and expected.chunks and self._runs.suits(expected.entities)):
            return None
        indexes = [one.index for one in definition.indexes.indexes if one.failure is None and not one.is_search]
        return Batching(expected.chunks, expected.entities, tuple(indexes))

    def next_chunk(self, key: str, progress: Progress) -> int:
        """Return the chunk that this node wants next. The last one is wanted until it is loaded."""
        batch = self._batches.get(key)
        if batch is None or batch.after != progress or progress.batching is None:
            return progress.chunks
        return max(progress.chunks, min(batch.end, progress.batching.chunks - 1))

    async def load(self, key: str, number: int, data: bytes) -> None:
        """Take the chunk with a number, counted from 0; raises `BackupError` or `ThemisServerError`."""
        try:
            progress, revision = await self._progress(key)
        except ThemisServerError:
            await asyncio.to_thread(decode_chunk, data)  # a malformed chunk takes precedence
            raise
        if progress.former_namespace:
            data = await asyncio.to_thread(chunk_with_own_ends, data, progress.former_namespace)
        if progress.batching is not None:
            # A batch may take longer than its sender waits, who then repeats the request.
            if error := await asyncio.shield(self._gateway.ingestion.spawn(self._take(key, number, data))):
                raise error
        elif number > progress.chunks:
            raise conflict(f"the next chunk of the collection is {progress.chunks}, not {number}")
        elif number == progress.chunks:
            await self._write(await self._handle(progress.collection), f"restore {number}", data)
            # A conflict means that another request has loaded the same chunk.
            await self._save(key, revision, replace(progress, chunks=number + 1))

    async def _take(self, key: str, number: int, data: bytes) -> BackupError | None:
        async with self._turns.setdefault(key, asyncio.Lock()):
            try:
                await self._add(key, number, data)
            except BackupError as error:
                self._forget(key)
                return error
            finally:
                self._restart_timer(key)
        return None

    async def _add(self, key: str, number: int, data: bytes) -> None:
        progress, revision = await self._progress(key)
        if (batching := progress.batching) is None:
            raise changed_meanwhile()
        if number >= batching.chunks:
            raise conflict(f"the collection has {batching.chunks} chunks, so there is no chunk {number}")
        if (batch := self._batches.get(key)) is None or batch.after != progress:
            self._forget(key)
            if number != progress.chunks:
                return
            batch = self._batches[key] = _Batch(progress)
        if number > batch.end:  # those in between went to other nodes, which have ignored them
            self._forget(key)
            await self._save(key, revision, replace(progress, batching=replace(batching, is_scattered=True)))
            return
        # A sender that asks other nodes for the progress would otherwise start over forever.
        has_started_over = number == progress.chunks < batch.end
        if number == batch.end:
            batch.chunks.append(data)
            batch.size_bytes += max(content_bytes(data), len(data))
        if has_started_over or batch.is_due(batching):
            await self._flush(key, revision, batch)

    async def _flush(self, key: str, revision: int, batch: _Batch) -> None:
        progress = batch.after
        assert progress.batching is not None
        handle = await self._handle(progress.collection)
        if (claim := await self._save(key, revision, progress)) is None:
            raise changed_meanwhile()
        await self._gateway.transaction_service.fence(handle.collection, claim)
        try:
            await self._load_batch(replace(handle, catalog_revision=claim), batch.chunks, progress.batching.indexes)
        except ThemisServerError as error:
            raise changed_meanwhile() if error.code == ErrorCode.SCHEMA_CHANGED else error from None
        if await self._save(key, claim, replace(progress, chunks=batch.end)) is None:
            raise changed_meanwhile()
        self._forget(key)

    async def _load_batch(self, handle: CollectionHandle, chunks: Sequence[bytes], indexes: Sequence[Index]) -> None:
        key = f"restore at {handle.catalog_revision}"
        try:
            await self._runs.load(handle, key, partial(entities_of, chunks), sum(map(content_bytes, chunks)), indexes)
        except NeedsCommands as increment:
            if increment.position:
                await self._load_batch(handle, chunks[: increment.position], indexes)
            for position in range(increment.position, len(chunks)):
                await self._write(handle, f"{key} {position}", chunks[position])

    async def _write(self, handle: CollectionHandle, key: str, data: bytes) -> None:
        chunk = await asyncio.to_thread(decode_chunk, data)
        try:
            await self._commands.load(handle, key, chunk.deleted, chunk.entities, chunk.points)
        except ValueError as error:
            raise BackupError(f"not a chunk of a backup: {error}") from None

    def _restart_timer(self, key: str) -> None:
        if (batch := self._batches.get(key)) is not None:
            if batch.timer is not None:
                batch.timer.cancel()
            spawn = self._gateway.ingestion.spawn
            batch.timer = asyncio.get_running_loop().call_later(IDLE_S, lambda: spawn(self._flush_idle(key, batch)))

    async def _flush_idle(self, key: str, batch: _Batch) -> None:
        async with self._turns.setdefault(key, asyncio.Lock()):
            if self._batches.get(key) is not batch:
                return
            try:
                progress, revision = await self._progress(key)
                if progress == batch.after:
                    await self._flush(key, revision, batch)
            except (ThemisServerError, BackupError) as error:  # whoever resumes the restore sends the chunks again
                _log.info("restore.batch_dropped", chunks=len(batch.chunks), why=describe_error(error))
            finally:
                self._forget(key)

    def _forget(self, key: str) -> None:
        if (batch := self._batches.pop(key, None)) is not None and batch.timer is not None:
            batch.timer.cancel()

    async def _progress(self, key: str) -> tuple[Progress, int]:
        if (value := await self._store.get(key)) is None:
            *_, restore_id, position = key.split("/")
            raise conflict(f"restore {restore_id} is not loading a collection {position}; begin the restore again")
        return decode_progress(value.data), value.revision

    async def _save(self, key: str, revision: int, progress: Progress) -> int | None:
        return await self._store.transaction({key: revision}, [Put(key, msgspec.json.encode(progress))])
