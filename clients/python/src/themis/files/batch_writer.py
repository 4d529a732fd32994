"""Writes batches of imported documents and applies the duplicate-key policy.

Writes are idempotent, so a batch that failed transiently or has an unknown outcome is simply retried.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from threading import Event
from typing import Any, Final, Literal, NamedTuple, TypeAlias

from themis import (
    ApiError,
    BadRequest,
    EncodingError,
    ForeignKeyViolation,
    InvalidUrn,
    OutcomeUnknown,
    PreconditionFailed,
    ThemisClient,
    ThemisError,
    TimeoutError,
    TooManyRequests,
    TransportError,
    Unavailable,
    UniqueViolation,
)
from themis._generated.models import Model
from themis.files.reader import is_list, is_object
from themis.files.series import points_to_series

__all__ = ["DUPLICATE_POLICIES", "BatchOutcome", "BatchWriter", "DuplicatePolicy"]

DuplicatePolicy: TypeAlias = Literal["fail", "skip", "replace", "merge"]
DUPLICATE_POLICIES: Final[tuple[DuplicatePolicy, ...]] = ("fail", "skip", "replace", "merge")

_RETRY_TIMEOUT_S: Final = 120.0
_RETRY_DELAY_S: Final = 1.0
_MUST_NOT_EXIST: Final = 0
_TRANSIENT_ERRORS: Final = (TransportError, TimeoutError, Unavailable, OutcomeUnknown, TooManyRequests)
_ROW_ERRORS: Final = (BadRequest, ForeignKeyViolation, InvalidUrn, EncodingError, UniqueViolation)

Item: TypeAlias = tuple[str, dict[str, Any]]


class BatchOutcome(NamedTuple):
    """The outcome of a batch: the number of documents written, unchanged and skipped.

    `rejected` holds the index and the reason for each of the others.
    """

    written: int
    unchanged: int
    skipped: int
    rejected: list[tuple[int, str]]


class BatchWriter:
    """Writes batches to one collection.

    Args:
        client: The client to write with.
        model: The collection's model.
        collection: The collection's name.
        duplicates: What to do with a document whose key already exists.
    """

    def __init__(self, client: ThemisClient, model: Model, collection: str, duplicates: DuplicatePolicy) -> None:
        self._client, self._collection = client, collection
        self._model: Model = model
        self._duplicates = duplicates
        self._stopped = Event()

    def stop(self) -> None:
        """Stop retrying."""
        self._stopped.set()

    def put(self, items: Sequence[Item]) -> BatchOutcome:
        """Write a batch, retrying transient errors. Items without a key are points.

        Raises ThemisError if the errors persist.
        """
        deadline = time.monotonic() + _RETRY_TIMEOUT_S
        while True:
            try:
                return self._put(items)
            except _TRANSIENT_ERRORS:
                if time.monotonic() > deadline or self._stopped.wait(_RETRY_DELAY_S):
                    raise

    def _put(self, items: Sequence[Item]) -> BatchOutcome:
        # Documents first: a point would otherwise create its series' document with only the tags.
        stored = self._put_documents({index: item for index, item in enumerate(items) if item[0]})
        points = [(index, point) for index, (key, point) in enumerate(items) if not key]
        invalid = self._append(points) if points else []
        written = stored.written + len(points) - len(invalid)
        return stored._replace(written=written, rejected=sorted([*stored.rejected, *invalid]))

    def _append(self, points: Sequence[tuple[int, dict[str, Any]]]) -> list[tuple[int, str]]:
        """Append points (idempotent). Returns the invalid ones, found by bisection."""
        try:
            self._client.append_points(self._collection, points_to_series([point for _, point in points]))
        except _ROW_ERRORS as error:
            half = len(points) // 2
            return (
                self._append(points[:half]) + self._append(points[half:]) if half else [(points[0][0], _reason(error))]
            )
        return []

    def _put_documents(self, items: dict[int, Item]) -> BatchOutcome:
        condition = None if self._duplicates == "replace" else _MUST_NOT_EXIST
        conflicts, rejected = self._write(items, dict.fromkeys(items, condition))
        written = len(items) - len(conflicts) - len(rejected)
        unchanged = skipped = 0
        while conflicts:
            existing = self._client.batch_get(self._model, self._collection, [items[index][0] for index in conflicts])
            existing.raise_for_errors()
            entities = {key: entity for entity in existing.ok for key in (entity.name, entity.urn.uuid) if key}
            merged: dict[int, Item] = {}
            versions: dict[int, int | None] = {}
            for index, old in zip(conflicts, existing, strict=True):
                key, new = items[index]
                if _json_equal(old, new):
                    unchanged += 1
                elif self._duplicates == "skip":
                    skipped += 1
                elif self._duplicates == "fail":
                    rejected.append((index, f"a different document with key {key} already exists"))
                elif _json_equal(both := _deep_merge(old or {}, new), old):
                    unchanged += 1
                else:
                    entity = entities.get(key) or entities.get(key.lower())
                    merged[index] = (key, both)
                    versions[index] = entity.version if entity else _MUST_NOT_EXIST
            conflicts, failures = self._write(merged, versions)
            rejected += failures
            written += len(merged) - len(conflicts) - len(failures)
        return BatchOutcome(written, unchanged, skipped, sorted(rejected))

    def _write(
        self, items: dict[int, Item], versions: dict[int, int | None]
    ) -> tuple[list[int], list[tuple[int, str]]]:
        """Write documents conditionally on their versions. Returns the version conflicts and the invalid documents."""
        if not items:
            return [], []
        indexes = list(items)
        result = self._client.batch_put(
            self._model, self._collection, [(*items[index], versions[index]) for index in indexes]
        )
        conflicts: list[int] = []
        rejected: list[tuple[int, str]] = []
        for failure in result.failed:
            if isinstance(failure.error, PreconditionFailed):
                conflicts.append(indexes[failure.index])
            elif isinstance(failure.error, _ROW_ERRORS):
                rejected.append((indexes[failure.index], _reason(failure.error)))
            else:
                raise failure.error
        return conflicts, rejected


def _reason(error: ThemisError) -> str:
    return (error.detail or error.title) if isinstance(error, ApiError) else str(error)


def _json_equal(left: object, right: object) -> bool:
    """Whether two values are equal in JSON, where true is not 1."""
    if is_object(left) and is_object(right):
        return left.keys() == right.keys() and all(_json_equal(value, right[name]) for name, value in left.items())
    if is_list(left) and is_list(right):
        return len(left) == len(right) and all(map(_json_equal, left, right))
    return isinstance(left, bool) == isinstance(right, bool) and left == right


def _deep_merge(old: dict[str, Any], new: dict[str, Any]) -> dict[str, Any]:
    """Merge two objects recursively; values in `new` win."""
    merged = dict(old)
    for name, value in new.items():
        before = old.get(name)
        merged[name] = _deep_merge(before, value) if is_object(before) and is_object(value) else value
    return merged
