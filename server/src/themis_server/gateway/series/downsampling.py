"""Downsampling: window aggregates of one collection, written as points of another.

A written window replaces the stored one. So only complete windows are read, only aggregates that need no points outside
their window are allowed, and a window that retention has cut into replaces nothing. See `retagging` for windows that
move to another series.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import AsyncIterator, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Final, NamedTuple

import msgspec

from themis_server._generated.urn import uuid_to_bytes
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.series.executor import SeriesExecutor, SeriesRequest, check_limits
from themis_server.gateway.series.retagging import Families, Windows, string_tags, with_moves
from themis_server.gateway.series.source import PointSource
from themis_server.gateway.series.writer import BeyondRetention, PointWriter
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.conflicts import retry_conflicts
from themis_server.metadata.catalog.keys import collection_key
from themis_server.metadata.stores.protocol import Put
from themis_server.timeseries.aggregates import COUNTER_FUNCTIONS
from themis_server.timeseries.grids import InvalidWindow, Step, parse_window_size, window_start
from themis_server.timeseries.merging import take_points
from themis_server.timeseries.points import Series
from themis_server.timeseries.retention import complete_from
from themis_server.timeseries.tags import InvalidTags, identify_series
from themis_server.timeseries.times import TIME_MAX, TIME_MIN, iso_text

_VALUES: Final = 60_000
"""Times and values per append; converting and partitioning them blocks the event loop."""
_NS_PER_MS: Final = 1_000_000


class Portion(NamedTuple):
    """What one append writes."""

    series: list[Series]
    points: int
    """0 if it removes windows."""


class _Changes(NamedTuple):
    removed: Iterable[Series]
    written: Iterable[Series]
    moves: Collection[bytes]


class Downsampler:
    """Appends the result of a query to another collection."""

    def __init__(self, gateway: Gateway, executor: SeriesExecutor, writer: PointWriter, clock: Clock) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._executor = executor
        self._writer = writer
        self._clock = clock

    async def run(self, context: RequestContext, request: SeriesRequest, into: str) -> int:
        """Return how many points were written; raises `ThemisServerError`."""
        context = msgspec.structs.replace(context, deadline_s=math.inf)  # reading may outlast the request timeout
        every = window_size_of(request, into)
        try:
            start = TIME_MIN if request.start == TIME_MIN else window_start(every, request.start)
            end = TIME_MAX if request.end == TIME_MAX else window_start(every, request.end)
            if start == end:
                return 0
            last_window = window_start(every, max(start, min(end - 1, self._clock.unix_ms() * _NS_PER_MS)))
        except InvalidWindow as error:
            raise _invalid(str(error), "/every") from None
        written, expired = 0, None
        async for portion in self.portions(context, replace(request, start=start, end=end), into, last_window):
            try:
                await self._writer.append(context, request.namespace, into, portion.series)
                written += portion.points
            except BeyondRetention as error:  # the other portions are still written
                expired = error
        if expired is not None:
            raise expired
        return written

    async def portions(
        self, context: RequestContext, request: SeriesRequest, into: str, last_window: int = TIME_MAX
    ) -> AsyncIterator[Portion]:
        """Yield what to append for a request of whole windows, which is divided by time as the memory limit requires.

        Raises:
            ThemisServerError: also if retention keeps the window that starts at `last_window` from being updated.
        """
        every, parts = window_size_of(request, into), [replace(request, may_grow=False, merges_equal_tags=True)]
        while parts:
            part = parts.pop()
            try:
                changes = await self._changes(context, part, into, last_window)
            except ThemisServerError as error:
                if error.code != ErrorCode.QUERY_LIMIT or part.may_grow:
                    raise
                if (middle := _middle(every, await self._executor.stored_times(context, part))) is None:
                    parts.append(replace(part, may_grow=True))
                else:
                    parts += [replace(part, start=middle), replace(part, end=middle)]
                continue
            remember = partial(self._remember, request.namespace, into, changes.moves)
            await retry_conflicts(remember)
            for series in _portions(changes.removed):
                yield Portion(series, 0)
            for series in _portions(changes.written):
                yield Portion(series, sum([len(one.points.times) for one in series]))
            await retry_conflicts(remember)  # the appends may have created the target

    async def _changes(self, context: RequestContext, request: SeriesRequest, into: str, last_window: int) -> _Changes:
        """Compute windows, and compare them with the stored ones where they cannot simply replace those."""
        found, selected = await self._executor.run_with_documents(context, request)
        if not (windows := await asyncio.to_thread(_by_target_series, found, request.by)):
            return _Changes((), (), ())
        # Read after the points, so that it covers whatever retention and edits have done meanwhile.
        name = QualifiedName(request.namespace, request.collection)
        source = await self._gateway.resolver.resolve(context, name, Action.READ)
        record = source.collection.record
        earliest = complete_from(record.options.points_retention_days, record.points_expired_ms, self._clock.unix_ms())
        target = await self._target(context, request.namespace, into)
        families = Families(self._gateway, windows, request.by)
        await families.trace(source, selected, b"" if target is None else target.collection.record.window_moves)
        if target is None:
            return _Changes((), windows.values(), families.moves)
        wanted, first = await families.left(target), min([one.points.times.item(0) for one in windows.values()])
        end = max([one.points.times.item(-1) for one in windows.values()]) + 1 if wanted else earliest
        if first < earliest:
            wanted |= {uuid: one.tags for uuid, one in windows.items()}
        if not wanted:
            return _Changes((), windows.values(), families.moves)
        stored = await self._stored(target, wanted, (first, end), may_grow=request.may_grow)
        written: Iterable[Series] = windows.values()
        if first < earliest:
            written, any_stored = await asyncio.to_thread(families.without_stored, stored, earliest)
            if any_stored and last_window < earliest:
                raise _invalid(
                    f"the window of {iso_text(last_window)} cannot be brought up to date, as the retention of "
                    f"{request.collection!r} has left points only from {iso_text(earliest)} on; downsample to windows "
                    "that are shorter than what it keeps, and make the longer ones of those",
                    "/every",
                )
        if request.tags:
            await families.spare_others(source, selected)
        return _Changes(await asyncio.to_thread(families.removals, stored, earliest), written, families.moves)

    async def _target(self, context: RequestContext, namespace: str, into: str) -> CollectionHandle | None:
        try:
            return await self._gateway.resolver.resolve(context, QualifiedName(namespace, into), Action.READ)
        except ThemisServerError as error:
            if error.code != ErrorCode.COLLECTION_NOT_FOUND:
                raise
            return None

    async def _stored(
        self,
        target: CollectionHandle,
        series: Mapping[bytes, Mapping[str, str]],
        times: tuple[int, int],
        *,
        may_grow: bool,
    ) -> Windows:
        async def read(source: PointSource) -> Windows:
            found, _ = await source.collect(source.series, times, (), source.memory_bytes_max)
            return await asyncio.to_thread(_by_target_series, found, None)

        return await self._executor.reader.run_on(target, series, read, may_grow=may_grow)

    async def _remember(self, namespace: str, into: str, moves: Collection[bytes]) -> None:
        """Note moves in the target's record: the source shows only the first and the latest tags of a series."""
        target = self._catalog.collections.get(namespace, {}).get(into)
        if target is None or not moves:
            return
        if (extended := with_moves(target.record.window_moves, moves)) != target.record.window_moves:
            key, record = collection_key(target), msgspec.structs.replace(target.record, window_moves=extended)
            put = Put(key, msgspec.json.encode(record))
            await self._catalog.commit({key: target.revision}, [put], NO_EXTRAS, is_upkeep=True)


def window_size_of(request: SeriesRequest, into: str) -> Step:
    """Return the size of a request's windows; raises invalid_body if its result cannot be stored."""
    check_limits(request)
    if into == request.collection:
        raise _invalid("into must name another collection than the source", "/into")
    if grown := [name for name in request.aggregates if name in COUNTER_FUNCTIONS]:
        detail = f"{grown[0]} depends on the previous window: downsample with last, and query {grown[0]} on the result"
        raise _invalid(detail, "/aggregates")
    try:
        return parse_window_size(request.every or "", request.zone)
    except InvalidWindow as error:
        raise _invalid(str(error), "/every") from None


def _middle(every: Step, times: tuple[int, int] | None) -> int | None:
    """Return the start of a window that divides a time range; None if it is within one window."""
    if times is None:
        return None
    first, end = times
    starts = window_start(every, (first + end) // 2), window_start(every, end - 1)
    return next((start for start in starts if start > first), None)


def _by_target_series(found: Sequence[Series], by: Sequence[str] | None) -> Windows:
    windows: dict[bytes, Series] = {}
    for series in found:
        tags = string_tags(series.tags, by)
        try:
            identity = identify_series(tags)
        except InvalidTags as error:
            raise _invalid(f"{error}; name the tags to keep in by", "/by") from None
        if (uuid := uuid_to_bytes(identity.uuid)) in windows:
            shown = identity.document.decode()[:200]
            raise _invalid(f"two series would both have the tags {shown}; say in by what tells series apart", "/by")
        windows[uuid] = Series(tags, series.points)
    return windows


def _portions(found: Iterable[Series]) -> Iterator[list[Series]]:
    portion, count = list[Series](), 0
    for series in found:
        width = len(series.points.fields) + 1
        step = max(_VALUES // width, 1)
        for start in range(0, len(series.points.times), step):
            portion.append(Series(series.tags, take_points(series.points, slice(start, start + step))))
            count += width * len(portion[-1].points.times)
            if count + width > _VALUES:
                yield portion
                portion, count = [], 0
    if portion:
        yield portion


def _invalid(detail: str, pointer: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
