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
from themis_server.coordinator.admission import Turns
from themis_server.coordinator.data_service import QueryData
from themis_server.coordinator.request import Asked, QueryLimits
from themis_server.coordinator.response import Answered, body_of
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.worker.connection import WorkerConnection, WorkerLost
from themis_server.worker.messages import Begin, Broken, Denied, Following, Outcome, Rows
from themis_server.worker.pool import Workers

Work: TypeAlias = Callable[[WorkerConnection], Coroutine[Any, Any, Outcome]]
State: TypeAlias = Literal["waiting", "running", "idle", "ended", "failed", "stopped"]

_LIVING: Final = ("waiting", "running", "idle")
_SOON_S: Final = 0.02
"""How long an answer is held back to find out whether it is the last."""


@dataclass(frozen=True)
class Means:
    """What queries of a node share."""

    node_id: str
    workers: Workers
    turns: Turns
    limits: QueryLimits
    clock: Clock
    has_room: Callable[[], bool]
    """Whether another cursor may stay open."""
    ended: Callable[[Query], None]
    """Told once of each query that has ended."""


class Query:
    """A query of this node. Belongs to the event loop."""

    def __init__(self, asked: Asked, token: str, data: QueryData, means: Means) -> None:
        """Take a query; nothing happens before `first`. `token` is what its cursors are known by."""
        self.asked = asked
        self.token = token
        self.query_id = asked.query_id or f"{means.node_id}-{token}"
        self.data = data
        self.state: State = "waiting"
        self.rows = 0
        self.started_ms = means.clock.unix_ms()
        self.started_s = means.clock.monotonic_s()
        self.worker: WorkerConnection | None = None
        self.last: Answered | None = None
        self.only: Rows | None = None
        """All rows, if the first answer had them."""
        self.is_replay = False
        """Whether its rows are those of an earlier request with the same idempotency key."""
        self.was_preparing = False
        """Whether its time ran out while a file was being made that it needs."""
        self._means = means
        self._worked_before_s = 0.0
        self._working_since_s: float | None = None
        self._work: asyncio.Task[None] | None = None
        """Lasts until the worker is at rest."""
        self._answer: asyncio.Future[Answered] | None = None
        """The rows that are being computed."""
        self._waiting = 0
        self._expiry: asyncio.TimerHandle | None = None
        self._end: ThemisServerError | None = None

    @property
    def worked_s(self) -> float:
        """For how long it has worked, up to now: a query that is stopped ends in the middle of that."""
        since_s = self._working_since_s
        return self._worked_before_s + (0 if since_s is None else self._means.clock.monotonic_s() - since_s)

    @property
    def lives(self) -> bool:
        """Whether it may still answer rows that it has not answered yet."""
        return self.state in _LIVING

    @property
    def has_cursor(self) -> bool:
        """Whether somebody may come for more rows."""
        return self.lives and self.last is not None

    def taken_bytes(self) -> int:
        """Return what its worker has taken of memory."""
        return 0 if self.worker is None else self.worker.taken_bytes()

    # Asking for rows

    async def first(self) -> Answered:
        """Begin, and return the first rows. Whoever asked this and goes away ends the query: nobody else knows of it.

        Raises:
            ThemisServerError: why there are none.
        """
        self._compute(lambda worker: worker.begin(self._order(), self.data.serve))
        try:
            return await self._wait()
        except asyncio.CancelledError:
            self.stop(failures.stopped("whoever asked the query has gone"))
            raise

    async def next(self, number: int, after: int | None, rows_max: int | None) -> Answered:
        """Return an answer: the next one, or the last one again.

        Args:
            number: which answer the cursor leads to.
            after: how many rows the caller has; it says more than `number`.
            rows_max: how many rows it may have; None: as before.

        Raises:
            ThemisServerError: why there are none.
        """
        last = self.last
        if self._end is not None:
            raise self._end
        if last is not None and (last.number == number if after is None else last.begins == after < last.ends):
            self.renew()
            return last
        if last is None or (last.number + 1 != number if after is None else last.ends != after):
            raise _not_kept(last, after)
        if self._answer is None:
            if not self.lives:
                raise failures.cursor_not_found()
            self._compute(lambda worker: worker.more(rows_max or self.asked.rows_max))
        return await self._wait()

    def _compute(self, work: Work) -> None:
        self._answer = asyncio.get_running_loop().create_future()
        self._work = asyncio.create_task(self._rows_of(work, self._answer, self._work), name=f"query-{self.token}")

    async def _wait(self) -> Answered:
        """Wait for the rows that are being computed, which go on without whoever waits."""
        answer = self._answer
        assert answer is not None
        self._asked()
        self._waiting += 1
        try:
            await asyncio.wait([answer])
            if answer.cancelled():
                raise self._end or failures.stopped()
            return answer.result()
        finally:
            self._waiting -= 1
            self.renew()

    def renew(self) -> None:
        """Begin anew to wait for somebody who wants rows, unless somebody waits for them."""
        self._asked()
        if not self._waiting and self.lives:
            self._expiry = asyncio.get_running_loop().call_later(self.asked.idle_ttl_s, self._expire)

    def _asked(self) -> None:
        if self._expiry is not None:
            self._expiry.cancel()
            self._expiry = None

    def _expire(self) -> None:
        self.stop(failures.cursor_not_found(f"nobody asked for its rows for {self.asked.idle_ttl_s:g} s"), "ended")

    # Computing them

    def _order(self) -> Begin:
        asked, limits = self.asked, self._means.limits
        return Begin(
            asked.text,
            asked.params,
            asked.namespace,
            self.data.shards,
            asked.rows_max,
            limits.answer_bytes_max,
            asked.memory_bytes_max,
            whole=asked.whole or asked.counts,
            explains=asked.explains,
            full_count=asked.full_count,
            profile=asked.profile,
            prepares=asked.prepares,
            fail_on_warning=asked.fail_on_warning,
            max_warning_count=asked.max_warning_count,
            rules=asked.rules,
            remembers=asked.remembers,
            is_part=bool(asked.part_of),
            places=self.data.places,
            has_all=self.data.has_all,
            runtime_s=asked.runtime_s,
            idempotency_key=None if asked.part_of else asked.idempotency_key,
        )

    async def _rows_of(self, work: Work, answer: asyncio.Future[Answered], before: asyncio.Task[None] | None) -> None:
        """Have the worker compute rows, after what it did `before`; whatever else comes of it ends the query."""
        try:
            if before is not None:
                await asyncio.wait([before])
                if self._end is not None:
                    raise self._end
            # A part has the turn of its query, which waits for it.
            async with nullcontext() if self.asked.part_of else self._means.turns.turn():
                self.state = "running"
                rows = self._taken(await self._worked(work))
                if rows.more is None:
                    rows = await self._completed(rows, answer)
            if not answer.done():
                self._give(answer, rows)
            if rows.more:
                self.state = "idle"
            else:
                self._release()
                self._finish("ended")
        except Exception as error:
            why = error if isinstance(error, ThemisServerError) else failures.unexpected(error, self.query_id)
            self._finish("failed", self._with_writes(why))
            if not answer.done():
                answer.set_exception(self._end or why)
                answer.exception()  # whoever wanted it may have gone
        except asyncio.CancelledError:
            if before is not None:
                before.cancel()
            self._finish("stopped")
            raise
        finally:
            answer.cancel()  # nobody waits for ever, whatever has happened

    async def _completed(self, rows: Rows, answer: asyncio.Future[Answered]) -> Rows:
        """Find out whether there are more rows; give the answer before that if it takes long, or if it fails."""
        finding = asyncio.ensure_future(self._worked(WorkerConnection.following))
        try:
            await asyncio.wait([finding], timeout=_SOON_S)
            following = finding.result() if finding.done() and not finding.exception() else None
            if not isinstance(following, Following):
                self._give(answer, rows)
                following = self._known(await finding)
        finally:
            finding.cancel()
        if following.more or answer.done():
            return msgspec.structs.replace(rows, more=True)
        assert self.worker is not None
        self.worker.forget()
        return msgspec.structs.replace(rows, more=False, extra=following.extra)

    async def _worked(self, work: Work) -> Outcome:
        self._working_since_s = self._means.clock.monotonic_s()
        try:
            async with asyncio.timeout(max(self.asked.runtime_s - self.worked_s, 0)):
                if self.worker is None:
                    self.worker = await self._means.workers.take()
                return await work(self.worker)
        except TimeoutError:
            self.was_preparing = self.data.is_preparing
            raise failures.out_of_time(self.asked, is_prepared=self.was_preparing) from None
        except WorkerLost as lost:
            raise failures.worker_lost(lost, self.asked, self.query_id, wrote=self.data.wrote) from None
        finally:
            self._worked_before_s, self._working_since_s = self.worked_s, None

    def _taken(self, outcome: Outcome) -> Rows:
        """Return rows of the worker; raises what came instead."""
        if not isinstance(outcome, Rows):
            raise self._failure(outcome)
        assert self.worker is not None
        self.worker.private_bytes = outcome.private_bytes
        self.is_replay = outcome.is_replay
        limits = self._means.limits
        if len(outcome.json) > limits.row_bytes_max:
            raise failures.too_large(len(outcome.json), limits.row_bytes_max)
        return outcome

    def _known(self, outcome: Outcome) -> Following:
        """Return whether there are more rows; raises what came instead."""
        if not isinstance(outcome, Following):
            raise self._failure(outcome)
        return outcome

    def _failure(self, outcome: Outcome) -> ThemisServerError:
        """Return the error that a query has ended in; a worker that could say it may be used again."""
        if isinstance(outcome, Broken | Denied):
            self._release()
        return failures.failure(outcome, self.asked, self.query_id)

    def _give(self, answer: asyncio.Future[Answered], rows: Rows) -> None:
        """Answer rows; with a cursor unless they are known to be the last."""
        has_cursor = rows.more is not False
        counts = has_cursor and not self.has_cursor and not (self.data.written or self.is_replay or self.asked.part_of)
        if counts and not self._means.has_room():
            raise failures.too_many_cursors()
        number = 1 if self.last is None else self.last.number + 1
        begins, self.rows = self.rows, self.rows + rows.rows
        cursor = f"{self._means.node_id}-{self.token}-{number + 1}" if has_cursor else None
        self.last = Answered(body_of(self.asked, self.query_id, rows, cursor), number, begins, rows.rows)
        if number == 1 and not has_cursor:
            self.only = rows
        self._answer = None
        answer.set_result(self.last)

    # Ending

    def stop(self, why: ThemisServerError, state: State = "stopped") -> bool:
        """End it, whatever it is doing; whoever waits, or comes for rows, is told why. False if it had ended."""
        if not self.lives:
            return False
        idle = self.state == "idle"
        self._end = self._with_writes(why)
        if self._work is not None and not self._work.done():
            self._work.cancel()
        elif idle and self.worker is not None and not self.worker.lost:
            self.worker.forget()
            self._release()
        self._finish(state)
        return True

    def _release(self) -> None:
        """Give back a worker that has nothing to do."""
        worker, self.worker = self.worker, None
        if worker is not None:
            self._means.workers.give_back(worker)

    def _finish(self, state: State, why: ThemisServerError | None = None) -> None:
        """Note the end, the first one that comes; a worker that is still here is in the midst of something."""
        if self.worker is not None:
            self._means.workers.end(self.worker)
            self.worker = None
        self.data.close()
        if self.lives:
            self._asked()
            self.state, self._end = state, self._end or why
            self._means.ended(self)

    def _with_writes(self, error: ThemisServerError) -> ThemisServerError:
        """Say beside an error what was written before it."""
        if self.data.written:
            error.fields.setdefault("writes_executed", self.data.written)
        return error


def _not_kept(last: Answered | None, after: int | None) -> ThemisServerError:
    if after is None or last is None:
        return failures.cursor_not_found("it leads to rows that were followed by others, which were fetched")
    return ThemisServerError(
        ErrorCode.INVALID_BODY,
        f"rows can be had from row {last.begins} or {last.ends} on, not after {after}",
        pointer="/after",
    )
