"""A shard's part in two-phase commit, as a participant and as the home shard that records the decision.

    participant    Prepare: validate, lock, store intents            Resolve: apply or discard them, unlock
    home shard     Commit: validate, write, record "committed"       Push: report the record, or record "aborted"

A large transaction prepares in many steps (PreparePiece), also in its home shard, and each shard resolves it in pieces.

The first record of a transaction is final. Records cannot be kept forever, so the home shard has a horizon: a
transaction that started at or before it and has no record can never commit. Only records behind the horizon are
deleted. Nothing here depends on clocks agreeing. The whole protocol: docs/internals/transactions.md.
"""

from __future__ import annotations

from collections.abc import Iterable
from operator import attrgetter
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import (
    APPEND,
    SUCCEEDED,
    Commit,
    ExpireTransactions,
    KeyReused,
    Locked,
    Mutate,
    Outcome,
    Oversized,
    Prepare,
    PreparePiece,
    Push,
    RenewReservation,
    Resolve,
    Result,
    StaleSchema,
    Status,
    StepResult,
    StepStatus,
    WriteOp,
    started_us,
)
from themis_server.statemachine.commands.history import WriteLabel
from themis_server.statemachine.commands.moves import Fenced, Phase
from themis_server.statemachine.commands.read_checks import overlap
from themis_server.statemachine.contents.changes import EntityChange
from themis_server.statemachine.contents.entities import EntityWriter, OversizedError
from themis_server.statemachine.guards.ownership import OwnedRanges, has_placement_rule
from themis_server.statemachine.guards.schemas import SchemaRevisions
from themis_server.statemachine.history.writer import HistoryWriter
from themis_server.statemachine.idempotency import idempotency
from themis_server.statemachine.state import intents
from themis_server.statemachine.state.commit_vectors import CommitVectors
from themis_server.statemachine.state.index_dependencies import IndexDependencies, VersionVector, dependent_collections
from themis_server.statemachine.state.intents import Intent, LargeIntent, LockTable, StoredIntent, TransactionRecord
from themis_server.statemachine.state.machine import MachineState
from themis_server.statemachine.transactions.change_log import Sequencer
from themis_server.statemachine.transactions.intent_rows import IntentRows, as_staged
from themis_server.statemachine.transactions.read_validation import ReadValidator, StaleReadError
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.placement import PlacementKey
from themis_server.storage.writes import placements

_ENTITY_KEY: Final = slice(-20, None)
_version: Final = attrgetter("version")


class Horizon(msgspec.Struct, array_like=True):
    """Transaction start times (see `command.started_us`) that bound the records of a home shard."""

    expired_us: int = 0
    """No transaction that started at or before this can commit any more."""
    next_us: int = 0
    """Becomes `expired_us` at the next `ExpireTransactions`."""
    newest_us: int = 0
    """The latest start of a recorded transaction."""


_decode_horizon = msgspec.msgpack.Decoder(Horizon).decode


def load_horizon(reader: Reader, shard: int) -> Horizon:
    """Return the horizon of a shard."""
    stored = reader.get(keys.transaction_horizon(shard))
    return Horizon() if stored is None else _decode_horizon(stored)


def _joined(earlier: WriteLabel | None, later: WriteLabel | None) -> WriteLabel | None:
    return earlier if later is None else later.after(earlier)


def _label_of(stored: StoredIntent, command: Resolve) -> WriteLabel | None:
    return stored.label if command.keeps_history or stored.label is None else stored.label.without_records()


class Participant:
    """Applies the transaction commands of one shard."""

    def __init__(
        self,
        shard: int,
        reader: Reader,
        state: MachineState,
        entities: EntityWriter,
        owned: OwnedRanges,
        schemas: SchemaRevisions,
        dependencies: IndexDependencies,
        vectors: CommitVectors,
        reads: ReadValidator,
        records: idempotency.RecordWriter,
        history: HistoryWriter,
    ) -> None:
        self._shard = shard
        self._state = state
        self._entities = entities
        self._owned = owned
        self._schemas = schemas
        self._reads = reads
        self._dependencies = dependencies
        self._vectors = vectors
        self._records = records
        self._history = history
        self._horizon = load_horizon(reader, shard)
        self.intents: tuple[Intent, ...] = tuple(
            [stored.summary(version) for version, stored in intents.load_intents(reader, shard)]
        )
        """The unresolved intents, oldest first. Replaced on every change, so that it can be published as it is."""
        self._locks = LockTable()
        for intent in self.intents:
            self._locks.acquire(intent.transaction, intent.locks)

    def lock_conflict(self, command: Mutate | Prepare | Commit, overlay: Overlay) -> Locked | None:
        """Return `Locked` if a command needs a lock that another transaction holds."""
        if not self.intents:
            return None
        is_plain = isinstance(command, Mutate)
        ignored = () if is_plain else {intent.transaction for intent in self.intents if intent.yields_to(command)}
        if self._locks.blocks(locks := intents.locks_of(command), ignored):
            return Locked()
        others = [intent for intent in self.intents if intent.transaction not in ignored]
        holders = {one.transaction for one in others if one.is_large and self._rows(one, overlay).blocks(one, locks)}
        if readers := [intent for intent in others if intent.ranges]:
            writes = command.writes if isinstance(command, Mutate) else command.write_set.writes
            holders |= self._reads.readers_of(writes, readers, overlay)
            for row in command.points if isinstance(command, Mutate) else ():
                holders |= {one.transaction for one in readers if one.is_reservation and row.collection in one.ranges}
        if not isinstance(command, Mutate) and command.write_set.reads is not None:
            ranges = command.write_set.reads.range_locks()
            if isinstance(command, Prepare) and command.is_reservation:  # the reads that follow wait for intents
                holders |= {one.transaction for one in readers if one.is_reservation and overlap(one.ranges, ranges)}
            else:
                holders |= self._reads.writers_in(ranges, others, overlay)
        if isinstance(command, PreparePiece) and command.locked:
            holders |= self._reads.writers_in(dict.fromkeys(command.locked, ()), others, overlay)
        return Locked(frozenset(holders)) if holders else None

    def _rows(self, intent: Intent, overlay: Overlay) -> IntentRows:
        return IntentRows(self._shard, intent.version, overlay)

    def prepare(self, command: Prepare, proposed: int, overlay: Overlay) -> Result:
        """Validate writes, lock their entities and store them as an intent; all of them or none."""
        reads, step = command.write_set.reads, (command.transaction, command.step)
        earlier = next((intent for intent in self.intents if (intent.transaction, intent.step) == step), None)
        if earlier is None and (rejection := self._rejection(command, (), overlay)) is not None:
            return rejection
        try:
            digests = () if reads is None or command.is_reservation else self._reads.digests(reads, overlay)
        except StaleReadError as stale:
            return self._stale(stale)
        if earlier is not None:
            return self._prepared(earlier.version, intents.load_intent(overlay, self._shard, earlier.version), digests)
        last_version = self._state.last_version
        version = self._entities.next_version(proposed)
        evaluated = self._evaluate(command, proposed, last_version, overlay)
        if isinstance(evaluated, StepResult | Oversized):
            return evaluated
        outcomes, changes = evaluated
        stored = StoredIntent(
            command.transaction,
            command.step,
            command.home,
            command.priority,
            command.lease_ms,
            *intents.locks_of(command),
            outcomes,
            tuple([(replace(change.write, document=b""), change.after) for change in changes]),
            {} if reads is None else reads.range_locks(),
            command.is_reservation,
            command.is_announcement and self._state.rules >= rules.ANNOUNCEMENTS,
            label=command.write_set.label if self._state.rules >= rules.HISTORY else None,
        )
        overlay.put(keys.intent(self._shard, version), stored.encode())
        intent = stored.summary(version)
        self.intents = (*self.intents, intent)
        self._locks.acquire(intent.transaction, intent.locks)
        return self._prepared(version, stored, digests)

    def prepare_piece(self, command: PreparePiece, proposed: int, overlay: Overlay) -> Result:
        """Add a step to the intent of a large transaction; all of its writes or none."""
        last_version, writes = self._state.last_version, command.write_set.writes
        if self._state.rules < rules.LARGE_TRANSACTIONS:
            return StepResult(StepStatus.RULES_TOO_OLD, last_version)
        intent = next((one for one in self.intents if one.is_large and one.transaction == command.transaction), None)
        earlier = None if intent is None else intents.load_intent(overlay, self._shard, intent.version)
        if intent is not None and earlier is not None and command.step <= earlier.step:  # a duplicate
            return self._prepared(intent.version, earlier, ())
        if intent is None and (misrouted := self._owned.join_rejection(command.write_set.table_epoch)):
            return misrouted
        if (rejection := self._rejection(command, (), overlay)) is not None:
            return rejection
        large = LargeIntent() if earlier is None or earlier.large is None else earlier.large
        # A fence has not waited for this intent.
        required = self._schemas.required_for(large.collections) if command.seals else 0
        if required > command.write_set.catalog_revision:
            return StaleSchema(required)
        step_version = self._entities.next_version(proposed)
        version = step_version if intent is None else intent.version
        rows = IntentRows(self._shard, version, overlay)
        evaluated = self._evaluate(command, proposed, last_version, overlay, rows)
        if isinstance(evaluated, StepResult | Oversized):
            return evaluated
        outcomes, changes = evaluated
        rows.write(changes)
        written, checked = {change.write.collection for change in changes}, set[int]()
        for write, (status, _) in zip(writes, outcomes, strict=True) if len(changes) < len(writes) else ():
            if status in (Status.CHECKED, Status.NOT_FOUND):
                rows.lock(write.entity_key, exclusive=command.exclusive or write.op != WriteOp.CHECK)
                checked.add(write.collection)
        appends = not large.first_append and any([write.op == APPEND for write in writes])
        large = LargeIntent(
            large.collections.union(written, command.collections),
            large.checked | checked,
            large.dependents | dependent_collections(writes),
            step_version if appends else large.first_append,
            command.seals,
        )
        locked = dict.fromkeys(sorted({*command.locked, *(() if intent is None else intent.ranges)}), ())
        head = command.transaction, command.step, command.home, command.priority, command.lease_ms
        label = _joined(None if earlier is None else earlier.label, command.write_set.label)
        stored = StoredIntent(*head, frozenset(), frozenset(), outcomes, (), dict(locked), large=large, label=label)
        overlay.put(keys.intent(self._shard, version), stored.encode())
        current = stored.summary(version)._replace(renewals=0 if intent is None else intent.renewals)
        self.intents = tuple(sorted([*[one for one in self.intents if one is not intent], current], key=_version))
        return self._prepared(version, stored, ())

    def _prepared(self, version: int, stored: StoredIntent, digests: tuple[int, ...]) -> StepResult:
        return StepResult(
            StepStatus.PREPARED, self._state.last_version, stored.outcomes, ((self._shard, version),), digests=digests
        )

    def _stale(self, error: StaleReadError) -> StepResult:
        return StepResult(StepStatus.STALE_READ, self._state.last_version, value=error.collection.to_bytes(4))

    def resolve(self, command: Resolve, proposed: int, overlay: Overlay) -> Result:
        """Apply the committed intents of a transaction, discard its others, and release its locks."""
        unfinished: list[Intent] = []
        for intent in self.intents:
            if intent.transaction != command.transaction:
                continue
            if intent.is_large:
                # Only a shard that has lost the end of its log lacks the seal of a committed one.
                is_committed = intent.is_sealed and intent.version in command.committed
                if is_committed and self._apply_piece(intent, command, proposed, overlay):
                    unfinished.append(intent._replace(is_applying=True))
                    continue
                self._rows(intent, overlay).delete()
            elif intent.version in command.committed:
                if self._entities.is_entry_full:
                    unfinished.append(intent)
                    continue
                stored = intents.load_intent(overlay, self._shard, intent.version)
                changes = stored.changes
                applied = self._entities.store_prepared(changes, proposed, overlay)
                self._history.record(applied, _label_of(stored, command), intent.version, overlay)
                if command.participants and self._state.rules >= rules.INDEX_DEPENDENCIES:
                    self._dependencies.record([write for write, _ in changes], command.participants, overlay)
                self._record_vector({write.collection for write, _ in changes}, command.participants, overlay)
            overlay.delete(keys.intent(self._shard, intent.version))
            self._locks.release(intent.transaction, intent.locks)
        self._entities.flush(overlay)
        others = [one for one in self.intents if one.transaction != command.transaction]
        self.intents = tuple(sorted([*others, *unfinished], key=_version) if unfinished else others)
        return StepResult(StepStatus.PENDING if unfinished else StepStatus.DONE, self._state.last_version)

    def _apply_piece(self, intent: Intent, command: Resolve, proposed: int, overlay: Overlay) -> bool:
        """Apply the next rows of a large intent, and return whether there may be more."""
        stored = intents.load_intent(overlay, self._shard, intent.version)
        assert stored.large is not None
        piece, applied = self._rows(intent, overlay).piece(stored.large.applied)
        changes = self._entities.store_prepared(piece, proposed, overlay)
        self._history.record(changes, _label_of(stored, command), intent.version, overlay)
        if not stored.large.applied:
            self._record_vector(sorted(stored.large.collections), command.participants, overlay)
            self._dependencies.record_in(stored.large.dependents, command.participants, overlay)
        if applied is not None:
            progressed = replace(stored, outcomes=(), large=replace(stored.large, applied=applied))
            overlay.put(keys.intent(self._shard, intent.version), progressed.encode())
        return applied is not None

    def commit(self, command: Commit, proposed: int, now_ms: int, overlay: Overlay) -> Result:
        """Decide a transaction: apply the home shard's writes and record the commit, or record the abort."""
        transaction = command.transaction
        if not transaction:
            return self._try_commit(command, proposed, now_ms, overlay)
        if (decided := self._decision(transaction, overlay)) is not None:
            return decided
        result = self._try_commit(command, proposed, now_ms, overlay)
        if isinstance(result, StepResult) and result.status == StepStatus.COMMITTED:
            self._record(transaction, TransactionRecord(True, command.intents, result.outcomes), overlay)
            own = [intent for intent in self.intents if intent.transaction == transaction]
            if len(own) == 1 and own[0].is_announcement:
                self.resolve(Resolve(transaction), proposed, overlay)
        elif not isinstance(result, Locked | Fenced):  # the leader proposes a blocked command again
            self._record(transaction, TransactionRecord(False), overlay)
        return result

    def _try_commit(self, command: Commit, proposed: int, now_ms: int, overlay: Overlay) -> Result:
        receipt, state = command.receipt, self._state
        stored = None if receipt is None else self._records.read(receipt.digest, receipt.pool, overlay)
        if receipt is not None and stored is not None and (earlier := idempotency.unexpired(stored, now_ms)):
            # A former owner keeps its copy of a record, whose value may have been swapped since.
            if misrouted := self._owned.rejection(command.write_set.table_epoch, (receipt.anchor,)):
                return misrouted
            if earlier.fingerprint != receipt.fingerprint:
                return KeyReused()
            replayed = tuple([Outcome(*outcome) for outcome in earlier.outcomes])
            self._history.replay(None if earlier.write_id else command.write_set.label, replayed, overlay)
            return StepResult(
                StepStatus.REPLAYED, state.last_version, replayed, value=earlier.value, write_id=earlier.write_id
            )
        if (rejection := self._rejection(command, () if receipt is None else (receipt.anchor,), overlay)) is not None:
            return rejection
        if receipt is not None and (full := self._records.refusal(receipt.pool, now_ms)):
            return full
        if command.write_set.reads is not None:
            try:
                self._reads.validate(command.write_set.reads, overlay)
            except StaleReadError as stale:
                return self._stale(stale)
        evaluated = self._evaluate(command, proposed, state.last_version, overlay)
        if isinstance(evaluated, StepResult | Oversized):
            return evaluated
        outcomes, changes = evaluated
        self._entities.store(changes, overlay)
        self._history.record(self._entities.flush(overlay), command.write_set.label, 0, overlay)
        if command.intents and not changes and state.rules >= rules.COMMIT_VECTORS:
            self._entities.next_version(proposed)  # readers tell by the version whether a state has the record
        elif command.intents or len(changes) > 1:
            versions = (*command.intents, *command.participants)
            self._record_vector({change.write.collection for change in changes}, versions, overlay)
        if state.rules >= rules.INDEX_DEPENDENCIES:  # with this shard's version, because the claims may move
            participants = (*command.participants, (self._shard, state.last_version))
            self._dependencies.record(command.write_set.writes, participants, overlay)
        if receipt is not None:
            reported = tuple([outcomes[entry] if isinstance(entry, int) else entry for entry in receipt.outcomes])
            expires_ms = now_ms + receipt.retention_ms
            record = idempotency.Record(receipt.fingerprint, expires_ms, reported, receipt.anchor, receipt.value)
            self._records.store(receipt.digest, record, stored, receipt.pool, receipt.records_max, now_ms, overlay)
        return StepResult(StepStatus.COMMITTED, state.last_version, outcomes, command.intents)

    def _record_vector(self, collections: Iterable[int], versions: VersionVector, overlay: Overlay) -> None:
        if self._state.rules >= rules.COMMIT_VECTORS:
            self._vectors.record(collections, (*versions, (self._shard, self._state.last_version)), overlay)

    def push(self, command: Push, overlay: Overlay) -> Result:
        """Report the decision on a transaction; if there is none, abort it on request."""
        if (decided := self._decision(command.transaction, overlay)) is not None:
            return decided
        if not command.abort:
            return StepResult(StepStatus.PENDING, self._state.last_version)
        self._record(command.transaction, TransactionRecord(False), overlay)
        return StepResult(StepStatus.ABORTED, self._state.last_version)

    def renew(self, command: RenewReservation) -> Result:
        """Count a renewal of a reservation or a large intent."""
        self.intents = tuple(
            [
                one._replace(renewals=one.renewals + 1) if one.transaction == command.transaction else one
                for one in self.intents
            ]
        )
        return StepResult(StepStatus.DONE, self._state.last_version)

    def expire(self, command: ExpireTransactions, overlay: Overlay) -> Result:
        """Delete records that no intent needs any more, and advance the horizon."""
        horizon = self._horizon
        if until_us := min(command.delete_until_us, horizon.expired_us):
            overlay.delete_range(*keys.transaction_records_range(self._shard, until_us))
        large = [started_us(one.transaction) - 1 for one in self.intents if one.is_large and one.home == self._shard]
        next_us = max(min([horizon.next_us, *large]), horizon.expired_us)  # a large transaction may take any time
        horizon.expired_us, horizon.next_us = next_us, horizon.newest_us
        overlay.put(keys.transaction_horizon(self._shard), intents.encode(horizon))
        return StepResult(StepStatus.DONE, self._state.last_version)

    def _decision(self, transaction: bytes, overlay: Overlay) -> StepResult | None:
        version, record = self._state.last_version, intents.load_record(overlay, self._shard, transaction)
        if record is not None:
            status = StepStatus.COMMITTED if record.committed else StepStatus.ABORTED
            return StepResult(status, version, record.outcomes, record.intents)
        if started_us(transaction) <= self._horizon.expired_us:
            return StepResult(StepStatus.EXPIRED, version, newest_us=self._horizon.newest_us)
        return None

    def _record(self, transaction: bytes, record: TransactionRecord, overlay: Overlay) -> None:
        overlay.put(keys.transaction_record(self._shard, transaction), intents.encode(record))
        self._horizon.newest_us = max(self._horizon.newest_us, started_us(transaction))
        overlay.put(keys.transaction_horizon(self._shard), intents.encode(self._horizon))

    def _rejection(
        self, command: Prepare | Commit, anchors: tuple[PlacementKey, ...], overlay: Overlay
    ) -> Result | None:
        """Return why the writes cannot be evaluated now: a stale token table or catalog, a cutover, or a lock."""
        write_set, owned = command.write_set, self._owned
        writes = write_set.writes
        placed = [*anchors, *placements(writes)]
        always, epoch = has_placement_rule(writes), write_set.table_epoch
        reads_all_keys = False
        if (reads := write_set.reads) is not None:
            if self._state.rules < rules.READ_CHECKS:
                return StepResult(StepStatus.RULES_TOO_OLD, self._state.last_version)
            always, placed, reads_all_keys = True, placed + reads.placements(), bool(reads.ranges_since)
            if reads_all_keys and (misrouted := owned.scan_rejection(reads.ranges_since)):
                return misrouted
        if always and self._state.rules < rules.PLACEMENT:
            return StepResult(StepStatus.RULES_TOO_OLD, self._state.last_version)
        if (always or epoch < owned.trusted_from) and (misrouted := owned.rejection(epoch, placed, always=always)):
            return misrouted
        # A transaction that already has locks here must be able to finish.
        if (
            isinstance(command, Prepare)
            and owned.is_draining(None if reads_all_keys else placed)
            and not self._has_intent(command.transaction)
        ):
            return Fenced(Phase.DRAINING)
        if (required := self._schemas.required_catalog(writes)) > write_set.catalog_revision:
            return StaleSchema(required)
        if self._state.rules >= rules.FENCED_READS:
            for collection, revision in write_set.read_revisions.items():
                if (fence := self._schemas.fences.get(collection, 0)) > revision:
                    return StaleSchema(fence)
        return self.lock_conflict(command, overlay)

    def _has_intent(self, transaction: bytes) -> bool:
        return any(intent.transaction == transaction for intent in self.intents)

    def _evaluate(
        self,
        command: Prepare | Commit,
        proposed: int,
        last_version: int,
        overlay: Overlay,
        staged: IntentRows | None = None,
    ) -> tuple[tuple[Outcome, ...], list[EntityChange]] | StepResult | Oversized:
        """Evaluate all writes without storing any. If one fails, the shard's version goes back to `last_version`."""
        outcomes: list[Outcome] = []
        changes: list[EntityChange] = []
        failures: dict[int, Outcome] = {}
        write_set, sequencer = command.write_set, None
        bytes_left = write_set.patched_bytes_max
        rows = self._entities.rows_of(write_set.writes)
        found: Iterable[bytes | None] = overlay.get_each(rows)
        if staged is not None and any(staged.get_each(entity_keys := [row[_ENTITY_KEY] for row in rows])):
            found = as_staged(staged.get_each(entity_keys), found)
        try:
            found = self._entities.read_within_bound(found) if len(rows) > 1 else found
        except OversizedError:
            self._state.last_version = last_version
            # Its halves would each pass the limit on patches, and hold their results as intents.
            if staged is None and self._entities.patches_exceed(write_set.writes, bytes_left, overlay):
                return StepResult(StepStatus.TOO_LARGE, last_version)
            return Oversized()
        for position, stored in enumerate(found):
            write, key = write_set.writes[position], rows[position]
            if write.op == APPEND:
                first_version = max(proposed, last_version + 1)
                sequencer = sequencer or Sequencer(command.transaction, first_version, self.intents, changes)
                write = sequencer.complete(write)
                (key,) = self._entities.rows_of([write])
                stored = overlay.get(key)
            outcome, change = self._entities.evaluate(write, key, stored, proposed, write_set.document_bytes_max)
            outcomes.append(outcome)
            if change is not None:
                changes.append(change)
                if write.op == WriteOp.PATCH and (bytes_left := bytes_left - len(change.after or b"")) < 0:
                    self._state.last_version = last_version
                    return StepResult(StepStatus.TOO_LARGE, last_version)
            elif outcome.status not in SUCCEEDED and (write.op, outcome.status) != (WriteOp.DELETE, Status.NOT_FOUND):
                failures[position] = outcome
        if not failures:
            return tuple(outcomes), changes
        self._state.last_version = last_version
        aborted = Outcome(Status.ABORTED, 0)
        reported = tuple([failures.get(position, aborted) for position in range(len(outcomes))])
        return StepResult(StepStatus.FAILED, last_version, reported)
