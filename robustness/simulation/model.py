"""An independent, minimal reference model of a shard's state machine.

It shares no code with `themis_server.statemachine` but the shape of commands and results: a fault there, planted or
not, is a difference here. The entries of a shard go through it once, in log order, when the first replica applies them.
A move is modeled without a copy: the target has, at once, exactly what the source had when it released the range.
"""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any

from themis_server._generated.placement import key_hash
from themis_server._generated.urn import uuid_from_bytes
from themis_server.statemachine.commands.command import (
    ActivateRules,
    BackfillIndex,
    Command,
    DropCollection,
    Entry,
    KeyReused,
    Mutate,
    MutateResult,
    Outcome,
    Result,
    SetIndexes,
    SetInitialSize,
    SetOwnership,
    Status,
    StorePoint,
    TransactionResult,
    TrimEvents,
    TrimPoints,
    Write,
    WriteOp,
    WrongShard,
)
from themis_server.statemachine.commands.moves import (
    AbortMove,
    AdoptRanges,
    BeginMove,
    Fenced,
    ImportRows,
    MoveCommand,
    ReleaseRanges,
)
from themis_server.statemachine.rules import ELAPSED_TIME
from themis_server.statemachine.version import EPOCH_UNIX_MS
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.ownership import Ownership
from themis_server.storage.placement import PlacementKey

_Key = tuple[int, bytes]


def hash_of(key: bytes) -> int:
    """Return a key's position on the hash ring."""
    return key_hash(uuid_from_bytes(key))


@dataclass(frozen=True, slots=True)
class EntityState:
    """An entity as it is after some entry: its version, document and name."""

    version: int
    document: Any
    name: str = ""


@dataclass(frozen=True, slots=True)
class _IdempotencyRecord:
    fingerprint: bytes
    expires_ms: int
    outcomes: tuple[Outcome, ...]


@dataclass
class SharedState:
    """What the models of a cluster's shards have in common."""

    released: dict[int, dict[_Key, EntityState]] = field(default_factory=dict)
    """By move: the entities that its source gave up."""
    remembered: dict[bytes, _IdempotencyRecord] = field(default_factory=dict)
    """Idempotency records, which move with their keys."""


@dataclass
class ShardModel:
    """One shard: what each key holds, and held after each entry that changed it."""

    entities: dict[_Key, EntityState] = field(default_factory=dict)
    history: dict[_Key, list[tuple[int, int, Any]]] = field(default_factory=dict)
    """(index, version or 0, document or None) of every change of a key, in log order."""
    last_version: int = 0
    rules: int = 0
    ownership: Ownership = field(default_factory=Ownership)
    written: dict[int, int] = field(default_factory=dict)
    """The version of the last write to each collection since newer rules began."""
    shared: SharedState = field(default_factory=SharedState)
    moving: HashRanges = field(default_factory=HashRanges)
    """The ranges that are on their way from or to the shard."""
    handovers: list[tuple[int, int, HashRanges]] = field(default_factory=list)
    """(index, version, the ranges before it) of every release and adoption, in log order."""
    _dropped: set[int] = field(default_factory=set)

    def apply(self, index: int, entry: Entry) -> list[Result]:
        """Apply an entry and return the expected result of each command."""
        return [self.execute(index, entry.proposed, command) for command in entry.commands]

    def execute(self, index: int, proposed: int, command: Command) -> Result:
        """Apply one command of an entry and return its result."""
        if isinstance(command, Mutate):
            return self._mutate(index, proposed, command)
        if isinstance(command, SetOwnership):
            follows = command.ownership.revision == self.ownership.revision + 1
            self.ownership = command.ownership if follows else self.ownership
            return TransactionResult(follows, 0)
        if isinstance(command, DropCollection):
            return self._drop(index, proposed, command.collection)
        if isinstance(command, ActivateRules):
            self.rules = max(self.rules, command.rules)
        else:
            without_effect = TrimEvents | SetInitialSize | SetIndexes | BackfillIndex | StorePoint | TrimPoints
            assert isinstance(command, without_effect), "no other is modeled"
        return MutateResult(())

    def _mutate(self, index: int, proposed: int, command: Mutate) -> Result:
        needs_rules = command.atomic or any(write.name or write.op == WriteOp.CHECK for write in command.writes)
        if needs_rules and not self.rules:
            return MutateResult(tuple(Outcome(Status.RULES_TOO_OLD, 0) for _ in command.writes))
        now_ms = (proposed >> 12) + EPOCH_UNIX_MS
        known = self.shared.remembered.get(command.digest) if command.digest else None
        if known is not None and (self.rules >= ELAPSED_TIME or known.expires_ms > now_ms):  # no run lasts a day
            if known.fingerprint != command.fingerprint:
                return KeyReused()
            return MutateResult(known.outcomes, True, self.last_version)
        if self.lacks(command):
            return WrongShard(self.ownership.epoch)
        outcomes = self._all_or_none(index, proposed, command.writes) if command.atomic else None
        if outcomes is None:
            outcomes = tuple([self._write(index, proposed, write) for write in command.writes])
        if command.digest:
            record = _IdempotencyRecord(command.fingerprint, command.expires_ms, outcomes)
            self.shared.remembered[command.digest] = record
        return MutateResult(outcomes, False, self.last_version)

    def has(self, key: bytes) -> bool:
        """Whether a key is in the shard's assigned ranges."""
        at = hash_of(key)
        return any(start <= at <= end for start, end in self.ownership.ranges)

    def had(self, key: bytes, index: int) -> bool:
        """Whether the shard owned a key after entry `index`; it owns all until it is told its ranges."""
        before = next((ranges for at, _, ranges in self.handovers if at > index), None)
        return PlacementKey(key) in before if before is not None else self.has(key) or not self.ownership.revision

    def lacks(self, command: Mutate) -> bool:
        """Whether the shard knows that another shard owns a key of a command."""
        return bool(self.ownership.revision) and not all(self.has(write.uuid) for write in command.writes)

    def may_refuse(self, command: Mutate, result: Result) -> bool:
        """Whether a result is a justified refusal, without effect. Which one applies depends on the move's phase."""
        if isinstance(result, Fenced):
            return any(PlacementKey(write.uuid) in self.moving for write in command.writes)
        return result == WrongShard(self.ownership.epoch) and self.lacks(command)

    def follow_move(self, index: int, proposed: int, command: MoveCommand) -> None:
        """Apply a command of a move that the shard has accepted."""
        match command:
            case BeginMove():
                self.moving = HashRanges(command.ranges)
            case AbortMove():
                self.moving = HashRanges()
            case ImportRows():
                self.last_version = max(self.last_version, command.source_version)
            case ReleaseRanges():
                leaving = {
                    key: self.entities.pop(key) for key in list(self.entities) if PlacementKey(key[1]) in self.moving
                }
                self.shared.released[command.move] = leaving
                for key in leaving:
                    self._changed(index, key, 0, None)
                self._hand_over(
                    index, proposed, command.epoch, HashRanges(self.ownership.ranges) - self.moving, leaving
                )
            case AdoptRanges():
                arriving = self.shared.released[command.move]
                self.entities.update(arriving)
                for key, entity in arriving.items():
                    self._changed(index, key, entity.version, entity.document)
                self.last_version = max(self.last_version, command.source_version)
                self._hand_over(
                    index, proposed, command.epoch, HashRanges(self.ownership.ranges) | self.moving, arriving
                )

    def _hand_over(self, index: int, proposed: int, epoch: int, ranges: HashRanges, moved: Iterable[_Key]) -> None:
        version = self.last_version = max(proposed, self.last_version + 1)
        self.handovers.append((index, version, HashRanges(self.ownership.ranges)))
        self.ownership, self.moving = Ownership(self.ownership.revision + 1, epoch, ranges.pairs), HashRanges()
        self.written.update({collection: version for collection, _ in moved})

    def _all_or_none(self, index: int, proposed: int, writes: tuple[Write, ...]) -> tuple[Outcome, ...] | None:
        """Try writes on a copy; return the outcomes if one of them fails, None if all can be made."""
        attempt = ShardModel(dict(self.entities), last_version=self.last_version, _dropped=self._dropped)
        for at, write in enumerate(writes):
            status, version = attempt._write(index, proposed, write)
            if status not in (Status.CREATED, Status.REPLACED, Status.DELETED, Status.CHECKED):
                held = self.entities.get((write.collection, write.uuid))
                if version > self.last_version:
                    version = held.version if held else 0
                untouched = Outcome(Status.ABORTED, 0)
                return (untouched,) * at + (Outcome(status, version),) + (untouched,) * (len(writes) - at - 1)
        return None

    def _write(self, index: int, proposed: int, write: Write) -> Outcome:
        if write.collection in self._dropped:
            return Outcome(Status.COLLECTION_DROPPED, 0)
        key = (write.collection, write.uuid)
        held = self.entities.get(key)
        current = held.version if held else 0
        if write.expect is not None and not (current in write.expect or (held and -1 in write.expect)):
            return Outcome(Status.PRECONDITION_FAILED, current)
        if write.op == WriteOp.CHECK:
            return Outcome(Status.CHECKED, current)
        if held is None and write.op != WriteOp.PUT:
            return Outcome(Status.NOT_FOUND, 0)
        version = self.last_version = max(proposed, self.last_version + 1)
        self.written[write.collection] = version if self.rules else 0
        if write.op == WriteOp.DELETE:
            del self.entities[key]
            self._changed(index, key, 0, None)
            return Outcome(Status.DELETED, version)
        document = json.loads(write.document)
        if write.op == WriteOp.PATCH:
            assert held is not None
            document = {name: value for name, value in {**held.document, **document}.items() if value is not None}
        self.entities[key] = EntityState(version, document, write.name or (held.name if held else ""))
        self._changed(index, key, version, document)
        return Outcome(Status.REPLACED if held else Status.CREATED, version)

    def _changed(self, index: int, key: _Key, version: int, document: Any) -> None:
        self.history.setdefault(key, []).append((index, version, document))

    def _drop(self, index: int, proposed: int, collection: int) -> MutateResult:
        if self.rules and collection in self._dropped:
            return MutateResult(())
        if self.rules:
            self.last_version = max(proposed, self.last_version + 1)
        self._dropped.add(collection)
        for key in [key for key in self.entities if key[0] == collection]:
            del self.entities[key]
            self._changed(index, key, 0, None)
        return MutateResult((), version=self.last_version if self.rules else 0)

    def at(self, key: _Key, index: int) -> tuple[int, Any]:
        """Return (version, document) of a key after entry `index`; (0, None) where it did not exist."""
        found: tuple[int, Any] = (0, None)
        for changed_at, version, document in self.history.get(key, ()):
            if changed_at > index:
                break
            found = (version, document)
        return found
