"""Reads the history of all shards, retired ones included: a move leaves the records of its ranges behind."""

from __future__ import annotations

import heapq
from collections import deque
from collections.abc import AsyncIterator, Callable, Iterable, Mapping, Sequence
from functools import partial
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.routing import rerouting
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.gateway.shards.operations import Shards
from themis_server.shard.protocol.history_wire import (
    DOCUMENTS_MAX,
    HistoryGap,
    HistoryPart,
    HistoryQuery,
    HistoryResult,
    OfCollection,
    OfDocuments,
    OfWrite,
    Overwritten,
    ShardSummary,
    Summarize,
    WriteFilter,
)
from themis_server.statemachine import version as versions
from themis_server.statemachine.history.history_format import Counts, Record
from themis_server.storage.ownership import FIRST_EPOCH

_ROUND_BYTES: Final = 4 << 20
"""For the pages of all shards together, and for a page that is returned."""
_SHARE_BYTES_MIN: Final = 32 << 10
_PAGE_RECORDS: Final = 1000
_LAST_VERSION: Final = b"\xff" * 8
_WHY: Final = {
    HistoryGap.TRIMMED: "the history no longer reaches back that far (history.retention_s, history.bytes_max)",
    HistoryGap.UNRECORDED: "documents have changed without history: it was turned off, or they were loaded in bulk",
    HistoryGap.DROPPED: "a collection has been dropped, truncated or replaced, and its history with it",
}

Ask = Callable[[Placement], HistoryQuery | None]
"""Returns the query for a shard; None if it is not needed."""


class WriteSummary(NamedTuple):
    """What a statement, transaction or request has changed."""

    id: bytes
    time_ms: int
    """Of its first change, in Unix time."""
    user: str
    counts: dict[int, Counts]
    """By collection id."""
    unrecorded: frozenset[int]
    """The collections among those that have no history."""
    first: dict[int, int]
    """The version of its first change in each shard."""
    began_ms: int
    is_trimmed: bool
    """Whether some of it may be gone, also from the counts."""
    found_at: tuple[int, int]
    """The version and the shard of its newest part that has passed the filter."""
    statement: str = ""
    """What it was, without any values; empty for a plain write."""

    @property
    def documents(self) -> int:
        """How many changes it has made."""
        return sum(map(sum, self.counts.values()))


class HistoryReader:
    """Strong reads of records, in bounded memory. Event loop only.

    Every method raises `ThemisServerError`: history_unavailable if a record that it should return has been trimmed or
    was never written, also between two pages; or a shard cannot be reached.
    """

    def __init__(self, shards: Shards) -> None:
        self._shards = shards

    async def summary(self, write_id: bytes) -> WriteSummary | None:
        """Return what a write has changed; None if the history has nothing of it."""
        return (await self.summaries([write_id], WriteFilter())).get(write_id)

    async def summaries(self, write_ids: Sequence[bytes], wanted: WriteFilter) -> dict[bytes, WriteSummary]:
        """Like `summary`, for at most `history_wire.WRITES_MAX` writes."""
        results = await self.ask(lambda _: Summarize(tuple(write_ids), wanted))
        lost_began_ms = max([result.lost_began_ms for result in results.values()])
        by_id: dict[bytes, dict[int, ShardSummary]] = {}
        for group, result in results.items():
            for part in result.summaries:
                by_id.setdefault(part.write_id, {})[group] = part
        found = {write_id: _combined(write_id, parts, lost_began_ms) for write_id, parts in by_id.items()}
        horizon = max([result.horizon for result in results.values()])
        for result in results.values():
            for write_id in found.keys() & result.replayed.keys():
                if result.replayed[write_id] <= horizon:
                    found[write_id] = found[write_id]._replace(is_trimmed=True)
        return found

    async def of_write(self, write_id: bytes, after: tuple[int, int] = (0, 0)) -> AsyncIterator[list[Record]]:
        """Yield the records of a write by version and shard, after such a pair; none if it is unknown."""
        if (summary := await self.summary(write_id)) is None:
            return
        if summary.unrecorded or summary.is_trimmed:
            raise history_unavailable(HistoryGap.UNRECORDED if summary.unrecorded else HistoryGap.TRIMMED)
        version, shard = after

        def ask(place: Placement) -> OfWrite:
            return OfWrite(write_id, summary.began_ms, max(version - (place.group > shard), 0))

        is_found = after != (0, 0)
        async for page in self._merged(ask, lambda record: (record.version, record.shard)):
            is_found = True
            yield page
        if not is_found:  # a single write leaves no trace when it is trimmed
            raise history_unavailable(HistoryGap.TRIMMED)

    async def of_documents(self, collection: int, after: Mapping[bytes, int]) -> AsyncIterator[list[Record]]:
        """Yield the records of documents by uuid and version. `after` has the version for each uuid."""
        documents = sorted(after.items())
        for start in range(0, len(documents), DOCUMENTS_MAX):
            some = documents[start : start + DOCUMENTS_MAX]
            groups = self._shards.routing.topology.shard_map.groups_of(collection, [uuid for uuid, _ in some])
            async for page in self._merged(partial(_ask_for_documents, collection, some, groups), _by_document):
                yield page

    def of_collection(
        self, collection: int, since: Mapping[int, int], after: bytes = b""
    ) -> AsyncIterator[list[Record]]:
        """Yield the records beyond a version of each shard (0 if it has none) by uuid and version, after a uuid."""
        start = after and after + _LAST_VERSION
        return self._merged(lambda place: OfCollection(collection, since.get(place.group, 0), start), _by_document)

    async def require_reach(self, collection: int, since: Mapping[int, int]) -> None:
        """Raise what `of_collection` would, without reading records."""
        await self.ask(lambda place: OfCollection(collection, since.get(place.group, 0), None))

    async def overwritten(self, collection: int, uuid: bytes, version: int) -> bytes | None:
        """Return the stored form that a put has left, if a record has it. A gap is no error here."""
        results = await self.ask(lambda _: Overwritten(collection, uuid, version))
        return next((record.before for result in results.values() for record in result.records), None)

    async def needed_shards(self) -> set[int]:
        """Return the shards that have records, or whose ranges were adopted within the history of another."""
        results = await self.ask(lambda _: Summarize(()))
        return {group for result in results.values() for group in result.needed}

    async def ask(self, ask: Ask) -> dict[int, HistoryResult]:
        """Ask the shards of one topology, and return their results by group."""
        return {group: result for group, (_, result) in (await self._ask(ask)).items()}

    async def _ask(self, ask: Ask) -> dict[int, tuple[HistoryQuery, HistoryResult]]:
        routing = self._shards.routing

        async def read() -> dict[int, tuple[HistoryQuery, HistoryResult]]:
            places = routing.all_placements()
            wanted = [(place, query) for place in places if (query := ask(place)) is not None]
            share = max(_ROUND_BYTES // len(places), _SHARE_BYTES_MIN)
            results = await self._shards.history(
                [(one, HistoryPart(one.group, 0, query, share)) for one, query in wanted]
            )
            if gap := max([result.gap for result, _ in results], default=HistoryGap.NONE):
                raise history_unavailable(gap)
            return {place.group: (query, one) for (place, query), (one, _) in zip(wanted, results, strict=True)}

        return await rerouting.repeat_after_moves(read)

    async def _merged(
        self, ask: Ask, order: Callable[[Record], tuple[bytes | int, int]]
    ) -> AsyncIterator[list[Record]]:
        """Merge the records of the shards. It holds one page of each."""
        latest = await self._ask(ask)
        buffers = {group: deque(result.records) for group, (_, result) in latest.items()}
        heads: list[tuple[tuple[bytes | int, int], int]] = []

        async def refill(group: int) -> None:
            query, result = latest[group]
            while not buffers[group] and result.end is not None:
                following = partial(_only_in, group, _continued(query, result.end))
                if (answer := (await self._ask(following)).get(group)) is None:  # the shard has been deleted
                    raise history_unavailable(HistoryGap.TRIMMED)
                query, result = latest[group] = answer
                buffers[group].extend(result.records)
            if buffers[group]:
                heapq.heappush(heads, (order(buffers[group][0]), group))

        for group in buffers:
            await refill(group)
        page: list[Record] = []
        size = 0
        while heads:
            _, group = heapq.heappop(heads)
            page.append(record := buffers[group].popleft())
            size += len(record.before or b"")
            await refill(group)
            if len(page) == _PAGE_RECORDS or size >= _ROUND_BYTES or not heads:
                yield page
                page, size = [], 0


def history_unavailable(gap: HistoryGap) -> ThemisServerError:
    """Return the error for a read that would omit records."""
    return ThemisServerError(ErrorCode.HISTORY_UNAVAILABLE, _WHY[gap])


def _ask_for_documents(
    collection: int, documents: Sequence[tuple[bytes, int]], groups: Sequence[int], place: Placement
) -> OfDocuments | None:
    """`groups` has the owner of each document."""
    if place.ranges_since == FIRST_EPOCH:  # it has never had other keys
        documents = [one for one, group in zip(documents, groups, strict=True) if group == place.group]
    return OfDocuments(collection, tuple(documents)) if documents else None


def _by_document(record: Record) -> tuple[bytes, int]:
    return record.uuid, record.version


def _only_in(group: int, query: HistoryQuery, place: Placement) -> HistoryQuery | None:
    return query if place.group == group else None


def _continued(query: HistoryQuery, end: bytes) -> HistoryQuery:
    """Return the query for the records after a page."""
    if isinstance(query, OfWrite):
        return replace(query, after=int.from_bytes(end))
    if isinstance(query, OfDocuments):
        uuid, version = end[:-8], int.from_bytes(end[-8:])
        return replace(query, documents=((uuid, version), *[one for one in query.documents if one[0] > uuid]))
    return replace(query, after=end)


def _combined(write_id: bytes, parts: Mapping[int, ShardSummary], lost_began_ms: int) -> WriteSummary:
    counts: dict[int, Counts] = {}
    for part in parts.values():
        for collection, added in part.counts.items():
            counts[collection] = _sum(counts.get(collection, Counts()), added)
    first = {group: part.first for group, part in parts.items()}
    began_ms = min([part.began_ms for part in parts.values()])
    return WriteSummary(
        write_id,
        versions.to_unix_ms(min(first.values())),
        next(iter(parts.values())).user,
        counts,
        frozenset([collection for part in parts.values() for collection in part.unrecorded]),
        first,
        began_ms,
        lost_began_ms >= began_ms or any([part.is_trimmed for part in parts.values()]),
        max([(part.found_at, group) for group, part in parts.items()]),
        max([part.statement for part in parts.values()]),
    )


def _sum(counts: Counts, added: Iterable[int]) -> Counts:
    return Counts(*[one + other for one, other in zip(counts, added, strict=True)])
