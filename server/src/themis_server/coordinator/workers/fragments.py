"""Distributed queries: one fragment runs next to the data on each node that leads shards.

    the query's worker  <── rows ── Fragments <── a separate query on this node
                                              <── one on another node, through its cursor

Each fragment is fetched one batch ahead, and its cursor is kept alive as long as the parent query's. A fragment that
cannot start on its node runs on this one instead: its reads reach the data wherever it is.
"""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Final, NamedTuple, Protocol

import msgspec

from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.bindings import Bindings
from themis_server.gateway.request.provenance import Provenance, ServedBy
from themis_server.gateway.routing.covers import cover, prefers_leaders
from themis_server.gateway.routing.replica_selection import Placement, Routing
from themis_server.gateway.routing.trace import RoutingTrace, current_trace
from themis_server.metadata.topology.model import shard_id as shard_name
from themis_server.query.distributed.search_tasks import TASK_TEXT
from themis_server.query.store import FragmentRows, StepProfile
from themis_server.security.rights import Principal
from themis_server.shard.consistency.read_guard import Consistency, SnapshotRef
from themis_server.statemachine.transactions.read_stamps import ReadStamp

_BATCH_ROWS: Final = 20_000
"""Rows per fragment batch, within the byte limit of a batch."""
_FIRST_ROWS: Final = 24
"""If a LIMIT may end the query, batches start at this size, which the first page of a scan fills."""
_IDLE_TTL_MIN_S: Final = 10.0
"""Lets a fragment survive a network hiccup, however short the parent cursor's timeout."""
_RENEWALS: Final = 4
"""Renewals of a waiting fragment per idle timeout."""
_RUN_LOCALLY_ON: Final = frozenset(
    {
        ErrorCode.NODE_UNREACHABLE,
        ErrorCode.NO_LEADER,
        ErrorCode.SHUTTING_DOWN,
        ErrorCode.NOT_READY,
        ErrorCode.NAMESPACE_CONVERTING,
        ErrorCode.OUTCOME_UNKNOWN,
        ErrorCode.TOO_MANY_REQUESTS,
    }
)
"""If starting a fragment fails with one of these, it runs on this node."""


class FirstBatch(NamedTuple):
    """The first batch of a fragment (a `QueryResult` as JSON), and the shard versions that it has read."""

    body: bytes
    session: Mapping[str, int]


class FragmentRunner(Protocol):
    """Runs fragments on any node (`cluster_queries.ClusterQueries`)."""

    async def begin_fragment(self, node_id: str, request: QueryRequest) -> FirstBatch:
        """Start a fragment on a node and return its first batch."""
        ...

    async def next(self, text: str, after: int | None, rows_max: int | None, principal: Principal) -> bytes:
        """Return the batch at a cursor."""
        ...

    async def renew_fragment(self, text: str) -> None:
        """Restart the idle timeout of a fragment's cursor."""
        ...

    async def end_fragment(self, text: str) -> None:
        """Close the cursor of a fragment."""
        ...


class _Warning(msgspec.Struct):
    code: int
    message: str


class _Routing(msgspec.Struct, frozen=True):
    rounds: int = 0


class _Stats(msgspec.Struct):
    documents_scanned: int
    documents_looked_up: int = 0
    spilled_bytes: int = 0
    routing: _Routing = _Routing()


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
    stamps: list[ReadStamp] = []
    reads_later: bool = False


_decode: Final = msgspec.json.Decoder(_Result).decode


def shards_by_node(
    routing: Routing, places: Sequence[Placement], snapshot: SnapshotRef | None, *, is_search: bool = False
) -> dict[str, tuple[int, ...]]:
    """Return the numbers of the shards that each node leads, or keeps of a snapshot; empty if one has no leader.

    A node's search index covers all its replicas, so a search takes only one node of each copyset if it can.
    """
    if snapshot is not None:
        nodes = [snapshot.nodes.get(place.group) for place in places]
    elif is_search and not prefers_leaders(routing, places):
        nodes = cover(routing, places)
    else:
        nodes = list(map(routing.leader, places))
    found: dict[str, list[int]] = {}
    for node_id, place in zip(nodes, places, strict=True):
        if node_id is None:
            return {}
        found.setdefault(node_id, []).append(place.group)
    return {node_id: tuple(shards) for node_id, shards in found.items()}


class Fragments:
    """The fragments of one query. Event loop only."""

    def __init__(
        self,
        me: str,
        request: QueryRequest,
        shards_by_node: Mapping[str, tuple[int, ...]],
        runner: FragmentRunner,
        provenance: Provenance,
    ) -> None:
        """The fragments start at the first call of `next`."""
        self._node_id = me
        # A fragment returns rows even if the parent query is only explained.
        self._request = msgspec.structs.replace(
            request,
            explain=False,
            profile=request.profile and not request.is_index_build,
            idle_ttl_s=max(request.idle_ttl_s, _IDLE_TTL_MIN_S),
        )
        self._shards_by_node = shards_by_node
        self._runner = runner
        self._provenance = provenance
        self._ready: asyncio.Queue[FragmentRows | Exception | None] = asyncio.Queue(len(shards_by_node))
        self._running: list[asyncio.Task[None]] = []
        self._unfinished = len(shards_by_node)
        self._batch_rows = _BATCH_ROWS
        self._may_end_early = False
        self._delivered_rows = 0
        self._separate: list[Fragments] = []
        self._begun = {node_id: asyncio.Event() for node_id in shards_by_node}
        self._reads_later: dict[str, bool] = {}

    def configure(self, now_ms: int, bindings: Bindings, *, may_end_early: bool) -> None:
        """Before they start, give them the query's `DATE_NOW()`, its collections, and whether a LIMIT follows."""
        self._may_end_early = may_end_early
        self._request = msgspec.structs.replace(self._request, now_ms=now_ms, bindings=tuple(bindings.ids.items()))

    def for_task(
        self, task: bytes, nodes: Mapping[str, tuple[int, ...]], consistency: Consistency, *, reads_documents: bool
    ) -> Fragments:
        """Return fragments that run a search task on some nodes; without any, on the same ones."""
        is_stamped = self._request.is_stamped and reads_documents
        request = msgspec.structs.replace(
            self._request,
            text=TASK_TEXT,
            params=task,
            consistency=consistency,
            is_stamped=is_stamped,
            prefer_inline=True,
        )
        return Fragments(self._node_id, request, nodes or self._shards_by_node, self._runner, self._provenance)

    def _start(self) -> None:
        if not self._running:
            trace = current_trace() or RoutingTrace(self._provenance)
            self._running = [
                asyncio.create_task(self._run(node_id, shards, trace, trace.completed), name=f"query-part-{node_id}")
                for node_id, shards in self._shards_by_node.items()
            ]

    async def next_of(self, source: int) -> FragmentRows | None:
        """Like `next` for one fragment, for a merge. Each then has its own queue, so that none can run far ahead."""
        if not self._separate:
            for node_id, shards in self._shards_by_node.items():
                one = Fragments(self._node_id, self._request, {node_id: shards}, self._runner, self._provenance)
                one._batch_rows = max(_BATCH_ROWS // len(self._shards_by_node), 1)
                one._may_end_early = self._may_end_early
                one._start()
                self._separate.append(one)
        return await self._separate[source].next()

    async def next(self) -> FragmentRows | None:
        """Return rows of any fragment, or None after the last; raises the error of a failed fragment."""
        self._start()
        while self._unfinished:
            found = await self._ready.get()
            if isinstance(found, Exception):
                raise found
            if found is not None:
                return found
            self._unfinished -= 1
        return None

    async def have_all_stamps(self) -> bool:
        """Wait for the first batch of each running fragment; return whether no later batch can add a read."""
        for one in self._separate:
            if not await one.have_all_stamps():
                return False
        for begun in self._begun.values() if self._running else ():
            await begun.wait()
        return not any(self._reads_later.values())

    def close(self) -> None:
        """Cancel the fragments that still run, and fail a call of `next` that waits for them."""
        for one in self._separate:
            one.close()
        for task in self._running:
            task.cancel()
        for begun in self._begun.values():
            begun.set()
        while not self._ready.empty():
            self._ready.get_nowait()
        if self._unfinished:
            self._ready.put_nowait(ThemisServerError(ErrorCode.QUERY_STOPPED, "the query has ended"))

    def _next_batch_rows(self) -> int:
        """Under a LIMIT, the fragments read ahead only in proportion to what the query has taken."""
        if not self._may_end_early:
            return self._batch_rows
        return min(max(2 * self._delivered_rows // len(self._shards_by_node), _FIRST_ROWS), self._batch_rows)

    async def _run(self, node_id: str, shards: tuple[int, ...], trace: RoutingTrace, rounds: int) -> None:
        rounds = trace.send(node_id, map(shard_name, shards), rounds)
        cursor: str | None = None
        batch_rows = self._next_batch_rows()
        try:
            first = await self._begin(
                node_id, msgspec.structs.replace(self._request, fragment_shards=shards, rows_max=batch_rows)
            )
            for shard_id, version in first.session.items():
                self._provenance.add(ServedBy(node_id, shard_id, "leader", 0, version))
            body: bytes | None = first.body
            scanned = looked_up = spilled = warning_count = 0
            while body is not None:
                result = _decode(body)
                cursor, extra = result.cursor, result.extra
                self._provenance.stamps += result.stamps
                self._reads_later[node_id] = result.reads_later
                self._begun[node_id].set()
                trace.complete(rounds + extra.stats.routing.rounds)
                warnings = tuple([(warning.code, warning.message) for warning in extra.warnings[warning_count:]])
                count, warning_count, body = extra.stats.documents_scanned - scanned, len(extra.warnings), None
                scanned += count
                steps = () if extra.plan is None else extra.plan.steps
                size, spilled = extra.stats.spilled_bytes - spilled, extra.stats.spilled_bytes
                lookups, looked_up = extra.stats.documents_looked_up - looked_up, extra.stats.documents_looked_up
                rows = FragmentRows(bytes(result.results), warnings, count, node_id, steps, size, lookups)
                await self._enqueue(rows, cursor)
                if cursor is not None:
                    self._delivered_rows += batch_rows
                    batch_rows = self._next_batch_rows()
                    rounds = trace.send(node_id, (), rounds)
                    body = await self._runner.next(cursor, None, batch_rows, self._request.principal)
            await self._ready.put(None)
        except asyncio.CancelledError:
            if cursor is not None:
                with suppress(ThemisServerError):  # otherwise its idle timeout ends it
                    await self._runner.end_fragment(cursor)
            raise
        except Exception as error:  # every error has to reach the consumer
            self._begun[node_id].set()
            await self._ready.put(error)

    async def _enqueue(self, rows: FragmentRows, cursor: str | None) -> None:
        """Queue rows, renewing the cursor meanwhile: the wait lasts until the client has consumed earlier ones."""
        renewing = None if cursor is None else asyncio.create_task(self._renew(cursor), name="query-part-renewal")
        try:
            await self._ready.put(rows)
        finally:
            if renewing is not None:
                renewing.cancel()

    async def _renew(self, cursor: str) -> None:
        while True:
            await asyncio.sleep(self._request.idle_ttl_s / _RENEWALS)
            with suppress(ThemisServerError):  # if the fragment is lost, the next fetch reports it
                await self._runner.renew_fragment(cursor)

    async def _begin(self, node_id: str, request: QueryRequest) -> FirstBatch:
        try:
            return await self._runner.begin_fragment(node_id, request)
        except ThemisServerError as error:
            if node_id == self._node_id or error.code not in _RUN_LOCALLY_ON:
                raise
        return await self._runner.begin_fragment(self._node_id, request)
