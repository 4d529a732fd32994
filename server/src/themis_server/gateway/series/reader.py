"""Reads the points of the series that match some tags, from their shards."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any, Final

import msgspec
import orjson

from themis_server.errors import ErrorCode, ThemisServerError, collection_not_found
from themis_server.gateway.context import RequestContext
from themis_server.gateway.facade import Gateway
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.resolve import Action, CollectionHandle, QualifiedName
from themis_server.gateway.routing.rerouting import repeat_after_moves
from themis_server.gateway.series.range_extension import extended, surrounding
from themis_server.gateway.series.writer import MODEL
from themis_server.gateway.shards import Shards
from themis_server.metadata.catalog import Collection
from themis_server.shard.read_guard import Consistency
from themis_server.shard.wire import PointsPart, PointsResult
from themis_server.storage import values
from themis_server.storage.placement import placement_key
from themis_server.timeseries.lookback import RangeExtension
from themis_server.timeseries.points import Points, Series
from themis_server.timeseries.reading import assemble_series
from themis_server.timeseries.rows import bucket_of
from themis_server.timeseries.times import TIME_MAX, TIME_MIN

_PAGE: Final = 10_000
_AT_ONCE_BYTES: Final = 8 << 20
_BYTES_MAX: Final = 256 << 20
"""The most stored bytes of points that one query may read."""
SERIES_MAX: Final = 100_000


class PointReader:
    """Reads points. Runs on the event loop."""

    def __init__(self, gateway: Gateway, shards: Shards) -> None:
        self._resolver = gateway.resolver
        self._router = gateway.router
        self._scanner = gateway.scanner
        self._shards = shards

    async def read(
        self,
        request: RequestContext,
        namespace: str,
        collection: str,
        tags: Mapping[str, str | Sequence[str]],
        start: int = TIME_MIN,
        end: int = TIME_MAX,
        contexts: Sequence[RangeExtension] = (),
    ) -> tuple[list[Series], Provenance]:
        """Return the points with start <= time < end (nanoseconds) of the matching series, ordered by tags.

        Args:
            request: the request context.
            namespace: of the collection.
            collection: a time series collection.
            tags: the required value, or the allowed values, of each tag.
            start: inclusive.
            end: exclusive.
            contexts: which points outside the range to include.

        Raises:
            ThemisServerError: there is no such collection, a limit is exceeded, or shards cannot be read.
        """
        provenance = Provenance(self._shards.routing.me)

        async def select(handle: CollectionHandle) -> tuple[Collection, dict[bytes, Mapping[str, Any]]]:
            _require_model(handle.collection)
            return handle.collection, await self._series(handle, tags, provenance)

        handle = await self._resolver.resolve(request, QualifiedName(namespace, collection), Action.READ)
        found, series = await self._scanner.follow_drop(handle, select, lambda selected: not selected[1])
        if not series or start >= end:
            return [], provenance
        fetch = partial(self._points, found, request.consistency, provenance)
        try:
            inside, _ = await fetch(None if not tags else list(series), (start, end), _BYTES_MAX)
            points = inside
            for context in contexts:
                outside = await surrounding(fetch, context, list(series), inside, (start, end), _BYTES_MAX)
                points = await asyncio.to_thread(extended, points, outside)
        except ThemisServerError as error:
            if error.code != ErrorCode.COLLECTION_NOT_FOUND or await self._resolver.replacement(handle) is None:
                raise
            return await self.read(request, namespace, collection, tags, start=start, end=end, contexts=contexts)
        found_series = [Series(document, points[uuid]) for uuid, document in series.items() if uuid in points]
        try:
            return sorted(found_series, key=lambda item: list(item.tags.items())), provenance
        except TypeError:  # a series has an attribute that is not a string
            return sorted(found_series, key=lambda item: [str(tag) for tag in item.tags.items()]), provenance

    async def _series(
        self, handle: CollectionHandle, tags: Mapping[str, str | Sequence[str]], provenance: Provenance
    ) -> dict[bytes, Mapping[str, Any]]:
        """Return the documents of the series that have some tags, by their uuids."""
        wanted = {name: {value} if isinstance(value, str) else set(value) for name, value in tags.items()}
        series: dict[bytes, Mapping[str, Any]] = {}
        after: bytes | None = None
        pacer = Pacer()
        while True:
            page = await self._scanner.page(handle, after, _PAGE)
            if page.dropped:
                return {}
            for uuid, stored in page.entities:
                if pacer.is_due(stored):
                    await asyncio.sleep(0)
                document = orjson.loads(values.document_of(stored))
                if all(_has(document.get(name), allowed) for name, allowed in wanted.items()):
                    series[uuid] = document
            if len(series) > SERIES_MAX:
                raise ThemisServerError(
                    ErrorCode.QUERY_LIMIT, f"more than {SERIES_MAX:,} series have these tags", limit=SERIES_MAX
                )
            after = page.next_after
            if after is None:
                for shard_id, version in page.provenance.session.items():
                    provenance.session[shard_id] = max(version, provenance.session.get(shard_id, 0))
                return series

    async def _points(
        self,
        collection: Collection,
        consistency: Consistency,
        provenance: Provenance,
        series: Sequence[bytes] | None,
        times: tuple[int, int],
        bytes_max: int,
    ) -> tuple[dict[bytes, Points], int]:
        """Return the points of series (None: of all) between two times, and how many bytes were read for them."""
        read = partial(self._read_points, collection, consistency, provenance, series, times, bytes_max)
        return await repeat_after_moves(read)

    async def _read_points(
        self,
        collection: Collection,
        consistency: Consistency,
        provenance: Provenance,
        series: Sequence[bytes] | None,
        times: tuple[int, int],
        bytes_max: int,
    ) -> tuple[dict[bytes, Points], int]:
        shard_map = self._shards.routing.shard_map_for(consistency)
        by_shard: dict[str, list[bytes]] = {}
        for uuid in series or ():
            by_shard.setdefault(shard_map.owner(placement_key(collection.id, uuid)), []).append(uuid)
        first, last = bucket_of(times[0]), bucket_of(times[1] - 1)
        left = [
            (
                place,
                PointsPart(
                    place.group,
                    consistency.session.get(place.shard_id, 0),
                    collection.id,
                    b"".join(by_shard.get(place.shard_id, ())),
                    first,
                    last,
                    b"",
                    min(_AT_ONCE_BYTES, bytes_max),
                ),
            )
            for place in self._shards.routing.placements(shard_map, [collection.id])
            if series is None or place.shard_id in by_shard
        ]
        by_group: dict[int, PointsResult] = {}
        size = 0
        while left:
            more = []
            for (place, part), (found, served) in zip(left, await self._shards.points(left, consistency), strict=True):
                if found.dropped:
                    raise collection_not_found(collection.namespace, collection.name)
                provenance.add(served)
                size += sum([len(row) for _, row in found.rows])
                before = by_group.get(part.group)
                rows = found.rows if before is None else before.rows + found.rows
                by_group[part.group] = msgspec.structs.replace(found, rows=rows)
                if found.more:
                    more.append((place, msgspec.structs.replace(part, after=found.rows[-1][0])))
            if size > bytes_max:
                raise ThemisServerError(
                    ErrorCode.QUERY_LIMIT,
                    f"the requested points exceed {bytes_max:,} bytes: select fewer series, or a shorter time range",
                    limit=bytes_max,
                )
            left = more
        return await asyncio.to_thread(assemble_series, by_group.values(), *times), size


def _require_model(collection: Collection) -> None:
    model = collection.record.model
    if model != MODEL:
        raise ThemisServerError(
            ErrorCode.COLLECTION_MODEL_MISMATCH,
            f"{collection.name!r} is a collection of model {model}, and only those of model {MODEL} have points: "
            "create the collection with that model before its first write or index",
            model=model,
        )


def _has(value: Any, wanted: set[str]) -> bool:
    return isinstance(value, str) and value in wanted
