"""The reasons for abandoning an evaluation, and the loop that repeats it."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import TypeVar

from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.errors import Number, QueryError

T = TypeVar("T")


class Conflict(Exception):
    """Something that the query has read has changed, so it must be evaluated again."""


class RestartError(Exception):
    """The statement must be planned and evaluated again."""


class ContentionError(QueryError):
    """The query kept conflicting with concurrent writes until its deadline."""

    def __init__(self) -> None:
        super().__init__(
            Number.CONFLICT,
            "the query conflicted with concurrent writes on every attempt until its time (max_runtime_ms) ran out",
        )


class NotAtomic(Exception):
    """The query cannot be committed as one transaction. `reason` completes "the query ..."."""

    def __init__(self, number: Number, reason: str, remedy: str) -> None:
        super().__init__(reason)
        self.number = number
        self.reason = reason
        self.remedy = remedy


def too_large(reason: str) -> NotAtomic:
    """Return the exception for a query that exceeds a limit of transactions."""
    return NotAtomic(Number.RESOURCE_LIMIT, reason, "write fewer documents at a time")


def too_many_writes(limit: int) -> NotAtomic:
    """Return the exception for a query that writes more documents than a transaction holds."""
    return too_large(f"writes more than {limit:,} documents")


def needs_revisions() -> NotAtomic:
    """Return the exception for a query that cannot do with placeholders."""
    return NotAtomic(
        Number.NOT_IMPLEMENTED,
        "needs a new _rev before its commit: in a computation, a key, a constraint or the same collection",
        'only return it or copy it to another collection, or drop it with UNSET(NEW, "_rev")',
    )


def revision_cycle(rounds_max: int) -> NotAtomic:
    """Return the exception for documents that cannot be ordered by the revisions that they hold."""
    reason = f"needs a new _rev in its own document, in a cycle, or in a chain of more than {rounds_max} documents"
    return NotAtomic(Number.NOT_IMPLEMENTED, reason, 'drop it with UNSET(NEW, "_rev")')


def back_off(store: WritingStore) -> None:
    """Wait after a conflict, then switch to the latest data; raises `ContentionError` if no time is left."""
    if not store.commits.back_off():
        raise ContentionError


def with_retries(store: WritingStore, attempt: Callable[[], T | None]) -> T:
    """Repeat the attempt of a commit policy for as long as it returns None or raises `Conflict`."""
    while True:
        with suppress(Conflict):
            if (result := attempt()) is not None:
                return result
        back_off(store)
