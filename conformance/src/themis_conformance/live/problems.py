"""Converts a problem document to the error an SDK would raise (the table at the end of PROTOCOL.md)."""

from __future__ import annotations

from typing import Any, Final

from themis_conformance.live.http import Response

__all__ = ["error_of"]

_BY_CODE: Final = {
    "entity_not_found": "EntityNotFound",
    "namespace_not_found": "NamespaceNotFound",
    "collection_not_found": "CollectionNotFound",
    "namespace_exists": "AlreadyExists",
    "collection_exists": "AlreadyExists",
    "graph_exists": "AlreadyExists",
    "collection_model_mismatch": "ModelMismatch",
    "foreign_key_violation": "ForeignKeyViolation",
    "namespace_not_empty": "NamespaceNotEmpty",
    "outcome_unknown": "OutcomeUnknown",
    "position_expired": "PositionExpired",
    "lag_exceeded": "LagExceeded",
    "session_not_reached": "SessionNotReached",
    "schema_violation": "SchemaViolation",
    "unique_violation": "UniqueViolation",
    "query_syntax": "Query",
    "query_invalid": "Query",
    "query_unsupported": "Query",
    "query_failed": "Query",
    "query_limit": "Query",
    "query_stopped": "Query",
    "query_conflict": "QueryConflict",
}
_BY_STATUS: Final = {
    401: "Unauthorized",
    403: "Forbidden",
    404: "NotFound",
    409: "Conflict",
    412: "PreconditionFailed",
    413: "TooLarge",
    421: "WrongShard",
    422: "IdempotencyKeyReused",
    429: "TooManyRequests",
    503: "Unavailable",
    507: "DiskFull",
}
_DUPLICATE_KEY: Final = 1210
_MEMBERS: Final = ("code", "retryable", "request_id", "version", "limit", "lag_ms", "error_num", "line", "column")


def error_of(answer: Response) -> dict[str, Any]:
    """Convert an error response to the adapter protocol's format."""
    content = answer.content()
    problem: dict[str, Any] = content if isinstance(content, dict) else {}
    code = str(problem.get("code", ""))
    other = "Server" if answer.status >= 500 else "BadRequest"
    found: dict[str, Any] = {name: problem[name] for name in _MEMBERS if name in problem}
    message = f"{answer.status} {code}: {problem.get('detail', '')}"
    kind = _BY_CODE.get(code) or _BY_STATUS.get(answer.status) or other
    if kind == "QueryConflict" and problem.get("error_num") == _DUPLICATE_KEY:
        kind = "DuplicateKey"
    return {**found, "code": code, "kind": "api", "type": kind, "status": answer.status, "message": message}
