"""One query: its worker, its time, its rows.

    waiting ──> running ──> idle ──> running ... ──> ended
                   └──────────┴──────> failed, stopped

Rows are computed by a task of their own, so a caller may leave and come back for them: an answer that got lost is there
to be had again until the next one is fetched.

An answer is the last one if there is no row behind it. Where that takes long to find out, it has a cursor all the same,
which may lead to no more rows, or to the error that has come instead of them.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Coroutine
from contextlib import nullcontext
from dataclasses import dataclass
from typing import Any, Final, Literal, TypeAlias

import msgspec

from themis_server.clock import Clock
from themis_server.coordinator import failures
from themis_server.coordinator.admission import AdmissionQueue
from themis_server.coordinator.data_service import QueryDataService
from themis_server.coordinator.request import QueryLimits, QueryRequest
from themis_server.coordinator.response import ResultBatch, encode_response
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.worker.connection import WorkerConnection, WorkerLost
from themis_server.worker.messages import Lookahead, Outcome, QueryFailure, RequestFailure, Rows, RunQuery
from themis_server.worker.pool import WorkerPool

Work: TypeAlias = Callable[[WorkerConnection], Coroutine[Any, Any, Outcome]]
State: TypeAlias = Literal["waiting", "running", "idle", "ended", "failed", "stopped"]

_ACTIVE_STATES: Final = ("waiting", "running", "idle")
_LOOKAHEAD_S: Final = 0.02
"""How long an answer is held back to find out whether it is the last."""


@dataclass(frozen=True)
class QueryServices:
    """What queries of a node share."""

    node_id: str
    workers: WorkerPool
    admission: AdmissionQueue
    limits: QueryLimits
    clock: Clock
    can_open_cursor: Callable[[], bool]
    """Whether another cursor may stay open."""
    on_finished: Callable[[RunningQuery], None]
    """Told once of each query that has ended."""


class RunningQuery:
    """A query of this node. Belongs to the event loop."""

    def __init__(self, asked: QueryRequest, token: str, data: QueryDataService, means: QueryServices) -> None:
        """Take a query; nothing happens before `first`. `token` is what its cursors are known by."""
        self.request = asked
        self.token = token
        self.query_id = asked.query_id or f"{means.node_id}-{token}"
        self.data = data
        self.state: State = "waiting"
        self.rows = 0
        self.started_ms = means.clock.unix_ms()
        self.started_s = means.clock.monotonic_s()
        self.worker: WorkerConnection | None = None
        self.last: ResultBatch | None = None
        self.complete_result: Rows | None = None
        """All rows, if the first answer had them."""
        self.is_replay = False
        """Whether its rows are those of an earlier request with the same idempotency key."""
        self.timed_out_building = False
        """Whether its time ran out while a file was being made that it needs."""
        self._services = means
        self._executed_s = 0.0
        self._executing_since_s: float | None = None
        self._task: asyncio.Task[None] | None = None
        """Lasts until the worker is at rest."""
        self._pending: asyncio.Future[ResultBatch] | None = None
        """The rows that are being computed."""
        self._waiters = 0
        self._expiry: asyncio.TimerHandle | None = None
        self._error: ThemisServerError | None = None

    @property
    def execution_s(self) -> float:
        """For how long it has worked, up to now: a query that is stopped ends in the middle of that."""
        since_s = self._executing_since_s
        return self._executed_s + (0 if since_s is None else self._services.clock.monotonic_s() - since_s)

    @property
    def is_active(self) -> bool:
        """Whether it may still answer rows that it has not answered yet."""
        return self.state in _ACTIVE_STATES

    @property
    def has_cursor(self) -> bool:
        """Whether somebody may come for more rows."""
        return self.is_active and self.last is not None

    def memory_bytes(self) -> int:
        """Return what its worker has taken of memory."""
        return 0 if self.worker is None else self.worker.memory_bytes()

    # Asking for rows

    async def first(self) -> ResultBatch:
        """Begin, and return the first rows. Whoever asked this and goes away ends the query: nobody else knows of it.

        Raises:
            ThemisServerError: why there are none.
        """
        self._compute(lambda worker: worker.run_query(self._run_command(), self.data.serve))
        try:
            return await self._wait()
        except asyncio.CancelledError:
            self.stop(failures.stopped("whoever asked the query has gone"))
            raise

    async def next(self, number: int, after: int | None, rows_max: int | None) -> ResultBatch:
        """Return an answer: the next one, or the last one again.

        Args:
            number: which answer the cursor leads to.
            after: how many rows the caller has; it says more than `number`.
            rows_max: how many rows it may have; None: as before.

        Raises:
            ThemisServerError: why there are none.
        """
        last = self.last
        if self._error is not None:
            raise self._error
        if last is not None and (last.number == number if after is None else last.start == after < last.end):
            self.renew()
            return last
        if last is None or (last.number + 1 != number if after is None else last.end != after):
            raise _batch_unavailable(last, after)
        if self._pending is None:
            if not self.is_active:
                raise failures.cursor_not_found()
            self._compute(lambda worker: worker.next_batch(rows_max or self.request.rows_max))
        return await self._wait()

    def _compute(self, work: Work) -> None:
        self._pending = asyncio.get_running_loop().create_future()
        self._task = asyncio.create_task(
            self._produce_batch(work, self._pending, self._task), name=f"query-{self.token}"
        )

    async def _wait(self) -> ResultBatch:
        """Wait for the rows that are being computed, which go on without whoever waits."""
        answer = self._pending
        assert answer is not None
        self._cancel_expiry()
        self._waiters += 1
        try:
            await asyncio.wait([answer])
            if answer.cancelled():
                raise self._error or failures.stopped()
            return answer.result()
        finally:
            self._waiters -= 1
            self.renew()

    def renew(self) -> None:
        """Begin anew to wait for somebody who wants rows, unless somebody waits for them."""
        self._cancel_expiry()
        if not self._waiters and self.is_active:
            self._expiry = asyncio.get_running_loop().call_later(self.request.idle_ttl_s, self._expire)

    def _cancel_expiry(self) -> None:
        if self._expiry is not None:
            self._expiry.cancel()
            self._expiry = None

    def _expire(self) -> None:
        self.stop(failures.cursor_not_found(f"nobody asked for its rows for {self.request.idle_ttl_s:g} s"), "ended")

    # Computing them

    def _run_command(self) -> RunQuery:
        asked, limits = self.request, self._services.limits
        return RunQuery(
            asked.text,
            asked.params,
            asked.namespace,
            self.data.shards,
            asked.rows_max,
            limits.batch_bytes_max,
            asked.memory_bytes_max,
            materialize=asked.materialize or asked.count,
            explain=asked.explain,
            full_count=asked.full_count,
            profile=asked.profile,
            is_index_build=asked.is_index_build,
            fail_on_warning=asked.fail_on_warning,
            max_warning_count=asked.max_warning_count,
            rules=asked.rules,
            use_cache=asked.use_cache,
            is_fragment=bool(asked.fragment_shards),
            fragment_count=self.data.fragment_count,
            has_all_shards=self.data.has_all_shards,
            runtime_s=asked.runtime_s,
            idempotency_key=None if asked.fragment_shards else asked.idempotency_key,
        )

    async def _produce_batch(
        self, work: Work, answer: asyncio.Future[ResultBatch], before: asyncio.Task[None] | None
    ) -> None:
        """Have the worker compute rows, after what it did `before`; whatever else comes of it ends the query."""
        try:
            if before is not None:
                await asyncio.wait([before])
                if self._error is not None:
                    raise self._error
            # A part has the turn of its query, which waits for it.
            async with nullcontext() if self.request.fragment_shards else self._services.admission.slot():
                self.state = "running"
                rows = self._expect_rows(await self._run_on_worker(work))
                if rows.more is None:
                    rows = await self._look_ahead(rows, answer)
            if not answer.done():
                self._publish(answer, rows)
            if rows.more:
                self.state = "idle"
            else:
                self._release()
                self._finish("ended")
        except Exception as error:
            why = error if isinstance(error, ThemisServerError) else failures.unexpected(error, self.query_id)
            self._finish("failed", self._with_writes(why))
            if not answer.done():
                answer.set_exception(self._error or why)
                answer.exception()  # whoever wanted it may have gone
        except asyncio.CancelledError:
            if before is not None:
                before.cancel()
            self._finish("stopped")
            raise
        finally:
            answer.cancel()  # nobody waits for ever, whatever has happened

    async def _look_ahead(self, rows: Rows, answer: asyncio.Future[ResultBatch]) -> Rows:
        """Find out whether there are more rows; give the answer before that if it takes long, or if it fails."""
        finding = asyncio.ensure_future(self._run_on_worker(lambda worker: worker.lookahead()))
        try:
            await asyncio.wait([finding], timeout=_LOOKAHEAD_S)
            following = finding.result() if finding.done() and not finding.exception() else None
            if not isinstance(following, Lookahead):
                self._publish(answer, rows)
                following = self._expect_lookahead(await finding)
        finally:
            finding.cancel()
        if following.more or answer.done():
            return msgspec.structs.replace(rows, more=True)
        assert self.worker is not None
        self.worker.close_query()
        return msgspec.structs.replace(rows, more=False, extra=following.extra)

    async def _run_on_worker(self, work: Work) -> Outcome:
        self._executing_since_s = self._services.clock.monotonic_s()
        try:
            async with asyncio.timeout(max(self.request.runtime_s - self.execution_s, 0)):
                if self.worker is None:
                    self.worker = await self._services.workers.acquire()
                return await work(self.worker)
        except TimeoutError:
            self.timed_out_building = self.data.is_building
            raise failures.timed_out(self.request, is_prepared=self.timed_out_building) from None
        except WorkerLost as lost:
            raise failures.worker_lost(lost, self.request, self.query_id, wrote=self.data.wrote) from None
        finally:
            self._executed_s, self._executing_since_s = self.execution_s, None

    def _expect_rows(self, outcome: Outcome) -> Rows:
        """Return rows of the worker; raises what came instead."""
        if not isinstance(outcome, Rows):
            raise self._failure(outcome)
        assert self.worker is not None
        self.worker.private_bytes = outcome.private_bytes
        self.is_replay = outcome.is_replay
        limits = self._services.limits
        if len(outcome.json) > limits.row_bytes_max:
            raise failures.row_too_large(len(outcome.json), limits.row_bytes_max)
        return outcome

    def _expect_lookahead(self, outcome: Outcome) -> Lookahead:
        """Return whether there are more rows; raises what came instead."""
        if not isinstance(outcome, Lookahead):
            raise self._failure(outcome)
        return outcome

    def _failure(self, outcome: Outcome) -> ThemisServerError:
        """Return the error that a query has ended in; a worker that could say it may be used again."""
        if isinstance(outcome, QueryFailure | RequestFailure):
            self._release()
        return failures.from_outcome(outcome, self.request, self.query_id)

    def _publish(self, answer: asyncio.Future[ResultBatch], rows: Rows) -> None:
        """Answer rows; with a cursor unless they are known to be the last."""
        has_cursor = rows.more is not False
        counts = (
            has_cursor
            and not self.has_cursor
            and not (self.data.written or self.is_replay or self.request.fragment_shards)
        )
        if counts and not self._services.can_open_cursor():
            raise failures.too_many_cursors()
        number = 1 if self.last is None else self.last.number + 1
        begins, self.rows = self.rows, self.rows + rows.rows
        cursor = f"{self._services.node_id}-{self.token}-{number + 1}" if has_cursor else None
        self.last = ResultBatch(encode_response(self.request, self.query_id, rows, cursor), number, begins, rows.rows)
        if number == 1 and not has_cursor:
            self.complete_result = rows
        self._pending = None
        answer.set_result(self.last)

    # Ending

    def stop(self, why: ThemisServerError, state: State = "stopped") -> bool:
        """End it, whatever it is doing; whoever waits, or comes for rows, is told why. False if it had ended."""
        if not self.is_active:
            return False
        idle = self.state == "idle"
        self._error = self._with_writes(why)
        if self._task is not None and not self._task.done():
            self._task.cancel()
        elif idle and self.worker is not None and not self.worker.lost:
            self.worker.close_query()
            self._release()
        self._finish(state)
        return True

    def _release(self) -> None:
        """Give back a worker that has nothing to do."""
        worker, self.worker = self.worker, None
        if worker is not None:
            self._services.workers.release(worker)

    def _finish(self, state: State, why: ThemisServerError | None = None) -> None:
        """Note the end, the first one that comes; a worker that is still here is in the midst of something."""
        if self.worker is not None:
            self._services.workers.kill(self.worker)
            self.worker = None
        self.data.close()
        if self.is_active:
            self._cancel_expiry()
            self.state, self._error = state, self._error or why
            self._services.on_finished(self)

    def _with_writes(self, error: ThemisServerError) -> ThemisServerError:
        """Say beside an error what was written before it."""
        if self.data.written:
            error.fields.setdefault("writes_executed", self.data.written)
        return error


def _batch_unavailable(last: ResultBatch | None, after: int | None) -> ThemisServerError:
    if after is None or last is None:
        return failures.cursor_not_found("it leads to rows that were followed by others, which were fetched")
    return ThemisServerError(
        ErrorCode.INVALID_BODY,
        f"rows can be had from row {last.start} or {last.end} on, not after {after}",
        pointer="/after",
    )
