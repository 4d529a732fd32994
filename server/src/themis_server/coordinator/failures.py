"""What a query ended in, as an error for its caller."""

from __future__ import annotations

import signal
from typing import Final

from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError, not_ready, outcome_unknown
from themis_server.observability.log import get_logger
from themis_server.query.errors import Number
from themis_server.worker.connection import WorkerLost
from themis_server.worker.messages import InternalFailure, Outcome, OutOfMemory, QueryFailure, RequestFailure

_SYNTAX_ERRORS: Final = (Number.PARSE, Number.EMPTY)
_DOCUMENT_ERRORS: Final = {
    Number.CONFLICT: ErrorCode.QUERY_CONFLICT,
    Number.UNIQUE_CONSTRAINT_VIOLATED: ErrorCode.QUERY_CONFLICT,
    Number.DOCUMENT_NOT_FOUND: ErrorCode.ENTITY_NOT_FOUND,
    Number.DOCUMENT_TOO_LARGE: ErrorCode.DOCUMENT_TOO_LARGE,
    Number.DOCUMENT_TYPE_INVALID: ErrorCode.DOCUMENT_NOT_OBJECT,
}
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
"""What shows only when a query is carried out, as it is to measure its plan."""


def from_outcome(end: Outcome, asked: QueryRequest, query_id: str) -> ThemisServerError:
    """Return the error of a query that has ended in one."""
    if isinstance(end, OutOfMemory):
        return out_of_memory(asked)
    if isinstance(end, InternalFailure):
        _log.error("query.failed", query_id=query_id, trace=end.trace)
        return ThemisServerError(ErrorCode.INTERNAL, "the query failed; its id finds the cause in the node's log")
    if isinstance(end, RequestFailure):
        try:
            code = ErrorCode(end.code)
        except ValueError:
            code = ErrorCode.INTERNAL
        return ThemisServerError(code, end.detail, **end.fields)
    assert isinstance(end, QueryFailure), "the others are no failures"
    place = {"line": end.line, "column": end.column} if end.line else {}
    if end.number == Number.LOCKED:
        return outcome_unknown(end.detail)
    written = {"writes_executed": end.written} if end.written else {}
    return ThemisServerError(_code(end), end.detail, error_num=end.number, **place, **written)


def _code(end: QueryFailure) -> ErrorCode:
    if end.unsupported:
        return ErrorCode.QUERY_UNSUPPORTED
    if end.number in _SYNTAX_ERRORS:
        return ErrorCode.QUERY_SYNTAX
    if end.number in _DOCUMENT_ERRORS:
        return _DOCUMENT_ERRORS[Number(end.number)]
    if end.number == Number.RESOURCE_LIMIT:
        return ErrorCode.QUERY_LIMIT
    return ErrorCode.QUERY_FAILED if end.at_runtime or end.number in _RUNTIME_ERRORS else ErrorCode.QUERY_INVALID


def unexpected(error: Exception, query_id: str) -> ThemisServerError:
    """Return the error of a query that this node has failed at."""
    _log.error("query.failed", query_id=query_id, exc=error)
    return ThemisServerError(ErrorCode.INTERNAL, "the query failed; its id finds the cause in the node's log")


def out_of_memory(asked: QueryRequest) -> ThemisServerError:
    """Return the error of a query that has taken all the memory it may."""
    limit = asked.memory_bytes_max
    return ThemisServerError(
        ErrorCode.QUERY_LIMIT,
        f"the query took more than {limit / _MIB:g} MiB of memory, which is its limit (memory_limit)",
        error_num=int(Number.RESOURCE_LIMIT),
        limit=limit,
    )


def node_out_of_memory(limit: int) -> ThemisServerError:
    """Return the error of the query that took most when all of them together took too much memory."""
    return ThemisServerError(
        ErrorCode.QUERY_LIMIT,
        f"all queries of the node together took more than {limit / _MIB:g} MiB of memory, and this one the most of it "
        "(query.memory_total_bytes_max)",
        error_num=int(Number.RESOURCE_LIMIT),
        limit=limit,
    )


def timed_out(asked: QueryRequest, *, is_prepared: bool = False) -> ThemisServerError:
    """Return the error of a query that has worked as long as it may.

    `is_prepared`: the node goes on with what will make the same question fast.
    """
    more = ". What will make it fast is being prepared: ask again in a while" if is_prepared else ""
    return ThemisServerError(
        ErrorCode.QUERY_LIMIT,
        f"the query took more than {asked.runtime_s:g} s, which is its limit (max_runtime_ms){more}",
        error_num=int(Number.KILLED),
        limit=round(asked.runtime_s * 1000),
    )


def text_too_long(size: int, limit: int) -> ThemisServerError:
    """Return the error of a text that is longer than one may be."""
    return ThemisServerError(
        ErrorCode.QUERY_LIMIT,
        f"the text of the query has {size} bytes, and one may have {limit} (query.text_bytes_max); values belong into "
        "its parameters",
        error_num=int(Number.RESOURCE_LIMIT),
        limit=limit,
    )


def stopped(why: str = "the query was stopped") -> ThemisServerError:
    """Return the error of a query that somebody has stopped."""
    return ThemisServerError(ErrorCode.QUERY_STOPPED, why, error_num=int(Number.KILLED))


def cursor_not_found(why: str = "") -> ThemisServerError:
    """Return the error of a cursor that leads nowhere."""
    why = why or "it was read to its end or closed, nobody asked for its rows for too long, or its node was restarted"
    return ThemisServerError(
        ErrorCode.CURSOR_NOT_FOUND, f"there is no such cursor: {why}", error_num=int(Number.CURSOR_NOT_FOUND)
    )


def too_many_cursors() -> ThemisServerError:
    """Return the error of a query that would need a cursor when there is none left."""
    return ThemisServerError(
        ErrorCode.TOO_MANY_REQUESTS,
        "the query has more rows than one answer, and as many cursors are open as may be (query.cursors_max)",
        retry_after_s=1,
    )


def row_too_large(size: int, limit: int) -> ThemisServerError:
    """Return the error of a row that no answer has room for."""
    return ThemisServerError(
        ErrorCode.QUERY_LIMIT,
        f"a row of the query has {size} bytes, and an answer may have {limit} (limits.batch_response_bytes_max)",
        error_num=int(Number.RESOURCE_LIMIT),
        limit=limit,
    )


def worker_lost(lost: WorkerLost, asked: QueryRequest, query_id: str, *, wrote: bool) -> ThemisServerError:
    """Return the error of a query whose process has ended under it."""
    if lost.status == -signal.SIGABRT:  # what is written in C++ or Rust ends so when it is refused memory
        return out_of_memory(asked)
    _log.warning("query.worker.lost", query_id=query_id, status=lost.status)
    if lost.status == -signal.SIGSEGV:  # so do orjson and msgspec; the log has it, in case it was something else
        return out_of_memory(asked)
    how = "" if lost.status is None else f" ({_describe_exit(lost.status)})"
    if wrote:
        return outcome_unknown(f"the process that carried out the query has ended{how}; it had written some already")
    return not_ready(f"the process that carried out the query has ended{how}; it had written nothing, so ask it again")


def _describe_exit(status: int) -> str:
    return f"signal {-status}" if status < 0 else f"exit code {status}"
