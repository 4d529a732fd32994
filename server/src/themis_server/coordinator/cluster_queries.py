"""Operations on the queries of the whole cluster, from any node.

The peer methods (MessagePack; fields may be added, with defaults):

    query.next      fetch a batch from a cursor of the called node: a `QueryResult` as JSON
    query.close     close such a cursor
    query.renew     restart the idle timeout of such a cursor
    query.part      start a query fragment and return its first batch
    query.stop      stop the queries with an id
    query.list      list the running queries, or the recent slow ones
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import Final, NamedTuple, TypeVar

import msgspec

from themis_server import __version__
from themis_server.coordinator import failures
from themis_server.coordinator.monitoring.query_access import supervises, visible
from themis_server.coordinator.monitoring.query_info import QueryInfo
from themis_server.coordinator.monitoring.slow_statements import SlowStatement, merge_visible
from themis_server.coordinator.query_manager import Cursor, QueryManager, parse_cursor
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.workers.fragments import FirstBatch
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.request import session
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.topology.model import Node
from themis_server.peer.identity import Identity
from themis_server.query.distributed.search_tasks import TASK_TEXT
from themis_server.security.rights import NOBODY, SYSTEM, Principal
from themis_server.shard.consistency.read_guard import Consistency, Level, SnapshotRef

NEXT: Final = "query.next"
CLOSE: Final = "query.close"
RENEW: Final = "query.renew"
FRAGMENT: Final = "query.part"
STOP: Final = "query.stop"
LIST: Final = "query.list"

_FRAGMENT_GRACE_S: Final = 5.0
"""Added to a fragment's time limit to give the timeout of the call."""
_NEXT_WAIT_S: Final = 590.0
"""The timeout for fetching a batch from another node. The query continues, and a retry gets the batch."""

T = TypeVar("T")
Handler = Callable[[Identity, bytes], Awaitable[bytes]]


class NextRequest(msgspec.Struct, frozen=True):
    """The arguments of `RunningQuery.next`."""

    token: str
    number: int
    after: int | None = None
    rows_max: int | None = None
    principal: Principal = NOBODY


class CursorRequest(msgspec.Struct, frozen=True):
    """The cursor to close or renew."""

    token: str
    principal: Principal = NOBODY


class StopRequest(msgspec.Struct, frozen=True):
    """The arguments of `QueryManager.stop`."""

    query_id: str
    principal: Principal = NOBODY
    of_others: bool = False


class ListRequest(msgspec.Struct, frozen=True):
    """Whether to list the slow queries or the running ones."""

    slow: bool = False
    with_statements: bool = False
    """Asks for a `SlowResponse` instead of a list of queries."""


class SlowResponse(msgspec.Struct, frozen=True):
    """The slow queries of a node, and their totals."""

    queries: list[QueryInfo]
    statements: list[SlowStatement]


class StopResponse(msgspec.Struct, frozen=True):
    """`stopped` is False if the query had already ended."""

    query_id: str
    stopped: bool


class FragmentRequest(msgspec.Struct, frozen=True):
    """The wire form of a fragment's `QueryRequest`. `remembers` is its `use_cache`."""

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
    """The caller's release. Each node plans the fragment itself, and another release may plan it differently."""
    profile: bool = False
    snapshot: SnapshotRef | None = None
    table_epoch: int = 0
    principal: Principal = NOBODY
    now_ms: int = 0
    bindings: tuple[tuple[tuple[str, str], int], ...] = ()
    is_stamped: bool = False


class FragmentResponse(msgspec.Struct, frozen=True):
    """The first batch of a fragment (a `QueryResult` as JSON), and the shard versions that it has read."""

    body: bytes
    session: dict[str, int]


class QueryListing(NamedTuple):
    """The queries of the nodes that responded, and the ids of the nodes that did not."""

    queries: list[QueryInfo]
    missing: list[str]
    statements: list[SlowStatement] | None = None


_encode = msgspec.msgpack.Encoder().encode
_next_request = msgspec.msgpack.Decoder(NextRequest)
_cursor_request = msgspec.msgpack.Decoder(CursorRequest)
_fragment_request = msgspec.msgpack.Decoder(FragmentRequest)
_fragment_response = msgspec.msgpack.Decoder(FragmentResponse)
_stop_request = msgspec.msgpack.Decoder(StopRequest)
_list_request = msgspec.msgpack.Decoder(ListRequest)
_stop_response = msgspec.msgpack.Decoder(StopResponse)
_list_response = msgspec.msgpack.Decoder(list[QueryInfo] | SlowResponse)


class ClusterQueries:
    """Routes query operations to the node that runs the query. Event loop only."""

    def __init__(self, me: str, manager: QueryManager, cluster_health: ClusterHealth, calls: NodeCalls) -> None:
        self._node_id = me
        self._manager = manager
        self._cluster_health = cluster_health
        self._calls = calls

    def handlers(self) -> dict[str, Handler]:
        """Return the handlers of the peer methods."""
        manager = self._manager

        async def next_batch(_: Identity, payload: bytes) -> bytes:
            request = _decode(_next_request, payload)
            cursor = Cursor(self._node_id, request.token, request.number)
            return (await manager.next(cursor, request.after, request.rows_max, request.principal)).body

        async def close(_: Identity, payload: bytes) -> bytes:
            request = _decode(_cursor_request, payload)
            cursor = Cursor(self._node_id, request.token, 0)
            return _encode(StopResponse(*manager.close_cursor(cursor, request.principal)))

        async def renew(_: Identity, payload: bytes) -> bytes:
            manager.renew(_decode(_cursor_request, payload).token)
            return b""

        async def fragment(_: Identity, payload: bytes) -> bytes:
            request = _decode(_fragment_request, payload)
            if request.release != __version__:
                raise not_ready(
                    "the cluster is being upgraded, and query fragments run only on nodes of the same release"
                )
            body, versions = await self._run_fragment_locally(_from_wire(request))
            return _encode(FragmentResponse(body, dict(versions)))

        async def stop(_: Identity, payload: bytes) -> bytes:
            request = _decode(_stop_request, payload)
            return _encode(StopResponse(request.query_id, self._stop_locally(request)))

        async def list_queries(_: Identity, payload: bytes) -> bytes:
            return _encode(await self._list_locally(_decode(_list_request, payload)))

        return {NEXT: next_batch, CLOSE: close, RENEW: renew, FRAGMENT: fragment, STOP: stop, LIST: list_queries}

    # Cursors

    async def next(self, text: str, after: int | None, rows_max: int | None, principal: Principal) -> bytes:
        """Return the batch at a cursor, as a `QueryResult` in JSON; raises `ThemisServerError`."""
        cursor = parse_cursor(text)
        if cursor.node_id == self._node_id:
            return (await self._manager.next(cursor, after, rows_max, principal)).body
        request = NextRequest(cursor.token, cursor.number, after, rows_max, principal)
        try:
            return await self._calls.call(
                self._node(cursor), NEXT, _encode(request), timeout_s=_NEXT_WAIT_S, lane="bulk"
            )
        except ThemisServerError as error:
            if error.code == ErrorCode.OUTCOME_UNKNOWN:  # fetching is idempotent
                raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, error.detail, retry_after_s=1) from None
            raise

    async def close(self, text: str, principal: Principal) -> StopResponse:
        """Close a cursor; it is not an error if its query has already ended."""
        cursor = parse_cursor(text)
        if cursor.node_id == self._node_id:
            return StopResponse(*self._manager.close_cursor(cursor, principal))
        return _stop_response.decode(
            await self._calls.read(self._node(cursor), CLOSE, _encode(CursorRequest(cursor.token, principal)))
        )

    def _node(self, cursor: Cursor) -> Node:
        node = self._cluster_health.topology.node(cursor.node_id)
        if node is None:
            raise failures.cursor_not_found(f"{cursor.node_id} is not a node of this cluster")
        return node

    # Fragments

    async def begin_fragment(self, node_id: str, request: QueryRequest) -> FirstBatch:
        """Start a fragment on a node and return its first batch; raises `ThemisServerError`."""
        if node_id == self._node_id:
            return await self._run_fragment_locally(request)
        node = self._cluster_health.topology.node(node_id)
        if node is None:
            raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, f"{node_id} is no longer a node of this cluster")
        payload = _encode(_to_wire(request))
        found = await self._calls.call(
            node, FRAGMENT, payload, timeout_s=request.runtime_s + _FRAGMENT_GRACE_S, lane="bulk"
        )
        response = _fragment_response.decode(found)
        return FirstBatch(response.body, response.session)

    async def _run_fragment_locally(self, request: QueryRequest) -> FirstBatch:
        first = await self._manager.run(request)
        return FirstBatch(first.body, session.parse(first.session) if first.session else {})

    async def renew_fragment(self, text: str) -> None:
        """Restart the idle timeout of a fragment's cursor. Its node runs this release, so it has the method."""
        cursor = parse_cursor(text)
        if cursor.node_id == self._node_id:
            self._manager.renew(cursor.token)
        else:
            await self._calls.read(self._node(cursor), RENEW, _encode(CursorRequest(cursor.token)))

    async def end_fragment(self, text: str) -> None:
        """Close the cursor of a fragment."""
        await self.close(text, SYSTEM)

    # Queries

    async def stop(self, query_id: str, principal: Principal) -> StopResponse:
        """Stop a query on whichever node runs it. Clients choose ids, so the caller's own hides those of other users.

        Raises:
            ThemisServerError: node_unreachable, if it was not found and a node that might run it did not respond.
        """
        response = await self._stop(StopRequest(query_id, principal))
        if not response.stopped and supervises(self._manager.access, principal):
            response = await self._stop(StopRequest(query_id, principal, of_others=True))
        return response

    def _stop_locally(self, request: StopRequest) -> bool:
        return self._manager.stop(request.query_id, request.principal, of_others=request.of_others)

    async def _stop(self, request: StopRequest) -> StopResponse:
        query_id = request.query_id
        if self._stop_locally(request):
            return StopResponse(query_id, True)
        responses = await self._calls.read_each(self._peers(), STOP, _encode(request), _stop_response.decode)
        if any(response is not None and response.stopped for response in responses.values()):
            return StopResponse(query_id, True)
        unresponsive = [
            node_id for node_id, response in responses.items() if response is None and not self._is_down(node_id)
        ]
        if unresponsive:
            raise ThemisServerError(
                ErrorCode.NODE_UNREACHABLE,
                f"the query was not found, but {', '.join(unresponsive)} did not respond; retry later",
                retry_after_s=1,
            )
        return StopResponse(query_id, False)

    async def running(self, principal: Principal) -> QueryListing:
        """Return the running queries, oldest first."""
        listing = await self._list_all(ListRequest(), principal)
        return QueryListing(sorted(listing.queries, key=lambda query: query.started_ms), listing.missing)

    async def slow(self, principal: Principal) -> QueryListing:
        """Return the recent slow queries, newest first."""
        listing = await self._list_all(ListRequest(slow=True, with_statements=True), principal)
        return QueryListing(sorted(listing.queries, key=_ended_ms, reverse=True), listing.missing, listing.statements)

    async def _list_locally(self, request: ListRequest) -> list[QueryInfo] | SlowResponse:
        manager = self._manager
        if request.with_statements:
            return SlowResponse(manager.slow(), await manager.slow_statements.advised())
        return manager.slow() if request.slow else manager.running()

    async def _list_all(self, request: ListRequest, principal: Principal) -> QueryListing:
        local, responses = await asyncio.gather(
            self._list_locally(request),
            self._calls.read_each(self._peers(), LIST, _encode(request), _list_response.decode),
        )
        queries, statements, access = [], [], self._manager.access
        for response in (local, *responses.values()):
            if isinstance(response, SlowResponse):
                queries += response.queries
                statements += response.statements
            elif response is not None:
                queries += response
        missing = [node_id for node_id, response in responses.items() if response is None]
        return QueryListing(visible(access, principal, queries), missing, merge_visible(access, principal, statements))

    def _peers(self) -> list[Node]:
        return [node for node in self._cluster_health.topology.nodes if node.node_id != self._node_id]

    def _is_down(self, node_id: str) -> bool:
        return self._cluster_health.health(node_id).health == "down"


def _to_wire(request: QueryRequest) -> FragmentRequest:
    level, max_lag_ms, versions, snapshot, *_ = request.consistency
    return FragmentRequest(
        request.text,
        request.params,
        request.namespace,
        request.fragment_shards,
        request.query_id,
        request.rows_max,
        request.runtime_s,
        request.memory_bytes_max,
        request.idle_ttl_s,
        request.full_count,
        request.fail_on_warning,
        request.max_warning_count,
        request.rules,
        int(level),
        max_lag_ms,
        dict(versions),
        request.use_cache or request.is_script,  # a script sends only searches, whose masks need column files
        __version__,
        request.profile,
        snapshot,
        request.table_epoch,
        request.principal,
        request.now_ms,
        request.bindings,
        request.is_stamped,
    )


def _from_wire(fragment: FragmentRequest) -> QueryRequest:
    return QueryRequest(
        text=fragment.text,
        params=fragment.params,
        namespace=fragment.namespace,
        rows_max=fragment.rows_max,
        runtime_s=fragment.runtime_s,
        memory_bytes_max=fragment.memory_bytes_max,
        idle_ttl_s=fragment.idle_ttl_s,
        query_id=fragment.query_id,
        full_count=fragment.full_count,
        fail_on_warning=fragment.fail_on_warning,
        max_warning_count=fragment.max_warning_count,
        rules=fragment.rules,
        consistency=Consistency(Level(fragment.level), fragment.max_lag_ms, fragment.session, fragment.snapshot),
        use_cache=fragment.remembers,
        fragment_shards=fragment.shards,
        table_epoch=fragment.table_epoch,
        now_ms=fragment.now_ms,
        bindings=fragment.bindings,
        is_stamped=fragment.is_stamped,
        profile=fragment.profile,
        principal=fragment.principal,
        prefer_inline=fragment.text == TASK_TEXT,
    )


def _ended_ms(query: QueryInfo) -> float:
    return query.started_ms + query.running_s * 1000


def _decode(decoder: msgspec.msgpack.Decoder[T], payload: bytes) -> T:
    try:
        return decoder.decode(payload)
    except msgspec.MsgspecError as error:
        raise ThemisServerError(ErrorCode.INVALID_BODY, f"cannot decode the peer request: {error}") from None
