"""Copies the entities and points of read-only collections: large ones as sorted runs, the rest by commands."""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from itertools import count
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.backup.capture import point_chunks
from themis_server.conversion.records import ConversionRecords, conflict
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.loading import run_loader
from themis_server.gateway.loading.bulk_loader import BulkLoader
from themis_server.gateway.loading.entity_runs import from_pages
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import Namespace
from themis_server.storage import values
from themis_server.timeseries.rows import SERIES_MODEL

PAGE_ENTITIES: Final = 2000

OnProgress = Callable[[int, int, str], Awaitable[None]]
"""Gets the copied and the total entities, and the phase, after each page."""
_Steps = AsyncIterator[tuple[int, bytes | None]]
"""After each page: how many more entities the copy has, and the uuid up to which it has all."""


def handle_of(collection: Collection, revision: int = 0) -> CollectionHandle:
    """Return a handle for a collection that its name may not resolve to."""
    return CollectionHandle(BACKGROUND, collection.prefix.text, Action.READ, collection, revision)


async def count_entities(gateway: Gateway, collection: Collection) -> int:
    """Count the entities of an original or a copy."""
    return sum((await gateway.scanner.count(handle_of(collection)))[0].values())


class Copier:
    """One attempt at the copy. It writes under the revision of the namespace's record, which the next one fences."""

    def __init__(self, gateway: Gateway, records: ConversionRecords, namespace: Namespace) -> None:
        self._gateway = gateway
        self._records = records
        self._namespace = namespace
        self._loader = BulkLoader(gateway)
        self._runs = run_loader.RunLoader(gateway)
        self._loads = count()
        self.completed: set[int] = set()
        """The ids of the copies that it has finished."""

    async def run(self, pairs: Sequence[tuple[Collection, Collection]], on_progress: OnProgress | None) -> int:
        """Copy each original into its copy, from the last checkpoint on; return how many entities they have."""
        namespace, records = self._namespace, self._records
        counts = [await count_entities(self._gateway, original) for original, _ in pairs]
        progress = replace(await records.progress(namespace.name), total=sum(counts))
        point_loads = count(1)

        async def report(phase: str) -> None:
            await records.checkpoint(namespace, progress)  # also notices a cancellation
            if on_progress is not None:
                await on_progress(progress.copied, progress.total, phase)

        for (original, copy), entities in list(zip(pairs, counts, strict=True))[progress.collections :]:
            copier = self._copy_as_runs if self._runs.suits(entities) else self._copy_by_commands
            async for copied, after in copier(original, copy, progress.after):
                progress = replace(progress, copied=progress.copied + copied, after=after)
                await report("copying")
            async for _ in self._copy_points(original, copy):
                await report(f"copying points, part {next(point_loads)}")
            progress = replace(progress, collections=progress.collections + 1, after=None)
        for (original, copy), expected in zip(pairs, counts, strict=True):
            if (found := await count_entities(self._gateway, copy)) != expected:
                raise conflict(f"{original.name} has {expected} entities, but its copy {found}; run verify-shards")
        return progress.total

    async def refill(self, original: Collection, copy: Collection) -> None:
        """Copy all of an original again."""
        async for _ in self._copy_by_commands(original, copy, None):
            pass
        async for _ in self._copy_points(original, copy):
            pass

    async def _pages(self, original: Collection, after: bytes | None) -> AsyncIterator[list[tuple[bytes, bytes]]]:
        while True:
            page = await self._gateway.scanner.page(handle_of(original), after, PAGE_ENTITIES)
            if page.entities:
                yield page.entities
            if (after := page.next_after) is None:
                return

    async def _copy_by_commands(self, original: Collection, copy: Collection, after: bytes | None) -> _Steps:
        async for page in self._pages(original, after):
            with self._loading(copy) as (handle, key):
                await self._loader.load(handle, key, (), values.unpack_all(page), ())
            yield len(page), page[-1][0]

    async def _copy_as_runs(self, original: Collection, copy: Collection, after: bytes | None) -> _Steps:
        pages, is_done = self._pages(original, after), False
        while not is_done:
            batch, entities, last = list[bytes](), 0, after
            async for page in pages:
                batch.append(msgspec.msgpack.encode(page))
                entities, last = entities + len(page), page[-1][0]
                if sum(map(len, batch)) + entities * run_loader.ENTITY_BYTES >= run_loader.BATCH_BYTES:
                    break
                yield 0, after
            else:
                is_done = True
            with self._loading(copy) as (handle, key):
                await self._runs.load(handle, key, partial(from_pages, batch), sum(map(len, batch)), original.indexes)
            yield entities, (after := last)

    async def _copy_points(self, original: Collection, copy: Collection) -> AsyncIterator[None]:
        """Complete a copy that has all its entities; yield after each load."""
        if original.record.model == SERIES_MODEL:
            # Compaction rewrites rows, so they need a snapshot, and have no cursor that would outlast it.
            async with self._gateway.snapshots.open([original.id]) as snapshot:
                async for chunk in point_chunks(snapshot, original.id):
                    with self._loading(copy) as (handle, key):
                        await self._loader.load(handle, key, (), (), chunk.points)
                    yield
        self.completed.add(copy.id)

    @contextmanager
    def _loading(self, copy: Collection) -> Iterator[tuple[CollectionHandle, str]]:
        """Yield the handle and the key for one load, and translate its permanent errors."""
        revision = self._namespace.revision
        try:
            yield handle_of(copy, revision), f"conversion {revision} {next(self._loads)}"
        except ValueError as error:
            raise conflict(f"{copy.name} cannot be copied: {error}") from None
        except ThemisServerError as error:
            if error.code == ErrorCode.BODY_TOO_LARGE:
                raise conflict(f"a row of {copy.name} exceeds limits.batch_bytes_max; raise that limit") from None
            raise
