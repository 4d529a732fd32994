"""Writes batches of imported documents and applies the duplicate-key policy.

Writes are idempotent, so a batch that failed transiently or has an unknown outcome is simply retried.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import datetime
from threading import Event
from typing import Any, Final, Literal, NamedTuple, TypeAlias, TypeVar

from tenacity import (
    Retrying,
    retry_if_exception_type,
    sleep_using_event,
    stop_after_delay,
    stop_when_event_set,
    wait_fixed,
)

from themis import (
    ApiError,
    BadRequest,
    EncodingError,
    ForeignKeyViolation,
    InvalidUrn,
    NotFound,
    OutcomeUnknown,
    PreconditionFailed,
    ThemisClient,
    ThemisError,
    TimeoutError,
    TooManyRequests,
    TransactionConflict,
    TransportError,
    Unavailable,
    UniqueViolation,
)
from themis._flows.primary_keys import offered_key
from themis._generated.models import Model
from themis_cli.exact_json import QuotedNumber
from themis_cli.files.constraints import Constraints, uuid_of
from themis_cli.files.errors import FileError
from themis_cli.files.reader import is_list, is_object
from themis_cli.files.series import points_to_series
from themis_cli.files.timestamps import encode_timestamp

__all__ = [
    "DUPLICATE_POLICIES",
    "TRANSIENT_ERRORS",
    "BatchOutcome",
    "BatchWriter",
    "DuplicatePolicy",
    "Item",
    "Rejection",
]

DuplicatePolicy: TypeAlias = Literal["fail", "skip", "replace", "merge"]
DUPLICATE_POLICIES: Final[tuple[DuplicatePolicy, ...]] = ("fail", "skip", "replace", "merge")

_RETRY_TIMEOUT_S: Final = 120.0
_RETRY_DELAY_S: Final = 1.0
_MUST_NOT_EXIST: Final = 0
TRANSIENT_ERRORS: Final = (
    TransportError,
    TimeoutError,
    Unavailable,
    OutcomeUnknown,
    TooManyRequests,
    TransactionConflict,
)
_ROW_ERRORS: Final = (BadRequest, ForeignKeyViolation, InvalidUrn, EncodingError, UniqueViolation)

Item: TypeAlias = tuple[str, dict[str, Any]]
_T = TypeVar("_T")


class Rejection(NamedTuple):
    """A document that was not stored, by its index in the batch. An orphan violates a foreign key."""

    at: int
    reason: str
    is_orphan: bool = False
    offered_key: str | None = None


class BatchOutcome(NamedTuple):
    """The outcome of a batch: the number of documents written, unchanged and skipped, and the others."""

    written: int
    unchanged: int
    skipped: int
    rejected: list[Rejection]


class BatchWriter:
    """Writes batches to one collection.

    Args:
        client: The client to write with.
        model: The collection's model.
        collection: The collection's name.
        duplicates: What to do with a document whose key already exists.
        constraints: Those of the collection.
        created_at: When the collection was created. If given, a write fails once its name denotes another one.
    """

    def __init__(
        self,
        client: ThemisClient,
        model: Model,
        collection: str,
        duplicates: DuplicatePolicy,
        constraints: Constraints,
        created_at: datetime | None = None,
    ) -> None:
        self._created_at = created_at
        self.constraints = constraints
        self.has_met_orphans = False
        self._client, self._collection = client, collection
        self._model: Model = model
        self._duplicates: DuplicatePolicy = duplicates
        self._stopped = Event()

    def stop(self) -> None:
        """Stop retrying."""
        self._stopped.set()

    def put(self, items: Sequence[Item]) -> BatchOutcome:
        """Write a batch, retrying transient errors. Items without a key are points.

        Raises ThemisError if the errors persist.
        """
        outcome = self._retry(lambda: self._put(items))
        # A row without its generated primary key values learns its key from a rejection. Retries keep that key.
        keyed = {
            one.at: (one.offered_key, items[one.at][1])
            for one in outcome.rejected
            if one.offered_key and None in map(items[one.at][1].get, self.constraints.generated_key)
        }
        if not keyed:
            return outcome
        others = outcome._replace(rejected=[one for one in outcome.rejected if one.at not in keyed])
        return _sum([others, self._retry(lambda: self._put_documents(keyed, "fail"))])

    def put_cycles(self, cycles: Sequence[Sequence[Item]]) -> BatchOutcome:
        """Write groups of documents that refer to each other, in order. Invalid groups are found by bisection."""
        items = [item for cycle in cycles for item in cycle]
        try:
            existing = self._retry(lambda: self._create_atomically(items))
        except _ROW_ERRORS as error:
            if not (half := len(cycles) // 2):
                return BatchOutcome(0, 0, 0, [Rejection(at, _reason(error)) for at in range(len(items))])
            first, second = self.put_cycles(cycles[:half]), self.put_cycles(cycles[half:])
            offset = sum(map(len, cycles[:half]))
            return _sum(
                [first, second._replace(rejected=[one._replace(at=one.at + offset) for one in second.rejected])]
            )
        updated = self._retry(lambda: self._put_documents(existing, self._duplicates))
        return updated._replace(written=updated.written + len(items) - len(existing))

    def _create_atomically(self, items: Sequence[Item]) -> dict[int, Item]:
        """Create the missing documents in one transaction, and return the others."""
        with self._client.transaction() as transaction:
            collection = transaction.collection(self._collection)
            stored = collection.get_many([key for key, _ in items])
            for item, old in zip(items, stored, strict=True):
                if old is None:
                    collection.put(*item)
        return {at: items[at] for at, old in enumerate(stored) if old is not None}

    def put_drafts(self, items: Sequence[Item]) -> None:
        """Create missing documents that lack some references. `complete_drafts` reports what cannot be stored."""
        self._retry(lambda: self._put_documents(dict(enumerate(items)), "skip"))

    def complete_drafts(self, items: Sequence[Item]) -> BatchOutcome:
        """Write documents over their drafts."""
        policy: DuplicatePolicy = "merge" if self._duplicates == "merge" else "replace"
        rejected = self._retry(lambda: self._put_documents(dict(enumerate(items)), policy)).rejected
        note = "the row is part of a large cycle, and may have been stored without the references that close it"
        return BatchOutcome(
            len(items) - len(rejected), 0, 0, [Rejection(one.at, f"{one.reason}; {note}") for one in rejected]
        )

    def _retry(self, write: Callable[[], _T]) -> _T:
        result = self._repeat(write)
        # Unlike the id, the time of creation outlasts a conversion, as an import does.
        if self._created_at is not None and self._repeat(self._current_creation) != self._created_at:
            raise FileError(
                f"The collection {self._collection} was renamed, dropped or replaced during the import. The last rows "
                "may be in the collection that has its name now; check both, and import the file again."
            )
        return result

    def _current_creation(self) -> datetime | None:
        try:
            return self._client.get_collection(self._collection).created_at
        except NotFound:
            return None

    def _repeat(self, write: Callable[[], _T]) -> _T:
        retrying = Retrying(
            retry=retry_if_exception_type(TRANSIENT_ERRORS),
            stop=stop_after_delay(_RETRY_TIMEOUT_S) | stop_when_event_set(self._stopped),
            wait=wait_fixed(_RETRY_DELAY_S),
            sleep=sleep_using_event(self._stopped),
            reraise=True,
        )
        return retrying(write)

    def _put(self, items: Sequence[Item]) -> BatchOutcome:
        # Documents first: a point would otherwise create its series' document with only the tags.
        stored = self._put_documents({index: item for index, item in enumerate(items) if item[0]}, self._duplicates)
        points = [(index, point) for index, (key, point) in enumerate(items) if not key]
        invalid = self._append(points) if points else []
        written = stored.written + len(points) - len(invalid)
        return stored._replace(written=written, rejected=sorted([*stored.rejected, *invalid]))

    def _append(self, points: Sequence[tuple[int, dict[str, Any]]]) -> list[Rejection]:
        """Append points (idempotent). Returns the invalid ones, found by bisection."""
        try:
            self._client.append_points(self._collection, points_to_series([point for _, point in points]))
        except _ROW_ERRORS as error:
            half = len(points) // 2
            return (
                self._append(points[:half]) + self._append(points[half:])
                if half
                else [Rejection(points[0][0], _reason(error))]
            )
        return []

    def _put_documents(self, items: dict[int, Item], duplicates: DuplicatePolicy) -> BatchOutcome:
        if duplicates == "merge" and self.constraints.is_ordered:
            # Read first: new documents would otherwise overtake the merges of earlier rows.
            return _sum([self._resolve(items, run, duplicates) for run in _distinct_runs(items)])
        condition = None if duplicates == "replace" else _MUST_NOT_EXIST
        conflicts, rejected = self._write(items, dict.fromkeys(items, condition))
        written = len(items) - len(conflicts) - len(rejected)
        return _sum([BatchOutcome(written, 0, 0, rejected), self._resolve(items, conflicts, duplicates)])

    def _resolve(self, items: dict[int, Item], conflicts: list[int], duplicates: DuplicatePolicy) -> BatchOutcome:
        """Apply the duplicate-key policy to the items whose keys may exist."""
        rejected: list[Rejection] = []
        written = unchanged = skipped = 0
        while conflicts:
            existing = self._client.batch_get(self._model, self._collection, [items[index][0] for index in conflicts])
            invalid = {one.index: one.error for one in existing.failed if isinstance(one.error, InvalidUrn)}
            entities = {key: entity for entity in existing.ok for key in (entity.name, entity.urn.uuid) if key}
            casts = self._casts([items[index][1] for index in conflicts])
            merged: dict[int, Item] = {}
            versions: dict[int, int | None] = {}
            for at, index in enumerate(conflicts):
                if at in invalid:
                    rejected.append(Rejection(index, _reason(invalid[at])))
                    continue
                (key, new), old = items[index], existing[at]
                if _json_equal(old, new | casts[at]):
                    unchanged += 1
                elif duplicates == "skip":
                    skipped += 1
                elif duplicates == "fail":
                    rejected.append(Rejection(index, f"a different document with key {key} already exists"))
                elif _json_equal(both := _deep_merge(old or {}, new), old):
                    unchanged += 1
                else:
                    entity = entities.get(key) or entities.get(uuid_of(key))
                    merged[index] = (key, both)
                    versions[index] = entity.version if entity else _MUST_NOT_EXIST
            conflicts, failures = self._write(merged, versions)
            rejected += failures
            written += len(merged) - len(conflicts) - len(failures)
        return BatchOutcome(written, unchanged, skipped, sorted(rejected))

    def _casts(self, documents: list[dict[str, Any]]) -> list[dict[str, Any]]:
        """Return how the server stores the values that have an SQL type."""
        types = self.constraints.sql_types
        rounded = {name for name, declared in types.items() if declared.startswith(("numeric", "interval"))}
        values = [
            {name: one[name] for name in types.keys() & one.keys() if name in rounded or isinstance(one[name], str)}
            for one in documents
        ]
        cast = "FOR one IN @values RETURN TO_SQL_TYPE(one, @types)"
        return self._client.query(cast, {"values": values, "types": types}) if any(values) else values

    def _write(self, items: dict[int, Item], versions: dict[int, int | None]) -> tuple[list[int], list[Rejection]]:
        """Write documents conditionally on their versions. Returns the version conflicts and the invalid documents."""
        if not items:
            return [], []
        indexes = list(items)
        result = self._client.batch_put(
            self._model,
            self._collection,
            [(*items[index], versions[index]) for index in indexes],
            ordered=self.constraints.is_ordered,
        )
        conflicts: list[int] = []
        rejected: list[Rejection] = []
        for failure in result.failed:
            if isinstance(failure.error, PreconditionFailed):
                conflicts.append(indexes[failure.index])
            elif isinstance(failure.error, _ROW_ERRORS):
                is_orphan = isinstance(failure.error, ForeignKeyViolation)
                self.has_met_orphans |= is_orphan
                reason, key = _reason(failure.error), offered_key(failure.error)
                rejected.append(Rejection(indexes[failure.index], reason, is_orphan, key))
            else:
                raise failure.error
        return conflicts, rejected


def _distinct_runs(items: dict[int, Item]) -> Iterator[list[int]]:
    """Split the indexes of items, in order, wherever a key recurs."""
    run: dict[str, int] = {}
    for index, (key, _) in items.items():
        if key in run:
            yield list(run.values())
            run = {}
        run[key] = index
    yield list(run.values())


def _sum(outcomes: Iterable[BatchOutcome]) -> BatchOutcome:
    written, unchanged, skipped, rejected = zip(*outcomes, strict=True)
    return BatchOutcome(sum(written), sum(unchanged), sum(skipped), sorted(one for some in rejected for one in some))


def _reason(error: ThemisError) -> str:
    return (error.detail or error.title) if isinstance(error, ApiError) else str(error)


def _json_equal(left: object, right: object) -> bool:
    """Whether two values are equal in JSON, where true is not 1."""
    if is_object(left) and is_object(right):
        return left.keys() == right.keys() and all(_json_equal(value, right[name]) for name, value in left.items())
    if is_list(left) and is_list(right):
        return len(left) == len(right) and all(map(_json_equal, left, right))
    if isinstance(right, QuotedNumber) and left == right.text:  # as release 0.6 imported it
        return True
    if isinstance(left, str) and left != right:  # a timestamp in an older encoding
        return right is not None and encode_timestamp(left) == right
    return isinstance(left, bool) == isinstance(right, bool) and left == right


def _deep_merge(old: dict[str, Any], new: dict[str, Any]) -> dict[str, Any]:
    """Merge two objects recursively; values in `new` win."""
    merged = dict(old)
    for name, value in new.items():
        before = old.get(name)
        merged[name] = _deep_merge(before, value) if is_object(before) and is_object(value) else value
    return merged
