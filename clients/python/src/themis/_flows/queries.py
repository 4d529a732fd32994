"""AQL queries, as flows: run, fetch further rows, close and explain.

A query is retried if its response is lost. One that may write has an idempotency key, so that it is applied once; a
client without such keys never resends it once it may have arrived.
"""

from __future__ import annotations

import re
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import Any, Final, TypeAlias

import msgspec

from themis._codec.json_codec import encode_document
from themis._core.core import OPERATION, Call, Core, Reply
from themis._core.flow import Flow
from themis._core.retry_loop import perform
from themis._flows.calls import call_operation, decode_body, key_header, read_level, target_of, timeout_of
from themis._flows.query_result import Plan, Rows
from themis._generated.models import QueryExtra, QueryNext, QueryOptions, QueryResult, QueryStopped, SqlColumn
from themis._generated.operations import Operation
from themis.errors import (
    ApiError,
    ClientClosed,
    ConfigurationError,
    QueryError,
    ThemisError,
    TimeoutError,
    TransportError,
)
from themis.transport.message import Endpoint

__all__ = [
    "CursorReader",
    "explain",
    "full_result_reader",
    "is_cursor_lost",
    "merge_params",
    "query",
    "run_script",
    "with_large_batches",
]

# Deliberately conservative: it also matches after a digit (`1INSERT`) and inside comments.
_WRITES: Final = re.compile(r"(?<![a-z_])(?:insert|update|replace|remove|upsert)(?![a-z0-9_])", re.IGNORECASE)
_LOOP: Final = re.compile(r"\bfor\b", re.IGNORECASE)
ROWS_MAX: Final = 100_000
"""The maximum number of rows per response."""
_RESTARTS_MAX: Final = 3
_RUN: Final = OPERATION["queryAql"]
# The same operation for read-only queries, whose outcome is never unknown.
_RUN_READ_ONLY: Final = replace(_RUN, idempotent=True)
_SCRIPT: Final = OPERATION["runScript"]
_READ_ONLY_SCRIPT: Final = replace(_SCRIPT, idempotent=True)
_NEXT: Final = OPERATION["queryNext"]
_EXPLAIN: Final = OPERATION["queryExplain"]

Sender: TypeAlias = Callable[[Call], Flow[Reply]]
"""Sends the first call of a query as a statement of a transaction, which makes it safe to retry."""


def may_write(text: str) -> bool:
    """Whether a query contains a write keyword."""
    return _WRITES.search(text) is not None


def is_cursor_lost(error: ThemisError) -> bool:
    """Whether a call on a cursor failed because the cursor, its node or its snapshot is gone."""
    if isinstance(error, ApiError):
        return error.code == "cursor_not_found" or error.status in (502, 503, 504)
    return isinstance(error, TransportError)


def _outlasts_timeout(core: Core, text: str) -> bool:
    """Whether to leave the time limit to the server, because a query may write many documents."""
    return core.options.has_default_timeout and may_write(text) and _LOOP.search(text) is not None


def merge_params(mapping: Mapping[str, Any] | None, named: Mapping[str, Any]) -> dict[str, Any]:
    """Merge parameters given as a mapping and as keywords. Raises ConfigurationError for duplicates."""
    given = dict(mapping or {})
    if duplicates := sorted(given.keys() & named.keys()):
        raise ConfigurationError(f"the parameter {duplicates[0]} is given twice")
    return given | dict(named)


def query(core: Core, text: str, params: Mapping[str, Any], send: Sender | None = None) -> Flow[Rows]:
    """Fetch all rows of a query within one client timeout."""
    return full_result_reader(core, text, params, send).fetch_all()


def full_result_reader(core: Core, text: str, params: Mapping[str, Any], send: Sender | None = None) -> CursorReader:
    """Create a reader for fetching the complete result."""
    return CursorReader(with_large_batches(core), text, params, send)


def run_script(core: Core, text: str, params: Mapping[str, Any]) -> Flow[Rows]:
    """Run a script, and fetch all rows of its last statement."""
    return ScriptReader(with_large_batches(core), text, params).fetch_all()


def with_large_batches(core: Core) -> Core:
    """The caller needs all rows, so use as few responses as possible. The server limits their size."""
    if core.options.query.batch_size is not None:
        return core
    return core.with_options(query=msgspec.structs.replace(core.options.query, batch_size=ROWS_MAX))


def explain(core: Core, text: str, params: Mapping[str, Any]) -> Flow[Plan]:
    """Return the execution plan of a query."""
    return decode_body((yield from _perform_query_call(text, core, _call(core, _EXPLAIN, text, params))), Plan)


class CursorReader:
    """Reads a query's rows through its server-side cursor, one response at a time.

    Attributes:
        rows: Rows that were fetched but not yet consumed.
        is_exhausted: Whether there are no more rows to fetch.
        columns: For SQL, the columns of the rows.
    """

    def __init__(self, core: Core, text: str, params: Mapping[str, Any], send: Sender | None = None) -> None:
        self.rows: deque[Any] = deque()
        self.is_exhausted = False
        self.columns: Sequence[SqlColumn] = ()
        self._core = core
        self._text = text
        self._params = params
        self._send = send
        self._cursor: str | None = None
        self._node: Endpoint | None = None
        self._before = 0
        self._fetched = 0
        self._restarts = 0
        self._may_restart = False
        self._write_id: str | None = None

    @property
    def is_open(self) -> bool:
        """Whether the server still holds a cursor."""
        return self._cursor is not None

    def fetch(self, began: float | None = None) -> Flow[QueryExtra]:
        """Run the query, or fetch its next rows. Returns the warnings and statistics."""
        # Fetching by offset makes a retry after a lost response return the same rows.
        try:
            reply = yield from self._first(began) if self._cursor is None else self._next(self._fetched, began)
        except (ApiError, ClientClosed, TimeoutError, TransportError) as error:
            if self._write_id is not None:  # only the rest of its rows is lost
                error.outcome_unknown = True
                error.add_note(f"The write {self._write_id} was applied.")
            raise
        rows, count = self._rows_of(reply)
        self._before, self._fetched = self._fetched, self._fetched + count
        self.rows.extend(rows)
        self.columns = reply.columns or ()
        self._cursor = reply.cursor
        self.is_exhausted = reply.cursor is None
        if self._write_id is None and (stats := reply.extra.stats).write_id is not None:
            self._write_id = stats.write_id
            self._core.report(stats.write_id, stats.undoable is not False)
        return reply.extra

    def fetch_all(self) -> Flow[Rows]:
        """Fetch all rows within one client timeout."""
        self.allow_restarts()
        began = self._core.clock()
        while True:
            try:
                extra = yield from self.fetch(began)
            except ThemisError as error:
                if self.restart_after(error):
                    continue
                raise
            if self.is_exhausted:
                return Rows(self.rows, extra, self.columns)
            if self._may_write() and _outlasts_timeout(self._core, self._text):
                began = self._core.clock()

    def allow_restarts(self) -> None:
        """Declare that the caller passes the errors of `fetch` to `restart_after`."""
        self._may_restart = self._send is None and not self._may_write()

    def restart_after(self, error: ThemisError) -> bool:
        """If a fetch has lost the cursor and the query can run again, drop its rows and return True."""
        if not (self._may_restart and self.is_open and is_cursor_lost(error)) or self._restarts >= _RESTARTS_MAX:
            return False
        self._restarts += 1
        self._cursor, self._fetched = None, 0
        self.rows.clear()
        return True

    def renew(self) -> Flow[None]:
        """Keep an idle cursor alive by fetching the last batch again."""
        if self._cursor is not None:
            yield from self._next(self._before, None)

    def close(self) -> Flow[None]:
        """Close the cursor and drop the buffered rows."""
        self.is_exhausted = True
        self.rows.clear()
        yield from self.release()

    def release(self) -> Flow[None]:
        """Close the server-side cursor if it is open."""
        cursor, self._cursor = self._cursor, None
        if cursor is not None:
            yield from call_operation(self._core, "queryClose", QueryStopped, None, path={"cursor": cursor})

    def _may_write(self) -> bool:
        return may_write(self._text)

    def _rows_of(self, reply: QueryResult) -> tuple[Sequence[Any], int]:
        """Return what to buffer of a response, and how many rows that is."""
        return reply.results, len(reply.results)

    def _first(self, began: float | None) -> Flow[QueryResult]:
        core, writes = self._core, self._send is None and may_write(self._text)
        given = core.options.query_idempotency_key
        key = key_header(core, given) if writes or given is not None else {}
        call = _call(core, _RUN if writes else _RUN_READ_ONLY, self._text, self._params, began, writes=writes, key=key)
        return self._fetch(call, self._send)

    def _next(self, after: int, began: float | None) -> Flow[QueryResult]:
        target = target_of("queryNext", {"cursor": self._cursor}, {})
        body = msgspec.json.encode(QueryNext(after=after))
        call = Call(
            _NEXT,
            target,
            timeout_of(self._core, None),
            _headers(),
            body,
            began=began,
            is_long_running=True,
            fails_if_silent=self._may_restart,
            # Any other node would have to forward it to the one that runs the query.
            first=self._node,
            any_replica=True,
        )
        return self._fetch(call)

    def _fetch(self, call: Call, send: Sender | None = None) -> Flow[QueryResult]:
        reply = yield from _perform_query_call(self._text, self._core, call, send)
        self._node = reply.endpoint
        return decode_body(reply, QueryResult, self._core.float_hook)


class ScriptReader(CursorReader):
    """Reads the rows of a script."""

    def _first(self, began: float | None) -> Flow[QueryResult]:
        core, writes = self._core, may_write(self._text)
        key = key_header(core, core.options.query_idempotency_key) if writes else {}
        call = Call(
            _SCRIPT if writes else _READ_ONLY_SCRIPT,
            _SCRIPT.path,
            timeout_of(core, None),
            _headers() | key,
            _body(core, self._text, self._params, core.options.query.options),
            repeatable=bool(key) or not writes,
            began=began,
            is_long_running=True,
            namespace=core.options.namespace,
        )
        return self._fetch(call)


def _perform_query_call(text: str, core: Core, call: Call, send: Sender | None = None) -> Flow[Reply]:
    """Perform a query call, attaching the query text to errors."""
    try:
        return (yield from perform(core, call) if send is None else send(call))
    except QueryError as error:
        error.query = text
        raise


def _headers() -> dict[str, str]:
    return {"Content-Type": "application/json"}


def _body(core: Core, text: str, params: Mapping[str, Any], options: QueryOptions | None) -> bytes:
    request = msgspec.structs.replace(core.options.query, query=text, namespace=core.options.namespace, options=options)
    encoded = msgspec.json.encode(request)
    # Encoded separately because parameters accept the same values as documents.
    return b'%b,"params":%b}' % (encoded[:-1], encode_document(params, "a parameter"))


def _call(
    core: Core,
    operation: Operation,
    text: str,
    params: Mapping[str, Any],
    began: float | None = None,
    *,
    writes: bool = False,
    key: Mapping[str, str] | None = None,
) -> Call:
    """Build the call that runs or explains a query."""
    read, template, headers = core.options.read, core.options.query, {**_headers(), **(key or {})}
    once = writes and not key
    consistency, max_lag_ms = read_level(core, read, headers)
    options = msgspec.structs.replace(
        template.options or QueryOptions(), consistency=consistency, max_lag_ms=max_lag_ms
    )
    return Call(
        operation,
        operation.path,
        timeout_of(core, None),
        headers,
        _body(core, text, params, options),
        repeatable=not once,
        began=began,
        once=once,
        outlasts_timeout=writes and _outlasts_timeout(core, text),
        is_long_running=True,
        namespace=core.options.namespace,
        any_replica=read.any_replica and consistency != "strong" and not writes,
    )
