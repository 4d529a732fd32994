"""Validates the reads of an atomic statement that have neither versions nor locks: `POINTS()` and `COLLECTIONS()`.

The commit repeats them while it holds all its locks. Equal results show what held when it took the last lock.
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence

import msgspec

from themis_server.errors import ThemisServerError
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.resolution.resolver import Action, Resolver
from themis_server.gateway.series import executor
from themis_server.gateway.transactions.read_set import ABSENT
from themis_server.query.commit.reads import PointsRead, StatementReads, points_digest
from themis_server.query.store import SeriesPoints, SeriesQuery
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.timeseries.json_output import as_json
from themis_server.timeseries.points import Series
from themis_server.timeseries.times import Unit


class _SeriesResult(msgspec.Struct):
    series: list[SeriesPoints]


def series_request(
    namespace: str, collection: str, wanted: SeriesQuery, memory_bytes_max: int, *, must_be_short: bool = False
) -> executor.SeriesRequest:
    """Return the request for a call of `POINTS()`."""
    return executor.SeriesRequest(
        namespace=namespace,
        collection=collection,
        tags=wanted.tags,
        start=wanted.start,
        end=wanted.end,
        fields=wanted.fields,
        every=wanted.every,
        aggregates=wanted.aggregates,
        fill=wanted.fill,
        by=wanted.by,
        zone=wanted.zone,
        memory_bytes_max=memory_bytes_max,
        must_be_short=must_be_short,
        may_end_early=wanted.may_end_early,
        bounds=wanted.bounds,
    )


class UnlockedReadValidator:
    """Repeats the reads of one query."""

    def __init__(
        self, resolver: Resolver, series: executor.SeriesExecutor, context: RequestContext, memory_bytes_max: int
    ) -> None:
        self._resolver = resolver
        self._series = series
        self._context = context
        self._memory_bytes_max = memory_bytes_max

    async def changed(self, reads: StatementReads) -> str:
        """Return the name of something whose result differs; empty if there is none."""
        # The commit may have created these itself. It validates that they are empty.
        absent = {(one.namespace, one.name) for one in reads.collections if not one.id}
        for namespace, listed in reads.listings:
            if any([(namespace, name) not in absent for name, _ in await self._listing(namespace) ^ set(listed)]):
                return "the list of collections"
        for read in reads.points:
            if await self._digest(read) != read.digest:
                return read.name
        return ""

    async def _listing(self, namespace: str) -> set[tuple[str, int]]:
        try:
            handles = await self._resolver.resolve_all(self._context, namespace, Action.READ, enforces=True)
        except ThemisServerError as error:
            if error.code not in ABSENT:
                raise
            return set()
        return {(handle.collection.name, handle.collection.id) for handle in handles}

    async def _digest(self, read: PointsRead) -> int:
        context = RequestContext(STRONG, self._context.deadline_s, self._context.principal)
        request = series_request(read.namespace, read.name, read.query, self._memory_bytes_max)
        cursor, _ = await self._series.open(context, request)
        digest = pages = 0
        while not cursor.is_finished and (not read.pages or pages < read.pages):
            digest = await asyncio.to_thread(_page_digest, await cursor.next_page(), read.query.unit, digest)
            pages += 1
        return digest


def _page_digest(page: Sequence[Series], unit: Unit, earlier: int) -> int:
    return points_digest(msgspec.json.decode(as_json(page, unit), type=_SeriesResult).series, earlier)
