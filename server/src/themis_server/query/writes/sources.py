"""Numbers the source rows of a query, and recognizes them when it is evaluated again.

Generated code calls this at the steps that `planner.source_rows` adds. A document is identified by its `_id`, and any
other row by its value and by how many equal ones came before. After a conflict only some source rows pass through the
write operations again; for the others, the rows that they gave before are replayed.
"""

from __future__ import annotations

from array import array
from collections import Counter, deque
from collections.abc import Iterable, Iterator, Sequence
from enum import IntEnum
from hashlib import blake2b
from typing import Any, Final

from themis_server.query.buffers.compact import ABSENT, KeyTable, Vector
from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.source_rows import Segment
from themis_server.query.run import Run
from themis_server.query.values.randomness import SecretRandom
from themis_server.storage import exact_json

_DIGEST_BYTES: Final = 16
_Output = tuple[int, tuple[Any, ...]]
"""A source row's number, and a row that follows from it."""


class _State(IntEnum):
    NEW = 0
    ADMITTED = 1
    POSTPONED = 2
    COMMITTED = 3


def diverged() -> QueryError:
    """Return the error for a query that cannot go on after a conflict."""
    return QueryError(
        Number.CONFLICT,
        "documents were changed while the query wrote in parts, and its remaining source rows cannot be told from "
        "those that it has written; run it for the remaining rows",
    )


class SourceRows:
    """The source rows of all evaluations of a query."""

    def __init__(self, run: Run, segments: Sequence[Segment], seed: int) -> None:
        self._run = run
        self._segments = segments
        self._seed = seed
        self._numbers = KeyTable(self._run.spill, _DIGEST_BYTES)
        self._states = bytearray()
        self.segment = Vector(run.spill, "H")
        """The segment that each source row entered first."""
        self._committed = Counter[int]()
        self._outputs: dict[int, RowBuffer] = {}
        self._round = 0
        self._retried: set[int] = set()
        self._admits_new = True
        self.admitted = Vector(run.spill)
        """The source rows of this evaluation."""
        self.begin_evaluation()

    def __len__(self) -> int:
        return len(self._states)

    # For the executor

    def begin_evaluation(self) -> None:
        """Forget an evaluation of which nothing was committed."""
        for source in self.admitted:
            self._states[source] = _State.NEW
        self.admitted = Vector(self._run.spill)
        self.merged = array("i"), array("i")
        """Groups, and a source row that each has collected."""
        self.skipped = array("i")
        """The source row of each write that the options of its operation skipped."""
        self._seen = bytearray(len(self))
        self._counts = Counter(self._committed)
        self._entered: set[int] = set()
        self._grown: set[int] = set()
        self._occurrences: dict[int, KeyTable] = {}
        self._origins: dict[int, array[int]] = {}
        self._positions = Counter[int]()
        self._new_outputs: dict[int, RowBuffer] = {}

    def end_evaluation(self) -> None:
        """Raise `QueryError` if a new source row may be a committed one that has changed, or comes too late."""
        self._occurrences = {}
        for segment in self._grown:
            is_missing = (
                state == _State.COMMITTED and not seen and number == segment
                for state, seen, number in zip(self._states, self._seen, self.segment, strict=True)
            )
            if self._segments[segment].limit is None and any(is_missing):
                raise diverged()

    def next_round(self, postponed: Iterable[int], retried: Iterable[int], *, is_last: bool) -> None:
        """Record that all admitted source rows but the `postponed` are committed, and choose the next ones."""
        for source in postponed:
            self._states[source] = _State.POSTPONED
        for source in self.admitted:
            if self._states[source] == _State.ADMITTED:
                self._states[source] = _State.COMMITTED
                self._committed[self.segment[source]] += 1
        self._outputs |= self._new_outputs
        self._round += 1
        self._retried, self._admits_new = set(retried), is_last
        self.admitted = Vector(self._run.spill).extend(self._retried)

    def admitted_document(self, document_id: str) -> int:
        """Return the source row of this evaluation that is the document with an `_id`, or `ABSENT`."""
        source = self._numbers.get(_digest((document_id,)))
        return source if source != ABSENT and self._states[source] == _State.ADMITTED else ABSENT

    # For generated code

    def open(self, loop: int) -> None:
        """Begin a loop. Its rows must not get the random values that committed rows have had."""
        self._run.random = SecretRandom(f"{self._seed} {self._round} loop {loop}")

    def identify(self, loop: int, family: str, value: Any) -> str:
        """Return the identity of a loop's next value."""
        is_document = value.__class__ is dict and value.get("_id").__class__ is str
        digest = _digest(value["_id"] if is_document else (family, value))
        if loop not in self._occurrences:
            self._occurrences[loop] = KeyTable(self._run.spill, _DIGEST_BYTES)
        if (earlier := self._occurrences[loop].put(digest, 1)) != ABSENT:
            self._occurrences[loop].put(digest, earlier + 1)
        return value["_id"] if is_document and earlier == ABSENT else f"{digest.hex()} {earlier}"

    def export(self, subquery: int, source: int) -> None:
        """Record the source row of a subquery's next result."""
        self._origins.setdefault(subquery, array("i")).append(source)

    def inherit(self, loop: int, subquery: int) -> int:
        """Return the source row of the next value of a loop over a subquery's results."""
        self._positions[loop] += 1
        return self._origins[subquery][self._positions[loop] - 1]

    def enter(self, segment: int, members: Sequence[int] | None, *identity: Any) -> int | None:
        """Return the source row of a row that is about to write; None if this evaluation leaves it out.

        `members` are the source rows that it has collected.
        """
        if segment not in self._entered:
            self._entered.add(segment)
            self._run.random = SecretRandom(f"{self._seed} {self._round} segment {segment}")
        source: int = identity[0] if identity[0].__class__ is int else self._number(segment, identity)
        self._seen[source] = True
        if self._states[source] == _State.NEW and (not self._round or self._readmits(segment, source)):
            self._states[source] = _State.ADMITTED
            self.admitted.append(source)
        is_admitted = self._states[source] == _State.ADMITTED
        if members and source not in self.merged[0][-1:]:
            if any([(self._states[member] == _State.ADMITTED) != is_admitted for member in members]):
                raise diverged()
            self.merged[0].extend([source] * len(members))
            self.merged[1].extend(members)
        return source if is_admitted else None

    def _number(self, segment: int, identity: Sequence[Any]) -> int:
        count = len(self._states)
        if (source := self._numbers.put(_digest(identity), count, replaces=False)) != ABSENT:
            return source
        self._states.append(_State.NEW)
        self._seen.append(False)
        self.segment.append(segment)
        return count

    def _readmits(self, segment: int, source: int) -> bool:
        is_closed, limit = self._segments[segment]
        if limit is not None and self._counts[segment] >= limit:
            return False
        if source not in self._retried:
            if is_closed or not self._admits_new:
                return False
            self._grown.add(segment)
        self._counts[segment] += 1
        return True

    def leave(self, segment: int, rows: Iterable[_Output]) -> Iterator[_Output]:
        """Complete a segment's writes; then yield its rows, with those of the source rows that were left out."""
        earlier = self._outputs.get(segment)
        output = RowBuffer(self._run).extend(rows if earlier is None else self._replace(earlier, rows))
        self._new_outputs[segment] = output
        self._run.random = SecretRandom(f"{self._seed} after {segment}")
        yield from output

    def _replace(self, earlier: Iterable[_Output], rows: Iterable[_Output]) -> Iterator[_Output]:
        by_source: dict[int, deque[_Output]] = {}
        for row in rows:
            by_source.setdefault(row[0], deque()).append(row)
        for row in earlier:
            if row[0] not in self._retried:
                yield row
            elif by_source.get(row[0]):
                yield by_source[row[0]].popleft()
        for rest in by_source.values():
            yield from rest


def _digest(value: Any) -> bytes:
    return blake2b(exact_json.encode(value), digest_size=_DIGEST_BYTES).digest()
