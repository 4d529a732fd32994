"""The state machine of a data shard: entities, their counts, change events and remembered requests."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from themis_server.statemachine import first_rules, idempotency, patch, rules, version
from themis_server.statemachine.changes import Change, Consumer
from themis_server.statemachine.command import (
    SUCCEEDED,
    Arrange,
    BeginRules,
    DropCollection,
    Fill,
    ForgetPoints,
    KeyReused,
    Measured,
    Moved,
    Mutate,
    Mutated,
    Outcome,
    Own,
    Pack,
    PointRow,
    Result,
    SetIndexes,
    SetSchema,
    Status,
    Swap,
    Transacted,
    Trim,
    Unchecked,
    UnreadableEntry,
    Write,
    WriteOp,
    decode_entry,
    encode_arrangement,
)
from themis_server.statemachine.events import Events
from themis_server.statemachine.indexes import Filled, Indexes
from themis_server.statemachine.machine import load_state, save_state
from themis_server.statemachine.ownership import Owned
from themis_server.statemachine.points import Points
from themis_server.statemachine.schemas import Schemas
from themis_server.statemachine.tallies import Tallies
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay, Reader
from themis_server.timeseries.rows import series_of

_PUT, _PATCH, _DELETE, _CHECK = map(int, WriteOp)


class DataMachine:
    """Applies the committed entries of one shard.

    Args:
        shard: Its number.
        reader: The state.
        stepping: Is given each step of a build and does it, once: so it can be timed by somebody who has a clock.
    """

    def __init__(
        self,
        shard: int,
        reader: Reader,
        stepping: Callable[[Fill, Callable[[], Filled]], object] = lambda _command, step: step(),
    ) -> None:
        self.shard = shard
        self._stepping = stepping
        self.state = load_state(reader, shard)
        start, end = keys.dropped_range(shard)
        self._dropped = {int.from_bytes(key[-4:]) for key, _ in reader.scan(start, end)}
        self._owned = Owned(reader, shard)
        self._prefixes: dict[int, bytes] = {}
        self._expiries = idempotency.Expiries(shard)
        self._tallies = Tallies(shard)
        self._indexes = Indexes(shard, reader, legacy_geo=self.state.rules < rules.GEO_SHAPES)
        self._points = Points(shard)
        self._schemas = Schemas(shard, reader)
        self._consumers = self._who_is_told()

    def _who_is_told(self) -> tuple[Consumer, ...]:
        """Return who is told of each change, in this order."""
        if not self.state.rules:
            return first_rules.Counts(self.shard), first_rules.Events(self.shard)
        return self._tallies, Events(self.shard), self._indexes, self._points

    def apply(self, index: int, term: int, payload: bytes, overlay: Overlay) -> list[Result]:
        """Apply one committed entry and answer each of its commands, in order."""
        results: list[Result] = []
        if payload:
            entry = decode_entry(payload)
            now_ms = version.to_unix_ms(entry.proposed)
            proposed = self._believed(entry.proposed, overlay) if self.state.rules else entry.proposed
            for command in entry.commands:
                if isinstance(command, Mutate):
                    results.append(self._mutate(command, proposed, now_ms, overlay))
                elif isinstance(command, DropCollection):
                    results.append(self._drop(command.collection, proposed, overlay))
                elif isinstance(command, Arrange):
                    results.append(self._arrange(command, overlay))
                elif isinstance(command, Own):
                    results.append(Transacted(self._owned.change(command.ownership, overlay), 0))
                elif isinstance(command, Measured):
                    self._tallies.measured(command.collection, command.size_bytes, overlay)
                    results.append(Mutated(()))
                elif isinstance(command, SetIndexes):
                    if command.collection not in self._dropped:
                        self._indexes.set(command, overlay)
                    results.append(Mutated(()))
                elif isinstance(command, SetSchema):
                    if command.collection not in self._dropped:
                        self._schemas.set(command, overlay)
                    results.append(Mutated(()))
                elif isinstance(command, Fill):
                    self._stepping(command, partial(self._indexes.fill, command, overlay))
                    results.append(Mutated(()))
                elif isinstance(command, Pack):
                    self._points.pack(command, overlay)
                    results.append(Mutated(()))
                elif isinstance(command, ForgetPoints):
                    self._points.forget(command, overlay)
                    results.append(Mutated(()))
                elif isinstance(command, Trim):
                    results.append(self._trim(command.version, overlay))
                elif isinstance(command, BeginRules):
                    results.append(self._begin_rules(command.rules, overlay))
                else:
                    raise UnreadableEntry(
                        f"shard {self.shard} was given a {type(command).__name__}, which is not for data shards"
                    )
        self.state.applied_index, self.state.applied_term = index, term
        save_state(overlay, self.shard, self.state)
        return results

    def _begin_rules(self, begun: int, overlay: Overlay) -> Result:
        if begun > rules.NEWEST:
            raise UnreadableEntry(f"shard {self.shard} goes on by rules {begun}, this program knows {rules.NEWEST}")
        if self.state.rules < rules.GEO_SHAPES <= begun:
            self._indexes.rebuild_geo(overlay)
        if begun > self.state.rules:
            self.state.rules = begun
            self._consumers = self._who_is_told()
        return Mutated(())

    def _mutate(self, command: Mutate, proposed: int, now_ms: int, overlay: Overlay) -> Result:
        if self.state.rules < rules.NEWEST and self.state.rules < _rules_of(command):
            return Mutated((Outcome(Status.RULES_LACKING, 0),) * (len(command.writes) + bool(command.points)))
        if command.swap is not None:
            return self._swap(command, command.swap, now_ms, overlay)
        if command.digest:
            record = idempotency.recall(overlay, self.shard, command.digest, now_ms)
            if record is not None:
                if record.fingerprint != command.fingerprint:
                    return KeyReused()
                outcomes = tuple([Outcome(status, at) for status, at in record.outcomes])
                return Mutated(outcomes, True, self.state.last_version)
        if command.table_epoch < self._owned.epoch and self._owned.lacks(_uuids(command)):
            return Moved(self._owned.epoch)
        if command.points and self._points.lacks(command.points, command.writes, overlay):
            return Mutated((Outcome(Status.SERIES_LACKING, 0),) * (len(command.writes) + 1))
        if (command.schema or self._schemas.revisions) and self._schemas.refuse(command, overlay):
            return Unchecked(self._schemas.revisions.get(command.writes[0].collection, 0))
        make = self._make_all_or_none if command.atomic else self._make_each
        outcomes = make(command, proposed, overlay)
        if command.digest:
            self._remember(command, outcomes, now_ms, overlay)
        return Mutated(outcomes, False, self.state.last_version)

    def _swap(self, command: Mutate, swap: Swap, now_ms: int, overlay: Overlay) -> Result:
        if command.table_epoch < self._owned.epoch and self._owned.lacks(_uuids(command)):
            return Moved(self._owned.epoch)
        record = idempotency.recall(overlay, self.shard, command.digest, now_ms)
        if record is not None and record.fingerprint != command.fingerprint:
            return KeyReused()
        value = b"" if record is None else record.value
        if idempotency.checksum(value) != swap.expected:
            return Mutated((Outcome(Status.PRECONDITION_FAILED, 0),), value=value)
        outcomes = (Outcome(Status.CHECKED, 0),)
        self._remember(command, outcomes, now_ms, overlay)
        return Mutated(outcomes)

    def _remember(self, command: Mutate, outcomes: tuple[Outcome, ...], now_ms: int, overlay: Overlay) -> None:
        idempotency.remember(
            overlay,
            self.shard,
            self.state,
            self._expiries,
            digest=command.digest,
            fingerprint=command.fingerprint,
            expires_ms=command.expires_ms,
            outcomes=outcomes,
            uuids=b"".join([write.uuid for write in command.writes]),
            now_ms=now_ms,
            records_max=command.records_max,
            value=b"" if command.swap is None else command.swap.value,
        )

    def _make_each(self, command: Mutate, proposed: int, overlay: Overlay) -> tuple[Outcome, ...]:
        bytes_max = command.document_bytes_max
        outcomes = tuple([self._write(write, proposed, bytes_max, overlay) for write in command.writes])
        for consumer in self._consumers:
            consumer.settle(overlay)
        return (*outcomes, self._append(command.points, proposed, overlay)) if command.points else outcomes

    def _append(self, rows: tuple[PointRow, ...], proposed: int, overlay: Overlay) -> Outcome:
        if any([row.collection in self._dropped for row in rows]):
            return Outcome(Status.COLLECTION_DROPPED, 0)
        for row in rows:
            self._points.append(row, self._next_version(proposed), overlay)
        return Outcome(Status.APPENDED, self.state.last_version)

    def _make_all_or_none(self, command: Mutate, proposed: int, overlay: Overlay) -> tuple[Outcome, ...]:
        last_version = self.state.last_version
        attempt = Overlay(overlay)
        outcomes: list[Outcome] = []
        for write in command.writes:
            outcome = self._write(write, proposed, command.document_bytes_max, attempt)
            if outcome.status not in SUCCEEDED:
                self.state.last_version = last_version
                for consumer in self._consumers:
                    consumer.undo()
                if outcome.version > last_version:  # it was given by a write that has not been made
                    outcome = outcome._replace(version=self._version(write, overlay))
                failed = [Outcome(Status.NOT_MADE, 0)] * len(command.writes)
                failed[len(outcomes)] = outcome
                return tuple(failed)
            outcomes.append(outcome)
        for consumer in self._consumers:
            consumer.settle(attempt)
        overlay.take(attempt)
        return tuple(outcomes)

    def _version(self, write: Write, overlay: Overlay) -> int:
        stored = overlay.get(keys.entity_prefix(self.shard, write.collection) + write.uuid)
        return 0 if stored is None else values.version_of(stored)

    def _write(self, write: Write, proposed: int, document_bytes_max: int, overlay: Overlay) -> Outcome:
        collection, op = write.collection, write.op
        if collection in self._dropped:
            return Outcome(Status.COLLECTION_DROPPED, 0)
        prefix = self._prefixes.get(collection)
        if prefix is None:
            prefix = self._prefixes[collection] = keys.entity_prefix(self.shard, collection)
        key = prefix + write.uuid
        stored = overlay.get(key)
        current = 0 if stored is None else values.version_of(stored)
        expect = write.expect
        if expect is not None and current not in expect and not (current and -1 in expect):
            return Outcome(Status.PRECONDITION_FAILED, current)
        if op == _CHECK:
            return Outcome(Status.CHECKED, current)
        if stored is None and op != _PUT:
            return Outcome(Status.NOT_FOUND, 0)

        document = write.document
        if op == _PATCH:
            assert stored is not None
            merge = patch.merge if self.state.rules else patch.merge_anew
            document = merge(values.document_of(stored), document)
            if len(document) > document_bytes_max:
                return Outcome(Status.DOCUMENT_TOO_LARGE, current)

        new = self._next_version(proposed)
        after = None
        if op == _DELETE:
            overlay.delete(key)
            status = Status.DELETED
        else:
            after = values.pack(new, document, write.name or ("" if stored is None else values.name_of(stored)))
            overlay.put(key, after)
            status = Status.CREATED if stored is None else Status.REPLACED
        change = Change(write, stored, after, new)
        for consumer in self._consumers:
            consumer.take(change, overlay)
        return Outcome(status, new)

    def _believed(self, proposed: int, overlay: Overlay) -> int:
        """Return what a reading of the clock says to versions: nothing (0) if it would use them up.

        Where the first rules have let that happen, versions go on from the first reading that can be believed. Events
        have their versions for an order, so all until then go: who follows them has to begin anew.
        """
        if proposed > version.CLOCK_MAX:
            return 0
        state = self.state
        if proposed and state.last_version > version.CLOCK_MAX:
            overlay.delete_range(keys.event(self.shard, 0), keys.event(self.shard, state.last_version + 1))
            overlay.put(keys.horizon(self.shard), proposed.to_bytes(8))
            state.last_version = proposed - 1
        return proposed

    def _next_version(self, proposed: int) -> int:
        state = self.state
        state.last_version = proposed if proposed > state.last_version else state.last_version + 1
        return state.last_version

    def _drop(self, collection: int, proposed: int, overlay: Overlay) -> Result:
        version = 0
        if self.state.rules:
            if collection in self._dropped:
                return Mutated(())
            version = self._next_version(proposed)
            overlay.delete(keys.collection(self.shard, collection))
        overlay.delete_range(*keys.entity_range(self.shard, collection))
        overlay.put(keys.dropped(self.shard, collection), b"")
        for consumer in self._consumers:
            consumer.drop(collection, version, overlay)
        self._schemas.drop(collection, overlay)
        self._dropped.add(collection)
        return Mutated((), version=version)

    def _trim(self, version: int, overlay: Overlay) -> Result:
        version = min(version, self.state.last_version + 1)
        if version > int.from_bytes(overlay.get(keys.horizon(self.shard)) or b""):
            overlay.delete_range(keys.event(self.shard, 0), keys.event(self.shard, version))
            overlay.put(keys.horizon(self.shard), version.to_bytes(8))
        return Mutated(())

    def _arrange(self, command: Arrange, overlay: Overlay) -> Result:
        for arrangement in command.arrangements:
            if arrangement.collection not in self._dropped:
                overlay.put(keys.collection(self.shard, arrangement.collection), encode_arrangement(arrangement))
        return Mutated(())


def _rules_of(command: Mutate) -> int:
    """Return by which rules at least replicas do all that a command says; older ones would pass over some of it."""
    if command.swap is not None:
        return rules.RECORDS
    if command.points:
        return rules.POINTS
    return int(command.atomic or any([write.name or write.op == _CHECK for write in command.writes]))


def _uuids(command: Mutate) -> list[bytes]:
    return [write.uuid for write in command.writes] + [uuid for row in command.points for uuid in series_of(row.row)]
