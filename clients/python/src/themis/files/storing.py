"""Writing documents in batches, and what becomes of those whose key is taken.

Writing the same documents again changes nothing, so whatever failed for a passing reason, or may have been done, is
simply done again.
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
    InvalidUrn,
    OutcomeUnknown,
    PreconditionFailed,
    ThemisClient,
    ThemisError,
    TimeoutError,
    TooManyRequests,
    TransportError,
    Unavailable,
)
from themis._generated.models import Model
from themis.files.piece import is_list, is_object
from themis.files.series import series_of

__all__ = ["DUPLICATES", "Duplicates", "Store", "Stored"]

Duplicates: TypeAlias = Literal["fail", "skip", "replace", "merge"]
DUPLICATES: Final[tuple[Duplicates, ...]] = ("fail", "skip", "replace", "merge")

_PATIENCE_S: Final = 120.0
_WAIT_S: Final = 1.0
_MUST_NOT_EXIST: Final = 0
_PASSING: Final = (TransportError, TimeoutError, Unavailable, OutcomeUnknown, TooManyRequests)
_OWN_FAULT: Final = (BadRequest, InvalidUrn, EncodingError)

Item: TypeAlias = tuple[str, dict[str, Any]]


class Stored(NamedTuple):
    """What became of a batch: how many documents were written, were there already, and were passed over.

    `rejected` has the place of each other one, and why.
    """

    written: int
    unchanged: int
    skipped: int
    rejected: list[tuple[int, str]]


class Store:
    """A collection that documents are written to.

    Args:
        client: Where it is.
        model: Its model.
        collection: Its name.
        duplicates: What happens to a document whose key another one has.
    """

    def __init__(self, client: ThemisClient, model: Model, collection: str, duplicates: Duplicates) -> None:
        self._client, self._collection = client, collection
        self._model: Model = model
        self._duplicates = duplicates
        self._stopped = Event()

    def stop(self) -> None:
        """Wait for nothing any more."""
        self._stopped.set()

    def put(self, items: Sequence[Item]) -> Stored:
        """Write a batch, in which items without a key are points; waits for a cluster that is in trouble.

        Raises ThemisError if that lasts.
        """
        deadline = time.monotonic() + _PATIENCE_S
        while True:
            try:
                return self._put(items)
            except _PASSING:
                if time.monotonic() > deadline or self._stopped.wait(_WAIT_S):
                    raise

    def _put(self, items: Sequence[Item]) -> Stored:
        # Documents first: a point would make the document of its series, with the tags alone.
        stored = self._put_documents({place: item for place, item in enumerate(items) if item[0]})
        points = [(place, point) for place, (key, point) in enumerate(items) if not key]
        refused = self._append(points) if points else []
        written = stored.written + len(points) - len(refused)
        return stored._replace(written=written, rejected=sorted([*stored.rejected, *refused]))

    def _append(self, points: Sequence[tuple[int, dict[str, Any]]]) -> list[tuple[int, str]]:
        """Append points; returns the faulty ones, which are found by bisection. Appending twice changes nothing."""
        try:
            self._client.append_points(self._collection, series_of([point for _, point in points]))
        except _OWN_FAULT as error:
            half = len(points) // 2
            return (
                self._append(points[:half]) + self._append(points[half:]) if half else [(points[0][0], _reason(error))]
            )
        return []

    def _put_documents(self, items: dict[int, Item]) -> Stored:
        condition = None if self._duplicates == "replace" else _MUST_NOT_EXIST
        taken, rejected = self._write(items, dict.fromkeys(items, condition))
        written = len(items) - len(taken) - len(rejected)
        unchanged = skipped = 0
        while taken:
            there = self._client.batch_get(self._model, self._collection, [items[place][0] for place in taken])
            there.raise_for_errors()
            entities = {key: entity for entity in there.ok for key in (entity.name, entity.urn.uuid) if key}
            merged: dict[int, Item] = {}
            versions: dict[int, int | None] = {}
            for place, old in zip(taken, there, strict=True):
                key, new = items[place]
                if _same(old, new):
                    unchanged += 1
                elif self._duplicates == "skip":
                    skipped += 1
                elif self._duplicates == "fail":
                    rejected.append((place, f"another document is called {key}"))
                elif _same(both := _merged(old or {}, new), old):
                    unchanged += 1
                else:
                    entity = entities.get(key) or entities.get(key.lower())
                    merged[place] = (key, both)
                    versions[place] = entity.version if entity else _MUST_NOT_EXIST
            taken, faults = self._write(merged, versions)
            rejected += faults
            written += len(merged) - len(taken) - len(faults)
        return Stored(written, unchanged, skipped, sorted(rejected))

    def _write(
        self, items: dict[int, Item], versions: dict[int, int | None]
    ) -> tuple[list[int], list[tuple[int, str]]]:
        """Write documents over the versions they must have; returns those that have others, and the faulty ones."""
        if not items:
            return [], []
        places = list(items)
        result = self._client.batch_put(
            self._model, self._collection, [(*items[place], versions[place]) for place in places]
        )
        taken: list[int] = []
        rejected: list[tuple[int, str]] = []
        for failure in result.failed:
            if isinstance(failure.error, PreconditionFailed):
                taken.append(places[failure.index])
            elif isinstance(failure.error, _OWN_FAULT):
                rejected.append((places[failure.index], _reason(failure.error)))
            else:
                raise failure.error
        return taken, rejected


def _reason(error: ThemisError) -> str:
    return (error.detail or error.title) if isinstance(error, ApiError) else str(error)


def _same(one: object, other: object) -> bool:
    """Whether two values are equal in JSON, where true is not 1."""
    if is_object(one) and is_object(other):
        return one.keys() == other.keys() and all(_same(value, other[name]) for name, value in one.items())
    if is_list(one) and is_list(other):
        return len(one) == len(other) and all(map(_same, one, other))
    return isinstance(one, bool) == isinstance(other, bool) and one == other


def _merged(old: dict[str, Any], new: dict[str, Any]) -> dict[str, Any]:
    """An object with the members of both, the new ones winning; objects in them likewise."""
    merged = dict(old)
    for name, value in new.items():
        before = old.get(name)
        merged[name] = _merged(before, value) if is_object(before) and is_object(value) else value
    return merged
