"""The protocol of a range move. Pure: it yields effects, and is resumed with their results.

    copy -> catch up -> verify -> catch up -> seal -> catch up -> compare -> COMMIT -> release -> adopt -> purge
                                              '------------- writes to the range wait -------------'

All progress is in the two shards and the topology. So `advance` may be stopped at any effect and started again on any
replica of the source, and two movers may even run at once. The reasons are in docs/internals/moves.md.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Generator, Iterable, Mapping, Sequence
from functools import partial
from typing import Any, Final, NamedTuple, TypeAlias, TypeVar

from themis_server.metadata import moves
from themis_server.metadata.topology import Move, Topology, shard_id
from themis_server.statemachine import move_rows
from themis_server.statemachine.machine import load_state
from themis_server.statemachine.move_commands import (
    AbortMove,
    AdoptRanges,
    BeginMove,
    ChecksumRows,
    ConfirmCopy,
    ImportRows,
    MoveCommand,
    MoveRecord,
    MoveResult,
    Phase,
    PurgeRows,
    ReleaseRanges,
    Row,
    Seal,
    Tally,
    Unseal,
)
from themis_server.statemachine.move_filter import MoveFilter
from themis_server.storage import keys
from themis_server.storage.engine import Reader
from themis_server.storage.hash_ranges import HashRanges

T = TypeVar("T")

_SLICES_PER_IMPORT: Final = 16
"""A small range has few rows in each slice of the source, and an import has a fixed cost."""
_NAMED_MAX: Final = 5


class Send(NamedTuple):
    """Propose a command to a shard. The result is a `MoveResult`, or None if the outcome is unknown."""

    group: int
    command: MoveCommand
    is_urgent: bool = False
    """Writes are waiting: give up soon."""


class ChangeTopology(NamedTuple):
    """Apply a transition. The result is the stored `Topology` after it, or None if the outcome is unknown."""

    transition: Callable[[Topology], Topology]


class ReadSource(NamedTuple):
    """Take a view of the local replica of the source. The result is a `Reader`, valid until the next such effect."""


class AwaitSeal(NamedTuple):
    """Wait briefly for the source to drain its locks."""


class Rest(NamedTuple):
    """Pause after some work. The result is the `StepSize` of the next step."""

    examined: int = 0
    """Rows read or purged."""
    sent: int = 0
    sent_bytes: int = 0
    is_behind: bool = False
    """Clients write to the range faster than the move catches up: it must not pause."""


class StepSize(NamedTuple):
    """The limits of one step."""

    rows: int
    size_bytes: int


Effect: TypeAlias = Send | ChangeTopology | ReadSource | AwaitSeal | Rest
Steps: TypeAlias = Generator[Effect, Any, T]


class Interrupted(Exception):
    """The move cannot go on right now; the message says why. Call `advance` again, with the latest `Move`."""


class _Mismatch(Exception):
    """The move can never commit; the message says why."""


class _Source(NamedTuple):
    """The source shard at one moment."""

    reader: Reader
    record: MoveRecord
    version: int


def advance(move: Move) -> Steps[None]:
    """Take a move as far as possible; raises `Interrupted`."""
    return _Mover(move).run()


class _Mover:
    def __init__(self, move: Move) -> None:
        self._move = move
        self._ranges = HashRanges(move.ranges)
        self._filter = MoveFilter(self._ranges)
        self._target = MoveResult(MoveRecord())
        """The target's latest answer."""
        self._size = StepSize(1, 1)

    def run(self) -> Steps[None]:
        if self._move.state == "copying":
            try:
                yield from self._transfer()
            except _Mismatch as error:
                yield from self._change(partial(moves.cancel, move_id=self._move.id, error=str(error)))
        if self._move.state == "committed":
            yield from self._hand_over()
        elif self._move.state == "canceling":
            yield from self._abort()

    # Before the commit

    def _transfer(self) -> Steps[None]:
        move = self._move
        found = move_rows.load_record((yield ReadSource()), move.source)
        if found.id >= move.id and (found.phase != Phase.EXPORTING or found.attempt >= move.attempt):
            yield from self._reopen(found.attempt)  # an earlier cutover was interrupted, or this topology is stale
            return
        if move.pace.paused:
            return
        self._size = yield Rest()
        self._target = yield from self._begin(move.target, is_source=False)
        yield from self._begin(move.source, is_source=True)
        yield from self._copy()
        yield from self._catch_up()
        if not (yield from self._view()).record.is_verified:
            yield from self._verify()
        yield from self._change(lambda topology: topology)  # never seal while the metadata is unavailable
        if self._move.state == "copying":
            yield from self._catch_up()
            yield from self._cut_over()

    def _begin(self, group: int, *, is_source: bool) -> Steps[MoveResult]:
        result = yield from self._send(group, BeginMove(self._move.id, self._move.ranges, is_source))
        if result.record.id != self._move.id or result.record.phase not in (Phase.EXPORTING, Phase.IMPORTING):
            raise Interrupted(f"{shard_id(group)} is not ready for the move")
        return result

    def _copy(self) -> Steps[None]:
        while (cursor := self._target.record.cursor) is not None:
            rows: list[Row] = []
            for _ in range(_SLICES_PER_IMPORT):
                source = yield from self._view()
                found = move_rows.scan(
                    source.reader, self._move.source, move_rows.ALL, cursor, *self._size, self._filter
                )
                rows += move_rows.select(self._ranges, found.rows)
                self._size = yield Rest(len(found.rows))
                if found.cursor is None or 2 * len(rows) >= self._size.rows or 2 * _size(rows) >= self._size.size_bytes:
                    break
                cursor = found.cursor
            yield from self._import(source, rows, found.cursor, self._target.record.logged)
            self._size = yield Rest(0, len(rows), _size(rows))

    def _catch_up(self) -> Steps[None]:
        """Replay the move log until what is left fits into one step, twice in a row."""
        backlog, streak = math.inf, 0
        while streak < 2:
            source = yield from self._view()
            earlier, backlog = backlog, source.record.logged - self._target.record.logged
            rows = yield from self._replay(source)
            streak = streak + 1 if self._target.record.logged == source.record.logged else 0
            if not streak:
                self._size = yield Rest(len(rows), len(rows), _size(rows), is_behind=backlog >= earlier)

    def _replay(self, source: _Source, *, is_final: bool = False) -> Steps[list[Row]]:
        """Import the rows that the next entries of the move log name, as they are in `source`."""
        group, logged = self._move.source, self._target.record.logged
        rows: dict[bytes, bytes | None] = {}
        size = 0
        for _, key in source.reader.scan(keys.move_log(group, logged), keys.move_log_range(group)[1], self._size.rows):
            logged += 1
            if key not in rows:
                rows[key] = value = move_rows.part_in(self._ranges, key, source.reader.get(keys.with_shard(key, group)))
                size += len(value or b"")
                if size >= self._size.size_bytes:
                    break
        yield from self._import(source, rows.items(), None, logged, is_final=is_final)
        return list(rows.items())

    def _import(
        self, source: _Source, rows: Iterable[Row], cursor: bytes | None, logged: int, *, is_final: bool = False
    ) -> Steps[None]:
        move, step = self._move, self._target.record.step
        command = ImportRows(move.id, step, tuple(rows), cursor, logged, source.record.logged, source.version, is_final)
        result = yield from self._send(move.target, command, is_urgent=is_final)
        if not result.is_applied:
            raise Interrupted(f"{shard_id(move.target)} has gone on meanwhile")
        self._target = result

    def _verify(self) -> Steps[None]:
        """Bring the target to exactly one state of the source, and compare what both have stored."""
        move, source = self._move, (yield from self._view())
        while self._target.record.logged < source.record.logged:
            yield from self._replay(source)
        expected: dict[int, Tally] = {}
        cursor: bytes | None = b""
        while cursor is not None:
            rows, cursor = move_rows.scan(source.reader, move.source, move_rows.DATA, cursor, *self._size, self._filter)
            move_rows.count(expected, move_rows.select(self._ranges, rows))
            self._size = yield Rest(len(rows))
        stored: dict[int, Tally] = {}
        cursor = b""
        while cursor is not None:
            result = yield from self._send(move.target, ChecksumRows(move.id, cursor, self._size.rows))
            if not result.is_applied or result.record.step != self._target.record.step:
                raise Interrupted(f"{shard_id(move.target)} changed while it was verified")
            stored, cursor = move_rows.combined(stored, result.tallies), result.cursor
            self._size = yield Rest(self._size.rows)
        self._compare(expected, stored, result.dropped)
        initial = move_rows.combined(expected, move_rows.load_tallies(source.reader, move.source), -1)
        yield from self._send(move.source, ConfirmCopy(move.id, initial))

    def _compare(self, source: Mapping[int, Tally], target: Mapping[int, Tally], dropped: Sequence[int]) -> None:
        if differing := sorted(move_rows.combined(source, target, -1).keys() - set(dropped)):
            raise _Mismatch(
                f"the copy in {shard_id(self._move.target)} differs from {shard_id(self._move.source)} in the "
                f"collections with the ids {differing[:_NAMED_MAX]}; no key has moved; run verify-shards --checksums"
            )

    def _cut_over(self) -> Steps[None]:
        move = self._move
        if self._target.is_indexing:  # foreign keys cannot do without their indexes
            raise Interrupted(f"{shard_id(move.target)} is building an index")
        try:
            result = yield from self._send(move.source, Seal(move.id, move.attempt), is_urgent=True)
            if result.record.phase == Phase.DRAINING:
                yield AwaitSeal()
            source = yield from self._view()
            if (source.record.phase, source.record.attempt) != (Phase.SEALED, move.attempt):
                raise Interrupted(f"transactions hold locks in {shard_id(move.source)}")
            yield from self._replay(source, is_final=True)
            while self._target.record.logged < source.record.logged:
                yield from self._replay(source, is_final=True)
            target = self._target
            if target.is_indexing:
                raise Interrupted(f"{shard_id(move.target)} is building an index")
            self._compare(move_rows.load_tallies(source.reader, move.source), target.tallies, target.dropped)
            yield from self._change(partial(moves.commit, move_id=move.id, attempt=move.attempt))
            if self._move.state == "copying":
                raise Interrupted("the cutover was abandoned")
        except Interrupted:
            yield from self._reopen(move.attempt)
            if self._move.state == "copying":
                raise

    def _reopen(self, attempt: int) -> Steps[None]:
        """Let the source accept writes again, unless it turns out that the move is committed or canceled."""
        move = self._move
        yield from self._change(partial(moves.abandon_cutover, move_id=move.id, attempt=attempt))
        if self._move.state == "copying":
            yield from self._send(move.source, Unseal(move.id, attempt), is_urgent=True)

    # After the decision

    def _hand_over(self) -> Steps[None]:
        move = self._move
        # In this order: the source serves reads until it releases the range, so the target must not write before.
        release = ReleaseRanges(move.id, move.committed_at, move.target)
        source = (yield from self._send(move.source, release, is_urgent=True)).record
        if source.id == move.id:
            if not source.released_version:
                raise Interrupted(f"{shard_id(move.source)} has lost the state of the committed move")
            adopt = AdoptRanges(move.id, move.committed_at, move.source, source.released_version)
            yield from self._send(move.target, adopt, is_urgent=True)
        yield from self._finish(move.source, source)

    def _abort(self) -> Steps[None]:
        move = self._move
        yield from self._send(move.source, AbortMove(move.id), is_urgent=True)
        yield from self._finish(move.target, (yield from self._send(move.target, AbortMove(move.id))).record)

    def _finish(self, group: int, record: MoveRecord) -> Steps[None]:
        """Delete the copy that is not needed, and end the move."""
        move_id, examined = self._move.id, 0
        while record.id == move_id and record.phase == Phase.PURGING:
            self._size = yield Rest(examined, examined // 2)
            examined = self._size.rows
            record = (yield from self._send(group, PurgeRows(move_id, examined))).record
        yield ChangeTopology(partial(moves.end, move_id=move_id))

    # Effects

    def _view(self) -> Steps[_Source]:
        move, reader = self._move, (yield ReadSource())
        record = move_rows.load_record(reader, move.source)
        is_exporting = record.id == move.id and record.phase in (Phase.EXPORTING, Phase.DRAINING, Phase.SEALED)
        if not is_exporting or record.logged < self._target.record.read_at:
            raise Interrupted(f"this replica of {shard_id(move.source)} is not current")
        return _Source(reader, record, load_state(reader, move.source).last_version)

    def _send(self, group: int, command: MoveCommand, *, is_urgent: bool = False) -> Steps[MoveResult]:
        result: MoveResult | None = yield Send(group, command, is_urgent)
        if result is None:
            raise Interrupted(f"{shard_id(group)} is unavailable")
        return result

    def _change(self, transition: Callable[[Topology], Topology]) -> Steps[None]:
        topology: Topology | None = yield ChangeTopology(transition)
        move = None if topology is None else topology.move(self._move.id)
        if move is None:
            raise Interrupted("the metadata is unavailable" if topology is None else "the move has ended")
        self._move = move


def _size(rows: Iterable[Row]) -> int:
    return sum([len(value or b"") for _, value in rows])
