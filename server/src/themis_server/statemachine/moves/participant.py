"""A shard's part in a range move, as its source or its target. The whole protocol: docs/internals/moves.md.

    source   logs every key that changes in the range, and keeps tallies of the range; freezes, releases and purges it
    target   stores imported rows without events, outside its statistics, and keeps tallies of them; adopts the range

The tallies of both must be equal before the move commits. They then correct the statistics of both shards.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from itertools import groupby
from operator import itemgetter
from typing import Final, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server.indexes.secondary import layouts
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import SetIndexes, SetSchema, SetWriteFence, Write, WriteOp
from themis_server.statemachine.commands.moves import (
    AbortMove,
    AdoptRanges,
    BeginMove,
    ChecksumKeys,
    ConfirmCopy,
    ExtendManifest,
    Freeze,
    ImportRows,
    MoveCommand,
    MoveRecord,
    MoveResult,
    MoveRun,
    Phase,
    PurgeRows,
    PurgeRun,
    ReleaseRanges,
    Row,
    Tally,
    Unfreeze,
)
from themis_server.statemachine.contents import events
from themis_server.statemachine.contents.changes import EntityChange
from themis_server.statemachine.contents.collection_stats import StatsMaintainer
from themis_server.statemachine.contents.entities import EntityWriter
from themis_server.statemachine.contents.indexes import IndexMaintainer
from themis_server.statemachine.contents.points import PointWriter
from themis_server.statemachine.guards.ownership import OwnedRanges
from themis_server.statemachine.guards.schemas import SchemaRevisions
from themis_server.statemachine.history.writer import HistoryWriter
from themis_server.statemachine.moves import move_manifest, move_rows
from themis_server.statemachine.moves.move_filter import MoveFilter
from themis_server.statemachine.state.index_dependencies import IndexDependencies, decode_vector
from themis_server.statemachine.state.intents import Intent
from themis_server.statemachine.state.machine import MachineState
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.placement import entity_placement, slot_key, slot_of
from themis_server.timeseries.rows import MULTI_SERIES, join_rows

SOURCE_PHASES: Final = (Phase.EXPORTING, Phase.DRAINING, Phase.FROZEN)
_COLLECTION_PREFIX_BYTES: Final = 5
_SLICE_BYTES: Final = 4 << 20
"""A step that reads stored rows ends early at this size."""
_prefix_of: Final = itemgetter(slice(_COLLECTION_PREFIX_BYTES))


class ShardParts(NamedTuple):
    """The parts of a shard's state machine that a move changes."""

    state: MachineState
    entities: EntityWriter
    statistics: StatsMaintainer
    indexes: IndexMaintainer
    points: PointWriter
    schemas: SchemaRevisions
    dependencies: IndexDependencies
    owned: OwnedRanges
    dropped: Collection[int]
    drop: Callable[[int, int, Overlay], object]
    """Drops a collection, given the leader's clock reading."""
    import_records: Callable[[Sequence[tuple[bytes, bytes]], int, int, Overlay], None]
    """Stores another shard's idempotency records under their digests, given its clock and the leader's."""
    history: HistoryWriter


class MoveParticipant:
    """Applies the move commands of one shard."""

    def __init__(self, shard: int, reader: Reader, parts: ShardParts) -> None:
        self._shard = shard
        self._parts = parts
        self.record = move_rows.load_record(reader, shard)
        self._ranges = move_rows.load_ranges(reader, shard)
        self._high_water = reader.get(keys.move_high_water(shard))
        self._filter: MoveFilter | None = None
        self._has_manifest = move_manifest.exists(reader, shard)
        self.is_source = False
        """Whether `observe` must see the effects of every command."""
        self._set(self.record)

    def _set(self, record: MoveRecord) -> None:
        self.record, self.is_source = record, record.phase in SOURCE_PHASES
        self._parts.owned.set_move(record.id, record.phase, self._ranges)

    def _store(self, record: MoveRecord, overlay: Overlay) -> None:
        self._set(record)
        overlay.put(keys.move_record(self._shard), msgspec.msgpack.encode(record))

    def apply(self, command: MoveCommand, proposed: int, overlay: Overlay) -> MoveResult:
        """Apply a command if the move is in the phase for it."""
        before = self.record
        phase = before.phase if command.move == before.id else None
        match command:
            case BeginMove() if command.move > before.id and before.phase == Phase.IDLE:
                self._begin(command, overlay)
            case ImportRows() if phase == Phase.IMPORTING and command.step == before.step:
                self._import(command, proposed, overlay)
                if command.reports_tallies:
                    return self._result(True, move_rows.load_tallies(overlay, self._shard))
            case ChecksumKeys() if phase == Phase.IMPORTING:
                return self._checksum(command, overlay)
            case ExtendManifest() if phase == Phase.EXPORTING and self._has_manifest and command.start == before.cursor:
                move_manifest.add_keys(overlay, self._shard, command.keys)
                self._add_tallies(command.initial, overlay)
                self._store(replace(before, cursor=command.cursor), overlay)
            case ConfirmCopy() if phase == Phase.EXPORTING and not before.is_verified:
                self._add_tallies(command.initial, overlay)
                self._store(replace(before, is_verified=True), overlay)
            case Freeze() if phase == Phase.EXPORTING and before.is_verified and command.attempt > before.attempt:
                self._store(replace(before, phase=Phase.DRAINING, attempt=command.attempt), overlay)
            case Unfreeze() if phase in SOURCE_PHASES and command.attempt >= before.attempt:
                self._store(replace(before, phase=Phase.EXPORTING, attempt=command.attempt), overlay)
            case ReleaseRanges() if phase == Phase.FROZEN:
                self._release(command, proposed, overlay)
            case AdoptRanges() if phase == Phase.IMPORTING:
                self._adopt(command, proposed, overlay)
            case AbortMove():
                self._abort(command, phase, overlay)
            case PurgeRows() if phase == Phase.PURGING:
                self._purge(command, overlay)
        return self._result(self.record is not before)

    def _result(self, is_applied: bool, tallies: dict[int, Tally] | None = None) -> MoveResult:
        dropped = () if tallies is None else tuple(sorted(self._parts.dropped))
        is_indexing = self._parts.indexes.is_building
        return MoveResult(self.record, is_applied, is_indexing, tallies or {}, dropped, high_water=self._high_water)

    def _is_dropped(self, collection: int) -> bool:
        return collection in self._parts.dropped

    def _add_tallies(self, tallies: dict[int, Tally], overlay: Overlay) -> None:
        move_rows.store_tallies(overlay, self._shard, {n: one for n, one in tallies.items() if not self._is_dropped(n)})

    def _begin(self, command: BeginMove, overlay: Overlay) -> None:
        ranges, owned = HashRanges(command.ranges), self._parts.owned
        misplaced = ranges - owned.current.ranges if command.is_source else ranges & owned.current.ranges
        if misplaced or not owned.current.is_assigned:
            return
        self._ranges, self._filter = ranges, None
        overlay.put(keys.move_ranges(self._shard), msgspec.msgpack.encode(ranges.pairs))
        if not command.is_source:
            owned.update(overlay, has_foreign_rows=True)
            if self._parts.state.rules >= rules.SORTED_RUNS:
                self._raise_high_water(b"", overlay)
        elif self._parts.state.rules >= rules.MOVE_MANIFESTS:
            move_manifest.create(overlay, self._shard)
            self._has_manifest = True
        self._store(MoveRecord(command.move, Phase.EXPORTING if command.is_source else Phase.IMPORTING), overlay)

    def _abort(self, command: AbortMove, phase: Phase | None, overlay: Overlay) -> None:
        if phase == Phase.IMPORTING:
            self._clear_bookkeeping(overlay)
            self._store(replace(self.record, phase=Phase.PURGING, cursor=b""), overlay)
        elif phase in SOURCE_PHASES or (command.move > self.record.id and self.record.phase == Phase.IDLE):
            self._clear_bookkeeping(overlay)
            self._delete_manifest(overlay)
            self._store(MoveRecord(command.move), overlay)  # which also voids a delayed `BeginMove`

    def _clear_bookkeeping(self, overlay: Overlay) -> None:
        overlay.delete_range(*keys.move_log_range(self._shard))
        overlay.delete_range(*keys.move_tallies_range(self._shard))
        if self._high_water is not None:
            overlay.delete(keys.move_high_water(self._shard))
            self._high_water = None

    def _delete_manifest(self, overlay: Overlay) -> None:
        if self._has_manifest:
            move_manifest.delete(overlay, self._shard)
            self._has_manifest = False

    def drop(self, collection: int, overlay: Overlay) -> None:
        """Handle the removal of a collection."""
        if self.record.phase != Phase.IDLE:
            overlay.delete(keys.move_tally(self._shard, collection))

    # The source

    def observe(self, effects: Overlay, earlier: Overlay) -> None:
        """Log and tally what a command changed in the range. `effects` is an overlay on `earlier`."""
        changed: list[bytes] = []
        tallies: dict[int, Tally] = {}
        for stored_key, value in list(effects.pending.items()):
            key = keys.without_shard(stored_key)
            if not key.startswith(move_rows.ALL):
                continue
            after = move_rows.part_in(self._ranges, key, value)
            # A row's part can only vanish with the row, because points are not compacted during a move.
            is_data = key.startswith(move_rows.DATA) and (after is not None or value is None)
            before = move_rows.part_in(self._ranges, key, earlier.get(stored_key)) if is_data else None
            if after != before:
                changed.append(key)
                if is_data:
                    move_rows.add(tallies, key, self._record_delta(key, before, after, effects))
        # Writes outside the range change the version vectors too, also after it is frozen.
        if any([not key.startswith(move_rows.DEPENDENCIES) for key in changed]):
            for number, key in enumerate(sorted(changed), self.record.logged):
                effects.put(keys.move_log(self._shard, number), key)
            move_rows.store_tallies(effects, self._shard, tallies)
            self._store(replace(self.record, logged=self.record.logged + len(changed)), effects)

    def _record_delta(self, key: bytes, before: bytes | None, after: bytes | None, overlay: Overlay) -> Tally:
        tallies: dict[int, Tally] = {}
        move_rows.count(tallies, [(key, after)])
        move_rows.count(tallies, [(key, before)], -1)
        (delta,) = tallies.values()
        if self._has_manifest:
            move_manifest.add_delta(overlay, self._shard, key, delta)
        return delta

    def freeze_if_drained(self, intents: Iterable[Intent], overlay: Overlay) -> None:
        """Freeze a draining range once it has no lock."""
        if self.record.phase == Phase.DRAINING and not any(map(self._locks_moving_keys, intents)):
            self._store(replace(self.record, phase=Phase.FROZEN), overlay)

    def _locks_moving_keys(self, intent: Intent) -> bool:
        if intent.is_large:
            return True
        return any(slot is None or slot_key(slot) in self._ranges for slot in map(slot_of, intent.ranges)) or any(
            entity_placement(key) in self._ranges for locked in intent.locks for key in locked
        )

    def _release(self, command: ReleaseRanges, proposed: int, overlay: Overlay) -> None:
        owned, version = self._parts.owned, self._parts.entities.next_version(proposed)
        moved = move_rows.load_tallies(overlay, self._shard)
        owned.update(overlay, command.epoch, owned.current.ranges - self._ranges, moved, has_foreign_rows=True)
        self._hand_over(events.MoveEvent(False, command.target, 0, command.epoch), version, overlay)
        self._store(replace(self.record, phase=Phase.PURGING, cursor=b"", released_version=version), overlay)

    def _hand_over(self, event: events.MoveEvent, version: int, overlay: Overlay) -> None:
        sign = 1 if event.is_incoming else -1
        for collection, tally in move_rows.load_tallies(overlay, self._shard).items():
            self._parts.statistics.add(collection, sign * tally.entities, sign * tally.size_bytes, version, overlay)
        overlay.put(keys.event(self._shard, version), events.encode_move(event))
        self._clear_bookkeeping(overlay)
        self._parts.points.clear_caches()

    # The target

    def _import(self, command: ImportRows, proposed: int, overlay: Overlay) -> None:
        # Later writes here must get greater versions than the imported rows have.
        self._parts.state.last_version = max(self._parts.state.last_version, command.source_version)
        tallies: dict[int, Tally] = {}
        for prefix, rows in move_rows.grouped(command.rows):
            if prefix == move_rows.RECORD:
                records = [(key[1:], value) for key, value in rows if value is not None]
                self._parts.import_records(records, command.source_clock_ms, proposed, overlay)
            elif not prefix.startswith(move_rows.DATA):
                for key, value in rows:
                    if value is not None and not self._is_dropped(collection := move_rows.collection_of(key)):
                        self._import_catalog(key, collection, value, proposed, overlay)
            elif not self._is_dropped(move_rows.collection_of(prefix)):
                move_rows.count(tallies, self._replace_parts(prefix, rows, overlay), -1)
                move_rows.count(tallies, rows)
                if self._high_water is not None and prefix.startswith(move_rows.ENTITY):
                    self._raise_high_water(max([key for key, _ in rows]) + b"\0", overlay)
        self._add_tallies(tallies, overlay)
        self._parts.points.clear_caches()
        record = self.record
        advanced = replace(
            record,
            step=record.step + 1,
            cursor=command.cursor,
            logged=command.logged,
            read_at=command.read_at,
            rows=record.rows + len(command.rows),
            size_bytes=record.size_bytes + move_rows.size_of(command.rows),
        )
        self._store(advanced, overlay)

    def _raise_high_water(self, key: bytes, overlay: Overlay) -> None:
        self._high_water = max(key, self._high_water or b"")
        overlay.put(keys.move_high_water(self._shard), self._high_water)

    def _import_catalog(self, key: bytes, collection: int, value: bytes, proposed: int, overlay: Overlay) -> None:
        parts = self._parts
        if key.startswith(move_rows.DROPPED):
            parts.drop(collection, proposed, overlay)
        elif key.startswith(move_rows.INDEXES):
            layout = layouts.decode(value)
            indexes = tuple([built.index for built in layout.built])
            parts.indexes.set(SetIndexes(collection, layout.revision, layout.namespace, indexes), overlay)
        elif key.startswith(move_rows.SCHEMA):
            parts.schemas.set(SetSchema(collection, int.from_bytes(value)), overlay)
        elif key.startswith(move_rows.DEPENDENCIES):
            parts.dependencies.merge(collection, decode_vector(value), overlay)
        else:
            parts.schemas.set_fence(SetWriteFence(collection, int.from_bytes(value)), overlay)

    def _is_self_contained(self, key: bytes) -> bool:
        """Whether a row can be replaced without regard to its old value: it is an entity without index entries."""
        return key.startswith(move_rows.ENTITY) and not self._parts.indexes.has_indexes(move_rows.collection_of(key))

    def _replace_parts(self, prefix: bytes, rows: list[Row], overlay: Overlay) -> list[Row]:
        """Like `_replace_part`, for rows of one kind and collection."""
        if not prefix.startswith(move_rows.ENTITY):
            return [(key, self._replace_part(key, part, overlay)) for key, part in rows]
        row_keys = [key for key, _ in rows]
        stored_keys = keys.each_with_shard(row_keys, self._shard)
        is_new = self._high_water is not None and min(row_keys) >= self._high_water
        stored = map(overlay.pending.get, stored_keys) if is_new else overlay.get_each(stored_keys)
        collection, has_indexes = move_rows.collection_of(prefix), not self._is_self_contained(prefix)
        replaced, changes = list[Row](), list[EntityChange]()
        for (key, after), stored_key, before in zip(rows, stored_keys, stored, strict=True):
            replaced.append((key, before))
            overlay.pending[stored_key] = after
            if has_indexes and before != after:
                write = Write(WriteOp.PUT, collection, key[move_rows.UUID], b"")
                changes.append(EntityChange(write, stored_key, before, after, 0))
        self._parts.indexes.on_changes(changes, overlay)
        return replaced

    def _replace_part(self, key: bytes, part: bytes | None, overlay: Overlay) -> bytes | None:
        """Replace what an entity or a row of points has in the moving range; return what that was."""
        stored_key = keys.with_shard(key, self._shard)
        before, after = overlay.get(stored_key), part
        if key.startswith(move_rows.ENTITY):
            write = Write(WriteOp.PUT, move_rows.collection_of(key), key[move_rows.UUID], b"")
            if before != after:
                self._parts.indexes.on_changes([EntityChange(write, stored_key, before, after, 0)], overlay)
        elif before is not None and key[move_rows.SERIES] == MULTI_SERIES:
            # Two shards can take the same version for different rows, which then share a key.
            after = join_rows(move_rows.points_within(key, before, ~self._ranges), part or b"") or None
            before = move_rows.part_in(self._ranges, key, before)
        if after is None:
            overlay.delete(stored_key)
        else:
            overlay.put(stored_key, after)
        return before

    def _checksum(self, command: ChecksumKeys, overlay: Overlay) -> MoveResult:
        rows, cursor = move_rows.stored_parts(overlay, self._shard, self._ranges, command.keys, _SLICE_BYTES)
        tallies: dict[int, Tally] = {}
        move_rows.count(tallies, rows)
        if cursor is None:
            return self._result(True, tallies)
        return replace(self._result(True), tallies=tallies, cursor=cursor)

    def _adopt(self, command: AdoptRanges, proposed: int, overlay: Overlay) -> None:
        owned, state = self._parts.owned, self._parts.state
        state.last_version = max(state.last_version, command.source_version)
        moved = move_rows.load_tallies(overlay, self._shard)
        owned.update(overlay, command.epoch, owned.current.ranges | self._ranges, moved, has_foreign_rows=False)
        event = events.MoveEvent(True, command.source, command.source_version, command.epoch)
        self._hand_over(event, self._parts.entities.next_version(proposed), overlay)
        self._parts.history.adopt(command.source, state.last_version, overlay)
        self._store(replace(self.record, phase=Phase.IDLE), overlay)

    # Both

    def admits_run(self, run: MoveRun, layout: bytes | None) -> bool:
        """Whether a sorted run is the next step of the move, given the stored index layout of its collection."""
        record = self.record
        if isinstance(run, PurgeRun):
            is_next = (record.id, record.phase, record.cursor) == (run.move, Phase.PURGING, run.start)
            return is_next and layout == run.layout
        is_next = (record.id, record.phase, record.step, record.logged) == (run.move, Phase.IMPORTING, run.step, 0)
        # A run must replace no row: that would stay in the tally, and keep its index entries.
        return is_next and self._high_water is not None and run.start >= self._high_water

    def account_run(self, run: MoveRun, collection: int, overlay: Overlay) -> None:
        """Advance the move by a run whose rows have been ingested."""
        record, state = replace(self.record, cursor=run.cursor), self._parts.state
        if not isinstance(run, PurgeRun):
            state.last_version = max(state.last_version, run.source_version)
            self._add_tallies({collection: run.tally}, overlay)
            self._raise_high_water(run.cursor, overlay)
            rows, size_bytes = record.rows + run.tally.entities, record.size_bytes + run.tally.size_bytes
            record = replace(record, step=record.step + 1, read_at=run.read_at, rows=rows, size_bytes=size_bytes)
        self._store(record, overlay)

    def _scan(self, cursor: bytes, limit: int, overlay: Overlay) -> tuple[list[Row], bytes | None]:
        # Where a step ends is part of the replicated state, so older rules skip nothing.
        if self._filter is None and self._parts.state.rules >= rules.PLACEMENT:
            self._filter = MoveFilter(self._ranges)
        found = move_rows.scan(overlay, self._shard, move_rows.DATA, cursor, limit, _SLICE_BYTES, self._filter)
        return move_rows.select(self._ranges, found.rows), found.cursor

    def _purge(self, command: PurgeRows, overlay: Overlay) -> None:
        purge = self._purge_listed if self._has_manifest else self._purge_scanned
        cursor = purge(self.record.cursor or b"", command.limit, overlay)
        if cursor is None:
            self._parts.owned.update(overlay, has_foreign_rows=False)
            self._delete_manifest(overlay)
        self._store(replace(self.record, phase=Phase.IDLE if cursor is None else Phase.PURGING, cursor=cursor), overlay)

    def _purge_scanned(self, start: bytes, limit: int, overlay: Overlay) -> bytes | None:
        rows, cursor = self._scan(start, limit, overlay)
        for key, _ in rows:
            self._replace_part(key, None, overlay)
        return cursor

    def _purge_listed(self, start: bytes, limit: int, overlay: Overlay) -> bytes | None:
        listed, room = move_manifest.next_keys(overlay, self._shard, start, limit), _SLICE_BYTES
        for prefix, run in groupby(listed, _prefix_of):
            if self._is_self_contained(prefix):
                overlay.pending.update(dict.fromkeys(keys.each_with_shard(run, self._shard)))
            elif prefix.startswith(move_rows.ENTITY):
                room, cursor = self._purge_indexed(list(run), room, overlay)
                if cursor is not None:
                    return cursor
            else:
                for key in run:
                    if room <= 0:
                        return key
                    room -= len(self._replace_part(key, None, overlay) or b"")
        return listed[-1] + b"\0" if len(listed) == limit else None

    def _purge_indexed(self, listed: list[bytes], room: int, overlay: Overlay) -> tuple[int, bytes | None]:
        """Delete entities of one collection until `room` bytes are read; return the room and the first key left."""
        collection, stored_keys = move_rows.collection_of(listed[0]), keys.each_with_shard(listed, self._shard)
        changes, cursor = list[EntityChange](), None
        for key, stored_key, before in zip(listed, stored_keys, overlay.get_each(stored_keys), strict=True):
            if room <= 0:
                cursor = key
                break
            overlay.pending[stored_key] = None
            if before is not None:
                write = Write(WriteOp.PUT, collection, key[move_rows.UUID], b"")
                changes.append(EntityChange(write, stored_key, before, None, 0))
                room -= len(before)
        self._parts.indexes.on_changes(changes, overlay)
        return room, cursor
