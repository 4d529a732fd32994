"""The parts of a query that run next to the data: one in each node that leads some of the shards.

    worker of the query  <── rows ── Parts <── a query of its own in this node
                                          <── one in another node, by its cursor

Each part is an answer ahead of what was taken, and its cursor is kept alive for as long as the query's own. One that
never began where it should runs here instead: its reads find the data wherever that is.
"""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from contextlib import suppress
from typing import Final, NamedTuple, Protocol

import msgspec

from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.provenance import Provenance, ServedBy
from themis_server.gateway.routing import Routing
from themis_server.query.store import FragmentRows, StepProfile

_BATCH_ROWS: Final = 20_000
"""So many rows a part sends at once, if they are no more bytes than an answer may have."""
_IDLE_TTL_MIN_S: Final = 10.0
"""A part outlasts a hiccup between nodes, however short the life of its query's cursor."""
_RENEWALS: Final = 4
"""So often a waiting part is renewed within the life of its cursor."""
_RUN_LOCALLY_ON: Final = frozenset(
    {
        ErrorCode.NODE_UNREACHABLE,
        ErrorCode.NO_LEADER,
        ErrorCode.SHUTTING_DOWN,
        ErrorCode.NOT_READY,
        ErrorCode.OUTCOME_UNKNOWN,
        ErrorCode.TOO_MANY_REQUESTS,
    }
)
"""After these a part that has not begun runs here."""


class FirstBatch(NamedTuple):
    """The first rows of a part, as a `QueryResult` in JSON, and up to where it has seen its shards."""

    body: bytes
    session: Mapping[str, int]


class FragmentRunner(Protocol):
    """Runs parts wherever they belong (see `everywhere`)."""

    async def begin_fragment(self, node_id: str, asked: QueryRequest) -> FirstBatch:
        """Run a part in a node and return its first rows."""
        ...

    async def next(self, text: str, after: int | None, rows_max: int | None) -> bytes:
        """Return the rows that a cursor leads to."""
        ...

    async def renew_fragment(self, text: str) -> None:
        """Restart the idle timeout of the part that a cursor leads to."""
        ...

    async def end_fragment(self, text: str) -> None:
        """End the part that a cursor leads to."""
        ...


class _Warning(msgspec.Struct):
    code: int
    message: str


class _Stats(msgspec.Struct):
    documents_scanned: int


class _Plan(msgspec.Struct):
    steps: tuple[StepProfile, ...]


class _Extra(msgspec.Struct):
    warnings: list[_Warning]
    stats: _Stats
    plan: _Plan | None = None


class _Result(msgspec.Struct):
    results: msgspec.Raw
    extra: _Extra
    cursor: str | None = None


_decode: Final = msgspec.json.Decoder(_Result).decode


def shards_by_leader(routing: Routing) -> dict[str, tuple[int, ...]]:
    """Return the nodes that lead shards, with the numbers of these; nothing if one has no leader that is known."""
    found: dict[str, list[int]] = {}
    for place in routing.placements():
        leader = routing.leader(place)
        if leader is None:
            return {}
        found.setdefault(leader, []).append(place.group)
    return {node_id: tuple(shards) for node_id, shards in found.items()}


class Fragments:
    """The parts of one query. Belongs to the event loop."""

    def __init__(
        self,
        me: str,
        asked: QueryRequest,
        places: Mapping[str, tuple[int, ...]],
        runner: FragmentRunner,
        sources: Provenance,
    ) -> None:
        """Prepare; nothing runs before the first rows are wanted."""
        self._node_id = me
        # A part answers rows, also where only the plan of the whole is wanted.
        self._request = msgspec.structs.replace(
            asked,
            explain=False,
            profile=asked.profile and not asked.is_index_build,
            idle_ttl_s=max(asked.idle_ttl_s, _IDLE_TTL_MIN_S),
        )
        self._shards_by_node = places
        self._runner = runner
        self._provenance = sources
        self._ready: asyncio.Queue[FragmentRows | Exception | None] = asyncio.Queue(len(places))
        self._running: list[asyncio.Task[None]] = []
        self._unfinished = len(places)

    async def next(self) -> FragmentRows | None:
        """Return rows of any part, None after the last; raises what a part has ended in."""
        if not self._running:
            self._running = [
                asyncio.create_task(self._run(node_id, shards), name=f"query-part-{node_id}")
                for node_id, shards in self._shards_by_node.items()
            ]
        while self._unfinished:
            found = await self._ready.get()
            if isinstance(found, Exception):
                raise found
            if found is not None:
                return found
            self._unfinished -= 1
        return None

    def close(self) -> None:
        """End what still runs."""
        for task in self._running:
            task.cancel()

    async def _run(self, node_id: str, shards: tuple[int, ...]) -> None:
        cursor: str | None = None
        try:
            begun = await self._begin(
                node_id, msgspec.structs.replace(self._request, fragment_shards=shards, rows_max=_BATCH_ROWS)
            )
            for shard_id, version in begun.session.items():
                self._provenance.add(ServedBy(node_id, shard_id, "leader", 0, version))
            body: bytes | None = begun.body
            scanned = told = 0
            while body is not None:
                result = _decode(body)
                cursor, extra = result.cursor, result.extra
                warnings = tuple([(warning.code, warning.message) for warning in extra.warnings[told:]])
                count, told, body = extra.stats.documents_scanned - scanned, len(extra.warnings), None
                scanned += count
                steps = () if extra.plan is None else extra.plan.steps
                await self._enqueue(FragmentRows(bytes(result.results), warnings, count, node_id, steps), cursor)
                if cursor is not None:
                    body = await self._runner.next(cursor, None, None)
            await self._ready.put(None)
        except asyncio.CancelledError:
            if cursor is not None:
                with suppress(ThemisServerError):  # it ends by itself when nobody asks for its rows
                    await self._runner.end_fragment(cursor)
            raise
        except Exception as error:  # whoever waits for rows has to be told, whatever it is
            await self._ready.put(error)

    async def _enqueue(self, rows: FragmentRows, cursor: str | None) -> None:
        """Wait until there is room for rows: that takes as long as the client needs for those of all parts."""
        renewing = None if cursor is None else asyncio.create_task(self._renew(cursor), name="query-part-renewal")
        try:
            await self._ready.put(rows)
        finally:
            if renewing is not None:
                renewing.cancel()

    async def _renew(self, cursor: str) -> None:
        while True:
            await asyncio.sleep(self._request.idle_ttl_s / _RENEWALS)
            with suppress(ThemisServerError):  # if the part is lost, the request for its next rows says so
                await self._runner.renew_fragment(cursor)

    async def _begin(self, node_id: str, asked: QueryRequest) -> FirstBatch:
        try:
            return await self._runner.begin_fragment(node_id, asked)
        except ThemisServerError as error:
            if node_id == self._node_id or error.code not in _RUN_LOCALLY_ON:
                raise
        return await self._runner.begin_fragment(self._node_id, asked)
