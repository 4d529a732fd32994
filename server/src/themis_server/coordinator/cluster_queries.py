"""The queries of all nodes, as seen from any of them.

The methods between nodes (MessagePack; fields may be added, with defaults):

    query.next      rows of a cursor of the node that is asked: a `QueryResult` as JSON
    query.close     end the query of such a cursor
    query.renew     restart the idle timeout of such a cursor
    query.part      run the part of a query that works next to the data, and answer its first rows
    query.stop      stop the queries that have an id
    query.list      those that run, or the latest that were slow
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Final, NamedTuple, TypeVar

import msgspec

from themis_server import __version__
from themis_server.coordinator import failures
from themis_server.coordinator.fragments import FirstBatch
from themis_server.coordinator.query_info import QueryInfo
from themis_server.coordinator.query_manager import Cursor, QueryManager, parse_cursor
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway import session
from themis_server.gateway.cluster_health import ClusterHealth
from themis_server.gateway.node_calls import NodeCalls
from themis_server.metadata.topology import Node
from themis_server.peer.identity import Identity
from themis_server.shard.read_guard import Consistency, Level

NEXT: Final = "query.next"
CLOSE: Final = "query.close"
RENEW: Final = "query.renew"
FRAGMENT: Final = "query.part"
STOP: Final = "query.stop"
LIST: Final = "query.list"

_FRAGMENT_GRACE_S: Final = 5.0
"""So much longer than a part may work its node has to answer."""
_NEXT_WAIT_S: Final = 590.0
"""So long another node may compute rows; whoever asks again then is answered them when they are there."""

T = TypeVar("T")
Handler = Callable[[Identity, bytes], Awaitable[bytes]]


class NextRequest(msgspec.Struct, frozen=True):
    """Which rows are wanted: see `Query.next`."""

    token: str
    number: int
    after: int | None = None
    rows_max: int | None = None


class CursorRequest(msgspec.Struct, frozen=True):
    """The query of which cursor is to end, or to be renewed."""

    token: str


class StopRequest(msgspec.Struct, frozen=True):
    """The queries of which id are to stop."""

    query_id: str


class ListRequest(msgspec.Struct, frozen=True):
    """Which queries are to be shown: the slow ones, or those that run."""

    slow: bool = False


class StopResponse(msgspec.Struct, frozen=True):
    """A query that does not run any more, and whether it did until now."""

    query_id: str
    stopped: bool


class FragmentRequest(msgspec.Struct, frozen=True):
    """A part of a query: the question as it was asked, and which shards it reads (see `QueryRequest`)."""

    text: str
    params: bytes
    namespace: str
    shards: tuple[int, ...]
    query_id: str
    rows_max: int
    runtime_s: float
    memory_bytes_max: int
    idle_ttl_s: float
    full_count: bool = False
    fail_on_warning: bool = False
    max_warning_count: int = 10
    rules: tuple[str, ...] = ()
    level: int = 0
    max_lag_ms: int = 0
    session: dict[str, int] = {}
    remembers: bool = False
    release: str = ""
    """That of the node that asks. Each plans the part anew, and another release may do that in another way."""
    profile: bool = False


class FragmentResponse(msgspec.Struct, frozen=True):
    """The first rows of a part, as a `QueryResult` in JSON, and up to where it has seen its shards."""

    body: bytes
    session: dict[str, int]


class QueryListing(NamedTuple):
    """Queries of all nodes that answered, and the ids of the others."""

    queries: list[QueryInfo]
    missing: list[str]


_encode = msgspec.msgpack.Encoder().encode
_next_request = msgspec.msgpack.Decoder(NextRequest)
_cursor_request = msgspec.msgpack.Decoder(CursorRequest)
_fragment_request = msgspec.msgpack.Decoder(FragmentRequest)
_fragment_response = msgspec.msgpack.Decoder(FragmentResponse)
_stop_request = msgspec.msgpack.Decoder(StopRequest)
_list_request = msgspec.msgpack.Decoder(ListRequest)
_stop_response = msgspec.msgpack.Decoder(StopResponse)
_query_infos = msgspec.msgpack.Decoder(list[QueryInfo])


class ClusterQueries:
    """Finds queries wherever they run. Belongs to the event loop."""

    def __init__(self, me: str, here: QueryManager, standing: ClusterHealth, calls: NodeCalls) -> None:
        self._node_id = me
        self._manager = here
        self._standing = standing
        self._calls = calls

    def handlers(self) -> dict[str, Handler]:
        """Return the methods for other nodes."""
        here = self._manager

        async def following(_: Identity, payload: bytes) -> bytes:
            asked = _decode(_next_request, payload)
            cursor = Cursor(self._node_id, asked.token, asked.number)
            return (await here.next(cursor, asked.after, asked.rows_max)).body

        async def close(_: Identity, payload: bytes) -> bytes:
            return _encode(
                StopResponse(*here.close_cursor(Cursor(self._node_id, _decode(_cursor_request, payload).token, 0)))
            )

        async def renew(_: Identity, payload: bytes) -> bytes:
            here.renew(_decode(_cursor_request, payload).token)
            return b""

        async def part(_: Identity, payload: bytes) -> bytes:
            asked = _decode(_fragment_request, payload)
            if asked.release != __version__:
                raise not_ready("parts of a query run in nodes of its release; these are being upgraded")
            body, seen = await self._run_fragment_locally(_from_wire(asked))
            return _encode(FragmentResponse(body, dict(seen)))

        async def stop(_: Identity, payload: bytes) -> bytes:
            query_id = _decode(_stop_request, payload).query_id
            return _encode(StopResponse(query_id, here.stop(query_id)))

        async def show(_: Identity, payload: bytes) -> bytes:
            return _encode(here.slow() if _decode(_list_request, payload).slow else here.running())

        return {NEXT: following, CLOSE: close, RENEW: renew, FRAGMENT: part, STOP: stop, LIST: show}

    # Cursors

    async def next(self, text: str, after: int | None, rows_max: int | None) -> bytes:
        """Return the rows that a cursor leads to, as a `QueryResult` in JSON; raises `ThemisServerError`."""
        cursor = parse_cursor(text)
        if cursor.node_id == self._node_id:
            return (await self._manager.next(cursor, after, rows_max)).body
        asked = NextRequest(cursor.token, cursor.number, after, rows_max)
        try:
            return await self._calls.call(self._node(cursor), NEXT, _encode(asked), timeout_s=_NEXT_WAIT_S, lane="bulk")
        except ThemisServerError as error:
            if error.code == ErrorCode.OUTCOME_UNKNOWN:  # to ask again does no harm
                raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, error.detail, retry_after_s=1) from None
            raise

    async def close(self, text: str) -> StopResponse:
        """End the query of a cursor; one that has ended already is no error."""
        cursor = parse_cursor(text)
        if cursor.node_id == self._node_id:
            return StopResponse(*self._manager.close_cursor(cursor))
        return _stop_response.decode(
            await self._calls.read(self._node(cursor), CLOSE, _encode(CursorRequest(cursor.token)))
        )

    def _node(self, cursor: Cursor) -> Node:
        node = self._standing.topology.node(cursor.node_id)
        if node is None:
            raise failures.cursor_not_found(f"{cursor.node_id} is no node of this cluster")
        return node

    # Parts of queries

    async def begin_fragment(self, node_id: str, asked: QueryRequest) -> FirstBatch:
        """Run a part of a query in a node and return its first rows; raises `ThemisServerError`."""
        if node_id == self._node_id:
            return await self._run_fragment_locally(asked)
        node = self._standing.topology.node(node_id)
        if node is None:
            raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, f"{node_id} is no node of this cluster any more")
        payload = _encode(_to_wire(asked))
        found = await self._calls.call(
            node, FRAGMENT, payload, timeout_s=asked.runtime_s + _FRAGMENT_GRACE_S, lane="bulk"
        )
        begun = _fragment_response.decode(found)
        return FirstBatch(begun.body, begun.session)

    async def _run_fragment_locally(self, asked: QueryRequest) -> FirstBatch:
        first = await self._manager.run(asked)
        return FirstBatch(first.body, session.parse(first.session) if first.session else {})

    async def renew_fragment(self, text: str) -> None:
        """Restart the idle timeout of the part that a cursor leads to; parts run in nodes of this release only."""
        cursor = parse_cursor(text)
        if cursor.node_id == self._node_id:
            self._manager.renew(cursor.token)
        else:
            await self._calls.read(self._node(cursor), RENEW, _encode(CursorRequest(cursor.token)))

    async def end_fragment(self, text: str) -> None:
        """End the part that a cursor leads to."""
        await self.close(text)

    # Queries

    async def stop(self, query_id: str) -> StopResponse:
        """Stop a query, wherever it runs.

        Raises:
            ThemisServerError: node_unreachable: it was not found, and a node that may run it did not answer.
        """
        if self._manager.stop(query_id):
            return StopResponse(query_id, True)
        answers = await self._calls.read_each(
            self._peers(), STOP, _encode(StopRequest(query_id)), _stop_response.decode
        )
        if any(answer is not None and answer.stopped for answer in answers.values()):
            return StopResponse(query_id, True)
        silent = [node_id for node_id, answer in answers.items() if answer is None and not self._is_down(node_id)]
        if silent:
            raise ThemisServerError(
                ErrorCode.NODE_UNREACHABLE,
                f"no node that answered runs the query, and {', '.join(silent)} did not answer",
                retry_after_s=1,
            )
        return StopResponse(query_id, False)

    async def running(self) -> QueryListing:
        """Return the queries that run, the oldest first."""
        everyone = await self._list_all(self._manager.running(), ListRequest())
        return QueryListing(sorted(everyone.queries, key=lambda query: query.started_ms), everyone.missing)

    async def slow(self) -> QueryListing:
        """Return the latest that took long, the latest first."""
        everyone = await self._list_all(self._manager.slow(), ListRequest(slow=True))
        return QueryListing(sorted(everyone.queries, key=_ended_ms, reverse=True), everyone.missing)

    async def _list_all(self, here: list[QueryInfo], asked: ListRequest) -> QueryListing:
        answers = await self._calls.read_each(self._peers(), LIST, _encode(asked), _query_infos.decode)
        found = [query for answer in answers.values() if answer is not None for query in answer]
        return QueryListing([*here, *found], [node_id for node_id, answer in answers.items() if answer is None])

    def _peers(self) -> list[Node]:
        return [node for node in self._standing.topology.nodes if node.node_id != self._node_id]

    def _is_down(self, node_id: str) -> bool:
        return self._standing.health(node_id).health == "down"


def _to_wire(asked: QueryRequest) -> FragmentRequest:
    level, max_lag_ms, seen = asked.consistency
    return FragmentRequest(
        asked.text,
        asked.params,
        asked.namespace,
        asked.fragment_shards,
        asked.query_id,
        asked.rows_max,
        asked.runtime_s,
        asked.memory_bytes_max,
        asked.idle_ttl_s,
        asked.full_count,
        asked.fail_on_warning,
        asked.max_warning_count,
        asked.rules,
        int(level),
        max_lag_ms,
        dict(seen),
        asked.use_cache,
        __version__,
        asked.profile,
    )


def _from_wire(part: FragmentRequest) -> QueryRequest:
    return QueryRequest(
        text=part.text,
        params=part.params,
        namespace=part.namespace,
        rows_max=part.rows_max,
        runtime_s=part.runtime_s,
        memory_bytes_max=part.memory_bytes_max,
        idle_ttl_s=part.idle_ttl_s,
        query_id=part.query_id,
        full_count=part.full_count,
        fail_on_warning=part.fail_on_warning,
        max_warning_count=part.max_warning_count,
        rules=part.rules,
        consistency=Consistency(Level(part.level), part.max_lag_ms, part.session),
        use_cache=part.remembers,
        fragment_shards=part.shards,
        profile=part.profile,
    )


def _ended_ms(query: QueryInfo) -> float:
    return query.started_ms + query.running_s * 1000


def _decode(decoder: msgspec.msgpack.Decoder[T], payload: bytes) -> T:
    try:
        return decoder.decode(payload)
    except msgspec.MsgspecError as error:
        raise ThemisServerError(ErrorCode.INVALID_BODY, f"the call cannot be read: {error}") from None
