from __future__ import annotations

import asyncio

import pytest

from themis_server.clock import ManualClock
from themis_server.errors import ErrorCode
from themis_server.replication.group import Completion, NotLeader
from themis_server.shard import barriers
from themis_server.shard.barriers import BarrierBatcher, wait_for_barriers
from themis_server.shard.errors import Rejected
from themis_server.shard.pending import PendingRequests
from themis_server.statemachine.command import Result


class Barriers:
    def __init__(self) -> None:
        self.handles: list[object] = []

    def propose(self, group: int, command: bytes, handle: object) -> None:
        raise AssertionError("nobody writes here")

    def barrier(self, group: int, handle: object) -> None:
        self.handles.append(handle)

    def refresh(self) -> None:
        raise AssertionError("nobody reads what may lag")


class World:
    def __init__(self) -> None:
        self.clock = ManualClock(monotonic_s=10.0)
        self.barriers = Barriers()
        self.pending = PendingRequests(asyncio.get_running_loop(), proposals_max=1, proposal_bytes_max=1, timeout_s=60)
        self.pending.connect(self.barriers)
        self.proofs = BarrierBatcher(1, self.pending, self.clock)

    def end(self, result: Result | Exception | None = None) -> None:
        self.pending.settle([Completion(self.barriers.handles.pop(0), result)])


async def turn() -> None:
    for _ in range(3):
        await asyncio.sleep(0)


async def begun(world: World, barriers: int) -> None:
    """Wait until so many barriers are under way."""
    async with asyncio.timeout(10):
        while len(world.barriers.handles) < barriers:
            await asyncio.sleep(0.001)


async def test_reads_that_come_together_share_a_barrier() -> None:
    world = World()
    reads = [asyncio.create_task(world.proofs.wait()) for _ in range(20)]
    await turn()

    assert len(world.barriers.handles) == 1
    world.end()

    assert set(await asyncio.gather(*reads)) == {10.0}


async def test_a_barrier_that_began_before_a_read_does_not_cover_it() -> None:
    world = World()
    early = asyncio.create_task(world.proofs.wait())
    await turn()
    late = asyncio.create_task(world.proofs.wait())
    await turn()

    world.end()
    await early
    assert not late.done()
    world.end()
    await late


async def test_a_barrier_confirms_the_state_as_of_its_start() -> None:
    world = World()
    reading = asyncio.create_task(world.proofs.wait())
    await turn()
    world.clock.advance(5)

    world.end()

    assert await reading == world.proofs.confirmed_s == 10.0


async def test_a_failed_barrier_confirms_nothing_and_names_the_leader() -> None:
    world = World()
    reads = [asyncio.create_task(world.proofs.wait()) for _ in range(2)]
    await turn()

    world.end(NotLeader(7))

    for read in reads:
        with pytest.raises(Rejected) as raised:
            await read
        assert (raised.value.code, raised.value.leader) == (ErrorCode.NO_LEADER, 7)
    assert world.proofs.confirmed_s < 0


async def test_a_cancelled_read_does_not_cancel_the_shared_barrier() -> None:
    world = World()
    hasty = asyncio.create_task(world.proofs.wait(0.001))
    patient = asyncio.create_task(world.proofs.wait())
    with pytest.raises(TimeoutError):
        await hasty

    world.end()

    assert await patient == 10.0


class Shards(World):
    """Replicas of several groups on one node."""

    def __init__(self) -> None:
        super().__init__()
        self.shards = [BarrierBatcher(group, self.pending, self.clock) for group in range(1, 4)]

    def read(self, shard: int) -> asyncio.Task[float]:
        return asyncio.create_task(self.shards[shard].wait())


async def test_barriers_of_all_groups_begin_together(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(barriers, "_GATHER_S", 60.0)
    world = Shards()
    first = world.read(0)
    await turn()
    others = [world.read(1), world.read(2)]
    await turn()
    assert len(world.barriers.handles) == 1, "those of other groups wait for the one under way, too"

    world.end()
    await first
    await turn()
    assert len(world.barriers.handles) == 2
    for _ in range(2):
        world.end()
    await asyncio.gather(*others)


async def test_under_load_the_next_barrier_waits_for_the_previous_readers(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(barriers, "_GATHER_S", 60.0)
    world = Shards()
    first = [world.read(number % 3) for number in range(9)]
    await turn()
    for _ in range(3):
        world.end()
    await asyncio.gather(*first)

    second = [world.read(0) for _ in range(8)]
    await turn()
    assert not world.barriers.handles
    second.append(world.read(1))
    await turn()
    assert len(world.barriers.handles) == 2

    for _ in range(2):
        world.end()
    await asyncio.gather(*second)


async def test_readers_that_do_not_return_are_waited_for_briefly_and_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(barriers, "_GATHER_S", 0.5)
    world = Shards()
    first = [world.read(0) for _ in range(9)]
    await turn()
    world.end()
    await asyncio.gather(*first)

    read = world.read(0)
    await turn()
    assert not world.barriers.handles
    await begun(world, 1)
    world.end()
    await read

    read = world.read(0)
    await turn()
    assert len(world.barriers.handles) == 1
    world.end()
    await read


async def test_a_read_after_the_batching_window_does_not_wait() -> None:
    world = Shards()
    first = [world.read(0) for _ in range(9)]
    await turn()
    world.end()
    await asyncio.gather(*first)
    await asyncio.sleep(0.05)

    read = world.read(1)
    await turn()

    assert len(world.barriers.handles) == 1
    world.end()
    await read


async def test_a_group_whose_barrier_does_not_end_holds_up_no_other() -> None:
    world = Shards()
    stuck = world.read(0)
    await turn()
    assert len(world.barriers.handles) == 1

    well = world.read(1)
    await begun(world, 2)

    world.end()
    world.end()
    await asyncio.gather(stuck, well)


async def test_waiting_for_several_barriers_tolerates_any_outcome() -> None:
    world = Shards()
    proofs = [shard.join() for shard in world.shards]
    waiting = asyncio.create_task(wait_for_barriers(proofs, None))
    await turn()

    world.end(NotLeader(7))
    world.end()
    await turn()
    assert not waiting.done()
    world.end()
    await waiting

    assert isinstance(proofs[0].exception(), Rejected)
    assert [proof.result() for proof in proofs[1:]] == [10.0, 10.0]


async def test_waiting_for_no_barriers_returns_at_once() -> None:
    await wait_for_barriers([], 1.0)
    await wait_for_barriers([], None)
