"""One query and its cursors, with a scripted worker."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from types import SimpleNamespace
from typing import Any

import msgspec
import pytest

from server.tests.unit.inprocess import refused
from server.tests.unit.loop_time import without_stalls
from themis_server._generated import models
from themis_server.clock import SystemClock
from themis_server.coordinator import failures
from themis_server.coordinator.query_manager import parse_cursor
from themis_server.coordinator.request import QueryLimits, QueryRequest
from themis_server.coordinator.response import ResultBatch
from themis_server.coordinator.workers.admission import AdmissionQueue
from themis_server.coordinator.workers.running_query import QueryServices, RunningQuery
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.worker.connection import WorkerLost
from themis_server.worker.protocol.messages import Lookahead, Outcome, OutOfMemory, QueryFailure, RequestFailure, Rows

EXTRA = msgspec.json.encode(
    models.QueryExtra(
        warnings=[],
        stats=models.QueryStats(
            writes_executed=0,
            writes_ignored=0,
            documents_scanned=0,
            documents_looked_up=0,
            execution_time_s=0.0,
            memory_bytes_max=0,
        ),
    )
)
Step = Outcome | Exception | Callable[[], Awaitable[Outcome]]


def rows(*values: int, more: bool | None = False) -> Rows:
    return Rows(b",".join([b"%d" % value for value in values]), len(values), more, EXTRA)


class _Worker:
    """Answers each order by the next step."""

    def __init__(self, *steps: Step) -> None:
        self.steps = list(steps)
        self.private_bytes = 0
        self.lost = False
        self.forgotten = 0

    async def run_query(self, *_: Any) -> Outcome:
        return await self._next()

    async def next_batch(self, _: int) -> Outcome:
        return await self._next()

    async def lookahead(self) -> Outcome:
        return await self._next()

    async def _next(self) -> Outcome:
        step = self.steps.pop(0)
        if isinstance(step, Exception):
            raise step
        return await step() if callable(step) else step

    def close_query(self) -> None:
        self.forgotten += 1

    def memory_bytes(self) -> int:
        return 0


class _Workers:
    """Has one worker, and notes what becomes of it."""

    def __init__(self, worker: _Worker) -> None:
        self.worker = worker
        self.given_back = 0
        self.ended = 0

    async def acquire(self) -> _Worker:
        return self.worker

    def release(self, _: _Worker) -> None:
        self.given_back += 1

    def kill(self, _: _Worker) -> None:
        self.ended += 1


class _Data:
    """A query's data that nobody asks for."""

    def __init__(self) -> None:
        self.shards = (1,)
        self.written = 0
        self.wrote = False
        self.serve = self.slot = None
        self.routing = lambda pattern: ("single_shard", b'{"strategy":"single_shard","shards":1,"nodes":1}')
        self.transaction = SimpleNamespace(is_in_doubt=False, is_committed=False, limits=lambda row_bytes_max: None)
        self.is_in_doubt = False
        self.earned_s = 0.0
        self.writes_finished = lambda: asyncio.sleep(0)
        self.fragment_count = 1
        self.has_all_shards = True
        self.scatters = self.reads_one_state = self.reads_whole = False
        self.reads = SimpleNamespace(restrictions=None)
        self.settle_reads = lambda later: asyncio.sleep(0)
        self.is_building = False
        self.leave_view = lambda reason: None
        self.closed = False

    def close(self) -> None:
        self.closed = True


class Stage:
    """A query with its worker."""

    def __init__(self, *steps: Step, running_max: int = 1, room: bool = True, **asked: Any) -> None:
        limits = QueryLimits(
            inline_s=0,
            running_max=running_max,
            waiting_max=0,
            cursors_max=1,
            wait_s=1,
            batch_bytes_max=1000,
            row_bytes_max=1000,
            memory_total_bytes_max=1000,
            result_cache_bytes_max=0,
            slow_s=1,
        )
        self.workers = _Workers(_Worker(*steps))
        self.ended: list[RunningQuery] = []
        self.turns = AdmissionQueue(running_max=running_max, waiting_max=0, wait_s=1)
        self.data = _Data()
        means = QueryServices("n-1", self.workers, self.turns, limits, SystemClock(), lambda _: room, self.ended.append)  # type: ignore[arg-type]
        wanted = {"text": "RETURN 1", "params": b"{}", "namespace": "default", "rows_max": 2}
        defaults = {"runtime_s": 10.0, "memory_bytes_max": 1 << 20, "idle_ttl_s": 60.0}
        self.query = RunningQuery(QueryRequest(**{**wanted, **defaults, **asked}), "abc", self.data, means)  # type: ignore[arg-type]


def read(answered: ResultBatch) -> tuple[list[int], str | None]:
    """Return the rows of an answer and its cursor."""
    result = msgspec.json.decode(answered.body, type=models.QueryResult)
    return [msgspec.json.decode(row) for row in result.results], result.cursor


async def test_a_single_batch_result_releases_the_worker() -> None:
    stage = Stage(rows(1, 2))
    assert read(await stage.query.first()) == ([1, 2], None)
    assert (stage.query.state, stage.workers.given_back, stage.workers.ended) == ("ended", 1, 0)
    assert stage.ended == [stage.query]


async def test_a_cursor_leads_to_the_next_rows_and_again_to_the_last() -> None:
    stage = Stage(rows(1, 2, more=True), rows(3, 4, more=True), rows(5))
    values, cursor = read(await stage.query.first())
    assert (values, cursor) == ([1, 2], "n-1-abc-2")
    second = await stage.query.next(2, None, None)
    assert read(second) == ([3, 4], "n-1-abc-3")
    for number, after in ((2, None), (2, 2), (9, 2)):
        assert await stage.query.next(number, after, None) is second
    last = await stage.query.next(3, 4, None)
    assert read(last) == ([5], None)
    assert await stage.query.next(3, None, None) is last
    await refused(stage.query.next(2, None, None), ErrorCode.CURSOR_NOT_FOUND)
    await refused(stage.query.next(3, 2, None), ErrorCode.INVALID_BODY)


async def test_concurrent_fetches_of_one_batch_share_it() -> None:
    release = asyncio.Event()

    async def late() -> Outcome:
        await release.wait()
        return rows(3)

    stage = Stage(rows(1, more=True), late)
    await stage.query.first()
    both = [asyncio.create_task(stage.query.next(2, None, None)) for _ in range(2)]
    await asyncio.sleep(0)
    both[0].cancel()
    release.set()
    assert read(await both[1]) == ([3], None)


async def test_the_last_batch_has_no_cursor_if_the_lookahead_is_fast() -> None:
    stage = Stage(rows(1, 2, more=None), Lookahead(False, EXTRA))
    assert read(await stage.query.first()) == ([1, 2], None)
    assert (stage.workers.worker.forgotten, stage.workers.given_back) == (1, 1)


async def test_a_batch_does_not_wait_for_a_slow_lookahead() -> None:
    release = asyncio.Event()

    async def late() -> Outcome:
        await release.wait()
        return Lookahead(False, EXTRA)

    stage = Stage(rows(1, 2, more=None), late, rows())
    assert read(await stage.query.first()) == ([1, 2], "n-1-abc-2")
    following = asyncio.create_task(stage.query.next(2, None, None))
    release.set()
    assert read(await following) == ([], None)


async def test_an_error_behind_rows_comes_after_them() -> None:
    stage = Stage(rows(1, more=None), QueryFailure(1569, "enough", at_runtime=True))
    assert read(await stage.query.first()) == ([1], "n-1-abc-2")
    for _ in range(2):
        await refused(stage.query.next(2, None, None), ErrorCode.QUERY_FAILED)
    assert (stage.query.state, stage.workers.given_back) == ("failed", 1)


@pytest.mark.parametrize(
    ("step", "code", "kept"),
    [
        (QueryFailure(1501, "?", 1, 2), ErrorCode.QUERY_SYNTAX, True),
        (QueryFailure(1203, "?"), ErrorCode.QUERY_INVALID, True),
        (QueryFailure(1210, "?", at_runtime=True), ErrorCode.QUERY_CONFLICT, True),
        (OutOfMemory(), ErrorCode.QUERY_LIMIT, False),
        (WorkerLost(-9), ErrorCode.NOT_READY, False),
        (WorkerLost(-6), ErrorCode.QUERY_LIMIT, False),
        (rows(*range(1000)), ErrorCode.QUERY_LIMIT, False),
    ],
)
async def test_failure_outcomes_become_errors(step: Step, code: ErrorCode, kept: bool) -> None:
    stage = Stage(step)
    await refused(stage.query.first(), code)
    assert (stage.workers.given_back, stage.workers.ended) == ((1, 0) if kept else (0, 1))


async def test_an_error_says_what_was_written_before_it() -> None:
    stage = Stage(WorkerLost(-9))
    stage.data.written, stage.data.wrote = 7, True
    error = await refused(stage.query.first(), ErrorCode.OUTCOME_UNKNOWN)
    assert error.fields["writes_executed"] == 7


async def test_an_error_after_a_write_is_not_retryable_and_counts_the_write_under_way() -> None:
    stage = Stage(RequestFailure("lock_timeout", "it is locked; nothing was written, so retry", {"retry_after_s": 0}))

    async def finish_write() -> None:
        stage.data.written = 1200

    stage.data.writes_finished = finish_write
    error = await refused(stage.query.first(), ErrorCode.QUERY_FAILED)
    assert error.detail == "it is locked. The query had written 1,200 documents, and that is not rolled back"
    assert error.fields == {"writes_executed": 1200}


async def _for_ever() -> Outcome:
    await asyncio.Event().wait()
    raise AssertionError


async def test_stopping_a_query_fails_its_waiters() -> None:
    stage = Stage(_for_ever)
    waiting = asyncio.create_task(stage.query.first())
    while stage.query.state != "running":
        await asyncio.sleep(0)
    assert stage.query.stop(failures.stopped())
    assert not stage.query.stop(failures.stopped())
    with pytest.raises(ThemisServerError, match="stopped"):
        await waiting
    assert (stage.workers.ended, stage.turns.running) == (1, 0)


async def test_a_query_stops_when_its_client_disconnects() -> None:
    stage = Stage(_for_ever)
    waiting = asyncio.create_task(stage.query.first())
    while stage.query.state != "running":
        await asyncio.sleep(0)
    waiting.cancel()
    with pytest.raises(asyncio.CancelledError):
        await waiting
    assert (stage.query.state, stage.workers.ended) == ("stopped", 1)


async def test_a_query_stops_at_its_time_limit() -> None:
    stage = Stage(_for_ever, runtime_s=0.01)
    error = await refused(stage.query.first(), ErrorCode.QUERY_LIMIT)
    assert error.fields["limit"] == 10


async def test_a_build_outlives_the_time_limit() -> None:
    stage, kills = Stage(_for_ever, runtime_s=0.01), []
    stage.workers.worker.status, stage.data.is_building = None, True
    stage.data.columns = SimpleNamespace(detach_build=lambda kill, _: kills.append(kill) or True)
    await refused(stage.query.first(), ErrorCode.QUERY_LIMIT)
    assert stage.workers.ended == 0
    kills[0]()
    assert stage.workers.ended == 1


async def test_an_expired_cursor_releases_its_worker() -> None:
    stage = Stage(rows(1, more=True), idle_ttl_s=0.01)
    await stage.query.first()
    async with asyncio.timeout(5):
        while stage.query.is_active:
            await asyncio.sleep(0.001)
    await refused(stage.query.next(2, None, None), ErrorCode.CURSOR_NOT_FOUND)
    assert (stage.workers.worker.forgotten, stage.workers.given_back) == (1, 1)


@pytest.mark.medium
async def test_fetching_the_last_batch_again_renews_the_cursor() -> None:
    stage = Stage(rows(1, more=True), idle_ttl_s=0.2)
    with without_stalls():
        await stage.query.first()
        loop = asyncio.get_running_loop()
        until_s = loop.time() + 0.5
        while loop.time() < until_s:
            await stage.query.next(2, 0, None)
            await asyncio.sleep(0.02)
    assert stage.query.is_active


async def test_only_queries_that_wrote_may_exceed_the_cursor_limit() -> None:
    await refused(Stage(rows(1, more=True), room=False).query.first(), ErrorCode.TOO_MANY_REQUESTS)
    wrote = Stage(rows(1, more=True), room=False)
    wrote.data.written = 1
    assert read(await wrote.query.first()) == ([1], "n-1-abc-2")


async def test_admission_is_in_order_and_rejects_when_the_queue_is_full() -> None:
    turns = AdmissionQueue(running_max=1, waiting_max=1, wait_s=0.05)
    order: list[int] = []

    async def work(number: int) -> None:
        async with turns.slot():
            order.append(number)
            await asyncio.sleep(0)

    async with turns.slot():
        waiting = asyncio.create_task(work(1))
        await asyncio.sleep(0)
        await refused(work(2), ErrorCode.TOO_MANY_REQUESTS)
    await waiting
    assert order == [1]
    async with turns.slot():
        await refused(work(3), ErrorCode.TOO_MANY_REQUESTS)
    assert (turns.running, turns.waiting) == (0, 0)


@pytest.mark.parametrize("text", ["", "a", "a-b", "a-b-", "a-b-x", "-b-1", "a--1", "a-b-123456789", "a-b-²"])
def test_a_malformed_cursor_is_not_found(text: str) -> None:
    with pytest.raises(ThemisServerError) as raised:
        parse_cursor(text)
    assert raised.value.code == ErrorCode.CURSOR_NOT_FOUND


def test_a_cursor_names_its_node() -> None:
    assert parse_cursor("my-node-3-abcdef-17") == ("my-node-3", "abcdef", 17)
