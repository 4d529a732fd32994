"""One detached query on this node. It takes the place of the client: it fetches all rows, and records the status."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Set
from functools import partial
from typing import Any, Final

import msgspec
from msgspec.structs import replace

from themis_server.coordinator import failures
from themis_server.coordinator.detached.job import QueryJobs, job_of, outcome_of, serve_paced
from themis_server.coordinator.detached.status import DetachedStatus, StatusRecord
from themis_server.coordinator.detached.stored_rows import StoredRows
from themis_server.coordinator.monitoring.query_info import describe
from themis_server.coordinator.workers.running_query import RunningQuery
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.jobs.execution import Execution
from themis_server.observability.log import get_logger

_CHECKPOINT_S: Final = 2.0
_UNCERTAIN: Final = (ErrorCode.OUTCOME_UNKNOWN, ErrorCode.INTERNAL)
_log = get_logger(__name__).limited()


class _Batch(msgspec.Struct):
    results: list[msgspec.Raw]
    extra: dict[str, Any]
    cursor: str | None = None


_decode: Final = msgspec.json.Decoder(_Batch).decode


class DetachedExecution:
    """Runs one detached query as a job, and records its progress and outcome. Event loop only."""

    def __init__(
        self,
        query: RunningQuery,
        request_digest: bytes,
        rows: StoredRows,
        node_id: str,
        now_s: Callable[[], float],
        restart: Callable[[RunningQuery], Awaitable[RunningQuery]],
    ) -> None:
        self._source: RunningQuery | DetachedStatus = query
        """The query until it ends, and then only its outcome, which frees its parameters and its last batch."""
        self._request_digest = request_digest
        self._node_id = node_id
        self._now_s = now_s
        self._restart = restart
        self._is_stopped = self._is_recorded = False
        self._may_write = query.request.may_write
        self._collections: Set[int] = frozenset()
        self.job: Execution | None = None
        self.rows = rows
        self.user_id = query.request.principal.user_id
        self.user = query.request.principal.user
        """The same for all end users of a service."""

    @property
    def is_active(self) -> bool:
        """Whether it has no outcome yet."""
        return isinstance(self._source, RunningQuery)

    def status(self) -> DetachedStatus:
        """Return its progress or outcome."""
        if isinstance(query := self._source, DetachedStatus):
            return query
        return DetachedStatus(
            describe(query, self._node_id, self._now_s()),
            self._request_digest,
            "waiting" if query.state == "waiting" else "running",
            0 if query.data.reads.hides_data else max(query.documents_read, query.data.documents_read),
            query.data.written,
            frozenset(query.data.namespaces),
            may_write=self._may_write,
            rights_digest=query.data.rights_digest,
        )

    def erase(self, collection: int) -> None:
        """Discard the rows if it has used a collection. It runs on, since it may write."""
        source = self._source
        if collection in (source.data.collections if isinstance(source, RunningQuery) else self._collections):
            self.rows.erase()

    def start(self, jobs: QueryJobs, record: StatusRecord) -> asyncio.Task[None]:
        """Run the query as a job, whose task ends once the outcome is recorded."""
        assert isinstance(self._source, RunningQuery)
        work = asyncio.create_task(self._execute(self._source), name="detached-query-rows")
        steps, clean_up = partial(self._follow, work, record), partial(self._stop, work, record)
        self.job, task = jobs.start(job_of(self.status()), steps, clean_up)
        self._source.serve = partial(serve_paced, self._source.data, self.job)
        return task

    async def _stop(self, work: asyncio.Task[None], record: StatusRecord, execution: Execution) -> None:
        self._is_stopped = True
        if isinstance(self._source, RunningQuery):
            job = execution.job
            self._source.stop(failures.stopped(job.error) if job.has_failed else failures.stopped())
        await self._follow(work, record, execution)

    async def _follow(self, work: asyncio.Task[None], record: StatusRecord, execution: Execution) -> None:
        while not self._is_recorded:
            await asyncio.wait([work], timeout=_CHECKPOINT_S)
            status = self.status()
            phase = "waiting for a worker" if status.state == "waiting" else f"{status.documents_read:,} documents read"
            execution.report(status.writes_executed, phase=phase)
            try:
                await record.update(status)
                self._is_recorded = not status.is_active
            except ThemisServerError as error:
                _log.warning("query.status.unrecorded", query_id=status.info.query_id, code=error.code)
                await asyncio.sleep(_CHECKPOINT_S)
        raise outcome_of(self.status(), execution.job)

    async def _execute(self, query: RunningQuery) -> None:
        try:
            while (extra := await self._fetch_all(query)) is None:
                assert self.job is not None
                query = self._source = await self._restart(query)
                query.serve = partial(serve_paced, query.data, self.job)
        except Exception as cause:
            error = cause if isinstance(cause, ThemisServerError) else failures.unexpected(cause, query.query_id)
            query.stop(error, "failed")
            if "writes_executed" not in error.fields:
                error = failures.after_writes(error, query.data.written, is_in_doubt=query.data.is_in_doubt)
            self._may_write &= "writes_executed" in error.fields or error.code in _UNCERTAIN
            self.rows.close()
            state = "stopped" if error.code == ErrorCode.QUERY_STOPPED else "failed"
            place = " (line {line}, column {column})".format_map(error.fields) if "line" in error.fields else ""
            self._source = replace(self.status(), state=state, error=(error.code, error.detail + place))
        else:
            self._collections = query.data.collections
            self._source = replace(
                self.status(),
                state="succeeded",
                documents_read=0 if query.data.reads.hides_data else query.documents_read,
                writes_executed=extra["stats"]["writes_executed"],
                writes_cascaded=extra["stats"].get("writes_cascaded", 0),
                write_id=extra["stats"].get("write_id", ""),
                warnings=tuple([(warning["code"], warning["message"]) for warning in extra["warnings"]]),
            )

    async def _fetch_all(self, query: RunningQuery) -> dict[str, Any] | None:
        """Return the last `QueryExtra`; None if the query must start again."""
        if self._is_stopped or not query.is_active:
            raise failures.stopped()
        try:
            batch = await query.first()
        except ThemisServerError as error:
            if query.data.is_fractured and error.code == ErrorCode.SNAPSHOT_LOST:
                return None
            raise
        while True:
            decoded = _decode(batch.body)
            self.rows.append(decoded.results)
            if decoded.cursor is None:
                return decoded.extra
            batch = await query.next(batch.number + 1, None, None)
