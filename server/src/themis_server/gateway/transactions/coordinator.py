"""The coordinator of two-phase commit with presumed abort, without I/O, clocks or randomness.

    prepare    every shard but the home shard validates its writes, locks them and stores intents
    commit     the home shard validates and applies its own writes, and records the decision in the same entry
    release    the other shards apply or discard their intents

A step is a generator that yields commands by shard and receives the replies, so the server and the simulator run the
same code. A coordinator keeps no durable state and may die at any point: `recover` finishes its work.

Source: Mohan, Lindsay and Obermarck, "Transaction Management in the R* Distributed Database Management System", 1986.
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterable, Mapping
from enum import Enum, auto
from typing import Final, TypeVar

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError, is_oversized, is_reservation_timeout, outcome_unknown
from themis_server.statemachine.commands.command import (
    Commit,
    Outcome,
    Prepare,
    PreparePiece,
    Push,
    Receipt,
    RenewReservation,
    Resolve,
    Status,
    StepResult,
    StepStatus,
    TransactionCommand,
    WriteSet,
)
from themis_server.statemachine.state.index_dependencies import VersionVector
from themis_server.statemachine.state.intents import Intent

T = TypeVar("T")

Reply = StepResult | ThemisServerError
"""An error other than outcome_unknown means that the command had no effect."""
Exchange = Generator[Mapping[int, TransactionCommand], Mapping[int, Reply], T]

_UNDECIDED: Final = (ErrorCode.OUTCOME_UNKNOWN, ErrorCode.LOCK_TIMEOUT)
"""After these errors a `Commit` may have reached the home shard without leaving a record."""
_ABORTED: Final = Outcome(Status.ABORTED, 0)
_STAGE_TRIES: Final = 100
"""A try waits at least 5 ms for a lock, and 0.1 s for that of a younger transaction."""
_RECOVERED_PIECES: Final = 32
"""Of a large intent in one round, during which other intents are not recovered."""


class Phase(Enum):
    """What the coordinator knows about its transaction."""

    ACTIVE = auto()
    IN_DOUBT = auto()
    """The commit was sent, so only the home shard can tell the outcome."""
    COMMITTED = auto()
    ABORTED = auto()


class TransactionCoordinator:
    """Coordinates one attempt of a transaction. The arguments are those of `Prepare`."""

    def __init__(self, transaction: bytes, priority: bytes, home: int, lease_ms: int) -> None:
        self.transaction = transaction
        self.priority = priority
        self.home = home
        self.lease_ms = lease_ms
        self.phase = Phase.ACTIVE
        self.splits = False
        """Whether `prepare` takes several steps for writes that replace too much. Otherwise they abort it."""
        self._steps = 0
        self._participants: set[int] = set()
        """Every shard that may hold an intent."""
        self._has_only_announced = False
        """Whether the home shard has no intent but an announcement, which the commit discards."""
        self._intents: list[tuple[int, int]] = []
        self._versions: VersionVector = ()
        """The transaction's version in each shard."""

    def prepare(
        self,
        write_sets: Mapping[int, WriteSet],
        *,
        exclusive: bool = False,
        needs_locks: bool = True,
        announces: bool = False,
    ) -> Exchange[Mapping[int, Reply]]:
        """Prepare in some shards and return their replies. Unless all are `PREPARED`, the transaction is aborted.

        With `announces`, the writes of the home shard are an announcement, and it must get no further `Prepare`.
        """
        if self.splits:
            return self._in_steps(write_sets, lambda some: self._prepare(some, exclusive, needs_locks, announces))
        return self._prepare(write_sets, exclusive, needs_locks, announces)

    def _prepare(
        self, write_sets: Mapping[int, WriteSet], exclusive: bool, needs_locks: bool, announces: bool
    ) -> Exchange[Mapping[int, Reply]]:
        assert self.phase is Phase.ACTIVE
        holds_locks = bool(self._participants) or len(write_sets) > 1
        joining, announcing = write_sets.keys() - self._participants, self.home if announces else None
        self._participants |= joining
        self._has_only_announced |= announcing in joining
        self._steps += 1
        replies = yield {
            shard: Prepare(
                self.transaction,
                self._steps,
                self.home,
                self.priority,
                self.lease_ms,
                writes,
                exclusive,
                holds_locks,
                needs_locks,
                shard == announcing,
            )
            for shard, writes in write_sets.items()
        }
        for shard, reply in replies.items():
            if isinstance(reply, StepResult) and reply.status == StepStatus.PREPARED:
                self._intents += () if shard == announcing else reply.intents
                self._versions += ((shard, reply.version),)
                if not reply.intents and shard in joining:  # a read-only vote
                    self._participants.remove(shard)
            elif not (self.splits and is_oversized(reply)):
                self.phase = Phase.ABORTED
        return replies

    def prepare_piece(
        self,
        write_sets: Mapping[int, WriteSet],
        *,
        exclusive: bool = False,
        collections: tuple[int, ...] = (),
        locked: tuple[int, ...] = (),
        seals: bool = False,
    ) -> Exchange[Mapping[int, Reply]]:
        """Like `prepare`, for a step of a large transaction. It is sent again while smaller or younger ones block it.

        The arguments are those of `PreparePiece`.
        """
        return self._in_steps(write_sets, lambda some: self._prepare_piece(some, exclusive, collections, locked, seals))

    def _prepare_piece(
        self,
        write_sets: Mapping[int, WriteSet],
        exclusive: bool,
        collections: tuple[int, ...],
        locked: tuple[int, ...],
        seals: bool,
    ) -> Exchange[Mapping[int, Reply]]:
        assert self.phase is Phase.ACTIVE
        holds_locks = bool(self._participants) or len(write_sets) > 1
        self._participants |= write_sets.keys()
        self._steps += 1
        head = self.transaction, self._steps, self.home, self.priority, self.lease_ms
        due = {
            shard: PreparePiece(
                *head, writes, exclusive, holds_locks, collections=collections, locked=locked, seals=seals
            )
            for shard, writes in write_sets.items()
        }
        replies: dict[int, Reply] = {}
        for _ in range(_STAGE_TRIES):
            replies |= yield due
            if not (due := {shard: one for shard, one in due.items() if _may_repeat(replies[shard], holds_locks)}):
                break
        for shard, reply in replies.items():
            if isinstance(reply, StepResult) and reply.status == StepStatus.PREPARED:
                # Whoever learns of the commit must know the version from which a shard has the whole intent.
                sealed = [(shard, reply.version)] if seals else []
                self._intents += [one for one in (*reply.intents, *sealed) if one not in self._intents]
                self._versions = tuple((dict(self._versions) | {shard: reply.version}).items())
            elif not is_oversized(reply):
                self.phase = Phase.ABORTED
        return replies

    def _in_steps(
        self,
        write_sets: Mapping[int, WriteSet],
        step: Callable[[Mapping[int, WriteSet]], Exchange[Mapping[int, Reply]]],
    ) -> Exchange[Mapping[int, Reply]]:
        """Send the write sets that replace too much in halves, and return one reply for each as a whole."""
        replies = dict((yield from step(write_sets)))
        if not (large := {shard: write_sets[shard] for shard, reply in replies.items() if is_oversized(reply)}):
            return replies
        for shard in large:
            del replies[shard]
        halves = {shard: _halves(write_set) for shard, write_set in large.items()}
        for number in range(2):
            if self.phase is Phase.ACTIVE:
                if self.splits and number:  # a lost renewal only risks an abort
                    yield dict.fromkeys(self.participants, RenewReservation(self.transaction))
                half = yield from self._in_steps({shard: both[number] for shard, both in halves.items()}, step)
                replies |= {shard: _joined(replies.get(shard), reply) for shard, reply in half.items()}
        for shard in large.keys() & replies.keys():
            replies[shard] = _padded(replies[shard], len(large[shard].writes))
        return replies

    def commit(self, write_set: WriteSet, receipt: Receipt | None) -> Exchange[Reply]:
        """Commit with the home shard's writes. Return its reply, or outcome_unknown if the decision cannot be had."""
        assert self.phase is Phase.ACTIVE
        self.phase = Phase.IN_DOUBT
        transaction = self.transaction if self._participants else b""
        command = Commit(transaction, self.priority, write_set, tuple(self._intents), receipt, self._versions)
        replies = yield {self.home: command}
        reply = replies[self.home]
        if transaction and isinstance(reply, ThemisServerError) and reply.code in _UNDECIDED:
            reply = yield from self._abort_unless_committed(reply)
        if isinstance(reply, ThemisServerError) and reply.code == ErrorCode.OUTCOME_UNKNOWN:
            return reply
        is_committed = isinstance(reply, StepResult) and reply.status == StepStatus.COMMITTED
        self.phase = Phase.COMMITTED if is_committed else Phase.ABORTED
        if is_committed and self._has_only_announced:
            self._participants.remove(self.home)
        if isinstance(reply, StepResult):
            self._versions += ((self.home, reply.version),)
        return reply

    def _abort_unless_committed(self, error: ThemisServerError) -> Exchange[Reply]:
        decision = (yield {self.home: Push(self.transaction, abort=True)})[self.home]
        if isinstance(decision, StepResult) and decision.status in (StepStatus.COMMITTED, StepStatus.ABORTED):
            return decision
        # EXPIRED proves nothing here: the record of a commit may have been deleted since.
        return outcome_unknown(f"the transaction may or may not have committed ({error.detail})")

    def release(self) -> dict[int, Resolve]:
        """Return the commands that resolve the intents. Their replies do not matter: recovery makes up for a failure.

        An active transaction is aborted. One in doubt is left to recovery.
        """
        if self.phase is Phase.ACTIVE:
            self.phase = Phase.ABORTED
        participants, self._participants = sorted(self._participants), set()
        if self.phase is Phase.IN_DOUBT:
            return {}
        committed, versions = (self._intents, self._versions) if self.phase is Phase.COMMITTED else ([], ())
        return {shard: _resolve(self.transaction, shard, committed, versions) for shard in participants}

    @property
    def participants(self) -> list[int]:
        """The shards that may hold an intent."""
        return sorted(self._participants)

    @property
    def has_participants(self) -> bool:
        """Whether any shard may hold an intent, which names the home shard."""
        return bool(self._participants)

    @property
    def is_aborted(self) -> bool:
        """Whether the transaction is certain never to commit."""
        return self.phase is Phase.ABORTED


def recover(shard: int, intent: Intent, *, abort: bool) -> Exchange[bool]:
    """Resolve an intent as its home shard has decided; with `abort`, an undecided transaction is aborted first.

    Returns whether the intent was resolved.
    """
    decision = (yield {intent.home: Push(intent.transaction, abort)})[intent.home]
    if not isinstance(decision, StepResult):
        return False
    # A commit record outlives its intents, so for the holder of one EXPIRED means aborted.
    if decision.status not in (StepStatus.COMMITTED, StepStatus.ABORTED, StepStatus.EXPIRED):
        return False
    committed = decision.intents if decision.status == StepStatus.COMMITTED else ()
    versions = (*committed, (intent.home, decision.version))  # a session that has an intent waits for it
    for _ in range(_RECOVERED_PIECES):
        if not is_unfinished(
            resolved := (yield {shard: _resolve(intent.transaction, shard, committed, versions)})[shard]
        ):
            return isinstance(resolved, StepResult)
    return False


def is_unfinished(reply: Reply) -> bool:
    """Whether a `Resolve` has applied only a piece, and must be sent again."""
    return isinstance(reply, StepResult) and reply.status == StepStatus.PENDING


def _halves(write_set: WriteSet) -> tuple[WriteSet, WriteSet]:
    writes, middle = write_set.writes, len(write_set.writes) // 2
    return replace(write_set, writes=writes[:middle]), replace(write_set, writes=writes[middle:], reads=None)


def _joined(first: Reply | None, second: Reply) -> Reply:
    """Return the reply to two steps, of which the first was prepared."""
    if not (isinstance(first, StepResult) and isinstance(second, StepResult)):
        return second
    earlier = first.outcomes if second.status == StepStatus.PREPARED else (_ABORTED,) * len(first.outcomes)
    is_unrecorded = first.is_unrecorded or second.is_unrecorded
    return replace(second, outcomes=earlier + second.outcomes, digests=first.digests, is_unrecorded=is_unrecorded)


def _padded(reply: Reply, writes: int) -> Reply:
    """Give the writes that were not sent, because the transaction is aborted, an outcome too."""
    if not isinstance(reply, StepResult):
        return reply
    return replace(reply, outcomes=reply.outcomes + (_ABORTED,) * (writes - len(reply.outcomes)))


def _may_repeat(reply: Reply, holds_locks: bool) -> bool:
    is_blocked = isinstance(reply, ThemisServerError) and reply.code == ErrorCode.LOCK_TIMEOUT
    return is_blocked and not (holds_locks and is_reservation_timeout(reply))


def abort_orphan(shard: int, intent: Intent) -> Exchange[bool]:
    """Abort a reservation, or an intent whose home shard is deleted; return whether that succeeded.

    A shard is deleted only after the intents of all transactions that it has committed are resolved.
    """
    resolved = (yield {shard: _resolve(intent.transaction, shard, ())})[shard]
    return isinstance(resolved, StepResult)


def _resolve(
    transaction: bytes, shard: int, committed: Iterable[tuple[int, int]], versions: VersionVector = ()
) -> Resolve:
    return Resolve(transaction, tuple([version for owner, version in committed if owner == shard]), versions)
