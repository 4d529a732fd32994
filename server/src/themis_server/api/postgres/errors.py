"""Errors as PostgreSQL's clients expect them: with a SQLSTATE."""

from __future__ import annotations

from http import HTTPStatus
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.query.errors import Number
from themis_server.sql.errors import StatementError
from themis_server.sql.messages import STALE_PLAN, Cause, Failure

PROTOCOL_VIOLATION: Final = "08P01"
UNSUPPORTED: Final = "0A000"
INVALID_VALUE: Final = "22023"
NOT_AUTHORIZED: Final = "28000"
SYNTAX: Final = "42601"
LIMIT_EXCEEDED: Final = "54000"
INTERNAL: Final = "XX000"

_BY_CAUSE: Final[dict[Cause, str]] = {
    "syntax": SYNTAX,
    "invalid": "42000",
    "writes": "25006",
    "unsupported": UNSUPPORTED,
    "failed": "22000",
    "memory": "53200",
    "limit": LIMIT_EXCEEDED,
    "internal": INTERNAL,
}
_BY_CODE: Final = {
    ErrorCode.UNAUTHENTICATED: NOT_AUTHORIZED,
    ErrorCode.FORBIDDEN: "42501",
    ErrorCode.NAMESPACE_NOT_FOUND: "3D000",
    ErrorCode.COLLECTION_NOT_FOUND: "42P01",
    ErrorCode.UNKNOWN_COLLECTION: "42P01",
    ErrorCode.CURSOR_NOT_FOUND: "34000",
    ErrorCode.SNAPSHOT_LOST: "40001",
    ErrorCode.QUERY_LIMIT: LIMIT_EXCEEDED,
    ErrorCode.QUERY_UNSUPPORTED: UNSUPPORTED,
    ErrorCode.SHUTTING_DOWN: "57P01",
    ErrorCode.DATA_DAMAGED: "XX001",
    ErrorCode.INTERNAL: INTERNAL,
}
_BY_STATUS: Final[dict[int, str]] = {HTTPStatus.TOO_MANY_REQUESTS: "53000", HTTPStatus.SERVICE_UNAVAILABLE: "57P03"}


class PostgresError(Exception):
    """Becomes an ErrorResponse."""

    def __init__(self, state: str, message: str, *, position: int | None = None, routine: str = "") -> None:
        """`position` counts the characters of the client's text, from zero."""
        super().__init__(message)
        self.state, self.message, self.position, self.routine = state, message, position, routine


class FatalError(PostgresError):
    """Ends the connection."""


def translated(error: ThemisServerError, offset: int | None = None) -> PostgresError:
    """Return the form for the protocol; `offset` is that of the statement in the client's text."""
    if error.fields.get("error_num") == Number.KILLED:  # stopped, or out of time
        return PostgresError("57014", error.detail)
    if not isinstance(error, StatementError):
        return PostgresError(_BY_CODE.get(error.code) or _BY_STATUS.get(error.status, "22000"), error.detail)
    position = None if error.failure.position is None or offset is None else offset + error.failure.position
    return (
        stale_plan()
        if error.detail == STALE_PLAN
        else PostgresError(state_of(error.failure), error.detail, position=position)
    )


def state_of(failure: Failure) -> str:
    """Return the SQLSTATE for what a SQL process has reported."""
    return failure.sqlstate or _BY_CAUSE[failure.cause]


def stale_plan() -> PostgresError:
    """Return the error for a statement whose columns or parameters are no longer as described."""
    return PostgresError(UNSUPPORTED, STALE_PLAN, routine="RevalidateCachedQuery")  # drivers look for this routine
