"""Leadership confirmation between event loops: on views that a test sets, and on three nodes."""

from __future__ import annotations

import asyncio
from collections.abc import Callable

import pytest

from server.tests.unit.inprocess import InProcess
from server.tests.unit.inprocess_cluster import NUMBERS, InProcessCluster, document, get, leads_all, put
from themis_server.errors import ThemisServerError
from themis_server.peer.errors import PeerLost, PeerRefused
from themis_server.peer.identity import Identity, PeerAddress
from themis_server.replication.views import GroupView, LeaderClaim
from themis_server.shard.consistency import confirmation
from themis_server.shard.consistency.apply_notifier import ApplyNotifier
from themis_server.shard.consistency.confirmation import TERMS, LeaderConfirmer
from themis_server.shard.consistency.read_guard import Level, ReadRequirement
from themis_server.shard.remote import Calls

TERM = 7
CALLER = Identity("themis", "node-1", 1, "0" * 32, 1, "test")


def address(node: int) -> PeerAddress:
    return PeerAddress(f"node-{node}", node, "127.0.0.1", 1)


def in_tasks(calls: Calls) -> Callable[[PeerAddress, str, bytes, float], asyncio.Future[bytes]]:
    return lambda to, method, payload, seconds: asyncio.create_task(calls.call(to, method, payload, timeout_s=seconds))


async def turn() -> None:
    for _ in range(10):
        await asyncio.sleep(0)


class World:
    """Five nodes, of which the first leads a group for each set of voters."""

    def __init__(self, *electorates: set[int]) -> None:
        self.views: dict[int, dict[int, GroupView]] = {node: {} for node in range(1, 6)}
        for group, voters in enumerate(electorates, 1):
            for node in voters:
                view = self.views[node][group] = GroupView(group)
                view.term_ahead, view.is_leader = TERM, node == 1
            self.views[1][group].leadership = LeaderClaim(TERM, frozenset(voters))
        self.applied = ApplyNotifier(asyncio.get_running_loop())
        self.nodes = {
            node: LeaderConfirmer(node, views.copy, self.applied, in_tasks(self), address, 60)
            for node, views in self.views.items()
        }
        self.errors: dict[int, Exception] = {}
        self.silent: set[int] = set()
        self.asked: list[int] = []

    async def call(self, to: PeerAddress, method: str, payload: bytes, *, timeout_s: float) -> bytes:
        self.asked.append(to.raft_id)
        while to.raft_id in self.silent:
            await asyncio.sleep(0)
        if to.raft_id in self.errors:
            raise self.errors[to.raft_id]
        return await self.nodes[to.raft_id].serve(CALLER, payload)

    async def confirm(self) -> dict[int, bool] | None:
        """Return whether each decided group has passed; None if the barrier is left to the Raft thread."""
        outcomes: dict[int, bool] = {}
        self.asked.clear()
        has_begun = self.nodes[1].begin(
            list(self.views[1]),
            lambda passed, failed: outcomes.update(dict.fromkeys(passed, True) | dict.fromkeys(failed, False)),
        )
        await turn()
        return outcomes if has_begun else None


@pytest.mark.parametrize(
    ("electorates", "peers"),
    [([{1, 2, 3}] * 3, 1), ([{1, 2, 3, 4}], 2), ([{1, 2, 3, 4, 5}], 2), ([{1, 2, 3}, {1, 4, 5}], 2)],
)
async def test_only_a_majority_is_asked(electorates: list[set[int]], peers: int) -> None:
    world = World(*electorates)

    assert await world.confirm() == dict.fromkeys(world.views[1], True)
    assert len(world.asked) == peers


@pytest.mark.parametrize(
    "change",
    [
        lambda world: setattr(world.views[3][1], "term_ahead", TERM + 1),
        lambda world: setattr(world.views[3][1], "removed", True),
        lambda world: world.views[3].clear(),
        lambda world: world.nodes.update({3: world.nodes[2]}),
    ],
    ids=["a later term", "removed", "no replica", "another node at its address"],
)
async def test_two_of_five_voters_confirm_nothing(change: Callable[[World], None]) -> None:
    world = World({1, 2, 3, 4, 5})
    change(world)

    assert await world.confirm() == {1: False}


async def test_a_silent_peer_holds_up_only_its_groups() -> None:
    world = World({1, 2, 3}, {1, 4, 5})
    world.silent.add(2)

    outcomes = await world.confirm()
    assert outcomes == {2: True}
    world.silent.clear()
    await turn()

    assert outcomes == {1: True, 2: True}


@pytest.mark.parametrize("changes_members", [False, True])
async def test_a_barrier_waits_for_the_commits_before_it(changes_members: bool) -> None:
    world = World({1, 2, 3})
    view = world.views[1][1]
    view.commit_ahead = 5

    outcomes = await world.confirm()
    assert outcomes == {}
    view.applied, view.commit_ahead = 5, 9
    if changes_members:
        view.leadership = LeaderClaim(TERM, frozenset({1, 4, 5}))
    world.applied.notify()
    await turn()

    assert outcomes == {1: not changes_members}


@pytest.mark.parametrize("error", [PeerLost("timed out"), PeerRefused("unknown_method", "release 0.5", {})])
async def test_a_failed_peer_is_avoided_until_it_answers_a_probe(
    error: Exception, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(confirmation, "_PROBE_S", 0)
    world = World({1, 2, 3})
    world.errors[2] = error
    assert [await world.confirm() for _ in range(2)] == [{1: False}, {1: True}]
    world.errors[3] = error
    assert [await world.confirm() for _ in range(2)] == [{1: False}, None]

    del world.errors[2]

    assert [await world.confirm() for _ in range(2)] == [None, {1: True}]


async def test_a_malformed_request_is_refused() -> None:
    with pytest.raises(ThemisServerError, match="invalid request from node-1"):
        await World().nodes[2].serve(CALLER, b"\xa1x")


async def stable_leader(cluster: InProcessCluster) -> InProcess:
    leader = await leads_all(cluster)
    for name, node in cluster.nodes.items():
        views = node.driver.views.copy
        confirmer = LeaderConfirmer(
            node.me.raft_id, views, node.pending.applied, in_tasks(cluster.wires[name]), address, 60
        )
        node.handlers = {**node.handlers, TERMS: confirmer.serve}
        node.pending.barrier.confirm = confirmer.begin
    return leader


async def test_a_strong_read_on_a_stable_leader_wakes_no_raft_thread() -> None:
    async with InProcessCluster() as cluster:
        leader = await stable_leader(cluster)
        for node in cluster.nodes.values():
            node.held = True  # no driver runs from here on
        calls = cluster.wires["node-1"].calls
        calls.clear()

        found = await asyncio.gather(*[get(leader, number) for number in NUMBERS])

        assert [document(one) for one in found] == [b"{}"] * len(NUMBERS)
        assert calls == [("node-2", TERMS)]
        assert not leader.work.barriers
        for node in cluster.nodes.values():
            node.release()


@pytest.mark.medium
async def test_a_deposed_leader_that_reaches_the_others_serves_no_stale_read() -> None:
    async with InProcessCluster() as cluster:
        old = await stable_leader(cluster)
        old.held = True
        await cluster.settled("node-1")
        await put(cluster.nodes["node-2"], 1, b'{"n":2}')

        read = asyncio.create_task(get(old, 1))
        await cluster.until(lambda: read.done() or bool(old.work.barriers))
        old.release()

        assert document(await read) == b'{"n":2}'


async def test_the_barrier_of_a_bounded_read_advances_the_freshness() -> None:
    async with InProcessCluster() as cluster:
        replica = (await stable_leader(cluster)).replicas.by_group[1]
        began_s = replica.now_s()

        await replica.begin_barrier(ReadRequirement(Level.BOUNDED, 100))

        assert replica.view.fresh_at_s >= began_s
