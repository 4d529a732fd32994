"""Finds the series that have some tags: through a secondary index on them, cached tag postings, or a scan.

Postings are valid while every shard reports the same last write to the collection's documents. Appending points to
existing series is no such write.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Iterator, Mapping, Sequence
from itertools import takewhile
from math import prod
from typing import Any, Final, NamedTuple, TypeAlias

import msgspec
import orjson
from cachetools import LRUCache

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.request.provenance import advance_session
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.routing.rerouting import split
from themis_server.gateway.shards.operations import Shards
from themis_server.indexes.secondary.entries import SPANS_MAX, Field, Index, IndexCondition, Span, parse_field, spans
from themis_server.shard.consistency.read_guard import Consistency
from themis_server.storage import values
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.references import EDGE_ENDPOINTS
from themis_server.timeseries.postings import TagPostings, series_bytes

SERIES_MAX: Final = 100_000
POSTINGS_BYTES_MAX: Final = 64 << 20
"""Of all collections."""
CACHED_SERIES_MIN: Final = 500
"""Fewer series are scanned about as fast as their postings are validated."""
SPLIT_MAX: Final = 1000
_PAGE: Final = 10_000
_FETCHED_MAX: Final = 1000
_ENTRIES_MAX: Final = 2000
"""An index with more matches in a shard is not used; this many take the event loop about a millisecond."""
_LARGE_COLLECTIONS_MAX: Final = 4096
_PARSED_GROWTH: Final = 3

Tags: TypeAlias = Mapping[str, str | Sequence[str]]
"""The required value, or the allowed values, of each tag."""
_Selection: TypeAlias = list[tuple[bytes, Mapping[str, Any]]]
_Wanted: TypeAlias = Mapping[str, set[str]]
_Documents: TypeAlias = Sequence[tuple[bytes, bytes]] | None
"""Pairs of uuid and JSON; None if the collection was dropped."""


class _Cached(NamedTuple):
    versions: Mapping[str, int]
    postings: TagPostings
    everything: _Selection | None = None
    """The selection without tags, once one was made."""

    @property
    def size_bytes(self) -> int:
        return self.postings.size_bytes * (1 if self.everything is None else _PARSED_GROWTH)


class SeriesSelector:
    """Selects series. Runs on the event loop."""

    def __init__(self, gateway: Gateway, shards: Shards) -> None:
        self._gateway = gateway
        self._shards = shards
        self._cache = LRUCache[int, _Cached](POSTINGS_BYTES_MAX, getsizeof=lambda cached: cached.size_bytes)
        self._is_large = LRUCache[int, bool](_LARGE_COLLECTIONS_MAX)
        """Whether the last scan of a collection found it worth caching."""

    async def select(
        self, handle: CollectionHandle, tags: Tags, session: dict[str, int]
    ) -> Sequence[tuple[bytes, Mapping[str, Any]]]:
        """Return the uuids and documents of the series that have some tags, ordered by tags.

        `session` is advanced to the versions that were read. Raises `ThemisServerError`.
        """
        wanted = {name: {value} if isinstance(value, str) else set(value) for name, value in tags.items()}
        series: _Selection = []
        pacer, collection = Pacer(), handle.collection.id
        whole: _Cached | None = None
        async for candidates in self._candidates(handle, wanted, session):
            if candidates is None:
                return []
            if (cached := self._cache.get(collection)) is not None and candidates is cached.postings.candidates({}):
                if cached.everything is not None:
                    return cached.everything
                whole = cached
            for uuid, text in candidates:
                if pacer.is_due(text):
                    await asyncio.sleep(0)
                document = orjson.loads(text)
                if all(_has(document.get(name), allowed) for name, allowed in wanted.items()):
                    series.append((uuid, document))
            if len(series) > SERIES_MAX:
                raise ThemisServerError(
                    ErrorCode.QUERY_LIMIT, f"more than {SERIES_MAX:,} series have these tags", limit=SERIES_MAX
                )
        series = _by_tags(series) if len(series) <= _FETCHED_MAX else await asyncio.to_thread(_by_tags, series)
        if whole is not None and (parsed := whole._replace(everything=series)).size_bytes <= POSTINGS_BYTES_MAX:
            self._cache[collection] = parsed
        return series

    async def _candidates(
        self, handle: CollectionHandle, wanted: _Wanted, session: dict[str, int]
    ) -> AsyncIterator[_Documents]:
        """Yield a superset of the wanted series in uuid order."""
        collection, context = handle.collection, handle.context
        if lookups := list(_lookups(collection.declared_indexes, wanted)):
            reads = self._gateway.read_session(context.consistency, principal=context.principal)
            if (uuids := await _fewest_matches(reads, collection.id, lookups)) is not None:
                async for documents in _fetch(reads, collection.id, uuids):
                    yield documents
                advance_session(session, reads.provenance.session)
                return
        versions = None
        if self._is_large.get(collection.id) and context.consistency.snapshot is None:
            versions = await self._versions(collection.id, context.consistency, session)
            if (cached := self._cache.get(collection.id)) is not None and cached.versions == versions:
                yield cached.postings.candidates(wanted)
                return
            self._cache.pop(collection.id, None)
        async for documents in self._scan(handle, versions, session):
            yield documents

    async def _scan(
        self, handle: CollectionHandle, versions: Mapping[str, int] | None, session: dict[str, int]
    ) -> AsyncIterator[_Documents]:
        """Yield all series. Cache their postings if the collection had `versions` before the scan and after it."""
        collection = handle.collection.id
        if versions is not None:
            context = msgspec.structs.replace(handle.context, consistency=_since(handle.context.consistency, session))
            handle = msgspec.structs.replace(handle, context=context)
        series: list[tuple[bytes, bytes]] = []
        count = size_bytes = 0
        after: bytes | None = None
        while True:
            page = await self._gateway.scanner.page(handle, after, _PAGE)
            documents = [(uuid, values.document_of(stored)) for uuid, stored in page.entities]
            yield None if page.dropped else documents
            advance_session(session, page.provenance.session)
            count, size_bytes = count + len(documents), size_bytes + series_bytes(documents)
            if versions is not None and size_bytes <= POSTINGS_BYTES_MAX:
                series += documents
            if (after := page.next_after) is None:
                break
        is_large = count >= CACHED_SERIES_MIN and size_bytes <= POSTINGS_BYTES_MAX
        self._is_large[collection] = is_large
        if is_large and versions and versions == await self._versions(collection, handle.context.consistency, session):
            self._cache[collection] = _Cached(versions, await asyncio.to_thread(TagPostings, series))

    async def _versions(
        self, collection: int, consistency: Consistency, session: dict[str, int]
    ) -> dict[str, int] | None:
        """Return the last write to a collection in each shard; None if one keeps none or has dropped it."""
        versions = {}
        for job, counted in self._shards.responses(
            await self._shards.count([collection], _since(consistency, session))
        ):
            if counted.versions is None or counted.dropped:
                return None
            advance_session(session, {job.place.shard_id: counted.version})
            versions[job.place.shard_id] = counted.versions[0]
        return versions


def unite_filters(filters: Sequence[Mapping[str, Sequence[str]]]) -> tuple[int, dict[str, list[str]]]:
    """Return how many of the first filters, at least one, can be selected together, and a filter that covers them.

    They name the same tags, and have no more combinations of values than an index looks up.
    """
    count, union = 1, {name: set(values) for name, values in filters[0].items()}
    for tags in filters[1:]:
        if tags.keys() != union.keys():
            break
        added = {name: set(values) - union[name] for name, values in tags.items()}
        if prod([len(union[name]) + len(values) for name, values in added.items()]) > SPANS_MAX:
            break
        for name, more in added.items():
            union[name] |= more
        count += 1
    return count, {name: list(values) for name, values in union.items()}


def split_selection(
    uuids: Sequence[bytes], documents: Sequence[Mapping[str, Any]], filters: Sequence[Mapping[str, Sequence[str]]]
) -> list[list[int]]:
    """Return for the first filters the positions of the series that `select` would find, in its order.

    The filters name the same tags, and the series are what their union selects. It stops after `SPLIT_MAX` series.
    """
    everything = range(len(uuids))
    if not filters[0]:
        return [list(everything)] * min(len(filters), SPLIT_MAX // max(len(uuids), 1))
    # The tag that tells most filters apart leaves the fewest candidates.
    key = max(filters[0], key=lambda name: len({value for tags in filters for value in tags[name]}))
    having: dict[str, list[int]] = {}
    for at in everything:
        having.setdefault(documents[at][key], []).append(at)
    positions, found, room = dict(zip(uuids, everything, strict=True)), [], SPLIT_MAX
    for tags in filters:
        wanted = {name: set(values) for name, values in tags.items()}
        candidates = [at for value in wanted[key] for at in having.get(value, ())]
        if (room := room - len(candidates)) < 0:
            break
        matches = [
            (uuids[at], documents[at])
            for at in candidates
            if all(_has(documents[at].get(name), allowed) for name, allowed in wanted.items())
        ]
        found.append([positions[uuid] for uuid, _ in _by_tags(sorted(matches))])
    return found


def _since(consistency: Consistency, session: Mapping[str, int]) -> Consistency:
    """Return a consistency under which no replica is older than those that were read."""
    seen = dict(consistency.session)
    advance_session(seen, session)
    return consistency._replace(session=seen)


async def _fetch(reads: ReadSession, collection: int, uuids: Sequence[bytes]) -> AsyncIterator[_Documents]:
    at = 0
    while at < len(uuids):
        found, is_dropped = await reads.read(collection, b"".join(uuids[at : at + _FETCHED_MAX]))
        pairs = zip(uuids[at : at + len(found)], found, strict=True)
        yield None if is_dropped else [(uuid, values.document_of(stored)) for uuid, stored in pairs if stored]
        at += len(found)


def _lookups(indexes: Sequence[Index], wanted: _Wanted) -> Iterator[tuple[int, list[Span]]]:
    """Yield the indexes that begin with wanted tags and have an entry for every match, each with its ranges."""

    def is_wanted(field: str) -> bool:
        return field in wanted and field not in EDGE_ENDPOINTS and parse_field(field) == Field((field,))

    for index in indexes:
        if index.is_geo or index.is_computed or any(parse_field(field).each for field in index.fields):
            continue
        leading = [list(wanted[field]) for field in takewhile(is_wanted, index.fields)]
        if leading and (ranges := spans(index, IndexCondition(leading))):
            yield index.number, [Span(*span) for span in ranges]


async def _fewest_matches(
    reads: ReadSession, collection: int, lookups: Sequence[tuple[int, list[Span]]]
) -> list[bytes] | None:
    """Return the sorted uuids from the most selective index; None if each is incomplete or has too many."""
    fewest: list[bytes] | None = None
    for index, ranges in lookups:
        count_max = _ENTRIES_MAX if fewest is None else min(max(len(fewest), 1), _ENTRIES_MAX)
        found = await reads.index_lookup(collection, reads.groups_of(collection), index, ranges, count_max)
        if found is not None and (fewest is None or len(found) < len(fewest) * UUID_BYTES):
            fewest = sorted(set(split(found, UUID_BYTES)))
    return fewest


def _by_tags(series: _Selection) -> _Selection:
    try:
        return sorted(series, key=lambda item: list(item[1].items()))
    except TypeError:  # a series has an attribute that is not a string
        return sorted(series, key=lambda item: [str(tag) for tag in item[1].items()])


def _has(value: Any, wanted: set[str]) -> bool:
    return isinstance(value, str) and value in wanted
