"""Rewords the errors of the server with the key that the caller gave, and builds those that the SDK foresees."""

from __future__ import annotations

from themis._flows.keys import Address
from themis.errors import ApiError, DuplicateKey, api_error

__all__ = ["duplicate_key", "local_error", "with_detail", "with_name"]


def duplicate_key(error: ApiError, collection: str, key: str) -> ApiError:
    """Convert the failure of an insert's conditional write to DuplicateKey."""
    return with_detail(error, DuplicateKey, f"{collection}/{key} already exists.", key=key)


def with_name(error: ApiError, where: Address) -> ApiError:
    """Copy a server error with `users/alice` for the entity's URN or UUID."""
    detail = error.detail.replace(str(where.urn), where.label)
    return with_detail(error, type(error), detail.replace(f"{where.urn.collection}/{where.urn.uuid}", where.label))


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


def local_error(status: int, code: str, title: str, detail: str, **members: object) -> ApiError:
    """The error that the server would respond with, for a problem found before the commit."""
    problem = {"code": code, "status": status, "title": title, "detail": detail, **members}
    return api_error(status, problem, attempts=0, request_id="-")
