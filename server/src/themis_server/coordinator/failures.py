"""The errors that clients get when a query fails."""

from __future__ import annotations

import re
import signal
from typing import Final

from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError, not_ready, outcome_unknown
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.observability.log import get_logger
from themis_server.query.errors import Number, key_of_duplicate
from themis_server.worker.connection import WorkerLost
from themis_server.worker.protocol.messages import InternalFailure, Outcome, OutOfMemory, QueryFailure, RequestFailure

_SYNTAX_ERRORS: Final = (Number.PARSE, Number.EMPTY)
_DOCUMENT_ERRORS: Final = {
    Number.CONFLICT: ErrorCode.QUERY_CONFLICT,
    Number.UNIQUE_CONSTRAINT_VIOLATED: ErrorCode.QUERY_CONFLICT,
    Number.DOCUMENT_NOT_FOUND: ErrorCode.ENTITY_NOT_FOUND,
    Number.DOCUMENT_TOO_LARGE: ErrorCode.DOCUMENT_TOO_LARGE,
    Number.DOCUMENT_TYPE_INVALID: ErrorCode.DOCUMENT_NOT_OBJECT,
}
_NOTHING_WRITTEN: Final = re.compile(r"; nothing was (?:written|deleted|changed)(?:, (?:so|but) (?=\w))?")
"""How the errors of the write path say that one commit had no effect."""
_MIB: Final = 1 << 20
_log = get_logger(__name__)


_RUNTIME_ERRORS: Final = (
    Number.NUMBER_OUT_OF_RANGE,
    Number.FUNCTION_ARGUMENT_TYPE_MISMATCH,
    Number.INVALID_REGEX,
    Number.INVALID_ARITHMETIC_VALUE,
    Number.DIVISION_BY_ZERO,
    Number.ARRAY_EXPECTED,
    Number.FAIL_CALLED,
    Number.INVALID_DATE_VALUE,
    Number.ASSERTION_FAILED,
)
"""Errors that arise only during execution, which includes profiling a plan."""


class FracturedRead(Exception):
    """An attempt of a query has had no effect, because it saw a part of a transaction or might have."""

    def __init__(
        self,
        reads: ReadSession,
        took_s: float = 0.0,
        *,
        is_certain_to_recur: bool = False,
        has_searched: bool = False,
        awaited: frozenset[int] = frozenset(),
    ) -> None:
        super().__init__()
        self.awaited = awaited
        """See `QueryRequest.awaited`."""
        self.reads = reads
        self.took_s = took_s
        self.has_searched = has_searched
        self.is_certain_to_recur = is_certain_to_recur


def fractured() -> ThemisServerError:
    """Return the error that ends such an attempt. A client gets it only from a cursor, which cannot start again."""
    detail = "the query cannot continue without seeing a part of a concurrent transaction; run it again"
    return ThemisServerError(ErrorCode.SNAPSHOT_LOST, detail, retry_after_s=0)


def from_outcome(outcome: Outcome, request: QueryRequest, query_id: str) -> ThemisServerError:
    """Return the error for a worker's failure outcome."""
    if isinstance(outcome, OutOfMemory):
        return out_of_memory(request)
    if isinstance(outcome, InternalFailure):
        _log.error("query.failed", query_id=query_id, trace=outcome.trace)
        return ThemisServerError(
            ErrorCode.INTERNAL, "internal error in the query; search the node's log for the query id"
        )
    if isinstance(outcome, RequestFailure):
        try:
            code = ErrorCode(outcome.code)
        except ValueError:
            code = ErrorCode.INTERNAL
        return ThemisServerError(code, outcome.detail, **outcome.fields)
    assert isinstance(outcome, QueryFailure), "the other outcomes are not failures"
    position = {"line": outcome.line, "column": outcome.column} if outcome.line else {}
    if outcome.number == Number.LOCKED:
        return outcome_unknown(outcome.detail)
    written = {"writes_executed": outcome.written} if outcome.written else {}
    reads = {"reads": outcome.reads} if outcome.reads else {}
    key = {"key": key_of_duplicate(outcome.detail)} if outcome.number == Number.UNIQUE_CONSTRAINT_VIOLATED else {}
    fields = {**position, **written, **reads, **key}
    return ThemisServerError(_code(outcome), outcome.detail, error_num=outcome.number, **fields)


def _code(outcome: QueryFailure) -> ErrorCode:
    if outcome.unsupported:
        return ErrorCode.QUERY_UNSUPPORTED
    if outcome.number in _SYNTAX_ERRORS:
        return ErrorCode.QUERY_SYNTAX
    if outcome.number in _DOCUMENT_ERRORS:
        return _DOCUMENT_ERRORS[Number(outcome.number)]
    if outcome.number == Number.RESOURCE_LIMIT:
        return ErrorCode.QUERY_LIMIT
    if outcome.number == Number.KILLED:
        return ErrorCode.QUERY_STOPPED
    return (
        ErrorCode.QUERY_FAILED if outcome.at_runtime or outcome.number in _RUNTIME_ERRORS else ErrorCode.QUERY_INVALID
    )


def after_writes(error: ThemisServerError, written: int, *, is_in_doubt: bool) -> ThemisServerError:
    """Return an error as it applies to the whole query, which has written that many documents and perhaps more.

    Clients repeat a request after a retryable error, which would repeat the writes. So such an error changes its code.
    """
    replayed = error.fields.get("writes_executed")
    written = replayed if isinstance(replayed, int) else written
    if is_in_doubt and error.code != ErrorCode.OUTCOME_UNKNOWN:
        error = outcome_unknown(f"{error.detail}, during a write whose outcome is unknown")
    if not written:
        return error
    code, fields = error.code, error.fields | {"writes_executed": written}
    problem, *remedy = _NOTHING_WRITTEN.split(error.detail.rstrip("."))
    if error.retryable(with_key=False):
        code, remedy = ErrorCode.QUERY_FAILED, []
        fields.pop("retry_after_s", None)
    count = f"{'at least ' if is_in_doubt else ''}{written:,} document{'' if written == 1 else 's'}"
    detail = "; ".join(filter(None, [problem, *remedy]))
    return ThemisServerError(code, f"{detail}. The query had written {count}, and that is not rolled back", **fields)


def unexpected(error: Exception, query_id: str) -> ThemisServerError:
    """Log an unexpected exception and return its error."""
    _log.error("query.failed", query_id=query_id, exc=error)
    return ThemisServerError(ErrorCode.INTERNAL, "internal error in the query; search the node's log for the query id")


def out_of_memory(request: QueryRequest) -> ThemisServerError:
    """Return the error for a query that exceeded its memory limit."""
    limit = request.memory_bytes_max
    return ThemisServerError(
        ErrorCode.QUERY_LIMIT,
        f"the query exceeded its memory limit of {limit / _MIB:g} MiB (memory_limit)",
        error_num=int(Number.RESOURCE_LIMIT),
        limit=limit,
    )


def node_out_of_memory(limit: int) -> ThemisServerError:
    """Return the error for the largest query when all queries together exceed the node's limit."""
    return ThemisServerError(
        ErrorCode.QUERY_LIMIT,
        f"the node's queries together exceeded {limit / _MIB:g} MiB of memory (query.memory_total_bytes_max), "
        "and this one used the most",
        error_num=int(Number.RESOURCE_LIMIT),
        limit=limit,
    )


def timed_out(request: QueryRequest, *, is_building: bool = False) -> ThemisServerError:
    """Return the error for a query that exceeded its time limit.

    `is_building`: the node continues to build a derived file that will make the query fast.
    """
    hint = ". A vector, text or column index is being built; retry later" if is_building else ""
    return ThemisServerError(
        ErrorCode.QUERY_LIMIT,
        f"the query exceeded its time limit of {request.runtime_s:g} s (max_runtime_ms){hint}",
        error_num=int(Number.KILLED),
        limit=round(request.runtime_s * 1000),
    )


def text_too_long(size: int, limit: int) -> ThemisServerError:
    """Return the error for a query text that is too long."""
    return ThemisServerError(
        ErrorCode.QUERY_LIMIT,
        f"the query text is too long: {size} bytes (limit {limit}, query.text_bytes_max); pass values as bind "
        "parameters",
        error_num=int(Number.RESOURCE_LIMIT),
        limit=limit,
    )


def stopped(reason: str = "the query was stopped") -> ThemisServerError:
    """Return the error for a query that was stopped."""
    return ThemisServerError(ErrorCode.QUERY_STOPPED, reason, error_num=int(Number.KILLED))


def cursor_not_found(reason: str = "") -> ThemisServerError:
    """Return the error for an unknown cursor."""
    reason = reason or "it was exhausted or closed, its idle timeout expired, or its node was restarted"
    return ThemisServerError(
        ErrorCode.CURSOR_NOT_FOUND, f"cursor not found: {reason}", error_num=int(Number.CURSOR_NOT_FOUND)
    )


def cursor_expired(idle_ttl_s: float) -> ThemisServerError:
    """Return the error for a cursor that was idle for too long."""
    return cursor_not_found(f"it expired after {idle_ttl_s:g} s without a fetch (idle_ttl_s)")


def too_many_cursors(limit: str) -> ThemisServerError:
    """Return the error for a query that needs a cursor when the limit is reached."""
    return ThemisServerError(
        ErrorCode.TOO_MANY_REQUESTS,
        f"too many open cursors ({limit}, query.cursors_max), and the result does not fit one batch; "
        "close a cursor or raise batch_size",
        retry_after_s=1,
    )


def row_too_large(size: int, limit: int) -> ThemisServerError:
    """Return the error for a row that does not fit a response."""
    return ThemisServerError(
        ErrorCode.QUERY_LIMIT,
        f"a result row is too large: {size} bytes (limit {limit}, limits.batch_response_bytes_max)",
        error_num=int(Number.RESOURCE_LIMIT),
        limit=limit,
    )


def worker_lost(lost: WorkerLost, request: QueryRequest, query_id: str, *, wrote: bool) -> ThemisServerError:
    """Return the error for a query whose worker process exited."""
    if lost.status == -signal.SIGABRT:  # C++ and Rust code aborts when an allocation fails
        return out_of_memory(request)
    _log.warning("query.worker.lost", query_id=query_id, status=lost.status)
    if lost.status == -signal.SIGSEGV:  # orjson and msgspec crash instead; it is logged in case of another cause
        return out_of_memory(request)
    status = "" if lost.status is None else f" ({_describe_exit(lost.status)})"
    if wrote:
        return outcome_unknown(f"the query's worker process exited{status} after it had begun to write")
    return not_ready(f"the query's worker process exited{status} before it wrote anything; retry the query")


def _describe_exit(status: int) -> str:
    return f"signal {-status}" if status < 0 else f"exit code {status}"
