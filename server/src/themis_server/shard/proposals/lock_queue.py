"""Where a command waits, on the shard's leader, when a transaction holds a lock that it needs.

Deadlocks are avoided by wait-die: a transaction that holds locks waits only for younger ones; otherwise it gives up,
releases its locks and starts again with its original age. A command that holds no locks cannot be part of a cycle and
may wait for any. New locks are not granted ahead of an older waiter, so a large transaction is not starved.

The queue is only in memory and only affects who goes first. Mutual exclusion is enforced by the state machine.

Source: Rosenkrantz, Stearns and Lewis, "System Level Concurrency Control for Distributed Database Systems", 1978.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable, Iterator
from dataclasses import dataclass, field
from typing import Final

from themis_server.clock import Clock
from themis_server.errors import lock_timeout, reservation_timeout
from themis_server.shard.consistency.apply_notifier import ApplyNotifier
from themis_server.shard.consistency.read_guard import View
from themis_server.statemachine.commands.command import Commit, Locked, Mutate, Prepare, PreparePiece, Result
from themis_server.statemachine.commands.read_checks import RangeLocks, overlap
from themis_server.statemachine.state.intents import Intent, Locks, locks_of

_WAIT_WITHOUT_LOCKS_S: Final = 0.5
"""Below the dispatcher's first timeout, so that a remote caller gets a definite answer."""
_WAIT_FOR_YOUNGER_S: Final = 0.1
_WAIT_FOR_OLDER_S: Final = 0.005
"""Not zero, because the holder has usually committed already and is about to release its locks."""


@dataclass(eq=False, slots=True)
class _Waiter:
    command: Mutate | Prepare | Commit
    transaction: bytes
    priority: bytes
    locks: Locks
    takes_locks: bool
    holds_locks: bool
    reserved: RangeLocks = field(default_factory=dict)
    holders: set[bytes] = field(default_factory=set)
    """See `Locked.holders`: only the state machine can tell which documents are in a range."""

    def is_blocked_by(self, intent: Intent) -> bool:
        return (
            intent.transaction in self.holders
            or intent.locks.conflict_with(self.locks)
            or (intent.is_reservation and overlap(intent.ranges, self.reserved))
        ) and not intent.yields_to(self.command)

    def waits_long_for(self, intent: Intent) -> bool:
        """Whether the command must release its locks, and can then wait for an intent without using up its retries.

        A large transaction keeps its locks against all but an older large one.
        """
        if isinstance(self.command, PreparePiece):
            return intent.is_large and intent.priority < self.priority
        return intent.is_reservation or intent.is_large

    def competes_with(self, other: _Waiter) -> bool:
        if self.locks.conflict_with(other.locks):
            return True
        if not self.reserved or other.reserved:
            return overlap(self.reserved, other.reserved)
        # One reservation after another must not keep a writer out of their range.
        return bool(other.holders) and any(int.from_bytes(key[:4]) in self.reserved for key in other.locks.exclusive)


class LockQueue:
    """The commands that wait for locks in one shard. Event loop only."""

    def __init__(self, shard_id: str, view: View, applied: ApplyNotifier, clock: Clock) -> None:
        self._shard_id = shard_id
        self._view = view
        self._applied = applied
        self._clock = clock
        self._waiters: list[_Waiter] = []

    def must_queue(self, command: Prepare) -> bool:
        """Whether a command would take a lock ahead of an older waiter."""
        return bool(self._waiters) and not self._is_free(self._waiter(command))

    async def propose_when_free(
        self,
        command: Mutate | Prepare | Commit,
        propose: Callable[[], Awaitable[Result | None]],
        holders: Iterable[bytes] = (),
    ) -> Result | None:
        """Propose a command once its locks are free, and return its result.

        Raises:
            ThemisServerError: lock_timeout; the command had no effect.
        """
        waiter, began_s = self._waiter(command), self._clock.monotonic_s()
        waiter.holders.update(holders)
        self._waiters.append(waiter)
        try:
            while (left_s := began_s + self._patience_s(waiter) - self._clock.monotonic_s()) > 0:
                if not await self._applied.watch(lambda: self._is_free(waiter), left_s):
                    break
                result = await propose()
                if not isinstance(result, Locked):
                    return result
                waiter.holders.update(result.holders)
        finally:
            self._waiters.remove(waiter)
            self._applied.notify()
        if any(waiter.waits_long_for(intent) and waiter.is_blocked_by(intent) for intent in self._view.intents):
            raise reservation_timeout(self._shard_id)
        raise lock_timeout(self._shard_id)

    def _waiter(self, command: Mutate | Prepare | Commit) -> _Waiter:
        locks = locks_of(command)
        if isinstance(command, Mutate):
            return _Waiter(command, b"", (self._clock.unix_ms() * 1000).to_bytes(8), locks, False, False)
        if isinstance(command, Prepare):
            reads = command.write_set.reads
            reserved = reads.range_locks() if reads is not None and command.is_reservation else {}
            # A transaction with a reservation has had its turn, and the queue may be waiting for it.
            queues = command.is_reservation or not command.write_set.reservation
            return _Waiter(command, command.transaction, command.priority, locks, queues, command.holds_locks, reserved)
        return _Waiter(command, command.transaction, command.priority, locks, False, bool(command.transaction))

    def _is_free(self, waiter: _Waiter) -> bool:
        # Runs for every waiter after every apply, so it must stop at the first blocker.
        return next(self._blockers(waiter), None) is None

    def _blockers(self, waiter: _Waiter) -> Iterator[bytes]:
        """Yield the priorities of the lock holders and of the older waiters that a waiter conflicts with."""
        intents = self._view.intents
        for intent in intents:
            if waiter.is_blocked_by(intent):
                yield intent.priority
        # A transaction with locks here goes ahead, as the queue may be waiting for it.
        if waiter.takes_locks and not any(intent.transaction == waiter.transaction for intent in intents):
            for other in self._waiters:
                if other.priority < waiter.priority and (waiter.competes_with(other) or self._overtakes(waiter, other)):
                    yield other.priority

    def _overtakes(self, reader: _Waiter, writer: _Waiter) -> bool:
        """Whether new range locks may prolong a wait for range locks, which are shared and so might never all end.

        This goes by whole collections, so it must not pass on the long wait for a reservation.
        """
        if not writer.holders or isinstance(reader.command, Mutate) or reader.command.write_set.reads is None:
            return False
        read = {collection for collection, _ in reader.command.write_set.reads.ranges}
        return any(int.from_bytes(key[:4]) in read for key in writer.locks.exclusive) and not any(
            intent.is_reservation and intent.transaction in writer.holders for intent in self._view.intents
        )

    def _patience_s(self, waiter: _Waiter) -> float:
        if not waiter.holds_locks:
            return _WAIT_WITHOUT_LOCKS_S
        is_oldest = all(waiter.priority < priority for priority in self._blockers(waiter))
        return _WAIT_FOR_YOUNGER_S if is_oldest else _WAIT_FOR_OLDER_S
