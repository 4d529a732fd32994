"""The errors that clients get when a statement fails."""

from __future__ import annotations

import re
from typing import Final

from themis_server.coordinator import failures
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError, forbidden
from themis_server.observability.confidential import user_text
from themis_server.observability.log import get_logger
from themis_server.sql.messages import Cause, Failure

_CODES: Final[dict[Cause, ErrorCode]] = {
    "syntax": ErrorCode.QUERY_SYNTAX,
    "invalid": ErrorCode.QUERY_INVALID,
    "writes": ErrorCode.QUERY_UNSUPPORTED,
    "unsupported": ErrorCode.QUERY_UNSUPPORTED,
    "failed": ErrorCode.QUERY_FAILED,
    "memory": ErrorCode.QUERY_LIMIT,
    "limit": ErrorCode.QUERY_LIMIT,
    "internal": ErrorCode.QUERY_FAILED,
}
_MESSAGE_MAX: Final = 2000
_MISSING_TABLE: Final = re.compile(r"(Table with name .+ does not exist)!")
"""DuckDB goes on to suggest one of its own tables."""
_HINTS: Final = {
    re.compile(r"\A\s*(?:FOR|LET|RETURN|UPSERT|REMOVE)\b", re.IGNORECASE): "This looks like AQL: send it as a query",
    re.compile(r"[\s=<>(,](?:@\w|%s\b|%\(\w+\)s)"): "Write parameters as $1 or $name",
}
_log = get_logger(__name__).limited()


class StatementError(ThemisServerError):
    """An error that the engine has reported."""

    failure: Failure


def from_failure(failure: Failure, request: QueryRequest, query_id: str, *, may_spill: bool) -> StatementError:
    """Return the error for what a process has reported."""
    detail = " ".join(failure.message[:_MESSAGE_MAX].splitlines())
    fields = _location(request.text, failure.position)
    if failure.cause == "memory":
        detail, fields = failures.out_of_memory(request).detail, {"limit": request.memory_bytes_max}
        if "max_temp_directory_size" in failure.message:
            detail += ", and the disk space for temporary files (query.spill_bytes_max)"
        elif not may_spill:
            detail += "; SQL does not spill to disk on this node"
    elif failure.cause == "internal":
        _log.warning("sql.failed", query_id=query_id, why=user_text(detail))
    elif missing := _MISSING_TABLE.match(detail):
        detail = f"{missing[1]} in the namespace {request.namespace}; SHOW TABLES lists those that you may read"
    elif failure.cause in ("syntax", "invalid"):
        hints = [hint for pattern, hint in _HINTS.items() if pattern.search(request.text)]
        detail = ". ".join([detail.removesuffix("."), hints[0]]) if hints else detail
    error = StatementError(_CODES[failure.cause], detail, **fields)
    error.failure = failure
    return error


def _location(text: str, position: int | None) -> dict[str, int]:
    if position is None:
        return {}
    lines = text.encode()[: max(position, 0)].decode(errors="ignore").split("\n")
    return {"line": len(lines), "column": len(lines[-1]) + 1}


def not_installed(package: str) -> ThemisServerError:
    """Return the error of a node without the extra."""
    detail = f"SQL needs the package {package}, which this node lacks: pip install 'themis-server[sql]'"
    return ThemisServerError(ErrorCode.QUERY_UNSUPPORTED, detail)


def unconfined(why: str) -> ThemisServerError:
    """Return the error for a caller who may not use a process that the kernel does not confine."""
    return forbidden(
        f"this node cannot confine SQL, because {why}; so only admins of all namespaces may use it. Use AQL"
    )
