"""Copies the entities and points of read-only collections, one page at a time."""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from itertools import count
from typing import Final

from msgspec.structs import replace

from themis_server.backup.capture import point_chunks
from themis_server.conversion.records import ConversionRecords, conflict
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.bulk_loader import BulkLoader
from themis_server.gateway.context import BACKGROUND
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolve import Action, CollectionHandle
from themis_server.gateway.series.writer import MODEL as SERIES_MODEL
from themis_server.metadata.catalog import Collection
from themis_server.metadata.catalog_records import Namespace
from themis_server.storage import values

PAGE_ENTITIES: Final = 2000

OnProgress = Callable[[int, int, str], Awaitable[None]]
"""Gets the copied and the total entities, and the phase, after each load."""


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
        self._loads = count()
        self.completed: set[int] = set()
        """The ids of the copies that it has finished."""

    async def run(self, pairs: Sequence[tuple[Collection, Collection]], on_progress: OnProgress | None) -> int:
        """Copy each original into its copy, from the last checkpoint on; return how many entities they have."""
        namespace, records = self._namespace, self._records
        counts = [await count_entities(self._gateway, original) for original, _ in pairs]
        progress = replace(await records.progress(namespace.name), total=sum(counts), delay="")
        point_loads = 0
        for original, copy in pairs[progress.collections :]:
            async for uuids in self._copy(original, copy, progress.after):
                if uuids:
                    progress = replace(progress, copied=progress.copied + len(uuids), after=uuids[-1])
                await records.checkpoint(namespace, progress)  # also notices a cancellation
                point_loads += not uuids
                if on_progress is not None:
                    phase = "copying" if uuids else f"copying points, part {point_loads}"
                    await on_progress(progress.copied, progress.total, phase)
            progress = replace(progress, collections=progress.collections + 1, after=None)
        for (original, copy), expected in zip(pairs, counts, strict=True):
            if (found := await count_entities(self._gateway, copy)) != expected:
                raise conflict(f"{original.name} has {expected} entities, but its copy {found}; run verify-shards")
        return progress.total

    async def refill(self, original: Collection, copy: Collection) -> None:
        """Copy all of an original again."""
        async for _ in self._copy(original, copy, None):
            pass

    async def _copy(self, original: Collection, copy: Collection, after: bytes | None) -> AsyncIterator[list[bytes]]:
        """Copy the entities after a uuid, and then all points; after each load, yield the uuids of its entities."""
        while True:
            page = await self._gateway.scanner.page(handle_of(original), after, PAGE_ENTITIES)
            if page.entities:
                await self._load(copy, values.unpack_all(page.entities), ())
                yield [uuid for uuid, _ in page.entities]
            if (after := page.next_after) is None:
                break
        if original.record.model == SERIES_MODEL:
            # Compaction rewrites rows, so they need a snapshot, and have no cursor that would outlast it.
            async with self._gateway.snapshots.open() as snapshot:
                async for chunk in point_chunks(snapshot, original.id):
                    await self._load(copy, (), chunk.points)
                    yield []
        self.completed.add(copy.id)

    async def _load(
        self, copy: Collection, entities: Sequence[tuple[bytes, str, bytes]], points: Sequence[tuple[int, bytes, bytes]]
    ) -> None:
        revision = self._namespace.revision
        try:
            await self._loader.load(
                handle_of(copy, revision), f"conversion {revision} {next(self._loads)}", (), entities, points
            )
        except ValueError as error:
            raise conflict(f"{copy.name} cannot be copied: {error}") from None
        except ThemisServerError as error:
            if error.code == ErrorCode.BODY_TOO_LARGE:
                raise conflict(f"a row of {copy.name} exceeds limits.batch_bytes_max; raise that limit") from None
            raise
