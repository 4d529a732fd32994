"""One query that runs on a worker: its state, time limit and cursor.

    waiting ──> running ──> idle ──> running ... ──> ended
                   └──────────┴──────> failed, stopped

A separate task computes each batch, so a client can disconnect and come back: a batch can be fetched again until the
next one is.

A batch is known to be the last once no further row is found. If that takes long, the batch is returned with a cursor,
which may then yield no rows, or an error.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Coroutine
from contextlib import nullcontext
from dataclasses import dataclass
from functools import partial
from typing import Any, Final, Literal, TypeAlias

import msgspec

from themis_server.admission.fair_share import NO_TENANT, Tenant
from themis_server.clock import Clock
from themis_server.coordinator import failures
from themis_server.coordinator.request import QueryLimits, QueryRequest
from themis_server.coordinator.response import ResultBatch, encode_response, repeated_batch
from themis_server.coordinator.workers.admission import AdmissionQueue
from themis_server.coordinator.workers.data_service import QueryDataService
from themis_server.errors import ErrorCode, ThemisServerError, outcome_unknown
from themis_server.query.routing import Strategy
from themis_server.worker.connection import RequestHandler, WorkerConnection, WorkerLost
from themis_server.worker.pool import WorkerPool
from themis_server.worker.protocol.messages import Lookahead, Outcome, QueryFailure, RequestFailure, Rows, RunQuery

Work: TypeAlias = Callable[[WorkerConnection], Coroutine[Any, Any, Outcome]]
State: TypeAlias = Literal["waiting", "running", "idle", "ended", "failed", "stopped"]

ACTIVE_STATES: Final = ("waiting", "running", "idle")
_LOOKAHEAD_S: Final = 0.02
"""How long a batch is held back to learn whether it is the last."""


@dataclass(frozen=True)
class QueryServices:
    """What the queries of a node share."""

    node_id: str
    workers: WorkerPool
    admission: AdmissionQueue
    limits: QueryLimits
    clock: Clock
    can_open_cursor: Callable[[Tenant], bool]
    """Whether the cursor limit allows a tenant another one."""
    on_finished: Callable[[RunningQuery], None]
    """Called once for each query that finishes."""


class RunningQuery:
    """A query on a worker of this node. Event loop only."""

    def __init__(self, request: QueryRequest, token: str, data: QueryDataService, services: QueryServices) -> None:
        """The query starts with `first`. `token` identifies it in cursors."""
        self.request = request
        self.token = token
        self.query_id = request.query_id or f"{services.node_id}-{token}"
        self.data = data
        self.serve: RequestHandler = data.serve
        self.tenant = NO_TENANT
        self.is_detached = False
        self.state: State = "waiting"
        self.rows = 0
        self.documents_read = 0
        """As of the last batch."""
        self.started_ms = services.clock.unix_ms()
        self.started_s = services.clock.monotonic_s()
        self.worker: WorkerConnection | None = None
        self.last: ResultBatch | None = None
        self.strategy: Strategy | None = None
        """Its routing strategy as of the last batch."""
        self.complete_result: Rows | None = None
        """The result, if it fitted the first batch."""
        self.is_replay = False
        self.began_ms = 0
        """Whether the result is that of an earlier request with the same idempotency key."""
        self.has_timed_out = False
        self._services = services
        self._executed_s = 0.0
        self._executing_since_s: float | None = None
        self._task: asyncio.Task[None] | None = None
        """Runs until the worker is idle."""
        self._pending: asyncio.Future[ResultBatch] | None = None
        """The batch that is being computed."""
        self._waiters = 0
        self._expiry: asyncio.TimerHandle | None = None
        self._error: ThemisServerError | None = None

    @property
    def execution_s(self) -> float:
        """The execution time so far, including a batch in progress."""
        since_s = self._executing_since_s
        return self._executed_s + (0 if since_s is None else self._services.clock.monotonic_s() - since_s)

    @property
    def is_active(self) -> bool:
        """Whether it may still produce new rows."""
        return self.state in ACTIVE_STATES

    @property
    def has_cursor(self) -> bool:
        """Whether a client holds an open cursor."""
        return self.is_active and self.last is not None

    def memory_bytes(self) -> int:
        """Return the memory that its worker uses."""
        return 0 if self.worker is None else self.worker.memory_bytes()

    # Fetching batches

    async def first(self, spent_s: float = 0.0) -> ResultBatch:
        """Start the query and return its first batch. Cancellation stops the query, since no cursor exists yet.

        `spent_s` is the part of its time limit that an inline attempt has used.

        Raises:
            ThemisServerError: the query failed or was stopped.
        """
        self._executed_s = spent_s
        self._compute(lambda worker: worker.run_query(self._run_command(), self.serve))
        try:
            return await self._wait()
        except asyncio.CancelledError:
            self.stop(failures.stopped("the client disconnected"))
            raise

    async def next(self, number: int, after: int | None, rows_max: int | None) -> ResultBatch:
        """Return the next batch, or the last one again.

        Args:
            number: the batch number in the cursor.
            after: how many rows the client has; takes precedence over `number`.
            rows_max: the batch size; None: that of the request.

        Raises:
            ThemisServerError: the query failed or was stopped, or the batch is no longer available.
        """
        if self._error is not None:
            raise await self._with_writes(self._error)
        if (repeated := repeated_batch(self.last, number, after)) is not None:
            self.renew()
            return repeated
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
        """Wait for the pending batch. Its computation continues if the waiter is cancelled."""
        batch = self._pending
        assert batch is not None
        self._cancel_expiry()
        self._waiters += 1
        try:
            await asyncio.wait([batch])
            if batch.cancelled():
                raise self._error or failures.stopped()
            return batch.result()
        except ThemisServerError as error:
            raise await self._with_writes(error) from None
        finally:
            self._waiters -= 1
            self.renew()

    def renew(self) -> None:
        """Restart the idle timeout, unless a client is waiting for a batch."""
        self._cancel_expiry()
        if not self._waiters and self.is_active:
            self._expiry = asyncio.get_running_loop().call_later(self.request.idle_ttl_s, self._expire)

    def _cancel_expiry(self) -> None:
        if self._expiry is not None:
            self._expiry.cancel()
            self._expiry = None

    def _expire(self) -> None:
        self.stop(failures.cursor_expired(self.request.idle_ttl_s), "ended")

    # Producing batches

    def _run_command(self) -> RunQuery:
        request, limits = self.request, self._services.limits
        return RunQuery(
            request.text,
            request.params,
            request.namespace,
            self.data.shards,
            request.rows_max,
            limits.batch_bytes_max,
            request.memory_bytes_max,
            self.data.transaction.limits(limits.row_bytes_max),
            materialize=request.materialize or request.count,
            explain=request.explain,
            full_count=request.full_count,
            profile=request.profile,
            is_index_build=request.is_index_build,
            fail_on_warning=request.fail_on_warning,
            max_warning_count=request.max_warning_count,
            rules=request.rules,
            use_cache=request.use_cache,
            is_fragment=bool(request.fragment_shards),
            now_ms=request.now_ms,
            fragment_count=self.data.fragment_count,
            is_snapshot=request.is_snapshot,
            scatters=self.data.scatters,
            reads_one_state=self.data.reads_one_state,
            reads_whole=self.data.reads_whole,
            has_all_shards=self.data.has_all_shards,
            runtime_s=request.runtime_s,
            runtime_per_write_s=request.runtime_per_write_s,
            idempotency_key=None if request.fragment_shards else request.idempotency_key,
            request_id=request.request_id,
            in_batches=request.in_batches,
            validates_reads=request.validates_reads,
            transaction=request.transaction,
            is_script=request.is_script,
            restrictions=request.advised_for or self.data.reads.restrictions,
            only_advises=request.advised_for is not None,
            tables=request.tables,
            slot=self.data.slot,
        )

    async def _produce_batch(
        self, work: Work, batch: asyncio.Future[ResultBatch], previous: asyncio.Task[None] | None
    ) -> None:
        """Compute a batch after the `previous` task has finished. Any other outcome ends the query."""
        try:
            if previous is not None:
                await asyncio.wait([previous])
                if self._error is not None:
                    raise self._error
            slot = self._services.admission.slot(self.tenant, self.token if self.is_detached else "")
            # A fragment runs in the slot of its parent query, which waits for it.
            async with nullcontext() if self.request.fragment_shards else slot:
                self.state = "running"
                rows = self._expect_rows(await self._run_on_worker(work))
                if self.last is None:
                    await self.data.settle_reads(rows.later_reads)
                if rows.more is None:
                    rows = await self._look_ahead(rows, batch)
            if not batch.done():
                self._publish(batch, rows)
            if rows.more:
                self.state = "idle"
            else:
                self._release()
                self._finish("ended")
        except Exception as error:
            failure = error if isinstance(error, ThemisServerError) else failures.unexpected(error, self.query_id)
            if failure.code == ErrorCode.DATA_DAMAGED and self.last is not None and not self.request.fragment_shards:
                # The query ends here, so no repair can make a retry of this cursor succeed.
                failure = failures.cursor_not_found("its query met damaged data on a node's disk; run the query again")
            self._finish("failed", self._unless_in_commit(failure))
            if not batch.done():
                batch.set_exception(self._error or failure)
                batch.exception()  # marks it as retrieved: the waiter may be gone
        except asyncio.CancelledError:
            if previous is not None:
                previous.cancel()
            self._finish("stopped")
            raise
        finally:
            batch.cancel()  # never leave a waiter hanging

    async def _look_ahead(self, rows: Rows, batch: asyncio.Future[ResultBatch]) -> Rows:
        """Find out whether more rows follow. If that is slow or fails, publish the batch first."""
        task = asyncio.ensure_future(self._run_on_worker(lambda worker: worker.lookahead()))
        try:
            await asyncio.wait([task], timeout=_LOOKAHEAD_S)
            lookahead = task.result() if task.done() and not task.exception() else None
            if not isinstance(lookahead, Lookahead):
                self._publish(batch, rows)
                lookahead = self._expect_lookahead(await task)
        finally:
            task.cancel()
        self.documents_read = lookahead.documents_read
        if lookahead.more or batch.done():
            return msgspec.structs.replace(rows, more=True)
        assert self.worker is not None
        self.worker.close_query()
        return msgspec.structs.replace(rows, more=False, extra=lookahead.extra)

    async def _run_on_worker(self, work: Work) -> Outcome:
        self._executing_since_s = self._services.clock.monotonic_s()
        transaction = self.data.transaction
        # The rows of a committed query are computed already, and a timeout would only hide its success.
        runtime_s = self.request.runtime_s + self.data.earned_s
        left_s = None if transaction.is_committed else max(runtime_s - self.execution_s, 0)
        try:
            async with asyncio.timeout(left_s) as transaction.time_limit:
                if self.worker is None:
                    self.worker = await self._services.workers.acquire()
                return await work(self.worker)
        except TimeoutError:
            self.has_timed_out = True
            raise failures.timed_out(self.request, is_building=self.data.is_building) from None
        except WorkerLost as lost:
            raise failures.worker_lost(lost, self.request, self.query_id, wrote=self.data.wrote) from None
        finally:
            transaction.time_limit = None
            self._executed_s, self._executing_since_s = self.execution_s, None

    def _expect_rows(self, outcome: Outcome) -> Rows:
        """Return the outcome if it is rows; otherwise raise its error."""
        if not isinstance(outcome, Rows):
            raise self._failure(outcome)
        assert self.worker is not None
        self.worker.private_bytes = outcome.private_bytes
        self.is_replay, self.documents_read = outcome.is_replay, outcome.documents_read
        self.began_ms = outcome.began_ms
        limits = self._services.limits
        if len(outcome.json) > limits.row_bytes_max:
            raise failures.row_too_large(len(outcome.json), limits.row_bytes_max)
        return outcome

    def _expect_lookahead(self, outcome: Outcome) -> Lookahead:
        """Return the outcome if it is a lookahead; otherwise raise its error."""
        if not isinstance(outcome, Lookahead):
            raise self._failure(outcome)
        return outcome

    def _failure(self, outcome: Outcome) -> ThemisServerError:
        """Return the error for a failure outcome. After an ordinary error the worker is reused."""
        if isinstance(outcome, QueryFailure | RequestFailure):
            self._release()
        return failures.from_outcome(outcome, self.request, self.query_id)

    def _publish(self, batch: asyncio.Future[ResultBatch], rows: Rows) -> None:
        """Hand a batch to the waiters, with a cursor unless it is known to be the last."""
        has_cursor = rows.more is not False
        if has_cursor and rows.reads is None and not self.request.is_script:  # a script has computed all its rows
            self.data.leave_view("its later batches may read any collection")
        opens_cursor = (
            has_cursor
            and not self.has_cursor
            and not (self.data.written or self.is_replay or self.request.fragment_shards)
        )
        if opens_cursor and not self._services.can_open_cursor(self.tenant):
            raise failures.too_many_cursors(self.tenant.describe_limit(self._services.limits.cursors_max))
        number = 1 if self.last is None else self.last.number + 1
        start, self.rows = self.rows, self.rows + rows.rows
        cursor = f"{self._services.node_id}-{self.token}-{number + 1}" if has_cursor else None
        self.strategy, routing = self.data.routing(rows.pattern)
        body = encode_response(self.request, self.query_id, rows, cursor, routing, self.data.reads)
        self.last = ResultBatch(body, number, start, rows.rows)
        if number == 1 and not has_cursor:
            self.complete_result = rows
        self._pending = None
        batch.set_result(self.last)

    # Finishing

    def stop(self, error: ThemisServerError, state: State = "stopped") -> bool:
        """Stop the query in any state; waiters and later fetches get `error`. Return False if it had already ended."""
        if not self.is_active:
            return False
        idle = self.state == "idle"
        self._error = self._unless_in_commit(error)
        if self._task is not None and not self._task.done():
            self._task.cancel()
        elif idle and self.worker is not None and not self.worker.lost:
            self.worker.close_query()
            self._release()
        self._finish(state)
        return True

    def _release(self) -> None:
        """Return the idle worker to the pool."""
        worker, self.worker = self.worker, None
        if worker is not None:
            self._services.workers.release(worker)

    def _finish(self, state: State, error: ThemisServerError | None = None) -> None:
        """Enter a final state, unless already in one. A worker that has not been released is busy, and is killed."""
        if self.worker is not None:
            kill = partial(self._services.workers.kill, self.worker)
            # A late stop is probably the timeout of the client, or of a fragment's query. A retry needs the columns.
            is_late = self.has_timed_out or (state == "stopped" and 2 * self.execution_s >= self.request.runtime_s)
            if not (is_late and self.data.is_building and self.data.columns.detach_build(kill, self.worker.status)):
                kill()
            self.worker = None
        self.data.close()
        if self.is_active:
            self._cancel_expiry()
            self.state, self._error = state, self._error or error
            self._services.admission.finish(self.token)
            self._services.on_finished(self)

    async def _with_writes(self, error: ThemisServerError) -> ThemisServerError:
        """Return an error that says what the query wrote. A write that is under way cannot be stopped, so wait."""
        await self.data.writes_finished()
        return failures.after_writes(error, self.data.written, is_in_doubt=self.data.is_in_doubt)

    def _unless_in_commit(self, error: ThemisServerError) -> ThemisServerError:
        if self.data.transaction.is_in_doubt and error.code != ErrorCode.OUTCOME_UNKNOWN:
            return outcome_unknown("the query was interrupted during its commit; it wrote everything or nothing")
        return error
