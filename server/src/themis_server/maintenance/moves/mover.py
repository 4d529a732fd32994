"""The protocol of a range move. Pure: it yields effects, and is resumed with their results.

    copy -> catch up -> freeze -> catch up -> compare -> COMMIT -> release -> adopt -> purge
                        '------------- writes to the range wait -------------'

A standby site is awaited before the copy, the freeze, the purge and the end, but never while writes wait. A promotion
thus finds the move in the topology if a shard takes part in it, and every row in the source or the target.

All progress is in the two shards and the topology. So `advance` may be stopped at any effect and started again on any
replica of the source, and two movers may even run at once. The reasons are in docs/internals/moves.md.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.indexes.secondary import layouts
from themis_server.maintenance.moves import tasks
from themis_server.maintenance.moves.effects import (
    AwaitFreeze,
    AwaitSend,
    AwaitStandby,
    ChangeTopology,
    Ingest,
    Interrupted,
    PrepareRun,
    ProduceRun,
    ReadSource,
    Rest,
    Salvage,
    Send,
    StartSend,
    Steps,
    StepSize,
)
from themis_server.maintenance.moves.index_costs import IndexCosts
from themis_server.maintenance.moves.range_scan import RangeScan, end_of_collection
from themis_server.maintenance.moves.tasks import Export, Segment, Sweep, Tombstones
from themis_server.metadata.topology import moves
from themis_server.metadata.topology.model import Move, Topology, shard_id
from themis_server.statemachine import rules
from themis_server.statemachine.commands.ingestion import OpenIngest
from themis_server.statemachine.commands.moves import (
    AbortMove,
    AdoptRanges,
    BeginMove,
    ChecksumKeys,
    ConfirmCopy,
    ExtendManifest,
    Freeze,
    ImportRows,
    ImportRun,
    MoveCommand,
    MoveRecord,
    MoveResult,
    Phase,
    PurgeRows,
    PurgeRun,
    ReleaseRanges,
    ReportMove,
    Row,
    Tally,
    Unfreeze,
)
from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.moves import move_manifest, move_rows
from themis_server.statemachine.state.machine import load_state
from themis_server.storage import keys, ownership
from themis_server.storage.engine import ReadView
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.placement import slot_of

_SLICES_PER_IMPORT: Final = 32
"""A small range has few rows in each slice of the source, and an import has a fixed cost."""
_IMPORTS_PER_CHECKPOINT: Final = 8
_CATCH_UP_SCALE_MAX: Final = 8
"""How many times the usual step a catch-up may take, if clients write faster than it replays without pauses."""
_RUNS_PER_PURGE: Final = 8
"""Tombstones are small, and the clients of the source wait for each ingestion."""
_NAMED_MAX: Final = 5


class _Mismatch(Exception):
    """The move can never commit; the message says why."""


class _Source(NamedTuple):
    """The source shard at one moment."""

    reader: ReadView
    record: MoveRecord
    version: int


def advance(move: Move) -> Steps[None]:
    """Take a move as far as possible; raises `Interrupted`."""
    return _Mover(move).run()


class _Mover:
    def __init__(self, move: Move) -> None:
        self._move = move
        self._ranges = HashRanges(move.ranges)
        self._scan = RangeScan(move.source, self._ranges)
        self._target = MoveResult(MoveRecord())
        """The target's latest answer."""
        self._size = StepSize(1, 1)
        self._catch_up_scale = 1
        self._sweep = Sweep()
        self._share = 1.0
        """Of the source's hashes that move."""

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
        reader = yield ReadSource()
        found = move_rows.load_record(reader, move.source)
        if found.id >= move.id and (found.phase != Phase.EXPORTING or found.attempt >= move.attempt):
            yield from self._reopen(found.attempt)  # an earlier cutover was interrupted, or this topology is stale
            return
        if move.pace.paused:
            return
        if found.id < move.id:
            if load_state(reader, move.source).rules < rules.MOVE_MANIFESTS:
                raise Interrupted(f"{shard_id(move.source)} has not activated the rules for moves yet")
            yield AwaitStandby()
        self._size = yield Rest()
        self._target = yield from self._begin(move.target, is_source=False)
        source = yield from self._begin(move.source, is_source=True)
        reader = (yield from self._view()).reader
        if not move_manifest.exists(reader, move.source):
            raise _Mismatch("a release before 0.5 began the move; no key has moved; start the rebalance again")
        self._share = self._ranges.share / ownership.load(reader, move.source).ranges.share
        cursor = source.record.cursor
        while cursor is not None:
            cursor = yield from self._copy(cursor)
        yield from self._catch_up()
        if not source.record.is_verified:
            yield from self._send(move.source, ConfirmCopy(move.id, {}))
        yield AwaitStandby()
        yield from self._change(lambda topology: topology)  # never freeze while the metadata is unavailable
        if self._move.state == "copying":
            yield from self._catch_up()
            yield from self._cut_over()

    def _begin(self, group: int, *, is_source: bool) -> Steps[MoveResult]:
        result = yield from self._send(group, BeginMove(self._move.id, self._move.ranges, is_source))
        if result.record.id != self._move.id or result.record.phase not in (Phase.EXPORTING, Phase.IMPORTING):
            raise Interrupted(f"{shard_id(group)} is not ready for the move")
        return result

    def _copy(self, start: bytes) -> Steps[bytes | None]:
        """Copy the next rows, and return the cursor after them. Commands take what a run cannot."""
        segment = self._next_segment((yield from self._view()), start)
        if segment is not None and (cursor := (yield from self._copy_run(segment))) is not None:
            return cursor
        return (yield from self._copy_rows(start, stops_for_run=segment is None))

    def _next_segment(self, source: _Source, cursor: bytes) -> Segment | None:
        """Return the next entities if they can travel as a run, and enough of their collection moves."""
        move, size, high_water = self._move, self._size.run, self._target.high_water
        if size is None or high_water is None or cursor < high_water:
            return None
        if (key := self._scan.next_entity(source.reader, cursor)) is None:
            return None
        collection = move_rows.collection_of(key)
        stats = collection_stats.decode(source.reader.get(keys.count(move.source, collection)))
        share = max(self._share, 1 / tasks.SCANNED_PER_EXPORTED) if slot_of(collection) is None else 1
        if math.ceil(stats.entities * share) < size.rows_min and stats.size_bytes * share < size.bytes_min:
            return None
        return Segment(move.id, move.source, cursor, end_of_collection(key), size.rows, size.size_bytes)

    def _copy_run(self, segment: Segment) -> Steps[bytes | None]:
        """Return the cursor after the run; None if it was not ingested."""
        move, target = self._move, self._target.record
        if self._target.is_indexing:  # it would reject the run, and the cutover has to wait anyway
            raise Interrupted(f"{shard_id(move.target)} is building an index")
        export: Export | None = yield ProduceRun(tasks.export, segment)
        if export is None:
            return None
        if export.cursor < segment.end:
            yield PrepareRun(ProduceRun(tasks.export, segment._replace(start=export.cursor)))
        if export.run.rows:
            source = yield from self._view()  # only now: it must not be older than the worker's
            read_at = source.record.logged
            run = ImportRun(move.id, target.step, segment.start, export.cursor, read_at, source.version, export.tally)
            if not (yield Ingest(move.target, OpenIngest(segment.collection, export.run, run))):
                return None
            target = replace(target, step=target.step + 1, read_at=read_at)
            self._target = replace(self._target, record=target, high_water=export.cursor)
            yield from self._check_sample(export)
        for command in export.manifest:
            yield from self._extend_manifest(command)
        self._size = yield Rest(export.tally.size_bytes)
        return export.cursor

    def _check_sample(self, export: Export) -> Steps[None]:
        """Have the target read a few rows of a run that it has just ingested: the run's tally was only announced."""
        move, unread, stored = self._move, export.sample, dict[int, Tally]()
        while True:
            result = yield from self._send(move.target, ChecksumKeys(move.id, tuple(unread)))
            if not result.is_applied or result.record.step != self._target.record.step:
                raise Interrupted(f"{shard_id(move.target)} has gone on meanwhile")
            stored = move_rows.combined(stored, result.tallies)
            if result.cursor is None:
                break
            unread = unread[unread.index(result.cursor) :]
        self._compare(export.sample_tallies, stored, result.dropped)

    def _copy_rows(self, start: bytes, *, stops_for_run: bool) -> Steps[bytes | None]:
        """Import the next rows, reading ahead while the target stores them; then list them in the manifest."""
        move, copied, initial = self._move, list[bytes](), dict[int, Tally]()
        cursor: bytes | None = start
        for number in range(_IMPORTS_PER_CHECKPOINT):
            if cursor is None:
                break
            first, source = cursor, (yield from self._view())
            if number and stops_for_run and self._next_segment(source, first):
                break
            rows, cursor = yield from self._read_rows(source, first, stops_for_run=stops_for_run)
            copied += [key for key, _ in rows if key.startswith(move_rows.DATA)]
            move_rows.count(initial, rows)
            yield from self._subtract_deltas(initial, source, first, cursor)
            for batch in IndexCosts(source.reader, move.source).batches([key for key, _ in rows], self._size.rows):
                if number or batch.start:
                    self._on_import((yield AwaitSend()))
                after = rows[batch.stop][0] if batch.stop < len(rows) else cursor
                yield StartSend(move.target, self._import(source, rows[batch], after, self._target.record.logged))
                self._size = yield Rest(move_rows.size_of(rows[batch]))
        self._on_import((yield AwaitSend()))
        yield from self._extend_manifest(ExtendManifest(move.id, start, cursor, tuple(copied), initial))
        return cursor

    def _extend_manifest(self, command: ExtendManifest) -> Steps[None]:
        if not (yield from self._send(self._move.source, command)).is_applied:
            raise Interrupted(f"{shard_id(self._move.source)} has gone on meanwhile")

    def _read_rows(
        self, source: _Source, cursor: bytes, *, stops_for_run: bool
    ) -> Steps[tuple[list[Row], bytes | None]]:
        rows, size = list[Row](), 0
        for _ in range(_SLICES_PER_IMPORT):
            found = self._scan.read(source.reader, move_rows.ALL, cursor, *self._size.halved(), self._size.pages)
            rows += found.rows
            size += found.weight_bytes
            if found.cursor is None or len(rows) >= self._size.rows or size >= self._size.size_bytes:
                break
            if stops_for_run and self._next_segment(source, found.cursor):
                break
            cursor, self._size = found.cursor, (yield Rest())
        return rows, found.cursor

    def _subtract_deltas(
        self, tallies: dict[int, Tally], source: _Source, first: bytes, cursor: bytes | None
    ) -> Steps[None]:
        start, end = move_manifest.key_at(first), move_manifest.key_at(cursor)
        while deltas := move_manifest.deltas(source.reader, self._move.source, start, end, self._size.rows):
            for key, delta in deltas:
                move_rows.add(tallies, key, delta, -1)
            start, self._size = deltas[-1][0] + b"\0", (yield Rest())

    def _catch_up(self) -> Steps[None]:
        """Replay the move log until what is left fits into one step, twice in a row."""
        backlog, streak, was_behind = math.inf, 0, False
        while streak < 2:
            source = yield from self._view()
            earlier, backlog = backlog, source.record.logged - self._target.record.logged
            is_behind = backlog >= earlier
            if is_behind and was_behind:  # although it did not pause
                self._catch_up_scale = min(2 * self._catch_up_scale, _CATCH_UP_SCALE_MAX)
            rows = yield from self._replay(source)
            streak = streak + 1 if self._target.record.logged == source.record.logged else 0
            was_behind = is_behind and not streak
            if not streak:
                self._size = yield Rest(move_rows.size_of(rows), is_behind)

    def _replay(self, source: _Source, *, is_final: bool = False) -> Steps[list[Row]]:
        """Import the rows that the next entries of the move log name, as they are in `source`."""
        group, logged = self._move.source, self._target.record.logged
        rows: dict[bytes, bytes | None] = {}
        size, step = 0, self._size.scaled(self._catch_up_scale)
        for _, key in source.reader.scan(keys.move_log(group, logged), keys.move_log_range(group)[1], step.rows):
            logged += 1
            if key not in rows:
                rows[key] = value = move_rows.part_in(self._ranges, key, source.reader.get(keys.with_shard(key, group)))
                size += len(value or b"")
                if size >= step.size_bytes:
                    break
        command = self._import(source, rows.items(), None, logged, is_final=is_final)
        self._on_import((yield Send(self._move.target, command, is_final)))
        return list(rows.items())

    def _import(
        self, source: _Source, rows: Iterable[Row], cursor: bytes | None, logged: int, *, is_final: bool = False
    ) -> ImportRows:
        move, step = self._move, self._target.record.step
        read_at, clock_ms = source.record.logged, load_state(source.reader, move.source).clock_ms
        return ImportRows(move.id, step, tuple(rows), cursor, logged, read_at, source.version, is_final, clock_ms)

    def _on_import(self, result: MoveResult | None) -> None:
        if result is None or not result.is_applied:
            why = "is unavailable" if result is None else "has gone on meanwhile"
            raise Interrupted(f"{shard_id(self._move.target)} {why}")
        self._target = result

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
            result = yield from self._send(move.source, Freeze(move.id, move.attempt), is_urgent=True)
            if result.record.phase == Phase.DRAINING:
                yield AwaitFreeze()
            source = yield from self._view()
            if (source.record.phase, source.record.attempt) != (Phase.FROZEN, move.attempt):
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
            yield from self._send(move.source, Unfreeze(move.id, attempt), is_urgent=True)

    # After the decision

    def _hand_over(self) -> Steps[None]:
        move = self._move
        # In this order: the source serves reads until it releases the range, so the target must not write before.
        release = ReleaseRanges(move.id, move.committed_at, move.target)
        source = (yield from self._send(move.source, release, is_urgent=True)).record
        if source.id == move.id:
            if source.phase in (Phase.EXPORTING, Phase.DRAINING):  # a promotion kept the cutover, but not the freeze
                yield from self._send(move.source, Freeze(move.id, source.attempt + 1), is_urgent=True)
                yield AwaitFreeze()
                source = (yield from self._send(move.source, release, is_urgent=True)).record
            if not source.released_version:
                raise Interrupted(f"{shard_id(move.source)} cannot release the ranges of the committed move")
            if self._target.record.id != move.id:  # a resumed move, as after every recovery from quorum loss
                yield from self._complete_copy(source)
            adopt = AdoptRanges(move.id, move.committed_at, move.source, source.released_version)
            target = (yield from self._send(move.target, adopt, is_urgent=True)).record
            if target.id < move.id:
                yield Salvage()  # a recovery has emptied the target
                yield from self._send(move.target, AbortMove(move.id))  # it then knows the move
        yield AwaitStandby()
        yield from self._finish(move.source, source)

    def _complete_copy(self, released: MoveRecord) -> Steps[None]:
        """Copy the range again if the target has lost imports. The release has deleted the move log."""
        move = self._move
        self._target = yield from self._send(move.target, ReportMove(move.id), is_urgent=True)
        target = self._target.record
        is_behind = target.cursor is not None or target.logged < released.logged
        if not is_behind or (target.id, target.phase, released.phase) != (move.id, Phase.IMPORTING, Phase.PURGING):
            return
        self._size = yield Rest(is_behind=True)
        reader = yield ReadSource()
        source = _Source(reader, move_rows.load_record(reader, move.source), released.released_version)
        if source.record != released:
            raise Interrupted(f"this replica of {shard_id(move.source)} is not current")
        for rows in self._unpurged_rows(source):
            if rows:
                self._on_import((yield Send(move.target, self._import(source, rows, target.cursor, target.logged))))
            self._size = yield Rest(move_rows.size_of(rows), is_behind=True)
        self._on_import((yield Send(move.target, self._import(source, (), None, released.logged))))

    def _unpurged_rows(self, source: _Source) -> Iterator[list[Row]]:
        """Yield the rows that the source still has, and then the deletions that its manifest shows."""
        reader, group = source.reader, self._move.source
        cursor: bytes | None = b""
        while cursor is not None:
            rows, cursor, _ = self._scan.read(reader, move_rows.ALL, cursor, *self._size.halved())
            yield rows
        start = source.record.cursor or b""  # a row that is missing before this key may just have been purged
        while listed := move_manifest.next_keys(reader, group, start, self._size.rows):
            yield [(key, None) for key in listed if reader.get(keys.with_shard(key, group)) is None]
            start = listed[-1] + b"\0"

    def _abort(self) -> Steps[None]:
        move = self._move
        yield from self._abort_in(move.source, is_urgent=True)
        yield from self._finish(move.target, (yield from self._abort_in(move.target, is_urgent=False)))

    def _abort_in(self, group: int, *, is_urgent: bool) -> Steps[MoveRecord]:
        record = (yield from self._send(group, AbortMove(self._move.id), is_urgent=is_urgent)).record
        if record.id < self._move.id and record.phase == Phase.IDLE:  # it could still apply a delayed `BeginMove`
            raise Interrupted(f"{shard_id(group)} has not activated the rules for moves yet")
        return record

    def _finish(self, group: int, record: MoveRecord) -> Steps[None]:
        """Delete the copy that is not needed, and end the move."""
        move_id = self._move.id
        while record.id == move_id and record.phase == Phase.PURGING:
            self._size = yield Rest()
            reader = yield ReadSource()
            if group == self._move.source and (cursor := (yield from self._purge_run(reader, record))) is not None:
                record = replace(record, cursor=cursor)
                continue
            limit = self._purge_limit(reader, group, record.cursor or b"")
            record = (yield from self._send(group, PurgeRows(move_id, limit))).record
        yield AwaitStandby()
        yield ChangeTopology(partial(moves.end, move_id=move_id))

    def _purge_run(self, reader: ReadView, record: MoveRecord) -> Steps[bytes | None]:
        """Have the source ingest tombstones if many entities of one collection are next; return the new cursor."""
        move, size, start = self._move, self._size.run, record.cursor or b""
        if size is None:
            return None
        listed = move_manifest.next_keys(reader, move.source, start, size.rows_min)
        if len(listed) < size.rows_min or not listed[0].startswith(move_rows.ENTITY):
            return None
        limits = size.rows * _RUNS_PER_PURGE, size.size_bytes * _RUNS_PER_PURGE
        segment = Segment(move.id, move.source, start, end_of_collection(listed[0]), *limits, self._sweep)
        is_ready = move_rows.load_record(reader, move.source) == record and listed[-1] < segment.end
        is_large = self._target.record.rows >= size.large_move_rows
        if not is_ready or not _is_purged_by_run(reader, segment, is_large=is_large):
            return None
        found: Tombstones | None = yield ProduceRun(tasks.tombstones, segment)
        if found is None:
            return None
        if found.cursor < segment.end:
            yield PrepareRun(ProduceRun(tasks.tombstones, segment._replace(start=found.cursor, sweep=found.sweep)))
        purge = PurgeRun(move.id, start, found.cursor, found.sweep.layout)
        if found.run.rows and not (yield Ingest(move.source, OpenIngest(segment.collection, found.run, purge))):
            return None
        self._sweep = found.sweep
        return found.cursor

    def _purge_limit(self, reader: ReadView, group: int, cursor: bytes) -> int:
        source, limit = self._move.source, self._size.rows
        costs = IndexCosts(reader, source)
        if group != source or not move_manifest.exists(reader, source):  # the next rows are unknown
            return max(limit // costs.highest(), 1)
        listed = move_manifest.next_keys(reader, source, cursor, limit)
        count: int = next(costs.batches(listed, limit)).stop
        return count if count < len(listed) else limit

    # Effects

    def _view(self) -> Steps[_Source]:
        move, reader = self._move, (yield ReadSource())
        record = move_rows.load_record(reader, move.source)
        is_exporting = record.id == move.id and record.phase in (Phase.EXPORTING, Phase.DRAINING, Phase.FROZEN)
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


def _is_purged_by_run(reader: ReadView, segment: Segment, *, is_large: bool) -> bool:
    """Whether the collection of a segment still exists, has only complete indexes, and is worth a run.

    Without indexes, commands delete rows unread. In a small move that costs less than an ingestion's compactions.
    """
    layout = layouts.decode(reader.get(keys.indexes(segment.shard, segment.collection)))
    is_dropped = reader.get(keys.dropped(segment.shard, segment.collection)) is not None
    return not is_dropped and (is_large or bool(layout.built)) and all([built.is_complete for built in layout.built])
