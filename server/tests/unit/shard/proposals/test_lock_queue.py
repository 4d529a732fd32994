"""Who waits for a lock, for how long, and who goes first. Time passes only when a test says so."""

import asyncio

import pytest

from server.tests.unit.statemachine.harness import MachineHarness, put
from themis_server.clock import ManualClock
from themis_server.errors import ErrorCode
from themis_server.indexes.secondary.range_reads import Measure, RangeRead
from themis_server.shard.consistency.apply_notifier import ApplyNotifier
from themis_server.shard.proposals.lock_queue import LockQueue
from themis_server.statemachine.commands.command import Commit, Locked, Mutate, Prepare, Resolve, StepStatus, WriteSet
from themis_server.statemachine.commands.read_checks import ReadChecks
from themis_server.statemachine.state.intents import Locks

NOW_US = ManualClock().unix_ms() * 1000


def tx(started_us):
    return (NOW_US + started_us).to_bytes(8) + bytes(8)


def write_set(*uuids):
    return WriteSet(tuple(map(put, uuids)), 100, 100, 0, 0)


def prepare(started_us, *uuids, step=1, holds_locks=True):
    return Prepare(tx(started_us), step, 2, tx(started_us), 1000, write_set(*uuids), holds_locks=holds_locks)


class Leader(ApplyNotifier):
    """A state machine with its lock queue, on a manual clock."""

    def __init__(self):
        super().__init__(asyncio.get_running_loop())
        self.shard, self.clock, self._timeouts = MachineHarness(), ManualClock(), []
        self.queue = LockQueue("shard_001", self.shard.machine, self, self.clock)

    def watch(self, condition, timeout_s):
        future = super().watch(condition, 3600)
        self._timeouts.append((self.clock.monotonic_s() + timeout_s, future))
        return future

    async def apply(self, command):
        (result,) = self.shard.entry(command)
        self.notify()
        await self.advance(0)
        return result

    async def enqueue(self, command):
        task = asyncio.create_task(self.queue.propose_when_free(command, lambda: self._propose(command)))
        await self.advance(0)
        return task

    async def _propose(self, command):
        await asyncio.sleep(0)
        (result,) = self.shard.entry(command)
        self.notify()
        return result

    async def advance(self, seconds):
        self.clock.advance(seconds)
        for at_s, future in self._timeouts:
            if at_s <= self.clock.monotonic_s() and not future.done():
                future.set_result(False)
        for _ in range(10):
            await asyncio.sleep(0)

    @property
    def holders(self):
        return [int.from_bytes(intent.transaction[:8]) - NOW_US for intent in self.shard.machine.intents]


@pytest.mark.parametrize(
    ("command", "patience_s"),
    [
        (prepare(9, 1), 0.005),
        (Commit(tx(9), tx(9), write_set(1)), 0.005),
        (prepare(1, 1), 0.1),
        (Commit(tx(1), tx(1), write_set(1)), 0.1),
        (prepare(9, 1, holds_locks=False), 0.5),
        (Commit(b"", tx(9), write_set(1)), 0.5),
        (Mutate((put(1),), 100), 0.5),
    ],
)
async def test_a_lock_holder_yields_to_an_older_one_and_others_wait_longer(command, patience_s):
    leader = Leader()
    await leader.apply(prepare(5, 1))
    waiting = await leader.enqueue(command)
    await leader.advance(0.9 * patience_s)
    assert not waiting.done()
    await leader.advance(0.2 * patience_s)
    assert waiting.exception().code == ErrorCode.LOCK_TIMEOUT
    assert leader.holders == [5]


async def test_waiters_get_a_lock_oldest_first_whatever_the_order_of_arrival():
    leader = Leader()
    await leader.apply(prepare(9, 1))
    waiting = [await leader.enqueue(prepare(started_us, 1, holds_locks=False)) for started_us in (3, 1, 2)]
    for holder, successor in ((9, 1), (1, 2), (2, 3)):
        await leader.apply(Resolve(tx(holder)))
        assert leader.holders == [successor]
    assert {task.result().status for task in waiting} == {StepStatus.PREPARED}


@pytest.mark.parametrize("large", [prepare(0, 1, 2, 3), Mutate((put(1), put(2), put(3)), 100)], ids=["tx", "batch"])
async def test_younger_transactions_cannot_starve_a_command_that_needs_many_locks(large):
    leader = Leader()
    await leader.apply(prepare(1, 1))
    await leader.apply(prepare(2, 2))
    waiting = await leader.enqueue(large)
    await leader.apply(Resolve(tx(1)))

    assert leader.queue.must_queue(prepare(3, 1)), "the entity is free, but the older waiter needs it"
    assert not leader.queue.must_queue(prepare(3, 4))
    assert not leader.queue.must_queue(prepare(-1, 1))
    assert not leader.queue.must_queue(prepare(2, 3, step=2)), "the waiter is waiting for this transaction"

    small = await leader.enqueue(prepare(3, 1, holds_locks=False))
    assert leader.holders == [2]
    await leader.apply(Resolve(tx(2)))
    assert not isinstance(waiting.result(), Locked)
    await leader.apply(Resolve(tx(0)))
    assert small.result().status == StepStatus.PREPARED


async def test_a_waiter_that_is_canceled_lets_the_next_one_through():
    leader = Leader()
    await leader.apply(prepare(9, 2))
    first, second = await leader.enqueue(prepare(1, 1, 2)), await leader.enqueue(prepare(2, 1, holds_locks=False))
    assert not second.done()
    first.cancel()
    await leader.advance(0)
    assert second.result().status == StepStatus.PREPARED


async def test_a_command_that_loses_the_race_for_a_free_lock_waits_again():
    leader = Leader()
    await leader.apply(prepare(8, 1))
    waiting = await leader.enqueue(prepare(1, 1))
    leader.shard.entry(Resolve(tx(8)))
    leader.notify()
    await leader.apply(prepare(9, 1))
    assert not waiting.done()
    await leader.apply(Resolve(tx(9)))
    assert waiting.result().status == StepStatus.PREPARED


async def test_an_apply_costs_one_comparison_for_each_waiter_on_a_hot_entity(monkeypatch):
    leader, comparisons, conflict_with = Leader(), [], Locks.conflict_with
    await leader.apply(prepare(0, 1))
    waiting = [await leader.enqueue(prepare(started_us, 1, holds_locks=False)) for started_us in range(1, 51)]
    monkeypatch.setattr(Locks, "conflict_with", lambda one, other: comparisons.append(1) or conflict_with(one, other))
    leader.notify()
    assert len(comparisons) == len(waiting)
    await leader.advance(1)
    assert all(task.exception() for task in waiting)


def scan(started_us, collection, *, reserves=False):
    reads = ReadChecks({}, [(collection, RangeRead(Measure.COUNT, 0))])
    checks = WriteSet((), 100, 100, 0, 0, reads, tx(started_us) if reserves else b"")
    return Prepare(tx(started_us), 1, 2, tx(started_us), 1000, checks)


@pytest.mark.parametrize("reserves", [False, True])
async def test_range_locks_queue_behind_an_older_writer_unless_it_waits_for_a_reservation(reserves):
    leader, collection = Leader(), put(1).collection
    assert (await leader.apply(scan(5, collection, reserves=reserves))).status == StepStatus.PREPARED
    writer = await leader.enqueue(prepare(1, 1))

    assert leader.queue.must_queue(scan(6, collection)) != reserves
    assert not leader.queue.must_queue(scan(6, collection + 1))
    assert not leader.queue.must_queue(scan(0, collection))

    await leader.apply(Resolve(tx(5)))
    assert writer.result().status == StepStatus.PREPARED
