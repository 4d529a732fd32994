"""Strong reads at leaders: the short ways of a single one and of a batch, after their proofs."""

from __future__ import annotations

import asyncio

import pytest

from server.tests.unit.inprocess import InProcess, urn
from server.tests.unit.inprocess_cluster import NUMBERS, InProcessCluster, document, get, leads_all, put
from themis_server._generated.urn import split_urn
from themis_server.gateway.request.context import BACKGROUND
from themis_server.shard.consistency.read_guard import ReadRequirement
from themis_server.shard.errors import Reason, Rejected
from themis_server.shard.replica import Replica
from themis_server.statemachine.commands.command import WriteOp


async def led_here(cluster: InProcessCluster, monkeypatch: pytest.MonkeyPatch) -> tuple[InProcess, list[str]]:
    """Return the node that leads the shard of entity 1, and the shards that it begins proofs for from now on."""
    await put(cluster.nodes["node-1"], 1, b'{"n":1}')
    leader = cluster.leader(cluster.group_of(1))
    prove = Replica.begin_barrier
    proven: list[str] = []

    def begin_barrier(replica: Replica, need: ReadRequirement) -> asyncio.Future[None]:
        proven.append(replica.shard_id)
        return prove(replica, need)

    monkeypatch.setattr(Replica, "begin_barrier", begin_barrier)
    return leader, proven


async def test_a_leader_answers_after_one_proof_what_is_there_and_what_is_not(
    cluster: InProcessCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    leader, proven = await led_here(cluster, monkeypatch)
    found = await get(leader, 1)
    await leader.entities.write(BACKGROUND, WriteOp.DELETE, *split_urn(urn(1)), b"", None, None)
    missing = await get(leader, 1)

    assert (document(found), document(missing)) == (b'{"n":1}', None)
    assert (found.served.node_id, found.served.role, found.served.lag_ms) == (leader.me.node_id, "leader", 0)
    assert missing.served.role == "leader"
    assert missing.served.version > found.served.version
    assert len(proven) == 2


@pytest.mark.parametrize(("what", "role", "barriers"), [("installs", "leader", 2), ("is_leader", "follower", 1)])
async def test_what_changes_under_a_read_is_noticed_after_it(
    cluster: InProcessCluster, monkeypatch: pytest.MonkeyPatch, what: str, role: str, barriers: int
) -> None:
    leader, proven = await led_here(cluster, monkeypatch)
    view = leader.driver.views[cluster.group_of(1)]
    read = Replica.get
    shown: list[bytes | None] = []

    def get_while_it_changes(replica: Replica, collection: int, raw: bytes) -> bytes | None:
        shown.append(read(replica, collection, raw))
        if len(shown) == 1:
            monkeypatch.setattr(view, what, {"installs": view.installs + 2, "is_leader": False}[what])
        return b"half of a snapshot" if what == "installs" else shown[-1]

    monkeypatch.setattr(Replica, "get", get_while_it_changes)
    found = await get(leader, 1)

    assert document(found) == b'{"n":1}'
    assert (len(shown), len(proven)) == (1, barriers)
    assert found.served.role == role
    assert (found.served.lag_ms == 0) == (role == "leader")


async def test_a_batch_asks_again_for_the_shard_whose_proof_failed_and_for_no_other(
    cluster: InProcessCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    origin = await leads_all(cluster)
    prove = Replica.begin_barrier
    begun: list[str] = []

    def begin_barrier(replica: Replica, need: ReadRequirement, **options) -> asyncio.Future[None]:
        begun.append(replica.shard_id)
        proof = prove(replica, need, **options)
        if len(begun) == 1:
            proof.set_exception(Rejected(Reason.NOT_LEADER, "no majority at the moment", 0, retry_after_s=1))
        return proof

    monkeypatch.setattr(Replica, "begin_barrier", begin_barrier)
    read, _ = await origin.batches.read(BACKGROUND, [urn(number) for number in NUMBERS])

    assert all(error is None for _, _, error in read)
    assert sorted(begun) == sorted([*origin.topology.groups, begun[0]])


async def test_a_read_that_a_voter_forwards_needs_no_barrier(
    cluster: InProcessCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    leader, begun = await led_here(cluster, monkeypatch)

    found = await get(cluster.others(leader)[0], 1)

    assert (document(found), found.served.role, begun) == (b'{"n":1}', "leader", [])


async def test_a_voter_of_a_later_term_does_not_confirm_a_paused_leader(cluster: InProcessCluster) -> None:
    old, group = await leads_all(cluster), cluster.group_of(1)
    voter = cluster.others(old)[0].replicas.by_group[group]

    def read() -> object:
        return old.replicas.by_group[group].read_for_voter(
            list, ReadRequirement(), voter.raft_id, voter.view.term_ahead
        )

    old.held = True
    assert read() is not None
    await cluster.settled(old.me.node_id)
    assert read() is None
    old.release()
