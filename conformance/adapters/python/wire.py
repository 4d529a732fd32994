"""Converts SDK results, errors and large integers to the JSON of the adapter protocol."""

from __future__ import annotations

import asyncio
from typing import Any

import msgspec

from themis import (
    NOT_MODIFIED,
    ApiError,
    BatchError,
    BatchFailure,
    BatchGetResult,
    BatchResult,
    Change,
    ClientClosed,
    ConfigurationError,
    EncodingError,
    InvalidUrn,
    LagExceeded,
    PreconditionFailed,
    QueryError,
    Rows,
    ThemisError,
    TimeoutError,  # the SDK's class, not the built-in
    TooLarge,
    TooManyRequests,
    TransportError,
    UndoFailed,
    WriteResult,
)

JSON = dict[str, Any]
_MAX_SAFE_INTEGER = (1 << 53) - 1
_KINDS: list[tuple[type[BaseException], str]] = [
    (UndoFailed, "undo"),
    (ApiError, "api"),
    (TransportError, "transport"),
    (TimeoutError, "timeout"),
    (asyncio.CancelledError, "cancelled"),
    (ConfigurationError, "configuration"),
    (EncodingError, "encoding"),
    (InvalidUrn, "invalid_urn"),
    (ClientClosed, "closed"),
    (BatchError, "batch"),
]


def decode(value: Any) -> Any:
    """Replace the tagged integers in a command with Python integers."""
    if isinstance(value, dict):
        if len(value) == 1:
            if "$int" in value:
                return int(value["$int"])
            if "$literal" in value:
                return {name: decode(member) for name, member in value["$literal"].items()}
        return {name: decode(member) for name, member in value.items()}
    if isinstance(value, list):
        return [decode(member) for member in value]
    return value


def encode(value: Any) -> Any:
    """Tag the integers beyond 2^53-1 in a reply."""
    if isinstance(value, dict):
        encoded = {name: encode(member) for name, member in value.items()}
        return {"$literal": encoded} if len(encoded) == 1 and ("$int" in encoded or "$literal" in encoded) else encoded
    if isinstance(value, list):
        return [encode(member) for member in value]
    if isinstance(value, int) and not isinstance(value, bool) and not -_MAX_SAFE_INTEGER <= value <= _MAX_SAFE_INTEGER:
        return {"$int": str(value)}
    return value


def canonical_name(error: BaseException) -> str:
    """Return the language-independent name of an error's type."""
    return type(error).__name__.removeprefix("_").removesuffix("Error").removesuffix("Exception")


def item(found: Any) -> JSON:
    """Serialize an item from an entity iterator or a change feed."""
    if not isinstance(found, Change):
        return {"item": entity(found)}
    names = found.__struct_fields__
    if getattr(found, "ends_transaction", None) is None:  # without change images
        names = names[: names.index("position") + 1]
    return {"item": {name: getattr(found, name) for name in names} | {"urn": str(found.urn)}}


def describe(error: BaseException) -> JSON:
    """Serialize an error."""
    kind = next((kind for cls, kind in _KINDS if isinstance(error, cls)), None)
    if kind is None:
        kind = "themis" if isinstance(error, ThemisError) else "crash"
    found: JSON = {"kind": kind, "type": canonical_name(error), "message": str(error)}
    if kind in ("api", "transport", "timeout"):
        for name in ("attempts", "request_id", "outcome_unknown"):
            found[name] = getattr(error, name)
    if isinstance(error, ApiError):
        found |= {"code": error.code, "status": error.status, "retryable": error.retryable}
    if isinstance(error, TransportError):
        found["transport"] = error.kind
    if isinstance(error, PreconditionFailed):
        found["version"] = error.version
    if isinstance(error, TooLarge):
        found["limit"] = error.limit
    if isinstance(error, LagExceeded):
        found |= {"limit": error.limit, "lag_ms": error.lag_ms}
    if isinstance(error, TooManyRequests) and error.retry_after_s is not None:
        found["retry_after_ms"] = round(error.retry_after_s * 1000)
    if isinstance(error, QueryError):
        for name in ("error_num", "line", "column", "writes_executed"):
            found[name] = getattr(error, name)
    if isinstance(error, EncodingError):
        found |= {name: getattr(error, name, None) for name in ("key", "write_id", "position")}
    if isinstance(error, BatchError):
        found["failures"] = [{"key": failure.key, "error": describe(failure.error)} for failure in error.failures]
    if isinstance(error, InvalidUrn):
        found |= {"reason": str(error.reason), "position": error.position}
    return found


def shape(op: str, value: Any) -> Any:
    """Serialize a call's result as specified in PROTOCOL.md."""
    if op in (
        "drop_namespace",
        "drop_collection",
        "drop_index",
        "drop_schema",
        "drop_saved_query",
        "admin_revoke_join_token",
    ):
        return None
    if op == "metrics":
        return {"text": value}
    if op == "get_entity":
        if value is NOT_MODIFIED:
            return {"not_modified": True}
        if value is None:
            return None
        return {**entity(value), "role": value.role, "lag_ms": value.lag_ms, "node": value.node}
    if isinstance(value, Rows):
        warnings = [{"code": warning.code, "message": warning.message} for warning in value.warnings]
        return {"rows": list(value), "warnings": warnings, "stats": msgspec.to_builtins(value.stats)}
    if isinstance(value, BatchGetResult):
        return {"places": _places(value)}
    if isinstance(value, BatchResult):
        return {
            "ok": [{"urn": str(done.urn), "version": done.version} for done in value.ok],
            "missing": [str(urn) for urn in value.missing],
            "failed": [{"index": item.index, "name": item.urn, "error": describe(item.error)} for item in value.failed],
        }
    if isinstance(value, WriteResult):
        return {"urn": str(value.urn), "version": value.version, "created": value.created, "replayed": value.replayed}
    # Datetimes in API records become RFC 3339 strings. Documents are returned unchanged.
    return value if op == "get" else msgspec.to_builtins(value)


def entity(value: Any) -> JSON:
    """Serialize an entity from a batch or a listing."""
    return {"urn": str(value.urn), "version": value.version, "doc": value.doc, "name": value.name}


def row(value: Any) -> JSON:
    """Serialize a query row."""
    return {"row": value}


def _places(result: BatchGetResult) -> list[Any]:
    """Return the outcomes in request order. Failures carry their index; successes are already ordered."""
    failed: dict[int, BatchFailure] = {failure.index: failure for failure in result.failed}
    found = iter(result.ok)
    places: list[Any] = []
    for index in range(len(result)):
        if index in failed:
            places.append({"error": describe(failed[index].error)})
        else:
            places.append(None if result[index] is None else entity(next(found)))
    return places
