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
from themis_server.coordinator.fragments import Begun
from themis_server.coordinator.query_info import Seen
from themis_server.coordinator.query_manager import Cursor, Queries, parse_cursor
from themis_server.coordinator.request import Asked
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway import session
from themis_server.gateway.cluster_health import Standing
from themis_server.gateway.node_calls import NodeCalls
from themis_server.metadata.topology import Node
from themis_server.peer.identity import Identity
from themis_server.shard.read_guard import Consistency, Level

NEXT: Final = "query.next"
CLOSE: Final = "query.close"
RENEW: Final = "query.renew"
PART: Final = "query.part"
STOP: Final = "query.stop"
LIST: Final = "query.list"

_PART_WAIT_S: Final = 5.0
"""So much longer than a part may work its node has to answer."""
_NEXT_WAIT_S: Final = 590.0
"""So long another node may compute rows; whoever asks again then is answered them when they are there."""

T = TypeVar("T")
Handler = Callable[[Identity, bytes], Awaitable[bytes]]


class NextAsked(msgspec.Struct, frozen=True):
    """Which rows are wanted: see `Query.next`."""

    token: str
    number: int
    after: int | None = None
    rows_max: int | None = None


class CloseAsked(msgspec.Struct, frozen=True):
    """The query of which cursor is to end, or to be renewed."""

    token: str


class StopAsked(msgspec.Struct, frozen=True):
    """The queries of which id are to stop."""

    query_id: str


class ListAsked(msgspec.Struct, frozen=True):
    """Which queries are to be shown: the slow ones, or those that run."""

    slow: bool = False


class Stopped(msgspec.Struct, frozen=True):
    """A query that does not run any more, and whether it did until now."""

    query_id: str
    stopped: bool


class PartAsked(msgspec.Struct, frozen=True):
    """A part of a query: the question as it was asked, and which shards it reads (see `Asked`)."""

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


class PartBegun(msgspec.Struct, frozen=True):
    """The first rows of a part, as a `QueryResult` in JSON, and up to where it has seen its shards."""

    body: bytes
    session: dict[str, int]


class Everyone(NamedTuple):
    """Queries of all nodes that answered, and the ids of the others."""

    queries: list[Seen]
    missing: list[str]


_encode = msgspec.msgpack.Encoder().encode
_next = msgspec.msgpack.Decoder(NextAsked)
_close = msgspec.msgpack.Decoder(CloseAsked)
_part = msgspec.msgpack.Decoder(PartAsked)
_begun = msgspec.msgpack.Decoder(PartBegun)
_stop = msgspec.msgpack.Decoder(StopAsked)
_list = msgspec.msgpack.Decoder(ListAsked)
_stopped = msgspec.msgpack.Decoder(Stopped)
_seen = msgspec.msgpack.Decoder(list[Seen])


class QueriesEverywhere:
    """Finds queries wherever they run. Belongs to the event loop."""

    def __init__(self, me: str, here: Queries, standing: Standing, calls: NodeCalls) -> None:
        self._me = me
        self._here = here
        self._standing = standing
        self._calls = calls

    def handlers(self) -> dict[str, Handler]:
        """Return the methods for other nodes."""
        here = self._here

        async def following(_: Identity, payload: bytes) -> bytes:
            asked = _decoded(_next, payload)
            cursor = Cursor(self._me, asked.token, asked.number)
            return (await here.next(cursor, asked.after, asked.rows_max)).body

        async def close(_: Identity, payload: bytes) -> bytes:
            return _encode(Stopped(*here.close_cursor(Cursor(self._me, _decoded(_close, payload).token, 0))))

        async def renew(_: Identity, payload: bytes) -> bytes:
            here.renew(_decoded(_close, payload).token)
            return b""

        async def part(_: Identity, payload: bytes) -> bytes:
            asked = _decoded(_part, payload)
            if asked.release != __version__:
                raise not_ready("parts of a query run in nodes of its release; these are being upgraded")
            body, seen = await self._part_here(_asked(asked))
            return _encode(PartBegun(body, dict(seen)))

        async def stop(_: Identity, payload: bytes) -> bytes:
            query_id = _decoded(_stop, payload).query_id
            return _encode(Stopped(query_id, here.stop(query_id)))

        async def show(_: Identity, payload: bytes) -> bytes:
            return _encode(here.slow() if _decoded(_list, payload).slow else here.running())

        return {NEXT: following, CLOSE: close, RENEW: renew, PART: part, STOP: stop, LIST: show}

    # Cursors

    async def next(self, text: str, after: int | None, rows_max: int | None) -> bytes:
        """Return the rows that a cursor leads to, as a `QueryResult` in JSON; raises `ThemisServerError`."""
        cursor = parse_cursor(text)
        if cursor.node_id == self._me:
            return (await self._here.next(cursor, after, rows_max)).body
        asked = NextAsked(cursor.token, cursor.number, after, rows_max)
        try:
            return await self._calls.call(self._node(cursor), NEXT, _encode(asked), timeout_s=_NEXT_WAIT_S, lane="bulk")
        except ThemisServerError as error:
            if error.code == ErrorCode.OUTCOME_UNKNOWN:  # to ask again does no harm
                raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, error.detail, retry_after_s=1) from None
            raise

    async def close(self, text: str) -> Stopped:
        """End the query of a cursor; one that has ended already is no error."""
        cursor = parse_cursor(text)
        if cursor.node_id == self._me:
            return Stopped(*self._here.close_cursor(cursor))
        return _stopped.decode(await self._calls.ask(self._node(cursor), CLOSE, _encode(CloseAsked(cursor.token))))

    def _node(self, cursor: Cursor) -> Node:
        node = self._standing.topology.node(cursor.node_id)
        if node is None:
            raise failures.cursor_not_found(f"{cursor.node_id} is no node of this cluster")
        return node

    # Parts of queries

    async def begin_part(self, node_id: str, asked: Asked) -> Begun:
        """Run a part of a query in a node and return its first rows; raises `ThemisServerError`."""
        if node_id == self._me:
            return await self._part_here(asked)
        node = self._standing.topology.node(node_id)
        if node is None:
            raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, f"{node_id} is no node of this cluster any more")
        payload = _encode(_told(asked))
        found = await self._calls.call(node, PART, payload, timeout_s=asked.runtime_s + _PART_WAIT_S, lane="bulk")
        begun = _begun.decode(found)
        return Begun(begun.body, begun.session)

    async def _part_here(self, asked: Asked) -> Begun:
        first = await self._here.run(asked)
        return Begun(first.body, session.parse(first.session) if first.session else {})

    async def renew_part(self, text: str) -> None:
        """Restart the idle timeout of the part that a cursor leads to; parts run in nodes of this release only."""
        cursor = parse_cursor(text)
        if cursor.node_id == self._me:
            self._here.renew(cursor.token)
        else:
            await self._calls.ask(self._node(cursor), RENEW, _encode(CloseAsked(cursor.token)))

    async def end_part(self, text: str) -> None:
        """End the part that a cursor leads to."""
        await self.close(text)

    # Queries

    async def stop(self, query_id: str) -> Stopped:
        """Stop a query, wherever it runs.

        Raises:
            ThemisServerError: node_unreachable: it was not found, and a node that may run it did not answer.
        """
        if self._here.stop(query_id):
            return Stopped(query_id, True)
        answers = await self._calls.ask_each(self._others(), STOP, _encode(StopAsked(query_id)), _stopped.decode)
        if any(answer is not None and answer.stopped for answer in answers.values()):
            return Stopped(query_id, True)
        silent = [node_id for node_id, answer in answers.items() if answer is None and not self._is_down(node_id)]
        if silent:
            raise ThemisServerError(
                ErrorCode.NODE_UNREACHABLE,
                f"no node that answered runs the query, and {', '.join(silent)} did not answer",
                retry_after_s=1,
            )
        return Stopped(query_id, False)

    async def running(self) -> Everyone:
        """Return the queries that run, the oldest first."""
        everyone = await self._all(self._here.running(), ListAsked())
        return Everyone(sorted(everyone.queries, key=lambda query: query.started_ms), everyone.missing)

    async def slow(self) -> Everyone:
        """Return the latest that took long, the latest first."""
        everyone = await self._all(self._here.slow(), ListAsked(slow=True))
        return Everyone(sorted(everyone.queries, key=_ended_ms, reverse=True), everyone.missing)

    async def _all(self, here: list[Seen], asked: ListAsked) -> Everyone:
        answers = await self._calls.ask_each(self._others(), LIST, _encode(asked), _seen.decode)
        found = [query for answer in answers.values() if answer is not None for query in answer]
        return Everyone([*here, *found], [node_id for node_id, answer in answers.items() if answer is None])

    def _others(self) -> list[Node]:
        return [node for node in self._standing.topology.nodes if node.node_id != self._me]

    def _is_down(self, node_id: str) -> bool:
        return self._standing.health(node_id).health == "down"


def _told(asked: Asked) -> PartAsked:
    level, max_lag_ms, seen = asked.consistency
    return PartAsked(
        asked.text,
        asked.params,
        asked.namespace,
        asked.part_of,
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
        asked.remembers,
        __version__,
        asked.profile,
    )


def _asked(part: PartAsked) -> Asked:
    return Asked(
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
        remembers=part.remembers,
        part_of=part.shards,
        profile=part.profile,
    )


def _ended_ms(query: Seen) -> float:
    return query.started_ms + query.running_s * 1000


def _decoded(decoder: msgspec.msgpack.Decoder[T], payload: bytes) -> T:
    try:
        return decoder.decode(payload)
    except msgspec.MsgspecError as error:
        raise ThemisServerError(ErrorCode.INVALID_BODY, f"the call cannot be read: {error}") from None
