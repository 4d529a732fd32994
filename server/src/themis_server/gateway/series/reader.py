"""Opens the series that match some tags for reading, and starts over if their collection is replaced."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from typing import Final, TypeVar

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.routing.rerouting import repeat_after_moves
from themis_server.gateway.series.field_cache import FieldCache
from themis_server.gateway.series.selection import SeriesSelector, Tags
from themis_server.gateway.series.source import PointSource
from themis_server.gateway.series.workload import Workload
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Collection
from themis_server.timeseries.memory import MemoryExceeded
from themis_server.timeseries.points import Series
from themis_server.timeseries.rows import SERIES_MODEL
from themis_server.timeseries.times import TIME_MAX, TIME_MIN

T = TypeVar("T")

_MIB: Final = 1 << 20
_QUERY_SETTING: Final = "query.memory_bytes_max (in AQL, memory_limit)"
_NODE_SETTING: Final = "query.memory_total_bytes_max, of which one query gets half"
_SAMPLE_COMPRESSION: Final = 4
"""Raw points count with the least that they take in a response, and remote read compresses its samples."""


class PointReader:
    """Reads points. Runs on the event loop."""

    def __init__(
        self, gateway: Gateway, shards: Shards, memory_bytes_max: int = 256 * _MIB, node_bytes_max: int = 0
    ) -> None:
        """`memory_bytes_max` is the default limit of a query, and `node_bytes_max` that of all queries together."""
        self._gateway = gateway
        self._shards = shards
        self._selector = SeriesSelector(gateway, shards)
        self._field_cache = FieldCache()
        self.memory_bytes_max = memory_bytes_max
        self._large_bytes_max = node_bytes_max // 2
        self._large_read = asyncio.Lock()

    async def read(
        self,
        request: RequestContext,
        namespace: str,
        collection: str,
        tags: Tags,
        start: int = TIME_MIN,
        end: int = TIME_MAX,
    ) -> tuple[list[Series], Provenance]:
        """Return the points with start <= time < end (nanoseconds) of the matching series; raises as `run`."""

        async def collect(source: PointSource) -> list[Series]:
            series = source.series if start < end else ()
            return (await source.collect(series, (start, end), (), _SAMPLE_COMPRESSION * source.memory_bytes_max))[0]

        return await self.run(request, QualifiedName(namespace, collection), tags, collect)

    async def run_on(
        self,
        handle: CollectionHandle,
        series: Mapping[bytes, Mapping[str, str]],
        read: Callable[[PointSource], Awaitable[T]],
        *,
        may_grow: bool = False,
    ) -> T:
        """Like `run`, for series that are given by their uuids and tags, and need not exist."""
        provenance, consistency = Provenance(self._shards.routing.me), handle.context.consistency
        uuids, tags, limit = list(series), list(series.values()), self.memory_bytes_max
        source = PointSource(
            self._shards, self._field_cache, handle.collection, consistency, provenance, uuids, tags, False, limit
        )
        return await self._read(source, read, may_grow=may_grow)

    async def run(
        self,
        request: RequestContext,
        name: QualifiedName,
        tags: Tags,
        read: Callable[[PointSource], Awaitable[T]],
        memory_bytes_max: int | None = None,
        *,
        may_grow: bool = True,
        must_be_short: bool = False,
    ) -> tuple[T, Provenance]:
        """Select series and `read` them. That is repeated if they move, or if their collection is replaced.

        With `may_grow`, a read that exceeds the default memory limit is repeated with half of the node's, one such
        read at a time: its result, or the window of a percentile, cannot be divided.

        Raises:
            ThemisServerError: there is no such collection, a limit is exceeded, or shards cannot be read.
            ReadTooLong: it `must_be_short`, and is not; see `Workload`.
        """
        provenance, resolver = Provenance(self._shards.routing.me), self._gateway.resolver
        limit = memory_bytes_max or self.memory_bytes_max

        async def select(handle: CollectionHandle) -> PointSource:
            _require_model(handle.collection)
            series = await self._selector.select(handle, tags, provenance.session)
            uuids, documents = [uuid for uuid, _ in series], [document for _, document in series]
            is_whole = bool(series) and not tags
            workload = Workload(must_be_short=must_be_short)
            return PointSource(
                self._shards,
                self._field_cache,
                handle.collection,
                request.consistency,
                provenance,
                uuids,
                documents,
                is_whole,
                limit,
                workload,
            )

        handle = await resolver.resolve(request, name, Action.READ)
        source = await self._gateway.scanner.follow_drop(handle, select, lambda selected: not selected.uuids)
        try:
            return await self._read(source, read, may_grow=may_grow), provenance
        except ThemisServerError as error:
            if error.code != ErrorCode.COLLECTION_NOT_FOUND or await resolver.replacement(handle) is None:
                raise
            return await self.run(
                request, name, tags, read, memory_bytes_max, may_grow=may_grow, must_be_short=must_be_short
            )

    async def _read(self, source: PointSource, read: Callable[[PointSource], Awaitable[T]], *, may_grow: bool) -> T:
        limit = source.memory_bytes_max
        with memory_errors(limit):
            try:
                return await repeat_after_moves(lambda: read(source))
            except MemoryExceeded:
                if not (may_grow and self.memory_bytes_max <= limit < self._large_bytes_max):
                    raise
        async with self._large_read:
            with memory_errors(self._large_bytes_max, _NODE_SETTING):
                large = replace(source, memory_bytes_max=self._large_bytes_max)
                return await repeat_after_moves(lambda: read(large))


@contextmanager
def memory_errors(limit: int, setting: str = _QUERY_SETTING) -> Iterator[None]:
    """Translate `MemoryExceeded`."""
    try:
        yield
    except MemoryExceeded as error:
        detail = (
            f"{error} exceed the query's memory limit of {limit / _MIB:g} MiB: select fewer series or fields or a "
            f"shorter time range, or raise {setting}"
        )
        raise ThemisServerError(ErrorCode.QUERY_LIMIT, detail, limit=limit) from None


def _require_model(collection: Collection) -> None:
    model = collection.record.model
    if model != SERIES_MODEL:
        raise ThemisServerError(
            ErrorCode.COLLECTION_MODEL_MISMATCH,
            f"{collection.name!r} is a collection of model {model}, "
            f"and only those of model {SERIES_MODEL} have points: "
            "create the collection with that model before its first write or index",
            model=model,
        )
