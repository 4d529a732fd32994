"""Inline execution: small read-only queries run on the event loop, which is cheaper than a round trip to a worker.

    first execution    a worker runs the query and reports that its plan can run inline (`query.planner.inline`)
    later ones         the same plan runs here, on an `InlineStore`; if it has to wait for data, it is restarted after

Anything unusual (an error, too many documents or rows) abandons the attempt, and a worker starts the query afresh.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from random import Random
from typing import Any, Final

import msgspec

from themis_server.clock import Clock
from themis_server.coordinator.inline_store import InlineSources, InlineStore, NeedsFetch, NeedsWorker, Prefetched
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.statements import CachedStatement, StatementCache
from themis_server.gateway.read_session import BarrierRequired, ReadSession
from themis_server.query.engine import QueryExecution, Statement, execute_query
from themis_server.query.errors import QueryError
from themis_server.worker.api_models import query_extra
from themis_server.worker.batches import encode_row
from themis_server.worker.messages import Rows

_TEXT_MAX: Final = 1024
_PARAMS_BYTES_MAX: Final = 32 << 10
_RESULT_BYTES_MAX: Final = 256 << 10
_SKIPS: Final = 16
"""A text that exceeded its budget is retried after this many executions: the number of index matches varies."""
_ATTEMPTS_MAX: Final = 4
"""A join that has to wait for more collections than this goes to a worker."""
_PLAIN_EXTRA: Final = (
    b'{"warnings":[],"stats":{"writes_executed":0,"writes_ignored":0,"documents_scanned":0,'
    b'"documents_looked_up":%d,"execution_time_s":%.6f,"memory_bytes_max":0}}'
)
"""The usual `QueryExtra`, as a template: building and encoding the model costs as much as reading a document."""

_decode_params: Final = msgspec.json.Decoder(dict[str, Any]).decode
_encode: Final = msgspec.json.Encoder().encode
_UNUSED_RANDOM: Final = Random(0)
"""Inline plans call no random functions."""


class InlineExecutor:
    """Runs the queries that workers have reported as small. Event loop only."""

    def __init__(self, statements: StatementCache, sources: InlineSources, clock: Clock) -> None:
        self._statements = statements
        self._sources = sources
        self._clock = clock

    def register(self, request: QueryRequest, rows: Rows | None) -> None:
        """Record whether a query that a worker ran can run inline; `rows` is None unless they fitted one batch."""
        if rows is None or not rows.can_run_inline or request.fragment_shards or request.explain:
            return
        if len(request.text) <= _TEXT_MAX:
            self._statements.get_or_add(request.text).can_inline = True

    def try_execute(self, request: QueryRequest, reads: ReadSession) -> Rows | None:
        """Return the complete result if it is available without waiting; otherwise None."""
        statement = self._eligible(request)
        if statement is None:
            return None
        try:
            return self._attempt(statement, request, reads, None)
        except (NeedsFetch, BarrierRequired):
            return None

    async def execute(
        self, request: QueryRequest, reads: ReadSession, barrier: Callable[[], Awaitable[bool]]
    ) -> Rows | None:
        """Return the complete result, or None if the query needs a worker.

        Args:
            request: the query.
            reads: its read session.
            barrier: runs a read barrier on the local replicas; returns whether they cover every shard.

        Raises:
            ThemisServerError: documents cannot be read.
        """
        statement = self._eligible(request)
        if statement is None:
            return None
        prefetched: Prefetched = {}
        for _ in range(_ATTEMPTS_MAX):
            try:
                return self._attempt(statement, request, reads, prefetched)
            except NeedsFetch as missing:
                collection, uuids = missing.collection, missing.uuids
                found = await reads.fetch(collection, b"".join(uuids))
                if len(found) < len(uuids):
                    return None
                prefetched.update({(collection.id, uuid): stored for uuid, stored in zip(uuids, found, strict=True)})
            except BarrierRequired:
                if not await barrier():
                    return None
        return None

    def _eligible(self, request: QueryRequest) -> CachedStatement | None:
        if len(request.params) > _PARAMS_BYTES_MAX or request.explain or request.profile or request.fragment_shards:
            return None
        if request.is_snapshot:
            return None
        if request.prefer_inline and len(request.text) <= _TEXT_MAX:
            return self._statements.get_or_add(request.text)
        statement = self._statements.get(request.text)
        if statement is None or not statement.can_inline:
            return None
        if statement.inline_skips:
            statement.inline_skips -= 1
            return None
        return statement

    def _attempt(
        self, cached: CachedStatement, request: QueryRequest, reads: ReadSession, prefetched: Prefetched | None
    ) -> Rows | None:
        """Run the plan once; None if the query needs a worker. Raises `NeedsFetch` and `BarrierRequired`."""
        clock = self._clock
        started_s = clock.monotonic_s()
        statement = Statement(
            request.text,
            _decode_params(request.params),
            full_count=request.full_count,
            fail_on_warning=request.fail_on_warning,
            max_warning_count=request.max_warning_count,
            rules=request.rules,
        )
        store = InlineStore(self._sources, request, reads, prefetched)
        rows: list[bytes] = []
        size = 0
        try:
            execution = execute_query(statement, store, now_ms=clock.unix_ms(), random=_UNUSED_RANDOM)
            if not execution.can_inline:
                return None
            for row in map(encode_row, execution.rows):
                rows.append(row)
                size += len(row)
                if size >= _RESULT_BYTES_MAX or len(rows) > request.rows_max:
                    return None
        except NeedsWorker:
            cached.inline_skips = _SKIPS
            return None
        except (QueryError, RecursionError):
            return None
        extra = _encode_extra(execution, clock.monotonic_s() - started_s)
        return Rows(b",".join(rows), len(rows), False, extra, len(rows))


def _encode_extra(execution: QueryExecution, execution_s: float) -> bytes:
    stats = execution.stats
    if execution.run.warnings or stats.full_count is not None:
        return _encode(query_extra(execution, execution_s, 0))
    return _PLAIN_EXTRA % (stats.documents_looked_up, execution_s)
