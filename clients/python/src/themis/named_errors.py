"""Rewords the errors of the server with the key that the caller gave."""

from __future__ import annotations

from themis.errors import ApiError, DuplicateKey

__all__ = ["duplicate_key", "with_detail"]


def duplicate_key(error: ApiError, collection: str, key: str) -> ApiError:
    """Convert the failure of an insert's conditional write to DuplicateKey."""
    return with_detail(error, DuplicateKey, f"{collection}/{key} already exists.", key=key)


def with_detail(error: ApiError, kind: type[ApiError], detail: str, **members: str) -> ApiError:
    """Copy a server error with a new class and a detail that only the caller can supply."""
    return kind(
        code=error.code,
        status=error.status,
        title=error.title,
        detail=detail,
        retryable=error.retryable,
        attempts=error.attempts,
        request_id=error.request_id,
        problem={**error.problem, "detail": detail, **members},
        outcome_unknown=error.outcome_unknown,
    )
