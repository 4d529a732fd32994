from __future__ import annotations

import asyncio

import pytest

from themis_server.errors import ErrorCode
from themis_server.replication.group import Completion, NotLeader
from themis_server.shard.consistency import barriers
from themis_server.shard.consistency.barriers import Failures, wait_for_barriers
from themis_server.shard.proposals.pending import PendingRequests
from themis_server.statemachine.commands.command import Result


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
        self.barriers = Barriers()
        self.pending = PendingRequests(asyncio.get_running_loop(), proposals_max=1, proposal_bytes_max=1, timeout_s=60)
        self.pending.connect(self.barriers)

    def read(self, *groups: int) -> asyncio.Future[Failures]:
        return self.pending.barrier.join(groups)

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


@pytest.mark.parametrize(("round_s", "times_out"), [(0.01, True), (3, False)])
async def test_a_read_outwaits_its_timeout_while_all_rounds_are_slow(monkeypatch, round_s, times_out) -> None:
    world, loop = World(), asyncio.get_running_loop()
    now_s = [loop.time()]
    with monkeypatch.context() as patch:
        patch.setattr(loop, "time", lambda: now_s[0])
        world.read(1)
        await turn()
        now_s[0] += round_s
        world.end()
        read = world.pending.barrier.join([1], 0.25)
        await turn()

        now_s[0] += 1
        await turn()
        assert read.done() == times_out
        now_s[0] += 2
        await turn()
        assert list(read.result()) == [1]


async def test_reads_that_come_together_share_a_barrier() -> None:
    world = World()
    reads = [world.read(1) for _ in range(20)]
    await turn()

    assert len(world.barriers.handles) == 1
    world.end()

    assert await asyncio.gather(*reads) == [{}] * 20


async def test_a_barrier_that_began_before_a_read_does_not_cover_it() -> None:
    world = World()
    early = world.read(1)
    await turn()
    late = world.read(1)
    await turn()

    world.end()
    await early
    assert not late.done()
    world.end()
    await late


async def test_a_read_waits_for_all_of_its_groups_and_for_no_other() -> None:
    world = World()
    one, both = world.read(1), world.read(1, 2)
    await turn()

    world.end()
    assert await one == {}
    assert not both.done()
    world.end(NotLeader(7))

    ((group, error),) = (await both).items()
    assert (group, error.code, error.leader) == (2, ErrorCode.NO_LEADER, 7)


async def test_a_read_that_is_cancelled_or_times_out_does_not_end_the_shared_barrier() -> None:
    world = World()
    world.read(2).cancel()
    hasty, patient = world.pending.barrier.join([1, 2], 0.001), world.read(2)
    await turn()
    world.end()

    assert list(await hasty) == [2]
    world.end()

    assert await patient == {}


async def test_barriers_of_all_groups_begin_together(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(barriers, "_GATHER_S", 60.0)
    world = World()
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
    world = World()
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


@pytest.mark.medium
async def test_readers_that_do_not_return_are_waited_for_briefly_and_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(barriers, "_GATHER_S", 0.5)
    world = World()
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
    world = World()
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
    world = World()
    stuck = world.read(0)
    await turn()
    assert len(world.barriers.handles) == 1

    well = world.read(1)
    await begun(world, 2)

    world.barriers.handles.reverse()
    world.end()

    assert await well == {}
    assert not stuck.done()


async def test_waiting_for_several_barriers_tolerates_any_outcome() -> None:
    futures = [asyncio.get_running_loop().create_future() for _ in range(3)]
    waiting = asyncio.create_task(wait_for_barriers(futures, None))

    futures[0].set_exception(NotLeader(7))
    futures[1].set_result(None)
    await turn()
    assert not waiting.done()
    futures[2].set_result(None)
    await waiting

    assert not any(future.cancelled() for future in futures)


async def test_waiting_for_no_barriers_returns_at_once() -> None:
    await wait_for_barriers([], 1.0)
    await wait_for_barriers([], None)
