"""All queries of this node."""

from __future__ import annotations

import asyncio
import secrets
from collections import OrderedDict
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.clock import Clock
from themis_server.coordinator import failures
from themis_server.coordinator.admission import Turns
from themis_server.coordinator.data_service import DataOf, QueryData
from themis_server.coordinator.finished import Over
from themis_server.coordinator.fragments import Runner
from themis_server.coordinator.inline import BriefQueries
from themis_server.coordinator.lookups import Lookups
from themis_server.coordinator.matrices import Matrices
from themis_server.coordinator.nearby import Nearby
from themis_server.coordinator.query_info import Seen, seen
from themis_server.coordinator.query_metrics import Figures
from themis_server.coordinator.request import Asked, QueryLimits
from themis_server.coordinator.response import Answered, body_of
from themis_server.coordinator.result_cache import Remembered
from themis_server.coordinator.running_query import Means, Query
from themis_server.coordinator.slow_log import SlowQueries
from themis_server.errors import ThemisServerError, not_ready, shutting_down
from themis_server.gateway import session
from themis_server.gateway.read_session import NotProven, Reads
from themis_server.ids import RequestIds
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.shard.read_guard import STRONG
from themis_server.worker.connection import WorkerLost
from themis_server.worker.messages import Described, Rows
from themis_server.worker.pool import Workers

_TOKEN_BYTES: Final = 8
_WARM_AFTER_S: Final = 3.0
_MEMORY_EVERY_S: Final = 0.25
_PREPARING_S: Final = 3600.0
_UNPREPARED_MAX: Final = 100
_log = get_logger(__name__)


class Cursor(NamedTuple):
    """Where a cursor leads: the node and the query, and which of its answers."""

    node_id: str
    token: str
    number: int


def parse_cursor(text: str) -> Cursor:
    """Return where a cursor leads; raises cursor_not_found if it is none."""
    node_id, _, rest = text.rpartition("-")
    node_id, _, token = node_id.rpartition("-")
    if not node_id or not token or not rest.isdecimal() or not rest.isascii() or len(rest) > _TOKEN_BYTES:
        raise failures.cursor_not_found("no node of this cluster has made it")
    return Cursor(node_id, token, int(rest))


class First(msgspec.Struct, frozen=True, gc=False):
    """The first answer of a query, and what it has seen of the shards, as a session's token."""

    body: bytes
    session: str
    is_replay: bool = False


class Queries:
    """Runs queries. Belongs to the event loop."""

    def __init__(
        self,
        me: str,
        workers: Workers,
        data: DataOf,
        limits: QueryLimits,
        clock: Clock,
        instruments: Instruments,
    ) -> None:
        self._me = me
        self._workers = workers
        self._data = data
        self._limits = limits
        self._clock = clock
        self._slow = SlowQueries(limits.slow_s)
        self._figures = Figures(instruments, lambda: self._living.values(), lambda: len(workers.all))
        self._living: dict[str, Query] = {}
        self._over = Over()
        self._remembered = Remembered(data.shards, data.freshness.catalog, limits.remembered_bytes_max)
        self._lookups = Lookups(data.router, data.shards, data.cache, clock)
        self._matrices = Matrices(data.kept["vectors"], data.columns)
        self._brief = BriefQueries(data.freshness.catalog, clock, self._lookups, self._matrices)
        self._language: bytes | None = None
        self._ids = RequestIds()
        """For queries of which nobody asks more."""
        self._closing = False
        self._watching: asyncio.Task[None] | None = None
        self._warming: asyncio.Task[None] | None = None
        self._preparing: asyncio.Task[None] | None = None
        self._unprepared: OrderedDict[str, None] = OrderedDict()
        """The latest texts for which that failed: it would again."""
        self._timer = asyncio.get_running_loop().call_later(_WARM_AFTER_S, self._warm)
        self.runner: Runner | None = None
        """What runs parts of queries in other nodes; it knows these queries, so it is made after them."""
        turns = Turns(running_max=limits.running_max, waiting_max=limits.waiting_max, wait_s=limits.wait_s)
        self._means = Means(me, workers, turns, limits, clock, self._has_room, self._ended)

    def _warm(self) -> None:
        self._warming = asyncio.create_task(self._warmed(), name="query-nursery")

    async def _warmed(self) -> None:
        """Start what the first query would have to wait for, now that the node has started."""
        try:
            await self._workers.start()
        except OSError as error:  # no process can be started: queries will say so, too
            _log.warning("query.nursery.failed", why=str(error))

    # What clients ask

    def look_up(self, asked: Asked, values: dict[str, str | int]) -> First | None:
        """Return the answer to a look-up by a key or an index, given its values apart; None: it may be another.

        `values` are used up.
        """
        found = None if self._closing else self._lookups.answer_now(asked, values)
        if found is None:
            return None
        self._figures.brief()
        rows, seen = found
        return First(body_of(asked, self._id_of(asked, self._ids.next()), rows, None), seen)

    def answer_now(self, asked: Asked) -> First | None:
        """Return the answer to a brief question that need not wait for anything; None: it has to be run."""
        reads = self._reads(asked)
        rows = None if self._closing else self._brief.answer_now(asked, reads)
        if rows is None:
            return None
        self._figures.brief()
        return self._all(asked, self._ids.next(), rows, reads)

    async def nearby(self, search: Nearby) -> list[Any] | None:
        """Return the rows of a search by a vector; None: its query has to be run. Raises `ThemisServerError`."""
        reads, rows = Reads(self._data.router, self._data.shards, STRONG), None
        for is_proven in () if self._closing else (False, True):
            try:
                rows = search.rows(self._matrices, reads)
                break
            except NotProven:
                if is_proven or not await self._prove_all(reads):
                    break
        if rows is not None:
            self._figures.brief()
        return rows

    def _reads(self, asked: Asked) -> Reads:
        return Reads(self._data.router, self._data.shards, asked.consistency)

    async def run(self, asked: Asked) -> First:
        """Run a query and return its first rows; raises `ThemisServerError`."""
        if self._closing:
            raise shutting_down()
        token = secrets.token_hex(_TOKEN_BYTES)
        reads = self._reads(asked)
        if asked.idempotency_key is not None:  # only a worker asks what the key was used for
            query = self._begun(asked, token, reads)
            return First((await query.first()).body, await self._session_of(query), query.is_replay)
        rows = await self._brief.answer(asked, reads, lambda: self._prove_all(reads))
        if rows is not None:
            self._figures.brief()
            return self._all(asked, token, rows, reads)
        known = await self._remembered.look_up(asked, reads.sources)
        if known.rows is not None:
            self._figures.remembered()
            return self._all(asked, token, known.rows, reads)
        query = self._begun(asked, token, reads)
        answered = await query.first()
        self._brief.keep(asked, query.only)
        self._remembered.keep(asked, known, query.only, query.worked_s)
        return First(answered.body, session.render(reads.sources.session))

    def _begun(self, asked: Asked, token: str, reads: Reads) -> Query:
        query = Query(asked, token, QueryData(self._data, asked, reads, self.runner), self._means)
        self._living[query.token] = query
        if self._watching is None:
            self._watching = asyncio.create_task(self._watch_memory(), name="query-memory")
        return query

    async def _session_of(self, query: Query) -> str:
        """Return a session that includes the writes of a query, also if an earlier request has made them."""
        sources, shards = query.data.reads.sources, self._data.shards
        if query.is_replay:
            for job in await shards.count((), STRONG):
                if job.answer is not None:
                    sources.add_write(job.node_id, job.place.shard_id, job.answer.version)
        return session.render(sources.session)

    async def _prove_all(self, reads: Reads) -> bool:
        """Have this node's replicas proven current; return whether there is one of every shard."""
        shards = [place.group for place in self._data.shards.routing.places()]
        return len(await reads.prove_here(self._data.here, shards, self._data.timeout_s)) == len(shards)

    def _all(self, asked: Asked, token: str, rows: Rows, reads: Reads) -> First:
        body = body_of(asked, self._id_of(asked, token), rows, None)
        return First(body, session.render(reads.sources.session))

    def _id_of(self, asked: Asked, token: str) -> str:
        return asked.query_id or f"{self._me}-{token}"

    async def next(self, cursor: Cursor, after: int | None, rows_max: int | None) -> Answered:
        """Return the rows that a cursor of this node leads to; raises `ThemisServerError`."""
        query = self._living.get(cursor.token) or self._over.get(cursor.token)
        if query is None:
            raise failures.cursor_not_found()
        return await query.next(cursor.number, after, rows_max)

    def renew(self, token: str) -> None:
        """Restart the idle timeout of a query of this node, unless it has ended."""
        if (query := self._living.get(token)) is not None:
            query.renew()

    def close_cursor(self, cursor: Cursor) -> tuple[str, bool]:
        """End the query of a cursor of this node; return its id, and whether it had not ended before."""
        query = self._living.get(cursor.token) or self._over.forget(cursor.token)
        if query is None:
            return f"{self._me}-{cursor.token}", False
        return query.query_id, query.stop(failures.cursor_not_found("it was closed"), "ended")

    def stop(self, query_id: str) -> bool:
        """Stop the queries of this node that have an id; False if there are none."""
        return any([query.stop(failures.stopped()) for query in self._with_id(query_id)])

    def _with_id(self, query_id: str) -> list[Query]:
        return [query for query in self._living.values() if query.query_id == query_id]

    async def language(self) -> bytes:
        """Return the words of the language: a `QueryLanguage` as JSON."""
        if self._language is None:
            if self._closing:
                raise shutting_down()
            self._language = await self._described()
        return self._language

    async def _described(self) -> bytes:
        worker = await self._workers.take()
        try:
            outcome = await worker.describe()
        except WorkerLost:
            self._workers.end(worker)
            raise not_ready("the process that knows the language has ended; ask again") from None
        except BaseException:
            self._workers.end(worker)
            raise
        self._workers.give_back(worker)
        assert isinstance(outcome, Described)
        return outcome.json

    def running(self) -> list[Seen]:
        """Return the queries that have not ended, the oldest first."""
        return [self._seen(query) for query in self._living.values() if not query.asked.part_of]

    def slow(self) -> list[Seen]:
        """Return the latest that took long, the latest first."""
        return self._slow.latest()

    def _seen(self, query: Query) -> Seen:
        return seen(query, self._me, self._clock.monotonic_s())

    # Their ends

    def _has_room(self) -> bool:
        return (
            sum(query.has_cursor and not query.asked.part_of for query in self._living.values())
            < self._limits.cursors_max
        )

    def _ended(self, query: Query) -> None:
        del self._living[query.token]
        if not query.asked.part_of and not query.asked.prepares:
            self._slow.ended(self._seen(query))
            self._figures.ended(query)
        self._over.keep(query)
        wants_more = query.was_preparing or (query.state == "ended" and query.data.wants_columns)
        is_tried = query.asked.text in self._unprepared
        if wants_more and not is_tried and self._preparing is None and not self._closing:
            self._preparing = asyncio.create_task(self._prepare(query.asked), name="query-preparing")

    async def _prepare(self, asked: Asked) -> None:
        """Ask once more, with time enough: not for the rows, but for the files that are made for them.

        It is asked how it is carried out, which changes no data whatever the text says.
        """
        asked = msgspec.structs.replace(
            asked, runtime_s=_PREPARING_S, query_id="", rows_max=1, explains=True, profile=True, prepares=True
        )
        token = secrets.token_hex(_TOKEN_BYTES)
        query = Query(asked, token, QueryData(self._data, asked, self._reads(asked), self.runner), self._means)
        self._living[token] = query
        try:
            await query.first()
            query.stop(failures.stopped(), "ended")
        except ThemisServerError as error:
            self._unprepared[asked.text] = None
            if len(self._unprepared) > _UNPREPARED_MAX:
                self._unprepared.popitem(last=False)
            if not self._closing:
                _log.warning("query.preparing.failed", code=error.code, why=error.detail)
        finally:
            self._preparing = None

    async def _watch_memory(self) -> None:
        """While there are queries, end the largest when all of them together take too much."""
        try:
            while self._living:
                taken = {query: query.taken_bytes() for query in self._living.values()}
                if sum(taken.values()) > self._limits.memory_total_bytes_max:
                    largest = max(taken, key=lambda query: taken[query])
                    largest.stop(failures.no_memory_left(self._limits.memory_total_bytes_max), "failed")
                await asyncio.sleep(_MEMORY_EVERY_S)
        finally:
            self._watching = None

    async def close(self, grace_s: float) -> None:
        """Take no more queries, end idle ones at once and the others after `grace_s`; then all workers."""
        self._closing = True
        self._timer.cancel()
        why = failures.stopped("the node is shutting down")
        deadline_s = self._clock.monotonic_s() + grace_s
        while self._living:
            late = self._clock.monotonic_s() >= deadline_s
            for query in list(self._living.values()):
                if late or query.state == "idle":
                    query.stop(why)
            await asyncio.sleep(0.01)
        await self._workers.close()
