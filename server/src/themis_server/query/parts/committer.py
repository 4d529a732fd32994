"""Commits the units of a schedule in parts. A unit that has a conflict is postponed, with all that depend on it."""

from __future__ import annotations

import sys
from array import array
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import value_at
from themis_server.query.commit.constraints import Document, Fields
from themis_server.query.commit.message import Commit
from themis_server.query.commit.reads import StatementReads
from themis_server.query.commit.retries import back_off
from themis_server.query.errors import Refusal
from themis_server.query.parts.schedule import Schedule, Unit
from themis_server.query.planner.source_rows import IndivisibleError
from themis_server.query.store import CommitResult, CommitStatus
from themis_server.query.writes.missed_searches import validate_part
from themis_server.query.writes.sources import SourceRows
from themis_server.query.writes.staging import KEY_BYTES, StagingArea, decode_document
from themis_server.query.writes.write_set import entity_keys
from themis_server.storage import values
from themis_server.storage.writes import REPLACED_BYTES_MAX

PART_WRITES_MAX: Final = 2000
"""Units are combined up to this many documents. Larger parts would hold their locks longer, and conflict more."""
PART_BYTES_MAX: Final = 2 << 20
_TRIES: Final = 2
"""A part is sent again without its conflicting units. If others have changed by then, all of it is postponed."""
_RANGE_TRIES: Final = 4
"""Likewise while the ranges that its UPSERTs have searched keep changing. The last tries reserve them."""


class PostponedPart(NamedTuple):
    """Source rows to evaluate again, and the concatenated entity keys that they would have written."""

    sources: array[int]
    written: bytes

    def keys(self) -> list[bytes]:
        """Return the entity keys."""
        return [self.written[at : at + KEY_BYTES] for at in range(0, len(self.written), KEY_BYTES)]


class Committer:
    """Commits one evaluation."""

    def __init__(
        self,
        staged: StagingArea,
        schedule: Schedule,
        sources: SourceRows | None,
        on_refusal: Callable[[int, Refusal], None],
    ) -> None:
        """`on_refusal` gets a write that violates a constraint. Unless it raises an error, the unit is postponed."""
        self._staged = staged
        self._context = staged.context
        self._schedule = schedule
        self._sources = sources
        self._on_refusal = on_refusal
        self._first_open_segment = sys.maxsize
        self.is_postponed = bytearray(schedule.source_count)
        """By source row."""
        self.writes = 0
        self.documents = 0

    def commit(self, outdated: Iterable[int]) -> list[PostponedPart]:
        """Commit all that can be, given the source rows that are known to have conflicts; return the rest in order."""
        self._context.revisions.versions.pad(len(self._staged))
        for source in outdated:
            self.is_postponed[source] = True
        for part in self._parts(self._schedule):
            self._commit(part)
        if not any(self.is_postponed):
            return []
        return list(
            map(self._postponed, self._parts(one for one in self._schedule if self.is_postponed[one.sources[0]]))
        )

    def _parts(self, units: Iterable[Unit]) -> Iterator[list[Unit]]:
        limits = self._staged.limits
        documents_max, bytes_max = min(PART_WRITES_MAX, limits.writes_max), min(PART_BYTES_MAX, limits.bytes_max)
        part, documents, size, replaced = list[Unit](), 0, 0, 0
        for unit in units:
            is_full = max(documents + unit.documents, len(part)) > documents_max or size + unit.size > bytes_max
            is_full |= replaced + unit.replaced_size > REPLACED_BYTES_MAX
            if part and (is_full or unit.is_large or part[-1].is_large):
                yield part
                part, documents, size, replaced = [], 0, 0, 0
            part.append(unit)
            documents, size, replaced = documents + unit.documents, size + unit.size, replaced + unit.replaced_size
        if part:
            yield part

    def _postponed(self, units: Sequence[Unit]) -> PostponedPart:
        records = (self._staged.writes[first] for first, *_ in self._by_document(units))
        keys = entity_keys([(record.collection, record.uuid) for record in records])
        return PostponedPart(array("i", [source for unit in units for source in unit.sources]), b"".join(keys))

    def _segment(self, unit: Unit) -> int:
        return 0 if self._sources is None else min(map(self._sources.segment.__getitem__, unit.sources))

    def _postpone(self, unit: Unit) -> None:
        self._first_open_segment = min(self._first_open_segment, self._segment(unit))
        for source in unit.sources:
            self.is_postponed[source] = True

    def _ready(self, units: list[Unit]) -> list[Unit]:
        """Postpone the units that must wait, and return the others. A later loop may use all results of an earlier."""
        is_postponed, prerequisites = self.is_postponed, self._schedule.prerequisites
        for unit in units if 1 in is_postponed else ():
            waits = any([is_postponed[one] for source in unit.sources for one in (source, *prerequisites[source])])
            if waits or self._segment(unit) > self._first_open_segment:
                self._postpone(unit)
        return [unit for unit in units if not is_postponed[unit.sources[0]]]

    def _by_document(self, units: Sequence[Unit]) -> list[list[int]]:
        by_last: dict[int, list[int]] = {}
        for write in sorted([write for unit in units for write in unit.writes]):
            by_last[write] = writes = by_last.pop(self._staged.previous[write], [])
            writes.append(write)
        return list(by_last.values())

    def _commit(self, units: list[Unit]) -> None:
        staged, context = self._staged, self._context
        for _ in range(_TRIES):
            units = self._ready(units)
            if not (documents := self._by_document(units)):
                return
            # Another writer may have made the document of a later part a child of one that this part removes.
            is_bounded = context.may_cascade_to_own and not units[0].is_large
            cascades_max = self._schedule.cascades(units) if is_bounded else None
            result = self._send(documents, cascades_max)
            if result.status is CommitStatus.COMMITTED:
                self._record(documents, result.versions)
                return
            if result.status is CommitStatus.TOO_LARGE:
                self._commit_halves(units)
                return
            staged.findings.has_new_schema |= result.status is CommitStatus.SCHEMA_CHANGED
            for at, refusal in result.refusals.items():
                self._on_refusal(documents[at][-1], refusal)
            if not (failed := [*result.changed, *result.refusals]):
                break
            for at in failed:
                self.is_postponed[staged.source[documents[at][0]]] = True
        for unit in units:
            self._postpone(unit)

    def _send(self, documents: Sequence[Sequence[int]], cascades_max: int | None) -> CommitResult:
        """Commit a part. An insert whose search has a new match is a conflict; other changes in its range are not."""
        store, firsts = self._staged.store, [writes[0] for writes in documents]
        commit, conflicts = self._part(documents, cascades_max), 0
        while True:
            reads, matches = validate_part(store, partial(self._staged.validate_searches, firsts), conflicts)
            if matches:
                return CommitResult(
                    CommitStatus.CONFLICT, changed=[at for at, one in enumerate(firsts) if one in matches]
                )
            result = store.commits.commit(replace(commit, reads=StatementReads(reads) or None))
            conflicts += 1
            if not reads or result.status is not CommitStatus.CONFLICT or result.changed or conflicts == _RANGE_TRIES:
                return result
            back_off(store)

    def _commit_halves(self, units: list[Unit]) -> None:
        if len(units) == 1:
            document = self._staged.describe(units[0].writes[0])
            raise IndivisibleError(
                f"the writes that go with {document} are too large with their cascades and unique values"
            )
        self._commit(units[: len(units) // 2])
        self._commit(units[len(units) // 2 :])

    def _record(self, documents: Sequence[Sequence[int]], versions: Sequence[int]) -> None:
        self.documents += len(documents)
        for writes, version in zip(documents, versions, strict=True):
            self.writes += len(writes)
            for write in writes:
                self._context.revisions.versions[self._staged.first_revision + write] = version

    def _part(self, documents: Sequence[Sequence[int]], cascades_max: int | None) -> Commit:
        """Return the commit. That an earlier part has cleared references in a removed document is no conflict."""
        staged, cleared = self._staged, self._schedule.cleared
        commit = staged.part(documents)
        records = list(commit.writes)
        for number, collection in enumerate(self._context.collections if cleared else ()):
            found = {
                at: one for at, (one, *_) in enumerate(documents) if one in cleared and staged.collection[one] == number
            }
            current = self._staged.store.fetch(collection, [records[at].uuid for at in found]) if found else ()
            for (at, write), stored in zip(found.items(), current, strict=True):
                before = staged.before(write)
                if stored and before and _is_only_cleared(_decode(before), _decode(stored), cleared[write]):
                    records[at] = replace(records[at], expect=(values.version_of(stored),))
        return replace(commit, writes=records, cascades_max=cascades_max)


def _decode(stored: bytes) -> Document:
    return decode_document(values.document_of(stored))


def _is_only_cleared(before: Document, current: Document, fields: Fields) -> bool:
    for path in [field.split(".") for field in fields]:
        if value_at(current, path) is None:
            value_at(before, path[:-1]).pop(path[-1], None)
    return before == current
