"""Converts errors to problem+json responses (RFC 9457)."""

from __future__ import annotations

from typing import Any, Final

import orjson

from themis_server._generated.errors import ERRORS, ErrorCode
from themis_server._generated.models import ItemError
from themis_server.api.calls.consistency import ErrorWithHeaders, read_headers
from themis_server.api.messages.response import PROBLEM_JSON, Response
from themis_server.errors import ThemisServerError
from themis_server.gateway.entities.single import NotWritten

TYPE_BASE: Final = "https://themisdb.dev/errors/"

_CLOSES_CONNECTION: Final = {
    ErrorCode.BAD_REQUEST,
    ErrorCode.BODY_TOO_LARGE,
    ErrorCode.REQUEST_TIMEOUT,
    ErrorCode.HEADERS_TOO_LARGE,
    ErrorCode.URI_TOO_LONG,
    ErrorCode.TOO_MANY_CONNECTIONS,
    ErrorCode.CONTENT_ENCODING_UNSUPPORTED,
}
"""After these the rest of the request cannot, or should not, be read."""


def problem(error: ThemisServerError, *, instance: str, request_id: str, with_key: bool = False) -> Response:
    """Return the response that reports `error` for a request to `instance` (its path)."""
    info = ERRORS[error.code]
    members: dict[str, object] = {
        "type": TYPE_BASE + error.code,
        "title": info.title,
        "status": info.status,
        "detail": error.detail.encode("utf-8", "backslashreplace").decode(),  # a header may hold what is not UTF-8
        "instance": instance,
        "code": error.code,
        "retryable": error.retryable(with_key=with_key),
        "request_id": request_id,
        **error.fields,
    }
    response = Response(info.status, orjson.dumps(members), _head(error), PROBLEM_JSON)
    if error.code in _CLOSES_CONNECTION:
        response.closes = True
    return response


def item_error(error: ThemisServerError, *, with_key: bool) -> ItemError:
    """Return `error` as the error of one item of a batch."""
    info = ERRORS[error.code]
    return ItemError(
        code=error.code,
        status=info.status,
        title=info.title,
        detail=error.detail,
        retryable=error.retryable(with_key=with_key),
        **_item_fields(error),
    )


def _item_fields(error: ThemisServerError) -> dict[str, Any]:
    return {name: value for name, value in error.fields.items() if name in ItemError.__struct_fields__}


def _head(error: ThemisServerError) -> str:
    # Also in a header, because a response to HEAD has no body.
    head = f"Themis-Error: {error.code}\r\n"
    if error.replayed:
        head += "Idempotency-Replayed: true\r\n"
    if isinstance(error, ErrorWithHeaders):
        head += error.head
    elif isinstance(error, NotWritten):
        head += read_headers(error.served)
    retry_after_s = error.fields.get("retry_after_s")
    if retry_after_s is not None:
        head += f"Retry-After: {retry_after_s}\r\n"
    if error.code in (ErrorCode.UNAUTHENTICATED, ErrorCode.LOGIN_FAILED):
        head += "WWW-Authenticate: Bearer\r\n"
    if error.code == ErrorCode.METHOD_NOT_ALLOWED:
        allowed = error.fields.get("allowed")
        assert isinstance(allowed, list)
        head += f"Allow: {', '.join(allowed)}\r\n"
    return head
