"""A restarted node counts as caught up once its replicas are current, and then stays so."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.recovery.test_quorum_loss import topology
from themis_server.clock import SystemClock
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.node.membership import catch_up
from themis_server.replication.views import GroupView


class Restarted:
    """n001, with replicas of the metadata and of the first two of three shards."""

    def __init__(self, *, embedded: bool = True) -> None:
        shards = [("n001", "n002", "n003"), ("n001", "n004", "n005"), ("n002", "n003", "n004")]
        self.topology = CurrentTopology(topology(shards, embedded=embedded))
        self.views = {group: GroupView(group) for group in (0, 1, 2)}
        self.reached = {0, 1, 2} if embedded else {1, 2}
        self.down: set[str] = set()
        self.metadata_problem: str | None = None
        self.refreshes = 0
        self.check = catch_up.CatchUp(
            "n001",
            self.topology,
            SystemClock(),
            views=lambda: self.views,
            refresh=self._refresh,
            is_down=lambda node_id: node_id in self.down,
            metadata_problem=lambda: self.metadata_problem,
        )

    def _refresh(self) -> None:
        self.refreshes += 1
        for group in self.reached:
            self.views[group].fresh_at_s = SystemClock().monotonic_s()

    async def problem(self) -> str:
        return await self.check.problem() or ""


@pytest.fixture(autouse=True)
def _short_waits(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(catch_up, "_WAIT_S", 0.002)
    monkeypatch.setattr(catch_up, "_POLL_S", 0.002)


@pytest.mark.parametrize("embedded", [True, False])
async def test_a_later_loss_of_quorum_changes_nothing_and_costs_nothing(embedded: bool) -> None:
    node = Restarted(embedded=embedded)
    assert await node.problem() == ""

    node.views.clear()
    node.metadata_problem = "no leader"

    assert (await node.problem(), node.refreshes) == ("", 1)


async def test_it_waits_for_the_metadata_and_its_own_registration() -> None:
    node = Restarted()
    node.metadata_problem = "etcd is unreachable"
    node.reached.remove(0)
    node.down.add("n001")
    assert "etcd is unreachable" in await node.problem()
    node.metadata_problem = None
    assert "no current copy of the metadata" in await node.problem()
    node.views[0].leads_alone = True
    assert "not registered" in await node.problem()


async def test_it_waits_for_a_replica_that_is_stale_or_missing() -> None:
    node = Restarted()
    node.reached.remove(2)
    node.views[2].fresh_at_s = SystemClock().monotonic_s() - 60
    assert "shard_002" in await node.problem()
    del node.views[2]
    assert "shard_002" in await node.problem()

    known = node.topology.current
    node.topology.update(replace(known, epoch=known.epoch + 1, shards=known.shards[:1]))
    assert await node.problem() == ""


async def test_it_does_not_wait_for_a_shard_whose_majority_is_down() -> None:
    node = Restarted()
    node.reached.remove(2)
    node.down.add("n004")
    assert "shard_002" in await node.problem()
    node.down.add("n005")
    assert await node.problem() == ""
