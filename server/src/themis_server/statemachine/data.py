"""The state machine of a data shard: entities, collection statistics, events, idempotency records, transactions."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import NamedTuple

from msgspec.structs import replace

from themis_server.statemachine import rules, version
from themis_server.statemachine.commands.command import (
    CHANGED,
    SUCCEEDED,
    ActivateRules,
    AdvanceVersion,
    BackfillIndex,
    BatchPart,
    Command,
    Commit,
    CompactPoints,
    CompareAndSwap,
    DropCollection,
    ExpirePoints,
    ExpireTransactions,
    KeyReused,
    Mutate,
    MutateResult,
    Outcome,
    Oversized,
    PointRow,
    Postponed,
    Prepare,
    PreparePiece,
    Push,
    RegisterCollections,
    RenewReservation,
    Resolve,
    Result,
    SetIndexes,
    SetInitialSize,
    SetOwnership,
    SetSchema,
    SetWriteFence,
    StaleSchema,
    Status,
    StepResult,
    StepStatus,
    StorePoint,
    TransactionCommand,
    TransactionResult,
    TrimEvents,
    TrimPoints,
    UnreadableEntry,
    Write,
    WriteOp,
    WrongShard,
    decode_entry,
    encode_descriptor,
    to_outcome,
)
from themis_server.statemachine.commands.history import (
    CloseExtents,
    CloseSegment,
    DropHistory,
    EraseHistory,
    TrimExtents,
    TrimHistory,
    WriteLabel,
)
from themis_server.statemachine.commands.ingestion import IngestCommand, IngestRun
from themis_server.statemachine.commands.moves import Fenced, MoveCommand, MoveResult, Phase
from themis_server.statemachine.contents import legacy_rules
from themis_server.statemachine.contents.changes import ChangeListener
from themis_server.statemachine.contents.collection_stats import StatsMaintainer
from themis_server.statemachine.contents.entities import EntityWriter, OversizedError
from themis_server.statemachine.contents.events import EventWriter
from themis_server.statemachine.contents.indexes import BackfillProgress, IndexMaintainer
from themis_server.statemachine.contents.points import PointWriter
from themis_server.statemachine.guards.ownership import OwnedRanges, has_placement_rule
from themis_server.statemachine.guards.schemas import SchemaRevisions
from themis_server.statemachine.history import restore_points
from themis_server.statemachine.history.history_format import single_id
from themis_server.statemachine.history.unrecorded import WriteCommand
from themis_server.statemachine.history.writer import HistoryWriter
from themis_server.statemachine.idempotency import idempotency
from themis_server.statemachine.idempotency.idempotency import Record
from themis_server.statemachine.ingestion import IngestParticipant
from themis_server.statemachine.moves.participant import MoveParticipant, ShardParts
from themis_server.statemachine.state.commit_vectors import CommitVectors
from themis_server.statemachine.state.index_dependencies import IndexDependencies, VersionVector
from themis_server.statemachine.state.intents import Intent
from themis_server.statemachine.state.machine import load_state, save_state
from themis_server.statemachine.transactions.participant import Participant
from themis_server.statemachine.transactions.read_validation import ReadValidator
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.ownership import ShardOwnership
from themis_server.storage.placement import PlacementKey, placement_key
from themis_server.storage.writes import REPLACED_BYTES_MAX, placements
from themis_server.timeseries.rows import series_of


class _Executed(NamedTuple):
    """The outcomes of a command that was not rejected."""

    outcomes: tuple[Outcome, ...]
    write_id: bytes = b""
    """Of a single write that has changed its document."""


class DataMachine:
    """Applies the committed entries of one shard.

    Args:
        shard: The shard number.
        reader: The stored state.
        run_backfill: Must run each index backfill step exactly once. Lets the caller time it, as this package has
            no clock.
        on_write: Called for each `Mutate` and `Commit` of a client.
    """

    def __init__(
        self,
        shard: int,
        reader: Reader,
        run_backfill: Callable[[BackfillIndex, Callable[[], BackfillProgress]], object] = lambda _command, step: step(),
        on_write: Callable[[], None] = lambda: None,
    ) -> None:
        self.shard = shard
        self._run_backfill = run_backfill
        self._on_write = on_write
        self.state = load_state(reader, shard)
        self._unix_ms = 0
        """The leader's clock in the entry that is being applied."""
        start, end = keys.dropped_range(shard)
        self._dropped = {int.from_bytes(key[-4:]) for key, _ in reader.scan(start, end)}
        self._owned = OwnedRanges(reader, shard)
        self._records = idempotency.RecordWriter(shard, reader, self.state)
        self._statistics = StatsMaintainer(shard)
        self._indexes = IndexMaintainer(shard, reader, legacy_geo=self.state.rules < rules.GEO_SHAPES)
        self._points = PointWriter(shard)
        self._schemas = SchemaRevisions(shard, reader)
        self._dependencies = IndexDependencies(shard, reader, self._dropped)
        self.commit_vectors = CommitVectors(shard, reader, self.state.last_version, self._statistics.last_writes)
        self._history = HistoryWriter(shard, reader, self.state)
        self._entities = EntityWriter(shard, self.state, self._dropped)
        self._entities.listeners = self._create_listeners()
        self._deferred: list[WriteLabel | None] = []
        """The label of each change whose derived rows wait for the single writes that may follow in the entry."""
        self._transactions = Participant(
            shard,
            reader,
            self.state,
            self._entities,
            self._owned,
            self._schemas,
            self._dependencies,
            self.commit_vectors,
            ReadValidator(shard, self._indexes.extractor, lambda: self._owned.current, self._dropped),
            self._records,
            self._history,
        )
        parts = ShardParts(
            self.state,
            self._entities,
            self._statistics,
            self._indexes,
            self._points,
            self._schemas,
            self._dependencies,
            self._owned,
            self._dropped,
            self._drop,
            self._import_records,
            self._history,
        )
        self._moves = MoveParticipant(shard, reader, parts)
        self._ingestion = IngestParticipant(shard, reader, parts, self._moves, lambda: self.intents)

    @property
    def index_dependencies(self) -> Mapping[int, VersionVector]:
        """The version vectors of claims and copies, by their collection id."""
        return self._dependencies.by_collection

    @property
    def intents(self) -> tuple[Intent, ...]:
        """The unresolved write intents of transactions, oldest first."""
        return self._transactions.intents

    @property
    def ownership(self) -> ShardOwnership:
        """The hash ranges that the shard owns."""
        return self._owned.current

    @property
    def move_phase(self) -> Phase:
        """The phase of the shard's latest move."""
        return self._moves.record.phase

    def _create_listeners(self) -> tuple[ChangeListener, ...]:
        """Return the change listeners of the active rules version, in call order."""
        if not self.state.rules:
            return legacy_rules.LegacyCounter(self.shard), legacy_rules.LegacyEventWriter(self.shard)
        active = self.state.rules
        events = EventWriter(
            self.shard, names_deletes=active >= rules.NAMED_DELETES, batches=active >= rules.SHARED_ROWS
        )
        return self._statistics, events, self._indexes, self._points

    def apply(self, index: int, term: int, payload: bytes, overlay: Overlay) -> list[Result]:
        """Apply one committed entry and return the result of each of its commands, in order; raises `RunNeeded`."""
        results: list[Result] = []
        if payload:
            entry = decode_entry(payload)
            now_ms = self._unix_ms = self._history.unix_ms = version.to_unix_ms(entry.proposed)
            if max(proposed := entry.proposed, self.state.last_version) > version.CLOCK_MAX and self.state.rules:
                proposed = self._sanitize_clock(proposed, overlay)
            commands, ticket, ingested = entry.commands, self._ingestion.ticket, None
            if ticket is not None and IngestRun(ticket.number) in commands:
                # First, because the entry must be untouched if it has to wait for the run.
                at = commands.index(IngestRun(ticket.number))
                ingested = self._ingestion.ingest(ticket, proposed, overlay)
            if self.state.rules >= rules.ELAPSED_TIME:
                now_ms = self.state.clock_ms = self.state.clock_ms + entry.elapsed_ms
            entities = self._entities
            entities.replaced_bytes = 0
            for command in commands:
                if entities.replaced_bytes >= REPLACED_BYTES_MAX and self._is_postponed(command):
                    results.append(Postponed())
                elif self._moves.is_source:
                    results.append(self._apply_as_source(command, proposed, now_ms, overlay))
                elif isinstance(command, Mutate):
                    results.append(self._mutate(command, proposed, now_ms, overlay))
                else:
                    if self._deferred:
                        self._flush(overlay)
                    results.append(self._apply_command(command, proposed, now_ms, overlay))
            if self._deferred:
                self._flush(overlay)
            self._records.flush(now_ms, overlay)
            overlay.replaced_bytes += entities.replaced_bytes
            if ingested is not None:
                results[at] = ingested
        self.state.applied_index, self.state.applied_term = index, term
        save_state(overlay, self.shard, self.state)
        return results

    def _flush(self, overlay: Overlay) -> None:
        """Store what derives from the deferred changes. Any other command may read that, or must come after it."""
        if self._deferred:
            labels, self._deferred = self._deferred, []
            self._history.record_singles(self._entities.flush(overlay), labels, overlay)

    def _is_postponed(self, command: Command) -> bool:
        return self._entities.is_entry_full and isinstance(command, WriteCommand)

    def _apply_as_source(self, command: Command, proposed: int, now_ms: int, overlay: Overlay) -> Result:
        """Apply a command while a range is moving away, and let the move see its effects."""
        # The target has received the last changes, and these concern all of a shard's keys.
        if self.move_phase == Phase.FROZEN and isinstance(command, DropCollection | SetSchema | SetWriteFence):
            return Fenced(Phase.FROZEN)
        effects = Overlay(overlay)
        result = self._apply_command(command, proposed, now_ms, effects)
        self._flush(effects)
        if self._moves.is_source:
            self._moves.observe(effects, overlay)
            self._moves.freeze_if_drained(self.intents, effects)
        overlay.take(effects)
        return result

    def _apply_command(self, command: Command, proposed: int, now_ms: int, overlay: Overlay) -> Result:
        if isinstance(command, Mutate):
            return self._mutate(command, proposed, now_ms, overlay)
        if isinstance(command, TransactionCommand):
            return self._transact(command, proposed, now_ms, overlay)
        if isinstance(command, MoveCommand):
            if self.state.rules < rules.MOVES:
                return MoveResult(self._moves.record)
            return self._moves.apply(command, proposed, overlay)
        if isinstance(command, IngestCommand):
            return self._ingestion.apply(command, proposed, overlay)
        match command:
            case DropCollection():
                return self._drop(command.collection, proposed, overlay)
            case SetOwnership():
                return TransactionResult(self._owned.change(command.ownership, overlay), 0)
            case _:
                self._maintain(command, overlay)
                return MutateResult(())

    def _maintain(self, command: Command, overlay: Overlay) -> None:
        """Apply a command of a leader's background jobs."""
        move = self._moves.record
        match command:
            case RegisterCollections():
                self._register_collections(command, overlay)
            case SetInitialSize():
                self._statistics.add_initial_size(command.collection, command.size_bytes, overlay)
            case SetIndexes():
                if command.collection not in self._dropped:
                    self._indexes.set(command, overlay)
            case SetSchema():
                if command.collection not in self._dropped:
                    self._schemas.set(command, overlay)
            case BackfillIndex():
                self._run_backfill(command, partial(self._indexes.backfill, command, overlay))
            case CompactPoints():
                if move.phase == Phase.IDLE and move.id == command.last_move:
                    self._points.compact(command, overlay)
            case ExpirePoints():
                if move.phase == Phase.IDLE:
                    self._points.expire(command, overlay)
            case TrimEvents():
                self._trim(command.version, overlay)
            case StorePoint():
                restore_points.store(self.shard, command, overlay)
            case TrimPoints():
                restore_points.trim(self.shard, command, overlay)
            case ActivateRules():
                self._activate_rules(command.rules, overlay)
            case _:
                raise UnreadableEntry(
                    f"shard {self.shard} received a {type(command).__name__} command, which is not for data shards"
                )

    def _activate_rules(self, rules_version: int, overlay: Overlay) -> None:
        if rules_version > rules.NEWEST:
            raise UnreadableEntry(
                f"shard {self.shard} requires rules version {rules_version}; this release supports up to {rules.NEWEST}"
            )
        if self.state.rules < rules.GEO_SHAPES <= rules_version:
            self._indexes.rebuild_geo(overlay)
        if self.state.rules < rules.ELAPSED_TIME <= rules_version:
            self.state.clock_ms = self._unix_ms  # so that the stored records keep their expiry
        if self.state.rules < rules.HISTORY <= rules_version:
            self._history.activate(overlay)
        if self.state.rules < rules.HISTORY_EXTENTS <= rules_version:
            self._history.activate_extents(overlay)
        if rules_version > self.state.rules:
            self.state.rules = rules_version
            self._entities.listeners = self._create_listeners()

    def _mutate(self, command: Mutate, proposed: int, now_ms: int, overlay: Overlay) -> Result:
        if not command.is_background:
            self._on_write()
        if self.state.rules < rules.NEWEST and self.state.rules < _required_rules(command):
            return MutateResult((Outcome(Status.RULES_TOO_OLD, 0),) * (len(command.writes) + bool(command.points)))
        if command.swap is not None:
            return self._swap(command, command.swap, now_ms, overlay)
        if command.part is not None and self.state.rules >= rules.BATCH_RECORDS:
            of_part = self._mutate_part(command, command.part, proposed, now_ms, overlay)
            if of_part is not None:
                return of_part
        if command.digest:
            stored = self._records.read(command.digest, command.pool, overlay)
            if stored is not None and (record := idempotency.unexpired(stored, now_ms)) is not None:
                if record.fingerprint != command.fingerprint:
                    return KeyReused()
                replayed = tuple(map(to_outcome, record.outcomes))
                self._flush(overlay)
                self._history.replay(None if record.write_id else command.label, replayed, overlay)
                return MutateResult(replayed, True, self.state.last_version, write_id=record.write_id)
            if full := self._records.refusal(command.pool, now_ms):
                return self._misrouted(command) or full
        result = self._execute(command, proposed, overlay)
        if not isinstance(result, _Executed):
            return result
        if command.digest:
            record = self._record_of(command, result.outcomes, result.write_id)
            self._records.store_plain(command, command.digest, record, stored, now_ms, overlay)
        return MutateResult(result.outcomes, False, self.state.last_version, b"", result.write_id)

    def _mutate_part(
        self, command: Mutate, part: BatchPart, proposed: int, now_ms: int, overlay: Overlay
    ) -> Result | None:
        """Replay the items of a batch that have an outcome, from whichever shard, and execute the others.

        Returns None if the key has a record that is not a batch's.
        """
        self._flush(overlay)
        stored = self._records.read(part.digest, command.pool, overlay)
        earlier = None if stored is None else idempotency.unexpired(stored, now_ms)
        if earlier is not None and not earlier.batch:
            return None
        if earlier is not None and earlier.batch != part.fingerprint:
            return KeyReused()
        if earlier is None and (full := self._records.refusal(command.pool, now_ms)):
            return self._misrouted(command) or full
        known = {} if earlier is None else dict(zip(earlier.positions, map(to_outcome, earlier.outcomes), strict=True))
        new = {at: write for at, write in zip(part.positions, command.writes, strict=True) if at not in known}
        if len(new) < len(part.positions):
            self._history.replay(command.label, known.values(), overlay)
        if new:
            rest = replace(command, writes=tuple(new.values()))
            result = self._execute(rest, proposed, overlay)
            if not isinstance(result, _Executed):
                return result
            known.update(zip(new, result.outcomes, strict=True))
            record = replace(self._record_of(rest, result.outcomes), batch=part.fingerprint, positions=tuple(new))
            record = record if earlier is None else idempotency.merged(earlier, record)
            self._records.store_plain(command, part.digest, record, stored, now_ms, overlay)
        return MutateResult(tuple([known[at] for at in part.positions]), not new, self.state.last_version)

    def _execute(self, command: Mutate, proposed: int, overlay: Overlay) -> _Executed | Result:
        """Apply the writes of a command, or return why it is rejected."""
        is_deferred = command.is_single and self.state.rules >= rules.SHARED_ROWS
        if self._deferred and not is_deferred:
            self._flush(overlay)
        if misrouted := self._misrouted(command):
            return misrouted
        if self._schemas.fences:
            points = command.points if self.state.rules >= rules.FENCED_POINTS else ()
            if (fence := self._schemas.required_fence(command.writes, points)) > command.catalog_revision:
                return StaleSchema(fence)
        if (locked := self._transactions.lock_conflict(command, overlay)) is not None:
            return locked
        if command.points and self._points.has_missing_series(command.points, command.writes, overlay):
            return MutateResult((Outcome(Status.SERIES_MISSING, 0),) * (len(command.writes) + 1))
        is_validated = command.schema or self._schemas.revisions or command.merged_with >= 0
        if is_validated and self._schemas.needs_revalidation(command, overlay):
            return StaleSchema(self._schemas.revisions.get(command.writes[0].collection, 0))
        if is_deferred:
            return self._apply_single(command, proposed, overlay)
        apply_writes = self._apply_atomically if command.atomic else self._apply_each
        try:
            return _Executed(apply_writes(command, proposed, overlay))
        except OversizedError:
            return Oversized()

    def _misrouted(self, command: Mutate) -> WrongShard | Fenced | None:
        always = has_placement_rule(command.writes + command.points)
        if always or command.table_epoch < self._owned.trusted_from:
            return self._owned.rejection(command.table_epoch, _placements(command), always=always)
        return None

    def _transact(self, command: TransactionCommand, proposed: int, now_ms: int, overlay: Overlay) -> Result:
        if self.state.rules < rules.TRANSACTIONS:
            return StepResult(StepStatus.RULES_TOO_OLD, self.state.last_version)
        match command:
            case PreparePiece():
                return self._transactions.prepare_piece(command, proposed, overlay)
            case Prepare():
                return self._transactions.prepare(command, proposed, overlay)
            case Commit():
                if not command.is_background:
                    self._on_write()
                return self._transactions.commit(command, proposed, now_ms, overlay)
            case Resolve():
                return self._transactions.resolve(command, proposed, overlay)
            case Push():
                return self._transactions.push(command, overlay)
            case RenewReservation():
                return self._transactions.renew(command)
            case ExpireTransactions():
                return self._transactions.expire(command, overlay)
            case AdvanceVersion():
                if self.state.rules < rules.PLACEMENT:
                    return StepResult(StepStatus.RULES_TOO_OLD, self.state.last_version)
                self.state.last_version = max(self.state.last_version, command.version)
                return StepResult(StepStatus.DONE, self.state.last_version)
            case CloseSegment() | TrimHistory() | EraseHistory() | DropHistory() | CloseExtents() | TrimExtents():
                return StepResult(StepStatus.DONE, self.state.last_version, value=self._history.apply(command, overlay))
            case SetWriteFence():
                if command.collection not in self._dropped:
                    self._schemas.set_fence(command, overlay)
                return StepResult(StepStatus.DONE, self.state.last_version)

    def _swap(self, command: Mutate, swap: CompareAndSwap, now_ms: int, overlay: Overlay) -> Result:
        if misrouted := self._misrouted(command):
            return misrouted
        stored = self._records.read(command.digest, command.pool, overlay)
        record = None if stored is None else idempotency.unexpired(stored, now_ms)
        if record is not None and record.fingerprint != command.fingerprint:
            return KeyReused()
        value = b"" if record is None else record.value
        if idempotency.checksum(value) != swap.expected:
            return MutateResult((Outcome(Status.PRECONDITION_FAILED, 0),), value=value)
        if record is None and (full := self._records.refusal(command.pool, now_ms)):
            return full
        outcomes = (Outcome(Status.CHECKED, 0),)
        record = self._record_of(command, outcomes)
        self._records.store(command.digest, record, stored, command.pool, command.records_max, now_ms, overlay)
        return MutateResult(outcomes)

    def _record_of(self, command: Mutate, outcomes: tuple[Outcome, ...], write_id: bytes = b"") -> Record:
        expires_ms = command.expires_ms
        if self.state.rules >= rules.ELAPSED_TIME:
            expires_ms = self.state.clock_ms + (command.retention_ms or max(expires_ms - self._unix_ms, 0))
        placed, value = b"".join(placements(command.writes)), command.swap.value if command.swap else b""
        return Record(command.fingerprint, expires_ms, outcomes, placed, value, write_id=write_id)

    def _import_records(
        self, records: Sequence[tuple[bytes, bytes]], source_clock_ms: int, proposed: int, overlay: Overlay
    ) -> None:
        now_ms, ahead_ms = version.to_unix_ms(proposed), 0
        if self.state.rules >= rules.ELAPSED_TIME:  # a record keeps the time that it has left
            now_ms, ahead_ms = self.state.clock_ms, self.state.clock_ms - (source_clock_ms or now_ms)
        self._records.import_moved(records, now_ms, ahead_ms, overlay)

    def _apply_single(self, command: Mutate, proposed: int, overlay: Overlay) -> _Executed:
        """Store the document of a single write, and defer the rest, so that the writes of an entry share rows."""
        label = command.label
        if label is not None and not label.recorded:  # it needs a part, which says that it cannot be undone
            self._flush(overlay)
            return _Executed(self._apply_each(command, proposed, overlay))
        outcomes = tuple(self._entities.write(command, proposed, overlay))
        status, version = outcomes[0]
        if status not in CHANGED:
            return _Executed(outcomes)
        self._deferred.append(label)
        return _Executed(outcomes, b"" if label is None else single_id(self.shard, version))

    def _apply_each(self, command: Mutate, proposed: int, overlay: Overlay) -> tuple[Outcome, ...]:
        outcomes = tuple(self._entities.write(command, proposed, overlay))
        self._history.record(self._entities.flush(overlay), command.label, 0, overlay)
        return (*outcomes, self._append(command.points, proposed, overlay)) if command.points else outcomes

    def _append(self, rows: tuple[PointRow, ...], proposed: int, overlay: Overlay) -> Outcome:
        if any([row.collection in self._dropped for row in rows]):
            return Outcome(Status.COLLECTION_DROPPED, 0)
        for row in rows:
            self._points.append(row, self._entities.next_version(proposed), overlay)
        return Outcome(Status.APPENDED, self.state.last_version)

    def _apply_atomically(self, command: Mutate, proposed: int, overlay: Overlay) -> tuple[Outcome, ...]:
        last_version = self.state.last_version
        attempt = Overlay(overlay)
        outcomes = self._entities.write(command, proposed, attempt)
        if outcomes and outcomes[-1].status not in SUCCEEDED:
            self.state.last_version = last_version
            self._entities.discard()
            at, failure = len(outcomes) - 1, outcomes[-1]
            if failure.version > last_version:  # that version came from a rolled-back write
                failure = failure._replace(version=self._version(command.writes[at], overlay))
            failed = [Outcome(Status.ABORTED, 0)] * len(command.writes)
            failed[at] = failure
            return tuple(failed)
        self._history.record(self._entities.flush(attempt), command.label, 0, attempt)
        overlay.take(attempt)
        return tuple(outcomes)

    def _version(self, write: Write, overlay: Overlay) -> int:
        stored = overlay.get(keys.entity_prefix(self.shard, write.collection) + write.uuid)
        return 0 if stored is None else values.version_of(stored)

    def _sanitize_clock(self, proposed: int, overlay: Overlay) -> int:
        """Return the clock reading to derive versions from, or 0 if it would exhaust the version space.

        If that already happened under rules version 0, versions restart at the first plausible reading. Events are
        ordered by version, so all earlier events are deleted and change feed listeners must start over.
        """
        if proposed > version.CLOCK_MAX:
            return 0
        state = self.state
        if proposed and state.last_version > version.CLOCK_MAX:
            overlay.delete_range(keys.event(self.shard, 0), keys.event(self.shard, state.last_version + 1))
            overlay.put(keys.horizon(self.shard), proposed.to_bytes(8))
            state.last_version = proposed - 1
        return proposed

    def _drop(self, collection: int, proposed: int, overlay: Overlay) -> Result:
        version = 0
        if self.state.rules:
            if collection in self._dropped:
                return MutateResult(())
            version = self._entities.next_version(proposed)
            overlay.delete(keys.collection(self.shard, collection))
        overlay.delete_range(*keys.entity_range(self.shard, collection))
        overlay.put(keys.dropped(self.shard, collection), b"")
        for listener in self._entities.listeners:
            listener.drop(collection, version, overlay)
        self._schemas.drop(collection, overlay)
        self._dependencies.drop(collection, overlay)
        self.commit_vectors.drop(collection, overlay)
        self._history.drop(collection, overlay)
        self._moves.drop(collection, overlay)
        self._dropped.add(collection)
        return MutateResult((), version=version)

    def _trim(self, version: int, overlay: Overlay) -> None:
        version = min(version, self.state.last_version + 1)
        if version > int.from_bytes(overlay.get(keys.horizon(self.shard)) or b""):
            overlay.delete_range(keys.event(self.shard, 0), keys.event(self.shard, version))
            overlay.put(keys.horizon(self.shard), version.to_bytes(8))

    def _register_collections(self, command: RegisterCollections, overlay: Overlay) -> None:
        for descriptor in command.descriptors:
            if descriptor.collection not in self._dropped:
                overlay.put(keys.collection(self.shard, descriptor.collection), encode_descriptor(descriptor))


def _required_rules(command: Mutate) -> int:
    """Return the lowest rules version that fully applies a command; older versions would ignore part of it."""
    if has_placement_rule(command.writes + command.points):
        return rules.PLACEMENT
    if command.swap is not None:
        return rules.RECORDS
    if command.points:
        return rules.POINTS
    return int(command.atomic or any([write.name or write.op == WriteOp.CHECK for write in command.writes]))


def _placements(command: Mutate) -> list[PlacementKey]:
    series = [placement_key(row.collection, uuid) for row in command.points for uuid in series_of(row.row)]
    return placements(command.writes) + series
